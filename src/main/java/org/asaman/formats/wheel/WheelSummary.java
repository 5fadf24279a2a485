package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.asaman.formats.requirements.PackageMetadataHeaders;

/// What a wheel's ZIP directory and two of its metadata files say about it. These are usually at
/// the end of the archive, so a summary needs no full download.
///
/// Do not rename these fields: they are the JSON keys in the cache.
///
/// @param size the size of the wheel in bytes
/// @param files the checksum of each file, by its path
/// @param metadata empty if the metadata files could not be read
public record WheelSummary(
    long size, SortedMap<String, Checksum> files, Optional<Metadata> metadata) {
  public static final WheelSummary UNKNOWN = new WheelSummary(0, new TreeMap<>(), Optional.empty());

  /// Only the first MiB of a metadata file is read. The rest is the package's description.
  private static final int MAX_METADATA_BYTES = 1 << 20;

  private static final int MAX_ENTRY_POINT_LENGTH = 500;
  private static final int MAX_ENTRY_POINT_LINES = 10_000;

  /// The size and CRC-32 of a file. They show an accidental difference, but anyone can forge them.
  public record Checksum(long size, long crc) {}

  /// What installing the wheel does, apart from writing its files.
  ///
  /// @param requirements the values of `Requires-Dist`
  /// @param entryPoints each entry point as `[group] name = target`
  public record Metadata(List<String> requirements, List<String> entryPoints) {}

  /// Reads a wheel, of which only the end may be there. Returns empty if it has no ZIP directory.
  public static Optional<WheelSummary> read(Path wheel) {
    try (ZipFile zip = new ZipFile(wheel.toFile())) {
      SortedMap<String, Checksum> files = new TreeMap<>();
      zip.stream()
          .filter(entry -> !entry.isDirectory())
          .forEach(
              entry -> files.put(entry.getName(), new Checksum(entry.getSize(), entry.getCrc())));
      return Optional.of(
          new WheelSummary(wheel.toFile().length(), files, readMetadata(zip, files.keySet())));
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static Optional<Metadata> readMetadata(ZipFile zip, Set<String> paths) {
    try {
      return Optional.of(
          new Metadata(
              PackageMetadataHeaders.parse(readDistInfoFile(zip, paths, "METADATA"))
                  .values("Requires-Dist"),
              parseEntryPoints(readDistInfoFile(zip, paths, "entry_points.txt"))));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Each result repeats its group's name, so a short file could otherwise fill the memory.
  private static List<String> parseEntryPoints(byte[] content) {
    String text =
        new String(content, UTF_8)
            .lines()
            .filter(line -> line.length() <= MAX_ENTRY_POINT_LENGTH)
            .limit(MAX_ENTRY_POINT_LINES)
            .collect(Collectors.joining("\n"));
    return EntryPoints.parseLeniently(text).toList();
  }

  /// Returns no bytes if the wheel has no such file.
  private static byte[] readDistInfoFile(ZipFile zip, Set<String> paths, String fileName)
      throws IOException {
    Optional<ZipEntry> entry =
        paths.stream()
            .filter(path -> WheelMetadataReader.isDistInfoFile(path, fileName))
            .findFirst()
            .map(zip::getEntry);
    if (entry.isEmpty()) {
      return new byte[0];
    }
    try (InputStream in = zip.getInputStream(entry.get())) {
      return in.readNBytes(MAX_METADATA_BYTES);
    }
  }

  public PublishedWheelFileList paths() {
    return new PublishedWheelFileList(List.copyOf(files.keySet()));
  }
}
