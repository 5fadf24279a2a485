/// Compares a new release of a package with its commit, and with the release that it replaces.
///
/// To learn why a file got its verdict, start at [VerdictTable]. It derives the verdict from the
/// file's [Fact]s. [UpdateCheck] runs these steps for each wheel:
///
/// 1. [RepositorySelector] chooses the repository, and [CommitComparison] finds the commit there.
///    [RepositoryChanges] lists the repository problems that the old release did not have.
/// 2. [UpdateEvidence] collects the facts on each file. [FileTracer] traces a file to its
///    [ReleaseSource], and [PreviousFiles] compares it with the [PreviousRelease].
/// 3. [SdistEvidence] adds the files of the wheel's sdist. If asaman has compiled the wheel,
///    [CompilerInputFinder] has [RevertedSourceBuilder] build it again without the uncommitted
///    changes.
/// 4. [VerdictTable] decides on each file.
/// 5. [UpdateFindings] lists what stops the update: single files, and problems of the whole
///    release, such as a lost attestation or an unexpected dependency (see
///    [HiddenRequirementFinder]).
/// 6. [UpdateDescriber] summarizes what the update changes, for the report.
///
/// [RiskyPackageUpdateDetector] lists the other new capabilities of a published wheel, for `asaman
/// verify --since`.
package org.asaman.proof.check.update;
