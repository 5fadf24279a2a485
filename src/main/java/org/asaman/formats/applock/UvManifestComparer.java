package org.asaman.formats.applock;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.TomlTableReader;

/// Compares the `[manifest]` of `uv.lock` with the settings that change what packages require, such
/// as `override-dependencies`. Like uv, it ignores a new entry for a package that is not locked.
///
/// @param lockCheck collects the names of the changed settings
record UvManifestComparer(UvLock lock, OutdatedLockCheck lockCheck) {
  /// The package whose dependencies an entry changes. Without a version, it means all releases.
  private record Scope(ProjectName name, Optional<Version> version) {
    static Scope parse(TomlTableReader table) {
      return new Scope(
          table.parseRequired("name", ProjectName::of),
          table.parseOptional("version", Version::parse));
    }
  }

  /// @param uvSettings the `[tool.uv]` table
  /// @param projectSettings that table, or the `uv.toml` that replaces its options
  void compare(TomlTableReader uvSettings, TomlTableReader projectSettings) {
    TomlTableReader manifest = lock.root().tableAt("manifest");
    List<RecordedRequirement> constraints = RecordedRequirement.parseAll(manifest, "constraints");
    List<RecordedRequirement> declaredConstraints =
        readEntries(uvSettings, "constraint-dependencies")
            .getOrDefault(Optional.empty(), List.of());
    lock.checkLockedVersions(declaredConstraints, lockCheck);
    // With this feature, uv omits the constraints that the locked versions satisfy.
    if (!projectSettings
        .toMap()
        .getOrDefault("preview-features", "")
        .toString()
        .contains("resolution-inputs")) {
      check(
          "constraint-dependencies",
          matches(restrictions(constraints), restrictions(declaredConstraints)));
    }
    check(
        "build-constraint-dependencies",
        findChanged(
                RecordedRequirement.parseAll(manifest, "build-constraints"),
                readEntries(uvSettings, "build-constraint-dependencies")
                    .getOrDefault(Optional.empty(), List.of()))
            .isEmpty());
    check(
        "override-dependencies",
        matches(
            readEntries(manifest, "overrides"), readEntries(uvSettings, "override-dependencies")));
    check(
        "exclude-dependencies",
        matches(
            readEntries(manifest, "excludes"), readEntries(uvSettings, "exclude-dependencies")));
    check("dependency-metadata", matches(readMetadata(manifest), readMetadata(projectSettings)));
  }

  private void check(String setting, boolean isUnchanged) {
    if (!isUnchanged) {
      lockCheck.addChangedSetting(setting);
    }
  }

  /// Reads a list of requirements, in which a table may hold those for one package. The key of the
  /// other requirements is empty.
  private static Map<Optional<Scope>, List<RecordedRequirement>> readEntries(
      TomlTableReader table, String key) {
    Map<Optional<Scope>, List<RecordedRequirement>> entries = new HashMap<>();
    Function<Optional<Scope>, List<RecordedRequirement>> listOf =
        scope -> entries.computeIfAbsent(scope, _ -> new ArrayList<>());
    var _ =
        table.mapStringsAndTables(
            key,
            text -> listOf.apply(Optional.empty()).add(parse(table, key, text)),
            entry -> {
              if (entry.has("package")) {
                return listOf
                    .apply(Optional.of(Scope.parse(entry.table("package"))))
                    .addAll(
                        readEntries(entry, "dependencies")
                            .getOrDefault(Optional.empty(), List.of()));
              }
              return listOf
                  .apply(Optional.empty())
                  .add(
                      entry.has("requirement")
                          ? parse(entry, "requirement", entry.string("requirement"))
                          : RecordedRequirement.parse(entry));
            });
    return entries;
  }

  private static Map<Optional<Scope>, List<RecordedRequirement>> readMetadata(
      TomlTableReader table) {
    Map<Optional<Scope>, List<RecordedRequirement>> entries = new HashMap<>();
    for (TomlTableReader entry : table.tables("dependency-metadata")) {
      entries.put(
          Optional.of(Scope.parse(entry)),
          readEntries(entry, "requires-dist").getOrDefault(Optional.empty(), List.of()));
    }
    return entries;
  }

  private static RecordedRequirement parse(TomlTableReader table, String key, String text) {
    return new RecordedRequirement(
        table.parseValue(key, text, Requirement::parse), /* hasVersions= */ true);
  }

  /// Returns the constraints that apply somewhere, without their extras, which have no effect.
  private Map<Optional<Scope>, List<RecordedRequirement>> restrictions(
      List<RecordedRequirement> constraints) {
    return Map.of(
        Optional.empty(),
        constraints.stream()
            .filter(constraint ->
                constraint.requirement().marker().stream()
                    .noneMatch(marker ->
                        lockCheck.markerComparer().areEquivalent(marker, Marker.of(false))))
            .map(constraint ->
                new RecordedRequirement(
                    constraint.requirement().withExtras(new TreeSet<>()), constraint.hasVersions()))
            .toList());
  }

  private boolean matches(
      Map<Optional<Scope>, List<RecordedRequirement>> recorded,
      Map<Optional<Scope>, List<RecordedRequirement>> declared) {
    List<RecordedRequirement> global = recorded.getOrDefault(Optional.empty(), List.of());
    Set<ProjectName> relevantNames =
        Stream.of(
                lock.packageNames().stream(),
                global.stream().map(RecordedRequirement::name),
                recorded.keySet().stream().flatMap(Optional::stream).map(Scope::name))
            .flatMap(names -> names)
            .collect(Collectors.toSet());
    return findChanged(global, declared.getOrDefault(Optional.empty(), List.of())).stream()
            .noneMatch(relevantNames::contains)
        && Stream.concat(recorded.keySet().stream(), declared.keySet().stream())
            .filter(scope -> scope.map(Scope::name).filter(relevantNames::contains).isPresent())
            .allMatch(scope ->
                recorded.containsKey(scope) == declared.containsKey(scope)
                    && findChanged(
                            recorded.getOrDefault(scope, List.of()),
                            declared.getOrDefault(scope, List.of()))
                        .isEmpty());
  }

  private List<ProjectName> findChanged(
      List<RecordedRequirement> recorded, List<RecordedRequirement> declared) {
    return RecordedRequirement.findChanged(
        recorded,
        declared.stream().map(RecordedRequirement::requirement).toList(),
        lockCheck.markerComparer());
  }
}
