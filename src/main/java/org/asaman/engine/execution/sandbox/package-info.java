/// Runs builds on this machine, isolated by bubblewrap, `unshare` or Landlock. This package selects
/// a working sandbox, sets up its mounts, enforces resource limits and collects the output files.
/// It also identifies the installed compilers and libraries.
///
/// Start at [LocalActionExecutor].
package org.asaman.engine.execution.sandbox;
