package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// Finds the settings of a uv project or script that have changed since its lock was generated.
///
/// @param lockCheck collects the names of those settings
record UvSettingsChangeDetector(UvLock lock, OutdatedLockCheck lockCheck, UvProjectConfig config) {
  UvSettingsChangeDetector(UvLock lock, OutdatedLockCheck lockCheck) {
    this(lock, lockCheck, lockCheck.readUvConfig());
  }

  void compareScript(TomlTableReader metadata) {
    TomlTableReader uvSettings = metadata.tableAt("tool.uv");
    check("requires-python", matchesRequiresPython(Stream.of(metadata)));
    compareResolverInputs(uvSettings, uvSettings, config.personalSettings());
  }

  void compareWorkspace(TomlTableReader pyproject) {
    TomlTableReader uvSettings = pyproject.tableAt("tool.uv");
    List<TomlTableReader> members = new ArrayList<>();
    for (TomlTableReader entry : lock.memberEntries()) {
      lock.readProject(entry)
          .ifPresent(member -> {
            members.add(member.root());
            check("build-system or package", matchesPackageMode(entry, member.root()));
            compareGroupSettings(entry, member.root());
          });
    }
    if (!pyproject.has("project")) {
      compareGroupSettings(lock.root().tableAt("manifest"), pyproject);
    }
    // Docker builds often copy only the root pyproject.toml.
    if (members.size() == lock.memberEntries().size()) {
      check(
          "requires-python",
          matchesRequiresPython(members.stream().map(member -> member.tableAt("project"))));
      check(
          "conflicts",
          matchesConflicts(Stream.concat(Stream.of(pyproject), members.stream()).toList()));
    }
    check("workspace", matchesMembers(config.workspaceFolders()));
    check("sources", UvSourceComparer.ignoresSources(uvSettings) || matchesIndexes(uvSettings));
    check("environments", matchesMarkers(uvSettings, "environments", "supported-markers"));
    check(
        "required-environments",
        matchesMarkers(uvSettings, "required-environments", "required-markers"));
    check(
        "minimum-libc-version",
        uvSettings
            .tableAt("minimum-libc-version")
            .toMap()
            .equals(lock.root().tableAt("options.minimum-libc-version").toMap()));
    compareResolverInputs(uvSettings, config.projectSettings(), config.personalSettings());
  }

  /// @param uvSettings the `[tool.uv]` table
  /// @param projectSettings that table, or the `uv.toml` that replaces its options
  private void compareResolverInputs(
      TomlTableReader uvSettings,
      TomlTableReader projectSettings,
      List<TomlTableReader> personalSettings) {
    new UvOptionsComparer(lock, projectSettings, personalSettings)
        .findChanged()
        .forEach(lockCheck::addChangedSetting);
    // `uv lock --preview` omits the `metadata` tables, and does not store all constraints.
    if (lock.localEntries().stream()
        .allMatch(entry -> entry.has("metadata") || !entry.has("dependencies"))) {
      new UvManifestComparer(lock, lockCheck).compare(uvSettings, projectSettings);
    }
  }

  private void check(String setting, boolean isUnchanged) {
    if (!isUnchanged) {
      lockCheck.addChangedSetting(setting);
    }
  }

  private boolean matchesRequiresPython(Stream<TomlTableReader> tables) {
    return tables
        .flatMap(
            table -> table.parseOptional("requires-python", VersionSpecifierSet::parse).stream())
        .reduce(VersionSpecifierSet::and)
        .flatMap(declared ->
            lock.requiresPython()
                .map(locked -> lockCheck.markerComparer().haveSameBounds(declared, locked)))
        .orElse(true);
  }

  /// Returns true unless the member has become a package that uv builds, or stopped being one.
  private boolean matchesPackageMode(TomlTableReader entry, TomlTableReader pyproject) {
    Optional<Boolean> isPackage =
        PackageManager.UV
            .readPackageMode(pyproject.tableAt("tool.uv"))
            .or(() -> Optional.of(true).filter(_ -> pyproject.has("build-system")))
            // In a workspace, uv builds a member that is required, even without a build system.
            .or(() ->
                Optional.of(false).filter(_ -> !lock.root().tableAt("manifest").has("members")));
    return lock.revision() == 0
        || !isPackage.equals(Optional.of(entry.table("source").has("virtual")));
  }

  /// @param recorded the member's entry in the lock, or the manifest for a root without a project
  private void compareGroupSettings(TomlTableReader recorded, TomlTableReader pyproject) {
    if (lock.revision() < 5) {
      return;
    }
    check(
        "default-groups",
        UvLock.readDefaultGroups(recorded)
            .equals(UvLock.readDefaultGroups(pyproject.tableAt("tool.uv"))));
    TomlTableReader pythons = recorded.tableOrEmpty("group-requires-python");
    new UvDeclaredRequirements(pyproject)
        .groups()
        .forEach((name, group) ->
            check(
                "dependency-groups",
                lockCheck
                    .markerComparer()
                    .haveSameBounds(
                        group.requiresPython(),
                        pythons
                            .parseOptional(name, VersionSpecifierSet::parse)
                            .orElse(VersionSpecifierSet.ANY))));
  }

  /// @param folders the root and the members of the workspace; empty if the lock is not in its root
  private boolean matchesMembers(List<Path> folders) {
    Set<Path> declared = folders.stream().map(PathCanonicalizer::of).collect(Collectors.toSet());
    Set<Path> locked = Set.copyOf(lock.memberFolders().values());
    return folders.isEmpty()
        || Stream.concat(declared.stream(), locked.stream())
            .filter(folder -> declared.contains(folder) != locked.contains(folder))
            .flatMap(folder ->
                PyprojectDependencies.readNextTo(PackageManager.UV.lockIn(folder)).stream())
            .noneMatch(member ->
                member.root().has("project") && !member.root().tableAt("tool.uv").has("managed"));
  }

  private boolean matchesMarkers(TomlTableReader uvSettings, String setting, String lockKey) {
    MarkerComparer comparer = lockCheck.markerComparer();
    List<Marker> locked = lock.root().parseEach(lockKey, Marker::parse);
    // uv does not write a marker that always holds.
    List<Marker> declared =
        uvSettings.stringOrStrings(setting).stream()
            .flatMap(text ->
                UvMarkerNormalizer.normalize(uvSettings.parseValue(setting, text, Marker::parse))
                    .stream())
            .filter(marker -> !comparer.areEquivalent(marker, Marker.of(true)))
            .toList();
    return declared.size() == locked.size()
        && IntStream.range(0, locked.size())
            .allMatch(index -> comparer.areEquivalent(declared.get(index), locked.get(index)));
  }

  /// Returns true if `uv.lock` is up to date with the `tool.uv.conflicts` setting, which lists
  /// mutually exclusive extras and groups. The lock also has those that uv infers for a group that
  /// includes another.
  private boolean matchesConflicts(List<TomlTableReader> pyprojects) {
    List<Set<String>> locked = readConflicts(lock.root());
    List<Set<String>> declared = new ArrayList<>();
    Set<String> includingGroups = new HashSet<>();
    for (TomlTableReader pyproject : pyprojects) {
      declared.addAll(readConflicts(pyproject.tableAt("tool.uv")));
      TomlTableReader groups = pyproject.tableOrEmpty("dependency-groups");
      groups.keys().stream()
          .filter(name -> groups.mapStringsAndTables(name, _ -> false, _ -> true).contains(true))
          .forEach(name -> includingGroups.add("group " + ProjectName.normalize(name)));
    }
    return locked.containsAll(declared)
        && locked.stream()
            .allMatch(conflict ->
                declared.contains(conflict)
                    || (!declared.isEmpty()
                        && conflict.stream().anyMatch(includingGroups::contains)));
  }

  private static List<Set<String>> readConflicts(TomlTableReader table) {
    return table.tableLists("conflicts").stream()
        .map(UvSettingsChangeDetector::conflictItemNames)
        .toList();
  }

  private static Set<String> conflictItemNames(List<TomlTableReader> conflict) {
    Set<String> names = new HashSet<>();
    for (TomlTableReader item : conflict) {
      for (String kind : List.of("extra", "group")) {
        item.optionalString(kind)
            .ifPresent(name -> names.add(kind + " " + ProjectName.normalize(name)));
      }
    }
    return names;
  }

  /// Returns true if each dependency that `uv.lock` pins to an index still has that index in
  /// `[tool.uv.sources]`. Workspaces with several members are not checked.
  private boolean matchesIndexes(TomlTableReader uvSettings) {
    TomlTableReader sources = uvSettings.tableOrEmpty("sources");
    return lock.memberEntries().size() > 1
        || lock.memberEntries().stream()
            .map(project -> project.tableAt("metadata"))
            .flatMap(metadata ->
                Stream.concat(
                    metadata.tables("requires-dist").stream(),
                    metadata.tableAt("requires-dev").keys().stream()
                        .flatMap(group -> metadata.tableAt("requires-dev").tables(group).stream())))
            .filter(requirement -> requirement.has("index"))
            .allMatch(requirement ->
                PyprojectDependencies.matchingKeys(sources, requirement.string("name")).stream()
                    .flatMap(name -> sources.tableOrTables(name).stream())
                    .anyMatch(source ->
                        source.has("index")
                            && findIndexUrl(source, uvSettings)
                                .map(normalizeUrl(requirement.string("index"))::equals)
                                .orElse(true)));
  }

  /// Returns the index URL for a `[tool.uv.sources]` entry such as `{ index = "pytorch" }`.
  ///
  /// The caller compares this URL with the one in `uv.lock`. uv writes local paths and URLs with
  /// credentials differently there, so this method returns empty for them.
  static Optional<String> findIndexUrl(TomlTableReader source, TomlTableReader uvSettings) {
    return uvSettings.tables("index").stream()
        .filter(index ->
            source.has("index")
                && index.optionalString("name").equals(source.optionalString("index")))
        .map(index -> normalizeUrl(index.string("url")))
        .filter(url -> url.matches("https?://[^@$]*"))
        .findFirst();
  }

  static String normalizeUrl(String url) {
    return url.toLowerCase(Locale.ROOT).replaceFirst(":(80|443)/", "/").replaceFirst("/$", "");
  }
}
