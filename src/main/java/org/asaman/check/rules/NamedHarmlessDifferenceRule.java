package org.asaman.check.rules;

import java.util.Set;
import org.asaman.gate.facts.FindingType;

/// A [HarmlessDifferenceRule] together with the name that identifies the rule in reports.
///
/// @param name a unique, stable name, such as `line-ends`
/// @param findingType the category under which matching differences are reported, in the JSON field
///   `rule`; several rules may share it
/// @param comparisonKinds the comparisons that use the rule, such as sdist against Git commit
record NamedHarmlessDifferenceRule(
    String name,
    FindingType findingType,
    Set<FileTreeComparisonKind> comparisonKinds,
    HarmlessDifferenceRule rule) {}
