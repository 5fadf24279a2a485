package org.asaman.proof.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.Table;
import org.asaman.proof.tree.FilePaths;
import org.jspecify.annotations.Nullable;

/// Checks the `pyproject.toml` and `Cargo.toml` that PDM, uv and maturin rewrite.
final class Manifests implements FileRule {
  @Override
  public boolean explains(Sides sides, String path) {
    // uv_build keeps the original beside the file that it rewrites.
    if (path.equals("pyproject.toml.orig")) {
      return sides.found.has(path)
          && sides.expected.has("pyproject.toml")
          && sides.found.fingerprint(path).sameLines(sides.expected.fingerprint("pyproject.toml"));
    }
    return FilePaths.name(path).matches("(pyproject|Cargo)\\.toml")
        && !sides.isInstalled(path)
        && sides.both(
            path,
            (content, original) -> isRewritten(path, content, original, sides.release().version()));
  }

  /// Whether both hold the same data, apart from the version, the readme and dropped workspace
  /// members.
  private static boolean isRewritten(
      String path, byte[] content, byte[] original, Version version) {
    try {
      Map<List<String>, Object> found = Table.parse(path, new String(content, UTF_8), "").leaves();
      Map<List<String>, Object> expected =
          Table.parse(path, new String(original, UTF_8), "").leaves();
      boolean dynamic = items(expected.get(List.of("project", "dynamic"))).contains("version");
      return comments(original).containsAll(comments(content))
          && Stream.concat(found.keySet().stream(), expected.keySet().stream())
              .allMatch(key -> {
                Object now = found.get(key);
                Object before = expected.get(key);
                return Objects.equals(now, before)
                    || switch (String.join(".", key)) {
                      case "project.version" ->
                          dynamic
                              && Version.tryParse(String.valueOf(now)).equals(Optional.of(version));
                      case "project.dynamic" ->
                          items(now)
                              .equals(
                                  items(before).stream()
                                      .filter(item -> !item.equals("version"))
                                      .toList());
                      case "package.readme" -> FilePaths.isDocument(String.valueOf(now));
                      case "workspace.members", "workspace.default-members" ->
                          items(before).containsAll(items(now));
                      default -> false;
                    };
              });
    } catch (AsamanException _) {
      return false;
    }
  }

  /// No backend adds a comment.
  private static Set<String> comments(byte[] file) {
    return new String(file, UTF_8)
        .replace("\\n", " ")
        .lines()
        .filter(line -> line.contains("#"))
        .flatMap(line -> Stream.of(line.substring(line.indexOf('#')).split("\\W+")))
        .filter(word -> !word.isEmpty())
        .collect(Collectors.toSet());
  }

  private static List<?> items(@Nullable Object value) {
    return value instanceof List<?> list ? list : List.of();
  }
}
