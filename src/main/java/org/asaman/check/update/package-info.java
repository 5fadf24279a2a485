/// Compares a new release of a package with its commit, and with the release that it replaces.
///
/// This package only collects facts. To learn why a file got its verdict, start at `FileTable` in
/// the gate. [UpdateCheck] runs these steps for each wheel:
///
/// 1. [RepositorySelector] chooses the repository, and [CommitComparison] finds the commit there.
///    [RepositoryChanges] states the facts on both.
/// 2. [UpdateEvidence] collects the facts on each file. [FileTracer] traces a file to its
///    [ReleaseSource], and [PreviousFiles] compares it with the [PreviousRelease].
/// 3. [SdistEvidence] adds the files of the wheel's sdist. If asaman has compiled the wheel,
///    [CompilerInputFinder] has [RevertedSourceBuilder] build it again without the uncommitted
///    changes. [EvidenceRounds] repeats both steps after each build that is worth its cost.
/// 4. [ReleaseEvidence] adds the facts on the whole release, such as a lost attestation or an
///    unexpected dependency (see [HiddenRequirementFinder] and [UnpinnedRequirementFinder]).
/// 5. [UpdateDescriber] summarizes what the update changes, for the report.
///
/// [RiskyPackageUpdateDetector] lists the other new capabilities of a published wheel, for `asaman
/// verify --since`.
package org.asaman.check.update;
