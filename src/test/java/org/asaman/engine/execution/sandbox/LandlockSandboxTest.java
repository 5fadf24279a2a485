package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.ExecutionProperties;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.formats.resource.Resource;
import org.asaman.testing.Needed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// What namespaces hide, Landlock must refuse: the files, sockets and processes of the same user.
final class LandlockSandboxTest {
  private static final List<String> NEEDED =
      List.of("own-file", "own-move", "own-child", "own-group", "own-pair", "own-reading");

  /// A user who has nothing on this machine.
  private static final int USER = 54_320;

  @TempDir Path folder;

  record Start(int version, boolean root) {}

  /// GitHub's Ubuntu 22.04 has version 4, and its 24.04 has 7.
  static Stream<Start> starts() {
    return Stream.of(2, 3, 4, 5, 7, Integer.MAX_VALUE)
        .flatMap(version ->
            Stream.of(new Start(version, /* root= */ false), new Start(version, /* root= */ true)))
        .filter(start -> !start.root || UnprivilegedSandbox.isRoot());
  }

  @ParameterizedTest
  @MethodSource("starts")
  void aBuildReachesOnlyWhatIsItsOwn(Start start) throws Exception {
    assertThat(attempts(Optional.of(start))).containsExactlyElementsOf(NEEDED);
    assertThat(folder.resolve("outside/secret")).hasContent("secret");
    assertThat(folder.resolve("outside/shown/file")).hasContent("shown");
  }

  /// Not every file system has flags and extended attributes.
  @Test
  void theAttemptsSucceedWithoutASandbox() throws Exception {
    assertThat(attempts(Optional.empty()))
        .containsAll(NEEDED)
        .hasSizeGreaterThanOrEqualTo(NEEDED.size() + 36);
  }

  @Test
  void version1IsRefusedWithTheReason() throws Exception {
    ChildProcess.ProcessResult ended =
        run(confined(new Start(1, /* root= */ false), folder, List.of(), List.of("true")), folder);
    assertThat(ended.exitCode()).isNotZero();
    assertThat(ended.stderr()).contains("version 1 cannot rename files");
  }

  @Test
  void aFolderOfAnotherUserBlocksNoBuild() throws Exception {
    try (HostBuildDirectory one = HostBuildDirectory.enterAnywhere("/proc/nobody-can-make/demo-1.0");
        HostBuildDirectory other = HostBuildDirectory.enterAnywhere("/proc/nobody-can-make/demo-1.0")) {
      assertThat(one.folder()).isEmptyDirectory().isNotEqualTo(other.folder());
    }
  }

  private List<String> attempts(Optional<Start> start) throws Exception {
    Needed.require(
        System.getProperty("os.arch").equals("amd64"), "the numbers of an x86-64 machine");
    boolean root = start.filter(Start::root).isPresent();
    Path outside = Files.createDirectories(folder.resolve("outside"));
    Path shown = Files.createDirectory(outside.resolve("shown"));
    Path work = Files.createDirectory(folder.resolve("work"));
    Files.writeString(outside.resolve("secret"), "secret");
    Files.writeString(shown.resolve("file"), "shown");
    Files.writeString(work.resolve("attempts.py"), Resource.text("engine/exec/attempts.py"));
    Process other = new ProcessBuilder(asUser(root, List.of("setsid", "sleep", "60"))).start();
    try (ServerSocket port = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"));
        ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      socket.bind(UnixDomainSocketAddress.of(outside.resolve("socket")));
      if (UnprivilegedSandbox.isRoot() && !root) {
        try (Stream<Path> files = Files.walk(folder)) {
          for (Path file : files.toList()) {
            Files.setAttribute(file, "unix:uid", USER);
          }
        }
      }
      FilePermissions.makeTraversable(folder);
      // Root's build may then pass file modes, as it does for a Python in root's home.
      FilePermissions.set(outside, "rwx------");
      List<String> command =
          List.of(
              "/usr/bin/python3",
              "attempts.py",
              outside.toString(),
              "" + other.pid(),
              "" + port.getLocalPort());
      ChildProcess.ProcessResult ended =
          run(
              start.isPresent()
                  ? confined(start.get(), work, List.of(shown), command)
                  : asUser(/* root= */ false, command),
              work);
      assertThat(ended.exitCode()).as(ended.stderr()).isZero();
      return ended.stdout().lines().toList();
    } finally {
      other.destroyForcibly();
    }
  }

  private List<String> confined(Start start, Path work, List<Path> shown, List<String> command)
      throws IOException {
    FilePermissions.makeTraversable(folder);
    SandboxLimits limits = SandboxLimits.ofThisMachine();
    SandboxSpec box =
        SandboxSpec.of(
                work.toString(),
                new TreeMap<>(Map.of("PATH", "/usr/bin:/bin")),
                command,
                ExecutionProperties.USUAL)
            .withSystem(shown.stream().map(path -> new SandboxSpec.Bind(path, path.toString())).toList());
    LandlockSandbox sandbox =
        new LandlockSandbox(
            Path.of("/usr/bin/python3"),
            FilePermissions.createPublicFolder(folder.resolve("program")),
            Map.of(),
            limits,
            start.version);
    sandbox.prepare();
    return asUser(
        start.root,
        new UnprivilegedSandbox(HostMounts.of(List.of()), sandbox, limits, start.root)
            .commandLine(box, FilePermissions.createPublicFolder(folder.resolve("scratch"))));
  }

  private static List<String> asUser(boolean root, List<String> command) {
    List<String> demotion =
        List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--clear-groups", "--");
    return root || !UnprivilegedSandbox.isRoot()
        ? command
        : Stream.concat(demotion.stream(), command.stream()).toList();
  }

  private static ChildProcess.ProcessResult run(List<String> line, Path in) throws Exception {
    return new ChildProcess(
            line, Map.of("PATH", Sandbox.TRUSTED_PATH), in, "", Duration.ofMinutes(1))
        .run();
  }
}
