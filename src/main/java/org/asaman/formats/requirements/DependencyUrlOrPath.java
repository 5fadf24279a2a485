package org.asaman.formats.requirements;

/// The URL or path of a dependency that does not come from a package index.
///
/// Credentials are removed from a URL. So are all query parameters except `rev`, `tag`, `branch`
/// and `subdirectory`.
public record DependencyUrlOrPath(String text) {
  public static final DependencyUrlOrPath UNKNOWN = new DependencyUrlOrPath("");

  public DependencyUrlOrPath {
    text =
        text.replaceAll("//[^/\\s]*@", "//")
            .replaceAll("(?<=[?&])(?!(rev|tag|branch|subdirectory)=)[^&#\\s]*", "")
            .strip();
  }

  /// Returns false for a path, even if it is written as a `file:` URL. A git repository always
  /// counts as a URL.
  public boolean isUrl() {
    return isPinned()
        || text.matches("(?is)(?!file:)[a-z][\\w+.-]+://.*|git\\+.*|[\\w.-]+@[\\w.-]+:.*");
  }

  /// Returns true if the URL includes a full commit hash, so its content can never change.
  public boolean isPinned() {
    return text.matches("(?s).*[@# ]\\p{XDigit}{40}(\\p{XDigit}{24})?([#& ].*)?");
  }

  /// Returns the URL or path without revision, query and fragment. For example,
  /// `git+https://host/a.git@v1` gives `https://host/a`. Upgrading the dependency leaves this part
  /// unchanged.
  public String baseUrl() {
    return text.replaceFirst("(?s)[?# ].*", "")
        .replaceFirst("^([a-z]+\\+.*://.*)@[^@]*$", "$1")
        .replaceFirst("^git\\+", "")
        .replaceFirst("\\.git$", "");
  }
}
