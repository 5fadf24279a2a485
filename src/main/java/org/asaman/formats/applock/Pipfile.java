package org.asaman.formats.applock;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.toml.TomlTableReader;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;

/// Reads a `Pipfile`, to check that its lock is up to date.
record Pipfile(TomlTableReader root) {
  private static final Set<String> NON_CATEGORY_KEYS =
      Set.of("source", "requires", "scripts", "pipfile", "pipenv", "default", "develop");

  /// Produces the same text as Python's `json.dumps`, so that hashes match Pipenv's.
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
          .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
          .build();

  /// Reads the `Pipfile` next to a `Pipfile.lock` or `pylock.toml`, in order to check whether that
  /// lock is outdated. If there is no `Pipfile`, marks the check as impossible.
  static Optional<Pipfile> readForCheck(Path lock, OutdatedLockCheck lockCheck) {
    lockCheck.setManifestName("Pipfile");
    Optional<Pipfile> pipfile = readNextTo(lock);
    if (pipfile.isEmpty()) {
      lockCheck.limitDetectionTo(OutdatedLockCheck.DetectableChanges.NOTHING);
    }
    return pipfile;
  }

  static Optional<Pipfile> readNextTo(Path lock) {
    return Optional.of(FileAccessTracker.track(lock.resolveSibling("Pipfile")))
        .filter(Files::isRegularFile)
        .map(file -> new Pipfile(TomlTableReader.read(file, TomlTableReader.MAX_LOCK_BYTES)));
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
    for (String category : categories()) {
      TomlTableReader packages = root.table(category);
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
    return List.of(computeHash(ProjectName::normalize), computeHash(name -> name));
  }

  private String computeHash(UnaryOperator<String> nameNormalizer) {
    Map<String, Object> values = root.toMap();
    Map<String, Object> content = new TreeMap<>(Map.of("default", Map.of(), "develop", Map.of()));
    Object sources = values.getOrDefault("source", List.of());
    Object requires = values.getOrDefault("requires", Map.of());
    content.put("_meta", new TreeMap<>(Map.of("sources", sources, "requires", requires)));
    for (String category : categories()) {
      Map<String, Object> packages = new TreeMap<>();
      root.table(category)
          .toMap()
          .forEach((name, value) -> packages.put(nameNormalizer.apply(name), value));
      content.put(
          Map.of("packages", "default", "dev-packages", "develop").getOrDefault(category, category),
          packages);
    }
    return Digest.ofUtf8(JSON.writeValueAsString(content)).hash();
  }

  private List<String> categories() {
    return root.keys().stream().filter(key -> !NON_CATEGORY_KEYS.contains(key)).toList();
  }
}
