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
import org.asaman.formats.wheel.ElfSignature;
import org.asaman.formats.wheel.WheelMetadataReader;

/// A wheel's file hashes, and the ZIP details that reveal how the wheel was built.
///
/// @param generator the build backend named in the `WHEEL` file
/// @param timestamps the files' modification times in epoch seconds, read as UTC
/// @param zipSystem the operating system recorded in the ZIP headers: 3 for Unix, 0 for DOS or
///   Windows
/// @param machineCodePaths all ELF files, and all files named like a shared library
record WheelArchiveProperties(
    Optional<BuildBackendNameAndVersion> generator,
    Optional<SetuptoolsMetadataStyle> metadataStyle,
    SortedSet<Long> timestamps,
    SortedMap<String, Integer> modesByPath,
    int zipSystem,
    SortedMap<String, String> sha256ByPath,
    Set<String> machineCodePaths) {

  private static final int MAX_WHEEL_FILE_BYTES = 16 << 20;
  private static final int MAX_METADATA_BYTES = 1 << 20;

  private static final Pattern LIBRARY_SUFFIX_PATTERN =
      Pattern.compile("\\.(so|pyd|dll|dylib)(\\.[0-9.]+)?$");

  /// Returns the SHA-256 of a file in the wheel, or an empty string if there is no such file.
  String sha256(String path) {
    return sha256ByPath.getOrDefault(path, "");
  }

  static WheelArchiveProperties read(Path wheel) {
    // Do not validate the wheel, so that one with a wrong `RECORD`, for example, can still be
    // compared.
    try (ZipArchive archive = ZipArchive.open(wheel, ArchiveLimits.DEFAULT)) {
      List<ZipMember> members =
          archive.members().stream().filter(entry -> !entry.isDirectory()).toList();
      SortedMap<String, String> sha256ByPath = new TreeMap<>();
      SortedMap<String, Integer> modesByPath = new TreeMap<>();
      Set<String> machineCodePaths = new TreeSet<>();
      for (ZipMember member : members) {
        modesByPath.put(member.name(), member.unixMode() & 0777);
        try (InputStream in = new BufferedInputStream(archive.read(member))) {
          in.mark(4);
          if (ElfSignature.isElf(in) || hasLibraryName(member.name())) {
            machineCodePaths.add(member.name());
          }
          in.reset();
          sha256ByPath.put(
              member.name(), Digest.copyAndHash(in, OutputStream.nullOutputStream()).hash());
        }
      }
      Optional<BuildBackendNameAndVersion> generator =
          BuildBackendNameAndVersion.parse(
              readDistInfoFile(archive, "WHEEL", MAX_WHEEL_FILE_BYTES));
      String metadata = readDistInfoFile(archive, "METADATA", MAX_METADATA_BYTES);
      return new WheelArchiveProperties(
          generator,
          generator.flatMap(
              backend -> SetuptoolsMetadataStyle.detect(backend, metadata, sha256ByPath.keySet())),
          members.stream()
              .map(member -> member.modifiedTime().toEpochSecond(ZoneOffset.UTC))
              .collect(Collectors.toCollection(TreeSet::new)),
          modesByPath,
          members.stream().allMatch(member -> member.createSystem() == 0) ? 0 : 3,
          sha256ByPath,
          machineCodePaths);
    } catch (IOException e) {
      throw AsamanException.unreadable(wheel, e);
    }
  }

  Optional<Long> latestTimestamp() {
    return timestamps.isEmpty() ? Optional.empty() : Optional.of(timestamps.last());
  }

  /// Returns the most common permission bits among the wheel's `.py` files, or 0644 if there are
  /// none.
  int mostCommonModuleMode() {
    return modesByPath.entrySet().stream()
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
    return LIBRARY_SUFFIX_PATTERN.matcher(path).find();
  }

  boolean hasMachineCode() {
    return !machineCodePaths.isEmpty();
  }

  /// Reads up to `maxBytes` of a `.dist-info` file as text. Returns an empty string if the file is
  /// missing.
  private static String readDistInfoFile(ZipArchive archive, String name, int maxBytes)
      throws IOException {
    Optional<ZipMember> member = WheelMetadataReader.findDistInfoFile(archive, name);
    if (member.isEmpty()) {
      return "";
    }

    try (InputStream in = archive.read(member.get())) {
      return new String(in.readNBytes(maxBytes), StandardCharsets.UTF_8);
    }
  }
}
