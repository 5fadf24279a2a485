package org.asaman.check.update;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.formats.wheel.CoreMetadata;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.formats.wheel.InstalledLayout;

/// Reads the requirements and entry points of a wheel, in a form that stays the same from release
/// to release.
final class WheelDeclarations {
  private static final Pattern PATH_PATTERN =
      Pattern.compile(
          "\\.dist-info/(METADATA|entry_points\\.txt)|PKG-INFO|(src/)?[^/]+\\.egg-info/(PKG-INFO|entry_points\\.txt)");

  /// Matches a command that is named after the Python that built the wheel, such as `tool-3.11`.
  /// Only the minor version is outside the group.
  private static final Pattern PYTHON_SUFFIX_PATTERN =
      Pattern.compile("^(\\[console_scripts] [A-Za-z_-]++3\\.)\\d{1,2}(?= = )");

  private WheelDeclarations() {}

  /// Returns true if the file at this path of a wheel or sdist declares requirements or entry
  /// points.
  static boolean isDeclarationFile(SdistOrWheelWithGitBlobIds archive, String path) {
    return PATH_PATTERN.matcher(path).matches()
        && path.startsWith(InstalledLayout.DIST_INFO) == archive.isWheel();
  }

  /// Returns the requirements or entry points in a file such as `METADATA`. Version specifiers are
  /// ignored, because the locked version of each required package is checked separately.
  ///
  /// @return the text of each declaration, under a key that is stable across releases
  static Map<Object, String> read(FileTree installed, String path) {
    Optional<byte[]> content = installed.readMetadataFile(path);
    Map<Object, String> declarations = new LinkedHashMap<>();
    if (content.isEmpty()) {
      declarations.put(installed.fingerprint(path), "a file that is too large to read");
    } else if (!path.endsWith("/entry_points.txt")) {
      parseRequirements(content.get())
          .forEach(requirement ->
              declarations.put(
                  List.of(requirement.requiredPackage(), requirement.markers()),
                  requirement.text()));
    } else {
      parseEntryPoints(content.get())
          .forEach(line ->
              declarations.put(PYTHON_SUFFIX_PATTERN.matcher(line).replaceFirst("$1 "), line));
    }
    return declarations;
  }

  static Stream<DeclaredRequirement> parseRequirements(byte[] metadata) {
    return CoreMetadata.parse(metadata).interpretations().stream()
        .flatMap(interpretation -> interpretation.requirements().stream())
        .map(DeclaredRequirement::parse);
  }

  static Stream<String> parseEntryPoints(byte[] content) {
    return EntryPoints.parseLeniently(new String(content, UTF_8).replace("\r\n", "\n"));
  }
}
