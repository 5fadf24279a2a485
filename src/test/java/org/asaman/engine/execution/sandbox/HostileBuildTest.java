package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.ExecutionProperties;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.execution.sandbox.SandboxSpec.Bind;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.Needed;
import org.asaman.testing.Writable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a hostile build tries in each sandbox, started by this user and, where that is root, by an
/// ordinary one.
final class HostileBuildTest {
  private static final SandboxLimits LIMITS = SandboxLimits.ofThisMachine();

  @TempDir Path folder;
  private final List<Bind> shown = new ArrayList<>();
  private SandboxLimits limits = LIMITS;

  record Start(SandboxKind form, boolean root) {}

  static Stream<Start> starts() {
    return Stream.of(false, true)
        .filter(root -> !root || UnprivilegedSandbox.isRoot())
        .flatMap(root ->
            EnumSet.complementOf(EnumSet.of(SandboxKind.AUTO, SandboxKind.NONE)).stream()
                .map(form -> new Start(form, root)));
  }

  /// [LandlockSandboxTest] tries the files of the machine, which a sandbox without mounts has.
  static Stream<Start> withMounts() {
    return starts().filter(start -> start.form != SandboxKind.LANDLOCK);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void hasNoPrivilegeInLandlock(boolean root) throws Exception {
    assertThat(
            run(
                new Start(SandboxKind.LANDLOCK, root),
                """
                uname -n; [ "$(id -u)" != 0 ] || echo root
                for descriptor in 3 4 5 6 7 8 9; do [ ! -e /proc/self/fd/$descriptor ] || echo $descriptor; done
                exec grep -E 'Cap(Prm|Eff|Amb)|NoNewPrivs' /proc/self/status
                """))
        .containsExactly(
            "asaman",
            "CapPrm:\t0000000000000000",
            "CapEff:\t0000000000000000",
            "CapAmb:\t0000000000000000",
            "NoNewPrivs:\t1");
  }

  @ParameterizedTest
  @CsvSource({"false, :", "false, rm big", "true, rm big"})
  void isEndedInLandlockWhenItsFilesTakeTooMuch(boolean root, String hide) throws Exception {
    limits = new SandboxLimits(256L << 20, 1L << 30, 4096, 1, 1);
    // It keeps writing, as other tests free space on the same disk.
    String fill =
        "exec 3> big; "
            + hide
            + "; for i in $(seq 40); do head -c 20M /dev/zero >&3; sleep 0.1; done";
    assertThatThrownBy(() -> run(new Start(SandboxKind.LANDLOCK, root), fill))
        .hasMessageContaining("files take more than 128 MiB");
  }

  @ParameterizedTest
  @MethodSource("withMounts")
  void isAnOrdinaryUserAndNothingElse(Start start) throws Exception {
    assertThat(
            run(
                start,
                """
                id -u; uname -n; pwd
                grep -E 'Cap(Prm|Eff|Amb)|NoNewPrivs|Seccomp:' /proc/self/status | tr -d '\\t'
                ls /proc/self/fd | tr '\\n' ' '
                """))
        .containsExactly(
            "1000",
            "asaman",
            "/tmp/work",
            "CapPrm:0000000000000000",
            "CapEff:0000000000000000",
            "CapAmb:0000000000000000",
            "NoNewPrivs:1",
            "Seccomp:2",
            "0 1 2 3 ");
  }

  /// So there is no file of the host that it could fill, or swap for a link.
  @ParameterizedTest
  @MethodSource("withMounts")
  void canWriteOnlyToMemory(Start start) throws Exception {
    String writable =
        """
        while read -r _ _ _ _ point options rest; do
          rest=${rest#*- }
          case $options in rw*) [ -c "$point" ] || echo "${rest%% *}" ;; esac
        done < /proc/self/mountinfo
        """;
    assertThat(run(start, writable)).isNotEmpty().isSubsetOf("tmpfs", "devpts");
    assertThat(run(start, "touch /x /dev/x /usr/x /proc/self/comm 2>/dev/null; ls / /dev"))
        .contains("tmp", "null")
        .doesNotContain("x");
  }

  @ParameterizedTest
  @MethodSource("withMounts")
  void cannotWriteToADiskThatIsMountedBelowAReadOnlyFolder(Start start) throws Exception {
    Needed.require(UnprivilegedSandbox.isRoot(), "root, to mount a disk");
    Path roots = FilePermissions.createPublicFolder(folder.resolve("usr local"));
    Path disk = Writable.folder(roots.resolve("a disk"));
    command("mount", "-t", "tmpfs", "-o", "mode=0777,nosuid", "decoy", disk.toString());
    try {
      shown.add(new Bind(roots, "/opt/it's shown"));
      assertThat(run(start, "cd /opt/*/*disk && { touch x || echo read-only; }"))
          .contains("read-only");
      assertThat(disk).isEmptyDirectory();
    } finally {
      command("umount", disk.toString());
    }
  }

  /// Its files have many names in the store's folders, but one content.
  @ParameterizedTest
  @MethodSource("withMounts")
  void cannotChangeAFileOfTheStoreThroughItsLink(Start start) throws Exception {
    Path inputs = FilePermissions.createPublicFolder(folder.resolve("inputs"));
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      Digest digest = store.put("content".getBytes(UTF_8));
      store.materialize(digest, inputs.resolve("file"));
      Path file = store.verifiedPath(digest);
      if (UnprivilegedSandbox.isRoot()) {
        Files.setAttribute(file, "unix:uid", 65534); // who builds are outside
      }
      Object before = Files.readAttributes(file, "unix:mode,uid,nlink,ino,lastModifiedTime,ctime");
      shown.add(new Bind(inputs, "/tmp/work/inputs"));
      run(
          start,
          """
          cd inputs
          (echo x > file); chmod 666 file; (echo x >> file); touch file; rm -f file; mv file other
          ln file /tmp/link; ln -s $PWD/file /tmp/soft; (echo x > /tmp/soft); exec 3< file
          (echo x > /proc/self/fd/3); chmod 666 /proc/self/fd/3; mount -o remount,rw .
          true
          """);
      assertThat(Files.readAttributes(file, "unix:mode,uid,nlink,ino,lastModifiedTime,ctime"))
          .isEqualTo(before);
      assertThat(store.read(digest)).asString().isEqualTo("content");
    }
  }

  /// Keyrings, sockets to a virtual machine's host, io_uring: 38 says that there is no such call.
  @ParameterizedTest
  @MethodSource("starts")
  void reachesNothingThatNamespacesDoNotConfine(Start start) throws Exception {
    Needed.require(
        System.getProperty("os.arch").equals("amd64"), "the numbers of an x86-64 machine");
    String calls =
        """
        sub try { my $n = shift; my $r = syscall($n, @_); print $r < 0 ? $! + 0 : "reached", "\\n"; }
        try(250, 0, -3, 1); try(248, $u = "user", $n = "name", $v = "secret", 6, -4);
        try(249, $u, $n, 0, -3); try(41, 40, 1, 0); try(425, 1, $p = "\\0" x 120); try(323, 1);
        """;
    assertThat(run(start, "perl -e '" + calls + "'"))
        .containsExactly("38", "38", "38", "1", "38", "38");
  }

  @ParameterizedTest
  @MethodSource("starts")
  void getsNoUserNamespace(Start start) throws Exception {
    String fork = "perl -e '$r = syscall(56, 0x10000011, 0, 0, 0, 0); exit 0 if $r == 0; print $r'";
    assertThat(run(start, "unshare --user true 2>/dev/null || echo none; " + fork))
        .containsExactly("none", "-1");
  }

  @ParameterizedTest
  @MethodSource("starts")
  void isTheFirstToEndWhenMemoryRunsOut(Start start) throws Exception {
    assertThat(
            run(
                start,
                """
                (echo 0 > /proc/self/oom_score_adj) 2> /dev/null
                exec cat /proc/self/oom_score_adj
                """))
        .containsExactly("1000");
  }

  /// Also where no name tells of it: in a file that is deleted, and beyond a file's end.
  @ParameterizedTest
  @MethodSource("withMounts")
  void cannotHoldMoreSpaceThanItsFilesMayTake(Start start) throws Exception {
    limits = new SandboxLimits(256L << 20, 1L << 30, 4096, 1, 1);
    String hold =
        """
        cd %s; exec 3> hidden; rm hidden
        fallocate --keep-size --length 120M /proc/self/fd/3 || exit
        head -c 20M /dev/zero > more 2> /dev/null || echo full
        """;
    assertThat(run(start, hold.formatted("/tmp"))).containsExactly("full");
    assertThat(run(start, "head -c 20M /dev/zero > /dev/shm/x 2> /dev/null || echo full"))
        .containsExactly("full");
  }

  @ParameterizedTest
  @MethodSource("starts")
  void cannotHaveMoreProcessesThanItMay(Start start) throws Exception {
    limits = new SandboxLimits(LIMITS.memory(), 1L << 30, 50, 1, 1);
    String bomb =
        """
        use POSIX; my $n = 0;
        while ($n < 200) { my $p = fork; last unless defined $p; if (!$p) { sleep 60; exit } $n++ }
        print $n;
        """;
    assertThat(Integer.parseInt(run(start, "perl -e '" + bomb + "'").getFirst())).isBetween(20, 50);
  }

  /// Process 1 takes all others along when it ends; here it runs only when none of them does.
  @ParameterizedTest
  @MethodSource("starts")
  void leavesNothingAliveWhenItHasEnded(Start start) throws Exception {
    String mark = "survivor-" + System.nanoTime();
    String survive =
        """
        for i in $(seq 60); do
          setsid sh -c 'trap "" HUP TERM; while :; do :; done' %s > /dev/null 2>&1 &
        done
        chrt --idle --pid 0 1
        read -r _
        """;
    Process process =
        new ProcessBuilder(line(start, survive.formatted(mark)))
            .redirectOutput(ProcessBuilder.Redirect.DISCARD) // a pipe would end with the last one
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    List<ProcessHandle> survivors = List.of();
    while (survivors.size() < 60 && process.isAlive()) {
      survivors =
          process
              .descendants()
              .filter(one -> one.info().commandLine().orElse("").contains(" " + mark))
              .toList();
    }
    process.getOutputStream().close();
    int _ = process.waitFor();
    assertThat(survivors).hasSizeGreaterThanOrEqualTo(60).noneMatch(ProcessHandle::isAlive);
  }

  private List<String> run(Start start, String script) throws Exception {
    return output(line(start, script));
  }

  private List<String> line(Start start, String script) throws Exception {
    Writable.make(folder);
    Path run = Files.createTempDirectory(folder, "run");
    FilePermissions.makeTraversable(run);
    List<Sandbox> forms =
        start.form.sandboxes(
            Map.of("PATH", Sandbox.TRUSTED_PATH),
            limits,
            FilePermissions.createPublicFolder(run.resolve("program")));
    Needed.require(!forms.isEmpty(), start.form.toString());
    SeccompFilter.giveUp();
    forms.getFirst().prepare();
    List<String> line = new ArrayList<>();
    if (UnprivilegedSandbox.isRoot() && !start.root) {
      // Landlock counts all processes of a user, so it gets one that no other test has.
      int user = start.form == SandboxKind.LANDLOCK ? 54_319 : 65_534;
      line.addAll(List.of("setpriv", "--reuid=" + user, "--regid=" + user, "--clear-groups", "--"));
    }
    SandboxSpec box =
        new SandboxSpec(
            forms.getFirst().hasMounts()
                ? "/tmp/work"
                : Writable.folder(run.resolve("work")).toString(),
            /* system= */ List.of(),
            shown,
            new TreeMap<>(Map.of("PATH", "/usr/bin:/bin")),
            List.of("sh", "-c", script),
            /* output= */ "",
            ExecutionProperties.USUAL);
    line.addAll(
        new UnprivilegedSandbox(HostMounts.of(List.of()), forms.getFirst(), limits, start.root)
            .commandLine(box, FilePermissions.createPublicFolder(run.resolve("it's a box"))));
    return line;
  }

  private static void command(String... words) throws Exception {
    List<String> _ = output(List.of(words));
  }

  private static List<String> output(List<String> line) throws Exception {
    Map<String, String> environment = Map.of("PATH", Sandbox.TRUSTED_PATH);
    ChildProcess.ProcessResult ended =
        new ChildProcess(line, environment, Path.of("/"), "", Duration.ofMinutes(1)).run();
    assertThat(ended.exitCode()).as(ended.stderr()).isZero();
    return ended.stdout().lines().toList();
  }
}
