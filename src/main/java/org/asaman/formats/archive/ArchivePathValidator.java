package org.asaman.formats.archive;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/// Rejects unsafe or duplicate member paths, such as `../x` or a path below a symlink.
///
/// The validator builds an in-memory tree of the archive's members, and never resolves a path on
/// disk.
final class ArchivePathValidator {
  enum MemberType {
    FOLDER,
    FILE,
    LINK,
    /// A device or FIFO. It is never extracted, but no other member may use its path.
    DEVICE
  }

  private static final class Node {
    final String name;
    final MemberType type;
    boolean isExplicit;
    final Map<String, Node> children = new HashMap<>();

    /// This folder's children by lower-case name, for finding paths that differ only in case.
    /// Sibling folders such as `a` and `A` share this map, so that the clash between `a/x` and
    /// `A/x` is found too.
    final Map<String, Node> childrenByFoldedName;

    Node(String name, MemberType type, Map<String, Node> childrenByFoldedName) {
      this.name = name;
      this.type = type;
      this.childrenByFoldedName = childrenByFoldedName;
    }
  }

  private final ArchiveValidationRules rules;
  private final Node root = new Node("", MemberType.FOLDER, new HashMap<>());

  /// The folder of the previous archive member. Consecutive members are usually in the same folder,
  /// so remembering it avoids validating it again.
  private String lastParentPath = "";

  private Node lastParent = root;
  private int nodeCount;
  private long totalPathBytes;

  ArchivePathValidator(ArchiveValidationRules rules) {
    this.rules = rules;
  }

  /// Validates an archive member's path, and adds it to the tree of known paths. Adding `a/b.txt`
  /// also adds the folder `a`.
  void add(String path, MemberType type) {
    checkLengths(path);
    int nameStart = path.lastIndexOf('/') + 1;
    if (nameStart != lastParentPath.length() || !path.startsWith(lastParentPath)) {
      lastParent = getOrCreateParent(path);
      lastParentPath = path.substring(0, nameStart);
    }
    Node node = getOrCreateChild(lastParent, path, path.substring(nameStart), type);
    rules.rejectIf(node.isExplicit || node.type != type, path, "appears more than once");
    node.isExplicit = true;
  }

  private Node getOrCreateParent(String path) {
    String[] segments = path.split("/", -1);
    rules.rejectIf(
        segments.length > ArchiveLimits.MAX_PATH_DEPTH,
        path,
        "is nested more than " + ArchiveLimits.MAX_PATH_DEPTH + " folders deep");
    Node node = root;
    for (int i = 0; i < segments.length - 1; i++) {
      node = getOrCreateChild(node, path, segments[i], MemberType.FOLDER);
    }
    return node;
  }

  private Node getOrCreateChild(Node parent, String path, String segment, MemberType type) {
    checkSegment(path, segment, parent.name.isEmpty());
    if (parent.type != MemberType.FOLDER) {
      String parentType = parent.type.name().toLowerCase(Locale.ROOT);
      throw rules.badArchive(path, "lies under a " + parentType + ", not a folder");
    }
    return parent.children.computeIfAbsent(segment, _ -> createChild(parent, path, segment, type));
  }

  private Node createChild(Node parent, String path, String segment, MemberType type) {
    if (++nodeCount > rules.limits().maxMembers()) {
      throw rules.limitExceeded(
          path,
          "is one more than the limit of " + rules.limits().maxMembers() + " members",
          "it has more than " + rules.limits().maxMembers() + " files and directories");
    }
    String foldedName = fold(segment);
    Node collidingNode = parent.childrenByFoldedName.get(foldedName);
    if (collidingNode != null
        && (rules.validationMode() != ArchiveValidationMode.CASE_SENSITIVE_SOURCE
            || type == MemberType.LINK
            || collidingNode.type == MemberType.LINK)) {
      throw rules.badArchive(
          path, "differs from '" + collidingNode.name + "' only in case or Unicode form");
    }
    Node node =
        new Node(
            segment,
            type,
            collidingNode == null ? new HashMap<>() : collidingNode.childrenByFoldedName);
    parent.childrenByFoldedName.put(foldedName, node);
    return node;
  }

  private void checkLengths(String path) {
    int length = utf8Length(path);
    if (length > ArchiveLimits.MAX_PATH_BYTES) {
      throw rules.badArchive(
          path.substring(0, Math.min(60, path.length())) + "...",
          "has a name longer than " + ArchiveLimits.MAX_PATH_BYTES + " bytes");
    }
    totalPathBytes += length;
    if (totalPathBytes > rules.limits().maxTotalPathBytes()) {
      throw rules.limitExceeded(
          path,
          "makes all names together longer than the limit",
          "its file names total more than " + rules.limits().maxTotalPathBytes() + " bytes");
    }
  }

  private void checkSegment(String path, String segment, boolean isFirstSegment) {
    if (segment.isEmpty()) {
      throw rules.badArchive(
          path,
          path.startsWith("/")
              ? "is an absolute path"
              : path.isEmpty() ? "has no name" : "has an empty part in its name");
    }
    rules.rejectIf(segment.equals(".."), path, "climbs out of its folder with '..'");
    rules.rejectIf(segment.equals("."), path, "has a part '.' in its name");
    if (rules.validationMode() != ArchiveValidationMode.ROOTFS
        && isFirstSegment
        && segment.length() > 1
        && segment.charAt(1) == ':'
        && Character.isLetter(segment.charAt(0))) {
      throw rules.badArchive(path, "starts with a drive letter");
    }
    if (!isPlainAscii(segment) && segment.codePoints().anyMatch(this::isForbidden)) {
      throw rules.badArchive(path, "has a backslash, NUL or control character in its name");
    }
    if (utf8Length(segment) > ArchiveLimits.MAX_SEGMENT_BYTES) {
      throw rules.badArchive(
          path, "has a part longer than " + ArchiveLimits.MAX_SEGMENT_BYTES + " bytes in its name");
    }
  }

  private boolean isForbidden(int codePoint) {
    int category = Character.getType(codePoint);
    return (codePoint == '\\' && rules.validationMode() != ArchiveValidationMode.ROOTFS)
        || category == Character.CONTROL
        || category == Character.SURROGATE
        || category == Character.LINE_SEPARATOR
        || category == Character.PARAGRAPH_SEPARATOR;
  }

  private static int utf8Length(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  private String fold(String name) {
    return rules.validationMode() == ArchiveValidationMode.ROOTFS
        ? name
        : FileNameNormalizer.fold(name);
  }

  /// Returns true if `name` has only printable ASCII characters other than backslash and `?`. The
  /// caller skips its slower Unicode checks for such names.
  ///
  /// `?` is excluded because `getBytes` turns invalid Unicode into `?`.
  private static boolean isPlainAscii(String name) {
    for (byte c : name.getBytes(StandardCharsets.UTF_8)) {
      if (c < ' ' || c > '~' || c == '?' || c == '\\') {
        return false;
      }
    }
    return true;
  }
}
