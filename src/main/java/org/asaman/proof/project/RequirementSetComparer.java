package org.asaman.proof.project;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;

/// Compares requirements by what they install, since backends rewrite versions and markers.
///
/// [MarkerImplicationSolver] compares the markers.
public final class RequirementSetComparer {
  private static final int MOST_WORK = 4_000_000;
  private static final int MOST_ALIKE = 200;
  private static final int MOST_LINES = 20_000;
  private static final int MOST_DEPTH = 6;
  private static final Pattern VERSION = Pattern.compile("\\d[\\w.!+-]*");
  private static final Pattern NUMBERS = Pattern.compile("\\d{1,9}(\\.\\d{1,9}){0,5}");

  private static final Marker ALWAYS = Marker.parse("python_version >= '0'");
  private static final Marker NEVER = Marker.parse("python_version < '0'");

  private final String project;
  private final Optional<VersionSpecifierSet> pythons;
  private final List<DeclaredRequirement> lines;
  private final Map<DeclaredRequirement.Target, List<DeclaredRequirement>> byTarget;
  private long work;

  /// The requirements of one project.
  ///
  /// @param pythons those that the project supports; a backend may drop a marker that holds for all
  public RequirementSetComparer(
      Collection<DeclaredRequirement> lines,
      ProjectName project,
      Optional<VersionSpecifierSet> pythons) {
    this.project = project.value();
    this.pythons = pythons;
    this.lines = List.copyOf(lines);
    byTarget =
        expanded(this.lines).stream().collect(Collectors.groupingBy(DeclaredRequirement::target));
  }

  /// Those of these lines that require anything that this set does not.
  public List<DeclaredRequirement> lacks(List<DeclaredRequirement> others) {
    return others.stream()
        .filter(line ->
            !covers(line)
                && !(isOwn(line)
                    && replaced(line, lines).allMatch(this::covers)
                    && replaced(line, others).allMatch(this::covers)))
        .toList();
  }

  /// The same for published lines. A backend may drop a line that no supported Python needs, but it
  /// adds none.
  public List<DeclaredRequirement> undeclared(List<DeclaredRequirement> published) {
    Set<DeclaredRequirement> lacking = new HashSet<>(lacks(published));
    return published.stream()
        .filter(line ->
            lacking.contains(line) || (!isOwn(line) && !byTarget.containsKey(line.target())))
        .toList();
  }

  private boolean isOwn(DeclaredRequirement line) {
    return line.target().name().equals(project)
        && line.target().url().isEmpty()
        && !line.mayApplyWithoutExtras();
  }

  /// hatchling replaces a project's own extras by their requirements.
  private List<DeclaredRequirement> expanded(List<DeclaredRequirement> given) {
    List<DeclaredRequirement> all = new ArrayList<>(given);
    given.stream()
        .filter(this::isOwn)
        .flatMap(own -> replaced(own, given))
        .limit(MOST_LINES)
        .forEach(all::add);
    return all;
  }

  private Stream<DeclaredRequirement> replaced(
      DeclaredRequirement own, List<DeclaredRequirement> given) {
    List<DeclaredRequirement> all = new ArrayList<>();
    List<DeclaredRequirement> level = List.of(own);
    for (int depth = 0; depth < MOST_DEPTH && !level.isEmpty(); depth++) {
      List<DeclaredRequirement> next = new ArrayList<>();
      for (DeclaredRequirement outer : level) {
        work += (long) given.size() * outer.target().extras().size();
        if (isExhausted()) {
          return Stream.of(own);
        }
        for (DeclaredRequirement line : given) {
          for (String extra : outer.target().extras()) {
            if (line.extras().anyMatch(extra::equals)) {
              work += 100;
              List<Marker> markers = new ArrayList<>(outer.markers());
              line.markers().forEach(marker -> markers.add(withExtra(marker, extra)));
              (isOwn(line) ? next : all)
                  .add(
                      new DeclaredRequirement(
                          line.text(), line.target(), line.versions(), markers));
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
    return work > MOST_WORK;
  }

  private static Marker withExtra(Marker marker, String extra) {
    return switch (marker) {
      case Marker.Compound(List<Marker> parts, List<String> words) ->
          new Marker.Compound(parts.stream().map(part -> withExtra(part, extra)).toList(), words);
      case Marker.Comparison one
          when DeclaredRequirement.variable(one).equals("extra")
              && one.operator().matches("==|!=") ->
          DeclaredRequirement.literal(one).equals(extra) == one.operator().equals("==")
              ? ALWAYS
              : NEVER;
      // It now speaks of another extra than the user's, so it equals no other comparison.
      case Marker.Comparison one when DeclaredRequirement.variable(one).equals("extra") ->
          new Marker.Comparison(
              Marker.Operand.variable("extra " + extra),
              "==",
              Marker.Operand.literal(one.toString()));
      case Marker.Comparison one -> one;
    };
  }

  private boolean covers(DeclaredRequirement line) {
    List<DeclaredRequirement> alike =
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
    MarkerImplicationSolver forms = new MarkerImplicationSolver(pythons);
    boolean implied = !isExhausted() && forms.implies(line, alike);
    work += forms.steps();
    return implied;
  }

  /// Whether two sets of alternatives allow the same versions.
  public static boolean sameVersions(
      List<VersionSpecifierSet> one, List<VersionSpecifierSet> other) {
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
  private static boolean namesPrerelease(List<VersionSpecifierSet> sets) {
    return VERSION
        .matcher(sets.toString())
        .results()
        .flatMap(found -> Version.tryParse(found.group()).stream())
        .anyMatch(Version::isPrerelease);
  }

  /// The versions in a text, and their neighbours on both sides.
  static Stream<String> probes(String text) {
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
