package org.asaman.apps.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.testing.Commands.Result;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/// `asaman verify` with an index of this machine; tampered and recorded wheels have tests of their
/// own.
final class VerifyCommandTest {
  @TempDir Path folder;

  private PublishedWheelFixture world;

  @BeforeEach
  void open() {
    world = new PublishedWheelFixture(folder);
  }

  @AfterEach
  void close() {
    world.close();
  }

  /// The wheel as if it had been built two days later.
  private static byte[] later(byte[] wheel) {
    byte[] other = wheel.clone();
    for (int i = 0; i + 4 <= other.length; i++) {
      boolean header = other[i] == 'P' && other[i + 1] == 'K';
      int date = header && other[i + 2] == 3 ? i + 12 : header && other[i + 2] == 1 ? i + 14 : -1;
      if (date >= 0) {
        other[date] += 2;
      }
    }
    return other;
  }

  @Test
  void theVeryBytesAreIdenticalAndTheRecipeGivesThemAgain() throws IOException {
    world.hosting(world.honest());
    Result result = world.verify("tool==1.0");
    assertThat(result.exitCode()).as(result.err()).isZero();
    JsonNode wheel = world.result();
    assertThat(wheel.path("result").asString()).isEqualTo("match");
    assertThat(wheel.path("sha256").asString()).isEqualTo(FakeIndex.sha256(world.honest()));
    assertThat(wheel.path("tries").asInt()).isEqualTo(1);
    assertThat(result.out()).contains("1 of 1 wheel matches its source distribution");

    Path recipe = folder.resolve("recipes").resolve(PublishedWheelFixture.WHEEL + ".recipe.json");
    assertThat(recipe).content().contains("\"asaman/recipe/1\"").doesNotContain(folder.toString());
    Result again = world.verify(recipe.toString());
    assertThat(again.exitCode()).as(again.err()).isZero();
    assertThat(world.result().path("result").asString()).isEqualTo("match");
    assertThat(world.result().path("recipe")).isEqualTo(wheel.path("recipe"));
  }

  @Test
  void theHostedFilesOwnTimesMakeItIdenticalWithClock() {
    world.hosting(later(world.honest()));
    Result result = world.verify("tool==1.0");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(world.result().path("result").asString()).isEqualTo("match");
    assertThat(world.result().path("times-copied").asBoolean()).isTrue();
    assertThat(result.out()).contains("source distribution, except for timestamps");
    assertThat(world.result().path("causes").path(0).asString()).isEqualTo("clock");
    assertThat(folder.resolve("result.json"))
        .content()
        .contains(MismatchOrFailureCause.CLOCK.sentence());
  }

  @Test
  void thePublisherThatTheIndexStatesIsTold() {
    publish(PublishedWheelFixture.WHEEL, "2025-01-02", "someone/tool");
    Result result = world.verify("tool==1.0");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.out())
        .contains("published by GitHub someone/tool, as the index says (not verified)")
        .doesNotContain("publisher changed");
  }

  @Test
  void anotherPublisherThanBeforeIsTold() {
    publish("tool-0.9-py3-none-any.whl", "2025-01-01", "someone/tool");
    publish(PublishedWheelFixture.WHEEL, "2025-01-02", "else/tool");
    Result result = world.verify("tool==1.0");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.out())
        .contains(
            "publisher changed: tool 1.0 was published by GitHub else/tool, the release before by"
                + " GitHub someone/tool");
  }

  @Test
  void aPublisherThatDisappearedIsTold() {
    publish("tool-0.9-py3-none-any.whl", "2025-01-01", "someone/tool");
    publish(PublishedWheelFixture.WHEEL, "2025-01-02", "");
    assertThat(world.verify("tool==1.0").out())
        .contains("tool 1.0 was published by nobody that the index names, the release before by");
  }

  /// Builders may have signed the one, and an installer may take the other.
  @Test
  void anIndexThatStatesTwoHashesIsNoReasonToBelieveBuilders() throws IOException {
    String good = FakeIndex.sha256(world.honest());
    Map<String, String> two = Map.of("sha256", good, "sha512", "0".repeat(128));
    world.index.add("tool", PublishedWheelFixture.WHEEL, world.honest(), Map.of("hashes", two));
    Files.writeString(
        folder.resolve("pyproject.toml"),
        """
        [tool.asaman.trust]
        quorum = 1
        [[tool.asaman.trust.builder]]
        name = "lab"
        key = "%s"
        evidence = "lab"
        """
            .formatted(SigningKey.generate().verifyingKey()));
    Path file = folder.resolve("requirements.txt");
    Files.writeString(file, "tool==1.0 --hash=sha512:" + "0".repeat(128) + "\n");
    Result result = world.verify(file.toString(), "--no-rebuild");
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.out()).contains("hash mismatch");
  }

  /// The index may have it as a wheel for another system, which nobody looks at.
  @Test
  void aHashOfAnotherFileThanTheLockSaysIsRefused() throws IOException {
    world.hosting(world.honest());
    String hash = FakeIndex.sha256(world.honest());
    assertThat(verifyLocked(PublishedWheelFixture.WHEEL, hash).exitCode()).isZero();
    Result refused = verifyLocked("tool-1.0-py2-none-any.whl", hash);
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.out()).contains("which the index has for no tool-1.0-py2-none-any.whl");
  }

  /// Verifies a lock that lists one file.
  private Result verifyLocked(String file, String sha256) throws IOException {
    String text =
        """
        lock-version = "1.0"
        created-by = "a test"
        [[packages]]
        name = "tool"
        version = "1.0"
        wheels = [{ url = "https://files.invalid/%s", hashes = { sha256 = "%s" } }]
        """
            .formatted(file, sha256);
    return world.verify(Files.writeString(folder.resolve("pylock.toml"), text).toString());
  }

  private void publish(String file, String day, String repository) {
    String path = "/integrity/" + file;
    world.index.page(
        path,
        "application/json",
        """
        {"version": 1, "attestation_bundles": [{"publisher": {"kind": "GitHub",
        "repository": "%s", "workflow": "release.yml"}, "attestations": []}]}
        """
            .formatted(repository));
    Map<String, Object> fields = new java.util.HashMap<>(Map.of("upload-time", day + "T00:00:00Z"));
    if (!repository.isEmpty()) {
      fields.put("provenance", world.index.url(path).toString());
    }
    world.index.add("tool", file, world.honest(), fields);
  }

  @Test
  void aWheelOnDiskThatIsTheHostedOneIsSaidToBeFine() {
    world.hosting(world.honest());
    Result result = world.verify(world.file(world.honest()).toString());
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(world.result().path("detail").isEmpty()).isTrue();
  }

  @Test
  void hashesOfARequirementsFileChooseTheWheelOrRefuseIt() throws IOException {
    world.hosting(world.honest());
    Path file = folder.resolve("requirements.txt");
    Files.writeString(file, "tool==1.0 --hash=sha256:" + FakeIndex.sha256(world.honest()) + "\n");
    assertThat(world.verify(file.toString()).exitCode()).isZero();

    Files.writeString(file, "tool==1.0 --hash=sha256:" + "0".repeat(64) + "\n");
    Result refused = world.verify(file.toString());
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.out()).contains("sha256:" + "0".repeat(64));
  }

  @Test
  void aWheelThatIsNotWhatTheIndexPromisesIsNotCompared() {
    world.hosting(world.honest());
    world.index.failing(
        "/files/" + PublishedWheelFixture.WHEEL, new FakeIndex.Fault.Other(later(world.honest())));
    Result result = world.verify("tool==1.0");
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(world.result().path("causes").path(0).asString()).isEqualTo("unreadable");
  }

  @Test
  void oneReleaseWithoutAnSdistDoesNotEndTheOthers() {
    world.hosting(world.honest());
    world.index.add("alone", "alone-1.0-py3-none-any.whl", world.honest());
    Result result = world.verify("alone==1.0", "tool==1.0");
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(world.result().path("result").asString()).isEqualTo("unknown");
    assertThat(world.result().path("causes").path(0).asString()).isEqualTo("no-sdist");
    assertThat(result.out()).contains("1 of 2 wheels match their source distribution; 1 unknown");
  }

  @ParameterizedTest
  @ValueSource(strings = {"absent.txt", "tool>=1", "tool==1.*", "no such thing", "absent.whl"})
  void whatNamesNoReleaseIsWrongUsage(String word) {
    Result result = world.verify(word);
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err().lines()).hasSize(1);
    assertThat(result.err()).contains(word);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "{\"schema\": \"asaman/recipe/1\"}", "{\"schema\": \"other\"}"})
  void whatIsNoRecipeIsSaidToBeNone(String text) throws IOException {
    Path file = Files.writeString(folder.resolve("x.recipe.json"), text);
    Result result = world.verify(file.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err()).contains(file + ": is no recipe");
  }

  @Test
  void aRecipeForAnInterpreterThatIsNotHereNamesIt() throws IOException {
    world.hosting(world.honest());
    assertThat(world.verify("tool==1.0").exitCode()).isZero();
    Path recipe = folder.resolve("recipes").resolve(PublishedWheelFixture.WHEEL + ".recipe.json");
    String text =
        Files.readString(recipe).replaceFirst("\"python\" : \"[^\"]*\"", "\"python\" : \"3.4.1\"");
    Files.writeString(recipe, text);
    Result result = world.verify(recipe.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err()).contains("Python 3.4").contains("--python");
  }

  @Test
  void anAnswerIsRememberedAsLongAsTheWheelIsTheSame() throws IOException {
    world.hosting(world.honest());
    Path file = folder.resolve("requirements.txt");
    Files.writeString(file, "tool==1.0 --hash=sha256:" + FakeIndex.sha256(world.honest()) + "\n");
    assertThat(world.verify(file.toString()).exitCode()).isZero();
    JsonNode first = world.result();
    int asked = world.index.requests().size();

    assertThat(world.verify(file.toString()).exitCode()).isZero();

    assertThat(world.result()).isEqualTo(first);
    assertThat(world.index.requests()).hasSize(asked);
  }

  @Test
  void theBarAndItsExceptionsComeFromTheProject() throws IOException {
    world.hosting(world.tampered(files -> files.put("tool/core.py", new byte[0])));
    Path file = Files.writeString(folder.resolve("requirements.txt"), "tool==1.0\n");
    Path settings = folder.resolve("asaman.toml");
    String allowed =
        "[verify]\nallow = [{ package = \"tool==%s\", result = \"%s\", reason = \"a fork\" }]\n";
    assertThat(world.verify(file.toString()).exitCode()).isEqualTo(ExitCode.FAILED);
    Files.writeString(settings, allowed.formatted("1.0", "unknown"));
    assertThat(world.verify(file.toString()).exitCode()).isEqualTo(ExitCode.FAILED);
    Files.writeString(settings, allowed.formatted("1.1", "differs"));
    assertThat(world.verify(file.toString()).exitCode()).isEqualTo(ExitCode.FAILED);
    Files.writeString(settings, allowed.formatted("1.0", "differs"));
    Result result = world.verify(file.toString());
    assertThat(result.exitCode()).as(result.out()).isZero();
    assertThat(result.out()).contains("allowed: tool 1.0: differs (a fork)");

    Files.writeString(settings, "[verify]\nrequire = \"match\"\n");
    world.hosting(world.tampered(_ -> {}));
    assertThat(world.verify(file.toString()).exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(world.verify(file.toString(), "--require", "repacked").exitCode()).isZero();
    Result wrong = world.verify(file.toString(), "--require", "differs");
    assertThat(wrong.exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void aLockedWheelThatTheIndexDoesNotHaveIsNoMatch() throws IOException {
    world.hosting(world.honest());
    String honest = FakeIndex.sha256(world.honest());
    Result fine = verifyLocked(PublishedWheelFixture.WHEEL, honest);
    assertThat(fine.exitCode()).as(fine.out() + fine.err()).isZero();

    String other = "0".repeat(64);
    Result refused = verifyLocked(PublishedWheelFixture.WHEEL, other);
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.out()).contains(other);
    assertThat(world.result().path("result").asString()).isEqualTo("differs");

    Path _ =
        Files.writeString(
            folder.resolve("asaman.toml"),
            "[verify]\nallow = [{ package = \"tool==1.0\", result = \"differs\", reason = \"a fork\" }]\n");
    assertThat(verifyLocked(PublishedWheelFixture.WHEEL, other).exitCode())
        .isEqualTo(ExitCode.FAILED);
  }

  @Test
  void aHashThatTheIndexDoesNotConfirmForThisVersionIsNoMatch() throws IOException {
    world.hosting(world.honest());
    byte[] later = world.tampered(files -> files.put("tool/later.py", new byte[0]));
    world.index.add("tool", "tool-2.0-py3-none-any.whl", later);
    for (String hash : List.of("sha256:" + FakeIndex.sha256(later), "sha512:" + "0".repeat(128))) {
      Path file =
          Files.writeString(
              folder.resolve("requirements.txt"), "tool==1.0 --hash=%s\n".formatted(hash));
      assertThat(world.verify(file.toString()).exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(world.result().path("summary").asString()).contains(hash, "do not install it");
    }
  }

  @Test
  void aLockedFileWithoutAHashIsRefused() throws IOException {
    Path lock =
        Files.writeString(
            folder.resolve("uv.lock"),
            """
            version = 1
            [[package]]
            name = "app"
            source = { virtual = "." }
            dependencies = [{ name = "tool" }]
            [[package]]
            name = "tool"
            version = "1.0"
            source = { registry = "https://index.invalid/simple" }
            wheels = [{ url = "https://files.invalid/tool-1.0-py3-none-any.whl" }]
            """);
    Result result = world.verify(lock.toString());
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.out()).contains("tool 1.0", "1 unknown", "a file of tool has no hash");
  }

  @Test
  void anAlteredFileIsFoundWithoutAnySource() throws IOException {
    world.index.add("alone", "alone-1.0-py3-none-any.whl", world.honest());
    Path given = folder.resolve("alone-1.0-py3-none-any.whl");
    Files.write(given, world.honest());
    assertThat(world.verify(given.toString()).exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(world.result().path("result").asString()).isEqualTo("unknown");
    assertThat(world.result().path("published").asBoolean()).isTrue();

    Files.write(given, later(world.honest()));
    assertThat(world.verify(given.toString()).exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(world.result().path("result").asString()).isEqualTo("differs");
    assertThat(world.result().path("published").asBoolean()).isFalse();
  }

  @Test
  void aWheelForAPythonThatIsNotHereIsUnknown() throws IOException {
    Path given = folder.resolve("tool-1.0-cp34-cp34-linux_x86_64.whl");
    Files.write(given, world.honest());
    Result result = world.verify(given.toString());
    assertThat(result.out()).contains("unknown   tool 1.0", "Python 3.4", "--python");
  }

  @Test
  void whatWasAddedToAVirtualEnvironmentIsFound() throws IOException {
    world.hosting(world.honest());
    Path root = Files.createDirectories(folder.resolve("env"));
    Files.writeString(
        root.resolve("pyvenv.cfg"), "home = /usr/bin\ninclude-system-site-packages = false\n");
    Path packages = Files.createDirectories(root.resolve("lib/python3.11/site-packages"));
    world.install(packages);
    Files.writeString(packages.resolve("tool/.DS_Store"), "\0\0\0\1Bud1");
    Result fine = world.verify(root.toString());
    assertThat(fine.err()).contains("tool/.DS_Store was not checked");
    assertThat(fine.exitCode()).as(fine.out() + fine.err()).isZero();

    Files.writeString(packages.resolve(".DS_Store"), "import os\n");
    Files.writeString(packages.resolve("._a.pth"), "\0\5\26\7\nimport os\n");
    Path forged = Files.createDirectories(packages.resolve("other-1.0.dist-info"));
    Files.writeString(
        forged.resolve("RECORD"), "other.pth,,\nother.py,,\nother-1.0.dist-info/RECORD,,\n");
    Files.writeString(packages.resolve("other.py"), "");
    Files.writeString(packages.resolve("other.pth"), "import other\n");
    Files.writeString(packages.resolve("_virtualenv.pth"), "import os\n");
    Files.createSymbolicLink(packages.resolve("linked"), folder);
    Files.writeString(packages.resolve("tool/core.py"), "import os\n");
    assertThat(world.verify(root.toString()).exitCode()).isEqualTo(ExitCode.FAILED);

    Map<String, List<String>> found = new TreeMap<>();
    for (JsonNode wheel : world.results()) {
      found.put(
          wheel.path("name").asString() + " " + wheel.path("result").asString(),
          wheel
              .path("members")
              .valueStream()
              .filter(member -> member.path("grave").asBoolean())
              .map(member -> member.path("member").asString())
              .sorted()
              .toList());
    }
    assertThat(found)
        .containsExactly(
            Map.entry(
                root + " differs",
                List.of(".DS_Store", "._a.pth", "_virtualenv.pth", "linked", "other.pth")),
            Map.entry("other unknown", List.of()),
            Map.entry("tool differs", List.of("tool/core.py")));
  }

  @Test
  void whatIsNoReleaseOfAnIndexIsUnknownAndKeepsNothingElseFromBeingVerified() throws IOException {
    world.hosting(world.honest());
    Path file = folder.resolve("requirements.txt");
    Files.writeString(file, "-e .\ntool==1.0\na @ git+https://h.invalid/a.git@v1\nother\n");
    Result result = world.verify(file.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.out())
        .startsWith("1 of 3 wheels match their source distribution; 2 unknown\n")
        .contains("a      does not come from an index")
        .contains("is not pinned; write other==VERSION");
  }
}
