package org.asaman.engine.execution.sandbox;

import java.nio.file.Path;
import java.util.List;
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

  /// Returns true if this sandbox supports bind mounts. If not, the caller must create the build's
  /// working directory on the host.
  default boolean hasMounts() {
    return true;
  }

  /// Returns true if this sandbox uses unprivileged Linux namespaces. Landlock does not.
  default boolean hasNamespaces() {
    return true;
  }

  /// Returns this sandbox, adapted for `--hermetic` builds. Their root file system consists of
  /// untrusted conda packages, so its programs must not be used to set up the sandbox.
  default Sandbox forHermeticRootfs() {
    return this;
  }

  /// Returns true if this sandbox is safe only with a trusted root file system, such as the host's.
  /// For example, a sandbox that runs `mount` from an untrusted container image would be unsafe.
  default boolean trustsSystem() {
    return !hasMounts();
  }

  /// Performs one-time setup. Call this before launching the first command in this sandbox.
  default void prepare() {}

  /// Returns the command line that runs `spec` in this sandbox.
  ///
  /// The command line must wait for every sandboxed process to end. It must also apply the seccomp
  /// filter, which it can read from [SandboxLauncher#SECCOMP_FD].
  ///
  /// @param scratch an empty host directory for this launch
  /// @param toAccessiblePath translates a host path, such as one under `/root`, into a path that
  ///   the sandbox's unprivileged user can open
  List<String> commandLine(
      SandboxSystemMounts systemMounts,
      SandboxSpec spec,
      Path scratch,
      UnaryOperator<Path> toAccessiblePath);
}
