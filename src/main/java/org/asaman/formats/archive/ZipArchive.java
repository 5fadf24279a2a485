package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;

/// The one reader of ZIP archives. Whatever two readers could take differently is refused.
///
/// The file must be its members from the first byte on, each directly after the one before, then
/// the central directory that says the same, then the end record, and nothing else.
public final class ZipArchive implements AutoCloseable {
  private final Path file;
  private final FileChannel channel;
  private final ArchiveReadContext reading;
  private final List<ZipMember> members;

  private ZipArchive(Path file, FileChannel channel, ArchiveReadContext reading, boolean allowsRepeats)
      throws IOException {
    this.file = file;
    this.channel = channel;
    this.reading = reading;
    ZipEndRecord end = ZipEndRecord.read(channel, reading);
    this.members = located(readDirectory(end, allowsRepeats), end.directoryOffset());
  }

  /// Opens and checks an archive.
  public static ZipArchive open(Path file, ArchiveLimits limits) {
    return open(file.toString(), file, limits);
  }

  /// The same for an archive that is stored under another name than its own.
  public static ZipArchive open(String name, Path file, ArchiveLimits limits) {
    return open(
        file,
        new ArchiveReadContext(
            name, isForLinux(name) ? ArchiveKind.CASE_SENSITIVE : ArchiveKind.SOURCE, limits),
        /* allowsRepeats= */ false);
  }

  /// Linux keeps two files whose names differ only in case. A wheel's tags say where it goes, and
  /// any other archive stays on this system.
  private static boolean isForLinux(String name) {
    String platforms = name.replaceFirst("(?s).*-([^-/]+)\\.whl|.*", "$1");
    return Stream.of(platforms.split("\\."))
        .allMatch(one ->
            one.isEmpty()
                ? System.getProperty("os.name", "").equals("Linux")
                : one.contains("linux"));
  }

  /// Opens an archive in which a file may appear twice. The caller must compare such files.
  static ZipArchive openAllowingRepeats(Path file, ArchiveReadContext reading) {
    return open(file, reading, /* allowsRepeats= */ true);
  }

  private static ZipArchive open(Path file, ArchiveReadContext reading, boolean allowsRepeats) {
    requireFile(file);
    try {
      FileChannel channel = FileChannel.open(file);
      try {
        return new ZipArchive(file, channel, reading, allowsRepeats);
      } catch (IOException | RuntimeException e) {
        channel.close();
        throw e;
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// The names of the files that the central directory lists. Nothing is checked, and the rest of
  /// the archive may be missing.
  public static Optional<List<String>> names(Path file) {
    try (java.util.zip.ZipFile zip = new java.util.zip.ZipFile(file.toFile())) {
      return Optional.of(
          zip.stream()
              .filter(entry -> !entry.isDirectory())
              .map(entry -> entry.getName())
              .toList());
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  static void requireFile(Path file) {
    if (!Files.isRegularFile(file)) {
      throw AsamanException.badFile(file, "is not a file", "");
    }
  }

  /// Whether it goes to a system that tells all names apart.
  public boolean isCaseSensitive() {
    return reading.kind() == ArchiveKind.CASE_SENSITIVE;
  }

  /// The members in the central directory's order.
  public List<ZipMember> members() {
    return members;
  }

  /// The member's content; size and CRC-32 are checked before the last byte is given.
  public InputStream read(ZipMember member) {
    return new ZipMemberInputStream(member, readPacked(member), reading);
  }

  public InputStream readPacked(ZipMember member) {
    long start = member.dataOffset();
    return new FileRangeInputStream(channel, start, start + member.compressedSize());
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  private List<ZipMember> readDirectory(ZipEndRecord end, boolean allowsRepeats) throws IOException {
    int most = reading.limits().members();
    reading.refuseIf(end.entries() > most, "", "has more than the limit of " + most + " members");
    MemberPathValidator tree = new MemberPathValidator(reading);
    long left = reading.limits().unpackedBytesOf(channel.size());
    List<ZipMember> directory = new ArrayList<>();
    Set<String> files = new HashSet<>();
    long start = end.directoryOffset();
    BufferedHeaderReader headers = new BufferedHeaderReader(channel, start, start + end.directorySize(), 1 << 16);
    for (long i = 0; i < end.entries(); i++) {
      ZipMember member = new ZipHeaderReader(channel, reading).next(headers);
      if (!allowsRepeats || !member.regular() || files.add(member.name())) {
        tree.add(
            member.name(),
            member.directory()
                ? MemberPathValidator.Kind.FOLDER
                : member.symlink() ? MemberPathValidator.Kind.LINK : MemberPathValidator.Kind.FILE);
      }
      if (member.size() > left) {
        throw reading.refused(member.name(), "expands past the limit for an archive of this size");
      }
      left -= member.size();
      directory.add(member);
    }
    reading.refuseIf(
        headers.take(1).length > 0,
        "",
        "has more in its central directory than its end record says");
    return directory;
  }

  /// The same members, once each was found to lie directly after the one before.
  private List<ZipMember> located(List<ZipMember> directory, long directoryOffset)
      throws IOException {
    List<ZipMember> byOffset =
        directory.stream().sorted(Comparator.comparingLong(ZipMember::localOffset)).toList();
    Map<Long, ZipMember> located = new HashMap<>();
    long position = 0;
    for (int i = 0; i < byOffset.size(); i++) {
      ZipMember member = byOffset.get(i);
      if (member.localOffset() != position) {
        throw reading.refused(
            member.name(),
            member.localOffset() < position
                ? "overlaps another member"
                : "has hidden bytes before it");
      }
      long next = i + 1 < byOffset.size() ? byOffset.get(i + 1).localOffset() : directoryOffset;
      long limit = Math.min(next, directoryOffset);
      ZipMember found = new ZipHeaderReader(channel, reading).located(member, limit);
      located.put(found.centralOffset(), found);
      position = found.descriptor() ? limit : found.dataOffset() + found.compressedSize();
    }
    reading.refuseIf(
        position != directoryOffset, "", "has hidden bytes before its central directory");
    return directory.stream().map(member -> located.get(member.centralOffset())).toList();
  }
}
