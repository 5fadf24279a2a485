package org.asaman.proof.check.rebuild;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.proof.tree.FileContentClassifier;

/// What a wheel holds, and what that tells of its making; read loosely, since a wheel need not
/// agree with itself to be compared.
///
/// @param generator what wrote it, from the `Generator` of WHEEL
/// @param times of the members, in seconds since 1970, as if they were in UTC
/// @param modes the permission bits of each file, by path
/// @param zipSystem the system that entries name: 3 is Unix, 0 FAT
/// @param files the SHA-256 of each, by path
/// @param machineCode the files that are ELF, whatever their names, and the libraries of other
///   systems
record WheelArchiveProperties(
    Optional<BuildBackendNameAndVersion> generator,
    Optional<SetuptoolsMetadataStyle> style,
    SortedSet<Long> times,
    SortedMap<String, Integer> modes,
    int zipSystem,
    SortedMap<String, String> files,
    Set<String> machineCode) {

  private static final int MOST_TEXT = 16 << 20;
  private static final int MOST_METADATA = 1 << 20;

  private static final Pattern MACHINE_CODE =
      Pattern.compile("\\.(so|pyd|dll|dylib)(\\.[0-9.]+)?$");

  /// The SHA-256 of a file; empty if there is no such file.
  String sha256(String path) {
    return files.getOrDefault(path, "");
  }

  static WheelArchiveProperties of(Path wheel) {
    try (ZipArchive archive = ZipArchive.open(wheel, ArchiveLimits.DEFAULT)) {
      List<ZipMember> members = archive.members().stream().filter(m -> !m.isDirectory()).toList();
      SortedMap<String, String> files = new TreeMap<>();
      SortedMap<String, Integer> modes = new TreeMap<>();
      Set<String> machineCode = new TreeSet<>();
      for (ZipMember member : members) {
        modes.put(member.name(), member.unixMode() & 0777);
        try (InputStream in = new BufferedInputStream(archive.read(member))) {
          in.mark(4);
          if (FileContentClassifier.isElf(in.readNBytes(4)) || hasLibraryName(member.name())) {
            machineCode.add(member.name());
          }
          in.reset();
          files.put(member.name(), Digest.copyAndHash(in, OutputStream.nullOutputStream()).hash());
        }
      }
      Optional<BuildBackendNameAndVersion> generator =
          BuildBackendNameAndVersion.of(text(archive, "WHEEL", MOST_TEXT));
      String metadata = text(archive, "METADATA", MOST_METADATA);
      return new WheelArchiveProperties(
          generator,
          generator.flatMap(tool -> SetuptoolsMetadataStyle.of(tool, metadata, files.keySet())),
          members.stream()
              .map(member -> member.modifiedTime().toEpochSecond(ZoneOffset.UTC))
              .collect(Collectors.toCollection(TreeSet::new)),
          modes,
          members.stream().allMatch(member -> member.createSystem() == 0) ? 0 : 3,
          files,
          machineCode);
    } catch (IOException e) {
      throw AsamanException.unreadable(wheel, e);
    }
  }

  Optional<Long> lastTime() {
    return times.isEmpty() ? Optional.empty() : Optional.of(times.last());
  }

  /// The permission bits that most modules have.
  int usualMode() {
    return modes.entrySet().stream()
        .filter(file -> file.getKey().endsWith(".py"))
        .map(Map.Entry::getValue)
        .collect(Collectors.groupingBy(Function.identity(), TreeMap::new, Collectors.counting()))
        .entrySet()
        .stream()
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .orElse(0644);
  }

  static boolean hasLibraryName(String path) {
    return MACHINE_CODE.matcher(path).find();
  }

  boolean hasMachineCode() {
    return !machineCode.isEmpty();
  }

  /// A file of `.dist-info`; empty if there is none.
  private static String text(ZipArchive archive, String name, int most) throws IOException {
    Optional<ZipMember> member = WheelMetadataReader.findDistInfoFile(archive, name);
    if (member.isEmpty()) {
      return "";
    }

    try (InputStream in = archive.read(member.get())) {
      return new String(in.readNBytes(most), StandardCharsets.UTF_8);
    }
  }
}
