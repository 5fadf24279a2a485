package org.asaman.proof.model;

import java.util.regex.Pattern;

/// What an installed file can do, judging by its place.
public final class FileRole {
  /// What Python runs whenever it starts.
  private static final Pattern RUN_AT_START =
      Pattern.compile("(^|/)(?:[^/]*\\.pth|(?:site|user)customize\\.pyc?)$");

  private FileRole() {}

  public static boolean runsAtStart(String path) {
    return RUN_AT_START.matcher(path).find();
  }
}
