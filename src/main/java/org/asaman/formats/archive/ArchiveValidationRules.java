package org.asaman.formats.archive;

import java.util.ArrayList;
import java.util.List;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;

/// The name, validation mode and size limits of the archive being read. Also creates the errors
/// that reject the archive.
record ArchiveValidationRules(
    String archiveName, ArchiveValidationMode validationMode, ArchiveLimits limits) {
  static final String EXPANDS_PAST_LIMIT = "expands past the limit for an archive of this size";

  void rejectIf(boolean condition, String memberName, String message) {
    if (condition) {
      throw badArchive(memberName, message);
    }
  }

  AsamanException badArchive(String message) {
    return badArchive("", message);
  }

  AsamanException badArchive(String memberName, String message) {
    if (validationMode != ArchiveValidationMode.ROOTFS) {
      return AsamanException.badArchive(archiveName, memberName, message);
    }
    // A root file system or a build's output is no release, so it has no other version to try.
    return badArchive(
        memberName,
        message,
        ProblemFormatter.rejectedArchive(archiveName, memberName, message)
            .withHints(
                Hint.of(
                    memberName.isEmpty()
                        ? "create or download it again"
                        : "correct or remove that file, and create the archive or image again")));
  }

  /// Returns an error that shows `explanation` in the terminal and `message` in reports.
  AsamanException badArchive(String memberName, String message, Message explanation) {
    return AsamanException.badArchive(archiveName, memberName, message, explanation);
  }

  /// Returns the error for an exceeded size limit. The terminal shows `cause`, and reports show
  /// `message`.
  AsamanException limitExceeded(String memberName, String message, String cause) {
    return badArchive(
        memberName,
        message,
        Message.of("cannot use " + archiveName)
            .withCause(cause)
            .withDetail("this limit protects against archives that exhaust your disk or memory")
            .withHints(
                Hint.of("if you created it, create it again with fewer or smaller files"),
                Hint.of("otherwise, try another version and report this to its maintainers")));
  }

  /// Returns the error for a member whose declared size would exceed the archive's size limit.
  ///
  /// @param reportedName the member to name in reports, or empty to report only the archive
  AsamanException expandsPastLimit(String reportedName, String path, long size, long allowedBytes) {
    return limitExceeded(
        reportedName,
        EXPANDS_PAST_LIMIT,
        "member '%s' expands past the limit (%d bytes, with only %d left)"
            .formatted(path, size, allowedBytes));
  }

  /// Validates a symlink's target, and returns it normalized: `./a//b` becomes `a/b`.
  ///
  /// The target must stay inside the archive's top-level folder, such as `demo-1.0/`. `..` is
  /// allowed only at the start, because the link's parents are always real folders. In `a/../b`,
  /// `a` could be a symlink to the top-level folder, and `..` would then leave it.
  ///
  /// If the archive is a root file system, any well-formed target is returned unchanged. Callers
  /// must resolve such symlinks inside the extracted tree, as `chroot` does.
  String validateLinkTarget(String path, String target) {
    boolean isRootfs = validationMode == ArchiveValidationMode.ROOTFS;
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
