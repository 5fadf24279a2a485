/// A gRPC client for the Remote Execution API (REAPI v2). It runs build actions on a server's
/// workers, or uses the server only as a shared cache. Responses are validated, and downloaded
/// outputs are verified against their digests.
///
/// Start at [RemoteBuildClient]. [ActionResultCache] combines the local and remote caches.
///
/// [RemoteWorkerProbe] checks which files the workers really have: it runs the resource
/// `engine/remote/look.py`, which hashes a sample of a worker's files. A server's results are
/// cached separately from local ones.
package org.asaman.engine.execution.remote;
