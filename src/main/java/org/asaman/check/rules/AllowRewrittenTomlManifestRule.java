package org.asaman.check.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.toml.TomlTableReader;
import org.jspecify.annotations.Nullable;

/// Accepts the known edits that build backends and release workflows make to an sdist's
/// `pyproject.toml` and `Cargo.toml`, such as filling in the version.
final class AllowRewrittenTomlManifestRule implements HarmlessDifferenceRule {
  private static final Set<String> CARGO_WORKSPACE_TABLES =
      Set.of("workspace", "profile", "patch", "replace");

  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    // maturin copies a crate's README and license into the directory of the crate's `Cargo.toml`.
    if (trees.isAdded(path)
        && ArchiveMemberPaths.isDocumentName(ArchiveMemberPaths.fileName(path))
        && !trees.isInstalled(path)
        && trees.expected.hasFile(ArchiveMemberPaths.parentDirectory(path) + "Cargo.toml")) {
      FileContentFingerprint content = trees.published.fingerprint(path);
      return trees
          .findSourcesByNameAndContent(ArchiveMemberPaths.fileName(path), content)
          .findAny()
          .isPresent();
    }
    // uv_build rewrites `pyproject.toml` and keeps the original as `pyproject.toml.orig`.
    String sourcePath = path.equals("pyproject.toml.orig") ? "pyproject.toml" : path;
    byte[] published = trees.published.readBytes(path).orElse(null);
    if (!ArchiveMemberPaths.fileName(sourcePath).matches("(pyproject|Cargo)\\.toml")
        || trees.isInstalled(path)
        || published == null) {
      return false;
    }
    try {
      byte[] committed = trees.expected.readBytes(sourcePath).orElse(null);
      return committed != null
          && extractCommentWords(committed).containsAll(extractCommentWords(published))
          && new ManifestComparison(
                  trees,
                  sourcePath,
                  parseFlattenedToml(sourcePath, published),
                  parseFlattenedToml(sourcePath, committed))
              .hasOnlyAllowedChanges();
    } catch (AsamanException _) {
      return false;
    }
  }

  private record ManifestComparison(
      PublishedAndExpectedFileTrees trees,
      String path,
      Map<List<String>, Object> publishedValues,
      Map<List<String>, Object> committedValues) {
    boolean hasOnlyAllowedChanges() {
      boolean isWorkspaceOnly = isReducedToWorkspaceTables();
      return Stream.concat(publishedValues.keySet().stream(), committedValues.keySet().stream())
          .filter(key -> !Objects.equals(publishedValues.get(key), committedValues.get(key)))
          .filter(key -> !isWorkspaceOnly || CARGO_WORKSPACE_TABLES.contains(key.getFirst()))
          .allMatch(
              key -> isAllowedChange(key, publishedValues.get(key), committedValues.get(key)));
    }

    /// Returns true if maturin reduced the root `Cargo.toml` to its workspace-level tables. maturin
    /// does this when the build does not need the root crate.
    private boolean isReducedToWorkspaceTables() {
      return path.equals("Cargo.toml")
          && trees.project().usesAnyBackend("maturin")
          && !trees.project().settingsPaths().contains(path)
          && publishedValues.keySet().stream()
              .allMatch(key -> CARGO_WORKSPACE_TABLES.contains(key.getFirst()));
    }

    private boolean isAllowedChange(
        List<String> key, @Nullable Object publishedValue, @Nullable Object committedValue) {
      String publishedText = String.valueOf(publishedValue);
      boolean hasDynamicVersion =
          asListOrEmpty(committedValues.get(List.of("project", "dynamic"))).contains("version");
      return key.stream().noneMatch(name -> name.contains("."))
          && switch (String.join(".", key)) {
            case "project.version" ->
                AllowVersionFromGitTagRule.isReleaseVersion(trees, publishedText)
                    && (hasDynamicVersion || isVersionOverriddenByTag(committedValue));
            case "tool.poetry.version" ->
                publishedValue == null
                    ? hasDynamicVersion
                    : AllowVersionFromGitTagRule.isReleaseVersion(trees, publishedText)
                        && isVersionOverriddenByTag(committedValue);
            case "package.version", "workspace.package.version" ->
                AllowVersionFromGitTagRule.isReleaseVersion(trees, publishedText)
                    && isVersionOverriddenByTag(committedValue);
            case "project.dynamic" ->
                asListOrEmpty(publishedValue)
                    .equals(
                        asListOrEmpty(committedValue).stream()
                            .filter(item -> !item.equals("version"))
                            .toList());
            case "tool.poetry-dynamic-versioning.enable" -> Objects.equals(publishedValue, false);
            case "package.readme", "package.license-file" ->
                ArchiveMemberPaths.isDocumentName(publishedText);
            case "project.readme",
                "project.readme.file",
                "project.license.file",
                "tool.maturin.python-source" ->
                isPathRebasedToSdistRoot(publishedText, committedValue);
            // A backend may add or remove these while they are empty. Any other empty table could
            // turn on a plugin, as `[tool.setuptools_scm]` does.
            case "tool", "tool.maturin", "tool.pdm", "tool.poetry" ->
                Stream.of(publishedValue, committedValue)
                    .filter(Objects::nonNull)
                    .allMatch(value -> value.toString().matches("\\W*"));
            case "tool.maturin.manifest-path" ->
                ArchiveMemberPaths.fileName(publishedText).equals("Cargo.toml")
                    && trees
                        .project()
                        .settingsPaths()
                        .contains(ArchiveMemberPaths.normalize(publishedText));
            case "workspace.members", "workspace.default-members" ->
                asListOrEmpty(committedValue).containsAll(asListOrEmpty(publishedValue));
            // maturin removes Cargo targets whose files are not included in the sdist.
            case "example", "test", "bench" ->
                asListOrEmpty(committedValue).containsAll(asListOrEmpty(publishedValue));
            default -> false;
          };
    }

    private boolean isVersionOverriddenByTag(@Nullable Object committedValue) {
      return committedValue instanceof String committedVersion
          && AllowVersionFromGitTagRule.mayTagOverrideVersion(trees.project(), committedVersion);
    }

    /// Returns true if a path setting in `pyproject.toml`, such as `readme`, was only rewritten to
    /// be relative to the sdist root.
    private boolean isPathRebasedToSdistRoot(
        String publishedPath, @Nullable Object committedValue) {
      return committedValue instanceof String committedPath
          && trees.expected instanceof CommitFileTree commit
          && commit.toSdistPath(committedPath).equals(ArchiveMemberPaths.normalize(publishedPath));
    }
  }

  private static Map<List<String>, Object> parseFlattenedToml(String path, byte[] content) {
    return TomlTableReader.parse(path, new String(content, UTF_8)).flatten();
  }

  /// Returns the words in a TOML file's comments. Build backends never add comments, so a new word
  /// means that someone edited the file.
  static Set<String> extractCommentWords(byte[] content) {
    return new String(content, UTF_8)
        .replace("\\n", " ")
        .lines()
        .filter(line -> line.contains("#"))
        .flatMap(line -> Stream.of(line.substring(line.indexOf('#')).split("\\W+")))
        .filter(word -> !word.isEmpty())
        .collect(Collectors.toSet());
  }

  private static List<?> asListOrEmpty(@Nullable Object value) {
    return value instanceof List<?> list ? list : List.of();
  }
}
