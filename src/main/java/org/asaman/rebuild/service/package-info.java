/// Runs `asaman verify`: chooses the checks for each wheel, schedules them and collects the
/// results.
///
/// Start at [WheelVerificationService].
///
/// [WheelVerificationPipeline] starts the checks, for lock files, build records and the server
/// alike:
///
/// 1. `WheelToSdistQuickCheck` fetches a wheel and its sdist, and compares them without a build.
///    With `--quick`, only rebuild results that are already known count in addition.
/// 2. Otherwise [WheelRebuildResultProvider] takes a result from trusted builders, from the cache
///    or from a new rebuild. [LocallyBuiltWheelVerifier] rebuilds the wheels that have a build
///    record, from the files that `ExpectedBuildInputsFinder` finds.
/// 3. With `--repository`, [GitRepositoryCheckRunner] compares the release with its commit. Its
///    builds are cached, but its result is not, because branches and tags change. Only a server
///    keeps that result, in its database.
///
/// For a virtual environment, [VenvToPublishedWheelsComparer] turns a changed file into `differs`.
/// With `--wheels DIR`, [VenvToWheelhouseComparer] replaces the pipeline, and compares the
/// environment only with those wheels and with the lock file.
///
/// With `--since`, `RiskyPackageUpdateDetector` reports risky capabilities, such as network access,
/// that an update adds.
///
/// [CheckFactory] connects the checks to the build engine.
package org.asaman.rebuild.service;
