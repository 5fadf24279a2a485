package org.asaman.proof.check.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.Optional;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.compare.filetree.FileTree;

/// Accepts a TOML file that has the same values as its source, as after a release job has read and
/// written it.
final class AllowReformattedTomlRule implements HarmlessDifferenceRule {
  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    Optional<Map<?, ?>> values = readValues(trees.published, path);
    return values.isPresent()
        && values.equals(readValues(trees.expected, path))
        && !hasCodeInNewComments(trees.published.readText(path), trees.expected.readText(path));
  }

  private static Optional<Map<?, ?>> readValues(FileTree files, String path) {
    return Optional.of(path)
        .filter(_ -> path.endsWith(".toml"))
        .flatMap(files::readBytes)
        .flatMap(content ->
            ExceptionTranslator.tryGet(
                () -> TomlTableReader.parse(path, new String(content, UTF_8)).flatten()));
  }

  /// Some build scripts take a line from `pyproject.toml` by a pattern, so a comment can count.
  static boolean hasCodeInNewComments(String text, String sourceText) {
    return text.lines()
        .filter(line -> line.contains("#"))
        .map(line -> line.substring(line.indexOf('#')).replaceFirst("[\"',\\s]+$", ""))
        .filter(comment -> !sourceText.contains(comment))
        .anyMatch(AllowGeneratedVersionFileRule.CODE_LIKE_TEXT_PATTERN.asPredicate());
  }
}
