package org.asaman.formats.archive;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;

/// Writes reproducible ZIP archives: the same files and timestamp always give the same bytes.
///
/// Compression uses [ParallelDeflater], so the output does not depend on the JDK or its zlib. A
/// file under 512 KiB is stored uncompressed if deflating does not shrink it.
///
/// The archive has no directory entries, extra fields, comments or data descriptors. ZIP64 is used
/// only for more than 65,534 members.
public final class CanonicalZipWriter {
  private static final int SYSTEM_UNIX = 3;
  private static final int ZIP_VERSION = 20;
  private static final int ZIP64_VERSION = 45;

  private final FileChannel channel;
  private final OutputStream out;
  private final int dosTime;
  private final ByteArrayOutputStream centralDirectory = new ByteArrayOutputStream();

  /// The position in the ZIP file at which the current member starts. Advances when that member is
  /// complete.
  private long memberOffset;

  private CanonicalZipWriter(FileChannel channel, int dosTime) {
    this.channel = channel;
    this.out = new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16);
    this.dosTime = dosTime;
  }

  /// Supplies the content of a ZIP member.
  @FunctionalInterface
  public interface Content {
    InputStream open() throws IOException;

    static Content of(byte[] bytes) {
      return () -> new ByteArrayInputStream(bytes);
    }
  }

  /// A regular file to add to the archive.
  public record Item(String name, boolean executable, Content content) {
    public Item(String name, Content content) {
      this(name, /* executable= */ false, content);
    }
  }

  /// Writes `items` to `file` in the given order, overwriting the file if it exists.
  ///
  /// @param items the members, whose names must be unique
  /// @param epochSecond the timestamp of every member, clamped to the ZIP range of 1980 to 2107
  public static void write(Path file, List<Item> items, long epochSecond) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      CanonicalZipWriter writer =
          new CanonicalZipWriter(channel, DosTime.fromEpochSecond(epochSecond));
      ParallelDeflater deflater = new ParallelDeflater();
      for (Item item : items) {
        try (InputStream content = item.content().open()) {
          deflater.add(content, writer.new MemberWriter(item));
        }
      }
      deflater.finish();
      writer.centralDirectory.writeTo(writer.out);
      writer.out.write(writer.endRecords(items.size()));
      writer.out.flush();
    }
  }

  /// Writes one ZIP member, chunk by chunk. The member's header comes first, but its size and CRC
  /// are known only at the end. If there are several chunks, the header is therefore rewritten
  /// after the last chunk.
  private final class MemberWriter implements ParallelDeflater.ChunkSink {
    private final Item item;
    private final byte[] name;
    private final CRC32 crc = new CRC32();
    private long size;
    private long compressedSize;

    MemberWriter(Item item) {
      this.item = item;
      this.name = item.name().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void write(byte[] chunk, byte[] deflated, boolean isLast) throws IOException {
      crc.update(chunk);
      size += chunk.length;
      boolean stored = isLast && compressedSize == 0 && deflated.length >= chunk.length;
      byte[] data = stored ? chunk : deflated;
      boolean isFirst = compressedSize == 0;
      compressedSize += data.length;
      if (isFirst) {
        out.write(localHeader(stored));
      }
      out.write(data);
      if (isLast) {
        if (!isFirst) {
          overwrite(localHeader(stored), memberOffset);
        }
        centralDirectory.writeBytes(centralHeader(stored));
        memberOffset += ZipConstants.LOCAL_HEADER_SIZE + name.length + compressedSize;
        if (Math.max(memberOffset, size) >= ZipConstants.MAX_U32) {
          throw new IllegalArgumentException("an archive of 4 GiB or more");
        }
      }
    }

    private byte[] localHeader(boolean stored) {
      ByteBuffer header =
          ByteBuffer.allocate(ZipConstants.LOCAL_HEADER_SIZE + name.length)
              .order(ByteOrder.LITTLE_ENDIAN)
              .putInt(ZipConstants.LOCAL_SIGNATURE);
      putCommonFields(header, stored);
      return header.put(name).array();
    }

    private byte[] centralHeader(boolean stored) {
      ByteBuffer header =
          ByteBuffer.allocate(ZipConstants.CENTRAL_HEADER_SIZE + name.length)
              .order(ByteOrder.LITTLE_ENDIAN);
      header
          .putInt(ZipConstants.CENTRAL_SIGNATURE)
          .putShort((short) (SYSTEM_UNIX << 8 | ZIP_VERSION));
      putCommonFields(header, stored);
      header.putShort((short) 0); // comment length
      header.putShort((short) 0); // disk number
      header.putShort((short) 0); // internal file attributes
      header.putInt((ZipMember.TYPE_REGULAR | (item.executable() ? 0755 : 0644)) << 16);
      return header.putInt((int) memberOffset).put(name).array();
    }

    /// Appends the fields that the local and central headers share, from "version needed" to "extra
    /// field length".
    private void putCommonFields(ByteBuffer header, boolean stored) {
      boolean isAscii = name.length == item.name().length();
      header.putShort((short) ZIP_VERSION);
      header.putShort((short) (isAscii ? 0 : ZipConstants.FLAG_UTF8));
      header.putShort((short) (stored ? ZipConstants.STORED : ZipConstants.DEFLATED));
      header.putInt(dosTime).putInt((int) crc.getValue());
      header.putInt((int) compressedSize).putInt((int) size);
      header.putShort((short) name.length).putShort((short) 0);
    }
  }

  /// Returns the ZIP's "end of central directory" record. With 65,535 or more members, the ZIP64
  /// end record and its locator come first.
  private byte[] endRecords(int memberCount) {
    int directorySize = centralDirectory.size();
    ByteBuffer records =
        ByteBuffer.allocate(
                ZipConstants.ZIP64_END_SIZE
                    + ZipConstants.ZIP64_LOCATOR_SIZE
                    + ZipConstants.END_RECORD_SIZE)
            .order(ByteOrder.LITTLE_ENDIAN);
    if (memberCount >= ZipConstants.MAX_U16) {
      records.putInt(ZipConstants.ZIP64_END_SIGNATURE).putLong(ZipConstants.ZIP64_END_SIZE - 12);
      records.putShort((short) (SYSTEM_UNIX << 8 | ZIP64_VERSION)).putShort((short) ZIP64_VERSION);
      records
          .putInt(0)
          .putInt(0)
          .putLong(memberCount)
          .putLong(memberCount)
          .putLong(directorySize)
          .putLong(memberOffset);
      records
          .putInt(ZipConstants.ZIP64_LOCATOR_SIGNATURE)
          .putInt(0)
          .putLong(memberOffset + directorySize)
          .putInt(1);
    }
    short shortCount = (short) Math.min(memberCount, ZipConstants.MAX_U16);
    records.putInt(ZipConstants.END_SIGNATURE).putShort((short) 0).putShort((short) 0);
    records.putShort(shortCount).putShort(shortCount);
    records.putInt(directorySize).putInt((int) memberOffset).putShort((short) 0);
    return Arrays.copyOf(records.array(), records.position());
  }

  private void overwrite(byte[] bytes, long position) throws IOException {
    out.flush();
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    while (buffer.hasRemaining()) {
      int _ = channel.write(buffer, position + buffer.position());
    }
  }
}
