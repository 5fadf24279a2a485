package org.asaman.formats.requirements;

/// The repository, URL or path of a dependency that does not come from an index.
///
/// @param text the location as the input file gives it, including any revision and subdirectory.
///   Credentials and other query parameters are removed.
public record DirectSource(String text) {
  public static final DirectSource UNKNOWN = new DirectSource("");

  public DirectSource {
    text =
        text.replaceAll("//[^/\\s]*@", "//")
            .replaceAll("(?<=[?&])(?!(rev|tag|branch|subdirectory)=)[^&#\\s]*", "")
            .strip();
  }

  /// Returns true if the source includes a full commit hash, so that equal sources have equal
  /// files.
  public boolean isPinned() {
    return text.matches("(?s).*[@# ]\\p{XDigit}{40}(\\p{XDigit}{24})?([#& ].*)?");
  }

  /// Returns the URL or path without revision, query and fragment. This part stays the same when
  /// the dependency is updated.
  public String baseUrl() {
    return text.replaceFirst("(?s)[?# ].*", "")
        .replaceFirst("(://[^@]*)@.*", "$1")
        .replaceFirst("^git\\+", "")
        .replaceFirst("\\.git$", "");
  }
}
