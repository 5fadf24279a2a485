package org.asaman.build.execution.sandbox;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.asaman.build.execution.sandbox.SandboxSpec.BindMount;

/// A sandbox that uses bubblewrap (`bwrap`).
///
/// With `--as-pid-1`, bubblewrap exits only after the kernel has killed every process in the
/// sandbox. So a build cannot leave processes running.
record BubblewrapSandbox(Path executable, SandboxLimits limits, ProcfsMountMode procMount)
    implements Sandbox {

  @Override
  public String name() {
    return procMount == ProcfsMountMode.HOST ? "bwrap, host /proc" : "bwrap";
  }

  @Override
  public List<String> commandLine(
      SandboxSystemMounts systemMounts,
      SandboxSpec spec,
      Path scratch,
      UnaryOperator<Path> toAccessiblePath) {
    String uid = "" + spec.settings().uid();
    List<String> command =
        new ArrayList<>(List.of(executable.toString(), "--die-with-parent", "--new-session"));
    command.addAll(List.of("--unshare-user", "--uid", uid, "--gid", uid));
    command.addAll(List.of("--unshare-pid", "--as-pid-1", "--unshare-ipc", "--unshare-uts"));
    command.add("--unshare-cgroup-try");
    if (!spec.settings().hasNetwork()) {
      command.add("--unshare-net");
    }
    command.addAll(List.of("--seccomp", "" + SandboxLauncher.SECCOMP_FD));
    command.addAll(List.of("--hostname", spec.settings().hostName()));
    command.addAll(List.of("--clearenv", "--setenv", "PATH", TRUSTED_PATH));
    command.addAll(List.of("--dev", "/dev", "--remount-ro", "/dev"));
    command.addAll(List.of("--perms", "1777", "--size", "" + limits.sharedMemoryBytes()));
    command.addAll(List.of("--tmpfs", "/dev/shm", "--perms", "1777"));
    command.addAll(List.of("--size", "" + limits.totalFileBytes(), "--tmpfs", "/tmp"));
    systemMounts.parentDirectories().forEach(parent -> command.addAll(List.of("--dir", parent)));
    systemMounts.binds().forEach(bind -> command.addAll(bindArguments(bind, toAccessiblePath)));
    systemMounts
        .symlinks()
        .forEach((link, target) -> command.addAll(List.of("--symlink", target, link)));
    command.addAll(
        procMount == ProcfsMountMode.HOST
            ? List.of("--ro-bind", "/proc", "/proc")
            : List.of("--proc", "/proc"));
    if (Files.exists(PROC_KEYS)) {
      command.addAll(List.of("--ro-bind", "/dev/null", PROC_KEYS.toString()));
    }
    command.addAll(List.of("--remount-ro", "/proc"));
    command.addAll(List.of("--perms", "0777", "--dir", spec.workingDirectory()));
    spec.inputBinds().forEach(bind -> command.addAll(bindArguments(bind, toAccessiblePath)));
    command.addAll(List.of("--chdir", spec.workingDirectory(), "--remount-ro", "/", "--"));
    command.addAll(spec.innerCommand(limits));
    return command;
  }

  private static List<String> bindArguments(BindMount bind, UnaryOperator<Path> toAccessiblePath) {
    return List.of("--ro-bind", toAccessiblePath.apply(bind.source()).toString(), bind.target());
  }
}
