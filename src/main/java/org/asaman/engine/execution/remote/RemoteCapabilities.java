package org.asaman.engine.execution.remote;

import build.bazel.remote.execution.v2.CapabilitiesGrpc;
import build.bazel.remote.execution.v2.Reapi;
import build.bazel.semver.SemVer;

/// What a server says that it can do (REAPI, GetCapabilities), as far as it matters here.
///
/// @param batchBytes how much content a batch may hold
/// @param zstdBatches whether uploads in batches may be
/// @param takesResults whether clients may put results into its action cache
record RemoteCapabilities(
    long batchBytes,
    long largestBlob,
    boolean zstdStreams,
    boolean zstdBatches,
    boolean takesResults) {
  /// What a gRPC message may hold by default is 4 MiB; digests and their frames take some of it.
  private static final long DEFAULT_BATCH = 4_000_000;

  /// Batches of more than this gain nothing.
  private static final long LARGEST_BATCH = 16_000_000;

  /// Asks a server, and refuses one that cannot serve.
  ///
  /// @param executes whether it has to execute actions
  static RemoteCapabilities ask(GrpcConnection connection, boolean executes) throws InterruptedException {
    GrpcRetrier retry = connection.retry.with(connection.patience.hasty());
    Reapi.GetCapabilitiesRequest request =
        Reapi.GetCapabilitiesRequest.newBuilder().setInstanceName(connection.instance()).build();
    Reapi.ServerCapabilities told =
        retry.of(
            "its capabilities",
            () -> connection.stub(CapabilitiesGrpc::newBlockingStub, 0).getCapabilities(request));
    Reapi.CacheCapabilities cache = told.getCacheCapabilities();
    if (!isVersion2(told)) {
      throw retry.problem("does not support version 2 of the Remote Execution API", "");
    }
    if (!cache.getDigestFunctionsList().contains(Reapi.DigestFunction.Value.SHA256)) {
      throw retry.problem("does not support SHA-256", "name another server");
    }
    Reapi.ExecutionCapabilities execution = told.getExecutionCapabilities();
    if (executes && !execution.getExecEnabled()) {
      throw retry.problem(
          "cannot build, it only shares results", "use it with --remote-cache instead");
    }
    if (executes
        && execution.getDigestFunction() != Reapi.DigestFunction.Value.SHA256
        && !execution.getDigestFunctionsList().contains(Reapi.DigestFunction.Value.SHA256)) {
      throw retry.problem("cannot build with SHA-256", "name another server");
    }
    long batch = cache.getMaxBatchTotalSizeBytes();
    return new RemoteCapabilities(
        batch <= 0 ? DEFAULT_BATCH : Math.min(batch, LARGEST_BATCH),
        cache.getMaxCasBlobSizeBytes(),
        cache.getSupportedCompressorsList().contains(Reapi.Compressor.Value.ZSTD),
        cache.getSupportedBatchUpdateCompressorsList().contains(Reapi.Compressor.Value.ZSTD),
        cache.getActionCacheUpdateCapabilities().getUpdateEnabled());
  }

  /// Servers that state no version are taken at their word that they speak this one.
  private static boolean isVersion2(Reapi.ServerCapabilities told) {
    SemVer low = told.getLowApiVersion();
    SemVer high = told.getHighApiVersion();
    return (!told.hasLowApiVersion() || low.getMajor() <= 2)
        && (!told.hasHighApiVersion() || high.getMajor() >= 2);
  }
}
