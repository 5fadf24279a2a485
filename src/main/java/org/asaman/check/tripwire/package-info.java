/// Stops an update that newly starts a process or opens a connection on import, or that newly runs
/// code that it decodes. The analysis is static, so a careful attacker can evade it.
///
/// Start at [Tripwire], which compares two releases. [ReleaseBehavior] is what one release does. To
/// find that out, [ImportSimulator] walks the syntax trees of the [PackageModule]s, and tracks the
/// [PossibleValues] of each variable. [WatchedApi] lists the functions that matter.
package org.asaman.check.tripwire;
