package org.asaman.formats.problem;

/// The wording of problems in reports, where it differs from the wording in the terminal.
///
/// A finding can quote these texts, so rewording one changes the finding's SARIF fingerprint.
final class ProblemReportWording {
  private ProblemReportWording() {}

  static Message format(Problem problem) {
    return switch (problem) {
      case Problem.InvalidInput p -> p.message().at(position(p));
      case Problem.BadFile p -> p.reportMessage().at(p.path());
      case Problem.BadArchive p -> Message.of(memberPrefix(p.archive(), p.member()) + p.message());
      case Problem.BadWheel p -> Message.of(memberPrefix(p.wheel(), p.member()) + p.message());
      case Problem.HashMismatch p ->
          Message.of(p.file() + ": hash mismatch")
              .withCause("expected " + String.join(" or ", p.expected()) + ", got " + p.actual())
              .withHints(Hint.of("do not use this file: it is not the one that is listed"));
      case Problem.NotFound p ->
          Message.of(
                  p.description()
                      + ": not found "
                      + p.location()
                      + p.cause().map("; "::concat).orElse(""))
              .withHints(p.hints());
      case Problem.Quarantined p ->
          Message.of(
              p.project() + ": is quarantined by the index" + quarantineReason(p),
              Hint.of("do not install it"));
      case Problem.BuildFailed p when p.directory() == FailedBuildDirectory.NotKept.NOT_REQUESTED ->
          ProblemFormatter.formatUnescaped(
              p.withDirectory(FailedBuildDirectory.NotKept.NOT_APPLICABLE));
      case Problem.AtLine p -> format(p.problem()).at(p.file() + ":" + p.line());
      case Problem.BuildDependencyFailed p ->
          ProblemFormatter.asBuildDependency(p, format(p.problem()));
      case Problem.Multiple p -> format(p.problems().getFirst());
      default -> ProblemFormatter.formatUnescaped(problem);
    };
  }

  static Message fileError(String summary, String reason, Hint... hints) {
    Message message = Message.of(summary + " (" + reason + ")");
    return switch (reason) {
      case "No space left on device", "Disk quota exceeded" ->
          message.withHints(
              Hint.of("free some space there; asaman cache --unused 7 removes old results"));
      case "Too many open files" ->
          message.withHints(Hint.of("allow more open files with ulimit -n"));
      default -> message.withHints(hints);
    };
  }

  static String position(Problem.InvalidInput problem) {
    return problem.file()
        + (problem.line() > 0 ? ":" + problem.line() : "")
        + (problem.column() > 0 ? ":" + problem.column() : "");
  }

  static String quarantineReason(Problem.Quarantined problem) {
    return problem.reason().isEmpty()
        ? ""
        : " (" + DisplayTextSanitizer.truncate(problem.reason(), 500) + ")";
  }

  private static String memberPrefix(String archive, String member) {
    return archive + (member.isEmpty() ? ": " : ": member '" + member + "': ");
  }
}
