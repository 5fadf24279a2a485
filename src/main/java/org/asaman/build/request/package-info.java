/// Describes what the user asks the build engine to do. Its records hold the input files and the
/// options for builds, indexes, toolchains, locks and remote servers.
///
/// Start at [BuildRequest].
package org.asaman.build.request;
