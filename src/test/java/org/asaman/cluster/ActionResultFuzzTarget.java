package org.asaman.cluster;

import build.bazel.remote.execution.v2.Reapi;
import java.io.IOException;
import java.nio.file.Path;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.FakeBlobStorage;

/// Feeds arbitrary server responses to [RemoteBuildResultDownloader] for fuzzing.
public final class ActionResultFuzzTarget {
  private final RemoteServerFixture fixture;
  private final RemoteServerSession server;

  public ActionResultFuzzTarget(Path folder) throws InterruptedException {
    this.fixture = new RemoteServerFixture(folder);
    this.server = fixture.server();
  }

  /// Feeds fuzzed bytes to the code that downloads remote build results. The bytes are parsed first
  /// as a protobuf `Tree` (a folder listing), and then as an `ActionResult`.
  public void read(byte[] data) throws IOException, InterruptedException {
    Digest tree = fixture.fakeServer.cas.put(data);
    download(
        Reapi.ActionResult.newBuilder()
            .addOutputDirectories(
                Reapi.OutputDirectory.newBuilder()
                    .setPath("out")
                    .setTreeDigest(FakeBlobStorage.toProto(tree)))
            .build());
    download(Reapi.ActionResult.parseFrom(data));
  }

  private void download(Reapi.ActionResult result) throws InterruptedException {
    try {
      var _ = server.resultDownloader.download(result);
    } catch (MissingBlobException _) {
      // Fuzzed results may refer to blobs that do not exist.
    }
  }
}
