package org.asaman.formats.wheel;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;

/// Compares the contents of a built wheel with those of the published wheel of the same release.
public final class WheelContentsComparison {
  private static final Pattern EXTRA_PATTERN =
      Pattern.compile("extra *== *['\"]([\\w.-]{1,100})['\"]");

  /// Matches development extras such as `dev` and `test`. They are not compared, because `setup.py`
  /// often reads their requirements from files that are not in the sdist.
  private static final Pattern DEVELOPMENT_EXTRA_PATTERN =
      Pattern.compile("dev(el(op(ment)?)?)?|test(s|ing)?|doc(s|umentation)?|lint(ing)?");

  /// The comparison evaluates each requirement once per extra. Without this limit, a malicious
  /// index could make it take hours.
  private static final int MAX_EXTRAS = 200;

  private final WheelContents built;
  private final WheelContents published;
  private final Map<String, String> builtPaths;
  private final Map<String, String> publishedPaths;
  private final SortedMap<String, Optional<String>> changedFiles = new TreeMap<>();

  public WheelContentsComparison(WheelContents built, WheelContents published) {
    this(built, built.normalizedPaths(), published, published.normalizedPaths());
  }

  private WheelContentsComparison(
      WheelContents built,
      Map<String, String> builtPaths,
      WheelContents published,
      Map<String, String> publishedPaths) {
    this.built = built;
    this.published = published;
    this.builtPaths = builtPaths;
    this.publishedPaths = publishedPaths;
    builtPaths.forEach((normalizedPath, path) -> {
      Optional<String> publishedPath = Optional.ofNullable(publishedPaths.get(normalizedPath));
      if (!checksum(built, Optional.of(path)).equals(checksum(published, publishedPath))) {
        changedFiles.put(path, publishedPath);
      }
    });
  }

  public WheelContents built() {
    return built;
  }

  public WheelContents published() {
    return published;
  }

  /// Returns a comparison with the built and the published wheel swapped.
  public WheelContentsComparison reversed() {
    return new WheelContentsComparison(published, publishedPaths, built, builtPaths);
  }

  /// Returns the published entry points that the built wheel lacks, or maps to another object.
  public List<String> lostEntryPoints() {
    Set<String> builtEntryPoints =
        values(built, WheelContents.Metadata::entryPoints).collect(Collectors.toSet());
    return values(published, WheelContents.Metadata::entryPoints)
        .filter(line -> !builtEntryPoints.contains(line))
        .toList();
  }

  /// Returns the shared libraries that only the published wheel bundles.
  public List<String> missingLibraries() {
    return published.librariesNotIn(built);
  }

  /// Returns true if the built wheel has neither modules nor data.
  public boolean isBuiltWheelEmpty() {
    return builtPaths.isEmpty();
  }

  /// Returns the published modules and data that the built wheel lacks, extension modules first.
  ///
  /// Some publishers gzip data files after the build, so a built `a.json` matches a published
  /// `a.json.gz`.
  public List<String> missingFiles() {
    return publishedPaths.entrySet().stream()
        .filter(file ->
            !builtPaths.containsKey(file.getKey())
                && !builtPaths.containsKey(file.getKey().replaceFirst("\\.gz$", "")))
        .map(Map.Entry::getValue)
        .sorted(Comparator.comparing(path -> !MachineCode.isExtensionModule(path)))
        .toList();
  }

  /// Returns the published wheel's dependencies that the built wheel omits, or requires with fewer
  /// extras. Version bounds are not compared.
  ///
  /// @param markers the environment markers of the Python that the wheel is installed for
  public Set<ProjectName> lostRequirements(ProjectName project, Map<String, String> markers) {
    List<Requirement> builtRequirements = requirements(built);
    List<Requirement> publishedRequirements = requirements(published);
    Stream<Set<String>> singleExtras =
        values(published, WheelContents.Metadata::requirements)
            .flatMap(text -> EXTRA_PATTERN.matcher(text).results())
            .map(match -> ProjectName.normalize(match.group(1)))
            .filter(DEVELOPMENT_EXTRA_PATTERN.asMatchPredicate().negate())
            .distinct()
            .limit(MAX_EXTRAS)
            .map(Set::of);
    Set<ProjectName> lostPackages = new TreeSet<>();
    for (Set<String> extra : Stream.concat(Stream.of(Set.<String>of()), singleExtras).toList()) {
      Set<String> builtNames = requiredNames(builtRequirements, markers, extra);
      // Skip an extra that requires the package itself, as in `all = ["demo[cache]"]`. Its
      // requirements may come indirectly, here through the `cache` extra.
      if (extra.isEmpty() || !builtNames.contains(project.value())) {
        requiredNames(publishedRequirements, markers, extra).stream()
            .filter(name -> !builtNames.contains(name))
            .map(name -> ProjectName.of(name.replaceFirst("\\[.*", "")))
            .filter(name -> !name.equals(project))
            .forEach(lostPackages::add);
      }
    }
    return lostPackages;
  }

  /// Returns the name of each requirement that applies, and also `name[extra]` for its extras.
  private static Set<String> requiredNames(
      List<Requirement> requirements, Map<String, String> markers, Set<String> extras) {
    return requirements.stream()
        .filter(requirement -> requirement.isKnownToApply(markers, extras))
        .flatMap(requirement ->
            Stream.concat(
                Stream.of(requirement.name().value()),
                requirement.extras().stream()
                    .map(ProjectName::normalize)
                    .map(name -> requirement.name() + "[" + name + "]")))
        .collect(Collectors.toSet());
  }

  private static List<Requirement> requirements(WheelContents wheel) {
    return values(wheel, WheelContents.Metadata::requirements)
        .flatMap(text -> Requirement.tryParse(text).stream())
        .toList();
  }

  private static Stream<String> values(
      WheelContents wheel, Function<WheelContents.Metadata, List<String>> field) {
    return wheel.metadata().map(field).stream().flatMap(List::stream);
  }

  /// Returns the modules and data files of the built wheel that are new or changed, compared with
  /// the published wheel. New empty files are ignored.
  ///
  /// @return a map from each path in the built wheel to its path in the published wheel, if any
  public SortedMap<String, Optional<String>> changedFiles() {
    return changedFiles;
  }

  /// Returns a file's checksum. If `path` is absent, returns the checksum of an empty file.
  private static WheelContents.Checksum checksum(WheelContents wheel, Optional<String> path) {
    return path.map(name -> wheel.files().get(name)).orElse(WheelContents.Checksum.EMPTY);
  }
}
