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
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.CommitFileTree;
import org.jspecify.annotations.Nullable;

/// Checks the `pyproject.toml` and `Cargo.toml` that backends and release jobs rewrite.
final class RewrittenTomlManifestRule implements HarmlessDifferenceRule {
  private static final Set<String> OF_WORKSPACE =
      Set.of("workspace", "profile", "patch", "replace");

  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    // maturin copies a crate's readme and licence to its manifest.
    if (sides.isAdded(path)
        && ArchiveMemberPaths.isDocument(ArchiveMemberPaths.name(path))
        && !sides.isInstalled(path)
        && sides.expected.has(ArchiveMemberPaths.folder(path) + "Cargo.toml")) {
      return sides
          .sourcesLike(ArchiveMemberPaths.name(path), sides.found.fingerprint(path))
          .findAny()
          .isPresent();
    }
    // uv_build keeps the original beside the file that it rewrites.
    String source = path.equals("pyproject.toml.orig") ? "pyproject.toml" : path;
    Optional<byte[]> found = sides.found.content(path);
    if (!ArchiveMemberPaths.name(source).matches("(pyproject|Cargo)\\.toml")
        || sides.isInstalled(path)
        || found.isEmpty()) {
      return false;
    }
    try {
      return sides
          .expected
          .content(source)
          .filter(original ->
              comments(original).containsAll(comments(found.get()))
                  && new Rewrite(
                          sides, source, leaves(source, found.get()), leaves(source, original))
                      .isKnown())
          .isPresent();
    } catch (AsamanException _) {
      return false;
    }
  }

  private record Rewrite(
      PublishedAndExpectedFileTrees sides,
      String path,
      Map<List<String>, Object> found,
      Map<List<String>, Object> expected) {
    boolean isKnown() {
      boolean stripped = isStripped();
      return Stream.concat(found.keySet().stream(), expected.keySet().stream())
          .filter(key -> !Objects.equals(found.get(key), expected.get(key)))
          .filter(key -> !stripped || OF_WORKSPACE.contains(key.getFirst()))
          .allMatch(key -> mayChange(key, found.get(key), expected.get(key)));
    }

    /// Of a workspace's own crate that the build does not need, maturin keeps only the workspace.
    private boolean isStripped() {
      return path.equals("Cargo.toml")
          && sides.project().uses("maturin")
          && !sides.project().read().contains(path)
          && found.keySet().stream().allMatch(key -> OF_WORKSPACE.contains(key.getFirst()));
    }

    private boolean mayChange(List<String> key, @Nullable Object now, @Nullable Object before) {
      String text = String.valueOf(now);
      boolean dynamic = items(expected.get(List.of("project", "dynamic"))).contains("version");
      return key.stream().noneMatch(name -> name.contains("."))
          && switch (String.join(".", key)) {
            case "project.version" ->
                VersionFromGitTagRule.isNew(sides, text) && (dynamic || isTagged(before));
            case "tool.poetry.version" ->
                now == null
                    ? dynamic
                    : VersionFromGitTagRule.isNew(sides, text) && isTagged(before);
            case "package.version", "workspace.package.version" ->
                VersionFromGitTagRule.isNew(sides, text) && isTagged(before);
            case "project.dynamic" ->
                items(now)
                    .equals(
                        items(before).stream().filter(item -> !item.equals("version")).toList());
            case "tool.poetry-dynamic-versioning.enable" -> Objects.equals(now, false);
            case "package.readme", "package.license-file" -> ArchiveMemberPaths.isDocument(text);
            case "project.readme", "project.readme.file", "project.license.file" ->
                isMoved(text, before);
            // A table that is empty on one side.
            case "tool.maturin", "tool.poetry" ->
                Stream.of(now, before)
                    .filter(Objects::nonNull)
                    .allMatch(one -> one.toString().matches("\\W*"));
            case "tool.maturin.python-source" -> isMoved(text, before);
            case "tool.maturin.manifest-path" ->
                ArchiveMemberPaths.name(text).equals("Cargo.toml")
                    && sides.project().read().contains(ArchiveMemberPaths.normal(text));
            case "workspace.members", "workspace.default-members" ->
                items(before).containsAll(items(now));
            // maturin drops the targets whose files it does not pack.
            case "example", "test", "bench" -> items(before).containsAll(items(now));
            default -> false;
          };
    }

    private boolean isTagged(@Nullable Object before) {
      return before instanceof String stated
          && VersionFromGitTagRule.outweighs(sides.project(), stated);
    }

    /// Whether a path names the same place, but from the top of the sdist.
    private boolean isMoved(String now, @Nullable Object before) {
      return before instanceof String old
          && sides.expected instanceof CommitFileTree commit
          && commit.packed(old).equals(ArchiveMemberPaths.normal(now));
    }
  }

  private static Map<List<String>, Object> leaves(String path, byte[] content) {
    return TomlTableReader.parse(path, new String(content, UTF_8)).flatten();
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
