package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ActionCommand;
import org.asaman.engine.execution.action.ExecutionProperties;
import org.asaman.engine.execution.action.ActionExecutor;
import org.asaman.engine.execution.action.ActionTimeout;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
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
import org.asaman.engine.execution.remote.ActionCache;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Every form of the sandbox keeps the same promises.
final class LocalExecutorTest {
  private static final String WORK = "tmp/pip-wheel-build/demo-1.0";

  @TempDir Path folder;
  private CacheStore store;
  private List<Path> roots = List.of();
  private SandboxLimits limits = SandboxLimits.ofThisMachine();

  @BeforeEach
  void openStore() {
    store = CacheStore.open(folder.resolve("store"));
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"AUTO", "NONE", "LANDLOCK"})
  void aBoxIsTheSameForEveryCaller(SandboxKind choice) throws Exception {
    String said =
        run(
            choice,
            """
            id -u; id -g; cat /proc/sys/kernel/hostname; pwd; ls /; ls -a .; cat input/a.txt
            /usr/bin/env | sort; echo $PPID; touch /tmp/x && echo tmp; touch ./y && echo work
            touch /dev/shm/x && echo shared memory
            """);
    assertThat(said.lines())
        .startsWith("1000", "1000", "asaman", "/" + WORK, "bin")
        .contains("content of a", "GREETING=hello", "tmp", "work", "shared memory")
        .doesNotContain("HOME=" + System.getenv("HOME"))
        .doesNotContain("root", "home", "srv", "mnt");
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"AUTO", "NONE", "LANDLOCK"})
  void aBoxHasNoNetworkAndNothingOfTheHostCanBeWritten(SandboxKind choice) throws Exception {
    String said =
        run(
            choice,
            """
            ls /sys/class/net 2>/dev/null; cut -d: -f1 -s /proc/net/dev | tr -d ' '
            for f in /usr/x /etc/x /x input/x env/x /proc/sys/kernel/hostname; do
              (echo x > $f) 2>/dev/null && echo "wrote $f"
            done
            ls /home /root 2>/dev/null; ls /proc | grep -c '^[0-9]'; true
            """);
    assertThat(said.lines().filter(line -> !line.isBlank())).startsWith("lo").hasSize(2);
    assertThat(said).doesNotContain("wrote");
    assertThat(Integer.parseInt(said.lines().toList().getLast())).isLessThan(12);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"AUTO", "NONE", "LANDLOCK"})
  void noProgramOfABuildRequirementRunsBeforeTheBoxIsClosed(SandboxKind choice) throws Exception {
    String said =
        run(
            choice,
            "id -u; grep -c . /proc/self/uid_map; grep -E 'CapEff|NoNewPrivs' /proc/self/status");
    assertThat(said.lines())
        .containsExactly("1000", "1", "CapEff:\t0000000000000000", "NoNewPrivs:\t1");
  }

  @ParameterizedTest
  @EnumSource
  void aCommandReadsItsInputWhichIsStoredNowhere(SandboxKind choice) throws Exception {
    ActionResult result =
        execute(choice, "tr a-z A-Z", Duration.ofSeconds(60), ExecutionProperties.USUAL, "password\n");
    assertThat(text(result.log())).isEqualTo("PASSWORD\n");
    try (Stream<Path> files = Files.walk(store.root())) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(file).content(ISO_8859_1).doesNotContain("password");
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void filesLeftInTheOutputFolderAreTheResult(SandboxKind choice) throws Exception {
    ActionResult result =
        execute(
            choice,
            "echo made > out/made; chmod 755 out/made; ln -s /etc/passwd out/link; mkdir out/dir",
            Duration.ofSeconds(60));
    assertThat(result.exitCode()).isZero();
    assertThat(result.outputs())
        .singleElement()
        .satisfies(o -> assertThat(o.executable()).isTrue());
    assertThat(result.output("out/made").map(o -> text(o.digest()))).contains("made\n");
  }

  @Test
  void aBuildThatPrintsOutlivesTheLimitOfSilence() throws Exception {
    ActionTimeout limit = new ActionTimeout(Duration.ofSeconds(4), Duration.ofMinutes(5));
    String script = "for step in $(seq 25); do echo $step; sleep 0.2; done; sleep 200";

    ActionResult result = execute(SandboxKind.NONE, script, limit, ExecutionProperties.USUAL, "");

    assertThat(result.exitCode()).isEqualTo(ActionExecutor.TIMED_OUT);
    assertThat(text(result.log())).contains("25\n");
  }

  @ParameterizedTest
  @EnumSource
  void nothingOutlivesItsTime(SandboxKind choice) throws Exception {
    ActionResult result =
        execute(choice, "echo began; (sleep 300 &) ; sleep 300", Duration.ofSeconds(2));
    assertThat(result.exitCode()).isEqualTo(ActionExecutor.TIMED_OUT);
    assertThat(text(result.log())).startsWith("began\n");
  }

  @ParameterizedTest
  @EnumSource
  void aBuildThatSendsMoreThanItMayIsNoResultHoweverFastItEnds(SandboxKind choice)
      throws Exception {
    limits = new SandboxLimits(limits.memory(), limits.fileSize(), 4096, 1 << 20, 1 << 20);
    ActionResult files =
        execute(choice, "truncate -s 700K out/a; truncate -s 700K out/b", Duration.ofMinutes(1));
    assertThat(files.exitCode()).isEqualTo(ActionExecutor.TOO_MUCH_OUTPUT);
    assertThat(files.outputs()).isEmpty();
    ActionResult log = execute(choice, "yes | head -c 2M", Duration.ofMinutes(1));
    assertThat(log.exitCode()).isEqualTo(ActionExecutor.TOO_MUCH_OUTPUT);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"AUTO", "NONE"})
  void processesTogetherHaveNoMoreMemoryThanOneMay(SandboxKind choice) throws Exception {
    limits = new SandboxLimits(512L << 20, 1L << 30, 4096, 1 << 20, 1 << 20);
    String hungry = "perl -e '$x = \"x\" x (60 << 20); sleep 60' & ";
    assertThat(execute(choice, hungry.repeat(2) + "sleep 2", Duration.ofMinutes(1)).exitCode())
        .isZero();
    assertThat(execute(choice, hungry.repeat(8) + "wait", Duration.ofMinutes(1)).exitCode())
        .isEqualTo(ActionExecutor.TOO_MUCH_USE);
  }

  @ParameterizedTest
  @EnumSource
  void onlyRegularFilesAreOutput(SandboxKind choice) throws Exception {
    String odd =
        """
        cd out; mkfifo pipe; ln -s /etc/passwd link; mkdir folder; echo x > folder/deep
        echo x > one; ln one two
        """;
    ActionResult result = execute(choice, odd, Duration.ofMinutes(1));
    assertThat(result.outputs())
        .extracting(ActionResult.OutputFile::path)
        .containsExactly("out/one", "out/two");
  }

  @Test
  void landlockShowsOtherConditionsToo() throws Exception {
    ExecutionProperties other =
        ExecutionProperties.USUAL
            .with(ExecutionProperties.HOST_NAME, "elsewhere")
            .with(ExecutionProperties.KERNEL, "2.6")
            .with(ExecutionProperties.CALLER, "other");
    for (String count : List.of("1", "7")) {
      assertThat(
              run(
                      SandboxKind.LANDLOCK,
                      "uname -n; nproc; getconf _NPROCESSORS_ONLN; uname -r | cut -c1-4; umask; echo ${CFLAGS-none}",
                      other.with(ExecutionProperties.PROCESSORS, count))
                  .lines())
          .containsExactly("elsewhere", count, count, "2.6.", "0022", "none");
    }
  }

  @Test
  void anOutputFolderThatBecameALinkGivesNothing() throws Exception {
    assertThat(
            execute(SandboxKind.LANDLOCK, "rmdir out && ln -s /etc out", Duration.ofMinutes(1)))
        .satisfies(result -> {
          assertThat(result.exitCode()).isZero();
          assertThat(result.outputs()).isEmpty();
        });
  }

  @Test
  void ofAVeryLongLogTheEndIsKept() throws Exception {
    ActionResult result =
        execute(SandboxKind.AUTO, "yes | head -c 50M; echo end", Duration.ofMinutes(1));
    assertThat(result.log().size()).isEqualTo(16L << 20);
    assertThat(text(result.log())).endsWith("y\nend\n");
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"AUTO", "NONE"})
  void anInterpreterInTheTemporaryFolderIsSeen(SandboxKind choice) throws Exception {
    Path interpreter = Files.createTempDirectory(Path.of("/tmp"), "it's an interpreter ");
    try {
      Files.setPosixFilePermissions(interpreter, PosixFilePermissions.fromString("rwxr-xr-x"));
      Path file = Files.createDirectory(interpreter.resolve("bin")).resolve("here");
      Files.writeString(file, "seen");
      roots = List.of(interpreter);
      assertThat(run(choice, "cat \"" + file + "\"")).isEqualTo("seen");
    } finally {
      Files.deleteIfExists(interpreter.resolve("bin/here"));
      Files.deleteIfExists(interpreter.resolve("bin"));
      Files.delete(interpreter);
    }
  }

  @Test
  void withoutASandboxBuildsOfOnePathWaitForEachOther() throws Exception {
    String alone = "mkdir there && sleep 0.2 && rmdir there";
    List<Thread> threads = new ArrayList<>();
    List<Object> ends = Collections.synchronizedList(new ArrayList<>());
    for (int i = 0; i < 3; i++) {
      threads.add(
          Thread.ofPlatform()
              .start(() -> {
                try {
                  ends.add(execute(SandboxKind.NONE, alone, Duration.ofMinutes(1)).exitCode());
                } catch (Exception e) {
                  ends.add(e);
                }
              }));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    assertThat(ends).containsExactly(0, 0, 0);
  }

  @Test
  void aFolderIsWholeAsLongAsAllThatIsInItIsThere() throws IOException {
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    Digest deep = store.put(new byte[] {1});
    tree.file("a/b/c", deep);
    Digest root = tree.store(store);
    assertThat(MerkleTreeBuilder.isWhole(root, store)).isTrue();
    Files.delete(store.verifiedPath(deep));
    assertThat(MerkleTreeBuilder.isWhole(root, store)).isFalse();
  }

  @Test
  void withoutASandboxNothingIsLeftAtTheBuildPath() throws Exception {
    String said = run(SandboxKind.NONE, "pwd; cat input/a.txt; echo $GREETING");
    assertThat(said.lines()).containsExactly("/" + WORK, "content of a", "hello");
    assertThat(Path.of("/" + WORK)).doesNotExist();
  }

  @Test
  void actionsAreEqualWhateverTheOrderOfTheirMaking() {
    MerkleTreeBuilder one = new MerkleTreeBuilder();
    one.file("b/c", store.put(new byte[] {1}));
    one.executableFile("a", store.put(new byte[] {2}));
    MerkleTreeBuilder two = new MerkleTreeBuilder();
    two.executableFile("a", store.put(new byte[] {2}));
    two.file("b/c", store.put(new byte[] {1}));
    assertThat(one.store(store)).isEqualTo(two.store(store));
  }

  @Test
  void theEmptyDirectoryHasTheDigestOfTheEmptyMessage() {
    assertThat(new MerkleTreeBuilder().store(store).hash())
        .isEqualTo("e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
  }

  @Test
  void aResultWhoseContentIsGoneIsNoResult() throws IOException, InterruptedException {
    ActionCache cache = new ActionCache(store, Optional.empty());
    Digest nothing = new MerkleTreeBuilder().store(store);
    Action action = new Action(nothing, nothing, "", ExecutionProperties.USUAL, Duration.ZERO);
    ActionResult result =
        new ActionResult(List.of(), 0, store.put("log".getBytes(UTF_8)), "none", 7);
    cache.put(action, result);
    assertThat(cache.get(action)).contains(result);
    Files.delete(store.verifiedPath(result.log()));
    assertThat(cache.get(action)).isEmpty();
  }

  @Test
  void aSandboxThatIsNotThereIsSaidInOneLine() {
    assertThatThrownBy(() -> start(SandboxKind.BWRAP, Map.of("PATH", "/nowhere")))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("bwrap) is not on PATH; install bubblewrap");
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"AUTO", "NONE", "LANDLOCK"})
  void otherConditionsAreSeenInTheBoxAndNotInItsEnvironment(SandboxKind choice) throws Exception {
    ExecutionProperties other =
        ExecutionProperties.USUAL
            .with(ExecutionProperties.HOST_NAME, "elsewhere")
            .with(ExecutionProperties.USER, "someone:4321")
            .with(ExecutionProperties.PROCESSORS, "1")
            .with(ExecutionProperties.KERNEL, "2.6")
            .with(ExecutionProperties.CALLER, "other");
    String said =
        run(
            choice,
            """
            uname -n; id -un; id -u; nproc; getconf _NPROCESSORS_ONLN; uname -r | cut -c1-4
            echo "/usr/bin/env: $(/usr/bin/env | sort | tr '\n' ' ')"
            """,
            other);
    String usual = run(choice, "echo \"/usr/bin/env: $(/usr/bin/env | sort | tr '\n' ' ')\"");
    assertThat(said.lines())
        .startsWith("elsewhere", "someone", "4321", "1", "1", "2.6.")
        .endsWith(usual.replace("\n", ""));
    assertThat(
            run(
                choice,
                "getconf _NPROCESSORS_ONLN",
                ExecutionProperties.USUAL.with(ExecutionProperties.PROCESSORS, "7")))
        .isEqualTo("7\n");
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"AUTO", "NONE"})
  void aBoxCanHaveAnotherClock(SandboxKind choice) throws Exception {
    assumeTrue(
        Libfaketime.library().isPresent() || "true".equals(System.getenv("CI")),
        "install libfaketime");
    assertThat(
            run(choice, "date +%Y; sleep 0.1", ExecutionProperties.USUAL.with(ExecutionProperties.CLOCK, "+36500d")))
        .startsWith("21");
    List<String> still =
        run(choice, "date +%s; sleep 1; date +%s", clock("2027-03-01 12:34:56")).lines().toList();
    assertThat(still).containsExactly("1803904496", "1803904496");
    // Without mounts, only variables can load libfaketime.
    String added = choice == SandboxKind.LANDLOCK ? "FAKETIME|LD_PRELOAD" : "FAKETIME_SHARED";
    assertThat(run(choice, "/usr/bin/env | grep -Ev '" + added + "' | sort", clock("+1d")))
        .isEqualTo(run(choice, "/usr/bin/env | sort"));
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "AUTO")
  void theCacheMayHaveAnyPath(SandboxKind choice) throws Exception {
    Path odd = Files.createDirectory(folder.resolve("a b #c,d\\e\\040'f\"$g%s\th\ni\rj=k"));
    Path link = Files.createSymbolicLink(folder.resolve("link"), odd);
    for (Path parent : List.of(odd, link)) {
      store.close();
      store = CacheStore.open(parent.resolve("store"));
      assertThat(run(choice, "cat input/a.txt")).isEqualTo("content of a\n");
    }
  }

  private static ExecutionProperties clock(String clock) {
    return ExecutionProperties.USUAL.with(ExecutionProperties.CLOCK, clock);
  }

  private String run(SandboxKind choice, String script, ExecutionProperties conditions) throws Exception {
    ActionResult result = execute(choice, script, Duration.ofSeconds(60), conditions, "");
    assertThat(result.exitCode()).as(text(result.log())).isZero();
    return text(result.log());
  }

  private String run(SandboxKind choice, String script) throws Exception {
    ActionResult result = execute(choice, script, Duration.ofSeconds(60));
    assertThat(result.exitCode()).as(text(result.log())).isZero();
    return text(result.log());
  }

  private ActionResult execute(SandboxKind choice, String script, Duration timeout)
      throws Exception {
    return execute(choice, script, timeout, ExecutionProperties.USUAL, "");
  }

  private ActionResult execute(
      SandboxKind choice, String script, Duration timeout, ExecutionProperties conditions, String input)
      throws Exception {
    return execute(choice, script, ActionTimeout.of(timeout), conditions, input);
  }

  private ActionResult execute(
      SandboxKind choice, String script, ActionTimeout timeout, ExecutionProperties conditions, String input)
      throws Exception {
    Optional<Path> bwrap =
        Stream.of(System.getenv("PATH").split(":"))
            .map(p -> Path.of(p, "bwrap"))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(
        choice != SandboxKind.BWRAP || bwrap.isPresent() || "true".equals(System.getenv("CI")),
        "bubblewrap is not installed");
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    tree.file(WORK + "/input/a.txt", store.put("content of a\n".getBytes(UTF_8)));
    for (String shadow :
        List.of("setpriv", "unshare", "prlimit", "env", "setsid", "sh", "taskset", "setarch")) {
      byte[] program = "#!/bin/sh\necho shadowed; id; exec false\n".getBytes(UTF_8);
      tree.executableFile(WORK + "/env/bin/" + shadow, store.put(program));
    }
    tree.file(WORK + "/run.sh", store.put(script.getBytes(UTF_8)));
    ActionCommand command =
        new ActionCommand(
            List.of("/bin/sh", "run.sh"),
            new TreeMap<>(
                Map.of("GREETING", "hello", "PATH", "/" + WORK + "/env/bin:/usr/bin:/bin")),
            WORK,
            List.of("out"));
    Action action =
        new Action(store.put(command.toBytes()), tree.store(store), "", conditions, timeout);
    return start(choice, System.getenv()).execute(action, input);
  }

  private LocalExecutor start(SandboxKind choice, Map<String, String> environment)
      throws InterruptedException {
    return LocalExecutor.start(store, choice, roots, SystemToolchain.NONE, environment, limits);
  }

  private String text(Digest digest) {
    return new String(store.read(digest), UTF_8);
  }
}
