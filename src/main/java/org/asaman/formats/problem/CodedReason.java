package org.asaman.formats.problem;

import java.util.List;
import java.util.stream.Collectors;

/// Identifies a finding or an error by a code and its fields. When a user accepts a finding,
/// `asaman-accepted.toml` stores a hash of these, so the entry stays valid if the message changes.
///
/// @param fields values such as a URL or a version, or nested reasons
public record CodedReason(ReasonCode code, List<?> fields) {
  /// A field for a message that has no [ReasonCode], such as the text of a JDK exception. Only
  /// [#formatLegacy] includes it; [#encode] skips it.
  public record Quote(String text) {}

  /// Converts an error to a reason, for a finding that reports the error. An error that has no
  /// specific [ReasonCode] is identified by the file or URL that it concerns.
  public static CodedReason of(Problem problem) {
    return switch (problem) {
      case Problem.IndexFailed p ->
          p.reason()
              .map(reason -> ReasonCode.AT_URL.with(reason, p.url()))
              .orElseGet(() -> otherError(p.url(), p));
      case Problem.NotFound p -> p.reason().orElseGet(() -> otherError(p.description(), p));
      case Problem.Quarantined p ->
          ReasonCode.QUARANTINED.with(
              p.project(), new Quote(ProblemReportWording.quarantineReason(p)));
      case Problem.HashMismatch p ->
          ReasonCode.HASH_MISMATCH.with(p.file(), String.join(" or ", p.expected()), p.actual());
      case Problem.BadArchive p -> badArchive(p.archive(), p.member(), p.message());
      case Problem.BadWheel p -> badArchive(p.wheel(), p.member(), p.message());
      case Problem.InvalidInput p -> otherError(ProblemReportWording.position(p), p);
      case Problem.BadFile p -> otherError(p.path(), p);
      default -> otherError("", problem);
    };
  }

  private static CodedReason badArchive(String archive, String member, String defect) {
    return member.isEmpty()
        ? ReasonCode.BAD_ARCHIVE.with(archive, new Quote(defect))
        : ReasonCode.BAD_MEMBER.with(archive, member, new Quote(defect));
  }

  private static CodedReason otherError(String subject, Problem problem) {
    return ReasonCode.OTHER_ERROR.with(subject, new Quote(ProblemFormatter.oneLine(problem)));
  }

  /// Returns the text to hash for `asaman-accepted.toml`, such as `HOST_NAME(11:example.com)`. The
  /// length prefixes keep untrusted text in one field from imitating another field.
  public String encode() {
    return fields.stream()
        .filter(field -> !(field instanceof Quote))
        .map(field -> field instanceof CodedReason nested ? nested.encode() : field.toString())
        .map(text -> text.length() + ":" + text)
        .collect(Collectors.joining(",", code.name() + "(", ")"));
  }

  /// Returns the sentence that older versions of asaman hashed for `asaman-accepted.toml`.
  public String formatLegacy() {
    return code.formatLegacy(
        fields.stream()
            .map(field ->
                switch (field) {
                  case CodedReason nested -> DisplayTextSanitizer.escape(nested.formatLegacy());
                  case Quote(String text) -> text;
                  default -> field;
                })
            .toArray());
  }
}
