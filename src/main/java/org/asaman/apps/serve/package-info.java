/// Runs `asaman serve`: a package index that verifies the wheels of an upstream index.
///
/// Start at [PackageIndexServer].
package org.asaman.apps.serve;
