package org.asaman.proof.project;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.Version;

/// Compares requirements by what they install, since backends rewrite versions and markers.
///
/// Two markers are compared in every environment that their own values can tell apart.
public final class RequirementSet {
  private static final int MOST_CASES = 20_000;
  private static final int MOST_ALIKE = 200;
  private static final int MOST_LINES = 20_000;
  private static final int MOST_DEPTH = 6;
  private static final Pattern VERSION = Pattern.compile("\\d[\\w.!+-]*");
  private static final Pattern NUMBERS = Pattern.compile("\\d{1,9}(\\.\\d{1,9}){0,5}");
  private static final Set<String> PYTHON = Set.of("python_version", "python_full_version");

  private static final Marker ALWAYS = Marker.parse("python_version >= '0'");
  private static final Marker NEVER = Marker.parse("python_version < '0'");

  private final String project;
  private final Optional<SpecifierSet> pythons;
  private final List<Requires> lines;
  private final Map<Requires.Target, List<Requires>> byTarget;
  private long work;

  /// The requirements of one project.
  ///
  /// @param pythons those that the project supports; a backend may drop a marker that holds for all
  public RequirementSet(
      Collection<Requires> lines, ProjectName project, Optional<SpecifierSet> pythons) {
    this.project = project.value();
    this.pythons = pythons;
    this.lines = List.copyOf(lines);
    byTarget = expanded(this.lines).stream().collect(Collectors.groupingBy(Requires::target));
  }

  /// Those of these lines that require anything that this set does not.
  public List<Requires> lacks(List<Requires> others) {
    return others.stream()
        .filter(line ->
            !covers(line)
                && !(isOwn(line)
                    && replaced(line, lines).allMatch(this::covers)
                    && replaced(line, others).allMatch(this::covers)))
        .toList();
  }

  private boolean isOwn(Requires line) {
    return line.target().name().equals(project)
        && line.target().url().isEmpty()
        && line.isOptional();
  }

  /// hatchling replaces a project's own extras by their requirements.
  private List<Requires> expanded(List<Requires> given) {
    List<Requires> all = new ArrayList<>(given);
    given.stream()
        .filter(this::isOwn)
        .flatMap(own -> replaced(own, given))
        .limit(MOST_LINES)
        .forEach(all::add);
    return all;
  }

  private Stream<Requires> replaced(Requires own, List<Requires> given) {
    List<Requires> all = new ArrayList<>();
    List<Requires> level = List.of(own);
    for (int depth = 0; depth < MOST_DEPTH && !level.isEmpty(); depth++) {
      List<Requires> next = new ArrayList<>();
      for (Requires outer : level) {
        work += (long) given.size() * outer.target().extras().size();
        if (isExhausted()) {
          return Stream.of(own);
        }
        for (Requires line : given) {
          for (String extra : outer.target().extras()) {
            if (line.extras().anyMatch(extra::equals)) {
              work += 100;
              List<Marker> markers = new ArrayList<>(outer.markers());
              line.markers().forEach(marker -> markers.add(withExtra(marker, extra)));
              (isOwn(line) ? next : all)
                  .add(new Requires(line.text(), line.target(), line.versions(), markers));
            }
          }
        }
      }
      level = next;
    }
    return all.stream();
  }

  /// Beyond the limit of work, only equal markers count as equal.
  private boolean isExhausted() {
    return work > 200L * MOST_CASES;
  }

  private static Marker withExtra(Marker marker, String extra) {
    return switch (marker) {
      case Marker.Sequence(List<Marker> parts, List<String> words) ->
          new Marker.Sequence(parts.stream().map(part -> withExtra(part, extra)).toList(), words);
      case Marker.Comparison one
          when Requires.variable(one).equals("extra") && one.operator().matches("==|!=") ->
          Requires.literal(one).equals(extra) == one.operator().equals("==") ? ALWAYS : NEVER;
      case Marker.Comparison one -> one;
    };
  }

  private boolean covers(Requires line) {
    List<Requires> alike =
        byTarget.getOrDefault(line.target(), List.of()).stream()
            .limit(MOST_ALIKE)
            .filter(other ->
                other.versions().equals(line.versions())
                    || (!isExhausted() && sameVersions(other.versions(), line.versions())))
            .toList();
    if (alike.stream()
        .anyMatch(other ->
            other.markers().isEmpty()
                ? line.markers().isEmpty()
                : other.markers().equals(line.markers()))) {
      return true;
    }
    try {
      return cases(line, alike)
          .filter(cases ->
              cases.stream()
                  .allMatch(values ->
                      !holds(line, values)
                          || alike.stream().anyMatch(other -> holds(other, values))))
          .isPresent();
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  private boolean holds(Requires line, Map<String, String> values) {
    work++;
    return line.markers().stream().allMatch(marker -> marker.evaluate(values));
  }

  /// Empty if there are too many, or if they cannot show every difference.
  private Optional<List<Map<String, String>>> cases(Requires line, List<Requires> alike) {
    Set<Marker.Comparison> known =
        alike.stream().flatMap(Requires::comparisons).collect(Collectors.toSet());
    Map<String, Set<String>> literals = new TreeMap<>();
    for (Marker.Comparison one : Stream.concat(known.stream(), line.comparisons()).toList()) {
      String variable =
          PYTHON.contains(Requires.variable(one)) ? "python_version" : Requires.variable(one);
      // No sample of texts can stand for every text that holds a given part.
      boolean sampled =
          one.left().isVariable() != one.right().isVariable()
              && (variable.equals("python_version")
                  ? one.left().isVariable()
                      && (one.operator().endsWith("in")
                          ? one.left().text().equals(variable)
                          : Requires.literal(one).matches("\\d\\w*(\\.(\\w+|\\*))*"))
                  : one.operator().matches("==|!="));
      if (!sampled && !known.contains(one)) {
        return Optional.empty();
      }
      literals.computeIfAbsent(variable, _ -> new TreeSet<>()).add(Requires.literal(one));
    }
    List<Map<String, String>> cases = List.of(Map.of());
    for (Map.Entry<String, Set<String>> variable : literals.entrySet()) {
      List<Map<String, String>> values = values(variable.getKey(), variable.getValue());
      if ((long) cases.size() * values.size() * (1 + known.size() / 20) > MOST_CASES
          || isExhausted()) {
        return Optional.empty();
      }
      work += (long) cases.size() * values.size();
      cases =
          cases.stream()
              .flatMap(before ->
                  values.stream()
                      .<Map<String, String>>map(value -> {
                        Map<String, String> both = new HashMap<>(before);
                        both.putAll(value);
                        return both;
                      }))
              .toList();
    }
    return Optional.of(cases);
  }

  private List<Map<String, String>> values(String variable, Set<String> literals) {
    if (!variable.equals("python_version")) {
      return Stream.concat(
              Stream.of("", "0", "999", "other " + String.join(" ", literals)),
              literals.stream()
                  .flatMap(text -> Stream.concat(Stream.of(text), Stream.of(text.split("[ ,]+")))))
          .distinct()
          .map(value -> Map.of(variable, value))
          .toList();
    }
    work += literals.size() * 100L;
    return Stream.concat(
            IntStream.rangeClosed(0, 20).mapToObj(minor -> "3." + minor),
            probes(String.join(" ", literals) + " " + pythons.map(Object::toString).orElse("")))
        .map(text -> (text + ".0.0").split("\\."))
        .map(parts -> parts[0] + "." + parts[1] + "." + parts[2])
        .distinct()
        .filter(full ->
            NUMBERS.matcher(full).matches() && pythons.map(set -> set.contains(full)).orElse(true))
        .map(full ->
            Map.of(
                "python_full_version",
                full,
                "python_version",
                full.substring(0, full.lastIndexOf('.'))))
        .toList();
  }

  /// Whether two sets of alternatives allow the same versions.
  public static boolean sameVersions(List<SpecifierSet> one, List<SpecifierSet> other) {
    String both = one + " " + other;
    return one.isEmpty() == other.isEmpty()
        && both.length() < 2000
        && namesPrerelease(one) == namesPrerelease(other)
        && probes(both)
            .flatMap(text -> Version.tryParse(text).stream())
            .allMatch(version ->
                one.stream().anyMatch(set -> set.contains(version))
                    == other.stream().anyMatch(set -> set.contains(version)));
  }

  /// Installers then take pre-releases too.
  private static boolean namesPrerelease(List<SpecifierSet> sets) {
    return VERSION
        .matcher(sets.toString())
        .results()
        .flatMap(found -> Version.tryParse(found.group()).stream())
        .anyMatch(Version::isPrerelease);
  }

  /// The versions in a text, and their neighbours on both sides.
  private static Stream<String> probes(String text) {
    Set<String> probes = new TreeSet<>(Set.of("0.0.1", "99999999"));
    VERSION
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .forEach(version -> {
          probes.add(version);
          Matcher release = NUMBERS.matcher(version);
          String prefix = "";
          for (String part :
              release.lookingAt() ? (release.group() + ".0").split("\\.") : new String[0]) {
            long number = Long.parseLong(part);
            probes.addAll(
                List.of(
                    prefix + number,
                    prefix + (number + 1),
                    prefix + number + ".0.0.1",
                    prefix + Math.max(0, number - 1) + ".999"));
            prefix += part + ".";
          }
        });
    return probes.stream();
  }
}
