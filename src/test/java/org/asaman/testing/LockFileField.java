package org.asaman.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A field of asaman's lock file, as listed in `lock-fields.txt`.
///
/// @param free true if the lock's author may choose the value, false if the value is derived from
///   the reviewed files and the free fields
/// @param hermetic true if the field is tested in a lock for hermetic builds
/// @param pattern a regular expression that finds the field in a lock file
/// @param replacement the text that replaces the match, to change the field's value
public record LockFileField(
    String name, boolean free, boolean hermetic, String pattern, String replacement) {
  public static List<LockFileField> readAll() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/org/asaman/lock-fields.txt")).stream()
        .filter(line -> !line.startsWith("#"))
        .map(LockFileField::parse)
        .toList();
  }

  private static LockFileField parse(String line) {
    assertThat(line).matches("\\S+ \\| (free|derived) \\| (plain|hermetic|pythons) \\| .+ \\| .+");
    String[] columns = line.split(" \\| ", -1);
    return new LockFileField(
        columns[0],
        columns[1].equals("free"),
        !columns[2].equals("plain"),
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
