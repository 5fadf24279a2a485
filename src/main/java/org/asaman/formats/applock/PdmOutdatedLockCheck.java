package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.WorkspaceGlobs;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// Checks whether a `pdm.lock`, or a `pylock.toml` of PDM, still matches `pyproject.toml`, as `pdm
/// lock --check` does.
///
/// @param lockCheck collects the mismatches
record PdmOutdatedLockCheck(Path lockFile, OutdatedLockCheck lockCheck) {
  /// @param metadata the `[metadata]` of `pdm.lock`, or the `[tool.pdm]` of `pylock.toml`
  /// @param hash the stored hash of the project, unless the lock has `lock_inputs` instead
  /// @param comparePackages compares the locked packages with the declared dependencies
  void run(TomlTableReader metadata, Optional<String> hash, Runnable comparePackages) {
    Optional<PyprojectDependencies> project = PyprojectDependencies.readNextTo(lockFile);
    if (project.isPresent() && metadata.has("lock_inputs")) {
      comparePackages.run();
      Map<String, TomlTableReader> members = readMembers(project.get().root());
      TomlTableReader recordedMembers = metadata.tableAt("lock_inputs.workspace");
      compareInputs(metadata.tableAt("lock_inputs.project"), project.get(), members.size());
      if (members.keySet().equals(Set.copyOf(recordedMembers.keys()))) {
        members.forEach((path, member) ->
            compareInputs(recordedMembers.table(path), new PyprojectDependencies(member), 0));
      } else {
        lockCheck.addChangedSetting("workspace");
      }
    } else {
      lockCheck.compareHash(
          project.flatMap(pyproject -> hash.map(listHashes(pyproject.root())::contains)),
          comparePackages);
    }
  }

  /// Returns the hashes that PDM may have stored for the project and its workspace members.
  private List<String> listHashes(TomlTableReader pyproject) {
    String hash = computeHash(pyproject, readGroups(pyproject));
    if (!pyproject.tableAt("tool.pdm.workspace").keys().isEmpty()) {
      StringBuilder text = new StringBuilder(hash);
      readMembers(pyproject)
          .forEach((path, member) ->
              text.append('\0')
                  .append(path)
                  .append('\0')
                  .append(computeHash(member, readGroups(member))));
      return List.of(Digest.ofUtf8(text.toString()).hash());
    }
    // Before PDM read `[dependency-groups]`, it did not normalize the names of groups.
    return pyproject.has("dependency-groups")
        ? List.of(hash)
        : List.of(
            hash, computeHash(pyproject, pyproject.tableAt("tool.pdm.dev-dependencies").toMap()));
  }

  private Map<String, TomlTableReader> readMembers(TomlTableReader pyproject) {
    Path root = PathCanonicalizer.of(lockFile.toAbsolutePath().resolveSibling(""));
    Map<String, TomlTableReader> members = new TreeMap<>();
    for (Path folder :
        WorkspaceGlobs.expand(root, pyproject.tableAt("tool.pdm.workspace"), "members")) {
      PyprojectDependencies.readTomlNextTo(PackageManager.PDM.lockIn(folder))
          .ifPresent(member ->
              members.put(
                  root.relativize(PathCanonicalizer.of(folder)).toString().replace('\\', '/'),
                  member));
    }
    return members;
  }

  private static String computeHash(TomlTableReader pyproject, Map<String, ?> groups) {
    Map<String, Object> project = pyproject.tableAt("project").toMap();
    Map<String, Object> settings = pyproject.tableAt("tool.pdm").toMap();
    return ManifestHash.SPACED.of(
        Map.of(
            "sources", settings.getOrDefault("source", List.of()),
            "dependencies", project.getOrDefault("dependencies", List.of()),
            "dev-dependencies", groups,
            "optional-dependencies", project.getOrDefault("optional-dependencies", Map.of()),
            "requires-python", project.getOrDefault("requires-python", ""),
            "resolution", settings.getOrDefault("resolution", Map.of())));
  }

  private static Map<String, List<Object>> readGroups(TomlTableReader pyproject) {
    Map<String, List<Object>> groups = new TreeMap<>();
    for (String table : List.of("dependency-groups", "tool.pdm.dev-dependencies")) {
      pyproject
          .tableAt(table)
          .toMap()
          .forEach((name, entries) ->
              groups
                  .computeIfAbsent(ProjectName.normalize(name), _ -> new ArrayList<>())
                  .addAll(entries instanceof List<?> list ? list : List.of(entries)));
    }
    return groups;
  }

  /// Compares the copy of the project that PDM stores with its setting `lock_inputs`. That copy has
  /// no version constraints, and only a hash of each URL.
  ///
  /// @param memberCount the number of workspace members, which PDM lists as dependencies
  private void compareInputs(
      TomlTableReader recorded, PyprojectDependencies project, int memberCount) {
    TomlTableReader pyproject = project.root();
    if (!lockCheck
        .markerComparer()
        .allowSameVersions(readPython(pyproject.tableAt("project")), readPython(recorded))) {
      lockCheck.addChangedSetting("requires-python");
    }
    Map<List<String>, Object> resolution = pyproject.tableAt("tool.pdm.resolution").flatten();
    resolution.remove(List.of("lock_inputs"));
    resolution.replaceAll((_, value) ->
        value instanceof String text && text.contains("://") ? fingerprint(text) : value);
    if (!resolution.toString().equals(recorded.tableAt("resolution").flatten().toString())) {
      lockCheck.addChangedSetting("resolution");
    }
    if (!pyproject.tableAt("tool.pdm").tables("source").stream()
        .map(source -> source.optionalString("url").map(PdmOutdatedLockCheck::fingerprint))
        .toList()
        .equals(
            recorded.tables("sources").stream()
                .map(source -> source.optionalString("url"))
                .toList())) {
      lockCheck.addChangedSetting("source");
    }
    compareGroups(recorded.tableAt("groups"), project, memberCount);
  }

  private void compareGroups(
      TomlTableReader recorded, PyprojectDependencies project, int memberCount) {
    Map<String, List<Object>> groups = readGroups(project.root());
    TomlTableReader extras = project.root().tableAt("project.optional-dependencies");
    extras
        .keys()
        .forEach(
            extra -> groups.put(ProjectName.normalize(extra), List.copyOf(extras.strings(extra))));
    groups.put(
        PdmLock.DEFAULT_GROUP,
        List.copyOf(project.root().tableAt("project").strings("dependencies")));
    Set<String> names = groups.keySet();
    if (!names.equals(Set.copyOf(recorded.keys()))) {
      lockCheck.addChangedSetting("its groups or extras");
    }
    for (String name : names) {
      List<Requirement> copies =
          recorded.strings(name).stream()
              .flatMap(line -> Requirement.tryParse(line).stream())
              .toList();
      List<Requirement> declared = listRecordedRequirements(project, groups, name);
      // The copy of a requirement with a URL or path is only a hash, so only their number is
      // compared.
      Map<Boolean, List<Requirement>> byHasCopy =
          declared.stream()
              .collect(
                  Collectors.partitioningBy(requirement ->
                      copies.stream().anyMatch(copy -> copy.name().equals(requirement.name()))));
      lockCheck.compare(
          copies.stream()
              .map(copy -> new RecordedRequirement(copy, /* hasVersions= */ false))
              .toList(),
          byHasCopy.getOrDefault(true, List.of()));
      int unmatched =
          byHasCopy.getOrDefault(false, List.of()).size()
              - (recorded.strings(name).size() - copies.size());
      if (unmatched > 0 || unmatched < (name.equals(PdmLock.DEFAULT_GROUP) ? -memberCount : 0)) {
        lockCheck.addChangedSetting("its dependencies");
      }
    }
  }

  /// Returns the requirements that PDM records for a group: its own, and the own ones of each group
  /// or extra that it includes directly.
  private static List<Requirement> listRecordedRequirements(
      PyprojectDependencies project, Map<String, List<Object>> groups, String name) {
    Predicate<Requirement> isOwnProject =
        requirement -> project.name().equals(Optional.of(requirement.name()));
    Function<String, Stream<Requirement>> parse =
        group ->
            groups.getOrDefault(group, List.of()).stream()
                .filter(String.class::isInstance)
                .flatMap(line ->
                    DependencyEdge.parse(project.root(), line.toString()).requirement().stream());
    Stream<String> included =
        Stream.concat(
            parse.apply(name).filter(isOwnProject).flatMap(own -> own.extras().stream()),
            groups.getOrDefault(name, List.of()).stream()
                .flatMap(entry ->
                    entry instanceof Map<?, ?> table
                        ? table.values().stream().map(String::valueOf)
                        : Stream.empty()));
    return Stream.concat(Stream.of(name), GroupAndExtraSelection.normalize(included).stream())
        .flatMap(parse)
        .filter(isOwnProject.negate())
        .toList();
  }

  private static VersionSpecifierSet readPython(TomlTableReader table) {
    return table
        .parseOptional("requires-python", VersionSpecifierSet::parse)
        .orElse(VersionSpecifierSet.ANY);
  }

  private static String fingerprint(String text) {
    return "sha256:" + Digest.ofUtf8(text).hash();
  }
}
