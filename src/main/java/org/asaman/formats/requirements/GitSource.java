package org.asaman.formats.requirements;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A commit of a git repository that holds a project.
///
/// @param address it may hold a login
/// @param directory of the project; empty for the top
/// @param revision the branch, tag or commit that the user asked for
public record GitSource(
    String address, String commit, String directory, Optional<String> revision) {
  private static final String COMMIT = "[0-9a-f]{40}(?:[0-9a-f]{24})?";

  /// No address may look like an option, or name a helper of git.
  private static final String ADDRESS =
      "(?:(?:https?|ssh|git|file)://(?!-)|\\w[\\w.-]*@\\w[\\w.-]*:(?!:))[^\\s\\p{Cntrl}]+";

  private static final Pattern SUBDIRECTORY = Pattern.compile("[?#&]subdirectory=([^&#]*)");
  private static final Pattern REVISION =
      Pattern.compile("(?:[?&](?:rev|tag|branch)=|://[^/]*/[^@?#]*@)([^?&#]+)");
  private static final Pattern IN_URL = Pattern.compile("[@#](" + COMMIT + ")(?:[#?&]|$)");

  /// Reads a URL as pip or a lock writes it. Empty unless it pins a whole commit that needs no Git
  /// LFS.
  ///
  /// @param commit the one that a lock names beside the URL
  public static Optional<GitSource> of(
      String url, Optional<String> commit, Optional<String> directory) {
    String address =
        url.replaceFirst("^git\\+", "")
            .replaceFirst("[?#].*", "")
            .replaceFirst("(://[^/]*/[^@]*)@.*", "$1");
    List<String> folders =
        directory.or(() -> last(SUBDIRECTORY, url).map(DirectReference::decoded)).stream()
            .flatMap(path -> Stream.of(path.split("/")))
            .filter(name -> !name.matches("\\.?"))
            .toList();
    return commit
        .or(() -> last(IN_URL, url))
        .filter(id ->
            id.matches(COMMIT)
                && address.matches(ADDRESS)
                && !folders.contains("..")
                && !url.contains("lfs=true"))
        .map(id ->
            new GitSource(
                address,
                id,
                String.join("/", folders),
                last(REVISION, url).map(DirectReference::decoded)));
  }

  /// The same with the revision that a lock names beside the URL.
  public GitSource asked(Optional<String> named) {
    return new GitSource(address, commit, directory, named.or(() -> revision));
  }

  private static Optional<String> last(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1)).reduce((_, later) -> later);
  }

  /// How the name of the archive ends that asaman makes of the commit.
  public String archiveSuffix() {
    return "-" + commit + ".tar.gz";
  }

  public static boolean isArchive(String fileName) {
    return fileName.matches(".*-" + COMMIT + "\\.tar\\.gz");
  }

  /// Without a login.
  @Override
  public String toString() {
    return "git+" + new DirectSource(address).text() + "@" + commit;
  }
}
