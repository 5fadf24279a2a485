/// A gRPC client for the Remote Execution API (REAPI v2). It runs build actions on a server's
/// workers, or uses the server only as a shared cache. Responses are validated, and downloaded
/// outputs are verified against their digests.
///
/// Start at [RemoteBuildClient].
///
/// [RemoteWorkerProbe] checks that the server's workers have the expected Python and system files.
/// It runs the resource `engine/remote/look.py` on a worker, to hash a sample of those files. A
/// server's results are cached separately from the results of local builds.
package org.asaman.cluster;
