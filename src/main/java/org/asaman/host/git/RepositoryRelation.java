package org.asaman.host.git;

/// Whether two repository URLs refer to the same repository, to repositories of the same owner, or
/// to unrelated ones.
public enum RepositoryRelation {
  /// Both URLs lead to the same repository, as after a rename.
  SAME,
  SAME_OWNER,
  UNRELATED;

  /// Compares the owners in two URLs, without contacting a server. The owner of
  /// `https://host/group/name` is `https://host/group`.
  public static RepositoryRelation ofNames(GitRemote first, GitRemote second) {
    String owner = findOwner(first.canonicalUrl());
    // Treat a wiki as unrelated even if it has the same owner, because anybody may be allowed to
    // edit it.
    return owner.matches("https://[^/]+/.+")
            && !second.canonicalUrl().endsWith(".wiki")
            && owner.equals(findOwner(second.canonicalUrl()))
        ? SAME_OWNER
        : UNRELATED;
  }

  static String findOwner(String location) {
    return location.replaceFirst("/[^/]+/?$", "");
  }
}
