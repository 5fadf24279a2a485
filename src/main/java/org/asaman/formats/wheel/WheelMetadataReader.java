package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.Requirement;

/// Reads files from a wheel's `.dist-info` folder without validating the wheel.
public final class WheelMetadataReader {
  private static final int MAX_METADATA_BYTES = 16 << 20;
  private static final int MAX_RECORD_LINES = 1_000_000;

  /// Matches characters that pip and uv parse differently in RECORD. pip treats some control
  /// characters as line breaks, even inside quotes. uv treats `"` as an escape character.
  private static final Pattern AMBIGUOUS_CHARACTER_PATTERN =
      Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\"]");

  private WheelMetadataReader() {}

  /// Returns the headers of METADATA, which are empty if the wheel has no such file.
  public static PackageMetadataHeaders readHeaders(Path wheel) {
    return PackageMetadataHeaders.parse(
        readMetadata(wheel, MAX_METADATA_BYTES).orElse(new byte[0]));
  }

  /// Returns the wheel's `Requires-Dist` requirements. Skips malformed ones, which installers
  /// cannot parse either.
  public static List<Requirement> readRequirements(Path wheel) {
    return readHeaders(wheel).values("Requires-Dist").stream()
        .flatMap(text -> Requirement.tryParse(text).stream())
        .toList();
  }

  /// Returns up to `maxBytes` of METADATA, or empty if the wheel has no such file.
  public static Optional<byte[]> readMetadata(Path wheel, int maxBytes) {
    try (ZipArchive archive = ZipArchive.open(wheel, ArchiveLimits.DEFAULT)) {
      return readDistInfoFile(archive, "METADATA", maxBytes);
    }
  }

  /// Returns up to `maxBytes` of a file such as `WHEEL`, or empty if the wheel has no such file.
  public static Optional<byte[]> readDistInfoFile(ZipArchive wheel, String fileName, int maxBytes) {
    return wheel.members().stream()
        .filter(member -> WheelPath.isDistInfoFile(member.name(), fileName))
        .findFirst()
        .map(member -> wheel.readFirstBytes(member, maxBytes));
  }

  /// Returns the paths listed in a wheel's RECORD file. Returns empty if the file is malformed, or
  /// has characters that installers disagree on how to parse.
  public static Optional<List<String>> parseRecordPaths(byte[] record) {
    String csv = new String(record, UTF_8).replaceAll("[\r\n]+", "\n");
    return ExceptionTranslator.tryParse(() -> WheelRecordCsv.parse(csv, MAX_RECORD_LINES))
        .filter(lines ->
            lines.stream()
                .flatMap(List::stream)
                .noneMatch(AMBIGUOUS_CHARACTER_PATTERN.asPredicate()))
        .filter(lines -> lines.stream().allMatch(WheelRecordFile::hasValidSize))
        .map(lines -> lines.stream().map(List::getFirst).toList());
  }
}
