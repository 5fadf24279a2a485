package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.function.IOFunction;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// A strict ZIP reader, which rejects any archive that two tools could interpret differently.
///
/// The file must consist of the members without gaps, a central directory that agrees with their
/// local headers, and the end record. No other bytes are allowed.
public final class ZipArchive implements AutoCloseable {
  private final Path file;
  private final FileChannel channel;
  private final ArchiveValidationRules rules;
  private final List<ZipMember> members;

  private ZipArchive(Path file, FileChannel channel, ArchiveValidationRules rules, boolean isSource)
      throws IOException {
    this.file = file;
    this.channel = channel;
    this.rules = rules;
    ZipEndRecord endRecord = ZipEndRecord.read(channel, rules, isSource);
    this.members =
        readLocalHeaders(
            readCentralDirectory(endRecord, /* allowDuplicates= */ isSource),
            endRecord.directoryOffset());
  }

  /// Opens an archive and validates its headers and layout.
  public static ZipArchive open(Path file, ArchiveLimits limits) {
    return open(file.toString(), file, limits);
  }

  /// Opens and validates a ZIP file that has lost its original name, such as a wheel that is cached
  /// under its hash.
  ///
  /// @param fileName the original name, used in errors and to recognize Linux wheels
  public static ZipArchive open(String fileName, Path file, ArchiveLimits limits) {
    ArchiveValidationMode mode =
        isForLinux(fileName)
            ? ArchiveValidationMode.CASE_SENSITIVE_SOURCE
            : ArchiveValidationMode.SOURCE;
    return open(file, new ArchiveValidationRules(fileName, mode, limits), /* isSource= */ false);
  }

  /// Returns true if the archive will be extracted on Linux, where file names are case-sensitive.
  /// For a wheel, checks the platform tags in its name. For any other archive, checks the current
  /// operating system.
  private static boolean isForLinux(String fileName) {
    String platformTags = fileName.replaceFirst("(?s).*-([^-/]+)\\.whl|.*", "$1");
    return Stream.of(platformTags.split("\\."))
        .allMatch(platform ->
            platform.isEmpty()
                ? System.getProperty("os.name", "").equals("Linux")
                : platform.contains("linux"));
  }

  /// Opens a source archive, which may end with a commit ID and contain duplicate files. The caller
  /// must check that the copies are identical.
  static ZipArchive openSource(Path file, ArchiveValidationRules rules) {
    return open(file, rules, /* isSource= */ true);
  }

  private static ZipArchive open(Path file, ArchiveValidationRules rules, boolean isSource) {
    requireFile(file);
    try {
      FileChannel channel = FileChannel.open(file);
      try {
        return new ZipArchive(file, channel, rules, isSource);
      } catch (IOException | RuntimeException e) {
        channel.close();
        throw e;
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// Lists the files in a ZIP archive without validating it, or returns empty if it is unreadable.
  /// Works even if only the end of the archive, which holds the file list, was downloaded.
  public static Optional<List<String>> listFileNames(Path file) {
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

  public static void requireFile(Path file) {
    if (!Files.isRegularFile(file)) {
      throw AsamanException.badFile(
          file,
          Message.of("the path is not a file", Hint.of("check the path of the archive")),
          Message.of("is not a file"));
    }
  }

  /// Returns true if the archive is meant for a case-sensitive file system.
  public boolean isCaseSensitive() {
    return rules.validationMode() == ArchiveValidationMode.CASE_SENSITIVE_SOURCE;
  }

  /// Returns the members in central directory order.
  public List<ZipMember> members() {
    return members;
  }

  /// Returns the members that are neither directories nor symlinks, by their paths.
  public Map<String, ZipMember> regularFiles() {
    return members.stream()
        .filter(ZipMember::isRegularFile)
        .collect(Collectors.toMap(ZipMember::name, member -> member));
  }

  /// Opens a member's decompressed content. The stream verifies the size and CRC-32 before it
  /// returns the last byte.
  public InputStream read(ZipMember member) {
    return new ZipMemberInputStream(member, readCompressed(member), rules);
  }

  /// Applies `reader` to a member's decompressed content, and converts an [IOException] to an
  /// [AsamanException].
  public <T> T read(ZipMember member, IOFunction<InputStream, T> reader) {
    return ExceptionTranslator.read(file, () -> read(member), reader);
  }

  public byte[] readFirstBytes(ZipMember member, int maxBytes) {
    return read(member, in -> in.readNBytes(maxBytes));
  }

  public InputStream readCompressed(ZipMember member) {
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

  private List<ZipMember> readCentralDirectory(ZipEndRecord endRecord, boolean allowDuplicates)
      throws IOException {
    int maxMembers = rules.limits().maxMembers();
    rules.rejectIf(
        endRecord.entryCount() > maxMembers,
        "",
        "has more than the limit of " + maxMembers + " members");
    ArchivePathValidator pathValidator = new ArchivePathValidator(rules);
    long remainingBytes = rules.limits().maxUnpackedBytesFor(channel.size());
    List<ZipMember> centralDirectory = new ArrayList<>();
    Set<String> seenFiles = new HashSet<>();
    long start = endRecord.directoryOffset();
    ZipHeaderBuffer headers =
        new ZipHeaderBuffer(channel, start, start + endRecord.directorySize(), 1 << 16);
    for (long i = 0; i < endRecord.entryCount(); i++) {
      ZipMember member = new ZipHeaderReader(channel, rules).readCentralHeader(headers);
      if (!allowDuplicates || !member.isRegularFile() || seenFiles.add(member.name())) {
        pathValidator.add(
            member.name(),
            member.isDirectory()
                ? ArchivePathValidator.MemberType.FOLDER
                : member.isSymlink()
                    ? ArchivePathValidator.MemberType.LINK
                    : ArchivePathValidator.MemberType.FILE);
      }
      if (member.size() > remainingBytes) {
        throw rules.expandsPastLimit(member.name(), member.name(), member.size(), remainingBytes);
      }
      remainingBytes -= member.size();
      centralDirectory.add(member);
    }
    rules.rejectIf(
        headers.read(1).length > 0,
        "",
        "has more in its central directory than its end record says");
    return centralDirectory;
  }

  /// Reads all local headers, and returns the members with their data offsets filled in. Throws if
  /// members overlap or have gaps between them.
  private List<ZipMember> readLocalHeaders(List<ZipMember> centralDirectory, long directoryOffset)
      throws IOException {
    List<ZipMember> sortedMembers =
        centralDirectory.stream().sorted(Comparator.comparingLong(ZipMember::localOffset)).toList();
    List<ZipMember> resolvedMembers = new ArrayList<>();
    long expectedOffset = 0;
    for (int i = 0; i < sortedMembers.size(); i++) {
      ZipMember member = sortedMembers.get(i);
      if (member.localOffset() != expectedOffset) {
        throw rules.badArchive(
            member.name(),
            member.localOffset() < expectedOffset
                ? "overlaps another member"
                : "has hidden bytes before it");
      }
      long nextOffset =
          i + 1 < sortedMembers.size() ? sortedMembers.get(i + 1).localOffset() : directoryOffset;
      long limit = Math.min(nextOffset, directoryOffset);
      ZipMember resolvedMember = new ZipHeaderReader(channel, rules).readLocalHeader(member, limit);
      resolvedMembers.add(resolvedMember);
      expectedOffset =
          resolvedMember.hasDataDescriptor()
              ? limit
              : resolvedMember.dataOffset() + resolvedMember.compressedSize();
    }
    rules.rejectIf(
        expectedOffset != directoryOffset, "", "has hidden bytes before its central directory");
    resolvedMembers.sort(Comparator.comparingLong(ZipMember::centralOffset));
    return List.copyOf(resolvedMembers);
  }
}
