package org.asaman.proof.check.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.formats.toml.Table;

/// Compares the entry points of a wheel with those that its source distribution declares.
public final class DeclaredEntryPoints {
  private DeclaredEntryPoints() {}

  /// The first entry point that only one side has.
  static Optional<String> difference(byte[] content, BuildFiles build) {
    Set<String> declared = declared(build);
    if (declared.isEmpty() || !build.isStatic("scripts", "gui-scripts", "entry-points")) {
      byte[] egg = build.eggInfo("entry_points.txt").getBytes(UTF_8);
      if (declared.isEmpty() && Content.sameLines(egg, content)) {
        return Optional.empty();
      }
      EntryPoints.parse(egg).map(DeclaredEntryPoints::lines).ifPresent(declared::addAll);
    }
    Optional<List<String>> found = EntryPoints.parse(content).map(DeclaredEntryPoints::lines);
    if (found.isEmpty()) {
      return Optional.of("installers may read this file differently");
    }
    for (String line : found.get()) {
      if (!declared.remove(line)) {
        return Optional.of(line);
      }
    }
    return declared.stream().findFirst().map(line -> "without " + line);
  }

  public static Set<String> declared(BuildFiles build) {
    Set<String> lines = ofProject(build);
    if (lines.isEmpty() && build.eggBase().isEmpty()) {
      for (String group : List.of("console_scripts", "gui_scripts")) {
        build.setupValues(group).stream()
            .map(entry -> entry.split("=", 2))
            .filter(parts -> parts.length == 2)
            .forEach(parts -> lines.add(line(group, parts[0].strip(), parts[1])));
      }
    }
    return lines;
  }

  /// Those of `pyproject.toml` alone.
  public static Set<String> ofProject(BuildFiles build) {
    Set<String> lines = new TreeSet<>();
    build
        .pairs("project.scripts", "tool.poetry.scripts", "tool.flit.scripts")
        .forEach((name, target) -> lines.add(line("console_scripts", name, target)));
    build
        .pairs("project.gui-scripts")
        .forEach((name, target) -> lines.add(line("gui_scripts", name, target)));
    for (Table groups :
        Stream.of("project.entry-points", "tool.poetry.plugins", "tool.flit.entrypoints")
            .flatMap(key -> build.table(key).stream())
            .toList()) {
      for (String group : groups.keys()) {
        Table entries = groups.table(group);
        entries.keys().stream()
            .filter(entries::isText)
            .forEach(name -> lines.add(line(group, name, entries.text(name))));
      }
    }
    return lines;
  }

  public static List<String> lines(EntryPoints points) {
    List<String> lines = new ArrayList<>();
    points
        .groups()
        .forEach((group, entries) ->
            entries.forEach((name, target) -> lines.add(line(group, name, target))));
    return lines;
  }

  private static String line(String group, String name, String target) {
    return "[" + group + "] " + name + " = " + EntryPoints.target(target);
  }
}
