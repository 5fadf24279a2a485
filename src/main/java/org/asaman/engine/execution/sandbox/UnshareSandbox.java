package org.asaman.engine.execution.sandbox;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.asaman.engine.execution.sandbox.SandboxSpec.BindMount;
import org.asaman.formats.requirements.ShellTokenizer;

/// A sandbox that uses `unshare` and `mount` from util-linux, which every Linux system has.
///
/// A shell in new namespaces mounts the sandbox's files under a scratch directory, pivots into it
/// and starts the command. The shell remains PID 1, out of the command's reach, and all other
/// processes die with it.
///
/// @param trustsSystem if false, the shell keeps using the host's programs, and only the build sees
///   the rootfs
record UnshareSandbox(SandboxLimits limits, ProcMount procMount, boolean trustsSystem)
    implements Sandbox {
  /// The mount point of the build's root directory. This path is used because nothing else is
  /// mounted below it.
  private static final String CHROOT_DIRECTORY = "/dev/pts";

  @Override
  public String name() {
    return procMount == ProcMount.HOST ? "unshare, host /proc" : "unshare";
  }

  @Override
  public Sandbox forPinnedRootfs() {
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
      HostMounts hostMounts, SandboxSpec spec, Path scratch, UnaryOperator<Path> toAccessiblePath) {
    List<String> command = new ArrayList<>(List.of("unshare", "--user", "--map-root-user"));
    command.addAll(List.of("--mount", "--pid", "--ipc", "--uts", "--cgroup"));
    if (!spec.properties().hasNetwork()) {
      command.add("--net");
    }
    command.addAll(List.of("--fork", "--kill-child=KILL", "--", "sh", "-c"));
    command.add(setupScript(hostMounts, spec, scratch, toAccessiblePath));
    return command;
  }

  private String setupScript(
      HostMounts hostMounts, SandboxSpec spec, Path scratch, UnaryOperator<Path> toAccessiblePath) {
    return "R=%s W=%s N=%s\n"
            .formatted(
                quote(scratch.toString()),
                quote(spec.workingDirectory()),
                quote(spec.properties().hostName()))
        + "set -eu\nexec %d<&-\n".formatted(SandboxLauncher.SECCOMP_FD)
        + (trustsSystem ? "" : outerRootScript(toAccessiblePath))
        + createRootScript()
        + systemMountsScript(hostMounts, toAccessiblePath)
        + (procMount == ProcMount.HOST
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

  /// Returns a script that mounts the host's programs for the setup shell, and then points `$R` at
  /// the build's root directory.
  private static String outerRootScript(UnaryOperator<Path> toAccessiblePath) {
    return "mount -t tmpfs -o mode=0755 tmpfs \"$R\"\n"
        + systemMountsScript(HostMounts.forHost(List.of()), toAccessiblePath)
        + "mkdir -p \"$R/proc\" \"$R/tmp\" \"$R%1$s\"\nR=$R%1$s\n".formatted(CHROOT_DIRECTORY);
  }

  private static String systemMountsScript(
      HostMounts hostMounts, UnaryOperator<Path> toAccessiblePath) {
    StringBuilder script = new StringBuilder("mkdir -p \"$R\"");
    hostMounts
        .parentDirectories()
        .forEach(parent -> script.append(" \"$R\"").append(quote(parent)));
    script.append('\n');
    hostMounts
        .symlinks()
        .forEach((link, target) ->
            script.append("ln -s -- " + quote(target) + " \"$R\"" + quote(link) + "\n"));
    return script + bindMountsScript(hostMounts.binds(), toAccessiblePath);
  }

  private List<String> chrootCommand(SandboxSpec spec) {
    String uid = "" + spec.properties().uid();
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

  /// Returns a script that detaches the host's file system, and prepares [#CHROOT_DIRECTORY] as the
  /// build's root.
  ///
  /// The build runs in a chroot because the kernel denies new user namespaces to chrooted
  /// processes. It therefore cannot gain the capabilities to mount or to configure a network.
  ///
  /// Every mount in the chroot, including submounts, becomes read-only except for `/tmp` and those
  /// under `/dev`. A remount repeats the existing options, which an unprivileged user may not drop.
  /// It may fail only for a mount that is hidden by another, and so unreachable.
  ///
  /// The script falls back to `hostname` because only the host's root can write
  /// `/proc/sys/kernel/hostname`, even in a namespace.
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
    return ShellTokenizer.singleQuote(argument);
  }
}
