/// Reads and writes offline bundles. A bundle is a tar archive with a build lock and every file
/// that its builds need.
///
/// Start at [OfflineBundle].
package org.asaman.engine.lock.bundle;
