package org.asaman.proof.compare;

import java.util.List;
import org.asaman.formats.digest.Digest;
import org.asaman.proof.model.ArchiveDifference;

/// What holding two archives against each other gave; no difference if they are identical.
public record ArchiveComparisonResult(
    String left,
    String right,
    Digest leftDigest,
    Digest rightDigest,
    ArchiveSimilarityLevel grade,
    List<ArchiveDifference> differences) {}
