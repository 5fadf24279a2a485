/// Reads and writes build records, the `.build.json` files that list what a wheel was built from.
/// Records in the older format are upgraded when they are read.
///
/// Start at [BuildRecord].
package org.asaman.formats.buildrecord;
