package org.asaman.cli;

import static org.asaman.cli.SinglePackageIndexFixture.CLEAN_MODULE;
import static org.asaman.cli.SinglePackageIndexFixture.TAMPERED_MODULE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.cli.SinglePackageIndexFixture.IndexFile;
import org.asaman.testing.CliTestRunner.Result;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Tests `asaman diff` with `NAME==VERSION`.
final class DiffReleasesTest {
  @TempDir Path tempDir;
  private IndexAndGitRepositoryFixture repositories;
  private SinglePackageIndexFixture fixture;
  private IndexFile oldWheel;
  private IndexFile newWheel;

  @BeforeEach
  void publishReleases() throws IOException {
    repositories = new IndexAndGitRepositoryFixture(tempDir);
    fixture = repositories.releaseFixture;
    oldWheel = fixture.createWheel("1.0-py3-none-any", CLEAN_MODULE);
    newWheel = fixture.createWheel("1.1-py3-none-any", TAMPERED_MODULE);
    fixture.publish(List.of(oldWheel, newWheel));
  }

  @AfterEach
  void stopIndex() {
    repositories.close();
  }

  private Result diff(Object... arguments) {
    return fixture.cliRunner.run(
        Stream.concat(Stream.of("diff", "--python", fixture.pythonPath), Stream.of(arguments))
            .map(Object::toString)
            .toArray(String[]::new));
  }

  private Result diffUpdate(Object... options) {
    return diff(Stream.concat(Stream.of("tool==1.0", "tool==1.1"), Stream.of(options)).toArray());
  }

  @Test
  void printsUpdateAsDiffAndWritesJson() {
    Path report = tempDir.resolve("diff.json");
    Result result = diffUpdate("--json", report);

    assertThat(result.exitCode()).as(result.err()).isEqualTo(1);
    assertThat(result.out())
        .isEqualTo(
            """
            different: tool-1.0-py3-none-any.whl and tool-1.1-py3-none-any.whl
            note: tool==1.0 has no locked hash
            note: tool==1.1 has no locked hash

            changed tool.py (+1 -0)
            @@ -1,1 +1,2 @@
             answer = 42
            +print('not in the source')

            changed tool-1.1.dist-info/METADATA (+1 -1)
            @@ -1,3 +1,3 @@
             Metadata-Version: 2.1
             Name: tool
            -Version: 1.0
            +Version: 1.1

            1 file, +1 -0
            1 metadata file, +1 -1
            """);
    JsonNode json = JsonMapper.shared().readTree(report);
    assertThat(json.at("/right/sha256").stringValue()).isEqualTo(newWheel.statedHash());
    assertThat(json.at("/files/0/lines/2").stringValue()).isEqualTo("+print('not in the source')");
    assertThat(diff("tool==1.0", "Tool==1.0.0").exitCode()).isZero();
  }

  @Test
  void comparesLikeWithLike() throws IOException {
    IndexFile newSdist = fixture.createSdist(new SdistBuilder("tool", "1.1"));
    IndexFile oldWindows = fixture.createWheel("1.0-py3-none-win_amd64", CLEAN_MODULE);
    IndexFile newWindows = fixture.createWheel("1.1-py3-none-win_amd64", CLEAN_MODULE);
    IndexFile newMac = fixture.createWheel("1.1-py3-none-macosx_11_0_arm64", CLEAN_MODULE);

    fixture.publish(List.of(fixture.sdist, newSdist, oldWindows, newWindows, oldWheel, newWheel));
    assertThat(diffUpdate().out()).contains(oldWheel.name() + " and " + newWheel.name());
    Path ownWheel = Files.write(tempDir.resolve(newWindows.name()), newWindows.content());
    assertThat(diff("tool==1.0", ownWheel).out()).contains(oldWindows.name() + " and " + ownWheel);

    fixture.publish(List.of(fixture.sdist, newSdist, oldWindows, newMac, newWindows));
    assertThat(diffUpdate().out()).contains(oldWindows.name() + " and " + newWindows.name());

    fixture.publish(List.of(fixture.sdist, newSdist, newWheel));
    assertThat(diffUpdate().out())
        .contains(
            "tool-1.0.tar.gz and tool-1.1.tar.gz",
            "an installer takes " + newWheel.name() + ", which was not compared");
  }

  @Test
  void ignoresWheelsThatTheUploaderAddedToLockedReleases() throws Exception {
    String url = IndexAndGitRepositoryFixture.REPOSITORY_URL;
    repositories.runGit(url, "init", "-b", "main");
    Path lock = repositories.getRepositoryDirectory(url).resolve("requirements.txt");
    for (IndexFile wheel : List.of(oldWheel, newWheel)) {
      Files.writeString(
          lock,
          "--index-url %s\ntool==%s --hash=sha256:%s\n"
              .formatted(
                  fixture.index.url("/own/"), wheel.name().split("-")[1], wheel.statedHash()));
      repositories.runGit(url, "add", ".");
      repositories.runGit(url, "commit", "-m", "Lock");
    }
    // Installers prefer these wheels for their build number. Each would hide the new line.
    IndexFile oldDecoy = fixture.createWheel("1.0-1-py3-none-any", TAMPERED_MODULE);
    IndexFile newDecoy = fixture.createWheel("1.1-1-py3-none-any", CLEAN_MODULE);
    fixture.publish(List.of());
    fixture.publish("/own/", List.of(oldDecoy, newDecoy, oldWheel, newWheel));

    assertThat(diffUpdate("-r", lock).out())
        .contains(
            "tool==1.0 is locked in requirements.txt at commit ",
            "tool==1.1 is locked in " + lock,
            "+print('not in the source')");

    // A commit on a branch cannot pass the decoy off as the file that the project had locked.
    repositories.runGit(url, "checkout", "-b", "bot");
    repositories.runGit(url, "branch", "-f", "main", "HEAD~");
    String newLock = Files.readString(lock);
    Files.writeString(lock, "tool==1.0 --hash=sha256:" + oldDecoy.statedHash());
    repositories.runGit(url, "commit", "-am", "Lock the decoy");
    Files.writeString(lock, newLock);
    assertThat(diffUpdate("-r", lock).out()).contains("+print('not in the source')");

    fixture.publish("/own/", List.of(oldWheel, newDecoy));
    Result result = diffUpdate("-r", lock);
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err()).contains("tool 1.1 with a hash from " + lock);
  }

  @Test
  void refusesOtherContentUnderNameOfLockedWheel() throws IOException {
    Path lock = fixture.writeUvLock(List.of(oldWheel), "", "os_name == 'nt'");
    IndexFile replacement = fixture.createWheel("1.0-py3-none-any", TAMPERED_MODULE);
    fixture.publish(List.of(replacement, fixture.sdist, newWheel));

    Result result = diffUpdate("-r", lock);

    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err()).contains(oldWheel.name() + " with a hash from " + lock);
  }

  @Test
  void cutsLongDiffAndEscapesItsText() {
    String code =
        "\033[2J\342\200\256\n" + " ".repeat(1000) + "far()\n" + "x\n".repeat(2000) + "last()";
    fixture.publish(List.of(oldWheel, fixture.createWheel("1.1-py3-none-any", code)));

    assertThat(diffUpdate().out())
        .contains("+\\u001b[2J\\u202e\n", "changed tool-1.1.dist-info/METADATA", "add `--verbose`")
        .doesNotContain("far()", "last()");
    assertThat(diffUpdate("--verbose").out()).contains("far()", "last()").doesNotContain("cut");
  }

  @Test
  void exitsWith2ForBadArguments() {
    for (String argument :
        List.of("tool==9", "tool==1.*", "==1", "tool", "gone-1-py3-none-any.whl")) {
      Result result = diff("tool==1.0", argument);
      assertThat(result.exitCode()).as(argument).isEqualTo(2);
      assertThat(result.err()).contains("hint: ");
    }
  }
}
