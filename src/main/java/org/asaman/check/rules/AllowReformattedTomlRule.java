package org.asaman.check.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.toml.TomlTableReader;

/// Accepts a TOML file that has the same values as its source, as after a release job has read and
/// written it.
final class AllowReformattedTomlRule implements HarmlessDifferenceRule {
  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    Optional<Map<?, ?>> values = readValues(trees.published, path);
    return values.isPresent()
        && values.equals(readValues(trees.expected, path))
        && listWords(trees.published, path).equals(listWords(trees.expected, path))
        && readCommentWords(trees.expected, path)
            .containsAll(readCommentWords(trees.published, path));
  }

  /// Returns the words outside comments. A program may depend on the order of the keys.
  private static List<String> listWords(FileTree files, String path) {
    return List.of(
        files.readText(path).replaceAll("#.*", "").replaceAll("\\W+", " ").strip().split(" ", -1));
  }

  private static Set<String> readCommentWords(FileTree files, String path) {
    return AllowRewrittenTomlManifestRule.extractCommentWords(files.readBytes(path).orElseThrow());
  }

  private static Optional<Map<?, ?>> readValues(FileTree files, String path) {
    return Optional.of(path)
        .filter(_ -> path.endsWith(".toml"))
        .flatMap(files::readBytes)
        .flatMap(content ->
            ExceptionTranslator.tryGet(
                () -> TomlTableReader.parse(path, new String(content, UTF_8)).flatten()));
  }
}
