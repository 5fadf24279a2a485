package org.asaman.formats.applock;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.TomlTableReader;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;

/// The `Pipfile` beside a lock.
record Pipfile(TomlTableReader root) {
  private static final Set<String> NO_CATEGORIES =
      Set.of("source", "requires", "scripts", "pipfile", "pipenv", "default", "develop");

  /// It writes the same text as Python's `json.dumps`.
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
          .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
          .build();

  /// Returns the `Pipfile` beside a lock, and makes it the manifest of `drift`. Without one, there
  /// is nothing to compare.
  static Optional<Pipfile> toCompare(Path lock, OutdatedLockCheck drift) {
    drift.setManifest("Pipfile");
    Optional<Pipfile> pipfile = beside(lock);
    if (pipfile.isEmpty()) {
      drift.limitTo(OutdatedLockCheck.Finds.NOTHING);
    }
    return pipfile;
  }

  private static Optional<Pipfile> beside(Path lock) {
    return Optional.of(FileSnapshot.track(lock.resolveSibling("Pipfile")))
        .filter(Files::isRegularFile)
        .map(file -> new Pipfile(TomlTableReader.readSettings(file, TomlTableReader.LOCK_LIMIT)));
  }

  /// A table may hold conditions, so this returns only the packages with a plain version.
  List<DependencyEdge> dependencies() {
    TomlTableReader packages = root.tableOrEmpty("packages");
    return packages.keys().stream()
        .filter(key -> packages.isText(key) && packages.text(key).matches("\\*|[<>=!~].*"))
        .map(key ->
            DependencyEdge.parse(packages, key + packages.text(key).replaceFirst("^\\*$", "")))
        .toList();
  }

  /// The hashes that Pipenv may have written into the lock. Newer versions normalize the names.
  List<String> hashes() {
    return List.of(hash(ProjectName::normalise), hash(name -> name));
  }

  private String hash(UnaryOperator<String> spelling) {
    Map<String, Object> values = root.values();
    Map<String, Object> content = new TreeMap<>(Map.of("default", Map.of(), "develop", Map.of()));
    content.put(
        "_meta",
        new TreeMap<>(
            Map.of(
                "sources",
                values.getOrDefault("source", List.of()),
                "requires",
                values.getOrDefault("requires", Map.of()))));
    for (String category :
        root.keys().stream().filter(key -> !NO_CATEGORIES.contains(key)).toList()) {
      Map<String, Object> packages = new TreeMap<>();
      root.table(category)
          .values()
          .forEach((name, value) -> packages.put(spelling.apply(name), value));
      content.put(
          Map.of("packages", "default", "dev-packages", "develop").getOrDefault(category, category),
          packages);
    }
    return Digest.ofUtf8(JSON.writeValueAsString(content)).hash();
  }
}
