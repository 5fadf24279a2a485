package org.asaman.formats.problem;

import java.util.regex.Pattern;

/// Completes error texts such as "is encrypted" for the terminal. The texts themselves cannot gain
/// a subject, because they are hashed (see [ProblemReportWording]).
public final class SentenceFragments {
  private static final Pattern LEADING_VERB =
      Pattern.compile(
          "(appears|(can|cannot|could not|would) be|changes|climbs|differs|does|ends|exceeds"
              + "|expands|gives|has|holds|is|lacks|lies|makes|names|needs|overlaps|redirects"
              + "|refuses|says|stands|starts|takes|unpacks|uses) ");

  private SentenceFragments() {}

  /// Prefixes `text` with `subject`, unless it already has a subject.
  public static String withSubject(String subject, String text) {
    return LEADING_VERB.matcher(text).lookingAt() ? subject + " " + text : text;
  }

  /// Describes a defect of an archive's member, or of the whole archive if `member` is empty.
  public static String aboutMember(String member, String text) {
    if (member.isEmpty()) {
      return withSubject("it", text);
    }
    return "member '" + member + (LEADING_VERB.matcher(text).lookingAt() ? "' " : "': ") + text;
  }
}
