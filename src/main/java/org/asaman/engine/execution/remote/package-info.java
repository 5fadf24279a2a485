/// A gRPC client for the Remote Execution API (REAPI v2). It runs build actions on a server's
/// workers, or uses the server only as a shared cache. Responses are validated, and downloaded
/// outputs are verified against their digests.
///
/// Start at [RemoteBuildClient]. [ActionResultCache] combines the local and remote caches.
package org.asaman.engine.execution.remote;
