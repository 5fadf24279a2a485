package org.asaman.check.compare.diff;

import java.util.List;
import org.asaman.formats.digest.Digest;

/// The files that differ between two archives. Metadata files, such as `METADATA`, are listed last.
public record ChangedFiles(
    Digest leftDigest, Digest rightDigest, ArchiveSimilarityLevel grade, List<ChangedFile> files) {}
