package org.asaman.proof.compare;

import java.util.List;
import org.asaman.formats.digest.Digest;
import org.asaman.proof.model.Difference;

/// What holding two archives against each other gave; no difference if they are identical.
public record Comparison(
    String left,
    String right,
    Digest leftDigest,
    Digest rightDigest,
    Likeness grade,
    List<Difference> differences) {}
