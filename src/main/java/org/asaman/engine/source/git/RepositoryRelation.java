package org.asaman.engine.source.git;

/// How one repository URL relates to another, by what the first one's host says.
public enum RepositoryRelation {
  /// Both lead to one repository, as after a rename.
  SAME,
  SAME_OWNER,
  UNRELATED;

  /// Judges by the URLs alone. The owner is the host with all but the last part of the path.
  public static RepositoryRelation ofNames(GitRemote first, GitRemote second) {
    String owner = findOwner(first.canonicalUrl());
    // Anybody may be allowed to edit a wiki, which is a repository too.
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
