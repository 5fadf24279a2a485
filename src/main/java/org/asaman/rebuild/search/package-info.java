/// Rebuilds a published wheel from its sdist, and searches for the build settings that reproduce
/// it.
///
/// Start at [WheelRebuildVerifier].
///
/// A rebuild has these steps:
///
/// 1. [WheelBuildSettingsFinder] looks for the publisher's build tools and settings.
///    [PublishedToRebuiltWheelComparer] compares each attempt, and `RebuildSimilarityLevel` ranks
///    the attempts.
/// 2. [RebuildVerificationResultFactory] takes the closest attempt, and checks it against the build
///    that an installer would make. `WheelMatchLevel.ofRebuild` turns its findings into a match
///    level.
/// 3. With `--machine-code`, [MachineCodeReproducer] builds again with the compilers that
///    [PublisherCompilerGuesser] chooses from the wheel's `ElfCompilerInfo`.
///
/// `WheelEquivalenceCheck` decides whether two wheels match, and `ArchiveComparer` finds the lines
/// that differ. [RebuildDifferenceClassifier] turns both answers into findings.
package org.asaman.rebuild.search;
