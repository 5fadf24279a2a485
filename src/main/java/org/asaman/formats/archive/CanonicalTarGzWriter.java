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

/// Writes `.tar.gz` archives whose bytes depend on the given members and time only; the gzip header
/// (RFC 1952) has neither name nor time.
public final class CanonicalTarGzWriter {
  /// Deflate, no flags, no time, no level, of no system.
  private static final byte[] HEADER = {0x1f, (byte) 0x8b, 8, 0, 0, 0, 0, 0, 0, (byte) 0xff};

  private CanonicalTarGzWriter() {}

  public sealed interface Item {
    record File(Path content, boolean executable) implements Item {
      /// Creates a file that is not executable.
      public File(Path content) {
        this(content, /* executable= */ false);
      }
    }

    record Link(String target) implements Item {}

    record Folder() implements Item {}
  }

  /// Writes the members in their order, and flushes.
  ///
  /// @param scratch a file that is written over: the archive before it is packed
  public static void write(
      OutputStream out, SortedMap<String, Item> items, Path scratch, long seconds)
      throws IOException {
    try (OutputStream tar = new BufferedOutputStream(Files.newOutputStream(scratch))) {
      writeTar(tar, items, seconds);
    }
    CRC32 crc = new CRC32();
    out.write(HEADER);
    try (InputStream in = new CheckedInputStream(Files.newInputStream(scratch), crc)) {
      ParallelDeflater.deflate(in, out);
    }
    out.write(
        ByteBuffer.allocate(8)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt((int) crc.getValue())
            .putInt((int) Files.size(scratch))
            .array());
    out.flush();
  }

  /// Writes the archive without packing it, each member of nobody and of mode 0755 or 0644, and
  /// closes the stream.
  public static void writeTar(OutputStream out, SortedMap<String, Item> items, long seconds)
      throws IOException {
    try (TarArchiveOutputStream tar =
        new TarArchiveOutputStream(out, StandardCharsets.UTF_8.name())) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
      tar.setAddPaxHeadersForNonAsciiNames(true);
      for (Map.Entry<String, Item> member : items.entrySet()) {
        TarArchiveEntry entry = entry(member.getKey(), member.getValue());
        entry.setModTime(seconds * 1000);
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

  private static TarArchiveEntry entry(String name, Item item) throws IOException {
    return switch (item) {
      case Item.File(Path content, boolean executable) ->
          entry(name, TarConstants.LF_NORMAL, executable ? 0755 : 0644, Files.size(content), "");
      case Item.Link(String target) -> entry(name, TarConstants.LF_SYMLINK, 0777, 0, target);
      case Item.Folder _ -> entry(name + "/", TarConstants.LF_DIR, 0755, 0, "");
    };
  }

  private static TarArchiveEntry entry(String name, byte type, int mode, long size, String link) {
    TarArchiveEntry entry = new TarArchiveEntry(name, type);
    entry.setMode(mode);
    entry.setSize(size);
    entry.setLinkName(link);
    return entry;
  }
}
