package org.asaman.engine.execution.sandbox;

import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;

/// An isolation mechanism with which an unprivileged user can run the command of a [SandboxSpec].
interface Sandbox {
  /// The PATH for the programs that set up a sandbox. It has only system directories, which no
  /// build can write to.
  String TRUSTED_PATH = "/usr/sbin:/usr/bin:/sbin:/bin";

  /// The kernel's list of the host user's keyring keys, which sandboxes must hide.
  Path PROC_KEYS = Path.of("/proc/keys");

  /// Returns the name of this sandbox as it appears in build records.
  String name();

  /// Returns true if this sandbox can mount files at other paths. Otherwise the working directory
  /// must be a real directory on the host.
  default boolean hasMounts() {
    return true;
  }

  /// Returns true if this sandbox uses Linux namespaces, created by an unprivileged user.
  default boolean hasNamespaces() {
    return true;
  }

  /// Returns the variant of this sandbox that uses pinned packages as its rootfs, without trusting
  /// any of them.
  default Sandbox forPinnedRootfs() {
    return this;
  }

  /// Returns true if the last isolation steps are run by programs of the system inside the sandbox.
  /// That system must then be the host's, and not an untrusted rootfs.
  default boolean trustsSystem() {
    return !hasMounts();
  }

  /// Performs the setup that this process needs before it launches the first sandbox.
  default void prepare() {}

  /// Returns the command line that runs `spec` in this sandbox.
  ///
  /// Unless it is killed, the launched process exits only after every process in the sandbox has
  /// ended. It applies the seccomp filter from file descriptor [SandboxLauncher#SECCOMP_FD] to the
  /// build.
  ///
  /// @param hostMounts the files to make visible besides the working directory
  /// @param scratch an empty host directory for this launch
  /// @param toAccessiblePath maps a host path to one at which the unprivileged user can access the
  ///   same file
  List<String> commandLine(
      HostMounts hostMounts, SandboxSpec spec, Path scratch, UnaryOperator<Path> toAccessiblePath);
}
