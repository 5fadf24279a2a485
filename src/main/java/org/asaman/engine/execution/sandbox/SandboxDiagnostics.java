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

/// Finds what keeps a machine from making sandboxes, and how to change that.
///
/// @param top the top of the machine's file system
record SandboxDiagnostics(Path top, Map<String, String> environment) {
  private record Setting(String name, String forbids, String allows) {}

  private static final List<Setting> SETTINGS =
      List.of(
          new Setting("kernel.apparmor_restrict_unprivileged_userns", "1", "0"),
          new Setting("kernel.unprivileged_userns_clone", "0", "1"),
          new Setting("user.max_user_namespaces", "0", "15000"));

  private static final List<String> PROGRAMS =
      List.of("setsid", "setpriv", "prlimit", "unshare", "tar");

  String remedy() {
    if (!PROGRAMS.stream().allMatch(this::isInstalled)) {
      return "install util-linux and tar";
    }
    String settings =
        SETTINGS.stream()
            .filter(this::forbids)
            .map(setting -> setting.name() + "=" + setting.allows())
            .collect(Collectors.joining(" "));
    if (settings.isEmpty()) {
      return container()
          .orElse("allow user namespaces for ordinary users, and install bubblewrap 0.7 or later");
    }
    String sysctl = "run sudo sysctl -w " + settings;
    return container().map(start -> sysctl + " on the host and " + start).orElse(sysctl);
  }

  private Optional<String> container() {
    if (environment.containsKey("KUBERNETES_SERVICE_HOST")) {
      return Optional.of(
          "set seccompProfile and appArmorProfile to Unconfined in the pod's securityContext");
    }
    String start = "start the container with --security-opt seccomp=unconfined --security-opt ";
    if (Files.exists(top.resolve("run/.containerenv"))) {
      return Optional.of(start + "unmask=ALL");
    }
    return Files.exists(top.resolve(".dockerenv"))
        ? Optional.of(start + "apparmor=unconfined")
        : Optional.empty();
  }

  private boolean isInstalled(String program) {
    return Stream.of(Sandbox.TRUSTED_PATH.split(":"))
        .anyMatch(folder -> Files.exists(top.resolve(folder.substring(1)).resolve(program)));
  }

  private boolean forbids(Setting setting) {
    Path file = top.resolve("proc/sys").resolve(setting.name().replace('.', '/'));
    // The kernel gives a number only to the first read, so that one must be large enough.
    try (BufferedReader value = Files.newBufferedReader(file)) {
      return setting.forbids().equals(value.readLine());
    } catch (IOException _) {
      return false; // this kernel has no such setting
    }
  }
}
