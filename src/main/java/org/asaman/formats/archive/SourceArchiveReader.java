package org.asaman.formats.archive;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.text.TextDecoder;

/// Reads and validates source archives, such as sdists.
public final class SourceArchiveReader {
  private SourceArchiveReader() {}

  /// Passes each member of a `.tar.gz`, `.tgz`, `.tar.bz2`, `.tar.xz` or `.zip` file to `sink`, in
  /// archive order. Throws as soon as the archive turns out to be invalid.
  public static void read(Path archive, ArchiveLimits limits, ArchiveMemberSink sink) {
    read(archive.toString(), archive, /* isCaseSensitive= */ false, limits, sink);
  }

  /// Like [#read] or [#readCaseSensitive], for a file whose format follows from `fileName`.
  public static void read(
      String fileName,
      Path archive,
      boolean isCaseSensitive,
      ArchiveLimits limits,
      ArchiveMemberSink sink) {
    read(
        archive,
        new ArchiveValidationRules(
            fileName,
            isCaseSensitive
                ? ArchiveValidationMode.CASE_SENSITIVE_SOURCE
                : ArchiveValidationMode.SOURCE,
            limits),
        sink);
  }

  private static void read(Path archive, ArchiveValidationRules rules, ArchiveMemberSink sink) {
    DuplicateArchiveMemberFilter duplicateFilter = new DuplicateArchiveMemberFilter(rules);
    readOnce(archive, rules, sink, duplicateFilter);
    if (!duplicateFilter.hasNoDuplicates()) {
      readOnce(archive, rules, duplicateFilter, new DuplicateArchiveMemberFilter(rules));
    }
  }

  private static void readOnce(
      Path archive,
      ArchiveValidationRules rules,
      ArchiveMemberSink sink,
      DuplicateArchiveMemberFilter duplicateFilter) {
    ZipArchive.requireFile(archive);
    try (FileChannel channel = FileChannel.open(archive)) {
      ArchiveFormat format = detectFormat(channel, rules);
      if (format == ArchiveFormat.ZIP) {
        readZip(archive, rules, sink, duplicateFilter);
        return;
      }
      InputStream compressed = new BufferedInputStream(Channels.newInputStream(channel), 1 << 16);
      try (InputStream tar = format.decompress(compressed, rules)) {
        long maxBytes = rules.limits().maxUnpackedBytesFor(channel.size());
        new TarReader(tar, maxBytes, rules, sink, Optional.of(duplicateFilter)).readMembers();
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(archive, e);
    }
  }

  /// Passes each member of a source archive to `sink`. Unlike [#read], accepts an archive with both
  /// `readme` and `README`.
  ///
  /// @param fileName the archive's original name, which determines its format and appears in errors
  public static void readCaseSensitive(
      String fileName, Path archive, ArchiveLimits limits, ArchiveMemberSink sink) {
    read(fileName, archive, /* isCaseSensitive= */ true, limits, sink);
  }

  /// Passes each member of an uncompressed tar archive to `sink`.
  public static void readTar(Path archive, ArchiveLimits limits, ArchiveMemberSink sink) {
    ZipArchive.requireFile(archive);
    ArchiveValidationRules rules =
        new ArchiveValidationRules(archive.toString(), ArchiveValidationMode.SOURCE, limits);
    try (InputStream tar = Files.newInputStream(archive)) {
      TarReader.read(tar, limits.maxUnpackedBytes(), rules, sink);
    } catch (IOException e) {
      throw AsamanException.unreadable(archive, e);
    }
  }

  /// Detects the format from the magic number. Throws if it does not match the file name, or if the
  /// file can be read as both tar and ZIP.
  private static ArchiveFormat detectFormat(FileChannel channel, ArchiveValidationRules rules)
      throws IOException {
    ArchiveFormat expectedFormat =
        ArchiveFormat.fromFileName(rules.archiveName())
            .orElseThrow(() ->
                rules.badArchive(
                    "is not a source archive by its name; one of "
                        + ArchiveFormat.allSuffixes()
                        + " is needed"));
    ByteBuffer firstBlock = TarHeader.readFirstBlock(channel);
    ArchiveFormat actualFormat =
        ArchiveFormat.fromMagicNumber(firstBlock)
            .orElseThrow(() -> rules.badArchive("is not " + expectedFormat.description));
    rules.rejectIf(
        actualFormat != expectedFormat,
        "",
        "is " + actualFormat.description + " in spite of its name");
    boolean isPolyglot =
        actualFormat == ArchiveFormat.ZIP
            ? TarHeader.looksLikeTar(firstBlock)
            : ZipEndRecord.isPresentIn(ZipEndRecord.readTail(channel));
    rules.rejectIf(isPolyglot, "", "can be read as a tar and as a zip archive");
    return actualFormat;
  }

  private static void readZip(
      Path file,
      ArchiveValidationRules rules,
      ArchiveMemberSink sink,
      DuplicateArchiveMemberFilter duplicateFilter)
      throws IOException {
    try (ZipArchive archive = ZipArchive.openSource(file, rules)) {
      for (ZipMember member : archive.members()) {
        try (InputStream content = archive.read(member)) {
          sink.zipMetadata(member);
          if (member.isDirectory()) {
            sink.directory(member.name());
          } else if (member.isSymlink()) {
            sink.symlink(member.name(), readLinkTarget(member, content, rules));
          } else if (duplicateFilter.isFirstOccurrence(
              member.name(), (long) member.createSystem() << 32 | member.mode(), content)) {
            sink.file(member.name(), member.isExecutable(), content);
          }
          content.transferTo(OutputStream.nullOutputStream());
        }
      }
    }
  }

  private static String readLinkTarget(
      ZipMember member, InputStream content, ArchiveValidationRules rules) throws IOException {
    if (member.size() > ArchiveLimits.MAX_PATH_BYTES) {
      throw rules.badArchive(member.name(), "is a link with a target that is too long");
    }
    String target =
        TextDecoder.tryDecodeUtf8(content.readAllBytes())
            .orElseThrow(
                () -> rules.badArchive(member.name(), "is a link with a malformed target"));
    return rules.validateLinkTarget(member.name(), target);
  }
}
