package org.asaman.proof.result;

/// A detail quoted in the one-line description of a finding, such as an added line. The text is
/// untrusted.
public sealed interface FindingMessageDetail {
  String text();

  /// The first line that is in the published file but not in the expected file.
  record AddedLine(String text) implements FindingMessageDetail {}

  /// The path of a file related to the reported file: its original in the source, or another file
  /// that installs to the same location.
  record RelatedFilePath(String text) implements FindingMessageDetail {}

  /// A requirement, entry point or setting that differs between the published package and its
  /// source.
  record ChangedDeclaration(String text) implements FindingMessageDetail {}

  /// A capability that the published file has but the rebuild or previous release lacks, such as
  /// loading an additional library.
  record NewCapability(String text) implements FindingMessageDetail {}

  /// The name of a trusted builder whose rebuild produced a different file.
  record BuilderName(String text) implements FindingMessageDetail {}

  /// The name of the rule that classifies a file's difference as harmless, such as `version-file`.
  record HarmlessDifferenceRuleName(String text) implements FindingMessageDetail {}

  /// A free-text explanation, such as the reason why a file could not be checked.
  record Remark(String text) implements FindingMessageDetail {}
}
