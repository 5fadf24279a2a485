package org.asaman.check.venv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.ExceptionTranslator;

/// A `.pth` file in `site-packages`. At startup, Python runs the file's `import` lines and adds the
/// other lines to `sys.path`.
///
/// @param lines the file's lines, without blank lines and comments
record PthFile(Path sitePackages, List<String> lines) {
  /// Matches characters whose meaning in a `.pth` file depends on the Python version. For example,
  /// only some versions treat a form feed as a line break.
  private static final Pattern AMBIGUOUS_CHARACTERS =
      Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\uFEFF\\uFFFD]|^\\p{Z}|\\p{Z}$");

  /// Reads a `.pth` file. Returns empty if `path` is not a `.pth` file directly in `site-packages`,
  /// or is too large to read.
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

  /// Returns the directories and archives that this file adds to `sys.path`.
  Stream<Path> listSysPathEntries() {
    return lines.stream()
        .filter(line -> !line.startsWith("import "))
        .flatMap(line -> parsePath(line).stream())
        .map(sitePackages::resolve)
        .map(Path::normalize);
  }

  /// Parses a path from an untrusted file. Returns empty if the path is invalid or contains an
  /// ambiguous character, such as a control character.
  static Optional<Path> parsePath(String text) {
    return AMBIGUOUS_CHARACTERS.matcher(text).find()
        ? Optional.empty()
        : ExceptionTranslator.tryParse(() -> Path.of(text));
  }
}
