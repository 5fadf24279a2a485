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

/// Reads the archives that source distributions come in.
public final class SourceArchiveReader {
  private SourceArchiveReader() {}

  /// Gives every member of a `.tar.gz`, `.tgz`, `.tar.bz2`, `.tar.xz` or `.zip` to the sink, in the
  /// archive's order; refuses the archive as soon as something is wrong with it.
  public static void read(Path archive, ArchiveLimits limits, ArchiveMemberSink sink) {
    read(archive, new ArchiveReadContext(archive.toString(), ArchiveKind.SOURCE, limits), sink);
  }

  private static void read(Path archive, ArchiveReadContext reading, ArchiveMemberSink sink) {
    DuplicateMemberFilter repeated = new DuplicateMemberFilter(reading);
    read(archive, reading, sink, repeated);
    if (!repeated.isEmpty()) {
      read(archive, reading, repeated, new DuplicateMemberFilter(reading));
    }
  }

  private static void read(
      Path archive, ArchiveReadContext reading, ArchiveMemberSink sink, DuplicateMemberFilter repeated) {
    ZipArchive.requireFile(archive);
    try (FileChannel channel = FileChannel.open(archive)) {
      ArchiveFormat format = format(reading.archive(), channel, reading);
      if (format == ArchiveFormat.ZIP) {
        readZip(archive, reading, sink, repeated);
        return;
      }
      InputStream packed = new BufferedInputStream(Channels.newInputStream(channel), 1 << 16);
      try (InputStream tar = format.decoder(packed, reading)) {
        TarReader.read(
            tar,
            reading.limits().unpackedBytesOf(channel.size()),
            reading,
            sink,
            Optional.of(repeated));
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(archive, e);
    }
  }

  /// The same, but files and folders may differ in case alone.
  public static void readCaseSensitive(String name, Path archive, ArchiveLimits limits, ArchiveMemberSink sink) {
    read(archive, new ArchiveReadContext(name, ArchiveKind.CASE_SENSITIVE, limits), sink);
  }

  /// Gives every member of a tar archive that is not packed to the sink.
  public static void readTar(Path archive, ArchiveLimits limits, ArchiveMemberSink sink) {
    ZipArchive.requireFile(archive);
    ArchiveReadContext reading = new ArchiveReadContext(archive.toString(), ArchiveKind.SOURCE, limits);
    try (InputStream tar = Files.newInputStream(archive)) {
      TarReader.read(tar, limits.unpackedBytes(), reading, sink);
    } catch (IOException e) {
      throw AsamanException.unreadable(archive, e);
    }
  }

  /// The format by content, which must be the one by name, and the only one.
  private static ArchiveFormat format(String name, FileChannel channel, ArchiveReadContext reading)
      throws IOException {
    ArchiveFormat named =
        ArchiveFormat.ofName(name)
            .orElseThrow(() ->
                reading.refused(
                    "is not a source archive by its name; one of "
                        + ArchiveFormat.allSuffixes()
                        + " is needed"));
    ByteBuffer start = TarHeader.firstBlock(channel);
    ArchiveFormat found =
        ArchiveFormat.ofContent(start)
            .orElseThrow(() -> reading.refused("is not " + named.description));
    reading.refuseIf(found != named, "", "is " + found.description + " in spite of its name");
    boolean both =
        found == ArchiveFormat.ZIP
            ? TarHeader.looksLikeOne(start)
            : ZipEndRecord.looksLikeOne(ZipEndRecord.tail(channel));
    reading.refuseIf(both, "", "can be read as a tar and as a zip archive");
    return found;
  }

  private static void readZip(
      Path file, ArchiveReadContext reading, ArchiveMemberSink sink, DuplicateMemberFilter repeated)
      throws IOException {
    try (ZipArchive archive = ZipArchive.openAllowingRepeats(file, reading)) {
      for (ZipMember member : archive.members()) {
        try (InputStream content = archive.read(member)) {
          if (member.directory()) {
            sink.directory(member.name());
          } else if (member.symlink()) {
            sink.symlink(member.name(), target(member, content, reading));
          } else if (repeated.isFirst(
              member.name(), (long) member.system() << 32 | member.mode(), content)) {
            sink.file(member.name(), member.executable(), content);
          }
          content.transferTo(OutputStream.nullOutputStream());
        }
      }
    }
  }

  private static String target(ZipMember member, InputStream content, ArchiveReadContext reading)
      throws IOException {
    if (member.size() > ArchiveLimits.PATH_LENGTH) {
      throw reading.refused(member.name(), "is a link with a target that is too long");
    }
    String target =
        TarHeader.utf8(content.readAllBytes())
            .orElseThrow(() -> reading.refused(member.name(), "is a link with a malformed target"));
    return reading.linkTarget(member.name(), target);
  }
}
