package org.asaman.proof.rules;

import java.util.Set;
import org.asaman.proof.model.FindingType;

/// A file rule as reports know it.
///
/// @param name its own, which never changes
/// @param findingType what the JSON has in `rule`; several rules may share it
/// @param comparisonKinds where it applies
record NamedHarmlessDifferenceRule(
    String name,
    FindingType findingType,
    Set<FileTreeComparisonKind> comparisonKinds,
    HarmlessDifferenceRule rule) {}
