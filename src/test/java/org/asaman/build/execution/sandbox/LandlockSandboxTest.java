package org.asaman.build.execution.sandbox;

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
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.process.ChildProcess;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that a build under Landlock can access only its own files, sockets and processes.
final class LandlockSandboxTest {
  private static final List<String> ALLOWED_OPERATIONS =
      List.of("own-file", "own-move", "own-child", "own-group", "own-pair", "own-reading");

  /// A UID that owns no files or processes on this machine.
  private static final int UNUSED_UID = 54_320;

  @TempDir Path folder;

  record LaunchMode(int abiVersion, boolean asRoot) {}

  /// Returns the Landlock ABI versions to test, each with and without root. They include the
  /// versions on GitHub's runners: 4 on Ubuntu 22.04, and 7 on 24.04.
  static Stream<LaunchMode> launchModes() {
    return Stream.of(2, 3, 4, 5, 7, Integer.MAX_VALUE)
        .flatMap(abiVersion ->
            Stream.of(
                new LaunchMode(abiVersion, /* asRoot= */ false),
                new LaunchMode(abiVersion, /* asRoot= */ true)))
        .filter(mode -> !mode.asRoot || SandboxLauncher.canSwitchUser());
  }

  @ParameterizedTest
  @MethodSource("launchModes")
  void restrictsBuildToItsOwnFilesAndProcesses(LaunchMode mode) throws Exception {
    assertThat(findPermittedOperations(Optional.of(mode)))
        .containsExactlyElementsOf(ALLOWED_OPERATIONS);
    assertThat(folder.resolve("outside/secret")).hasContent("secret");
    assertThat(folder.resolve("outside/shown/file")).hasContent("shown");
  }

  /// The forbidden operations must succeed outside the sandbox, or the other tests would prove
  /// nothing. This test requires 36 of them to succeed rather than all, because some file systems
  /// lack inode flags or extended attributes.
  @Test
  void operationsThatSandboxBlocksSucceedOutsideSandbox() throws Exception {
    assertThat(findPermittedOperations(Optional.empty()))
        .containsAll(ALLOWED_OPERATIONS)
        .hasSizeGreaterThanOrEqualTo(ALLOWED_OPERATIONS.size() + 36);
  }

  @Test
  void rejectsLandlockAbiVersion1() throws Exception {
    ChildProcess.ProcessResult result =
        run(
            sandboxCommand(
                new LaunchMode(1, /* asRoot= */ false), folder, List.of(), List.of("true")),
            folder);
    assertThat(result.exitCode()).isNotZero();
    assertThat(result.stderr()).contains("version 1 cannot rename files");
  }

  @Test
  void usesRandomDirectoryForNonStandardBuildPath() throws Exception {
    try (HostBuildDirectory first =
            HostBuildDirectory.acquireWithFallback("/proc/nobody-can-make/demo-1.0");
        HostBuildDirectory second =
            HostBuildDirectory.acquireWithFallback("/proc/nobody-can-make/demo-1.0")) {
      assertThat(first.folder()).isEmptyDirectory().isNotEqualTo(second.folder());
    }
  }

  private List<String> findPermittedOperations(Optional<LaunchMode> mode) throws Exception {
    TestPrerequisites.require(
        System.getProperty("os.arch").equals("amd64"), "the numbers of an x86-64 machine");
    boolean asRoot = mode.filter(LaunchMode::asRoot).isPresent();
    Path outsideDirectory = Files.createDirectories(folder.resolve("outside"));
    Path readableDirectory = Files.createDirectory(outsideDirectory.resolve("shown"));
    Path workingDirectory = Files.createDirectory(folder.resolve("work"));
    Files.writeString(outsideDirectory.resolve("secret"), "secret");
    Files.writeString(readableDirectory.resolve("file"), "shown");
    Files.writeString(
        workingDirectory.resolve("attempts.py"),
        ClasspathResources.text("engine/exec/attempts.py"));
    Process outsideProcess =
        new ProcessBuilder(asUser(asRoot, List.of("setsid", "sleep", "60"))).start();
    try (ServerSocket tcpSocket = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"));
        ServerSocketChannel unixSocket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      unixSocket.bind(UnixDomainSocketAddress.of(outsideDirectory.resolve("socket")));
      if (SandboxLauncher.canSwitchUser() && !asRoot) {
        try (Stream<Path> files = Files.walk(folder)) {
          for (Path file : files.toList()) {
            Files.setAttribute(file, "unix:uid", UNUSED_UID);
          }
        }
      }
      FilePermissions.makeTraversable(folder);
      // Make this directory private. A build started by root then gets CAP_DAC_OVERRIDE to reach
      // its inputs. That capability bypasses file permissions, so only Landlock still protects the
      // secret file.
      FilePermissions.set(outsideDirectory, "rwx------");
      List<String> command =
          List.of(
              "/usr/bin/python3",
              "attempts.py",
              outsideDirectory.toString(),
              "" + outsideProcess.pid(),
              "" + tcpSocket.getLocalPort());
      ChildProcess.ProcessResult result =
          run(
              mode.isPresent()
                  ? sandboxCommand(
                      mode.get(), workingDirectory, List.of(readableDirectory), command)
                  : asUser(/* asRoot= */ false, command),
              workingDirectory);
      assertThat(result.exitCode()).as(result.stderr()).isZero();
      return result.stdout().lines().toList();
    } finally {
      outsideProcess.destroyForcibly();
    }
  }

  private List<String> sandboxCommand(
      LaunchMode mode, Path workingDirectory, List<Path> readablePaths, List<String> command)
      throws IOException {
    FilePermissions.makeTraversable(folder);
    SandboxLimits limits = SandboxLimits.forHost();
    SandboxSpec spec =
        SandboxSpec.of(
            workingDirectory.toString(),
            readablePaths.stream()
                .map(path -> new SandboxSpec.BindMount(path, path.toString()))
                .toList(),
            new TreeMap<>(Map.of("PATH", "/usr/bin:/bin")),
            command,
            SandboxExecutionSettings.DEFAULT);
    LandlockSandbox sandbox =
        new LandlockSandbox(
            Path.of("/usr/bin/python3"),
            FilePermissions.createPublicFolder(folder.resolve("program")),
            Map.of(),
            limits,
            mode.abiVersion);
    sandbox.prepare();
    return asUser(
        mode.asRoot,
        new SandboxLauncher(SandboxSystemMounts.forHost(List.of()), sandbox, limits, mode.asRoot)
            .commandLine(spec, FilePermissions.createPublicFolder(folder.resolve("scratch"))));
  }

  private static List<String> asUser(boolean asRoot, List<String> command) {
    List<String> dropPrivileges =
        List.of(
            "setpriv", "--reuid=" + UNUSED_UID, "--regid=" + UNUSED_UID, "--clear-groups", "--");
    return asRoot || !SandboxLauncher.canSwitchUser()
        ? command
        : Stream.concat(dropPrivileges.stream(), command.stream()).toList();
  }

  private static ChildProcess.ProcessResult run(List<String> command, Path workingDirectory)
      throws Exception {
    return new ChildProcess(
            command,
            Map.of("PATH", Sandbox.TRUSTED_PATH),
            workingDirectory,
            "",
            Duration.ofMinutes(1))
        .run();
  }
}
