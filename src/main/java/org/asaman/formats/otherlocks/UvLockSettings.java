package org.asaman.formats.otherlocks;
import java.util.stream.IntStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.nio.file.Path;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.Requirement;
import java.util.Set;
import org.asaman.formats.requirements.SpecifierSet;
import java.util.stream.Stream;
import org.asaman.formats.toml.Table;
import java.net.URLDecoder;
import org.asaman.formats.requirements.Version;
import static java.nio.charset.StandardCharsets.UTF_8;

/// Finds the settings of a uv project that have changed since its `uv.lock` was made.
record UvLockSettings(UvLock lock, Map<String, String> markers) {
  private static final int HIGHEST_MINOR = 30;

  /// Returns the names of these settings.
  ///
  /// @param workspace the folders that the settings name as members
  List<String> changed(List<Path> workspace) {
    Optional<DeclaredProject> root = DeclaredProject.beside(Path.of(lock.root().file()));
    if (root.isEmpty()) {
      return List.of();
    }
    Table uv = root.get().root().at("tool.uv");
    Map<String, Boolean> checks = new LinkedHashMap<>();
    checks.put("requires-python", hasSamePythons());
    checks.put("workspace", workspace.stream().allMatch(this::hasMember));
    checks.put("conflicts", uv.tableLists("conflicts").size() <= lock.root().tableLists("conflicts").size());
    checks.put("sources", uv.has("no-sources") || uv.has("no-sources-package") || hasGitReferences(uv.tableOrEmpty("sources")));
    // With --preview, uv leaves out the settings that did not matter.
    if (lock.projects().stream().anyMatch(member -> member.has("metadata"))) {
      checks.put("constraint-dependencies", isRecorded(uv, "constraint-dependencies", "constraints"));
      checks.put("override-dependencies", isRecorded(uv, "override-dependencies", "overrides"));
      checks.put(
          "exclude-dependencies",
          Set.copyOf(uv.parsedAll("exclude-dependencies", ProjectName::of)).equals(Set.copyOf(lock.root().at("manifest").parsedAll("excludes", ProjectName::of))));
    }
    return checks.keySet().stream().filter(key -> !checks.get(key)).toList();
  }

  /// uv rewrites the specifiers, so this compares the minor versions that they allow.
  private boolean hasSamePythons() {
    Optional<SpecifierSet> declared =
        lock.memberFolders().values().stream()
            .flatMap(folder -> DeclaredProject.beside(folder.resolve("uv.lock")).stream())
            .flatMap(member -> member.root().at("project").parsedIfAny("requires-python", SpecifierSet::parse).stream())
            .reduce(SpecifierSet::and);
    return declared.isEmpty()
        || lock.requiresPython().isEmpty()
        || IntStream.rangeClosed(0, HIGHEST_MINOR)
            .mapToObj(minor -> Version.parse("3." + minor + ".99"))
            .allMatch(python -> declared.get().contains(python) == lock.requiresPython().get().contains(python));
  }

  private boolean hasMember(Path folder) {
    return lock.memberFolders().containsValue(RealPath.of(folder))
        || DeclaredProject.beside(folder.resolve("uv.lock")).filter(member -> member.root().has("project") && !member.root().at("tool.uv").has("managed")).isEmpty();
  }

  /// Whether each locked package from git has the tag, branch or revision of its source.
  private boolean hasGitReferences(Table sources) {
    Map<ProjectName, List<Table>> entries = LockedLines.byName(lock.entries());
    return sources.keys().stream()
        .filter(sources::isTable)
        .allMatch(name -> {
          Table source = sources.table(name);
          List<Table> direct = entries.getOrDefault(ProjectName.of(name), List.of());
          return !source.has("git") || !isRequired(ProjectName.of(name))
              || direct.stream()
                  .flatMap(entry -> entry.at("source").textIfAny("git").stream())
                  .map(address -> URLDecoder.decode(address.replace("+", "%2B"), UTF_8))
                  .anyMatch(address -> Stream.of("tag", "branch", "rev").flatMap(key -> source.textIfAny(key).stream()).allMatch(reference -> address.contains("=" + reference + "#")));
        });
  }

  /// A source counts only for a direct dependency.
  private boolean isRequired(ProjectName name) {
    return lock.projects().stream().flatMap(member -> UvNeed.locked(member, markers).stream()).anyMatch(need -> need.project().equals(name));
  }

  private boolean isRecorded(Table uv, String setting, String key) {
    Set<UvNeed> now = UvNeed.declared("", uv.parsedAll(setting, Requirement::parse), markers);
    Set<UvNeed> then = UvNeed.locked("", lock.root().at("manifest").tables(key), markers);
    return now.stream().allMatch(need -> then.stream().anyMatch(old -> old.meets(need)))
        && then.stream().allMatch(old -> now.stream().anyMatch(old::meets));
  }
}
