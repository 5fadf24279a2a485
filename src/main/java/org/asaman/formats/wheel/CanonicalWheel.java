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
import org.asaman.formats.archive.CanonicalZipWriter;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// A wheel in canonical form: its bytes depend on what the files hold, on which of them are
/// executable and on one time, and on nothing else; what SBOMs hold of the build itself is no part
/// of that.
///
/// @param changes what is different from the wheel it was made of; empty if no byte is
public record CanonicalWheel(Path file, Digest digest, List<CanonicalizationChange> changes) {

  /// Writes the canonical form into a folder, under the wheel's own name: whole or not at all, and
  /// for this user alone.
  ///
  /// @param epochSecond the time of every file; ZIP knows none before 1980
  public static CanonicalWheel write(ValidatedWheel wheel, Path folder, long epochSecond) {
    return write(wheel, folder, epochSecond, Optional.empty());
  }

  /// The same with another build tag, in its name and in its WHEEL file.
  public static CanonicalWheel write(
      ValidatedWheel wheel, Path folder, long epochSecond, Optional<BuildTag> tag) {
    Path file = folder.resolve(tag.map(wheel.name()::with).orElse(wheel.name()).fileName());
    try {
      Files.createDirectories(folder);
      Path temporary = Files.createTempFile(folder, ".wheel-", ".tmp");
      try {
        SortedMap<String, CanonicalSbom> sboms = CanonicalSbom.rewritten(wheel, epochSecond);
        SortedMap<String, Digest> files = new TreeMap<>(wheel.files());
        Map<String, byte[]> replaced = new HashMap<>();
        sboms.forEach((path, sbom) -> replaced.put(path, sbom.content()));
        tag.ifPresent(build ->
            replaced.put(
                wheel.distInfo() + "/WHEEL",
                (new String(wheel.info("WHEEL"), UTF_8)
                            .replaceAll("(?im)^Build:.*\\R?", "")
                            .stripTrailing()
                        + "\nBuild: "
                        + build
                        + "\n")
                    .getBytes(UTF_8)));
        replaced.forEach((path, content) -> files.put(path, Digest.of(content)));
        byte[] recordFile = RecordFile.canonical(wheel.distInfo(), files);
        CanonicalZipWriter.write(temporary, items(wheel, replaced, recordFile), epochSecond);
        Digest digest = Digest.ofFile(temporary);
        List<CanonicalizationChange> changes = CanonicalizationDiff.between(wheel, temporary, sboms, recordFile);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        return new CanonicalWheel(file, digest, changes);
      } finally {
        Files.deleteIfExists(temporary);
      }
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be written", e, "");
    }
  }

  /// The files in canonical order: by name, `.dist-info` last, RECORD the last of all. Signatures
  /// of RECORD are left out: what they sign is gone.
  private static List<CanonicalZipWriter.Item> items(
      ValidatedWheel wheel, Map<String, byte[]> replaced, byte[] recordFile) {
    Set<String> withoutHash = RecordFile.withoutHash(wheel.distInfo());
    Comparator<String> order =
        Comparator.comparing((String path) -> path.startsWith(wheel.distInfo() + "/"))
            .thenComparing(RecordFile.BYTEWISE);
    List<CanonicalZipWriter.Item> items = new ArrayList<>();
    wheel.members().stream()
        .filter(member -> member.isRegularFile() && !withoutHash.contains(member.name()))
        .sorted(Comparator.comparing(ZipMember::name, order))
        .forEach(member -> {
          byte[] other = replaced.get(member.name());
          CanonicalZipWriter.Content content =
              other == null ? () -> wheel.read(member) : CanonicalZipWriter.Content.of(other);
          items.add(new CanonicalZipWriter.Item(member.name(), member.isExecutable(), content));
        });
    items.add(
        new CanonicalZipWriter.Item(
            RecordFile.path(wheel.distInfo()), CanonicalZipWriter.Content.of(recordFile)));
    return items;
  }

  /// The time of a wheel's files, if the wheel is in canonical form.
  ///
  /// @param scratch a folder for a copy
  public static Optional<Long> timeOf(Path file, Path scratch) {
    try {
      long time;
      try (ZipArchive archive = ZipArchive.open(file, ArchiveLimits.DEFAULT)) {
        List<ZipMember> members = archive.members();
        if (members.isEmpty() || !looksCanonical(members)) {
          return Optional.empty();
        }
        time = members.getFirst().modifiedTime().toEpochSecond(ZoneOffset.UTC);
      }
      try (ValidatedWheel wheel = ValidatedWheel.open(file, ArchiveLimits.DEFAULT)) {
        // ZIP has even seconds only, but a bill of materials has the exact time.
        for (long exact : List.of(time, time + 1)) {
          if (CanonicalSbom.rewritten(wheel, exact).entrySet().stream()
              .allMatch(sbom ->
                  Digest.of(sbom.getValue().content()).equals(wheel.files().get(sbom.getKey())))) {
            return write(wheel, scratch, exact).changes().isEmpty()
                ? Optional.of(exact)
                : Optional.empty();
          }
        }
        return Optional.empty();
      }
    } catch (AsamanException | IOException _) {
      return Optional.empty(); // asaman writes no faulty wheel
    }
  }

  /// Rules out most wheels without deflating them.
  private static boolean looksCanonical(List<ZipMember> members) {
    return members.stream()
        .allMatch(member ->
            member.dosTime() == members.getFirst().dosTime()
                && !member.hasExtraFields()
                && member.unixMode() == (member.isExecutable() ? 0100755 : 0100644));
  }
}
