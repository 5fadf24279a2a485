package org.asaman.proof.check.rules;

import java.util.Set;
import org.asaman.proof.result.FindingType;

/// A [HarmlessDifferenceRule] together with the name that identifies the rule in reports.
///
/// @param name a unique, stable name, such as `line-ends`
/// @param findingType the value of the `rule` field in JSON reports; several rules may share a type
/// @param comparisonKinds the comparisons that the rule applies to
record NamedHarmlessDifferenceRule(
    String name,
    FindingType findingType,
    Set<FileTreeComparisonKind> comparisonKinds,
    HarmlessDifferenceRule rule) {}
