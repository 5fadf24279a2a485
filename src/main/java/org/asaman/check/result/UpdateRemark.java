package org.asaman.check.result;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ProblemFormatter;

/// A fact about a dependency update that is shown to the reviewer, such as a new publisher. A
/// remark alone never makes the update fail.
///
/// @param subject the text that replaces `%s` in the message of `kind`, such as a path. It comes
///   from the package and is untrusted
public record UpdateRemark(Kind kind, String subject) {
  /// The kinds of remark, most important first.
  public enum Kind {
    CONFLICT("conflict, because %s"),
    RECENT("released %s ago"),
    MOVED("moved to %s"),
    TEST_PROCESS("a test starts a process in %s"),
    TEST_CONNECTION("a test opens a connection in %s"),
    TEST_DECODED_CODE("a test runs decoded code in %s"),
    UNREADABLE_MODULE("unreadable module %s"),
    LOST_ATTESTATION("no attestation of %s any more"),
    OTHER_PUBLISHER("publisher %s"),
    OTHER_WORKFLOW("publishing workflow %s"),
    LOST_SDIST("no source distribution, which %s had"),
    FIRST_NETWORK_USE("first use of the network in %s"),
    FIRST_PROCESS_USE("first use of processes in %s"),
    FIRST_NATIVE_LIBRARY_USE("first use of native libraries in %s"),
    FIRST_MACHINE_CODE("first machine code in %s"),
    NEW_BRANCH("commit on the branch %s"),
    DEPENDENCY("dependency %s"),
    ENTRY_POINT("entry point %s");

    private final String template;

    Kind(String template) {
      this.template = template;
    }

    /// Whether the release can do something that the old one could not.
    public boolean isFirstUse() {
      return this == FIRST_NETWORK_USE
          || this == FIRST_PROCESS_USE
          || this == FIRST_NATIVE_LIBRARY_USE;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// Returns a remark such as `released 5 hours ago`.
  public static UpdateRemark ofAge(Instant uploadTime) {
    Duration age = Duration.between(uploadTime, Instant.now());
    return new UpdateRemark(
        Kind.RECENT,
        age.toHours() < 1
            ? "less than an hour"
            : age.toDays() < 2
                ? ProblemFormatter.pluralize(age.toHours(), "hour")
                : ProblemFormatter.pluralize(age.toDays(), "day"));
  }

  public String describe() {
    return kind.template.replace("%s", DisplayTextSanitizer.truncate(subject, 100));
  }
}
