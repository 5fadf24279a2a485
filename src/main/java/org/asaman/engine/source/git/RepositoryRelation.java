package org.asaman.engine.source.git;

/// How two repository URLs are related, according to the host of the first.
public enum RepositoryRelation {
  /// Both lead to one repository, as after a rename.
  SAME,
  SAME_OWNER,
  UNRELATED;

  /// Judges by the URLs alone. The owner is the host with all but the last part of the path.
  public static RepositoryRelation ofNames(GitRemote first, GitRemote second) {
    String owner = findOwner(first.canonicalUrl());
    // A wiki does not count as its owner's repository, because anybody may be allowed to edit it.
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
