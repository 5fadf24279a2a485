package org.asaman.check.update;

import static org.asaman.check.update.HostedPackageFixture.MARKER;
import static org.asaman.check.update.HostedPackageFixture.REAL;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.update.HostedPackageFixture.Upload;
import org.asaman.formats.config.GitRepositoryConfig;
import org.asaman.gate.Reason;
import org.asaman.gate.Verdict;
import org.asaman.gate.facts.GitRepositoryCheckResult.SourceRevision;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the rules that let an honest update pass, each together with an upload that abuses it.
final class HonestUpdateTest {
  private static final String FIX = "FIXED = True\n";
  private static final String LINUX = "py3-none-linux_x86_64";
  private static final String BINARY = "\u007fELF\2\1\1" + "\0".repeat(99);

  @TempDir Path directory;
  private HostedPackageFixture demo;
  private UpdateCheckResult result;

  @BeforeEach
  void setUp() throws IOException {
    demo = new HostedPackageFixture(directory);
  }

  @AfterEach
  void tearDown() {
    demo.close();
  }

  private String check(Upload upload, Upload old) throws Exception {
    result =
        UpdateCheckFixture.run(
            demo,
            directory.resolve("cache"),
            GitRepositoryConfig.NONE,
            demo.gitEnvironment(),
            upload.upload(),
            UpdateCheckFixture.locked(old));
    return UpdateCheckFixture.summarize(result);
  }

  private void git(String arguments) throws Exception {
    demo.host.git("team/demo", arguments.split(" ", -1));
  }

  private Upload fixed(String version) {
    return demo.release(version).append("module.py", FIX);
  }

  private Upload commitUntagged(Upload upload) throws Exception {
    upload.commitTo(REAL);
    git("tag -d v" + upload.version);
    return upload;
  }

  private Upload commitToNoBranch(Upload upload) throws Exception {
    git("checkout -q --detach");
    upload.commitTo(REAL);
    git("checkout -q main");
    return upload;
  }

  private void assertCommit(Upload upload, String branch) {
    assertThat(UpdateCheckFixture.listStops(result).source().orElseThrow())
        .returns(Optional.of(upload.commit), SourceRevision::commit)
        .returns(Optional.of(branch), SourceRevision::branch)
        .returns(Optional.empty(), SourceRevision::tag);
  }

  @Test
  void passesPostReleaseWithoutCommit() throws Exception {
    Upload old = demo.publish("1.0");
    fixed("1.1").commitTo(REAL);
    assertThat(check(demo.release("1.0.post1"), old)).isEqualTo(REAL);
    assertCommit(old, "main");
    assertThat(check(demo.release("1.0.post2").withMarker(), old)).contains(" module.py");
  }

  @Test
  void passesTagOnNoBranchOnlyIfItChangesNothingButTheVersion() throws Exception {
    Upload old = demo.publish("1.0");
    Upload parent =
        commitUntagged(fixed("1.0.1.dev0").append("module.py", "AGENT = 'demo/1.0.1.dev0'\n"));
    Upload bump =
        commitToNoBranch(
            fixed("1.1").append("module.py", "AGENT = 'demo/1.1'\n").append("NEWS", "a fix\n"));
    assertThat(check(bump, old)).isEqualTo(REAL);
    assertCommit(parent, "main");

    // A tag that has passed this way does not excuse the next one.
    assertThat(check(commitToNoBranch(fixed("1.2").withMarker()), bump))
        .isEqualTo("stopped: not-on-branch");
    Upload disguised = fixed("1.3").append("module.py", "AGENT = 'demo/1.3'; " + MARKER);
    assertThat(check(commitToNoBranch(disguised), bump)).isEqualTo("stopped: module.py");
  }

  @Test
  void passesReleaseOfAnotherCommitThanItsTag() throws Exception {
    Upload old = demo.publish("1.0");
    Upload earlier = commitUntagged(fixed("1.0.1.dev0"));
    fixed("1.1").append("module.py", "MORE = 1\n").commitTo(REAL);
    assertThat(check(fixed("1.1"), old)).isEqualTo(REAL);
    assertCommit(earlier, "main");

    git("tag v1.2");
    git("checkout -qb stable");
    Upload later = commitUntagged(fixed("1.2").append("module.py", "OTHER = 1\n"));
    assertThat(check(later, old)).isEqualTo(REAL);
    assertCommit(later, "stable");
  }

  @Test
  void stopsCodeFromBeforeTheLockedRelease() throws Exception {
    commitUntagged(demo.release("0.9"));
    git("checkout -qb stale");
    commitUntagged(demo.release("0.9.1").append("module.py", "STALE = 1\n"));
    git("checkout -q main");
    Upload old = commitUntagged(fixed("1.0")).upload();
    assertThat(check(demo.release("1.1"), old)).startsWith("stopped: no-commit");
    assertThat(check(demo.release("1.2").append("module.py", "STALE = 1\n"), old))
        .startsWith("stopped: no-commit");

    // An uploader gains nothing from a release that matches no commit exactly, or from a deletion.
    Upload inexact = fixed("1.3").append("scratch.py", "x = 1\n");
    assertThat(check(inexact, old)).isEqualTo(REAL);
    assertThat(check(demo.release("1.4"), inexact)).startsWith("stopped: no-commit");
    old.delete();
    assertThat(check(demo.release("1.5"), old)).startsWith("stopped: ");
  }

  @Test
  void stopsCodeFromBeforeTheLatestTag() throws Exception {
    Upload old = demo.publish("1.0");
    fixed("1.1").commitTo(REAL);
    assertThat(check(demo.release("1.2"), old)).startsWith("stopped: no-commit");
    git("tag v1.3");
    assertThat(check(demo.release("1.3"), fixed("1.1").upload())).isEqualTo("stopped: module.py");
  }

  private Upload packaged(String version) {
    return demo.release(version).append("pkg/__init__.py", "").withWheelFile("pkg/__init__.py", "");
  }

  private static Upload addToBoth(Upload upload, String path, String text) {
    return upload.replace(path, text).withWheelFile(path, text);
  }

  @Test
  void excusesNoUncommittedFileByItsName() throws Exception {
    Upload old = packaged("1.0").commitTo(REAL).upload();
    Upload update =
        packaged("1.1")
            .commitTo(REAL)
            .withWheelFile("pkg/include/Python.h", "int marker;\n")
            .withWheelFile("demo-1.1.data/data/share/man/man1/demo.1", ".TH DEMO 1\n");
    assertThat(check(addToBoth(update, "pkg/x.egg-info/metadata.json", "{}"), old).split(" "))
        .containsExactlyInAnyOrder(
            "stopped:",
            "pkg/include/Python.h",
            "demo-1.1.data/data/share/man/man1/demo.1",
            "pkg/x.egg-info/metadata.json");
    assertThat(result.sourceDiffers()).isTrue();
  }

  private Upload stamped(String version, String body) throws Exception {
    return packaged(version)
        .append("pkg/a.py", "STAMP = 'dev'\nA = 42\n")
        .commitTo(REAL)
        .withWheelFile("pkg/a.py", "STAMP = '" + version + "'\n" + body);
  }

  @Test
  void oldStampExcusesOnlyANewStamp() throws Exception {
    Upload old = stamped("1.0", "A = 42\n").upload();
    assertThat(check(stamped("1.1", "A = 42\n"), old)).isEqualTo(REAL);
    assertThat(check(stamped("1.2", "A = 43\n"), old)).isEqualTo("stopped: pkg/a.py");
    assertThat(check(stamped("1.3", "A = 42\nA = 43\n"), old)).isEqualTo("stopped: pkg/a.py");
  }

  @Test
  void oldStampExcusesNoChangeAtTheEndOfALongLine() throws Exception {
    String start = "A = 42\nB = '" + "x".repeat(500);
    Upload old = stamped("1.0", start + "a'\n").upload();
    assertThat(check(stamped("1.1", start + "z'\n"), old)).isEqualTo("stopped: pkg/a.py");
  }

  private Upload withLongFile(String version, String published) throws Exception {
    return packaged(version)
        .append("pkg/a.py", "A = 42\n" + lines(60, _ -> ""))
        .commitTo(REAL)
        .withWheelFile("pkg/a.py", "A = 42\n" + published);
  }

  /// Returns lines such as `B3 = 0`, each after the text that `insertion` returns for its number.
  private static String lines(int count, IntFunction<String> insertion) {
    return IntStream.range(0, count)
        .mapToObj(i -> insertion.apply(i) + "B" + i + " = 0\n")
        .collect(Collectors.joining());
  }

  @Test
  void oldStampExcusesNoChangeAtTheEndOfALongHunk() throws Exception {
    String stamp = "STAMP = 1\n";
    Upload old = withLongFile("1.0", lines(60, i -> i == 0 ? stamp.repeat(9) : "")).upload();
    String spread = lines(60, i -> i == 54 ? "A = 43\n" : i % 6 == 0 ? stamp : "");
    assertThat(check(withLongFile("1.1", spread), old)).isEqualTo("stopped: pkg/a.py");
  }

  private Upload untaggedWithTable(String version) throws Exception {
    return addToBoth(commitUntagged(packaged(version)), "pkg/table.py", "A = " + version + "\n");
  }

  @Test
  void releaseWithoutAnExactCommitExcusesOnlyWhatTheOneBeforeGeneratedToo() throws Exception {
    packaged("1.0").commitTo(REAL).upload();
    // This release looks like one whose branch was deleted.
    Upload old = untaggedWithTable("1.1").upload();
    Upload update = untaggedWithTable("1.2");
    assertThat(check(update, old)).endsWith(" pkg/table.py");
    assertThat(check(untaggedWithTable("1.3"), update)).isEqualTo(REAL);
  }

  private Upload withScript(String version) throws Exception {
    return addToBoth(packaged(version), "pkg/hook", "#!/bin/sh\necho " + version + "\n")
        .commitTo(REAL);
  }

  @Test
  void stopsAProgramOnlyWhenItBecomesExecutable() throws Exception {
    Upload old = withScript("1.0").upload();
    Upload update = withScript("1.1").withExecutableInWheel("pkg/hook");
    assertThat(check(update, old)).isEqualTo("stopped: pkg/hook");
    assertThat(check(withScript("1.2").withExecutableInWheel("pkg/hook"), update)).isEqualTo(REAL);
  }

  @Test
  void oldMetadataThatLooksLikeABinaryExcusesNoMachineCode() throws Exception {
    Upload old =
        demo.release("1.0")
            .commitTo(REAL)
            .withWheelFile("demo-1.0.dist-info/NOTES", BINARY)
            .upload();
    assertThat(check(demo.release("1.1").commitTo(REAL).withWheelFile("_fast.so", BINARY), old))
        .isEqualTo("stopped: _fast.so");
  }

  @Test
  void passesVersionFileWithOtherLineEndings() throws Exception {
    Upload old =
        demo.release("1.0").commitTo(REAL).withWheelFile("v.py", "version('1.0')\n").upload();

    assertThat(
            check(
                demo.release("1.1").commitTo(REAL).withWheelFile("v.py", "version('1.1')\r\n"),
                old))
        .isEqualTo(REAL);
    assertThat(UpdateCheckFixture.listStops(result).findings()).isEmpty();
    assertThat(
            check(
                demo.release("1.2").commitTo(REAL).withWheelFile("v.py", "version('1.2')\rexit()"),
                old))
        .isEqualTo("stopped: v.py");
  }

  private Upload withCommand(String version, String command) throws Exception {
    return demo.release(version)
        .commitTo(REAL)
        .withWheelFile(
            "demo-" + version + ".dist-info/entry_points.txt", "[console_scripts]\n" + command);
  }

  @Test
  void passesCommandThatIsNamedAfterAnotherPython() throws Exception {
    Upload old = withCommand("1.0", "demo-3.9 = demo:main").upload();
    assertThat(check(withCommand("1.1", "demo-3.11 = demo:main"), old)).isEqualTo(REAL);
    assertThat(check(withCommand("1.2", "demo-3.11 = os:abort"), old)).startsWith("stopped");
    assertThat(check(withCommand("1.3", "python3.11 = demo:main"), old)).startsWith("stopped");
  }

  private Upload compiled(String version, String library) throws Exception {
    return demo.release(version)
        .wheelFor(LINUX)
        .append("fast.c", "#include \"table.def\"\n")
        .append("table.def", "1\n")
        .commitTo(REAL)
        .withWheelFile(library, BINARY + version)
        .append("parser.c", "int version[] = {" + version + "};\n");
  }

  @Test
  void stopsOnlyNewCompilerInputsOfPublishedBinaryWhoseSdistIsNotLocked() throws Exception {
    Upload old = compiled("1.0", "1f__mypyc.so").upload();
    Upload update =
        compiled("1.1", "9c__mypyc.so")
            .append("backend/__pycache__/own.cpython-313.pyc", "\0")
            .append("setup.py", "# edited\n");
    assertThat(check(update, old)).isEqualTo(REAL);
    assertThat(UpdateCheckFixture.decide(result).updatedFiles())
        .filteredOn(file -> file.observation().path().equals("parser.c"))
        .extracting(Verdict::reason)
        .containsExactly(Reason.UNCHANGED);

    Upload edited =
        compiled("1.2", "1f__mypyc.so")
            .withWheelFile("module.so", BINARY)
            .append("fast.c", "int marker;\n")
            .append("table.def", "2\n")
            .append("new.c", "int marker;\n")
            .append("CMakeLists.txt", "include(hook.txt)\n")
            .append("hook.txt", "add_definitions(-DMARKER)\n");
    assertThat(check(edited, update).split(" "))
        .containsExactlyInAnyOrder(
            "stopped:",
            "module.py",
            "module.so",
            "fast.c",
            "table.def",
            "new.c",
            "CMakeLists.txt",
            "hook.txt");
  }

  @Test
  void oldSourceExcusesNoCompilerInputUnlessItWasCompiled() throws Exception {
    Upload pure = demo.release("1.0").commitTo(REAL).append("parser.c", "int a;\n").upload();
    assertThat(check(compiled("1.1", "_fast.so"), pure).split(" ")).contains("parser.c");
  }

  private Upload generated(String version) throws Exception {
    return demo.release(version)
        .commitTo(REAL)
        .withWheelFile("demo/data/" + version + ".dat", "1")
        .withWheelFile("demo/index.bin", "\0");
  }

  @Test
  void stopsOnlyFilesOfAKindThatTheOldReleaseDidNotGenerate() throws Exception {
    Upload old = generated("1.0").upload();

    assertThat(check(generated("1.1").withWheelFile("demo/data/a.py", MARKER), old))
        .isEqualTo("stopped: demo/data/a.py");
    Upload edited =
        demo.release("1.2").commitTo(REAL).withWheelFile("demo/index.bin", "\0").withMarker();
    assertThat(check(edited, old)).isEqualTo("stopped: module.py");
  }
}
