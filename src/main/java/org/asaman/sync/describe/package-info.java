/// Describes how existing wheels were built, for commands such as `asaman affected`.
///
/// Start at [BuildInventory], or at [ProjectStatus] for `asaman status`. [PendingWorkFinder] lists
/// every reason for which that command exits with 1.
package org.asaman.sync.describe;
