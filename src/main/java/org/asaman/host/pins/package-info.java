/// The values that pin a build's tools, compilers and crates. Build locks, build records and
/// recipes share them.
///
/// Start at [PinnedToolchain].
package org.asaman.host.pins;
