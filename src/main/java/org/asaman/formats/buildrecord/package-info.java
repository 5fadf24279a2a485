/// Reads and writes build records, the `.build.json` files that list what a wheel was built from.
/// Records in the older format are upgraded when they are read.
///
/// Start at [BuildRecord].
///
/// A record has two halves. `inputs` lists what the wheel was built from, and is equal for two
/// independent builders. `run` says how this machine built it, such as in which sandbox.
package org.asaman.formats.buildrecord;
