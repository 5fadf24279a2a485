package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.CanonicalZipWriter;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// A wheel that was repacked deterministically. Its bytes depend only on its files, their
/// executable bits and one fixed timestamp.
///
/// SBOM files in the wheel are normalized too, because they contain build times and paths.
///
/// @param changes the differences from the original wheel; empty if both are byte-identical
public record CanonicalWheel(Path file, Digest digest, List<WheelNormalization> changes) {

  /// Repacks a wheel deterministically into `folder`, under the same file name. The new file
  /// appears atomically, and only the current user can read it.
  ///
  /// @param epochSecond the timestamp of every entry; clamped to 1980, the earliest that ZIP
  ///   supports
  public static CanonicalWheel write(ValidatedWheel wheel, Path folder, long epochSecond) {
    return write(wheel, folder, epochSecond, Optional.empty());
  }

  /// Repacks a wheel deterministically into `folder`. If `buildTag` is present, it is written into
  /// both the wheel's file name and `.dist-info/WHEEL`.
  public static CanonicalWheel write(
      ValidatedWheel wheel, Path folder, long epochSecond, Optional<WheelBuildTag> buildTag) {
    Path file =
        folder.resolve(buildTag.map(wheel.name()::withBuildTag).orElse(wheel.name()).fileName());
    try {
      Files.createDirectories(folder);
      Path tempFile = Files.createTempFile(folder, ".wheel-", ".tmp");
      try {
        SortedMap<String, CanonicalSbom> sboms = CanonicalSbom.canonicalizeAll(wheel, epochSecond);
        SortedMap<String, Digest> digests = new TreeMap<>(wheel.files());
        Map<String, byte[]> replacements = new HashMap<>();
        sboms.forEach((path, sbom) -> replacements.put(path, sbom.content()));
        if (buildTag.isPresent()) {
          String text = new String(wheel.readDistInfoFile("WHEEL"), UTF_8);
          String otherFields = text.replaceAll("(?im)^Build:.*\\R?", "").stripTrailing();
          String newText = otherFields + "\nBuild: " + buildTag.get() + "\n";
          replacements.put(wheel.distInfo() + "/WHEEL", newText.getBytes(UTF_8));
        }
        replacements.forEach((path, content) -> digests.put(path, Digest.of(content)));
        byte[] recordContent = WheelRecordFile.renderCanonical(wheel.distInfo(), digests);
        CanonicalZipWriter.write(
            tempFile, createZipItems(wheel, replacements, recordContent), epochSecond);
        Digest digest = Digest.ofFile(tempFile);
        List<WheelNormalization> changes =
            WheelRepackDiff.between(wheel, tempFile, sboms, recordContent);
        Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE);
        return new CanonicalWheel(file, digest, changes);
      } finally {
        Files.deleteIfExists(tempFile);
      }
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be written", e);
    }
  }

  /// Returns the ZIP entries sorted by name, with `.dist-info` last and RECORD at the very end.
  /// Drops `RECORD.jws` and `RECORD.p7s`, because those signatures would not match the rewritten
  /// RECORD.
  private static List<CanonicalZipWriter.Item> createZipItems(
      ValidatedWheel wheel, Map<String, byte[]> replacements, byte[] recordContent) {
    Set<String> unhashedPaths = WheelRecordFile.unhashedPaths(wheel.distInfo());
    Comparator<String> order =
        Comparator.comparing((String path) -> path.startsWith(wheel.distInfo() + "/"))
            .thenComparing(WheelRecordFile.UTF8_ORDER);
    List<CanonicalZipWriter.Item> items = new ArrayList<>();
    wheel.members().stream()
        .filter(member -> member.isRegularFile() && !unhashedPaths.contains(member.name()))
        .sorted(Comparator.comparing(ZipMember::name, order))
        .forEach(member -> {
          byte[] replacement = replacements.get(member.name());
          CanonicalZipWriter.Content content =
              replacement == null
                  ? () -> wheel.read(member)
                  : CanonicalZipWriter.Content.of(replacement);
          items.add(new CanonicalZipWriter.Item(member.name(), member.isExecutable(), content));
        });
    items.add(
        new CanonicalZipWriter.Item(
            WheelRecordFile.path(wheel.distInfo()), CanonicalZipWriter.Content.of(recordContent)));
    return items;
  }

  /// Returns the wheel's timestamp in epoch seconds if the wheel is already canonical, and empty
  /// otherwise. A wheel is canonical if repacking it with [#write] changes no bytes.
  ///
  /// @param scratchFolder a temporary folder for the repacked copy
  public static Optional<Long> findCanonicalTimestamp(Path file, Path scratchFolder) {
    try {
      long zipTimestamp;
      try (ZipArchive archive = ZipArchive.open(file, ArchiveLimits.DEFAULT)) {
        List<ZipMember> members = archive.members();
        if (members.isEmpty() || !looksCanonical(members)) {
          return Optional.empty();
        }
        zipTimestamp = members.getFirst().modifiedTime().toEpochSecond(ZoneOffset.UTC);
      }
      try (ValidatedWheel wheel = ValidatedWheel.open(file, ArchiveLimits.DEFAULT)) {
        // ZIP rounds timestamps down to an even second, so the original timestamp may be one second
        // later. Try both values against the wheel's SBOMs, which store the exact timestamp.
        for (long timestamp : List.of(zipTimestamp, zipTimestamp + 1)) {
          if (CanonicalSbom.canonicalizeAll(wheel, timestamp).entrySet().stream()
              .allMatch(sbom ->
                  Digest.of(sbom.getValue().content()).equals(wheel.files().get(sbom.getKey())))) {
            return write(wheel, scratchFolder, timestamp).changes().isEmpty()
                ? Optional.of(timestamp)
                : Optional.empty();
          }
        }
        return Optional.empty();
      }
    } catch (AsamanException | IOException _) {
      // asaman only writes valid wheels, so it did not write this one.
      return Optional.empty();
    }
  }

  /// Returns true if [#write] could have produced these ZIP headers. This is a cheap first check,
  /// as a full comparison requires recompressing the wheel.
  private static boolean looksCanonical(List<ZipMember> members) {
    return members.stream()
        .allMatch(member ->
            member.dosTime() == members.getFirst().dosTime()
                && !member.hasExtraFields()
                && member.unixMode() == (member.isExecutable() ? 0100755 : 0100644));
  }
}
