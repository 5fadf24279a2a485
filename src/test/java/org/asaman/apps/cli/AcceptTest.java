package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.git.Repositories;
import org.asaman.formats.config.Accepted;
import org.asaman.formats.config.AcceptedFile;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.testing.Commands;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Decisions hold from one release to the next, and an update shows only what changed.
final class AcceptTest {
  private static final String EXTRA = "first = 1\nsecond = 2\n";
  private static final String PURE = "-py3-none-any";

  @TempDir Path folder;
  private ReleaseWorld world;
  private Path pins;
  private final List<ReleaseWorld.Upload> published = new ArrayList<>();

  @BeforeEach
  void open() throws IOException {
    world = new ReleaseWorld(folder);
    pins = Files.createDirectories(folder.resolve("app/api")).resolve("requirements.txt");
  }

  @AfterEach
  void close() {
    world.close();
  }

  private ReleaseWorld.Upload sdist(String version, String module) throws IOException {
    return world.sdist(new SdistBuilder("tool", version).file("tool.py", module));
  }

  private void pin(String version, ReleaseWorld.Upload... files) throws IOException {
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
    files.putIfAbsent("tool.py", ReleaseWorld.HONEST);
    pin(version, sdist(version, ReleaseWorld.HONEST), world.wheel(version + PURE, files));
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
    return AcceptedFile.read(AcceptedFile.beside(pins)).decisions().stream()
        .map(Accepted::what)
        .toList();
  }

  private void git(String... words) throws Exception {
    Repositories.git(folder.resolve("app"), words);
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
    Path key = Files.writeString(folder.resolve("key.pem"), SigningKey.generate().pem(new char[0]));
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
    release("1.0", Map.of("tool.py", ReleaseWorld.MARKED));
    accept();
    pin("1.1", sdist("1.1", "answer = 43\n"), world.wheel("1.1" + PURE, ReleaseWorld.MARKED));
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
    pin("1.0", world.wheel("1.0" + PURE, ReleaseWorld.HONEST));
    accept();
    pin("1.1", world.wheel("1.1" + PURE, ReleaseWorld.HONEST));
    verify(0, "--quick");
    release("1.2", Map.of());
    pin("1.3", world.wheel("1.3" + PURE, ReleaseWorld.HONEST));
    assertThat(verify(1, "--quick")).contains("1.2 had one");
    accept();
    assertThat(decisions()).containsExactly("no-sdist");
  }

  @Test
  void aWrongDownloadIsNeverAccepted() throws IOException {
    ReleaseWorld.Upload honest = world.wheel("1.0" + PURE, ReleaseWorld.HONEST);
    pin(
        "1.0",
        world.sdist,
        new ReleaseWorld.Upload(
            honest.name(),
            world.wheel("1.0" + PURE, ReleaseWorld.MARKED).content(),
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
        world.wheel("1.0" + PURE, ReleaseWorld.HONEST),
        world.wheel("1.0-cp39-cp39-win_amd64", ReleaseWorld.MARKED));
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
            .file("tool.py", ReleaseWorld.HONEST)
            .file("module.py", ReleaseWorld.MARKED);
    pin("1.0", world.sdist(source), world.wheel("1.0" + PURE, ReleaseWorld.MARKED));
    verify(0);
    verify(0, "--quick");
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
    Files.delete(AcceptedFile.beside(pins));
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
}
