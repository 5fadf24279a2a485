/// Reads and writes offline bundles. A bundle is a tar archive with a build lock and every file
/// that its builds need.
///
/// Start at [OfflineBundle].
///
/// A bundle only supplies files, and decides nothing about a synced project. The work is spread
/// over these classes:
///
/// - `ProjectBundle` writes the bundle of a synced project, with the files that
///   `OfflineBundleDownloader` collects.
/// - `BundleCheck` requires the locked files before any build starts.
/// - `OfflinePinCheck` stands in for the index, and `GitObjectImporter` for git hosts.
/// - A check that needs a network reports an `OnlineCheck` instead of running.
/// - `DiskCacheStore.separateOfflineValues` hides what an offline run concludes from online runs.
package org.asaman.build.lock.bundle;
