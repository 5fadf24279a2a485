package org.asaman.proof.project;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileTree;

/// A project's files, as a backend reads them. It notes which files were read, and limits the work
/// that patterns can cause.
final class TrackingProjectFileReader {
  private static final long MOST_STEPS = 1_000_000_000;

  final FileTree tree;
  final Release release;
  final Set<String> read = new TreeSet<>();
  private final Map<String, List<String>> children = new HashMap<>();
  private long steps;

  TrackingProjectFileReader(FileTree tree, Release release) {
    this.tree = tree;
    this.release = release;
  }

  void spend(long count) {
    steps += count;
    if (steps > MOST_STEPS) {
      throw refused("", "has build settings that exceed the limit of work for their patterns");
    }
  }

  AsamanException refused(String path, String what) {
    return AsamanException.badArchive("the source of " + release.displayName(), path, what);
  }

  boolean has(String path) {
    return tree.has(ArchiveMemberPaths.normal(path));
  }

  boolean hasFolder(String path) {
    return tree.hasFolder(ArchiveMemberPaths.asFolder(path));
  }

  /// Empty if the file is missing.
  String text(String path) {
    String file = ArchiveMemberPaths.normal(path);
    read.add(file);
    if (tree.has(file) && tree.content(file).isEmpty()) {
      throw refused(file, "exceeds the limit of 4 MiB for build settings");
    }
    String text = tree.text(file);
    spend(10_000 + 10L * text.length());
    return text;
  }

  TomlTableReader toml(String path) {
    return TomlTableReader.parse(path, text(path));
  }

  /// The file at a path, or all files below it.
  List<String> files(String path) {
    List<String> files =
        has(path)
            ? List.of(ArchiveMemberPaths.normal(path))
            : List.copyOf(tree.below(ArchiveMemberPaths.asFolder(path)));
    spend(100L * files.size());
    return files;
  }

  /// The paths of the files and folders directly in a folder.
  List<String> children(String path) {
    List<String> known = children.computeIfAbsent(ArchiveMemberPaths.asFolder(path), this::list);
    spend(100L * known.size());
    return known;
  }

  private List<String> list(String folder) {
    NavigableSet<String> below = tree.below(folder);
    List<String> children = new ArrayList<>();
    for (String next = below.ceiling(folder); next != null; ) {
      int slash = next.indexOf('/', folder.length());
      children.add(slash < 0 ? next : next.substring(0, slash));
      next = slash < 0 ? below.higher(next) : below.ceiling(children.getLast() + "0");
    }
    return List.copyOf(children);
  }

  BoundedGlobMatcher pattern(String text) {
    return new BoundedGlobMatcher(List.of(ArchiveMemberPaths.normal(text).split("/")), this);
  }

  boolean matchesAny(Collection<String> patterns, String text) {
    return patterns.stream().anyMatch(pattern -> BoundedGlobMatcher.fnmatch(pattern, text, this));
  }

  /// The files and folders that a pattern names.
  ///
  /// @param hidden whether a wildcard matches a leading dot: in `pathlib`, but not in `glob`
  Set<String> glob(String pattern, boolean hidden) {
    Set<String> found = new TreeSet<>(Set.of(""));
    for (String part : ArchiveMemberPaths.normal(pattern).split("/")) {
      Set<String> next = new TreeSet<>();
      Deque<String> rest = new ArrayDeque<>(found);
      while (!rest.isEmpty()) {
        String folder = rest.pop();
        spend(100);
        if (!BoundedGlobMatcher.isPattern(part)) {
          Optional.of(ArchiveMemberPaths.join(folder, part))
              .filter(path -> has(path) || hasFolder(path))
              .ifPresent(next::add);
        } else if (!part.equals("**") || next.add(folder)) {
          children(folder).stream()
              .filter(child ->
                  hidden || part.startsWith(".") || !ArchiveMemberPaths.name(child).startsWith("."))
              .filter(
                  child -> BoundedGlobMatcher.fnmatch(part, ArchiveMemberPaths.name(child), this))
              .forEach(part.equals("**") ? rest::add : next::add);
        }
      }

      found = next;
    }
    return found;
  }

  List<String> globFiles(String pattern, boolean hidden) {
    return glob(pattern, hidden).stream().filter(this::has).toList();
  }

  /// A path as seen from a folder that holds it.
  static String inside(String folder, String path) {
    String prefix = ArchiveMemberPaths.asFolder(folder);
    return path.startsWith(prefix) ? path.substring(prefix.length()) : path;
  }
}
