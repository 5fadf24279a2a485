package org.asaman.formats.archive;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;

/// Reads an untrusted tar archive that contains all or part of a Linux root file system.
///
/// Devices and FIFOs are skipped. Symlinks may point anywhere, so callers must resolve them inside
/// the extracted tree, as `chroot` does.
public final class RootfsArchiveReader {
  public static final ArchiveLimits LIMITS = new ArchiveLimits(16L << 30, 1_000_000, 1000);

  private RootfsArchiveReader() {}

  /// Passes each member of a plain or compressed tar archive to `sink`. Throws as soon as the
  /// archive turns out to be invalid.
  public static void read(Path archive, ArchiveLimits limits, ArchiveMemberSink sink) {
    ArchiveValidationRules rules =
        new ArchiveValidationRules(archive.toString(), ArchiveValidationMode.ROOTFS, limits);
    try (FileChannel channel = FileChannel.open(archive);
        InputStream file = new BufferedInputStream(Channels.newInputStream(channel), 1 << 16)) {
      ByteBuffer firstBlock = TarHeader.readFirstBlock(channel);
      if (firstBlock.equals(ByteBuffer.allocate(TarHeader.BLOCK_SIZE))) {
        return; // The archive is empty, which is valid for a container image layer.
      }
      if (TarHeader.looksLikeTar(firstBlock)) {
        TarReader.read(file, limits.maxUnpackedBytes(), rules, sink);
        return;
      }
      try (InputStream tar =
          ZstdSkippableFrameFilter.hasZstdMagic(firstBlock)
              ? new ZstdDecompressor(file, rules)
              : detectCompression(firstBlock, archive).decompress(file, rules)) {
        TarReader.read(tar, limits.maxUnpackedBytesFor(channel.size()), rules, sink);
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(archive, e);
    }
  }

  /// Streams the members of an uncompressed tar archive to `sink`.
  public static void readTarStream(
      InputStream archive, String displayName, ArchiveLimits limits, ArchiveMemberSink sink)
      throws IOException {
    ArchiveValidationRules rules =
        new ArchiveValidationRules(displayName, ArchiveValidationMode.ROOTFS, limits);
    TarReader.read(archive, limits.maxUnpackedBytes(), rules, sink);
  }

  private static ArchiveFormat detectCompression(ByteBuffer firstBlock, Path archive) {
    return ArchiveFormat.fromMagicNumber(firstBlock)
        .filter(format -> format != ArchiveFormat.ZIP)
        .orElseThrow(() ->
            AsamanException.badFile(
                archive,
                "the root file system is not a tar archive",
                Hint.of("use a directory or a tar archive (plain, gzip, bzip2, xz or zstd)")));
  }
}
