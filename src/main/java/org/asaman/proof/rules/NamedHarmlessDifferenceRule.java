package org.asaman.proof.rules;

import java.util.Set;
import org.asaman.proof.model.FindingType;

/// A file rule as reports know it.
///
/// @param name its own, which never changes
/// @param kind what the JSON has in `rule`; several rules may share it
/// @param links where it applies
record NamedHarmlessDifferenceRule(
    String name,
    FindingType kind,
    Set<FileTreeComparisonKind> links,
    HarmlessDifferenceRule check) {}
