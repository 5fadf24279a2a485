/// Resolves a package's build requirements to pinned versions as of a cutoff date, and downloads
/// their wheels. Simple cases are resolved in process, and the rest by uv.
///
/// Start at [BuildRequirementResolver].
///
/// By default, the cutoff date is that of the sdist's upload ([ExcludeNewerDateProvider]). So later
/// releases of a build tool do not change an sdist's build environment, even without a build lock.
///
/// If the newest releases on a single index fit together, [GreedyRequirementResolver] gives uv's
/// answer without starting uv. Otherwise [UvRunner] asks uv. In both cases asaman itself chooses
/// the file of each version, and checks its hash.
///
/// `BestWheelSelector.forPlatform` also chooses the published wheel of an `only-binary` package,
/// among those that fit the `LinuxPlatformTag` of `--plat`. The build lock stores that tag, so
/// `BuildLockStalenessReport` notices a change without a network.
package org.asaman.build.buildenv.resolver;
