package org.asaman.formats.archive;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/// The names of an archive's members as the tree they make; refuses what is no safe, unique name.
///
/// Nothing is ever resolved on a disk: what is a folder, file or link is known from the members.
final class MemberPathValidator {
  enum Kind {
    FOLDER,
    FILE,
    LINK,
    /// What is never made, and has a name all the same.
    DEVICE
  }

  private static final class Node {
    final String name;
    final Kind kind;
    boolean given;
    final Map<String, Node> children = new HashMap<>();

    /// The children by folded name. Folders that differ only in case share this map.
    final Map<String, Node> folded;

    Node(String name, Kind kind, Map<String, Node> folded) {
      this.name = name;
      this.kind = kind;
      this.folded = folded;
    }
  }

  private final ArchiveReadContext reading;
  private final Node root = new Node("", Kind.FOLDER, new HashMap<>());

  /// Neighbours mostly share their folder, whose path is then not checked again.
  private String lastFolder = "";

  private Node lastParent = root;
  private int nodes;
  private long nameBytes;

  MemberPathValidator(ArchiveReadContext reading) {
    this.reading = reading;
  }

  /// Adds a member, and the folders its path implies.
  void add(String path, Kind kind) {
    checkLengths(path);
    int start = path.lastIndexOf('/') + 1;
    if (start != lastFolder.length() || !path.startsWith(lastFolder)) {
      lastParent = parent(path);
      lastFolder = path.substring(0, start);
    }
    Node node = child(lastParent, path, path.substring(start), kind);
    reading.refuseIf(node.given || node.kind != kind, path, "appears more than once");
    node.given = true;
  }

  private Node parent(String path) {
    String[] parts = path.split("/", -1);
    reading.refuseIf(
        parts.length > ArchiveLimits.DEPTH, path, "is nested more than " + ArchiveLimits.DEPTH + " folders deep");
    Node node = root;
    for (int i = 0; i < parts.length - 1; i++) {
      node = child(node, path, parts[i], Kind.FOLDER);
    }
    return node;
  }

  private Node child(Node parent, String path, String part, Kind kind) {
    checkPart(path, part, parent.name.isEmpty());
    if (parent.kind != Kind.FOLDER) {
      String found = parent.kind.name().toLowerCase(Locale.ROOT);
      throw reading.refused(path, "lies under a " + found + ", not a folder");
    }
    return parent.children.computeIfAbsent(part, _ -> grow(parent, path, part, kind));
  }

  private Node grow(Node parent, String path, String part, Kind kind) {
    if (++nodes > reading.limits().members()) {
      throw reading.refused(
          path, "is one more than the limit of " + reading.limits().members() + " members");
    }
    String key = fold(part);
    Node twin = parent.folded.get(key);
    if (twin != null
        && (reading.kind() != ArchiveKind.CASE_SENSITIVE
            || kind == Kind.LINK
            || twin.kind == Kind.LINK)) {
      throw reading.refused(path, "differs from '" + twin.name + "' only in case or Unicode form");
    }
    Node node = new Node(part, kind, twin == null ? new HashMap<>() : twin.folded);
    parent.folded.put(key, node);
    return node;
  }

  private void checkLengths(String path) {
    int length = utf8Length(path);
    if (length > ArchiveLimits.PATH_LENGTH) {
      throw reading.refused(
          path.substring(0, Math.min(60, path.length())) + "...",
          "has a name longer than " + ArchiveLimits.PATH_LENGTH + " bytes");
    }
    nameBytes += length;
    if (nameBytes > reading.limits().nameBytes()) {
      throw reading.refused(path, "makes all names together longer than the limit");
    }
  }

  private void checkPart(String path, String part, boolean first) {
    if (part.isEmpty()) {
      throw reading.refused(
          path,
          path.startsWith("/")
              ? "is an absolute path"
              : path.isEmpty() ? "has no name" : "has an empty part in its name");
    }
    reading.refuseIf(part.equals(".."), path, "climbs out of its folder with '..'");
    reading.refuseIf(part.equals("."), path, "has a part '.' in its name");
    if (reading.kind() != ArchiveKind.ROOT
        && first
        && part.length() > 1
        && part.charAt(1) == ':'
        && Character.isLetter(part.charAt(0))) {
      throw reading.refused(path, "starts with a drive letter");
    }
    if (!isPlain(part) && part.codePoints().anyMatch(this::isForbidden)) {
      throw reading.refused(path, "has a backslash, NUL or control character in its name");
    }
    if (utf8Length(part) > ArchiveLimits.PART_LENGTH) {
      throw reading.refused(
          path, "has a part longer than " + ArchiveLimits.PART_LENGTH + " bytes in its name");
    }
  }

  private boolean isForbidden(int c) {
    int type = Character.getType(c);
    return (c == '\\' && reading.kind() != ArchiveKind.ROOT)
        || type == Character.CONTROL
        || type == Character.SURROGATE
        || type == Character.LINE_SEPARATOR
        || type == Character.PARAGRAPH_SEPARATOR;
  }

  private static int utf8Length(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  private String fold(String name) {
    return reading.kind() == ArchiveKind.ROOT ? name : FileNameNormalizer.fold(name);
  }

  /// Whether a name is printable ASCII without a backslash, as nearly all are. Half a surrogate
  /// pair is encoded as `?`.
  private static boolean isPlain(String name) {
    for (byte c : name.getBytes(StandardCharsets.UTF_8)) {
      if (c < ' ' || c > '~' || c == '?' || c == '\\') {
        return false;
      }
    }
    return true;
  }
}
