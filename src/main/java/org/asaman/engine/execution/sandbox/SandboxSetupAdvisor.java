package org.asaman.engine.execution.sandbox;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;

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

  Hint suggestFix() {
    if (!REQUIRED_PROGRAMS.stream().allMatch(this::isInstalled)) {
      return Hint.of("install util-linux and tar");
    }
    String assignments =
        USER_NAMESPACE_SYSCTLS.stream()
            .filter(this::isBlockedBy)
            .map(sysctl -> sysctl.name() + "=" + sysctl.suggestedValue())
            .collect(Collectors.joining(" "));
    if (assignments.isEmpty()) {
      return Hint.of(
          containerHint()
              .orElse(
                  "allow user namespaces for ordinary users, and install bubblewrap 0.7 or later"));
    }
    String sysctlHint = "run sudo sysctl -w " + assignments;
    return Hint.of(
        containerHint().map(hint -> sysctlHint + " on the host and " + hint).orElse(sysctlHint));
  }

  private Optional<String> containerHint() {
    if (environment.containsKey("KUBERNETES_SERVICE_HOST")) {
      return Optional.of(
          "set seccompProfile and appArmorProfile to Unconfined in the pod's securityContext");
    }
    String hintPrefix =
        "start the container with --security-opt seccomp=unconfined --security-opt ";
    if (Files.exists(fileSystemRoot.resolve("run/.containerenv"))) {
      return Optional.of(hintPrefix + "unmask=ALL");
    }
    return Files.exists(fileSystemRoot.resolve(".dockerenv"))
        ? Optional.of(hintPrefix + "apparmor=unconfined")
        : Optional.empty();
  }

  private boolean isInstalled(String program) {
    return Stream.of(Sandbox.TRUSTED_PATH.split(":"))
        .anyMatch(
            folder -> Files.exists(fileSystemRoot.resolve(folder.substring(1)).resolve(program)));
  }

  private boolean isBlockedBy(Sysctl sysctl) {
    Path file = fileSystemRoot.resolve("proc/sys").resolve(sysctl.name().replace('.', '/'));
    // Use a buffer to get the whole value in one read() call. For a numeric sysctl, the kernel
    // returns nothing on a second call.
    try (BufferedReader reader = Files.newBufferedReader(file)) {
      return sysctl.blockingValue().equals(reader.readLine());
    } catch (IOException _) {
      return false; // This kernel does not have the sysctl.
    }
  }
}
