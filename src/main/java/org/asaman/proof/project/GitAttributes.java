package org.asaman.proof.project;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.CommitFileTree;

/// What the `.gitattributes` files of a project's folder, and of those around it, say of a path.
public final class GitAttributes {
  private static final String FILE = ".gitattributes";
  private static final String MACRO = "[attr]";
  private static final String SET = "true";
  private static final Pattern LINE =
      Pattern.compile("\\s*+(?:\"([^\"]*+)\"|([^\\s#!]\\S*+))\\s++(\\S.*+)");

  private record Line(BoundedGlobMatcher glob, boolean foldersOnly, List<String> words) {}

  private final TrackingProjectFileReader folder;
  private final Map<String, List<Line>> files = new HashMap<>();
  private final Map<String, List<String>> macros =
      new HashMap<>(Map.of("binary", List.of("-text")));

  GitAttributes(TrackingProjectFileReader folder) {
    this.folder = folder;
  }

  /// The value of an attribute of a file; `true` if it is only set, and `false` if it is unset.
  public Optional<String> value(String path, String name) {
    return inRepository(place(path), name);
  }

  public boolean isSet(String path, String name) {
    return value(path, name).equals(Optional.of(SET));
  }

  /// Whether `git archive` leaves out a file, or a folder around it.
  boolean isUnexported(String path) {
    String place = place(path);
    return Stream.concat(Stream.of(place), ArchiveMemberPaths.above(place).stream())
        .anyMatch(one -> inRepository(one, "export-ignore").equals(Optional.of(SET)));
  }

  private String place(String path) {
    return folder.tree instanceof CommitFileTree commit ? commit.place(path) : path;
  }

  /// The last line decides, and an inner file outweighs an outer one.
  private synchronized Optional<String> inRepository(String path, String name) {
    Optional<String> value = Optional.empty();
    for (String outer : ArchiveMemberPaths.above(path).reversed()) {
      for (Line line : files.computeIfAbsent(outer, this::read)) {
        List<String> words =
            line.words().stream()
                .flatMap(word ->
                    Stream.concat(Stream.of(word), macros.getOrDefault(word, List.of()).stream()))
                .filter(word ->
                    word.startsWith(name + "=")
                        || word.equals(name)
                        || word.equals("-" + name)
                        || word.equals("!" + name))
                .toList();
        folder.spend(100);
        if (!words.isEmpty()
            && (path.endsWith("/") || !line.foldersOnly())
            && line.glob().matches(path.substring(outer.length()))) {
          value =
              Optional.of(words.getLast())
                  .filter(word -> !word.startsWith("!"))
                  .map(word ->
                      word.equals(name)
                          ? SET
                          : word.startsWith("-") ? "false" : word.substring(name.length() + 1));
        }
      }
    }
    return value;
  }

  private List<Line> read(String outer) {
    String text =
        folder.tree instanceof CommitFileTree commit
            ? commit.textAt(outer + FILE)
            : folder.tree.text(outer + FILE);
    List<Line> lines = new ArrayList<>();
    // Git too skips longer lines.
    for (Matcher line :
        text.lines()
            .filter(one -> one.length() < 2048)
            .map(LINE::matcher)
            .filter(Matcher::matches)
            .toList()) {
      String pattern = Objects.requireNonNullElse(line.group(1), line.group(2));
      String path = pattern.replaceFirst("/$", "");
      List<String> words = Stream.of(line.group(3).split("\\s+")).limit(20).toList();
      if (!pattern.startsWith(MACRO)) {
        lines.add(
            new Line(
                folder.pattern(path.contains("/") ? path : "**/" + path),
                pattern.endsWith("/"),
                words));
      } else if (outer.isEmpty()) {
        macros.put(pattern.substring(MACRO.length()), words);
      }
    }
    return lines;
  }
}
