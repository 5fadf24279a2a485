package org.asaman.build.execution.sandbox;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// A way to isolate a command without root privileges: bubblewrap, `unshare` or Landlock.
interface Sandbox {
  /// The PATH for the programs that set up a sandbox. It has only system directories, which no
  /// build can write to.
  String TRUSTED_PATH = "/usr/sbin:/usr/bin:/sbin:/bin";

  /// The kernel's list of the host user's keyring keys, which sandboxes must hide.
  Path PROC_KEYS = Path.of("/proc/keys");

  /// Returns the name of this sandbox as it appears in build records.
  String name();

  /// Returns true if this sandbox supports or emulates bind mounts. Without mounts, the build runs
  /// in a directory on the host, which the caller must create.
  default boolean hasMounts() {
    return true;
  }

  /// Returns the directory on the host that a build sees as `/`, if this sandbox emulates mounts.
  ///
  /// @param scratch the directory that was passed to [#commandLine]
  default Optional<Path> emulatedRoot(Path scratch) {
    return Optional.empty();
  }

  /// Returns true if this sandbox uses unprivileged Linux namespaces. Landlock does not.
  default boolean hasNamespaces() {
    return true;
  }

  /// Returns a variant of this sandbox for `--hermetic` builds. These builds run in a root file
  /// system made of untrusted conda packages. The variant must not run any program from those
  /// packages during sandbox setup.
  default Sandbox forHermeticRootfs() {
    return this;
  }

  /// Returns true if this sandbox relies on the build's root file system being trustworthy. For
  /// example, a sandbox might run that file system's `mount` program during setup. Such a sandbox
  /// must not be used with an untrusted container image.
  default boolean trustsSystem() {
    return !hasMounts();
  }

  /// Performs one-time setup. Call this before launching the first command in this sandbox.
  default void prepare() {}

  /// Returns the command line that launches a program in this sandbox.
  ///
  /// The returned command must:
  /// - apply the seccomp filter from the file descriptor [SandboxLauncher#SECCOMP_FD], unless
  ///   [#prepare] has already installed a filter
  /// - wait for all sandboxed processes to end before it exits, unless it is killed
  ///
  /// @param scratch an empty temporary directory on the host
  /// @param toAccessiblePath maps a host path to one that the sandbox's unprivileged user can open
  List<String> commandLine(
      SandboxSystemMounts systemMounts,
      SandboxSpec spec,
      Path scratch,
      UnaryOperator<Path> toAccessiblePath);
}
