package org.asaman.proof.compare.diff;

import java.util.List;
import org.asaman.formats.digest.Digest;
import org.asaman.proof.result.ArchiveDifference;

/// The result of comparing two archives.
///
/// @param left the path of the first archive
/// @param right the path of the second archive
/// @param grade how similar the archives are
/// @param differences empty if the archives are identical
public record ArchiveComparisonResult(
    String left,
    String right,
    Digest leftDigest,
    Digest rightDigest,
    ArchiveSimilarityLevel grade,
    List<ArchiveDifference> differences) {}
