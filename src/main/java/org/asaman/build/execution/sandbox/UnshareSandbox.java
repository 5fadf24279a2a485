package org.asaman.build.execution.sandbox;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.asaman.build.execution.sandbox.SandboxSpec.BindMount;
import org.asaman.formats.problem.ShellQuoter;

/// A sandbox that uses `unshare` and `mount` from util-linux, which every Linux system has.
///
/// A shell script starts in new namespaces, creates the mounts, calls `pivot_root` and runs the
/// build. The script keeps running as PID 1, and the build cannot tamper with it. When the script
/// exits, the kernel kills all remaining processes.
///
/// @param trustsSystem true if the script may run programs from the build's root file system; false
///   to run only the host's programs
record UnshareSandbox(SandboxLimits limits, ProcfsMountMode procMount, boolean trustsSystem)
    implements Sandbox {
  /// The mount point for the build's root directory. `/dev/pts` was chosen only because it has no
  /// other mount points below it.
  private static final String CHROOT_DIRECTORY = "/dev/pts";

  @Override
  public String name() {
    return procMount == ProcfsMountMode.HOST ? "unshare, host /proc" : "unshare";
  }

  @Override
  public Sandbox forHermeticRootfs() {
    return new UnshareSandbox(limits, procMount, /* trustsSystem= */ false);
  }

  /// Installs the seccomp filter in asaman's own process, because `unshare` cannot apply one to the
  /// build alone.
  @Override
  public void prepare() {
    SeccompFilter.installInCurrentProcess();
  }

  @Override
  public List<String> commandLine(
      SandboxSystemMounts systemMounts,
      SandboxSpec spec,
      Path scratch,
      UnaryOperator<Path> toAccessiblePath) {
    List<String> command = new ArrayList<>(List.of("unshare", "--user", "--map-root-user"));
    command.addAll(List.of("--mount", "--pid", "--ipc", "--uts", "--cgroup"));
    if (!spec.settings().hasNetwork()) {
      command.add("--net");
    }
    command.addAll(List.of("--fork", "--kill-child=KILL", "--", "sh", "-c"));
    command.add(setupScript(systemMounts, spec, scratch, toAccessiblePath));
    return command;
  }

  private String setupScript(
      SandboxSystemMounts systemMounts,
      SandboxSpec spec,
      Path scratch,
      UnaryOperator<Path> toAccessiblePath) {
    return "R=%s W=%s N=%s\n"
            .formatted(
                quote(scratch.toString()),
                quote(spec.workingDirectory()),
                quote(spec.settings().hostName()))
        + "set -eu\nexec %d<&-\n".formatted(SandboxLauncher.SECCOMP_FD)
        + (trustsSystem ? "" : outerRootScript(toAccessiblePath))
        + createRootScript()
        + systemMountsScript(systemMounts, toAccessiblePath)
        + (procMount == ProcfsMountMode.HOST
            ? "mount --rbind /proc \"$R/proc\"\n"
            : "mount -t proc proc \"$R/proc\"\n")
        + (Files.exists(PROC_KEYS) ? "mount --bind /dev/null \"$R\"" + PROC_KEYS + "\n" : "")
        + "mkdir -p \"$R$W\"; chmod 0777 \"$R$W\"\n"
        + bindMountsScript(spec.inputBinds(), toAccessiblePath)
        + pivotRootScript()
        + "exec sh -c '\"$@\"; exit' sh "
        + quote(chrootCommand(spec))
        + "\n";
  }

  /// Returns a shell script that mounts the host's system directories. The rest of the sandbox
  /// setup must run its programs from these directories, because the build's root file system is
  /// untrusted.
  ///
  /// The script sets the shell variable `R` to the directory that will become the build's `/`.
  private static String outerRootScript(UnaryOperator<Path> toAccessiblePath) {
    return "mount -t tmpfs -o mode=0755 tmpfs \"$R\"\n"
        + systemMountsScript(SandboxSystemMounts.forHost(List.of()), toAccessiblePath)
        + "mkdir -p \"$R/proc\" \"$R/tmp\" \"$R%1$s\"\nR=$R%1$s\n".formatted(CHROOT_DIRECTORY);
  }

  private static String systemMountsScript(
      SandboxSystemMounts systemMounts, UnaryOperator<Path> toAccessiblePath) {
    StringBuilder script = new StringBuilder("mkdir -p \"$R\"");
    systemMounts
        .parentDirectories()
        .forEach(parent -> script.append(" \"$R\"").append(quote(parent)));
    script.append('\n');
    systemMounts
        .symlinks()
        .forEach((link, target) ->
            script.append("ln -s -- " + quote(target) + " \"$R\"" + quote(link) + "\n"));
    return script + bindMountsScript(systemMounts.binds(), toAccessiblePath);
  }

  private List<String> chrootCommand(SandboxSpec spec) {
    String uid = "" + spec.settings().uid();
    List<String> command =
        new ArrayList<>(List.of("setsid", "--wait", "setpriv", "--no-new-privs", "--"));
    command.addAll(List.of("unshare", "--user", "--map-user=" + uid, "--map-group=" + uid));
    command.addAll(List.of("--root=" + CHROOT_DIRECTORY, "--wd=" + spec.workingDirectory(), "--"));
    command.addAll(spec.innerCommand(limits));
    return command;
  }

  /// Returns a script that creates the bind mounts recursively, including their submounts.
  private static String bindMountsScript(
      List<BindMount> binds, UnaryOperator<Path> toAccessiblePath) {
    StringBuilder mkdirCommand = new StringBuilder("mkdir -p");
    StringBuilder mountCommands = new StringBuilder();
    for (BindMount bind : binds) {
      String target = "\"$R\"" + quote(bind.target());
      boolean isDirectory = Files.isDirectory(bind.source());
      Path parent = Objects.requireNonNull(Path.of(bind.target()).getParent());
      mkdirCommand.append(" \"$R\"").append(quote(isDirectory ? bind.target() : parent.toString()));
      mountCommands.append(isDirectory ? "" : "[ -e %1$s ] || : > %1$s\n".formatted(target));
      String source = quote(toAccessiblePath.apply(bind.source()).toString());
      mountCommands.append("mount --rbind " + source + " " + target + "\n");
    }
    return binds.isEmpty() ? "" : mkdirCommand + "\n" + mountCommands;
  }

  /// Returns a script that creates the sandbox's root directory, with `/dev` and `/tmp`.
  private String createRootScript() {
    return """
    mount -t tmpfs -o mode=0755 tmpfs "$R"
    mkdir "$R/dev" "$R/proc" "$R/tmp"
    mount -t tmpfs -o mode=0755,nosuid tmpfs "$R/dev"
    for d in null zero full random urandom; do : > "$R/dev/$d"; mount --bind "/dev/$d" "$R/dev/$d"; done
    mkdir "$R/dev/pts"
    mount -t devpts -o newinstance,ptmxmode=0666,mode=0620 devpts "$R/dev/pts"
    ln -s pts/ptmx "$R/dev/ptmx"
    mkdir "$R/dev/shm"
    mount -t tmpfs -o mode=1777,nosuid,nodev,size=%d tmpfs "$R/dev/shm"
    ln -s /proc/self/fd "$R/dev/fd"
    ln -s /proc/self/fd/0 "$R/dev/stdin"
    ln -s /proc/self/fd/1 "$R/dev/stdout"
    ln -s /proc/self/fd/2 "$R/dev/stderr"
    mount -t tmpfs -o mode=1777,nosuid,nodev,size=%d tmpfs "$R/tmp"
    """
        .formatted(limits.sharedMemoryBytes(), limits.totalFileBytes());
  }

  /// Returns the shell script that finishes the sandbox setup.
  ///
  /// The script first sets the sandbox's hostname by writing to `/proc`. That works only for the
  /// machine's real root user, so the `hostname` command is the fallback.
  ///
  /// The script then unmounts the host's file system and prepares a chroot. Linux forbids new user
  /// namespaces inside a chroot, so the build cannot use one to gain mount and network privileges.
  ///
  /// Finally, the script makes every mount read-only, except `/tmp` and `/dev/*`. Each mount keeps
  /// its other options, because removing them requires privileges. The script fails if an
  /// accessible mount cannot be made read-only.
  private String pivotRootScript() {
    return """
    (echo "$N" > /proc/sys/kernel/hostname) 2>/dev/null || hostname "$N"
    %2$s
    pivot_root . tmp
    chroot tmp umount -l /
    %3$s
    while read -r _ _ _ _ point options _; do
      case $point in
        *\\\\*) point=$(printf "$(printf %%s "$point" | sed 's/%%/%%%%/g')x"); point=${point%%x} ;;
      esac
      case $point in
        %1$s/tmp|%1$s/dev/*) ;;
        %1$s*) mount -o "remount,bind,nosuid,ro${options#r?}" "$point" || if mountpoint -q "$point"; then exit 1; fi ;;
      esac
    done < /proc/self/mountinfo
    """
        .formatted(
            CHROOT_DIRECTORY,
            trustsSystem ? "cd \"$R\"" : "cd \"$R/../..\"; mount --rbind \"$R/proc\" proc",
            trustsSystem ? "mount --rbind / " + CHROOT_DIRECTORY : "");
  }

  static String quote(List<String> arguments) {
    return arguments.stream().map(UnshareSandbox::quote).collect(Collectors.joining(" "));
  }

  static String quote(String argument) {
    return ShellQuoter.singleQuote(argument);
  }
}
