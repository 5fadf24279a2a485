package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// Finds the settings of a uv project that have changed since its `uv.lock` was generated.
record UvSettingsChangeDetector(UvLock lock, Map<String, String> markers) {
  private static final int MAX_PYTHON_MINOR = 30;

  /// Returns the names of the settings that changed since `uv.lock` was written, such as
  /// `requires-python`.
  ///
  /// @param workspaceFolders the member folders from `[tool.uv.workspace]`
  List<String> findChangedSettings(List<Path> workspaceFolders) {
    Optional<TomlTableReader> pyproject =
        PyprojectDependencies.readTomlNextTo(Path.of(lock.root().file()));
    if (pyproject.isEmpty()) {
      return List.of();
    }
    TomlTableReader uvSettings = pyproject.get().tableAt("tool.uv");
    Map<String, Boolean> upToDateBySetting = new LinkedHashMap<>();
    upToDateBySetting.put("requires-python", matchesRequiresPython());
    upToDateBySetting.put(
        "workspace", workspaceFolders.stream().allMatch(this::isMemberLockedOrIgnored));
    upToDateBySetting.put("conflicts", matchesConflicts(uvSettings.tableLists("conflicts")));
    upToDateBySetting.put(
        "sources",
        UvSourceComparer.ignoresSources(uvSettings)
            || (matchesSources(uvSettings) && matchesIndexes(uvSettings)));
    upToDateBySetting.put(
        "environments", uvSettings.has("environments") || !lock.root().has("supported-markers"));
    upToDateBySetting.put(
        "resolution",
        uvSettings
            .optionalString("resolution")
            .map(
                lock.root().tableAt("options").optionalString("resolution-mode").orElse("highest")
                    ::equals)
            .orElse(true));
    // Check the following settings only if uv.lock has `metadata` tables. A file without them was
    // written by `uv lock --preview`, which does not store all constraints and overrides.
    if (lock.memberEntries().stream().anyMatch(member -> member.has("metadata"))) {
      upToDateBySetting.put(
          "constraint-dependencies",
          matchesRequirements(uvSettings, "constraint-dependencies", "constraints"));
      upToDateBySetting.put(
          "override-dependencies",
          matchesRequirements(uvSettings, "override-dependencies", "overrides"));
      upToDateBySetting.put(
          "exclude-dependencies",
          Set.copyOf(uvSettings.parseEach("exclude-dependencies", ProjectName::of))
              .equals(
                  Set.copyOf(
                      lock.root().tableAt("manifest").parseEach("excludes", ProjectName::of))));
    }
    return upToDateBySetting.keySet().stream()
        .filter(name -> !upToDateBySetting.getOrDefault(name, true))
        .toList();
  }

  /// Returns true if the declared and locked `requires-python` allow the same minor versions. The
  /// specifiers cannot be compared directly, because uv rewrites them.
  private boolean matchesRequiresPython() {
    List<PyprojectDependencies> members =
        lock.memberFolders().values().stream()
            .flatMap(folder ->
                PyprojectDependencies.readNextTo(PackageManager.UV.lockIn(folder)).stream())
            .toList();
    Optional<VersionSpecifierSet> declaredRange =
        members.stream()
            .map(member -> member.root().tableAt("project"))
            .flatMap(table ->
                table.parseOptional("requires-python", VersionSpecifierSet::parse).stream())
            .reduce(VersionSpecifierSet::and);
    // If a workspace member's pyproject.toml is missing, assume that `requires-python` is
    // unchanged. Docker builds often copy only the root pyproject.toml.
    return declaredRange.isEmpty()
        || members.size() < lock.memberEntries().size()
        || lock.requiresPython().isEmpty()
        || IntStream.rangeClosed(0, MAX_PYTHON_MINOR)
            .mapToObj(minor -> Version.parse("3." + minor + ".99"))
            .allMatch(python ->
                declaredRange.get().contains(python)
                    == lock.requiresPython().get().contains(python));
  }

  private boolean isMemberLockedOrIgnored(Path folder) {
    return lock.memberFolders().containsValue(PathCanonicalizer.of(folder))
        || PyprojectDependencies.readNextTo(PackageManager.UV.lockIn(folder))
            .filter(member ->
                member.root().has("project") && !member.root().tableAt("tool.uv").has("managed"))
            .isEmpty();
  }

  /// Returns true if `uv.lock` is up to date with the `tool.uv.conflicts` setting, which lists
  /// mutually exclusive extras and groups. Additional conflicts in `uv.lock` are tolerated, because
  /// uv infers some itself.
  private boolean matchesConflicts(List<List<TomlTableReader>> declaredConflicts) {
    List<Set<String>> lockedConflicts =
        lock.root().tableLists("conflicts").stream()
            .map(UvSettingsChangeDetector::conflictItemNames)
            .toList();
    return lockedConflicts.containsAll(
            declaredConflicts.stream().map(UvSettingsChangeDetector::conflictItemNames).toList())
        && (lockedConflicts.isEmpty()
            || !declaredConflicts.isEmpty()
            || lock.memberEntries().size() > 1);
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

  /// Returns true if each member's dependencies are locked from where its `pyproject.toml` says.
  private boolean matchesSources(TomlTableReader uvSettings) {
    UvSourceComparer comparer = new UvSourceComparer(lock, markers, uvSettings);
    return lock.memberEntries().stream()
        .allMatch(member ->
            PyprojectDependencies.readNextTo(PackageManager.UV.lockIn(lock.memberFolder(member)))
                .filter(project -> !project.hasDynamicDependencies())
                .map(project ->
                    comparer.matches(
                        NormalizedUvRequirement.fromDeclared(project.root(), markers),
                        NormalizedUvRequirement.fromLocked(member, markers),
                        project.root().tableAt("tool.uv")))
                .orElse(true));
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

  private boolean matchesRequirements(
      TomlTableReader uvSettings, String setting, String manifestKey) {
    Set<NormalizedUvRequirement> declaredRequirements =
        NormalizedUvRequirement.fromDeclared(
            "", uvSettings.parseEach(setting, Requirement::parse), markers);
    Set<NormalizedUvRequirement> lockedRequirements =
        NormalizedUvRequirement.fromLocked(
            "", lock.root().tableAt("manifest").tables(manifestKey), markers);
    return declaredRequirements.stream()
            .allMatch(requirement ->
                lockedRequirements.stream()
                    .anyMatch(lockedRequirement -> lockedRequirement.matches(requirement)))
        && lockedRequirements.stream()
            .allMatch(lockedRequirement ->
                declaredRequirements.stream().anyMatch(lockedRequirement::matches));
  }
}
