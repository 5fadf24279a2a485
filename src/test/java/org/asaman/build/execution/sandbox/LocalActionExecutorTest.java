package org.asaman.build.execution.sandbox;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionCommand;
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.BuildTimeouts;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.build.execution.remote.ActionResultCache;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.cache.DiskCacheStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests that every kind of sandbox gives the same guarantees.
final class LocalActionExecutorTest {
  private static final String WORKING_DIRECTORY = "tmp/pip-wheel-build/demo-1.0";

  @TempDir Path folder;
  private DiskCacheStore store;
  private List<Path> interpreterPrefixes = List.of();
  private SandboxLimits limits = SandboxLimits.forHost();

  @BeforeEach
  void openStore() {
    store = DiskCacheStore.open(folder.resolve("store"));
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"AUTO", "NONE", "LANDLOCK"})
  void runsBuildWithFixedUidHostnameAndEnvironment(SandboxKind kind) throws Exception {
    String output =
        run(
            kind,
            """
            id -u; id -g; cat /proc/sys/kernel/hostname; pwd; ls /; ls -a .; cat input/a.txt
            /usr/bin/env | sort; echo $PPID; touch /tmp/x && echo tmp; touch ./y && echo work
            touch /dev/shm/x && echo shared memory
            """);
    assertThat(output.lines())
        .startsWith("1000", "1000", "asaman", "/" + WORKING_DIRECTORY, "bin")
        .contains("content of a", "GREETING=hello", "tmp", "work", "shared memory")
        .doesNotContain("HOME=" + System.getenv("HOME"))
        .doesNotContain("root", "home", "srv", "mnt");
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"AUTO", "NONE", "LANDLOCK"})
  void buildCannotUseNetworkOrWriteHostFiles(SandboxKind kind) throws Exception {
    String output =
        run(
            kind,
            """
            ls /sys/class/net 2>/dev/null; cut -d: -f1 -s /proc/net/dev | tr -d ' '
            for f in /usr/x /etc/x /x input/x env/x /proc/sys/kernel/hostname; do
              (echo x > $f) 2>/dev/null && echo "wrote $f"
            done
            ls /home /root 2>/dev/null; ls /proc | grep -c '^[0-9]'; true
            """);
    assertThat(output.lines().filter(line -> !line.isBlank())).startsWith("lo").hasSize(2);
    assertThat(output).doesNotContain("wrote");
    assertThat(Integer.parseInt(output.lines().toList().getLast())).isLessThan(12);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"AUTO", "NONE", "LANDLOCK"})
  void sandboxSetupIgnoresMaliciousProgramsOnBuildPath(SandboxKind kind) throws Exception {
    String output =
        run(
            kind,
            "id -u; grep -c . /proc/self/uid_map; grep -E 'CapEff|NoNewPrivs' /proc/self/status");
    assertThat(output.lines())
        .containsExactly("1000", "1", "CapEff:\t0000000000000000", "NoNewPrivs:\t1");
  }

  @ParameterizedTest
  @EnumSource
  void passesSecretOnStdinWithoutWritingItToCache(SandboxKind kind) throws Exception {
    BuildActionResult result =
        execute(
            kind,
            "tr a-z A-Z",
            Duration.ofSeconds(60),
            SandboxExecutionSettings.DEFAULT,
            "password\n");
    assertThat(readText(result.log())).isEqualTo("PASSWORD\n");
    try (Stream<Path> files = Files.walk(store.root())) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(file).content(ISO_8859_1).doesNotContain("password");
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void collectsFilesFromOutputDirectory(SandboxKind kind) throws Exception {
    BuildActionResult result =
        execute(
            kind,
            "echo made > out/made; chmod 755 out/made; ln -s /etc/passwd out/link; mkdir out/dir",
            Duration.ofSeconds(60));
    assertThat(result.exitCode()).isZero();
    assertThat(result.outputs())
        .singleElement()
        .satisfies(file -> assertThat(file.executable()).isTrue());
    assertThat(result.findOutput("out/made").map(file -> readText(file.digest())))
        .contains("made\n");
  }

  @Test
  void logOutputResetsIdleTimeout() throws Exception {
    BuildTimeouts timeouts = new BuildTimeouts(Duration.ofSeconds(4), Duration.ofMinutes(5));
    String script = "for step in $(seq 25); do echo $step; sleep 0.2; done; sleep 200";

    BuildActionResult result =
        execute(SandboxKind.NONE, script, timeouts, SandboxExecutionSettings.DEFAULT, "");

    assertThat(result.exitCode()).isEqualTo(BuildActionExecutor.TIMED_OUT);
    assertThat(readText(result.log())).contains("25\n");
  }

  @ParameterizedTest
  @EnumSource
  void killsBuildOnTimeout(SandboxKind kind) throws Exception {
    BuildActionResult result =
        execute(kind, "echo began; (sleep 300 &) ; sleep 300", Duration.ofSeconds(2));
    assertThat(result.exitCode()).isEqualTo(BuildActionExecutor.TIMED_OUT);
    assertThat(readText(result.log())).startsWith("began\n");
  }

  @ParameterizedTest
  @EnumSource
  void enforcesOutputLimitsEvenIfBuildExitsQuickly(SandboxKind kind) throws Exception {
    limits = new SandboxLimits(limits.memoryBytes(), limits.fileBytes(), 4096, 1 << 20, 1 << 20);
    BuildActionResult largeFilesResult =
        execute(kind, "truncate -s 700K out/a; truncate -s 700K out/b", Duration.ofMinutes(1));
    assertThat(largeFilesResult.exitCode()).isEqualTo(BuildActionExecutor.OUTPUT_LIMIT_EXCEEDED);
    assertThat(largeFilesResult.outputs()).isEmpty();
    BuildActionResult largeLogResult = execute(kind, "yes | head -c 2M", Duration.ofMinutes(1));
    assertThat(largeLogResult.exitCode()).isEqualTo(BuildActionExecutor.OUTPUT_LIMIT_EXCEEDED);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"AUTO", "NONE"})
  void limitsTotalMemoryOfAllProcesses(SandboxKind kind) throws Exception {
    limits = new SandboxLimits(512L << 20, 1L << 30, 4096, 1 << 20, 1 << 20);
    String memoryHog = "perl -e '$x = \"x\" x (60 << 20); sleep 60' & ";
    assertThat(execute(kind, memoryHog.repeat(2) + "sleep 2", Duration.ofMinutes(1)).exitCode())
        .isZero();
    assertThat(execute(kind, memoryHog.repeat(8) + "wait", Duration.ofMinutes(1)).exitCode())
        .isEqualTo(BuildActionExecutor.RESOURCE_LIMIT_EXCEEDED);
  }

  @ParameterizedTest
  @EnumSource
  void ignoresSymlinksPipesAndSubfoldersInOutputDirectory(SandboxKind kind) throws Exception {
    String script =
        """
        cd out; mkfifo pipe; ln -s /etc/passwd link; mkdir folder; echo x > folder/deep
        echo x > one; ln one two
        """;
    BuildActionResult result = execute(kind, script, Duration.ofMinutes(1));
    assertThat(result.outputs())
        .extracting(BuildActionResult.OutputFile::path)
        .containsExactly("out/one", "out/two");
  }

  @Test
  void fakesHostnameCpuCountAndKernelUnderLandlock() throws Exception {
    SandboxExecutionSettings settings =
        SandboxExecutionSettings.DEFAULT
            .with(SandboxExecutionSettings.HOST_NAME, "elsewhere")
            .with(SandboxExecutionSettings.KERNEL, "2.6")
            .with(SandboxExecutionSettings.CALLER, "other");
    for (String cpuCount : List.of("1", "7")) {
      assertThat(
              run(
                      SandboxKind.LANDLOCK,
                      "uname -n; nproc; getconf _NPROCESSORS_ONLN; uname -r | cut -c1-4; umask; echo ${CFLAGS-none}",
                      settings.with(SandboxExecutionSettings.PROCESSORS, cpuCount))
                  .lines())
          .containsExactly("elsewhere", cpuCount, cpuCount, "2.6.", "0022", "none");
    }
  }

  @Test
  void ignoresOutputDirectoryReplacedBySymlink() throws Exception {
    assertThat(execute(SandboxKind.LANDLOCK, "rmdir out && ln -s /etc out", Duration.ofMinutes(1)))
        .satisfies(result -> {
          assertThat(result.exitCode()).isZero();
          assertThat(result.outputs()).isEmpty();
        });
  }

  @Test
  void keepsOnlyTailOfLongLog() throws Exception {
    BuildActionResult result =
        execute(SandboxKind.AUTO, "yes | head -c 50M; echo end", Duration.ofMinutes(1));
    assertThat(result.log().size()).isEqualTo(16L << 20);
    assertThat(readText(result.log())).endsWith("y\nend\n");
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"AUTO", "NONE"})
  void buildCanReadPythonInstalledUnderTmp(SandboxKind kind) throws Exception {
    Path interpreter = Files.createTempDirectory(Path.of("/tmp"), "it's an interpreter ");
    try {
      Files.setPosixFilePermissions(interpreter, PosixFilePermissions.fromString("rwxr-xr-x"));
      Path file = Files.createDirectory(interpreter.resolve("bin")).resolve("here");
      Files.writeString(file, "seen");
      interpreterPrefixes = List.of(interpreter);
      assertThat(run(kind, "cat \"" + file + "\"")).isEqualTo("seen");
    } finally {
      Files.deleteIfExists(interpreter.resolve("bin/here"));
      Files.deleteIfExists(interpreter.resolve("bin"));
      Files.delete(interpreter);
    }
  }

  @Test
  void unsandboxedBuildsInSameDirectoryRunOneAtATime() throws Exception {
    String script = "mkdir there && sleep 0.2 && rmdir there";
    List<Thread> threads = new ArrayList<>();
    List<Object> outcomes = Collections.synchronizedList(new ArrayList<>());
    for (int i = 0; i < 3; i++) {
      threads.add(
          Thread.ofPlatform()
              .start(() -> {
                try {
                  outcomes.add(execute(SandboxKind.NONE, script, Duration.ofMinutes(1)).exitCode());
                } catch (Exception e) {
                  outcomes.add(e);
                }
              }));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    assertThat(outcomes).containsExactly(0, 0, 0);
  }

  @Test
  void detectsMissingBlobInMerkleTree() throws IOException {
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    Digest nestedFile = store.put(new byte[] {1});
    tree.addFile("a/b/c", nestedFile);
    Digest root = tree.store(store);
    assertThat(MerkleTreeBuilder.isFullyCached(root, store)).isTrue();
    Files.delete(store.verifiedPath(nestedFile));
    assertThat(MerkleTreeBuilder.isFullyCached(root, store)).isFalse();
  }

  @Test
  void deletesWorkingDirectoryAfterUnsandboxedBuild() throws Exception {
    String output = run(SandboxKind.NONE, "pwd; cat input/a.txt; echo $GREETING");
    assertThat(output.lines()).containsExactly("/" + WORKING_DIRECTORY, "content of a", "hello");
    assertThat(Path.of("/" + WORKING_DIRECTORY)).doesNotExist();
  }

  @Test
  void treeDigestIgnoresInsertionOrder() {
    MerkleTreeBuilder first = new MerkleTreeBuilder();
    first.addFile("b/c", store.put(new byte[] {1}));
    first.addExecutable("a", store.put(new byte[] {2}));
    MerkleTreeBuilder second = new MerkleTreeBuilder();
    second.addExecutable("a", store.put(new byte[] {2}));
    second.addFile("b/c", store.put(new byte[] {1}));
    assertThat(first.store(store)).isEqualTo(second.store(store));
  }

  @Test
  void hashOfEmptyDirectoryIsSha256OfEmptyString() {
    assertThat(new MerkleTreeBuilder().store(store).hash())
        .isEqualTo("e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
  }

  @Test
  void ignoresCachedResultIfItsLogWasDeleted() throws IOException, InterruptedException {
    ActionResultCache cache = new ActionResultCache(store, Optional.empty());
    Digest emptyTree = new MerkleTreeBuilder().store(store);
    BuildAction action =
        new BuildAction(emptyTree, emptyTree, "", SandboxExecutionSettings.DEFAULT, Duration.ZERO);
    BuildActionResult result =
        new BuildActionResult(List.of(), 0, store.put("log".getBytes(UTF_8)), "none", 7);
    cache.put(action, result);
    assertThat(cache.get(action)).contains(result);
    Files.delete(store.verifiedPath(result.log()));
    assertThat(cache.get(action)).isEmpty();
  }

  @Test
  void reportsMissingBubblewrapWithHint() {
    assertThatThrownBy(() -> createExecutor(SandboxKind.BWRAP, Map.of("PATH", "/nowhere")))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("bwrap) is not on PATH; install bubblewrap");
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"AUTO", "NONE", "LANDLOCK"})
  void sandboxCanFakeUserHostnameCpuCountAndKernelVersion(SandboxKind kind) throws Exception {
    SandboxExecutionSettings settings =
        SandboxExecutionSettings.DEFAULT
            .with(SandboxExecutionSettings.HOST_NAME, "elsewhere")
            .with(SandboxExecutionSettings.USER, "someone:4321")
            .with(SandboxExecutionSettings.PROCESSORS, "1")
            .with(SandboxExecutionSettings.KERNEL, "2.6")
            .with(SandboxExecutionSettings.CALLER, "other");
    String output =
        run(
            kind,
            """
            uname -n; id -un; id -u; nproc; getconf _NPROCESSORS_ONLN; uname -r | cut -c1-4
            echo "/usr/bin/env: $(/usr/bin/env | sort | tr '\n' ' ')"
            """,
            settings);
    String defaultEnvironment =
        run(kind, "echo \"/usr/bin/env: $(/usr/bin/env | sort | tr '\n' ' ')\"");
    assertThat(output.lines())
        .startsWith("elsewhere", "someone", "4321", "1", "1", "2.6.")
        .endsWith(defaultEnvironment.replace("\n", ""));
    assertThat(
            run(
                kind,
                "getconf _NPROCESSORS_ONLN",
                SandboxExecutionSettings.DEFAULT.with(SandboxExecutionSettings.PROCESSORS, "7")))
        .isEqualTo("7\n");
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"AUTO", "NONE"})
  void canShiftOrFreezeClockInSandbox(SandboxKind kind) throws Exception {
    assumeTrue(
        LibfaketimeLocator.findOnHost().isPresent() || "true".equals(System.getenv("CI")),
        "install libfaketime");
    assertThat(
            run(
                kind,
                "date +%Y; sleep 0.1",
                SandboxExecutionSettings.DEFAULT.with(SandboxExecutionSettings.CLOCK, "+36500d")))
        .startsWith("21");
    List<String> frozenTimestamps =
        run(kind, "date +%s; sleep 1; date +%s", withClock("2027-03-01 12:34:56")).lines().toList();
    assertThat(frozenTimestamps).containsExactly("1803904496", "1803904496");
    // Faking the clock must not change the environment, except for libfaketime's own variables. The
    // Landlock sandbox also needs LD_PRELOAD to load libfaketime.
    String addedVariables =
        kind == SandboxKind.LANDLOCK ? "FAKETIME|NO_FAKE_STAT|LD_PRELOAD" : "FAKETIME_SHARED";
    assertThat(
            run(kind, "/usr/bin/env | grep -Ev '" + addedVariables + "' | sort", withClock("+1d")))
        .isEqualTo(run(kind, "/usr/bin/env | sort"));
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "AUTO")
  void supportsSpecialCharactersAndSymlinksInCachePath(SandboxKind kind) throws Exception {
    Path unusualDirectory =
        Files.createDirectory(folder.resolve("a b #c,d\\e\\040'f\"$g%s\th\ni\rj=k"));
    Path link = Files.createSymbolicLink(folder.resolve("link"), unusualDirectory);
    for (Path parent : List.of(unusualDirectory, link)) {
      store.close();
      store = DiskCacheStore.open(parent.resolve("store"));
      assertThat(run(kind, "cat input/a.txt")).isEqualTo("content of a\n");
    }
  }

  private static SandboxExecutionSettings withClock(String clock) {
    return SandboxExecutionSettings.DEFAULT.with(SandboxExecutionSettings.CLOCK, clock);
  }

  private String run(SandboxKind kind, String script, SandboxExecutionSettings settings)
      throws Exception {
    BuildActionResult result = execute(kind, script, Duration.ofSeconds(60), settings, "");
    assertThat(result.exitCode()).as(readText(result.log())).isZero();
    return readText(result.log());
  }

  private String run(SandboxKind kind, String script) throws Exception {
    BuildActionResult result = execute(kind, script, Duration.ofSeconds(60));
    assertThat(result.exitCode()).as(readText(result.log())).isZero();
    return readText(result.log());
  }

  private BuildActionResult execute(SandboxKind kind, String script, Duration timeout)
      throws Exception {
    return execute(kind, script, timeout, SandboxExecutionSettings.DEFAULT, "");
  }

  private BuildActionResult execute(
      SandboxKind kind,
      String script,
      Duration timeout,
      SandboxExecutionSettings settings,
      String stdin)
      throws Exception {
    return execute(kind, script, BuildTimeouts.of(timeout), settings, stdin);
  }

  private BuildActionResult execute(
      SandboxKind kind,
      String script,
      BuildTimeouts timeouts,
      SandboxExecutionSettings settings,
      String stdin)
      throws Exception {
    Optional<Path> bwrap =
        Stream.of(System.getenv("PATH").split(":"))
            .map(directory -> Path.of(directory, "bwrap"))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(
        kind != SandboxKind.BWRAP || bwrap.isPresent() || "true".equals(System.getenv("CI")),
        "bubblewrap is not installed");
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    tree.addFile(WORKING_DIRECTORY + "/input/a.txt", store.put("content of a\n".getBytes(UTF_8)));
    for (String shadowedProgram :
        List.of("setpriv", "unshare", "prlimit", "env", "setsid", "sh", "taskset", "setarch")) {
      byte[] program = "#!/bin/sh\necho shadowed; id; exec false\n".getBytes(UTF_8);
      tree.addExecutable(WORKING_DIRECTORY + "/env/bin/" + shadowedProgram, store.put(program));
    }
    tree.addFile(WORKING_DIRECTORY + "/run.sh", store.put(script.getBytes(UTF_8)));
    BuildActionCommand command =
        new BuildActionCommand(
            List.of("/bin/sh", "run.sh"),
            new TreeMap<>(
                Map.of(
                    "GREETING",
                    "hello",
                    "PATH",
                    "/" + WORKING_DIRECTORY + "/env/bin:/usr/bin:/bin")),
            WORKING_DIRECTORY,
            List.of("out"));
    BuildAction action =
        new BuildAction(store.put(command.toBytes()), tree.store(store), "", settings, timeouts);
    return createExecutor(kind, System.getenv()).execute(action, stdin);
  }

  private LocalActionExecutor createExecutor(SandboxKind kind, Map<String, String> environment)
      throws InterruptedException {
    return LocalActionExecutor.create(
        store, kind, interpreterPrefixes, SystemToolchain.NONE, environment, limits);
  }

  private String readText(Digest digest) {
    return new String(store.read(digest), UTF_8);
  }
}
