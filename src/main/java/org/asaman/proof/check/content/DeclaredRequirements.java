package org.asaman.proof.check.content;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Specifier;
import org.asaman.formats.requirements.SpecifierSet;

/// Compares the requirements of a wheel with those that its source distribution declares.
public final class DeclaredRequirements {
  private static final int MOST_ALTERNATIVES = 256;

  private DeclaredRequirements() {}

  /// The first requirement or field that only one side has.
  static Optional<String> difference(CoreMetadata.Reading wheel, BuildFiles build) {
    List<String> project = ofProject(build);
    List<String> declared =
        Stream.of(
                build.pkgInfo.all("Requires-Dist"),
                eggRequirements(build.eggInfo("requires.txt")),
                project)
            .filter(list -> !list.isEmpty())
            .findFirst()
            .orElse(List.of());
    Set<String> pythons =
        build.pkgInfo.all("Requires-Python").stream()
            .map(DeclaredRequirements::pythons)
            .collect(Collectors.toSet());
    Optional<String> other = difference(wheel.requirements(), project);
    if (other.isPresent()
        || project.isEmpty()
        || !build.isStatic("dependencies", "optional-dependencies")) {
      other =
          difference(wheel.requirements(), declared).or(() -> contradiction(wheel, project, build));
    }
    return other
        .or(() ->
            wheel.pythons().stream()
                    .map(DeclaredRequirements::pythons)
                    .collect(Collectors.toSet())
                    .equals(pythons)
                ? Optional.empty()
                : Optional.of("Requires-Python " + String.join(", ", wheel.pythons())))
        .or(() ->
            build.pkgInfo.all("Provides-Extra").stream()
                .map(ProjectName::normalise)
                .filter(extra ->
                    !wheel.extras().contains(extra)
                        && wheel.requirements().stream()
                            .anyMatch(line -> line.contains("extra == \"" + extra + "\"")))
                .map(extra -> "Provides-Extra " + extra)
                .findFirst());
  }

  /// PKG-INFO cannot add to a static `[project]`. Backends rewrite markers and expand extras, so
  /// only names and URLs are compared.
  private static Optional<String> contradiction(
      CoreMetadata.Reading wheel, List<String> project, BuildFiles build) {
    if (!build.isStatic("dependencies", "optional-dependencies")
        || (project.isEmpty() && build.table("tool.poetry.dependencies").isPresent())) {
      return Optional.empty();
    }
    Set<String> known =
        project.stream().map(DeclaredRequirements::identity).collect(Collectors.toSet());
    return wheel.requirements().stream()
        .filter(line -> !known.contains(identity(line)))
        .findFirst();
  }

  private static String identity(String line) {
    try {
      Requirement parsed = Requirement.parse(line.strip());
      return parsed.name() + " " + parsed.url().orElse("");
    } catch (IllegalArgumentException _) {
      return line;
    }
  }

  private static Optional<String> difference(Collection<String> wheel, Collection<String> source) {
    return firstOnlyIn(wheel, source)
        .or(() -> firstOnlyIn(source, wheel).map(line -> "without " + line));
  }

  private static Optional<String> firstOnlyIn(Collection<String> one, Collection<String> other) {
    Set<String> known =
        other.stream().flatMap(line -> normal(line).stream()).collect(Collectors.toSet());
    return one.stream().filter(line -> !known.containsAll(normal(line))).findFirst();
  }

  public static List<String> eggRequirements(String text) {
    List<String> lines = new ArrayList<>();
    String[] section = {""};
    for (String line : text.lines().map(String::strip).toList()) {
      if (line.startsWith("[") && line.endsWith("]")) {
        section = line.substring(1, line.length() - 1).split(":", 2);
      } else if (!line.isEmpty()) {
        lines.add(conditional(line, section[0], section.length > 1 ? section[1] : ""));
      }
    }
    return lines;
  }

  private static String conditional(String line, String extra, String marker) {
    String[] parts = line.split(";", 2);
    String all =
        Stream.of(
                parts.length > 1 ? parts[1] : "",
                marker,
                extra.isEmpty() ? "" : "extra == '" + extra + "'")
            .filter(part -> !part.isBlank())
            .map(part -> "(" + part + ")")
            .collect(Collectors.joining(" and "));
    return all.isEmpty() ? line : parts[0] + " ; " + all;
  }

  /// One text for each alternative of the marker, so that order and parentheses do not count.
  private static List<String> normal(String line) {
    try {
      Requirement parsed = Requirement.parse(line.strip());
      String head =
          parsed.name()
              + " "
              + parsed.extras().stream().map(ProjectName::normalise).sorted().toList()
              + clauses(parsed.specifier())
              + parsed.url().orElse("")
              + " ";
      return parsed
          .marker()
          .map(DeclaredRequirements::alternatives)
          .orElse(List.of(List.of()))
          .stream()
          .map(terms -> head + new TreeSet<>(terms))
          .toList();
    } catch (IllegalArgumentException _) {
      return List.of(line.strip());
    }
  }

  public static List<List<String>> alternatives(Marker marker) {
    if (!(marker instanceof Marker.Sequence(List<Marker> parts, List<String> words))) {
      return List.of(List.of(marker.toString()));
    }
    List<List<String>> all = new ArrayList<>();
    List<List<String>> current = alternatives(parts.getFirst());
    for (int i = 0; i < words.size(); i++) {
      List<List<String>> next = alternatives(parts.get(i + 1));
      if (words.get(i).equals("or")) {
        all.addAll(current);
        current = next;
      } else {
        current =
            current.stream()
                .flatMap(left ->
                    next.stream()
                        .map(right -> Stream.concat(left.stream(), right.stream()).toList()))
                .toList();
      }
      if (all.size() + current.size() > MOST_ALTERNATIVES) {
        return List.of(List.of("(" + marker + ")"));
      }
    }
    all.addAll(current);
    return all;
  }

  private static String pythons(String text) {
    try {
      return clauses(SpecifierSet.parse(text));
    } catch (IllegalArgumentException _) {
      return text;
    }
  }

  public static String clauses(SpecifierSet set) {
    return set.clauses().stream().map(Specifier::canonical).sorted().toList().toString();
  }

  /// The requirements of `[project]`, as metadata writes them.
  public static List<String> ofProject(BuildFiles build) {
    return Stream.concat(
            build.texts("project.dependencies"),
            build.table("project.optional-dependencies").stream()
                .flatMap(extras ->
                    extras.keys().stream()
                        .flatMap(extra ->
                            extras.texts(extra).stream()
                                .map(line -> conditional(line, extra, "")))))
        .toList();
  }
}
