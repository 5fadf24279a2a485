package org.asaman.host.comparison;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.wheel.ElfSectionReader;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelName;
import org.jspecify.annotations.Nullable;

/// The digests by which two builds of a wheel are compared.
///
/// @param files the digest of each file except `RECORD`, by its path in the wheel
/// @param machineCode for each binary, the digest of the sections that are loaded into memory. This
///   excludes debug information, which changes whenever source lines move
/// @param requirements the `Requires-` lines of `METADATA`
public record WheelDigests(
    SortedMap<String, Digest> files,
    SortedMap<String, Digest> machineCode,
    List<String> requirements) {
  private static final int SHF_ALLOC = 2;

  /// A larger binary is compared by its file hash, so that it need not be loaded into memory.
  private static final long MAX_PARSED_BYTES = 256 << 20;

  public static WheelDigests read(Path file, WheelName name) {
    try (ValidatedWheel wheel = ValidatedWheel.open(file, name, ArchiveLimits.DEFAULT)) {
      SortedMap<String, Digest> files = new TreeMap<>(wheel.files());
      files.remove(wheel.distInfo() + "/RECORD");
      SortedMap<String, Digest> machineCode = wheel.nativeFiles();
      for (ZipMember member : wheel.members()) {
        if (machineCode.containsKey(member.name()) && member.size() <= MAX_PARSED_BYTES) {
          ExceptionTranslator.tryRead(() -> hashLoadedSections(wheel, member))
              .ifPresent(digest -> machineCode.put(member.name(), digest));
        }
      }
      String metadata = new String(wheel.readDistInfoFile("METADATA"), StandardCharsets.UTF_8);
      return new WheelDigests(
          files,
          machineCode,
          metadata.lines().filter(line -> line.startsWith("Requires-")).toList());
    }
  }

  private static Digest hashLoadedSections(ValidatedWheel wheel, ZipMember member)
      throws IOException {
    try (InputStream in = wheel.read(member)) {
      byte[] content = in.readAllBytes();
      StringJoiner sections = new StringJoiner("\n");
      ElfSectionReader.readSections(content)
          .forEach((name, section) -> {
            if ((section.flags & SHF_ALLOC) != 0 && !name.equals(".note.gnu.build-id")) {
              String layout = section.offset + " " + section.flags + " " + section.size;
              sections.add(name + " " + layout + " " + Digest.of(section.content));
            }
          });
      return Digest.ofLines(
          Digest.ofUtf8(sections.toString()).hash(),
          Digest.of(ElfSectionReader.readLoaderHeaders(content)).hash());
    }
  }

  Optional<Digest> findFile(String path) {
    return Optional.ofNullable(files.get(path));
  }

  /// Returns the paths at which the two wheels differ.
  public SortedSet<String> changesFrom(WheelDigests other) {
    return Stream.concat(files.keySet().stream(), other.files.keySet().stream())
        .filter(path -> !Objects.equals(effectiveContent(path), other.effectiveContent(path)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private @Nullable Digest effectiveContent(String path) {
    return machineCode.getOrDefault(path, files.get(path));
  }
}
