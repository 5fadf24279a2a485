package org.asaman.proof.model;

/// The one detail that a finding's headline names. Its text is untrusted.
public sealed interface Fact {
  String text();

  /// The first line that only the published file has.
  record AddedLine(String text) implements Fact {}

  /// The file of the source that this one copies, or should be generated from. Or the member whose
  /// destination it shares.
  record SourceFile(String text) implements Fact {}

  /// A requirement, an entry point or a setting that the two sides declare differently.
  record Declaration(String text) implements Fact {}

  /// What machine code or an update can newly do.
  record Ability(String text) implements Fact {}

  /// The name of the builder who got another file.
  record Builder(String text) implements Fact {}

  /// The name of the file rule that explains the difference, such as `version-file`.
  record ExplainedBy(String text) implements Fact {}

  /// Why a file could not be checked, or what a stored report says without naming a rule.
  record Remark(String text) implements Fact {}
}
