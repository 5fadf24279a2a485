/// Executes build actions on this machine, isolated by bubblewrap, `unshare` or Landlock. It
/// selects a working sandbox, mounts the host system or a rootfs, enforces resource limits and
/// collects the outputs. It also identifies the system's toolchain and libraries.
///
/// Start at [LocalExecutor].
package org.asaman.engine.execution.sandbox;
