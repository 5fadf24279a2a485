/// Says what a sync has to do, for `asaman status`.
///
/// Start at [ProjectStatus]. [PendingWorkFinder] lists every reason for which that command exits
/// with 1.
package org.asaman.sync.describe;
