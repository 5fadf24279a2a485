package org.asaman.engine.execution.sandbox;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.asaman.engine.execution.sandbox.SandboxSpec.Bind;

/// The sandbox made by bubblewrap.
///
/// Started with `--as-pid-1`, bubblewrap ends only when the kernel has ended everything inside.
record BubblewrapSandbox(Path program, SandboxLimits limits, ProcMount proc) implements Sandbox {

  @Override
  public String form() {
    return proc == ProcMount.HOST ? "bwrap, host /proc" : "bwrap";
  }

  @Override
  public List<String> commandLine(
      HostMounts system, SandboxSpec box, Path scratch, UnaryOperator<Path> reached) {
    String uid = "" + box.conditions().uid();
    List<String> line =
        new ArrayList<>(List.of(program.toString(), "--die-with-parent", "--new-session"));
    line.addAll(List.of("--unshare-user", "--uid", uid, "--gid", uid));
    line.addAll(List.of("--unshare-pid", "--as-pid-1", "--unshare-ipc", "--unshare-uts"));
    line.add("--unshare-cgroup-try");
    if (!box.conditions().network()) {
      line.add("--unshare-net");
    }
    line.addAll(List.of("--seccomp", "" + UnprivilegedSandbox.FILTER));
    line.addAll(List.of("--hostname", box.conditions().hostName()));
    line.addAll(List.of("--clearenv", "--setenv", "PATH", TRUSTED_PATH));
    line.addAll(List.of("--dev", "/dev", "--remount-ro", "/dev"));
    line.addAll(List.of("--perms", "1777", "--size", "" + limits.sharedMemory()));
    line.addAll(List.of("--tmpfs", "/dev/shm", "--perms", "1777"));
    line.addAll(List.of("--size", "" + limits.files(), "--tmpfs", "/tmp"));
    system.parents().forEach(parent -> line.addAll(List.of("--dir", parent)));
    system.binds().forEach(bind -> line.addAll(bind(bind, reached)));
    system.symlinks().forEach((link, target) -> line.addAll(List.of("--symlink", target, link)));
    line.addAll(
        proc == ProcMount.HOST
            ? List.of("--ro-bind", "/proc", "/proc")
            : List.of("--proc", "/proc"));
    if (Files.exists(KEYS)) {
      line.addAll(List.of("--ro-bind", "/dev/null", KEYS.toString()));
    }
    line.addAll(List.of("--remount-ro", "/proc"));
    line.addAll(List.of("--perms", "0777", "--dir", box.workingDirectory()));
    box.binds().forEach(bind -> line.addAll(bind(bind, reached)));
    line.addAll(List.of("--chdir", box.workingDirectory(), "--remount-ro", "/", "--"));
    line.addAll(box.words(limits));
    return line;
  }

  private static List<String> bind(Bind bind, UnaryOperator<Path> reached) {
    return List.of("--ro-bind", reached.apply(bind.source()).toString(), bind.target());
  }
}
