package org.asaman.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A field of asaman's lock file, together with a text edit that tampers with the field. The test
/// resource `lock-fields.txt` lists all fields.
///
/// @param free true if the lock file's author is free to choose the value, false if asaman can
///   recompute it from the project's files and the free fields
/// @param isPlain false if an end-to-end test changes the field, as in a hermetic lock file
/// @param pattern a regular expression that finds the field in a lock file
/// @param replacement the text that replaces the match, to change the field's value
public record LockFileField(
    String name, boolean free, boolean isPlain, String pattern, String replacement) {
  public static List<LockFileField> readAll() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/org/asaman/lock-fields.txt")).stream()
        .filter(line -> !line.startsWith("#"))
        .map(LockFileField::parseFieldLine)
        .toList();
  }

  private static LockFileField parseFieldLine(String line) {
    assertThat(line)
        .matches("\\S+ \\| (free|derived) \\| (plain|hermetic|pythons|own) \\| .+ \\| .+");
    String[] columns = line.split(" \\| ", -1);
    return new LockFileField(
        columns[0],
        columns[1].equals("free"),
        columns[2].equals("plain"),
        columns[3],
        columns[4].replace("\\n", "\n").replace('\\', '$'));
  }

  /// Returns `lockText` with this field's value changed. Fails if the lock lacks the field.
  public String changeValue(String lockText) {
    String changedText = lockText.replaceFirst(pattern, replacement);
    assertThat(changedText).as(name).isNotEqualTo(lockText);
    return changedText;
  }
}
