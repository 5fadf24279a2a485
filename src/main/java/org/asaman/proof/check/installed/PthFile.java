package org.asaman.proof.check.installed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// A `.pth` file in `site-packages`. At each start, Python runs its imports and adds its other
/// lines to the path.
///
/// @param lines without empty lines and comments
record PthFile(Path sitePackages, List<String> lines) {
  /// Versions of Python differ in whether they end a line at these, or strip them.
  private static final Pattern AMBIGUOUS_CHARACTERS =
      Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\uFEFF\\uFFFD]|^\\p{Z}|\\p{Z}$");

  /// Empty for any other file, and for one that is too large to read.
  static Optional<PthFile> read(VirtualEnvironment environment, String path) {
    return environment
        .findContainingSitePackages(path)
        .filter(sitePackages ->
            path.endsWith(".pth") && ArchiveMemberPaths.parentDirectory(path).equals(sitePackages))
        .flatMap(_ -> environment.files().readBytes(path))
        .map(content ->
            new PthFile(
                environment.realRoot().resolve(ArchiveMemberPaths.parentDirectory(path)),
                new String(content, UTF_8)
                    .lines()
                    .map(String::stripTrailing)
                    .filter(line ->
                        !line.isEmpty()
                            && (!line.startsWith("#") || AMBIGUOUS_CHARACTERS.matcher(line).find()))
                    .toList()));
  }

  /// The folders and archives that it adds.
  Stream<Path> sysPathEntries() {
    return lines.stream()
        .filter(line -> !line.startsWith("import "))
        .flatMap(line -> parsePath(line).stream())
        .map(sitePackages::resolve)
        .map(Path::normalize);
  }

  /// A path from an untrusted file; empty if Python may read another one there.
  static Optional<Path> parsePath(String text) {
    return AMBIGUOUS_CHARACTERS.matcher(text).find()
        ? Optional.empty()
        : ExceptionTranslator.tryParse(() -> Path.of(text));
  }
}
