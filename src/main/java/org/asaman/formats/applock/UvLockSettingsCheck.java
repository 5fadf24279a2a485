package org.asaman.formats.applock;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.TomlTableReader;

/// Finds the settings of a uv project that have changed since its `uv.lock` was made.
record UvLockSettingsCheck(UvLock lock, Map<String, String> markers) {
  private static final int HIGHEST_MINOR = 30;

  /// Returns the names of these settings.
  ///
  /// @param workspace the folders that the settings name as members
  List<String> changed(List<Path> workspace) {
    Path file = Path.of(lock.root().file()).resolveSibling("pyproject.toml");
    if (!FileSnapshot.isRegularFile(file)) {
      return List.of();
    }
    TomlTableReader uv = TomlTableReader.readSettings(file, TomlTableReader.LOCK_LIMIT).at("tool.uv");
    Map<String, Boolean> checks = new LinkedHashMap<>();
    checks.put("requires-python", hasSamePythons());
    checks.put("workspace", workspace.stream().allMatch(this::hasMember));
    checks.put("conflicts", hasConflicts(uv.tableLists("conflicts")));
    checks.put(
        "sources",
        uv.has("no-sources") || uv.has("no-sources-package") || (hasSources(uv) && hasIndexes(uv)));
    checks.put("environments", uv.has("environments") || !lock.root().has("supported-markers"));
    checks.put(
        "resolution",
        uv.textIfAny("resolution")
            .map(lock.root().at("options").textIfAny("resolution-mode").orElse("highest")::equals)
            .orElse(true));
    // With --preview, uv leaves out the settings that did not matter.
    if (lock.projects().stream().anyMatch(member -> member.has("metadata"))) {
      checks.put(
          "constraint-dependencies", isRecorded(uv, "constraint-dependencies", "constraints"));
      checks.put("override-dependencies", isRecorded(uv, "override-dependencies", "overrides"));
      checks.put(
          "exclude-dependencies",
          Set.copyOf(uv.parsedAll("exclude-dependencies", ProjectName::of))
              .equals(
                  Set.copyOf(lock.root().at("manifest").parsedAll("excludes", ProjectName::of))));
    }
    return checks.entrySet().stream()
        .filter(check -> !check.getValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  /// uv rewrites the specifiers, so this compares the minor versions that they allow.
  private boolean hasSamePythons() {
    List<PyprojectDependencies> members =
        lock.memberFolders().values().stream()
            .flatMap(folder -> PyprojectDependencies.beside(PackageManager.UV.lockIn(folder)).stream())
            .toList();
    Optional<SpecifierSet> declared =
        members.stream()
            .flatMap(member ->
                member
                    .root()
                    .at("project")
                    .parsedIfAny("requires-python", SpecifierSet::parse)
                    .stream())
            .reduce(SpecifierSet::and);
    // An early layer of an image may have only the root's pyproject.toml.
    return declared.isEmpty()
        || members.size() < lock.projects().size()
        || lock.requiresPython().isEmpty()
        || IntStream.rangeClosed(0, HIGHEST_MINOR)
            .mapToObj(minor -> Version.parse("3." + minor + ".99"))
            .allMatch(python ->
                declared.get().contains(python) == lock.requiresPython().get().contains(python));
  }

  private boolean hasMember(Path folder) {
    return lock.memberFolders().containsValue(RealPath.of(folder))
        || PyprojectDependencies.beside(PackageManager.UV.lockIn(folder))
            .filter(member ->
                member.root().has("project") && !member.root().at("tool.uv").has("managed"))
            .isEmpty();
  }

  /// uv adds the conflicts that follow from the declared ones.
  private boolean hasConflicts(List<List<TomlTableReader>> declared) {
    List<Set<String>> locked =
        lock.root().tableLists("conflicts").stream().map(UvLockSettingsCheck::names).toList();
    return locked.containsAll(declared.stream().map(UvLockSettingsCheck::names).toList())
        && (locked.isEmpty() || !declared.isEmpty() || lock.projects().size() > 1);
  }

  private static Set<String> names(List<TomlTableReader> conflict) {
    return conflict.stream()
        .flatMap(item ->
            Stream.of("extra", "group")
                .flatMap(kind ->
                    item
                        .textIfAny(kind)
                        .map(name -> kind + " " + ProjectName.normalise(name))
                        .stream()))
        .collect(Collectors.toSet());
  }

  /// Whether each package comes from the git reference or the index that its source names. A member
  /// may override a source, so this checks only a single project.
  private boolean hasSources(TomlTableReader uv) {
    TomlTableReader sources = uv.tableOrEmpty("sources");
    Map<ProjectName, List<TomlTableReader>> entries = RequirementLineFactory.byName(lock.entries());
    return lock.projects().size() > 1
        || sources.keys().stream()
            .filter(name -> sources.isTable(name) && isRequired(ProjectName.of(name)))
            .allMatch(name ->
                entries.getOrDefault(ProjectName.of(name), List.of()).stream()
                    .anyMatch(entry -> isFrom(entry.at("source"), sources.table(name), uv)));
  }

  private static boolean isFrom(TomlTableReader locked, TomlTableReader source, TomlTableReader uv) {
    if (source.has("git")) {
      String address =
          URLDecoder.decode(locked.textIfAny("git").orElse("").replace("+", "%2B"), UTF_8);
      return locked.has("git")
          && Stream.of("tag", "branch", "rev")
              .flatMap(key -> source.textIfAny(key).stream())
              .allMatch(reference -> address.contains("=" + reference + "#"));
    }
    return source.has("marker")
        || address(source, uv)
            .map(url -> url.equals(plain(locked.textIfAny("registry").orElse(""))))
            .orElse(true);
  }

  /// Whether each index that a requirement was pinned to is still among its sources.
  private boolean hasIndexes(TomlTableReader uv) {
    TomlTableReader sources = uv.tableOrEmpty("sources");
    return lock.projects().size() > 1
        || lock.projects().stream()
            .map(project -> project.at("metadata"))
            .flatMap(metadata ->
                Stream.concat(
                    metadata.tables("requires-dist").stream(),
                    metadata.at("requires-dev").keys().stream()
                        .flatMap(group -> metadata.at("requires-dev").tables(group).stream())))
            .filter(need -> need.has("index"))
            .allMatch(need ->
                PyprojectDependencies.spellings(sources, need.text("name")).stream()
                    .flatMap(name ->
                        sources.isTable(name)
                            ? Stream.of(sources.table(name))
                            : sources.tables(name).stream())
                    .anyMatch(source ->
                        source.has("index")
                            && address(source, uv)
                                .map(plain(need.text("index"))::equals)
                                .orElse(true)));
  }

  /// The address of the index that a source names. Empty if the lock spells it differently, as with
  /// a login or a path.
  private static Optional<String> address(TomlTableReader source, TomlTableReader uv) {
    return uv.tables("index").stream()
        .filter(index ->
            source.has("index") && index.textIfAny("name").equals(source.textIfAny("index")))
        .map(index -> plain(index.text("url")))
        .filter(url -> url.matches("https?://[^@$]*"))
        .findFirst();
  }

  private static String plain(String url) {
    return url.toLowerCase(Locale.ROOT).replaceFirst(":(80|443)/", "/").replaceFirst("/$", "");
  }

  /// A source counts only for a direct dependency.
  private boolean isRequired(ProjectName name) {
    return lock.projects().stream()
        .flatMap(member -> UvRequirement.locked(member, markers).stream())
        .anyMatch(need -> need.project().equals(name));
  }

  private boolean isRecorded(TomlTableReader uv, String setting, String key) {
    Set<UvRequirement> now = UvRequirement.declared("", uv.parsedAll(setting, Requirement::parse), markers);
    Set<UvRequirement> then = UvRequirement.locked("", lock.root().at("manifest").tables(key), markers);
    return now.stream().allMatch(need -> then.stream().anyMatch(old -> old.meets(need)))
        && then.stream().allMatch(old -> now.stream().anyMatch(old::meets));
  }
}
