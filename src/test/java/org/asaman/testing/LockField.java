package org.asaman.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A field of asaman's lock, as `lock-fields.txt` classifies it.
public record LockField(
    String name, boolean free, boolean hermetic, String pattern, String replacement) {
  public static List<LockField> all() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/org/asaman/lock-fields.txt")).stream()
        .filter(line -> !line.startsWith("#"))
        .map(LockField::parse)
        .toList();
  }

  private static LockField parse(String line) {
    assertThat(line).matches("\\S+ \\| (free|derived) \\| (plain|hermetic|pythons) \\| .+ \\| .+");
    String[] columns = line.split(" \\| ", -1);
    return new LockField(
        columns[0],
        columns[1].equals("free"),
        !columns[2].equals("plain"),
        columns[3],
        columns[4].replace("\\n", "\n").replace('\\', '$'));
  }

  /// Returns the text of a lock with another value for this field.
  public String change(String lock) {
    String changed = lock.replaceFirst(pattern, replacement);
    assertThat(changed).as(name).isNotEqualTo(lock);
    return changed;
  }
}
