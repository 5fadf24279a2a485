package org.asaman.check.compare.diff;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;

/// A zip archive, such as a wheel, that is open for comparison.
final class DiffableZipArchive extends DiffableArchive {
  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

  private static final int UTF_8_FLAG = 1 << 11;
  private static final int MAX_LINK_TARGET_BYTES = 4096;

  private final ZipArchive archive;
  private final Map<String, ZipMember> entries = new HashMap<>();

  DiffableZipArchive(Path file, ArchiveLimits limits) {
    super(file, "zip");
    archive = ZipArchive.open(file, limits);
    try {
      for (ZipMember entry : archive.members()) {
        entries.put(entry.name(), entry);
        members.put(entry.name(), readAttributes(entry));
      }
    } catch (RuntimeException e) {
      archive.close();
      throw e;
    }
  }

  private ArchiveMemberAttributes readAttributes(ZipMember entry) {
    return new ArchiveMemberAttributes(
        entry.isDirectory()
            ? ArchiveMemberAttributes.MemberType.FOLDER
            : entry.isSymlink()
                ? ArchiveMemberAttributes.MemberType.LINK
                : ArchiveMemberAttributes.MemberType.FILE,
        archive.read(entry, Digest::ofStream),
        entry.isExecutable(),
        entry.isSymlink()
            ? new String(
                archive.readFirstBytes(entry, MAX_LINK_TARGET_BYTES), StandardCharsets.UTF_8)
            : "",
        TIME_FORMAT.format(entry.modifiedTime()),
        String.format(Locale.ROOT, "%06o", entry.unixMode()),
        "",
        describeFlags(entry),
        (entry.method() == 0 ? "stored" : "deflated") + ", " + entry.compressedSize() + " bytes");
  }

  private static String describeFlags(ZipMember entry) {
    int compressionLevelBits = entry.flags() & 6;
    String flags =
        Stream.of(
                entry.hasExtraFields() ? "extra fields" : "",
                entry.hasDataDescriptor() ? "data descriptor" : "",
                (entry.flags() & UTF_8_FLAG) != 0 ? "UTF-8 flag" : "",
                compressionLevelBits != 0 ? "level bits " + compressionLevelBits : "")
            .filter(flag -> !flag.isEmpty())
            .collect(Collectors.joining(", "));
    return flags.isEmpty() ? "none" : flags;
  }

  @Override
  byte[] readMemberBytes(String path) {
    return archive.readFirstBytes(Objects.requireNonNull(entries.get(path)), MAX_MEMBER_BYTES);
  }

  @Override
  Digest hashStoredBytes(String path) {
    ZipMember entry = Objects.requireNonNull(entries.get(path));
    return ExceptionTranslator.read(file, () -> archive.readCompressed(entry), Digest::ofStream);
  }

  @Override
  public void close() {
    archive.close();
  }
}
