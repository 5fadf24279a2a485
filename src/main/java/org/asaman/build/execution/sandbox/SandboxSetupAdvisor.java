package org.asaman.build.execution.sandbox;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.host.platform.LinuxTargetPlatform;

/// Diagnoses why sandboxes do not work on this machine, and suggests a fix.
///
/// @param fileSystemRoot `/`, except in tests
record SandboxSetupAdvisor(Path fileSystemRoot, Map<String, String> environment) {
  private record Sysctl(String name, String blockingValue, String suggestedValue) {}

  private static final List<Sysctl> USER_NAMESPACE_SYSCTLS =
      List.of(
          new Sysctl("kernel.apparmor_restrict_unprivileged_userns", "1", "0"),
          new Sysctl("kernel.unprivileged_userns_clone", "0", "1"),
          new Sysctl("user.max_user_namespaces", "0", "15000"));

  private static final List<String> REQUIRED_PROGRAMS =
      List.of("setsid", "setpriv", "prlimit", "unshare", "tar");

  List<Hint> suggestFixes() {
    if (isEmulated()) {
      return List.of(
          Hint.of("use a real x86-64 machine, as no sandbox works in this Arm machine's emulator"));
    }
    if (!REQUIRED_PROGRAMS.stream().allMatch(this::isInstalled)) {
      return List.of(Hint.of("install util-linux and tar"));
    }
    List<String> assignments =
        USER_NAMESPACE_SYSCTLS.stream()
            .filter(this::isBlockedBy)
            .map(sysctl -> sysctl.name() + "=" + sysctl.suggestedValue())
            .toList();
    Optional<Hint> containerHint = containerHint();
    List<Hint> hints = new ArrayList<>();
    if (!assignments.isEmpty()) {
      hints.add(
          Hint.command(
              "to allow user namespaces, run" + (containerHint.isPresent() ? " on the host" : ""),
              Stream.concat(Stream.of("sudo", "sysctl", "-w"), assignments.stream()).toList()));
    }
    containerHint.ifPresent(hints::add);
    return hints.isEmpty()
        ? List.of(Hint.of("allow user namespaces for non-root users"), SandboxSelector.INSTALL_HINT)
        : hints;
  }

  /// Returns true if this x86-64 process runs on an Arm processor, as in Docker on Apple silicon.
  /// Every sandbox needs seccomp, which Rosetta and QEMU refuse whatever the container's options
  /// are.
  private boolean isEmulated() {
    return LinuxTargetPlatform.BUILD_HOST.isCurrent()
        && (hasLine("proc/sys/kernel/arch", "aarch64")
            || hasLine("proc/cpuinfo", "vendor_id.*VirtualApple|CPU implementer.*"));
  }

  private Optional<Hint> containerHint() {
    if (environment.containsKey("KUBERNETES_SERVICE_HOST")) {
      return Optional.of(
          Hint.snippet(
              "add to the pod's `securityContext`",
              List.of(
                  "seccompProfile: {type: Unconfined}", "appArmorProfile: {type: Unconfined}")));
    }
    if (Files.exists(fileSystemRoot.resolve("run/.containerenv"))) {
      return Optional.of(securityOptionsHint("unmask=ALL"));
    }
    return Files.exists(fileSystemRoot.resolve(".dockerenv"))
        ? Optional.of(securityOptionsHint("apparmor=unconfined"))
        : Optional.empty();
  }

  private static Hint securityOptionsHint(String engineOption) {
    return Hint.snippet(
        "start the container with these options",
        List.of("--security-opt seccomp=unconfined --security-opt " + engineOption));
  }

  private boolean isInstalled(String program) {
    return Stream.of(Sandbox.TRUSTED_PATH.split(":"))
        .anyMatch(
            folder -> Files.exists(fileSystemRoot.resolve(folder.substring(1)).resolve(program)));
  }

  private boolean isBlockedBy(Sysctl sysctl) {
    return hasLine("proc/sys/" + sysctl.name().replace('.', '/'), sysctl.blockingValue());
  }

  private boolean hasLine(String file, String regex) {
    // Use a buffer to get the whole value in one read() call. For a numeric sysctl, the kernel
    // returns nothing on a second call.
    try (BufferedReader reader = Files.newBufferedReader(fileSystemRoot.resolve(file))) {
      return reader.lines().anyMatch(line -> line.matches(regex));
    } catch (IOException | UncheckedIOException _) {
      return false; // This kernel does not have the file.
    }
  }
}
