package org.asaman.report;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Builds the URL of a code host's page that compares two commits.
final class CommitComparisonUrl {
  /// Matches an HTTPS repository URL that is safe to put into a Markdown link. Group 1 is the URL
  /// without `.git`, and group 2 is the host.
  private static final Pattern REPOSITORY_PATTERN =
      Pattern.compile("(https://([\\w.-]+)(?::\\d+)?(?:/[\\w~-][\\w.~-]*?){1,20})(?:\\.git)?/?");

  private CommitComparisonUrl() {}

  /// Returns empty for a repository without a web page, such as a local clone.
  static Optional<String> of(String repositoryUrl, String oldCommit, String newCommit) {
    Matcher repository = REPOSITORY_PATTERN.matcher(repositoryUrl);
    if (!repository.matches() || !(oldCommit + newCommit).matches("\\p{XDigit}+")) {
      return Optional.empty();
    }
    String host = repository.group(2);
    String range = oldCommit + "..." + newCommit;
    return Optional.of(
        repository.group(1)
            + switch (host) {
              case "bitbucket.org" -> "/branches/compare/" + newCommit + "%0D" + oldCommit;
              // SourceHut cannot compare two commits, so link to the log of the new commit.
              case "git.sr.ht" -> "/log/" + newCommit;
              default ->
                  (host.startsWith("gitlab.") || host.equals("salsa.debian.org") ? "/-" : "")
                      + "/compare/"
                      + range;
            });
  }
}
