package org.asaman.formats.buildrecord;

import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.problem.ExceptionTranslator;

/// The `.gitignore` that keeps the build records of a wheel folder out of git.
///
/// It also ignores itself, so there is nothing to commit or to review. Each clone gets its own copy
/// with its first record.
public final class BuildRecordIgnoreFile {
  public static final String NAME = ".gitignore";
  public static final String TEXT =
      "# Written by asaman, to keep the build records out of git.\n/.gitignore\n/*"
          + BuildRecord.SUFFIX
          + "\n";

  private BuildRecordIgnoreFile() {}

  /// Whether asaman wrote this file, as opposed to the user.
  public static boolean matches(Path file) {
    return file.endsWith(NAME)
        && Files.isRegularFile(file)
        && ExceptionTranslator.tryRead(
                () -> Files.size(file) == TEXT.length() && Files.readString(file).equals(TEXT))
            .orElse(false);
  }
}
