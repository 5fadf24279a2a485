package org.asaman.host.git;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.asaman.host.git.GitCommitTree.Entry;
import org.asaman.host.git.GitCommitTree.Mode;

/// Parses a binary git tree object, which lists the entries of one folder.
final class GitTreeParser {

  private GitTreeParser() {}

  /// Returns the tree's entries by name. Returns empty if the tree is malformed, or has a duplicate
  /// or unsafe name such as `..` or `.git`.
  static Optional<Map<String, Entry>> parse(byte[] tree, int idBytes) {
    Map<String, Entry> entries = new LinkedHashMap<>();
    String text = new String(tree, ISO_8859_1);
    int offset = 0;
    while (offset < tree.length) {
      int modeEnd = text.indexOf(' ', offset);
      int nameEnd = text.indexOf(0, offset);
      if (modeEnd < 0 || nameEnd <= modeEnd + 1 || nameEnd + idBytes >= tree.length) {
        return Optional.empty();
      }
      String name = new String(tree, modeEnd + 1, nameEnd - modeEnd - 1, UTF_8);
      Mode mode =
          switch (text.substring(offset, modeEnd)) {
            case "40000", "040000" -> Mode.FOLDER;
            case "160000" -> Mode.SUBMODULE;
            case "120000" -> Mode.LINK;
            case "100755" -> Mode.EXECUTABLE;
            default -> Mode.FILE;
          };
      offset = nameEnd + 1 + idBytes;
      Entry entry = new Entry(name, mode, HexFormat.of().formatHex(tree, nameEnd + 1, offset));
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
