/// A gRPC client for the Remote Execution API (REAPI v2). It runs build actions on a server's
/// workers, or uses the server only as a shared cache. Responses are validated, and downloaded
/// outputs are verified against their digests.
///
/// Start at [RemoteBuildClient]. [ActionResultCache] combines the local and remote caches.
///
/// [RemoteWorkerProbe] hashes a sample of files on a worker, to check what the workers really have.
/// The results of a server are cached separately from local ones.
package org.asaman.engine.execution.remote;
