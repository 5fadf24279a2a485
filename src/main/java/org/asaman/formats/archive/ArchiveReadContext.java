package org.asaman.formats.archive;

import java.util.ArrayList;
import java.util.List;
import org.asaman.formats.problem.AsamanException;

/// The name, kind and limits of the archive being read, with helpers to report it as invalid.
record ArchiveReadContext(String archiveName, ArchiveKind kind, ArchiveLimits limits) {
  void rejectIf(boolean condition, String memberName, String message) {
    if (condition) {
      throw badArchive(memberName, message);
    }
  }

  AsamanException badArchive(String message) {
    return badArchive("", message);
  }

  AsamanException badArchive(String memberName, String message) {
    return AsamanException.badArchive(archiveName, memberName, message);
  }

  /// Checks that a symlink stays inside its top-level folder, and returns its target without empty
  /// and `.` segments. In a rootfs, a symlink may point anywhere, because it is resolved with the
  /// tree as `/`, so a well-formed target is returned unchanged.
  ///
  /// `..` is allowed only at the start of the target. There it traverses real folders, because no
  /// member is below a symlink, and any symlink on the way back down has passed this same check. A
  /// `..` after a name is unsafe, because that name could itself be a symlink.
  String validateLinkTarget(String path, String target) {
    boolean isRootfs = kind == ArchiveKind.ROOTFS;
    rejectIf(
        target.length() > ArchiveLimits.MAX_PATH_BYTES,
        path,
        "is a link with a target that is too long");
    if (target.startsWith("/") && !isRootfs) {
      throw badArchive(path, "is a link to the absolute path '" + target + "'");
    }
    if (target.isEmpty()
        || target.chars().anyMatch(Character::isISOControl)
        || (target.contains("\\") && !isRootfs)) {
      throw badArchive(path, "is a link with an empty or malformed target");
    }
    if (isRootfs) {
      return target;
    }
    long depth = path.chars().filter(c -> c == '/').count();
    List<String> segments = new ArrayList<>();
    boolean hasDescended = false;
    int levelsUp = 0;
    for (String segment : target.split("/")) {
      if (segment.isEmpty() || segment.equals(".")) {
        continue;
      }
      boolean isParent = segment.equals("..");
      if (isParent && (hasDescended || ++levelsUp >= depth)) {
        throw badArchive(path, "is a link that may leave its tree: '" + target + "'");
      }
      hasDescended |= !isParent;
      segments.add(segment);
    }
    return segments.isEmpty() ? "." : String.join("/", segments);
  }
}
