/// Recognizes harmless differences between a release and its source, such as a generated version
/// file.
///
/// Start at [HarmlessDifferenceRuleRegistry].
package org.asaman.proof.check.rules;
