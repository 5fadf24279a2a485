package org.asaman.check.input;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.PackageChange;
import org.asaman.check.result.PackageChange.Kind;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.DependencyUrlOrPath;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;

/// Describes how one requirement differs from the one that it replaces, for [ProjectDifference].
final class PackageChangeDescriber {
  private static final String DEFAULT_INDEX = "the index";
  private static final int MAX_OTHER_PINS = 100;

  /// Maps the name of each system to a pattern for the names of the wheels that it can install.
  private static final Map<String, String> WHEELS_BY_SYSTEM =
      new TreeMap<>(
          Map.of(
              "Linux", ".*-(any|[^-]*linux[^-]*)\\.whl",
              "macOS", ".*-(any|macosx[^-]*)\\.whl",
              "Windows", ".*-(any|win[^-]*)\\.whl"));

  /// For each lock file, tests whether the project needs a package without any dependency group.
  private final ComputeOnceMap<String, Predicate<ProjectName>> production = new ComputeOnceMap<>();

  private final Set<Release> moved;

  /// @param underOtherRules see [ProjectDifference#underOtherRules]
  PackageChangeDescriber(List<RequirementLine> underOtherRules) {
    this.moved =
        DependencyToVerify.listPins(underOtherRules)
            .map(DependencyToVerify::release)
            .collect(Collectors.toSet());
  }

  /// @param old the requirement that `line` replaces
  /// @param siblings all current requirements for the same package
  PackageChange describe(
      Optional<RequirementLine> old, RequirementLine line, List<RequirementLine> siblings) {
    ProjectName name = line.project().orElseThrow();
    Optional<Version> before = old.flatMap(PackageChangeDescriber::versionOf);
    Optional<Version> after = versionOf(line);
    boolean hasMoved =
        after.filter(version -> moved.contains(new Release(name, version))).isPresent();
    Kind kindWithoutOld = hasMoved ? Kind.MOVED : Kind.ADDED;
    Kind kind =
        before.isPresent() && after.isPresent()
            ? Kind.between(before.get(), after.get())
            : old.isPresent() ? Kind.CHANGED : kindWithoutOld;
    Optional<RequirementLine> comparable =
        old.filter(earlier -> isFromIndex(earlier) && isFromIndex(line));
    boolean isSameRelease = before.equals(after);
    return new PackageChange(
        name,
        kind,
        before,
        after,
        !production.get(line.origin().file(), () -> readProduction(line)).test(name),
        describeSource(old, line),
        comparable
            .filter(_ -> isSameRelease)
            .map(earlier -> listFilesOnlyIn(line, earlier))
            .orElse(List.of()),
        comparable
            .map(earlier ->
                isSameRelease ? listFilesOnlyIn(earlier, line) : listLostKinds(earlier, line))
            .orElse(List.of()),
        siblings.stream()
            .filter(other -> contradicts(line, other))
            .limit(MAX_OTHER_PINS)
            .map(other ->
                other.origin().file() + ":" + other.origin().line() + " pins " + other.target())
            .distinct()
            .toList());
  }

  static PackageChange describeRemoval(RequirementLine old) {
    return new PackageChange(
        old.project().orElseThrow(),
        Kind.REMOVED,
        versionOf(old),
        Optional.empty(),
        /* isForDevelopment= */ false,
        Optional.empty(),
        List.of(),
        List.of(),
        List.of());
  }

  static Optional<Version> versionOf(RequirementLine line) {
    return line.target() instanceof RequirementTarget.NonIndexDependency dependency
        ? dependency.version()
        : PackageManagerBuildConfig.exactVersion(line);
  }

  /// Returns a key that is equal for two requirements which install the same files from one source.
  static List<?> identify(RequirementLine line) {
    return List.of(line.project(), versionOf(line), sourceOf(line), Set.copyOf(line.allHashes()));
  }

  private static boolean isFromIndex(RequirementLine line) {
    return line.target() instanceof RequirementTarget.Named;
  }

  /// Returns the index, repository or URL, without credentials. A repository includes its commit.
  static String sourceOf(RequirementLine line) {
    String source =
        switch (line.target()) {
          case RequirementTarget.NonIndexDependency dependency -> dependency.source().text();
          case RequirementTarget.Url url -> url.uri().toString();
          case RequirementTarget.Git git -> git.source().toString();
          case RequirementTarget.ArchivePath archive ->
              String.valueOf(archive.path().getFileName());
          default -> line.index().map(Object::toString).orElse(DEFAULT_INDEX);
        };
    return new DependencyUrlOrPath(source).text();
  }

  private static Optional<PackageChange.Source> describeSource(
      Optional<RequirementLine> old, RequirementLine line) {
    // A file that names no index may still use the one that the other file names.
    boolean hasMoved =
        old.filter(earlier -> !sourceOf(earlier).equals(sourceOf(line)))
            .filter(earlier ->
                !isFromIndex(earlier) || (earlier.index().isPresent() && line.index().isPresent()))
            .isPresent();
    if (isFromIndex(line) ? !hasMoved : line.target() instanceof RequirementTarget.Invalid) {
      return Optional.empty();
    }
    return Optional.of(
        new PackageChange.Source(old.map(PackageChangeDescriber::sourceOf), sourceOf(line)));
  }

  /// Names the files that only `line` allows. A requirements file has hashes, but no names.
  private static List<String> listFilesOnlyIn(RequirementLine line, RequirementLine other) {
    Set<Hash> otherHashes = Set.copyOf(other.allHashes());
    Map<Hash, String> names = new HashMap<>();
    line.files().forEach(file -> names.putIfAbsent(file.hash(), file.name()));
    return line.allHashes().stream()
        .filter(hash -> !otherHashes.isEmpty() && !otherHashes.contains(hash))
        .map(hash -> names.getOrDefault(hash, hash.toString()))
        .distinct()
        .toList();
  }

  /// Names the kinds of file that the old release had in the lock, and the new one lacks.
  private static List<String> listLostKinds(RequirementLine old, RequirementLine line) {
    Predicate<Predicate<String>> isLost =
        kind ->
            old.files().stream().map(LockedFile::name).anyMatch(kind)
                && !line.files().isEmpty()
                && line.files().stream().map(LockedFile::name).noneMatch(kind);
    List<String> lost = new ArrayList<>();
    if (isLost.test(ArchiveFileExtensions::isSdist)) {
      lost.add(PackageChange.SDIST);
    }
    WHEELS_BY_SYSTEM.forEach((system, pattern) -> {
      if (isLost.test(name -> name.matches(pattern))) {
        lost.add("the wheels for " + system);
      }
    });
    return lost;
  }

  /// Whether two requirements pin different versions for every platform. One lock file may have
  /// several versions for groups or extras that exclude each other.
  private static boolean contradicts(RequirementLine line, RequirementLine other) {
    return Stream.of(line, other)
            .allMatch(pin -> pin.target().marker().isEmpty() && versionOf(pin).isPresent())
        && !versionOf(line).equals(versionOf(other))
        && !(line.origin().file().equals(other.origin().file()) && !line.files().isEmpty());
  }

  /// A requirements file has no groups, so the project needs all its packages.
  private static Predicate<ProjectName> readProduction(RequirementLine line) {
    Path file = Path.of(line.origin().file());
    List<Problem> problems = new ArrayList<>();
    GroupAndExtraSelection selection =
        GroupAndExtraSelection.BUILD_DEFAULTS.withAllExtras().withoutGroups();
    Optional<Set<ProjectName>> names =
        Optional.of(file)
            .filter(DependencyFileReader::isLock)
            .flatMap(_ ->
                ExceptionTranslator.tryGet(() ->
                    new DependencyFileReader(Map.of(), () -> Marker.ANY_PLATFORM, selection)
                        .read(file, problems)
                        .lines()))
            .map(lines ->
                lines.stream()
                    .flatMap(other -> other.project().stream())
                    .collect(Collectors.toSet()));
    return name -> names.isEmpty() || !problems.isEmpty() || names.get().contains(name);
  }
}
