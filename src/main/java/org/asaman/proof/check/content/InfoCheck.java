package org.asaman.proof.check.content;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.requirements.MetadataHeaders;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Rule;

/// Checks the wheel's own `.dist-info` folder.
record InfoCheck(
    WheelName name, WheelFiles wheel, SdistFiles sdist, String folder, Origins origins) {
  private static final int MOST_BYTES = 16 << 20;
  private static final Pattern WHEEL_FIELD =
      Pattern.compile(
          "Wheel-Version: 1\\.\\d+|Root-Is-Purelib: (?i:true|false)|(Tag|Build|Generator): .*|");

  void run() {
    wheel
        .paths()
        .filter(path -> path.startsWith(folder))
        .forEach(path ->
            wheel
                .bytes(path, MOST_BYTES)
                .ifPresentOrElse(
                    content -> check(path, content),
                    () -> origins.unexplained(Rule.MALFORMED_METADATA, path, Optional.empty())));
    Stream.of("METADATA", "WHEEL", "RECORD")
        .map(folder::concat)
        .filter(path -> !wheel.has(path))
        .forEach(path -> origins.missing(Rule.MALFORMED_METADATA, path, Optional.empty()));
    String points = folder + "entry_points.txt";
    if (!wheel.has(points)) {
      DeclaredEntryPoints.difference(new byte[0], sdist.buildFiles())
          .ifPresent(fact -> origins.missing(Rule.ENTRY_POINTS, points, Optional.of(fact)));
    }
  }

  private void check(String path, byte[] content) {
    String file = FilePaths.belowTop(path);
    switch (file) {
      case "METADATA" -> metadata(path, content);
      case "entry_points.txt" ->
          compare(
              path, Rule.ENTRY_POINTS, DeclaredEntryPoints.difference(content, sdist.buildFiles()));
      case "RECORD" -> require(path, Rule.FOREIGN_RECORD, InfoFormats.isOwnRecord(wheel, content));
      case "WHEEL" ->
          require(
              path,
              Rule.MALFORMED_METADATA,
              Content.text(content).lines().allMatch(WHEEL_FIELD.asMatchPredicate()));
      case "DELVEWHEEL" ->
          require(
              path,
              Rule.MALFORMED_METADATA,
              Content.text(content).matches("Version: [\\w.]+\\s*(Arguments: \\[.*]\\s*)?"));
      default ->
          document(path)
              .ifPresentOrElse(
                  source -> origins.copied(path, source),
                  () ->
                      require(
                          path,
                          Rule.ADDED_FILE,
                          file.matches("sboms/.+\\.json")
                              ? Content.isJson(content)
                              : InfoFormats.isBuildNote(file, content, wheel::hasFolder)));
    }
  }

  private void metadata(String path, byte[] content) {
    List<CoreMetadata.Reading> readings = CoreMetadata.parse(content).readings();
    if (readings.stream().allMatch(reading -> reading.names().equals(Set.of(name.name().value())))
        && MetadataHeaders.parse(content).all("Version").stream()
            .map(Version::tryParse)
            .toList()
            .equals(List.of(Optional.of(name.version())))) {
      compare(
          path,
          Rule.REQUIREMENTS,
          readings.stream()
              .flatMap(
                  reading -> DeclaredRequirements.difference(reading, sdist.buildFiles()).stream())
              .findFirst());
    } else {
      origins.unexplained(Rule.MALFORMED_METADATA, path, Optional.empty());
    }
  }

  /// Licences keep their path below `licenses/`. Older tools keep only the name.
  private Optional<String> document(String path) {
    String file = FilePaths.belowTop(path);
    return InfoFormats.isReadByInstallers(file)
        ? Optional.empty()
        : sdist.copiesOf(wheel.fingerprint(path)).stream()
            .filter(source ->
                file.equals("licenses/" + source)
                    || (FileRole.of(path) == FileRole.DATA
                        && (FilePaths.name(source).equals(FilePaths.name(path))
                            || (file.equals("LICENSE.txt") && source.startsWith("LICEN")))))
            .findFirst();
  }

  private void compare(String path, Rule rule, Optional<String> difference) {
    if (difference.isEmpty()) {
      origins.generated(path, Optional.empty());
    } else {
      origins.unexplained(rule, path, difference);
    }
  }

  private void require(String path, Rule rule, boolean valid) {
    if (valid) {
      origins.generated(path, Optional.empty());
    } else {
      origins.unexplained(rule, path, Optional.empty());
    }
  }
}
