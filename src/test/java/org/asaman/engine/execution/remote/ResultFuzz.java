package org.asaman.engine.execution.remote;

import build.bazel.remote.execution.v2.Reapi;
import java.io.IOException;
import java.nio.file.Path;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.FakeCas;

/// Takes the result of an action from a server that may say anything.
public final class ResultFuzz {
  private final World world;
  private final RemoteServer server;

  public ResultFuzz(Path folder) throws InterruptedException {
    this.world = new World(folder);
    this.server = world.server();
  }

  /// The bytes are the result, and then the folder that a result names.
  public void read(byte[] data) throws IOException, InterruptedException {
    Digest tree = world.fake.cas.put(data);
    take(
        Reapi.ActionResult.newBuilder()
            .addOutputDirectories(
                Reapi.OutputDirectory.newBuilder()
                    .setPath("out")
                    .setTreeDigest(FakeCas.message(tree)))
            .build());
    take(Reapi.ActionResult.parseFrom(data));
  }

  private void take(Reapi.ActionResult told) throws InterruptedException {
    try {
      var _ = server.results.take(told);
    } catch (MissingBlobException _) {
      // It names what is nowhere.
    }
  }
}
