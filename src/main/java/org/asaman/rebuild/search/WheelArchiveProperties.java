package org.asaman.rebuild.search;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.wheel.WheelMember;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.host.sdist.PyprojectBuildSystem;

/// A wheel's files, and the details that reveal how the wheel was built.
///
/// @param generator the build backend named in the `WHEEL` file
record WheelArchiveProperties(
    Optional<BuildBackendNameAndVersion> generator,
    Optional<SetuptoolsMetadataStyle> metadataStyle,
    SortedMap<String, WheelMember> files) {

  private static final int MAX_WHEEL_FILE_BYTES = 16 << 20;
  private static final int MAX_METADATA_BYTES = 1 << 20;

  /// Returns the SHA-256 of a file in the wheel, or an empty string if there is no such file.
  String sha256(String path) {
    return Optional.ofNullable(files.get(path)).map(file -> file.digest().hash()).orElse("");
  }

  static WheelArchiveProperties read(Path wheel) {
    // Do not validate the wheel, so that one with a wrong `RECORD`, for example, can still be
    // compared.
    try (ZipArchive archive = ZipArchive.open(wheel, ArchiveLimits.DEFAULT)) {
      SortedMap<String, WheelMember> files = new TreeMap<>();
      archive.members().stream()
          .filter(entry -> !entry.isDirectory())
          .forEach(entry ->
              files.put(entry.name(), archive.read(entry, in -> WheelMember.read(entry, in))));
      Optional<BuildBackendNameAndVersion> generator =
          BuildBackendNameAndVersion.parse(
              readDistInfoFile(archive, "WHEEL", MAX_WHEEL_FILE_BYTES));
      String metadata = readDistInfoFile(archive, "METADATA", MAX_METADATA_BYTES);
      return new WheelArchiveProperties(
          generator,
          generator.flatMap(
              backend -> SetuptoolsMetadataStyle.detect(backend, metadata, files.keySet())),
          files);
    }
  }

  /// Returns the files' modification times in epoch seconds, read as UTC.
  SortedSet<Long> timestamps() {
    return files.values().stream()
        .map(file -> file.entry().modifiedTime().toEpochSecond(ZoneOffset.UTC))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Returns the operating system stored in the ZIP headers: 3 for Unix, 0 for DOS or Windows.
  int zipSystem() {
    return files.values().stream().allMatch(file -> file.entry().createSystem() == 0) ? 0 : 3;
  }

  /// Returns the most common permission bits among the wheel's `.py` files, or 0644 if there are
  /// none.
  int mostCommonModuleMode() {
    return files.values().stream()
        .filter(file -> file.path().endsWith(".py"))
        .map(WheelMember::permissions)
        .collect(Collectors.groupingBy(Function.identity(), TreeMap::new, Collectors.counting()))
        .entrySet()
        .stream()
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .orElse(0644);
  }

  boolean hasMachineCode() {
    return files.values().stream().anyMatch(WheelMember::isElfOrLibrary);
  }

  /// Reads up to `maxBytes` of a `.dist-info` file as text. Returns an empty string if the file is
  /// missing.
  private static String readDistInfoFile(ZipArchive archive, String name, int maxBytes) {
    return WheelMetadataReader.readDistInfoFile(archive, name, maxBytes)
        .map(content -> new String(content, StandardCharsets.UTF_8))
        .orElse("");
  }

  /// Returns requirements, such as `hatchling==1.25.0`, that pin the backend that built the wheel.
  List<String> backendRequirements(PyprojectBuildSystem buildSystem) {
    return generator.map(backend -> backend.toBuildRequirements(buildSystem)).orElse(List.of());
  }
}
