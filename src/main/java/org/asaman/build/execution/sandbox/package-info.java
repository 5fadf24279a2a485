/// Runs builds on this machine, isolated by bubblewrap, `unshare` or Landlock. This package selects
/// a working sandbox, sets up its mounts, enforces resource limits and collects the output files.
/// It also identifies the installed compilers and libraries.
///
/// Start at [LocalActionExecutor].
///
/// Every [Sandbox] runs as an ordinary user, even if root started asaman ([SandboxLauncher]).
/// asaman reads a build's output as untrusted input, and uses it only after every process of the
/// sandbox has ended.
///
/// In a sandbox with mounts ([BubblewrapSandbox], [UnshareSandbox]), a build cannot write to the
/// host. Its files are in memory, with a size limit. Its output comes back as a tar archive through
/// a pipe ([SandboxOutputReader]).
///
/// [LandlockSandbox] and `--sandbox none` have no mounts. There, a build runs in a
/// [HostBuildDirectory] with copies of its inputs.
///
/// The Landlock sandbox has a supervisor process, which watches the build. The supervisor is a
/// separate Python program, because it must fork, and must outlive a killed asaman in order to stop
/// the build. Its scripts are in the resource directory `engine/exec`:
///
/// - `confine.py` starts the build, and `kernel.py` wraps the system calls.
/// - `restrictions.py` and `supervisor.py` limit what the build may do on the machine.
/// - `view.py` hides host paths from the build, so that it sees the same paths as under bubblewrap.
/// - If asaman is killed, `keeper.py` ends the build's processes, and `leftovers.py` removes its
///   files.
/// - `emulated_root.py` traces a hermetic build and rewrites its paths ([LandlockRootfsSandbox]).
/// - In the build's Python, `stand_ins.py` emulates `/etc/passwd` and `/dev/shm`, and `listings.py`
///   lists directories in a fixed order.
package org.asaman.build.execution.sandbox;
