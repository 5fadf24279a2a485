package org.asaman.formats.archive;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/// Writes reproducible `.tar.gz` archives, whose bytes depend only on the members and the
/// timestamp. The gzip header (RFC 1952) has no file name or modification time.
public final class CanonicalTarGzWriter {
  /// A gzip header with the deflate method, an unknown OS, and no flags, timestamp or compression
  /// level.
  private static final byte[] GZIP_HEADER = {0x1f, (byte) 0x8b, 8, 0, 0, 0, 0, 0, 0, (byte) 0xff};

  private CanonicalTarGzWriter() {}

  public sealed interface Item {
    record File(Path content, boolean executable) implements Item {
      public File(Path content) {
        this(content, /* executable= */ false);
      }
    }

    record Symlink(String target) implements Item {}

    record Folder() implements Item {}
  }

  /// Writes `items` as a `.tar.gz` archive in the order of the map, and flushes `out`.
  ///
  /// @param tempTar a scratch file that is overwritten with the uncompressed archive
  public static void write(
      OutputStream out, SortedMap<String, Item> items, Path tempTar, long epochSecond)
      throws IOException {
    try (OutputStream tar = new BufferedOutputStream(Files.newOutputStream(tempTar))) {
      writeTar(tar, items, epochSecond);
    }
    CRC32 crc = new CRC32();
    out.write(GZIP_HEADER);
    try (InputStream in = new CheckedInputStream(Files.newInputStream(tempTar), crc)) {
      ParallelDeflater.deflate(in, out);
    }
    out.write(
        ByteBuffer.allocate(8)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt((int) crc.getValue())
            .putInt((int) Files.size(tempTar))
            .array());
    out.flush();
  }

  /// Writes an uncompressed tar archive, and closes `out`. Members get user and group ID 0 and no
  /// owner names. Files and folders get mode 0755 or 0644.
  public static void writeTar(OutputStream out, SortedMap<String, Item> items, long epochSecond)
      throws IOException {
    try (TarArchiveOutputStream tar =
        new TarArchiveOutputStream(out, StandardCharsets.UTF_8.name())) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
      tar.setAddPaxHeadersForNonAsciiNames(true);
      for (Map.Entry<String, Item> member : items.entrySet()) {
        TarArchiveEntry entry = createEntry(member.getKey(), member.getValue());
        entry.setModTime(epochSecond * 1000);
        entry.setIds(0, 0);
        entry.setNames("", "");
        tar.putArchiveEntry(entry);
        if (member.getValue() instanceof Item.File(Path content, boolean _)) {
          long _ = Files.copy(content, tar);
        }
        tar.closeArchiveEntry();
      }
    }
  }

  private static TarArchiveEntry createEntry(String name, Item item) throws IOException {
    return switch (item) {
      case Item.File(Path content, boolean executable) ->
          createEntry(
              name, TarConstants.LF_NORMAL, executable ? 0755 : 0644, Files.size(content), "");
      case Item.Symlink(String target) ->
          createEntry(name, TarConstants.LF_SYMLINK, 0777, 0, target);
      case Item.Folder _ -> createEntry(name + "/", TarConstants.LF_DIR, 0755, 0, "");
    };
  }

  private static TarArchiveEntry createEntry(
      String name, byte type, int mode, long size, String linkTarget) {
    TarArchiveEntry entry = new TarArchiveEntry(name, type);
    entry.setMode(mode);
    entry.setSize(size);
    entry.setLinkName(linkTarget);
    return entry;
  }
}
