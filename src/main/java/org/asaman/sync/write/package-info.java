/// Writes the settings, the build lock, the wheels and the verified file into the project.
///
/// Start at [WriteStep].
///
/// The verified file is written last, because the old one shows which wheels asaman wrote. A sync
/// deletes only the wheels that [WheelOwnership] allows, after it has saved a copy in the cache.
///
/// [UntrackedBuildRecords] keeps build records out of git, and deletes those that a pull has made
/// stale. [OwnPackageCheck] warns if the project's own sdist would contain the wheels, and gets its
/// advice from `BuildBackendSimulator.hintsToExclude`.
///
/// [PatchedPackageBlocker] chooses the entries in uv's settings that keep a fresh clone from
/// running a package without its patches. It spares what [UvBuildDependencyFinder] finds.
package org.asaman.sync.write;
