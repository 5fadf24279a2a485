/// Updates an outdated build lock in memory, and fetches or builds missing wheels into the cache.
///
/// Start at [BuildStep], and at [SyncBuilder] for what only a sync does, such as `--fix`.
///
/// [FetchStep] downloads the wheels that a wheelhouse already has, [LockUpdater] renews the build
/// lock, and [BuildStep] builds the rest. It plans again after each target, because only a wheel's
/// file name shows which other targets can use it. A [BuildPurpose] receives the wheels.
/// [PlannedWheelChecker] then runs the checks that `WheelChecks` lists.
///
/// These classes handle special cases:
///
/// - [UnbuildablePackageFinder] stops a sync or a dry run if a build is bound to fail.
/// - [CrateUpgradeStep] turns `--upgrade CRATE` into a patch of `Cargo.lock`, and completes an
///   outdated one for `--fix`. The sync then goes on as with any new patch.
/// - [ComparisonBuildRunner] lets a check build a planned wheel from a changed source.
/// - [PatchCheckRunner] checks that a wheel contains its patches, for a sync and `asaman sbom`.
/// - [OwnToolStep] pins the build tools of the user's own projects.
/// - [BranchWheelRebuilds] rebuilds the wheels that only a branch lists.
/// - [BundleCheck] requires that a bundle has the locked files.
/// - [MuslImageCheck] warns if the compiled wheels do not fit the image in a `Dockerfile`.
/// - [BuildTagStep] adds an automatic build tag to an existing wheel, as the tag does not affect
///   the build.
/// - [Prefetch] fills the cache while Python downloads, first with the tools of the longest build.
///   It may fetch a file that a later check refuses, and runs none of what it fetches.
/// - [BuildAnnouncer] names the long builds before any compiler starts, and `DryRun` prints the
///   same notes. [BuildEffortEstimator] gets their times from `ExpectedBuildTime`. Only builds that
///   may compile wait for the announcement. A [LongBuildsException] lets the command ask the user
///   first.
package org.asaman.sync.build;
