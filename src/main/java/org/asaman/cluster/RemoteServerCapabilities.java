package org.asaman.cluster;

import build.bazel.remote.execution.v2.CapabilitiesGrpc;
import build.bazel.remote.execution.v2.Reapi;
import build.bazel.semver.SemVer;
import org.asaman.formats.problem.Hint;

/// The limits and features that a Remote Execution API server reports in `GetCapabilities`.
///
/// @param maxBlobBytes 0 if there is no limit
/// @param supportsZstd true if streams and batch downloads may be compressed
/// @param allowsCacheUpdates true if clients may write to the action cache
record RemoteServerCapabilities(
    long maxBatchBytes,
    long maxBlobBytes,
    boolean supportsZstd,
    boolean supportsZstdBatchUploads,
    boolean allowsCacheUpdates) {
  /// The batch size if the server reports no limit. It is a little below gRPC's default message
  /// limit of 4 MiB, to leave room for metadata.
  private static final long DEFAULT_BATCH_BYTES = 4_000_000;

  /// The largest batch to send, even if the server allows more. Larger batches are no faster.
  private static final long MAX_BATCH_BYTES = 16_000_000;

  /// Queries a server's capabilities. Throws unless the server supports SHA-256 and version 2 of
  /// the Remote Execution API.
  ///
  /// @param requireExecution true to also reject a server that is only a cache
  static RemoteServerCapabilities query(GrpcConnection connection, boolean requireExecution)
      throws InterruptedException {
    GrpcRetrier retrier = connection.retrier.withPolicy(connection.retryPolicy.failFast());
    Reapi.GetCapabilitiesRequest request =
        Reapi.GetCapabilitiesRequest.newBuilder().setInstanceName(connection.instance()).build();
    Reapi.ServerCapabilities capabilities =
        retrier.execute(
            "query the server's capabilities",
            () -> connection.stub(CapabilitiesGrpc::newBlockingStub, 0).getCapabilities(request));
    Reapi.CacheCapabilities cache = capabilities.getCacheCapabilities();
    if (!supportsVersion2(capabilities)) {
      throw retrier.serverError(
          "the server does not support version 2 of the Remote Execution API",
          Hint.of("use a server that supports this version"));
    }
    if (!cache.getDigestFunctionsList().contains(Reapi.DigestFunction.Value.SHA256)) {
      throw retrier.serverError(
          "the server does not support SHA-256",
          Hint.of("enable SHA-256 on the server, or use another server"));
    }
    Reapi.ExecutionCapabilities execution = capabilities.getExecutionCapabilities();
    if (requireExecution && !execution.getExecEnabled()) {
      throw retrier.serverError(
          "the server is only a cache, and cannot run builds",
          Hint.of("pass its URL to `--remote-cache` instead"));
    }
    if (requireExecution
        && execution.getDigestFunction() != Reapi.DigestFunction.Value.SHA256
        && !execution.getDigestFunctionsList().contains(Reapi.DigestFunction.Value.SHA256)) {
      throw retrier.serverError(
          "the server does not support SHA-256 for remote builds",
          Hint.of("enable SHA-256 on the server, or use another server"));
    }
    long serverBatchLimit = cache.getMaxBatchTotalSizeBytes();
    return new RemoteServerCapabilities(
        serverBatchLimit <= 0 ? DEFAULT_BATCH_BYTES : Math.min(serverBatchLimit, MAX_BATCH_BYTES),
        cache.getMaxCasBlobSizeBytes(),
        cache.getSupportedCompressorsList().contains(Reapi.Compressor.Value.ZSTD),
        cache.getSupportedBatchUpdateCompressorsList().contains(Reapi.Compressor.Value.ZSTD),
        cache.getActionCacheUpdateCapabilities().getUpdateEnabled());
  }

  /// Returns true if the server supports version 2 of the Remote Execution API, or reports no
  /// version.
  private static boolean supportsVersion2(Reapi.ServerCapabilities capabilities) {
    SemVer low = capabilities.getLowApiVersion();
    SemVer high = capabilities.getHighApiVersion();
    return (!capabilities.hasLowApiVersion() || low.getMajor() <= 2)
        && (!capabilities.hasHighApiVersion() || high.getMajor() >= 2);
  }
}
