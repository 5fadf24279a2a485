package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.check.update.HostedPackageFixture.Upload;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a sync of a package whose name is on two indexes.
final class ExtraIndexTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"demo", ":none:"})
  void takesAFileFromALaterIndexOnlyByItsHash(String onlyBinary) throws Exception {
    try (HostedProjectFixture project = new HostedProjectFixture(directory);
        FakeIndex extra = new FakeIndex()) {
      Upload _ = project.demo.publish("1.0");
      Upload upload = project.demo.publish("2.0");
      upload.delete();
      for (Path file : List.of(upload.sdist, upload.wheel)) {
        FakeIndex _ =
            extra.add(
                "demo",
                file.getFileName().toString(),
                Files.readAllBytes(file),
                Map.of("core-metadata", false));
      }
      String[] options = {
        "--extra-index-url", extra.url("/simple/").toString(), "--only-binary", onlyBinary
      };

      project.write("requirements.txt", "demo==2.0\n");
      assertExitCode(
          1,
          project.run(
              List.of("sync", project.app.toString(), "--no-install", "--no-hash"), options),
          "the first index that has demo");

      project.lock(upload);
      assertExitCode(0, project.sync(options));
      assertThat(project.read(HostedProjectFixture.VERIFIED)).contains("demo==2.0");

      if (onlyBinary.equals(":none:")) {
        project.useNewCache();
        assertExitCode(0, project.verify("--extra-index-url", extra.url("/simple/").toString()));
      }
    }
  }
}
