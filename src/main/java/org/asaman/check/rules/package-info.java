/// Recognizes harmless differences between a release and its source, such as a generated version
/// file.
///
/// Start at [HarmlessDifferenceRuleRegistry].
///
/// [PublishedAndExpectedFileTrees] holds the two sides of a comparison under the same paths. Each
/// difference that no [HarmlessDifferenceRule] explains becomes a finding. Only the build settings
/// on the expected side, such as the commit's, can permit a difference.
///
/// `asaman verify --quick` builds nothing, so the rules decide what passes. After a build, a rule
/// can only make a finding minor, which still fails a strict verification.
package org.asaman.check.rules;
