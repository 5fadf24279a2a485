package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.Commands;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.Needed;
import org.asaman.testing.Suspect;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// `asaman verify` on wheels with their build records, which may be a stranger's.
final class VerifyWheelWithBuildRecordTest {
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir Path folder;

  @BeforeAll
  static void useTheUvOfTheCheckout() {
    System.setProperty("asaman.uv", Needed.uv().toString());
  }

  @Test
  void aWheelIsBuiltAgainFromItsRecordAlone() throws IOException {
    Path wheel = build(new Suspect("clean", "pass"));
    JsonNode verdict = verify(0, wheel);
    assertThat(verdict.path("result").asString()).isEqualTo("match");
    assertThat(verdict.path("filename").asString()).isEqualTo("clean-1.0-py3-none-any.whl");
    Path elsewhere = Files.createDirectory(folder.resolve("elsewhere"));
    Commands.Result strange =
        run(
            "verify",
            wheel.getParent().toString(),
            "--no-index",
            "--find-links",
            elsewhere.toString());
    assertThat(strange.exitCode()).isEqualTo(1);
    assertThat(strange.out()).contains("the index lacks the source distribution");
  }

  @Test
  void aWheelWithOtherInputsThanHereNamesThemFirst() throws IOException {
    Path wheel = build(new Suspect("clean", "files['x.txt'] = sys.version.split()[0]"));
    Path record = Path.of(wheel + ".build.json");
    // As if another interpreter and another sandbox had built another wheel.
    Path other = build(new Suspect("clean", "files['x.txt'] = '3.99.0'"));
    String changed =
        Files.readString(record, UTF_8)
            .replaceFirst("\"version\" : \"3\\.[0-9.]+\"", "\"version\" : \"3.99.0\"")
            .replaceFirst(
                "\"sha256\" : \"[0-9a-f]{64}\"",
                "\"sha256\" : \"" + Digest.of(Files.readAllBytes(other)).hash() + "\"");
    Files.copy(other, wheel, StandardCopyOption.REPLACE_EXISTING);
    Files.writeString(record, changed, UTF_8);
    JsonNode verdict = verify(1, wheel);
    assertThat(verdict.path("summary").asString())
        .contains("interpreter", "3.99.0 in one build", "x.txt");
  }

  @Test
  void aWheelWithoutItsRecordOrWithOtherBytesIsRefused() throws IOException {
    Path wheel = build(new Suspect("clean", "pass"));
    Path record = Path.of(wheel + ".build.json");
    Files.writeString(wheel, "other");
    assertThat(run("verify", wheel.toString()).err()).contains("hash mismatch").hasLineCount(1);
    Files.writeString(record, "{]");
    assertThat(run("verify", wheel.toString()).err())
        .contains("is not a build record")
        .hasLineCount(1);
  }

  private static void edit(Path wheel, String from, String to) throws IOException {
    Path record = Path.of(wheel + ".build.json");
    String text = Files.readString(record, UTF_8);
    assertThat(text).containsPattern(from);
    Files.writeString(record, text.replaceFirst(from, to), UTF_8);
  }

  /// Puts another wheel and its hash into the place of the one that was built.
  private void tamper(Path wheel) throws IOException {
    Path other = build(new Suspect("clean", "files['x.txt'] = 'a back door'"));
    Files.copy(other, wheel, StandardCopyOption.REPLACE_EXISTING);
    edit(
        wheel,
        "\"sha256\" : \"[0-9a-f]{64}\"",
        "\"sha256\" : \"" + Digest.of(Files.readAllBytes(other)).hash() + "\"");
  }

  @ParameterizedTest
  @CsvSource({"Clean, 1.0", "clean, 1.0.0", "CLEAN, 1"})
  void aTamperedWheelIsFoundHoweverItsRecordSpellsTheRelease(String name, String version)
      throws IOException {
    Path wheel = build(new Suspect("clean", "pass"));
    tamper(wheel);
    edit(wheel, "\"name\" : \"clean\"", "\"name\" : \"" + name + "\"");
    edit(wheel, "\"version\" : \"1.0\"", "\"version\" : \"" + version + "\"");
    assertThat(verify(1, wheel).path("result").asString()).isEqualTo("differs");
  }

  @Test
  void aWheelThatNothingWasComparedWithIsNotVerified() throws IOException {
    Path wheel = build(new Suspect("clean", "pass"));
    tamper(wheel);
    edit(wheel, "\"version\" : \"1.0\"", "\"version\" : \"2.0\"");
    Commands.Result result = run("verify", wheel.toString());
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err()).contains("has the build record of another release");
  }

  /// With such a setting setuptools installs files that the sdist has for its tests.
  @Test
  void aRecordWithSettingsOfTheBackendIsNotBelieved() throws IOException {
    Path wheel = build(new Suspect("clean", "pass"));
    edit(
        wheel,
        "\"config-settings\" : \\{ \\}",
        "\"config-settings\" : { \"--global-option\": [\"build\", \"--build-lib=tests\"] }");
    Commands.Result result = run("verify", wheel.toString());
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err()).contains("was built with extra settings");
  }

  @Test
  void aWheelUnderAnotherNameIsNotVerified() throws IOException {
    Path wheel = build(new Suspect("clean", "pass"));
    String name = "requests-9.0-py3-none-any.whl";
    Path other = Files.copy(wheel, wheel.resolveSibling(name));
    Files.copy(Path.of(wheel + ".build.json"), Path.of(other + ".build.json"));
    Commands.Result renamed = run("verify", other.toString());
    assertThat(renamed.exitCode()).isEqualTo(2);
    assertThat(renamed.err())
        .contains("its build record says clean-1.0-py3-none-any.whl")
        .hasLineCount(1);
    edit(other, "\"filename\" : \"clean-1.0-py3-none-any.whl\"", "\"filename\" : \"" + name + "\"");
    Commands.Result misnamed = run("verify", other.toString());
    assertThat(misnamed.exitCode()).isEqualTo(2);
    assertThat(misnamed.err()).contains("has the build record of another release");
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s/planted.tar.gz", "../../planted.tar.gz", "..", ""})
  void anSdistThatARecordNamesAsAPathIsNotFetched(String name) throws IOException {
    Path wheel = build(new Suspect("clean", "pass"));
    String path = name.formatted(folder);
    edit(wheel, "\"filename\" : \"clean-1.0.tar.gz\"", "\"filename\" : \"" + path + "\"");
    Commands.Result result = run("verify", wheel.toString());
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err()).contains("is not a build record").hasLineCount(1);
    assertThat(folder.resolve("planted.tar.gz")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"http://%s/shutdown", "https://%s/", "file:///dev/zero"})
  void noAddressOfThisMachineThatARecordNamesIsAsked(String address) throws IOException {
    try (FakeIndex index = new FakeIndex()) {
      Path wheel = build(new Suspect("clean", "pass"));
      String url = address.formatted(index.authority());
      edit(wheel, "\"run\" : \\{", "\"run\" : { \"sdist-url\" : \"" + url + "\",");
      Commands.Result result =
          commands(Optional.empty()).runWithStore("other", "verify", wheel.toString());
      assertThat(result.exitCode()).isEqualTo(1);
      assertThat(result.err() + result.out()).contains("nowhere else with its hash");
      assertThat(index.requests()).isEmpty();
    }
  }

  @Test
  void aWheelOfALocalIndexOrFolderIsVerifiedWhereNothingIsRemembered() throws IOException {
    Path sdist = new Suspect("clean", "pass").write(folder);
    try (FakeIndex index = new FakeIndex()) {
      FakeIndex _ =
          index.add(
              "clean",
              "clean-1.0.tar.gz",
              Files.readAllBytes(sdist),
              Map.of("upload-time", "2024-03-01T00:00:00Z"));
      Path requirements = Files.writeString(folder.resolve("r.txt"), "clean==1.0\n");
      Path wheels = folder.resolve("of-index");
      Commands commands = commands(Optional.of(index));
      Commands.Result built =
          commands.run("-r", requirements.toString(), "--no-hash", "-o", wheels.toString());
      assertThat(built.exitCode()).as(built.err()).isZero();
      Commands.Result verified = commands.runWithStore("other", "verify", wheels.toString());
      assertThat(verified.exitCode()).as(verified.err() + verified.out()).isZero();
      Commands.Result found =
          commands(Optional.empty())
              .runWithStore(
                  "third", "verify", wheels.toString(), "--find-links", folder.toString());
      assertThat(found.exitCode()).as(found.err() + found.out()).isZero();
    }
  }

  private Path build(Suspect suspect) throws IOException {
    Path wheels = Files.createTempDirectory(folder, "wheels");
    // Only the first sdist is published.
    Path sdist = suspect.write(Files.exists(folder.resolve("clean-1.0.tar.gz")) ? wheels : folder);
    Commands.Result result = run("-s", sdist.toString(), "-o", wheels.toString());
    assertThat(result.exitCode()).as(result.err()).isZero();
    return wheels.resolve(suspect.name() + "-1.0-py3-none-any.whl");
  }

  private JsonNode verify(int exitCode, Path wheel) throws IOException {
    Path json = folder.resolve("verdicts.json");
    Commands.Result result =
        run(
            "verify",
            wheel.toString(),
            "--no-index",
            "--find-links",
            folder.toString(),
            "--json",
            json.toString());
    assertThat(result.exitCode()).as(result.err() + result.out()).isEqualTo(exitCode);
    return JSON.readTree(Files.readString(json, UTF_8)).path("wheels").path(0);
  }

  private Commands.Result run(String... arguments) {
    return commands(Optional.empty()).run(arguments);
  }

  private Commands commands(Optional<FakeIndex> index) {
    return new Commands(
        folder,
        index,
        (environment, out, err, all) ->
            new CommandLineRunner("asaman", new Console(environment, out, err)).run(all));
  }
}
