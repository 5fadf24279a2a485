package org.asaman.engine.execution.sandbox;

import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;

/// A way for an ordinary user to start a command in a [SandboxSpec].
interface Sandbox {
  /// Where the programs are that make a sandbox: system folders, which no build can write.
  String TRUSTED_PATH = "/usr/sbin:/usr/bin:/sbin:/bin";

  /// Where the kernel lists the keys of the user outside.
  Path KEYS = Path.of("/proc/keys");

  /// How the record names this form.
  String form();

  /// Whether it can show files at other paths. If not, the box's working directory must be a folder
  /// of this machine.
  default boolean hasMounts() {
    return true;
  }

  /// Whether an ordinary user makes it in new namespaces.
  default boolean hasNamespaces() {
    return true;
  }

  /// The form of it that shows pinned packages as the whole system, and trusts none of them.
  default Sandbox forPinnedRoot() {
    return this;
  }

  /// Whether the last steps that close the box are made by programs of the system in it. Then that
  /// system must be this machine's.
  default boolean trustsSystem() {
    return !hasMounts();
  }

  /// Does what this process must do before it starts a first box.
  default void prepare() {}

  /// The command line that starts the box.
  ///
  /// The program that it starts ends after everything in the box has ended, unless it is killed
  /// itself. It puts the filter of system calls that is open as [UnprivilegedSandbox#FILTER] on the build.
  ///
  /// @param system what the box shows beside its working directory
  /// @param scratch an empty folder of this box on the host
  /// @param reached where the user reaches a file or folder of the host
  List<String> commandLine(HostMounts system, SandboxSpec box, Path scratch, UnaryOperator<Path> reached);
}
