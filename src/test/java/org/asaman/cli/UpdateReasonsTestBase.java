package org.asaman.cli;

import static org.asaman.check.update.HostedPackageFixture.REAL;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.asaman.check.update.HostedPackageFixture.Upload;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.CliTestRunner;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Makes releases of `demo`, and lists the reason that `asaman review` gives each of their files.
abstract class UpdateReasonsTestBase extends ReviewWithoutSettingsTestBase {
  static final String LINUX = "py3-none-linux_x86_64";
  static final String WINDOWS = "py3-none-win_amd64";
  static final String BINARY = "\u007fELF\2\1\1" + "\0".repeat(99);
  static final String PRINT = "print(1)\n";

  /// The row of the last review.
  JsonNode row;

  Upload commit(String version) throws Exception {
    return demo.release(version).commitTo(REAL);
  }

  /// Returns a release whose commit has the package `pkg`, with more files as path and text.
  Upload commitPackage(String version, String... files) throws Exception {
    Upload upload =
        demo.release(version).append("pkg/__init__.py", "").withWheelFile("pkg/__init__.py", "");
    for (int i = 0; i < files.length; i += 2) {
      upload.append(files[i], files[i + 1]).withWheelFile(files[i], files[i + 1]);
    }
    return upload.commitTo(REAL);
  }

  Upload uploadAndStart(Upload old) throws Exception {
    project.lock(old.upload());
    project.commit();
    return old;
  }

  void addHash(Path file) throws IOException {
    project.replace("requirements.txt", "\n", " --hash=" + TestWheelWriter.hash(file) + "\n");
  }

  /// Reviews the lock, and returns a text such as `demo/a.py generated` for each file that did not
  /// simply match the commit. The path of an sdist's file starts with `sdist:`.
  List<String> review(String result) throws IOException {
    CliTestRunner.Result output = runReview("--format", "json");
    row = JsonMapper.shared().readTree(output.out()).path("updates").path(0);
    assertThat(row.path("result").asString())
        .as(() -> runReview("-v").toString())
        .isEqualTo(result);
    assertThat(output.exitCode()).isEqualTo(result.equals("stopped") ? 1 : 0);
    List<String> reasons = new ArrayList<>();
    for (JsonNode file : row.path("files")) {
      reasons.add(
          (file.path("archive").asString().endsWith(".tar.gz") ? "sdist:" : "")
              + (file.path("path").asString() + " " + file.path("reason").asString()).strip());
    }
    return reasons;
  }

  List<String> review(Upload update, String result) throws IOException {
    project.lock(update.upload());
    return review(result);
  }

  Upload compiled(String version, String source) throws Exception {
    return demo.release(version)
        .wheelFor(LINUX)
        .append("fast.c", source)
        .append("demo.py", "")
        .commitTo(REAL)
        .withWheelFile("_fast.so", BINARY + version);
  }
}
