package org.asaman.formats.archive;

import java.util.ArrayList;
import java.util.List;
import org.asaman.formats.problem.AsamanException;

/// One archive while it is read: what messages call it, what it holds, and how far it may expand.
record ArchiveReadContext(String archive, ArchiveKind kind, ArchiveLimits limits) {
  void refuseIf(boolean wrong, String member, String what) {
    if (wrong) {
      throw refused(member, what);
    }
  }

  AsamanException refused(String what) {
    return refused("", what);
  }

  AsamanException refused(String member, String what) {
    return AsamanException.badArchive(archive, member, what);
  }

  /// The target of a link in a root as it is: it is for those who take the tree as their root. In a
  /// source without its empty and `.` parts, once it is proved to stay in the link's own top
  /// folder.
  ///
  /// Going up is allowed at the start only: from there the way leads through real folders, since no
  /// member lies under a link; whatever link is met on the way down was proved in the same way. A
  /// `..` after a name could climb from wherever that name leads.
  String linkTarget(String path, String target) {
    boolean inRoot = kind == ArchiveKind.ROOT;
    refuseIf(
        target.length() > ArchiveLimits.PATH_LENGTH, path, "is a link with a target that is too long");
    if (target.startsWith("/") && !inRoot) {
      throw refused(path, "is a link to the absolute path '" + target + "'");
    }
    if (target.isEmpty()
        || target.chars().anyMatch(Character::isISOControl)
        || (target.contains("\\") && !inRoot)) {
      throw refused(path, "is a link with an empty or malformed target");
    }
    if (inRoot) {
      return target;
    }
    long depth = path.chars().filter(c -> c == '/').count();
    List<String> parts = new ArrayList<>();
    boolean down = false;
    int up = 0;
    for (String part : target.split("/")) {
      if (part.isEmpty() || part.equals(".")) {
        continue;
      }
      boolean parent = part.equals("..");
      if (parent && (down || ++up >= depth)) {
        throw refused(path, "is a link that may leave its tree: '" + target + "'");
      }
      down |= !parent;
      parts.add(part);
    }
    return parts.isEmpty() ? "." : String.join("/", parts);
  }
}
