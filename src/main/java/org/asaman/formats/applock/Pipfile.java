package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.toml.TomlTableReader;

/// Pipenv's traditional manifest, the `Pipfile`.
record Pipfile(TomlTableReader root) implements PipenvManifest {
  private static final Set<String> NON_CATEGORY_KEYS =
      Set.of("source", "requires", "scripts", "pipfile", "pipenv", "default", "develop");

  static Optional<Pipfile> readIn(Path project) {
    return Optional.of(project.resolve("Pipfile"))
        .filter(FileAccessTracker::isRegularFile)
        .map(file -> new Pipfile(TomlTableReader.read(file, TomlTableReader.MAX_LOCK_BYTES)));
  }

  @Override
  public List<TomlTableReader> sources() {
    return root.tables("source");
  }

  @Override
  public TomlTableReader settings() {
    return root.tableOrEmpty("pipenv");
  }

  @Override
  public List<TomlTableReader> packageTables() {
    return categories().stream().filter(root::isTable).map(root::table).toList();
  }

  Optional<String> pythonVersion() {
    TomlTableReader requires = root.tableOrEmpty("requires");
    return requires
        .optionalString("python_full_version")
        .or(() -> requires.optionalString("python_version"));
  }

  /// Returns the packages declared with a plain version, such as `idna = ">=3"`. Skips the form
  /// `idna = {...}`, because such a package may apply only to some platforms.
  List<DependencyEdge> dependencies() {
    TomlTableReader packages = root.tableOrEmpty("packages");
    return packages.keys().stream()
        .filter(key -> packages.isString(key) && packages.string(key).matches("\\*|[<>=!~].*"))
        .map(key ->
            DependencyEdge.parse(packages, key + packages.string(key).replaceFirst("^\\*$", "")))
        .toList();
  }

  /// Returns the packages of every category, such as `[packages]` and `[dev-packages]`. Ignores
  /// their versions and markers.
  Stream<DependencyEdge> allDependencies() {
    List<DependencyEdge> edges = new ArrayList<>();
    for (TomlTableReader packages : packageTables()) {
      for (String name : packages.keys()) {
        List<String> extras =
            packages.isTable(name) ? packages.table(name).strings("extras") : List.of();
        edges.add(DependencyEdge.of(packages, name, extras));
      }
    }
    return edges.stream();
  }

  /// Returns the hashes that Pipenv may have stored for this `Pipfile`. There are two, because only
  /// newer Pipenv versions normalize package names.
  List<String> contentHashes() {
    Map<String, Object> values = root.toMap();
    Map<String, Object> meta =
        Map.of(
            "sources", values.getOrDefault("source", List.of()),
            "requires", values.getOrDefault("requires", Map.of()));
    Map<String, Map<String, Object>> packages = new TreeMap<>();
    categories().forEach(category -> packages.put(category, root.table(category).toMap()));
    return List.of(
        computeHash(meta, packages, ProjectName::normalize),
        computeHash(meta, packages, name -> name));
  }

  /// @param packages the entries of each category, by the package's name
  static String computeHash(
      Map<String, Object> meta,
      Map<String, Map<String, Object>> packages,
      UnaryOperator<String> nameNormalizer) {
    Map<String, Object> content =
        new TreeMap<>(Map.of("_meta", meta, "default", Map.of(), "develop", Map.of()));
    packages.forEach((category, entries) -> {
      Map<String, Object> normalized = new TreeMap<>();
      entries.forEach((name, value) -> normalized.put(nameNormalizer.apply(name), value));
      content.put(
          Map.of("packages", "default", "dev-packages", "develop").getOrDefault(category, category),
          normalized);
    });
    return ManifestHash.COMPACT.of(content);
  }

  private List<String> categories() {
    return root.keys().stream().filter(key -> !NON_CATEGORY_KEYS.contains(key)).toList();
  }
}
