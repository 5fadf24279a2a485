package org.asaman.formats.archive;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.asaman.formats.problem.AsamanException;

/// Reads a root file system, or a folder of one, out of a tar archive as untrusted input.
///
/// Devices and FIFOs are not given to the sink. Targets of links are given as they are: whoever
/// follows one takes the tree as the root.
public final class RootfsArchiveReader {
  public static final ArchiveLimits LIMITS = new ArchiveLimits(16L << 30, 1_000_000, 1000);

  private RootfsArchiveReader() {}

  /// Gives every member of an archive, packed or not, to the sink; refuses the archive as soon as
  /// something is wrong with it.
  public static void read(Path archive, ArchiveLimits limits, ArchiveMemberSink sink) {
    ArchiveReadContext reading = new ArchiveReadContext(archive.toString(), ArchiveKind.ROOT, limits);
    try (FileChannel channel = FileChannel.open(archive);
        InputStream file = new BufferedInputStream(Channels.newInputStream(channel), 1 << 16)) {
      ByteBuffer start = TarHeader.firstBlock(channel);
      if (start.equals(ByteBuffer.allocate(TarHeader.BLOCK))) {
        return; // an empty one, as a layer of an image may be
      }
      if (TarHeader.looksLikeOne(start)) {
        TarReader.read(file, limits.unpackedBytes(), reading, sink);
        return;
      }
      try (InputStream tar =
          ZstdSkippableFrameFilter.begins(start)
              ? new ZstdDecompressor(file, reading)
              : packing(start, archive).decoder(file, reading)) {
        TarReader.read(tar, limits.unpackedBytesOf(channel.size()), reading, sink);
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(archive, e);
    }
  }

  /// Reads an archive that is not packed as it comes.
  public static void readFolder(InputStream archive, String name, ArchiveLimits limits, ArchiveMemberSink sink)
      throws IOException {
    ArchiveReadContext reading = new ArchiveReadContext(name, ArchiveKind.ROOT, limits);
    TarReader.read(archive, limits.unpackedBytes(), reading, sink);
  }

  private static ArchiveFormat packing(ByteBuffer start, Path archive) {
    return ArchiveFormat.ofContent(start)
        .filter(format -> format != ArchiveFormat.ZIP)
        .orElseThrow(() ->
            AsamanException.badFile(
                archive,
                "is not a tar archive",
                "a root is a folder, or a tar of one, packed with gzip, bzip2, xz or zstd or not"));
  }
}
