package org.asaman.engine.execution.sandbox;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.asaman.engine.execution.sandbox.SandboxSpec.Bind;
import org.asaman.formats.requirements.ShellTokenizer;

/// The sandbox made by `unshare` and `mount` of util-linux, which every Linux system has.
///
/// A shell in new namespaces mounts the box below `scratch`, makes it the root and starts the
/// command. It stays as process 1, out of the command's reach, and all ends with it.
///
/// @param trustsSystem if not, the shell keeps this machine's programs, and only the build sees the
///   system of the box
record UnshareSandbox(SandboxLimits limits, ProcMount proc, boolean trustsSystem) implements Sandbox {
  /// Nothing else is mounted below it.
  private static final String VIEW = "/dev/pts";

  @Override
  public String form() {
    return proc == ProcMount.HOST ? "unshare, host /proc" : "unshare";
  }

  @Override
  public Sandbox forPinnedRoot() {
    return new UnshareSandbox(limits, proc, /* trustsSystem= */ false);
  }

  /// It cannot put a filter of system calls on the build alone.
  @Override
  public void prepare() {
    SeccompFilter.giveUp();
  }

  @Override
  public List<String> commandLine(
      HostMounts system, SandboxSpec box, Path scratch, UnaryOperator<Path> reached) {
    List<String> line = new ArrayList<>(List.of("unshare", "--user", "--map-root-user"));
    line.addAll(List.of("--mount", "--pid", "--ipc", "--uts", "--cgroup"));
    if (!box.conditions().network()) {
      line.add("--net");
    }
    line.addAll(List.of("--fork", "--kill-child=KILL", "--", "sh", "-c"));
    line.add(script(system, box, scratch, reached));
    return line;
  }

  private String script(HostMounts system, SandboxSpec box, Path scratch, UnaryOperator<Path> reached) {
    return "R=%s W=%s N=%s\n"
            .formatted(
                quote(scratch.toString()),
                quote(box.workingDirectory()),
                quote(box.conditions().hostName()))
        + "set -eu\nexec %d<&-\n".formatted(UnprivilegedSandbox.FILTER)
        + (trustsSystem ? "" : around(reached))
        + begin()
        + show(system, reached)
        + (proc == ProcMount.HOST
            ? "mount --rbind /proc \"$R/proc\"\n"
            : "mount -t proc proc \"$R/proc\"\n")
        + (Files.exists(KEYS) ? "mount --bind /dev/null \"$R\"" + KEYS + "\n" : "")
        + "mkdir -p \"$R$W\"; chmod 0777 \"$R$W\"\n"
        + bind(box.binds(), reached)
        + enter()
        + "exec sh -c '\"$@\"; exit' sh "
        + quote(words(box))
        + "\n";
  }

  /// Mounts this machine's programs, and moves on to the place of the build's view.
  private static String around(UnaryOperator<Path> reached) {
    return "mount -t tmpfs -o mode=0755 tmpfs \"$R\"\n"
        + show(HostMounts.of(List.of()), reached)
        + "mkdir -p \"$R/proc\" \"$R/tmp\" \"$R%1$s\"\nR=$R%1$s\n".formatted(VIEW);
  }

  private static String show(HostMounts system, UnaryOperator<Path> reached) {
    StringBuilder links = new StringBuilder("mkdir -p \"$R\"");
    system.parents().forEach(parent -> links.append(" \"$R\"").append(quote(parent)));
    links.append('\n');
    system
        .symlinks()
        .forEach((link, target) ->
            links.append("ln -s -- " + quote(target) + " \"$R\"" + quote(link) + "\n"));
    return links + bind(system.binds(), reached);
  }

  private List<String> words(SandboxSpec box) {
    String uid = "" + box.conditions().uid();
    List<String> words =
        new ArrayList<>(List.of("setsid", "--wait", "setpriv", "--no-new-privs", "--"));
    words.addAll(List.of("unshare", "--user", "--map-user=" + uid, "--map-group=" + uid));
    words.addAll(List.of("--root=" + VIEW, "--wd=" + box.workingDirectory(), "--"));
    words.addAll(box.words(limits));
    return words;
  }

  /// Binds with all that is mounted below them.
  private static String bind(List<Bind> binds, UnaryOperator<Path> reached) {
    StringBuilder folders = new StringBuilder("mkdir -p");
    StringBuilder steps = new StringBuilder();
    for (Bind bind : binds) {
      String target = "\"$R\"" + quote(bind.target());
      boolean folder = Files.isDirectory(bind.source());
      Path parent = Objects.requireNonNull(Path.of(bind.target()).getParent());
      folders.append(" \"$R\"").append(quote(folder ? bind.target() : parent.toString()));
      steps.append(folder ? "" : "[ -e %1$s ] || : > %1$s\n".formatted(target));
      String source = quote(reached.apply(bind.source()).toString());
      steps.append("mount --rbind " + source + " " + target + "\n");
    }
    return binds.isEmpty() ? "" : folders + "\n" + steps;
  }

  /// Makes the root of the box, with devices.
  private String begin() {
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
        .formatted(limits.sharedMemory(), limits.files());
  }

  /// Leaves the host's files for a second view of the mounts, which is the build's root.
  ///
  /// The kernel's file takes a host's name from the host's root alone, also in a namespace.
  /// Whoever's root is not that of its mount namespace gets no user namespace from the kernel, and
  /// so no rights to mount or to configure a network. In the view all is read-only that is not to
  /// be written, whatever brought it along, with the options that it has and an ordinary user may
  /// not drop; a mount that others hide has no path.
  private String enter() {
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
            VIEW,
            trustsSystem ? "cd \"$R\"" : "cd \"$R/../..\"; mount --rbind \"$R/proc\" proc",
            trustsSystem ? "mount --rbind / " + VIEW : "");
  }

  static String quote(List<String> words) {
    return words.stream().map(UnshareSandbox::quote).collect(Collectors.joining(" "));
  }

  static String quote(String word) {
    return ShellTokenizer.singleQuote(word);
  }
}
