package org.asaman.proof.check.update;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.wheel.CoreMetadata;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.proof.buildsystem.metadata.DeclaredRequirement;
import org.asaman.proof.compare.filetree.FileTree;

/// Reads the requirements and entry points of a wheel, in a form that stays the same from release
/// to release.
final class WheelDeclarations {
  static final String METADATA = InstalledLayout.DIST_INFO + "METADATA";
  private static final String ENTRY_POINTS = InstalledLayout.DIST_INFO + "entry_points.txt";

  private WheelDeclarations() {}

  /// @param path an installed path
  static boolean isIn(String path) {
    return path.equals(METADATA) || path.equals(ENTRY_POINTS);
  }

  /// Returns what one of the two files declares. A requirement counts without its versions, as the
  /// locked version is checked in its own right.
  ///
  /// @return the text of each declaration, by what identifies it
  static Map<Object, String> read(FileTree installed, String path) {
    Optional<byte[]> content = installed.readMetadataFile(path);
    Map<Object, String> declarations = new LinkedHashMap<>();
    if (content.isEmpty()) {
      declarations.put(installed.fingerprint(path), "a file that is too large to read");
    } else if (path.equals(METADATA)) {
      parseRequirements(content.get())
          .forEach(requirement ->
              declarations.put(
                  List.of(requirement.requiredPackage(), requirement.markers()),
                  requirement.text()));
    } else {
      EntryPoints.parseLeniently(new String(content.get(), UTF_8).replace("\r\n", "\n"))
          .forEach(line -> declarations.put(line, line));
    }
    return declarations;
  }

  static Stream<DeclaredRequirement> parseRequirements(byte[] metadata) {
    return CoreMetadata.parse(metadata).interpretations().stream()
        .flatMap(interpretation -> interpretation.requirements().stream())
        .map(DeclaredRequirement::parse);
  }
}
