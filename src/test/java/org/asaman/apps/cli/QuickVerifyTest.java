package org.asaman.apps.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.apps.cli.RepublishableReleaseFixture.Upload;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.testing.Commands;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

final class QuickVerifyTest {
  private static final String PURE = "1.0-py3-none-any";

  @TempDir Path folder;
  private RepublishableReleaseFixture world;

  @BeforeEach
  void open() throws IOException {
    world = new RepublishableReleaseFixture(folder);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private Path publish(Upload... files) throws IOException {
    world.publish(List.of(files));
    return world.requirements("tool==1.0", List.of(files));
  }

  private Commands.Result verify(int exitCode, Object target, String... options)
      throws IOException {
    Commands.Result run = world.verify(target, options);
    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
    return run;
  }

  private List<String> field(String pointer) {
    return world.results().stream().map(wheel -> wheel.at(pointer).asString("")).toList();
  }

  @Test
  void aTracedWheelPassesIsNoMatchAndIsRemembered() throws IOException {
    Path file = publish(world.sdist, world.wheel(PURE, RepublishableReleaseFixture.HONEST));
    verify(0, file, "--quick");
    assertThat(field("/contents/result")).containsExactly("traced");
    assertThat(field("/tries")).containsExactly("0");
    List<JsonNode> first = world.results();
    assertThat(first.getFirst().at("/contents/origins").toString()).contains("tool.py", "copied");
    world.publish(List.of());
    verify(0, file, "--quick", "--require", "repacked");
    assertThat(world.results()).isEqualTo(first);
    verify(1, file, "--quick", "--require", "match");
    assertThat(verify(2, file, "--quick", "--sign", "key.pem").err())
        .contains("no rebuild to sign");
  }

  @ParameterizedTest
  @CsvSource({"unexplained, 0", "differs, 0", "unknown, 1", "traced, 1"})
  void exceptionsCoverAnUnexplainedWheel(String allowed, int exitCode) throws IOException {
    Path file = publish(world.sdist, world.wheel(PURE, RepublishableReleaseFixture.MARKED));
    Files.writeString(
        file.resolveSibling("pyproject.toml"),
        "[tool.asaman.verify]\nallow = [{ package = 'tool==1.0', result = '"
            + allowed
            + "', reason = 'read' }]\n");
    verify(exitCode, file, "--quick");
    assertThat(field("/contents/result")).containsExactly("unexplained");
  }

  @ParameterizedTest
  @CsvSource({"any-x86_64_v3, 0, the wheel variant", "any.other-v3, 1, has an invalid name"})
  void aWheelVariantDoesNotSpoilItsSibling(String end, int exitCode, String words)
      throws IOException {
    Upload variant =
        world
            .wheel(PURE, RepublishableReleaseFixture.MARKED)
            .named("tool-1.0-py3-none-" + end + ".whl");
    Path file =
        publish(world.sdist, world.wheel(PURE, RepublishableReleaseFixture.HONEST), variant);
    assertThat(verify(exitCode, file, "--quick").out()).contains(words, variant.name());
    assertThat(field("/outcome")).contains("traced");
  }

  @Test
  void readsSettingsInTomlOfVersionOnePointOne() throws IOException {
    SdistBuilder source =
        new SdistBuilder("tool", "1.0").file("tool.py", RepublishableReleaseFixture.HONEST);
    source.file(
        "pyproject.toml",
        source.files().get("pyproject.toml") + "\n[tool.other]\na = {\n b = 1,\n}\n");
    verify(
        0,
        publish(world.sdist(source), world.wheel(PURE, RepublishableReleaseFixture.HONEST)),
        "--quick");
  }

  @Test
  void aFullRunAnnouncesAFindingAndBuildsOnce() throws IOException {
    Path file = publish(world.sdist, world.wheel(PURE, RepublishableReleaseFixture.MARKED));
    assertThat(verify(1, file).err())
        .containsSubsequence("tool 1.0 is unexplained so far", "differs tool");
    assertThat(field("/tries")).containsExactly("1");
    assertThat(verify(1, file, "--quick").out()).contains("unexplained tool");
  }

  @Test
  void allPlatformsTakesOtherWheelsAndPackagesBehindMarkers() throws IOException {
    Upload here = world.wheel(PURE, RepublishableReleaseFixture.HONEST);
    Upload windows = world.wheel("1.0-cp39-cp39-win_amd64", RepublishableReleaseFixture.MARKED);
    List<Upload> wheels = List.of(here, windows);
    String marker = "os_name == 'nt' and python_version < '3.10'";
    for (Path file :
        List.of(
            publish(world.sdist, here, windows),
            world.requirements("tool==1.0; " + marker, wheels),
            world.uvLock(wheels, "", marker))) {
      verify(0, file, "--quick");
      verify(1, file, "--quick", "--all-platforms");
      assertThat(field("/contents/result")).containsExactly("unexplained", "traced");
    }
    assertThat(
            verify(
                    0,
                    world.uvLock(wheels, "", marker),
                    "--quick",
                    "--all-platforms",
                    "--since",
                    world.uvLock(wheels, "", marker).toString())
                .out())
        .contains("1 package unchanged")
        .doesNotContain("markers");
    verify(0, world.uvLock(wheels, "docs", marker), "--quick", "--all-platforms");
    verify(1, world.requirements("tool==1.0", wheels), "--all-platforms");
    assertThat(field("/tries").stream().map("0"::equals)).containsExactly(true, false);
  }

  @Test
  void aLockedWheelThatTheIndexLacksFailsForAllPlatforms() throws IOException {
    Upload here = world.wheel(PURE, RepublishableReleaseFixture.HONEST);
    world.publish(List.of(world.sdist, here));
    Path lock =
        world.uvLock(
            List.of(
                here, world.wheel("1.0-cp39-cp39-win_amd64", RepublishableReleaseFixture.MARKED)),
            "",
            "os_name != 'nt'");
    verify(0, lock, "--quick");
    verify(1, lock, "--quick", "--all-platforms");
  }

  @Test
  void aLocalWheelMustBeThePublishedFile() throws IOException {
    Upload wheel = world.wheel(PURE, RepublishableReleaseFixture.HONEST);
    Path file = Files.write(folder.resolve(wheel.name()), wheel.content());
    world.publish(List.of(world.sdist, wheel));
    verify(0, file, "--quick");
    world.publish(List.of(world.sdist, world.wheel(PURE, RepublishableReleaseFixture.MARKED)));
    assertThat(verify(1, file, "--quick").out()).contains("is not the published wheel");
  }

  @Test
  void anEarlierRebuildExplainsARenamedModule() throws IOException {
    Path file =
        publish(
            world.sdist(new SdistBuilder("tool", "1.0")),
            world.wheel(PURE, RepublishableReleaseFixture.HONEST));
    verify(1, file, "--quick");
    verify(0, file);
    verify(0, file, "--quick");
    assertThat(field("/contents/result")).containsExactly("unexplained");
  }

  @ParameterizedTest
  @CsvSource({"42, 1, 0", "42, 2, 1", "43, 2, 1"})
  void trustedRebuildsCountAndAQuickResultIsNoVote(int answer, int quorum, int exitCode)
      throws IOException {
    // With 42 only a rebuild explains the wheel. With 43 it is traced, and a rebuild differs.
    String module = "answer = " + answer + "\n";
    Upload sdist = world.sdist(new SdistBuilder("tool", "1.0").file("tool.py", "answer = 43\n"));
    List<Upload> files = List.of(sdist, world.wheel(PURE, module));
    world.publish(files);
    SigningKey key = SigningKey.generate();
    Path secret =
        Files.writeString(Files.createTempFile(folder, "key", ".pem"), key.toPem(new char[0]));
    Path evidence = folder.resolve("lab");
    verify(
        answer == 42 ? 0 : 1,
        "tool==1.0",
        "--sign",
        secret.toString(),
        "--evidence",
        evidence.toString());
    try (RepublishableReleaseFixture other =
        new RepublishableReleaseFixture(Files.createDirectory(folder.resolve("other")))) {
      other.publish(files);
      Path file = other.requirements("tool==1.0", files);
      Files.writeString(
          file.resolveSibling("pyproject.toml"),
          "[tool.asaman.trust]\nquorum = %d\nbuilder = [{ name = 'lab', key = '%s', evidence = '%s' }]\n"
              .formatted(quorum, key.verifyingKey(), evidence));
      Commands.Result run = other.verify(file, "--quick");
      assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
      assertThat(other.results().getFirst().at("/contents/result").asString())
          .isEqualTo(answer == 42 ? "unexplained" : "traced");
    }
  }
}
