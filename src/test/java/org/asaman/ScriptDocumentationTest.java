package org.asaman;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.asaman.formats.project.DirectoryLister;
import org.junit.jupiter.api.Test;

/// Checks that a `package-info.java` names each script in `src/main/resources`. The resource
/// directories do not mirror the Java packages, so a reader could not find the scripts otherwise.
final class ScriptDocumentationTest {
  private static final Path SCRIPT_ROOT = Path.of("src/main/resources/org/asaman");

  @Test
  void namesEveryScriptWithItsDirectory() throws IOException {
    List<String> packageInfos = new ArrayList<>();
    for (Path file : findFiles("src/main/java", "package-info\\.java")) {
      packageInfos.add(Files.readString(file));
    }
    List<Path> scripts = findFiles("src/main/resources", ".*\\.(py|sh|c)");

    assertThat(scripts).isNotEmpty();
    assertThat(scripts)
        .filteredOn(script -> packageInfos.stream().noneMatch(text -> namesScript(text, script)))
        .as("the scripts that no package-info.java names together with their directory")
        .isEmpty();
  }

  /// Returns true if the text has the script's path in backticks, such as `engine/load/load.py`, or
  /// both its directory and its file name, such as `engine/load` and `load.py`.
  private static boolean namesScript(String text, Path script) {
    String path = SCRIPT_ROOT.relativize(script).toString().replace('\\', '/');
    String fileName = String.valueOf(script.getFileName());
    String directory = path.replaceFirst("/[^/]*$", "");
    return text.contains("`" + path + "`")
        || (text.contains("`" + directory + "`") && text.contains("`" + fileName + "`"));
  }

  private static List<Path> findFiles(String directory, String fileNameRegex) throws IOException {
    return DirectoryLister.walk(Path.of(directory)).stream()
        .filter(file -> String.valueOf(file.getFileName()).matches(fileNameRegex))
        .toList();
  }
}
