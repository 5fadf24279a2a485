/// Describes how existing wheels were built, for commands such as `asaman affected`.
///
/// Start at [BuildInventory].
package org.asaman.sync.describe;
