/// Compares a new release of a package with the one that it replaces.
///
/// [UpdateCheck] decides whether to stop an update. [UncommittedFileFinder] finds the wheel's files
/// that the commit lacks, [RepositoryChanges] finds new problems with the repository, and
/// [HiddenRequirementFinder] finds locked packages that only published metadata requires.
///
/// An uncommitted file passes if it is among the [InheritedFiles], the [GeneratedAssets] or the
/// [UnloadedFiles]. For machine code, [CompilerInputFinder] has [RevertedSourceBuilder] build the
/// sdist without it. A published wheel gets no build, so [SdistBuildInputs] estimates what it
/// compiles. If a file stops every release, [RegeneratedFileFinder] suggests a pattern for it.
///
/// [UpdateDescriber] works out what an update changes, for its row in a report. For `asaman
/// review`, [QuickFindingFilter] adds the differences between a wheel and its sdist.
///
/// [RiskyPackageUpdateDetector] lists the other new capabilities of a published wheel, for review.
package org.asaman.proof.check.update;
