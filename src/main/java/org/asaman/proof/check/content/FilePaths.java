package org.asaman.proof.check.content;

import java.util.ArrayDeque;
import java.util.Deque;

/// Paths inside archives. A folder ends with a slash, and the top folder is empty.
public final class FilePaths {
  private FilePaths() {}

  public static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  public static String folder(String path) {
    return path.substring(0, path.lastIndexOf('/') + 1);
  }

  static String belowTop(String path) {
    return path.substring(path.indexOf('/') + 1);
  }

  /// The name under which Python imports the first part of a path.
  public static String topName(String path) {
    return path.split("/", 2)[0].split("\\.", 2)[0];
  }

  /// Resolves `.` and `..`, and drops outer slashes.
  public static String normal(String path) {
    Deque<String> parts = new ArrayDeque<>();
    for (String part : path.split("/", -1)) {
      if (part.equals("..")) {
        parts.pollLast();
      } else if (!part.isEmpty() && !part.equals(".")) {
        parts.add(part);
      }
    }
    return String.join("/", parts);
  }

  public static String asFolder(String path) {
    String normal = normal(path);
    return normal.isEmpty() ? "" : normal + "/";
  }
}
