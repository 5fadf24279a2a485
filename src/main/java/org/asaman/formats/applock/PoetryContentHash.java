package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.toml.TomlTableReader;
import org.jspecify.annotations.Nullable;

/// Computes the `content-hash` of `poetry.lock` for a `pyproject.toml`.
record PoetryContentHash(TomlTableReader pyproject) {
  private static final Set<String> PROJECT_KEYS =
      Set.of("requires-python", "dependencies", "optional-dependencies");
  private static final Set<String> LEGACY_KEYS =
      Set.of("dependencies", "source", "extras", "dev-dependencies");

  /// Matches the header of a lock from before Poetry 2.3, which first hashed `[dependency-groups]`.
  private static final Pattern OLD_HEADER_PATTERN =
      Pattern.compile("^#.*Poetry (1\\.|2\\.[0-2]\\.)");

  /// Returns the hashes that the Poetry version which wrote the lock may have stored.
  List<String> listFor(Path lock, boolean isPoetry1) {
    Map<String, Object> project = pyproject.tableAt("project").toMap();
    project.keySet().retainAll(PROJECT_KEYS);
    List<String> hashes =
        new ArrayList<>(List.of(compute(project, pyproject.tableAt("dependency-groups").toMap())));
    if (OLD_HEADER_PATTERN.matcher(ProjectDependencyFiles.readPrefix(lock, 200)).find()) {
      hashes.add(compute(project, Map.of()));
    }
    if (isPoetry1) {
      hashes.add(compute(Map.of(), Map.of()));
    }
    return hashes;
  }

  private String compute(Map<String, Object> project, Map<String, Object> groups) {
    Map<String, @Nullable Object> poetry = new HashMap<>(pyproject.tableAt("tool.poetry").toMap());
    poetry.keySet().removeIf(key -> !key.equals("group") && !LEGACY_KEYS.contains(key));
    if (project.isEmpty() && groups.isEmpty()) {
      LEGACY_KEYS.forEach(key -> poetry.putIfAbsent(key, null));
      return ManifestHash.SPACED.of(poetry);
    }
    Map<String, Map<String, ?>> content =
        new HashMap<>(
            Map.of(
                "project", project, "dependency-groups", groups, "tool", Map.of("poetry", poetry)));
    content.values().removeIf(Map::isEmpty);
    return ManifestHash.SPACED.of(content);
  }
}
