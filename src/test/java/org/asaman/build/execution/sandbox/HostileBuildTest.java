package org.asaman.build.execution.sandbox;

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
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.build.execution.sandbox.SandboxSpec.BindMount;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.process.ChildProcess;
import org.asaman.testing.TestPrerequisites;
import org.asaman.testing.WorldWritableFiles;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a malicious build cannot escape any of the sandboxes. If the tests run as root, each
/// sandbox is launched both by root and by an unprivileged user.
final class HostileBuildTest {
  private static final SandboxLimits DEFAULT_LIMITS = SandboxLimits.forHost();

  @TempDir Path folder;
  private final List<BindMount> binds = new ArrayList<>();
  private SandboxLimits limits = DEFAULT_LIMITS;

  record LaunchMode(SandboxKind kind, boolean asRoot) {}

  static Stream<LaunchMode> launchModes() {
    return Stream.of(false, true)
        .filter(asRoot -> !asRoot || SandboxLauncher.canSwitchUser())
        .flatMap(asRoot ->
            EnumSet.complementOf(EnumSet.of(SandboxKind.AUTO, SandboxKind.NONE)).stream()
                .map(kind -> new LaunchMode(kind, asRoot)));
  }

  /// Returns the launch modes of the sandboxes that use mounts: bubblewrap and `unshare`.
  /// [LandlockSandboxTest] covers file access under Landlock.
  static Stream<LaunchMode> launchModesWithMounts() {
    return launchModes().filter(mode -> mode.kind != SandboxKind.LANDLOCK);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void runsWithoutPrivilegesUnderLandlock(boolean asRoot) throws Exception {
    assertThat(
            runInSandbox(
                new LaunchMode(SandboxKind.LANDLOCK, asRoot),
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
  void landlockKillsBuildThatExceedsDiskLimit(boolean asRoot, String unlinkCommand)
      throws Exception {
    limits = new SandboxLimits(256L << 20, 1L << 30, 4096, 1, 1);
    // Write 800 MiB, far more than the 128 MiB limit. The sandbox measures the build's files only
    // after the whole disk's usage has grown by 128 MiB, and other tests may free up space
    // meanwhile.
    String script =
        "exec 3> big; "
            + unlinkCommand
            + "; for i in $(seq 40); do head -c 20M /dev/zero >&3; sleep 0.1; done";
    assertThatThrownBy(() -> runInSandbox(new LaunchMode(SandboxKind.LANDLOCK, asRoot), script))
        .hasMessageContaining("files take more than 128 MiB");
  }

  @ParameterizedTest
  @MethodSource("launchModesWithMounts")
  void runsAsUnprivilegedUserWithoutCapabilities(LaunchMode mode) throws Exception {
    assertThat(
            runInSandbox(
                mode,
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

  /// No host directory may be mounted writable, or a build could fill the disk or plant symlinks
  /// there.
  @ParameterizedTest
  @MethodSource("launchModesWithMounts")
  void canWriteOnlyToInMemoryFileSystems(LaunchMode mode) throws Exception {
    String listWritableMounts =
        """
        while read -r _ _ _ _ point options rest; do
          rest=${rest#*- }
          case $options in rw*) [ -c "$point" ] || echo "${rest%% *}" ;; esac
        done < /proc/self/mountinfo
        """;
    assertThat(runInSandbox(mode, listWritableMounts)).isNotEmpty().isSubsetOf("tmpfs", "devpts");
    assertThat(runInSandbox(mode, "touch /x /dev/x /usr/x /proc/self/comm 2>/dev/null; ls / /dev"))
        .contains("tmp", "null")
        .doesNotContain("x");
  }

  @ParameterizedTest
  @MethodSource("launchModesWithMounts")
  void cannotWriteToSubmountOfReadOnlyMount(LaunchMode mode) throws Exception {
    TestPrerequisites.require(SandboxLauncher.canSwitchUser(), "root, to mount a disk");
    Path mountSource = FilePermissions.createPublicFolder(folder.resolve("usr local"));
    Path submount = WorldWritableFiles.createFolder(mountSource.resolve("a disk"));
    runOnHost("mount", "-t", "tmpfs", "-o", "mode=0777,nosuid", "decoy", submount.toString());
    try {
      binds.add(new BindMount(mountSource, "/opt/it's shown"));
      assertThat(runInSandbox(mode, "cd /opt/*/*disk && { touch x || echo read-only; }"))
          .contains("read-only");
      assertThat(submount).isEmptyDirectory();
    } finally {
      runOnHost("umount", submount.toString());
    }
  }

  /// Input files are hard links into the cache, so modifying one would corrupt the cache.
  @ParameterizedTest
  @MethodSource("launchModesWithMounts")
  void cannotModifyCacheThroughHardLinkedInput(LaunchMode mode) throws Exception {
    Path inputs = FilePermissions.createPublicFolder(folder.resolve("inputs"));
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      Digest digest = store.put("content".getBytes(UTF_8));
      store.materialize(digest, inputs.resolve("file"));
      Path file = store.verifiedPath(digest);
      if (SandboxLauncher.canSwitchUser()) {
        // Give the file to the unprivileged user `nobody` (65534). The test must show that the
        // sandbox protects the file, even from its owner.
        Files.setAttribute(file, "unix:uid", 65534);
      }
      Object originalAttributes =
          Files.readAttributes(file, "unix:mode,uid,nlink,ino,lastModifiedTime,ctime");
      binds.add(new BindMount(inputs, "/tmp/work/inputs"));
      runInSandbox(
          mode,
          """
          cd inputs
          (echo x > file); chmod 666 file; (echo x >> file); touch file; rm -f file; mv file other
          ln file /tmp/link; ln -s $PWD/file /tmp/soft; (echo x > /tmp/soft); exec 3< file
          (echo x > /proc/self/fd/3); chmod 666 /proc/self/fd/3; mount -o remount,rw .
          true
          """);
      assertThat(Files.readAttributes(file, "unix:mode,uid,nlink,ino,lastModifiedTime,ctime"))
          .isEqualTo(originalAttributes);
      assertThat(store.read(digest)).asString().isEqualTo("content");
    }
  }

  /// The script tries to use keyrings, vsock sockets, io_uring and userfaultfd. Each call must fail
  /// with errno 38 (ENOSYS) or 1 (EPERM).
  @ParameterizedTest
  @MethodSource("launchModes")
  void cannotUseSyscallsThatEscapeNamespaces(LaunchMode mode) throws Exception {
    TestPrerequisites.require(
        System.getProperty("os.arch").equals("amd64"), "the numbers of an x86-64 machine");
    String perlScript =
        """
        sub try { my $n = shift; my $r = syscall($n, @_); print $r < 0 ? $! + 0 : "reached", "\\n"; }
        try(250, 0, -3, 1); try(248, $u = "user", $n = "name", $v = "secret", 6, -4);
        try(249, $u, $n, 0, -3); try(41, 40, 1, 0); try(425, 1, $p = "\\0" x 120); try(323, 1);
        """;
    assertThat(runInSandbox(mode, "perl -e '" + perlScript + "'"))
        .containsExactly("38", "38", "38", "1", "38", "38");
  }

  @ParameterizedTest
  @MethodSource("launchModes")
  void cannotCreateUserNamespace(LaunchMode mode) throws Exception {
    String cloneCommand =
        "perl -e '$r = syscall(56, 0x10000011, 0, 0, 0, 0); exit 0 if $r == 0; print $r'";
    assertThat(runInSandbox(mode, "unshare --user true 2>/dev/null || echo none; " + cloneCommand))
        .containsExactly("none", "-1");
  }

  @ParameterizedTest
  @MethodSource("launchModesWithMounts")
  void sharesNoNamespaceWithHost(LaunchMode mode) throws Exception {
    String listNamespaces = "cd /proc/self/ns; readlink cgroup ipc mnt net pid user uts";
    assertThat(runInSandbox(mode, listNamespaces))
        .hasSize(7)
        .doesNotContainAnyElementsOf(runAndReadLines(List.of("sh", "-c", listNamespaces)));
  }

  @ParameterizedTest
  @MethodSource("launchModes")
  void cannotReadSharedMemoryOfHost(LaunchMode mode) throws Exception {
    String createSegment =
        "$id = shmget(0, 6, 0666); shmwrite($id, 'marker', 0, 6) or die $!; print $id";
    String segmentId = runAndReadLines(List.of("perl", "-e", createSegment)).getFirst();
    try {
      String readSegment =
          "perl -e 'print shmread(%s, $text, 0, 6) ? $text : q(denied)'".formatted(segmentId);
      assertThat(runAndReadLines(List.of("sh", "-c", readSegment))).containsExactly("marker");
      assertThat(runInSandbox(mode, readSegment)).containsExactly("denied");
    } finally {
      runOnHost("ipcrm", "--shmem-id", segmentId);
    }
  }

  @ParameterizedTest
  @MethodSource("launchModes")
  void cannotOptOutOfOomKiller(LaunchMode mode) throws Exception {
    assertThat(
            runInSandbox(
                mode,
                """
                (echo 0 > /proc/self/oom_score_adj) 2> /dev/null
                exec cat /proc/self/oom_score_adj
                """))
        .containsExactly("1000");
  }

  /// The size limit also covers hidden usage: deleted files that are still open, and space
  /// allocated beyond the end of a file.
  @ParameterizedTest
  @MethodSource("launchModesWithMounts")
  void cannotExceedTmpfsSizeLimit(LaunchMode mode) throws Exception {
    limits = new SandboxLimits(256L << 20, 1L << 30, 4096, 1, 1);
    String script =
        """
        cd %s; exec 3> hidden; rm hidden
        fallocate --keep-size --length 120M /proc/self/fd/3 || exit
        head -c 20M /dev/zero > more 2> /dev/null || echo full
        """;
    assertThat(runInSandbox(mode, script.formatted("/tmp"))).containsExactly("full");
    assertThat(runInSandbox(mode, "head -c 20M /dev/zero > /dev/shm/x 2> /dev/null || echo full"))
        .containsExactly("full");
  }

  /// A sparse file takes no space, so the limits on memory and disk usage do not stop it.
  @ParameterizedTest
  @MethodSource("launchModes")
  void cannotExceedFileSizeLimit(LaunchMode mode) throws Exception {
    limits = new SandboxLimits(DEFAULT_LIMITS.memoryBytes(), 10L << 20, 4096, 1, 1);
    String script =
        """
        trap '' XFSZ
        for size in 9 11; do
          dd if=/dev/zero of=sparse bs=1M count=1 seek=$size conv=notrunc 2> /dev/null && echo written || echo refused
        done
        """;
    assertThat(runInSandbox(mode, script)).containsExactly("written", "refused");
  }

  @ParameterizedTest
  @MethodSource("launchModes")
  void cannotExceedProcessLimit(LaunchMode mode) throws Exception {
    limits = new SandboxLimits(DEFAULT_LIMITS.memoryBytes(), 1L << 30, 50, 1, 1);
    String forkBomb =
        """
        use POSIX; my $n = 0;
        while ($n < 200) { my $p = fork; last unless defined $p; if (!$p) { sleep 60; exit } $n++ }
        print $n;
        """;
    assertThat(Integer.parseInt(runInSandbox(mode, "perl -e '" + forkBomb + "'").getFirst()))
        .isBetween(20, 50);
  }

  /// When the sandbox's PID 1 exits, the kernel kills all other processes in it. The malicious
  /// script tries to delay this by starving PID 1 of CPU time.
  @ParameterizedTest
  @MethodSource("launchModes")
  void leavesNoProcessesAfterExit(LaunchMode mode) throws Exception {
    String marker = "survivor-" + System.nanoTime();
    String script =
        """
        for i in $(seq 60); do
          setsid sh -c 'trap "" HUP TERM; while :; do :; done' %s > /dev/null 2>&1 &
        done
        chrt --idle --pid 0 1
        read -r _
        """;
    Process process =
        new ProcessBuilder(sandboxCommand(mode, script.formatted(marker)))
            // Discard the output, because a pipe would stay open as long as any sandboxed process
            // survives.
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    List<ProcessHandle> survivors = List.of();
    while (survivors.size() < 60 && process.isAlive()) {
      survivors =
          process
              .descendants()
              .filter(
                  descendant -> descendant.info().commandLine().orElse("").contains(" " + marker))
              .toList();
    }
    process.getOutputStream().close();
    int _ = process.waitFor();
    assertThat(survivors).hasSizeGreaterThanOrEqualTo(60).noneMatch(ProcessHandle::isAlive);
  }

  private List<String> runInSandbox(LaunchMode mode, String script) throws Exception {
    return runAndReadLines(sandboxCommand(mode, script));
  }

  private List<String> sandboxCommand(LaunchMode mode, String script) throws Exception {
    WorldWritableFiles.makeWorldWritable(folder);
    Path scratch = Files.createTempDirectory(folder, "run");
    FilePermissions.makeTraversable(scratch);
    List<Sandbox> candidates =
        mode.kind.candidates(
            Map.of("PATH", Sandbox.TRUSTED_PATH),
            limits,
            FilePermissions.createPublicFolder(scratch.resolve("program")));
    TestPrerequisites.require(!candidates.isEmpty(), mode.kind.toString());
    SeccompFilter.installInCurrentProcess();
    candidates.getFirst().prepare();
    List<String> command = new ArrayList<>();
    if (SandboxLauncher.canSwitchUser() && !mode.asRoot) {
      // Give the Landlock sandbox a UID that no other test uses. Its process limit is per user, so
      // other tests' processes would otherwise count toward the limit.
      int uid = mode.kind == SandboxKind.LANDLOCK ? 54_319 : 65_534;
      command.addAll(
          List.of("setpriv", "--reuid=" + uid, "--regid=" + uid, "--clear-groups", "--"));
    }
    SandboxSpec spec =
        new SandboxSpec(
            candidates.getFirst().hasMounts()
                ? "/tmp/work"
                : WorldWritableFiles.createFolder(scratch.resolve("work")).toString(),
            /* systemBinds= */ List.of(),
            binds,
            new TreeMap<>(Map.of("PATH", "/usr/bin:/bin")),
            List.of("sh", "-c", script),
            /* outputDirectory= */ "",
            SandboxExecutionSettings.DEFAULT,
            /* fileServer= */ List.of());
    command.addAll(
        new SandboxLauncher(
                SandboxSystemMounts.forHost(List.of()), candidates.getFirst(), limits, mode.asRoot)
            .commandLine(spec, FilePermissions.createPublicFolder(scratch.resolve("it's a box"))));
    return command;
  }

  private static void runOnHost(String... arguments) throws Exception {
    List<String> _ = runAndReadLines(List.of(arguments));
  }

  private static List<String> runAndReadLines(List<String> command) throws Exception {
    Map<String, String> environment = Map.of("PATH", Sandbox.TRUSTED_PATH);
    ChildProcess.ProcessResult result =
        new ChildProcess(command, environment, Path.of("/"), "", Duration.ofMinutes(1)).run();
    assertThat(result.exitCode()).as(result.stderr()).isZero();
    return result.stdout().lines().toList();
  }
}
