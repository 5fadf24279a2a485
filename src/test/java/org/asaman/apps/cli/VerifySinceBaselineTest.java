package org.asaman.apps.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.engine.source.git.GitTestCommands;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.testing.Commands;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.Needed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class VerifySinceBaselineTest {
  private static final String TXT = "requirements.txt";
  private static final String SECOND = "tool-1.0-py2.py3-none-any.whl";
  private static final String ALLOW =
      "[[verify.allow]]\npackage='tool==1.0'\nresult='unknown'\nreason='no source'\n";
  private static final Map<String, String> LOCKS =
      Map.of(
          TXT,
          "tool==1.0 ; MARKER --hash=sha256:HASH",
          "pylock.toml",
          """
          lock-version = "1.0"
          created-by = "a test"
          [[packages]]
          name = "tool"
          version = "1.0"
          marker = "MARKER"
          index = "https://team.invalid/simple"
          wheels = [{url = "https://team.invalid/FILE", hashes = {sha256 = "HASH"}}]
          """,
          "uv.lock",
          """
          version = 1
          [[package]]
          name = "app"
          version = "1"
          source = {virtual = "."}
          dependencies = [{name = "tool", marker = "MARKER"}]
          [[package]]
          name = "tool"
          version = "1.0"
          source = {registry = "https://team.invalid/simple"}
          wheels = [{url = "https://team.invalid/FILE", hash = "sha256:HASH"}]
          """,
          "poetry.lock",
          """
          metadata = {lock-version = "2.1"}
          [[package]]
          name = "tool"
          version = "1.0"
          groups = ["main"]
          markers = "MARKER"
          files = [{file = "FILE", hash = "sha256:HASH"}]
          """,
          "pdm.lock",
          """
          metadata = {lock_version = "4.5.0", groups = ["default"], strategy = ["inherit_metadata"]}
          [[package]]
          name = "tool"
          version = "1.0"
          groups = ["default"]
          marker = "MARKER"
          files = [{file = "FILE", hash = "sha256:HASH"}]
          """,
          "Pipfile.lock",
          """
          {"_meta": {"pipfile-spec": 6}, "default": {"tool": {"version": "==1.0", "markers": "MARKER", "hashes": ["sha256:HASH"]}}}
          """);

  @TempDir static Path shared;
  @TempDir Path project;
  private final FakeIndex index = new FakeIndex();
  private String hash = "";
  private String said = "";

  /// Without a source distribution, each wheel that is checked is `unknown`, and nothing is built.
  @BeforeEach
  void open() {
    System.setProperty("asaman.uv", Needed.uv().toString());
    hash = host(PublishedWheelFixture.WHEEL);
  }

  @AfterEach
  void close() {
    index.close();
  }

  static Set<String> names() {
    return new TreeSet<>(LOCKS.keySet());
  }

  @ParameterizedTest
  @MethodSource("names")
  void checksOnlyNewHashesAndWhatAMarkerNowInstalls(String name) throws Exception {
    assertThat(checked(name, lock(name), lock(name) + "\n")).isEmpty();
    assertThat(said).contains("no new wheel since HEAD", "1 package unchanged");
    for (String old :
        List.of(lock(name).replace(hash, "0".repeat(64)), lock(name).replace("!=", "=="))) {
      assertThat(checked(name, old, lock(name))).hasSize(1);
      assertThat(said).doesNotContain("counts as new");
    }
  }

  @Test
  void anotherNameSourceIndexOrGroupMakesAFileNew() throws Exception {
    String now = lock("pylock.toml");
    for (String old :
        List.of(
            now.replace("none-any", "none-win32"),
            now.replace("/simple", "/other"),
            now
                + "sdist = {url='https://team.invalid/tool-1.0.tar.gz', hashes={sha256='"
                + "0".repeat(64)
                + "'}}")) {
      assertThat(checked("pylock.toml", old, now)).hasSize(1);
      assertThat(said).doesNotContain("counts as new");
    }
    assertThat(
            checked("poetry.lock", lock("poetry.lock").replace("main", "dev"), lock("poetry.lock")))
        .hasSize(1);
    assertThat(checked(TXT, "-i https://me:secret@team.invalid/\n" + lock(TXT), lock(TXT)))
        .hasSize(1);
    assertThat(said)
        .contains("other indexes: the default (was -i https://team.invalid/)")
        .doesNotContain("secret");
  }

  @Test
  void findsAWheelAddedInAnIncludedFile() throws Exception {
    write(TXT, "-r middle.in");
    write("middle.in", "-r pins");
    write("pins", lock(TXT));
    GitTestCommands.commitAll(project);
    write("pins", lock(TXT) + " --hash=sha256:" + host("tool-1.0-py3-none-win32.whl"));
    assertThat(verify(TXT, "HEAD").path("wheels")).isEmpty();
    write("pins", lock(TXT) + " --hash=sha256:" + host(SECOND));
    assertThat(verify(TXT, "HEAD").path("wheels").toString())
        .contains(SECOND)
        .doesNotContain(PublishedWheelFixture.WHEEL);
    assertThat(said).contains("1 wheel unchanged");
  }

  @Test
  void comparesThePackagesOfOtherPlatformsToo() throws Exception {
    String windows = lock("uv.lock").replace("!=", "==");
    change("uv.lock", windows, windows);
    assertThat(run("uv.lock", "HEAD", "--quick", "--all-platforms").out())
        .contains("no new wheel", "1 package unchanged");
    write("uv.lock", lock("uv.lock"));
    assertThat(run("uv.lock", "HEAD", "--quick", "--all-platforms").out()).contains("1 unknown");
  }

  @Test
  void checksAllWhenInDoubt() throws Exception {
    assertThat(checked(TXT, "tool==1.0", "tool==1.0")).isEmpty();
    assertThat(said).contains("unchanged by their version");
    assertThat(checked(TXT, lock(TXT), "tool==1.0")).hasSize(1);
    assertThat(checked("uv.lock", "<<<<<<<", lock("uv.lock"))).hasSize(1);
    assertThat(said).contains("HEAD cannot be compared");
    String absolute = "-r " + write("pins", lock(TXT));
    assertThat(checked(TXT, absolute, absolute)).hasSize(1);
    assertThat(verify(TXT, write("old.txt", "-r pins")).path("wheels")).hasSize(1);
    GitTestCommands.commitAll(project);
    write(".python-version", "3");
    assertThat(verify("uv.lock", "HEAD").path("wheels")).hasSize(1);
    write("pdm.lock", lock("pdm.lock"));
    assertThat(verify("pdm.lock", "HEAD").path("wheels")).hasSize(1);
  }

  @Test
  void takesAnOlderFileWithoutARepository() throws Exception {
    String today = write("uv.lock", lock("uv.lock"));
    assertThat(verify("uv.lock", write("uv.lock.old", lock("uv.lock"))).path("wheels")).isEmpty();
    assertThat(run("uv.lock", today).err()).contains("is the file to verify");
    assertThat(run("uv.lock", "no-such-name").exitCode()).isEqualTo(2);
  }

  @Test
  void checksAgainAfterAnExceptionIsRemovedOrMoreIsRequired() throws Exception {
    assertThat(settings(ALLOW, ALLOW).path("wheels")).isEmpty();
    assertThat(said).doesNotContain("warning", "review");
    assertThat(settings(ALLOW, "").path("wheels")).hasSize(1);
    assertThat(settings("", "verify.require='match'").path("wheels")).hasSize(1);
  }

  @Test
  void reportsWhatIsLoosened() throws Exception {
    write("fix.patch", "--- a/x\n+++ b/x\n@@ -1 +1 @@\n-a\n+b\n");
    String same = "output='out'\n[packages.other]\npatches=['fix.patch']\n";
    String before =
        same
            + "[verify]\nrequire='match'\nall-groups=true\nall-extras=true\n"
            + ALLOW
            + "sha256='"
            + hash
            + "'\n[trust]\nquorum=2\n"
            + builder("gone", "e")
            + builder("kept", "e")
            + "projects=['a']\nuntil=2020-01-01T00:00:00Z\n";
    assertThat(settings(before, before).path("wheels")).isEmpty();
    assertThat(said).doesNotContain("review");
    String after =
        "no-hash=true\n"
            + same
            + "allow-network=true\n"
            + ALLOW
            + "[trust]\nquorum=1\n"
            + builder("kept", "f")
            + builder("added", "e");
    assertThat(settings(before, after).path("since").findValuesAsString("kind"))
        .containsExactlyInAnyOrder(
            "exception",
            "require",
            "all-groups",
            "all-extras",
            "quorum",
            "builder",
            "builder-removed",
            "builder-key",
            "builder-evidence",
            "builder-period",
            "builder-projects",
            "build",
            "option");
    assertThat(said).contains("asaman.toml: lower quorum: 1 (was 2)");
    assertThat(run(TXT, "HEAD", "--format=markdown").out()).contains("lower quorum");
    assertThat(
            JsonMapper.shared()
                .readTree(run(TXT, "HEAD", "--format=sarif").out())
                .at("/runs/0/results")
                .toString())
        .contains("loosened-setting", "lower quorum", "asaman.toml");
  }

  private static String builder(String name, String evidence) throws Exception {
    VerifyingKey key =
        new VerifyingKey(
            KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPublic(), "ed25519");
    return "[[trust.builder]]\nname='%s'\nkey='%s'\nevidence='%s'\n".formatted(name, key, evidence);
  }

  private String host(String name) {
    byte[] wheel = PublishedWheelFixture.zip(Map.of(name, new byte[0]));
    index.add("tool", name, wheel, Map.of());
    return FakeIndex.sha256(wheel);
  }

  private String lock(String name) {
    return Objects.requireNonNull(LOCKS.get(name))
        .replace("MARKER", "os_name != 'nt'")
        .replace("FILE", PublishedWheelFixture.WHEEL)
        .replace("HASH", hash);
  }

  private JsonNode settings(String before, String after) throws Exception {
    write(TXT, lock(TXT));
    change("asaman.toml", before, after);
    return verify(TXT, "HEAD");
  }

  private JsonNode checked(String name, String before, String after) throws Exception {
    change(name, before, after);
    return verify(name, "HEAD").path("wheels");
  }

  private void change(String name, String before, String after) throws Exception {
    write(name, before);
    GitTestCommands.commitAll(project);
    write(name, after);
  }

  private String write(String name, String text) throws IOException {
    return Files.writeString(project.resolve(name), text).toString();
  }

  private JsonNode verify(String name, String since) throws IOException {
    Path json = shared.resolve("result.json");
    Files.deleteIfExists(json);
    Commands.Result result = run(name, since, "--json=" + json);
    said = result.out() + result.err();
    assertThat(json).as(said).exists();
    return JsonMapper.shared().readTree(json);
  }

  private Commands.Result run(String name, String since, String... more) {
    return new Commands(shared, Optional.of(index), PublishedWheelFixture::program)
        .run(
            Stream.concat(
                    Stream.of(
                        "verify",
                        project.resolve(name).toString(),
                        "--since",
                        since,
                        "--python",
                        PublishedWheelFixture.python()),
                    Stream.of(more))
                .toArray(String[]::new));
  }
}
