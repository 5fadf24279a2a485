package org.asaman.engine.source.sdist;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.digest.Digest;

/// The content of an sdist below its top folder, sorted by path; file contents are in the store.
public record SourceTree(SortedMap<String, Entry> entries) {
  /// As many links as Linux follows in one path.
  private static final int MOST_LINKS = 40;

  /// What stands at a path; folders are there with what is in them.
  public sealed interface Entry {
    record File(Digest content, boolean executable) implements Entry {
      /// Creates a file that is not executable.
      public File(Digest content) {
        this(content, /* executable= */ false);
      }
    }

    /// A symbolic link that leads to somewhere in the tree.
    record Link(String target) implements Entry {}

    /// A folder that may be empty.
    record Folder() implements Entry {}
  }

  /// The content of the regular file at a path, or where the links on its way lead to.
  public Optional<Digest> file(String path) {
    String way = path;
    for (int followed = 0; followed <= MOST_LINKS; followed++) {
      Optional<String> next = follow(way);
      if (next.isEmpty()) {
        return entries.get(way) instanceof Entry.File file
            ? Optional.of(file.content())
            : Optional.empty();
      }
      way = next.get();
    }
    return Optional.empty();
  }

  /// The way after its first link, if there is one. Going up by name is right here: a link lies in
  /// real folders only, and its target goes up at its start only.
  private Optional<String> follow(String way) {
    Deque<String> steps = new ArrayDeque<>();
    for (String name : way.split("/")) {
      steps.addLast(name);
      String part = String.join("/", steps);
      if (entries.get(part) instanceof Entry.Link(String target)) {
        steps.removeLast();
        for (String step : (target + way.substring(part.length())).split("/")) {
          switch (step) {
            case "." -> {}
            case ".." -> steps.pollLast();
            default -> steps.addLast(step);
          }
        }
        return Optional.of(String.join("/", steps));
      }
    }
    return Optional.empty();
  }

  /// The part of the tree below a folder; the whole tree for an empty path.
  public SourceTree below(String folder) {
    if (folder.isEmpty()) {
      return this;
    }
    SortedMap<String, Entry> inner = new TreeMap<>();
    entries
        .subMap(folder + "/", folder + "0") // which follows the slash
        .forEach((path, entry) -> inner.put(path.substring(folder.length() + 1), entry));
    return new SourceTree(inner);
  }
}
