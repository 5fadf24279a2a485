package org.asaman.formats.requirements;

import java.util.Optional;
import java.util.regex.Pattern;

/// A project in a Git repository, pinned to a commit.
///
/// @param repositoryUrl may contain credentials
/// @param subdirectory the project's path in the repository; empty for the root
/// @param revision the branch, tag or commit that the user requested
public record GitSource(
    String repositoryUrl, String commit, String subdirectory, Optional<String> revision) {
  private static final String COMMIT_REGEX = "[0-9a-f]{40}(?:[0-9a-f]{24})?";

  /// Matches URLs that are safe to pass to Git. Excludes those that Git could take for a
  /// command-line option, or for a remote helper such as `ext::`.
  private static final String SAFE_URL_REGEX =
      "(?:(?:https?|ssh|git|file)://(?!-)|\\w[\\w.-]*@\\w[\\w.-]*:(?!:))[^\\s\\p{Cntrl}]+";

  private static final Pattern REVISION_PATTERN =
      Pattern.compile("(?:[?&](?:rev|tag|branch)=|://[^/]*/[^@?#]*@)([^?&#]+)");
  private static final Pattern COMMIT_IN_URL_PATTERN =
      Pattern.compile("[@#](" + COMMIT_REGEX + ")(?:[#?&]|$)");

  /// Parses a Git URL from a requirements file or lock file.
  ///
  /// Returns empty unless a full commit hash is given. Also returns empty if the URL is unsafe,
  /// asks for Git LFS, or has `..` in its subdirectory.
  ///
  /// @param commit the commit hash, for lock files that store it outside the URL
  public static Optional<GitSource> parse(
      String url, Optional<String> commit, Optional<String> subdirectory) {
    String repositoryUrl =
        url.replaceFirst("^git\\+", "")
            .replaceFirst("[?#].*", "")
            .replaceFirst("(://[^/]*/[^@]*)@.*", "$1");
    Optional<String> directory = ProjectSubdirectory.parse(url, subdirectory);
    return commit
        .or(() -> lastMatch(COMMIT_IN_URL_PATTERN, url))
        .filter(commitId ->
            commitId.matches(COMMIT_REGEX)
                && repositoryUrl.matches(SAFE_URL_REGEX)
                && directory.isPresent()
                && !url.contains("lfs=true"))
        .map(commitId ->
            new GitSource(
                repositoryUrl,
                commitId,
                directory.orElseThrow(),
                lastMatch(REVISION_PATTERN, url).map(UrlOrPathRequirement::percentDecode)));
  }

  /// Returns a copy with the given branch, tag or commit, if present. Some lock files, such as
  /// `poetry.lock`, store the requested revision in a separate field instead of in the URL.
  public GitSource withRevision(Optional<String> lockedRevision) {
    return new GitSource(repositoryUrl, commit, subdirectory, lockedRevision.or(() -> revision));
  }

  private static Optional<String> lastMatch(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).reduce((_, last) -> last);
  }

  /// Returns `-COMMIT.tar.gz`, the end of the file name when this commit is packed as an archive.
  public String archiveSuffix() {
    return "-" + commit + ".tar.gz";
  }

  public static boolean isCommitArchive(String fileName) {
    return fileName.matches(".*-" + COMMIT_REGEX + "\\.tar\\.gz");
  }

  /// Returns `git+URL@COMMIT`, without credentials.
  @Override
  public String toString() {
    return "git+" + new DependencyUrlOrPath(repositoryUrl).text() + "@" + commit;
  }
}
