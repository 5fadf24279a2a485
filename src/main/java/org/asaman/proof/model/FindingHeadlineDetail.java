package org.asaman.proof.model;

/// The one detail that a finding's headline names. Its text is untrusted.
public sealed interface FindingHeadlineDetail {
  String text();

  /// The first line that only the published file has.
  record AddedLine(String text) implements FindingHeadlineDetail {}

  /// The file of the source that this one copies, or should be generated from. Or the member whose
  /// destination it shares.
  record SourceFile(String text) implements FindingHeadlineDetail {}

  /// A requirement, an entry point or a setting that the two sides declare differently.
  record ChangedDeclaration(String text) implements FindingHeadlineDetail {}

  /// What machine code or an update can newly do.
  record NewCapability(String text) implements FindingHeadlineDetail {}

  /// The name of the builder who got another file.
  record BuilderName(String text) implements FindingHeadlineDetail {}

  /// The name of the file rule that explains the difference, such as `version-file`.
  record ExplainingRule(String text) implements FindingHeadlineDetail {}

  /// Why a file could not be checked, or what a stored report says without naming a rule.
  record Remark(String text) implements FindingHeadlineDetail {}
}
