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
import java.util.List;
import java.util.zip.CRC32;

/// Writes ZIP archives whose bytes depend on the given items and time only.
///
/// Neither the JDK's zlib nor its version has a say: [ParallelDeflater] does the deflating. A member of
/// one piece is stored where that is no larger. There are no folder members, extra fields, comments
/// or data descriptors, and ZIP64 records only for more than 65,534 members.
public final class CanonicalZipWriter {
  private static final int UNIX = 3;
  private static final int VERSION = 20;
  private static final int VERSION_64 = 45;

  private final FileChannel file;
  private final OutputStream out;
  private final int dosTime;
  private final ByteArrayOutputStream directory = new ByteArrayOutputStream();

  /// Where the next member begins.
  private long end;

  private CanonicalZipWriter(FileChannel file, int dosTime) {
    this.file = file;
    this.out = new BufferedOutputStream(Channels.newOutputStream(file), 1 << 16);
    this.dosTime = dosTime;
  }

  /// What a member holds.
  @FunctionalInterface
  public interface Content {
    InputStream open() throws IOException;

    static Content of(byte[] bytes) {
      return () -> new ByteArrayInputStream(bytes);
    }
  }

  /// A regular file to be written.
  public record Item(String name, boolean executable, Content content) {
    /// Creates a file that is not executable.
    public Item(String name, Content content) {
      this(name, /* executable= */ false, content);
    }
  }

  /// Writes the items in the given order, all with the given time (not before 1980).
  ///
  /// @param file is written over
  /// @param items of different names
  public static void write(Path file, List<Item> items, long epochSecond) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      CanonicalZipWriter zip = new CanonicalZipWriter(channel, DosTime.of(epochSecond));
      ParallelDeflater deflation = new ParallelDeflater();
      for (Item item : items) {
        try (InputStream content = item.content().open()) {
          deflation.add(content, zip.new Member(item));
        }
      }
      deflation.finish();
      zip.directory.writeTo(zip.out);
      zip.out.write(zip.endRecords(items.size()));
      zip.out.flush();
    }
  }

  /// A member on its way into the file. Its header says how long it is, so a member of several
  /// pieces gets it again at the end.
  private final class Member implements ParallelDeflater.Sink {
    private final Item item;
    private final byte[] name;
    private final CRC32 crc = new CRC32();
    private long size;
    private long packedSize;

    Member(Item item) {
      this.item = item;
      this.name = item.name().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void write(byte[] piece, byte[] deflated, boolean last) throws IOException {
      crc.update(piece);
      size += piece.length;
      boolean stored = last && packedSize == 0 && deflated.length >= piece.length;
      byte[] written = stored ? piece : deflated;
      boolean first = packedSize == 0;
      packedSize += written.length;
      if (first) {
        out.write(local(stored));
      }
      out.write(written);
      if (last) {
        if (!first) {
          overwrite(local(stored), end);
        }
        directory.writeBytes(central(stored));
        end += ZipConstants.LOCAL_SIZE + name.length + packedSize;
        if (Math.max(end, size) >= ZipConstants.MAX_32) {
          throw new IllegalArgumentException("an archive of 4 GiB or more");
        }
      }
    }

    private byte[] local(boolean stored) {
      ByteBuffer local = buffer(ZipConstants.LOCAL_SIZE + name.length).putInt(ZipConstants.LOCAL);
      putCommon(local, stored);
      return bytes(local.put(name));
    }

    private byte[] central(boolean stored) {
      ByteBuffer central = buffer(ZipConstants.CENTRAL_SIZE + name.length);
      central.putInt(ZipConstants.CENTRAL).putShort((short) (UNIX << 8 | VERSION));
      putCommon(central, stored);
      central.putShort((short) 0); // comment length
      central.putShort((short) 0); // disk
      central.putShort((short) 0); // internal attributes
      central.putInt((ZipMember.REGULAR | (item.executable() ? 0755 : 0644)) << 16);
      return bytes(central.putInt((int) end).put(name));
    }

    /// The fields that stand alike in both headers, from "version needed" to the length of the
    /// extra field.
    private void putCommon(ByteBuffer header, boolean stored) {
      boolean ascii = name.length == item.name().length();
      header.putShort((short) VERSION);
      header.putShort((short) (ascii ? 0 : ZipConstants.FLAG_UTF8));
      header.putShort((short) (stored ? ZipConstants.STORED : ZipConstants.DEFLATED));
      header.putInt(dosTime).putInt((int) crc.getValue());
      header.putInt((int) packedSize).putInt((int) size);
      header.putShort((short) name.length).putShort((short) 0);
    }
  }

  /// The end of the central directory, with its ZIP64 forms before it if there are so many members.
  private byte[] endRecords(int count) {
    int size = directory.size();
    ByteBuffer records =
        buffer(ZipConstants.END_64_SIZE + ZipConstants.LOCATOR_64_SIZE + ZipConstants.END_SIZE);
    if (count >= ZipConstants.MAX_16) {
      records.putInt(ZipConstants.END_64).putLong(ZipConstants.END_64_SIZE - 12);
      records.putShort((short) (UNIX << 8 | VERSION_64)).putShort((short) VERSION_64);
      records.putInt(0).putInt(0).putLong(count).putLong(count).putLong(size).putLong(end);
      records.putInt(ZipConstants.LOCATOR_64).putInt(0).putLong(end + size).putInt(1);
    }
    short shortCount = (short) Math.min(count, ZipConstants.MAX_16);
    records.putInt(ZipConstants.END).putShort((short) 0).putShort((short) 0);
    records.putShort(shortCount).putShort(shortCount);
    records.putInt(size).putInt((int) end).putShort((short) 0);
    return bytes(records);
  }

  private static ByteBuffer buffer(int length) {
    return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static byte[] bytes(ByteBuffer written) {
    byte[] bytes = new byte[written.position()];
    written.flip().get(bytes);
    return bytes;
  }

  private void overwrite(byte[] bytes, long position) throws IOException {
    out.flush();
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    while (buffer.hasRemaining()) {
      int _ = file.write(buffer, position + buffer.position());
    }
  }
}
