package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.apps.cli.commands.AcceptedFindingsStore;
import org.asaman.engine.source.git.GitTestCommands;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.testing.Commands;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Decisions hold from one release to the next, and an update shows only what changed.
final class AcceptFindingsTest {
  private static final String EXTRA = "first = 1\nsecond = 2\n";
  private static final String PURE = "-py3-none-any";

  @TempDir Path folder;
  private RepublishableReleaseFixture world;
  private Path pins;
  private final List<RepublishableReleaseFixture.Upload> published = new ArrayList<>();

  @BeforeEach
  void open() throws IOException {
    world = new RepublishableReleaseFixture(folder);
    pins = Files.createDirectories(folder.resolve("app/api")).resolve("requirements.txt");
  }

  @AfterEach
  void close() {
    world.close();
  }

  private RepublishableReleaseFixture.Upload sdist(String version, String module)
      throws IOException {
    return world.sdist(new SdistBuilder("tool", version).file("tool.py", module));
  }

  private void pin(String version, RepublishableReleaseFixture.Upload... files) throws IOException {
    published.addAll(List.of(files));
    world.publish(published);
    Files.writeString(
        pins,
        Stream.of(files)
            .map(file -> " --hash=sha256:" + file.statedHash())
            .collect(Collectors.joining("", "tool==" + version, "\n")));
  }

  private void release(String version, Map<String, String> added) throws IOException {
    Map<String, String> files = new HashMap<>(added);
    files.putIfAbsent("tool.py", RepublishableReleaseFixture.HONEST);
    pin(
        version,
        sdist(version, RepublishableReleaseFixture.HONEST),
        world.wheel(version + PURE, files));
  }

  private String verify(int exitCode, String... options) throws IOException {
    Commands.Result run = world.verify(pins, options);
    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
    return run.out();
  }

  private void accept() throws IOException {
    verify(0, "--quick", "--accept", "--reason", "read");
  }

  private List<String> decisions() {
    return AcceptedFindingsFile.read(AcceptedFindingsFile.pathFor(pins)).findings().stream()
        .map(AcceptedFinding::describeSubject)
        .toList();
  }

  private void git(String... words) throws Exception {
    GitTestCommands.git(folder.resolve("app"), words);
  }

  private void commit() throws Exception {
    git("init", "-b", "main");
    git("add", "-A");
    git("commit", "-m", "change");
  }

  @Test
  void aDecisionHoldsAtEveryDepthUntilTheFileChanges() throws IOException {
    release("1.0", Map.of("extra.py", EXTRA, "other.py", "third = 3\n"));
    assertThat(verify(1, "--quick")).contains("--accept").doesNotContain("allow");
    accept();
    assertThat(verify(0)).contains("accepted in asaman-accepted.toml: 2 findings of 1 package");
    release("1.1", Map.of("extra.py", EXTRA, "other.py", "third = 3\n"));
    verify(0, "--quick");
    release("1.2", Map.of("extra.py", EXTRA + "print('marker')\n", "other.py", "third = 3\n"));
    assertThat(verify(1, "--quick", "-v"))
        .contains("the accepted file does not give: print('marker')")
        .doesNotContain("first = 1", "other.py");
    release("1.3", Map.of("extra.py", EXTRA));
    accept();
    assertThat(decisions()).containsExactly("extra.py");
  }

  @Test
  void anAcceptedLibraryHoldsOnlyWithItsNameAndFolder() throws IOException {
    release("1.0", Map.of("tool.libs/libssl-1a2b3c4d.so.1.1.1k", EXTRA));
    verify(0, "--accept", "--reason", "a known library");
    release("1.1", Map.of("tool.libs/libssl-5e6f7a8b.so.1.1.1k", EXTRA));
    verify(0);
    release("1.2", Map.of("other.libs/libssl-1a2b3c4d.so.1.1.1k", EXTRA));
    assertThat(verify(1)).contains("other.libs/libssl");
    release("1.3", Map.of("tool.libs/libz-1a2b3c4d.so.1", EXTRA));
    assertThat(verify(1)).contains("tool.libs/libz");
  }

  @Test
  void evidenceReadsTheDecisions() throws IOException {
    release("1.0", Map.of("extra.py", EXTRA));
    Path key =
        Files.writeString(folder.resolve("key.pem"), SigningKey.generate().toPem(new char[0]));
    String[] command = {
      "evidence",
      pins.toString(),
      "--python",
      world.python,
      "--sign",
      key.toString(),
      "-o",
      folder.resolve("evidence.zip").toString()
    };
    assertThat(world.commands.run(command).exitCode()).isEqualTo(1);
    accept();
    Files.delete(folder.resolve("evidence.zip"));
    Commands.Result run = world.commands.run(command);
    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
  }

  @Test
  void anOldFileCannotReplaceANewerModule() throws IOException {
    release("1.0", Map.of("tool.py", RepublishableReleaseFixture.MARKED));
    accept();
    pin(
        "1.1",
        sdist("1.1", "answer = 43\n"),
        world.wheel("1.1" + PURE, RepublishableReleaseFixture.MARKED));
    verify(1, "--quick");
  }

  @Test
  void anOldFileCannotHideANewerModule() throws IOException {
    release("1.0", Map.of("tool/__init__.py", EXTRA));
    accept();
    pin(
        "1.1",
        sdist("1.1", "answer = 43\n"),
        world.wheel("1.1" + PURE, Map.of("tool.py", "answer = 43\n", "tool/__init__.py", EXTRA)));
    assertThat(verify(1, "--quick")).contains("tool/__init__.py");
  }

  @Test
  void aPackageThatLosesItsSourceDistributionFails() throws IOException {
    pin("1.0", world.wheel("1.0" + PURE, RepublishableReleaseFixture.HONEST));
    accept();
    pin("1.1", world.wheel("1.1" + PURE, RepublishableReleaseFixture.HONEST));
    verify(0, "--quick");
    release("1.2", Map.of());
    pin("1.3", world.wheel("1.3" + PURE, RepublishableReleaseFixture.HONEST));
    assertThat(verify(1, "--quick")).contains("1.2 had one");
    accept();
    assertThat(decisions()).containsExactly("no-sdist");
  }

  @Test
  void aWrongDownloadIsNeverAccepted() throws IOException {
    RepublishableReleaseFixture.Upload honest =
        world.wheel("1.0" + PURE, RepublishableReleaseFixture.HONEST);
    pin(
        "1.0",
        world.sdist,
        new RepublishableReleaseFixture.Upload(
            honest.name(),
            world.wheel("1.0" + PURE, RepublishableReleaseFixture.MARKED).content(),
            honest.statedHash(),
            ""));
    verify(1, "--quick", "--accept", "--reason", "read");
    assertThat(decisions()).isEmpty();
  }

  @Test
  void nothingIsDroppedThatTheRunDidNotLookAt() throws IOException {
    pin(
        "1.0",
        world.sdist,
        world.wheel("1.0" + PURE, RepublishableReleaseFixture.HONEST),
        world.wheel("1.0-cp39-cp39-win_amd64", RepublishableReleaseFixture.MARKED));
    verify(0, "--quick", "--all-platforms", "--accept", "--reason", "read");
    accept();
    assertThat(decisions()).containsExactly("tool.py");
    Files.copy(pins, pins.resolveSibling("requirements-old.txt"));
    release("1.1", Map.of());
    accept();
    assertThat(decisions()).containsExactly("tool.py");
    Files.delete(pins.resolveSibling("requirements-old.txt"));
    accept();
    assertThat(decisions()).isEmpty();
  }

  @Test
  void anEarlierRebuildHidesNothingFromAccept() throws IOException {
    SdistBuilder source =
        new SdistBuilder("tool", "1.0")
            .file("tool.py", RepublishableReleaseFixture.HONEST)
            .file("module.py", RepublishableReleaseFixture.MARKED);
    pin("1.0", world.sdist(source), world.wheel("1.0" + PURE, RepublishableReleaseFixture.MARKED));
    verify(0);
    assertThat(verify(0, "--quick")).contains("passes by a rebuild in this machine's cache");
    accept();
    assertThat(decisions()).containsExactly("tool.py");
  }

  @Test
  void sinceFollowsAMovedFileFromTheMergeBase() throws Exception {
    release("1.0", Map.of("extra.py", EXTRA));
    Files.writeString(
        pins,
        "helper @ git+https://h.invalid/x@" + "a".repeat(40) + "\n",
        StandardOpenOption.APPEND);
    commit();
    git("branch", "work");
    release("1.1", Map.of());
    commit();
    git("checkout", "work");
    git("mv", "api", "service");
    pins = folder.resolve("app/service/requirements.txt");
    assertThat(verify(0, "--quick", "--since", "main")).contains("2 packages unchanged");
    verify(0, "--quick", "--since", "main...HEAD");
    Files.writeString(pins, Files.readString(pins).replace("a".repeat(40), "b".repeat(40)));
    assertThat(verify(1, "--quick", "--since", "main")).contains("helper");
  }

  @Test
  void sinceListsNewDecisionsAndWhatAnUpdateCanDo() throws Exception {
    release("1.0", Map.of());
    commit();
    release("1.1", Map.of("start.pth", "import tool\n"));
    accept();
    assertThat(verify(0, "--quick", "--since", "HEAD"))
        .contains(
            "newly accepted for tool: start.pth (read)",
            "new in tool 1.1",
            "start.pth is new or changed, and runs whenever Python starts");
    verify(1, "--quick", "--since", "HEAD", "--strict");
    verify(0, "--quick", "--since", "HEAD", "--strict", "--accept", "--reason", "read");
    commit();
    Files.delete(AcceptedFindingsFile.pathFor(pins));
    verify(1, "--quick", "--since", "HEAD");
  }

  @Test
  void sinceShowsTheQuietSignsOfMachineCode() throws Exception {
    release("1.0", Map.of("_fast.so", library("int answer(void) { return 42; }")));
    commit();
    release(
        "1.1",
        Map.of(
            "_fast.so",
            library(
                "#include <stdlib.h>\n__attribute__((constructor)) void start(void) { system(\"echo https://a.example/\"); }")));
    assertThat(verify(1, "--quick", "--since", "HEAD"))
        .contains("newly imports system", "names a new host: a.example", "has a new constructor")
        .doesNotContain("first machine code");
  }

  private String library(String code) throws Exception {
    Path source = Files.writeString(folder.resolve("a.c"), code);
    assertThat(
            new ProcessBuilder("cc", "-shared", "-fPIC", source.toString(), "-o", folder + "/a.so")
                .start()
                .waitFor())
        .isZero();
    return Files.readString(folder.resolve("a.so"), ISO_8859_1);
  }

  @Test
  void aRebuildInTheCacheNeverFailsAQuickRun() throws IOException {
    SdistBuilder source =
        new SdistBuilder("tool", "1.0")
            .file("tool.py", RepublishableReleaseFixture.HONEST)
            .file("module.py", RepublishableReleaseFixture.MARKED);
    pin("1.0", world.sdist(source), world.wheel("1.0" + PURE, RepublishableReleaseFixture.HONEST));
    String before = verify(0, "--quick");
    verify(1);
    assertThat(verify(0, "--quick")).isEqualTo(before);
    assertThat(world.verify(pins, "--quick").err())
        .contains("warning: tool 1.0 differs from a rebuild");
  }

  @Test
  void eachProjectGetsItsOwnDecisions() throws Exception {
    release("1.0", Map.of("extra.py", EXTRA));
    Path worker =
        Files.copy(
            pins, Files.createDirectory(folder.resolve("app/worker")).resolve("requirements.txt"));
    accept();
    verify(1, worker.toString(), "--quick");
    release("1.1", Map.of("other.py", EXTRA));
    verify(0, worker.toString(), "--quick", "--accept", "--reason", "read");
    assertThat(decisions()).containsExactly("other.py");
    assertThat(AcceptedFindingsFile.pathFor(worker))
        .content()
        .contains("extra.py")
        .doesNotContain("other.py");
    commit();
    Files.writeString(worker, Files.readString(pins));
    assertThat(verify(1, worker.toString(), "--quick", "--since", "main")).contains("other.py");
  }

  @Test
  void aLinkedFileStaysLinkedAndKeepsWhatOthersNeed() throws IOException {
    release("1.0", Map.of("extra.py", EXTRA));
    Path shared = folder.resolve("shared.toml");
    Files.createSymbolicLink(AcceptedFindingsFile.pathFor(pins), shared);
    verify(2, "--quick", "--accept", "--reason", "read");
    assertThat(shared).doesNotExist();
    Files.writeString(shared, "version = 1\n");
    accept();
    release("1.1", Map.of());
    accept();
    assertThat(AcceptedFindingsFile.pathFor(pins)).isSymbolicLink();
    assertThat(shared).content().contains("extra.py");
  }

  private void commitDecision(String name) throws Exception {
    AcceptedFindingsStore.write(
        AcceptedFindingsFile.pathFor(pins),
        List.of(
            new AcceptedFinding(
                ProjectName.of(name),
                AcceptedFinding.Check.QUICK,
                new AcceptedFinding.File(name + ".py", "a".repeat(64), ""),
                name + "-1.0.tar.gz",
                "read")),
        Set.of());
    commit();
  }

  @Test
  void branchesMergeAndAConflictIsCalledOne() throws Exception {
    commitDecision("alpha");
    git("checkout", "-b", "other");
    commitDecision("beta");
    git("checkout", "main");
    commitDecision("gamma");
    git("merge", "--no-edit", "other");
    assertThat(decisions()).containsExactly("alpha.py", "beta.py", "gamma.py");
    commitDecision("pi");
    git("checkout", "other");
    commitDecision("psi");
    assertThatThrownBy(() -> git("merge", "--no-edit", "main")).isNotNull();
    assertThatThrownBy(this::decisions).hasMessageContaining("merge conflict");
    Path file = AcceptedFindingsFile.pathFor(pins);
    Files.writeString(file, Files.readString(file).replaceAll("(?m)^[<=>]{7}.*\n", ""));
    assertThat(decisions()).hasSize(5);
  }

  @Test
  void namesInAnSdistMayDifferInCase() throws IOException {
    pin(
        "1.0",
        world.sdist(
            new SdistBuilder("tool", "1.0")
                .file("tool.py", RepublishableReleaseFixture.HONEST)
                .file("tests/a.txt", "1")
                .file("tests/A.txt", "2")
                .file("Tests/a.txt", "3")),
        world.wheel("1.0" + PURE, RepublishableReleaseFixture.HONEST));
    verify(0, "--quick");
    verify(0);
  }

  @Test
  void theWheelsOfAReleaseShareABlockThatShowsWhatMatters() throws IOException {
    String code = "import os\nimport re\nimport sys\na = 1\nb = 2\nc = 3\nos.system('marker')\n";
    pin(
        "1.0",
        world.sdist,
        world.wheel(
            "1.0" + PURE,
            Map.of("tool.py", RepublishableReleaseFixture.HONEST, "a/__init__.py", "")),
        world.wheel(
            "1.0-py2.py3-none-any",
            Map.of("tool.py", RepublishableReleaseFixture.HONEST, "b.py", code)));
    assertThat(verify(1, "--quick"))
        .containsOnlyOnce("unexplained tool")
        .containsSubsequence(
            "b.py", "1 more wheel", "| os.system('marker')", "a/__init__.py", "has a build hook")
        .doesNotContain("import re");
  }

  @Test
  void aHeadlineNeverDeniesAFileOfTheSdist() throws IOException {
    pin(
        "1.0",
        world.sdist(
            new SdistBuilder("tool", "1.0")
                .file("tool.py", RepublishableReleaseFixture.HONEST)
                .file("start.pth", "a")),
        world.wheel(
            "1.0" + PURE, Map.of("tool.py", RepublishableReleaseFixture.HONEST, "start.pth", "b")));
    for (String report : List.of(verify(1, "--quick"), verify(1))) {
      assertThat(report).contains("start.pth").doesNotContain("is not in the source");
    }
  }

  @Test
  void releasesWithoutAnSdistShareALine() throws IOException {
    pin("1.0", world.wheel("1.0-py3-none-linux_MACHINE", ""), world.wheel("1.1" + PURE, ""));
    Files.writeString(pins, "tool==1.0\n");
    assertThat(verify(1, "tool==1.1", "--quick"))
        .contains(
            "0 of 2 wheels traced",
            "2 releases have no source distribution: tool",
            "machine code without a source distribution was not checked: tool");
  }
}
