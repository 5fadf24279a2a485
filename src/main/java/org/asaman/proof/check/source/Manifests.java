package org.asaman.proof.check.source;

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
import org.asaman.proof.check.content.BuildFiles;
import org.jspecify.annotations.Nullable;

/// Checks the `pyproject.toml` and `Cargo.toml` that PDM, uv and maturin rewrite.
final class Manifests {
  private Manifests() {}

  /// Whether both hold the same data, apart from the version, the readme and dropped workspace
  /// members.
  static boolean isRewritten(String path, byte[] content, byte[] original, Version version) {
    try {
      Map<List<String>, Object> found = Table.parse(path, new String(content, UTF_8), "").leaves();
      Map<List<String>, Object> expected =
          Table.parse(path, new String(original, UTF_8), "").leaves();
      boolean dynamic = items(expected.get(List.of("project", "dynamic"))).contains("version");
      return !gainsComments(content, original)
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
                      case "package.readme" -> BuildReach.isDocument(String.valueOf(now));
                      case "workspace.members", "workspace.default-members" ->
                          items(before).containsAll(items(now));
                      default -> false;
                    };
              });
    } catch (AsamanException _) {
      return false;
    }
  }

  private static List<?> items(@Nullable Object value) {
    return value instanceof List<?> list ? list : List.of();
  }

  /// Other checks search the file's text for names, also in comments.
  private static boolean gainsComments(byte[] content, byte[] original) {
    Set<String> known = BuildFiles.words(new String(original, UTF_8)).collect(Collectors.toSet());
    return !BuildFiles.groups("(?d)#(.*)", new String(content, UTF_8).replace("\\n", " "))
        .flatMap(BuildFiles::words)
        .allMatch(known::contains);
  }
}
