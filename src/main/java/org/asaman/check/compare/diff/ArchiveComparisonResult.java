package org.asaman.check.compare.diff;

import java.util.List;
import org.asaman.formats.digest.Digest;
import org.asaman.gate.facts.ArchiveDifference;

/// The result of comparing the two archives at the paths `left` and `right`.
public record ArchiveComparisonResult(
    String left,
    String right,
    Digest leftDigest,
    Digest rightDigest,
    ArchiveSimilarityLevel grade,
    List<ArchiveDifference> differences) {}
