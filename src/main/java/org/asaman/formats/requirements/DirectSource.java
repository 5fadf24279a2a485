package org.asaman.formats.requirements;

/// Where a dependency comes from that no index has.
///
/// @param text the address with its revision and folder, as the input gives them; without a login
public record DirectSource(String text) {
  public static final DirectSource UNKNOWN = new DirectSource("");

  public DirectSource {
    text =
        text.replaceAll("//[^/\\s]*@", "//")
            .replaceAll("(?<=[?&])(?!(rev|tag|branch|subdirectory)=)[^&#\\s]*", "")
            .strip();
  }

  /// Whether it names a commit, so that the same text means the same files.
  public boolean isPinned() {
    return text.matches("(?s).*[@# ]\\p{XDigit}{40}(\\p{XDigit}{24})?([#& ].*)?");
  }

  /// The repository or folder, which stays the same in an update.
  public String address() {
    return text.replaceFirst("(?s)[?# ].*", "")
        .replaceFirst("(://[^@]*)@.*", "$1")
        .replaceFirst("^git\\+", "")
        .replaceFirst("\\.git$", "");
  }
}
