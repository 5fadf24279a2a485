package org.asaman.engine.source.git;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.source.git.CommitTree.Entry;
import org.asaman.engine.source.git.CommitTree.Mode;

/// Parses git's listing of one folder.
final class GitTreeParser {

  private GitTreeParser() {}

  /// The entries by name. Empty if git would refuse to check the folder out.
  static Optional<Map<String, Entry>> parse(byte[] tree, int idBytes) {
    Map<String, Entry> entries = new LinkedHashMap<>();
    String text = new String(tree, ISO_8859_1);
    int start = 0;
    while (start < tree.length) {
      int space = text.indexOf(' ', start);
      int end = text.indexOf(0, start);
      if (space < 0 || end <= space + 1 || end + idBytes >= tree.length) {
        return Optional.empty();
      }
      String name = new String(tree, space + 1, end - space - 1, UTF_8);
      Mode mode =
          switch (text.substring(start, space)) {
            case "40000", "040000" -> Mode.FOLDER;
            case "160000" -> Mode.SUBMODULE;
            case "120000" -> Mode.LINK;
            case "100755" -> Mode.EXECUTABLE;
            default -> Mode.FILE;
          };
      start = end + 1 + idBytes;
      Entry entry = new Entry(name, mode, HexFormat.of().formatHex(tree, end + 1, start));
      if (name.contains("/")
          || name.equals(".")
          || name.equals("..")
          || name.equalsIgnoreCase(".git")
          || entries.put(name, entry) != null) {
        return Optional.empty();
      }
    }
    return Optional.of(Collections.unmodifiableMap(entries));
  }
}
