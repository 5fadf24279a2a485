package org.asaman.formats.archive;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import java.util.zip.Deflater;

/// Builds ZIP archives byte by byte, so that tests can create malformed ones.
final class ZipBuilder {
  private final List<Entry> entries = new ArrayList<>();
  private byte[] beforeDirectory = {};
  private byte[] beforeEnd = {};
  private byte[] comment = {};
  private Consumer<ByteBuffer> endPatch = _ -> {};

  static ZipBuilder zip() {
    return new ZipBuilder();
  }

  /// A ZIP entry whose fields a test can modify before the archive is built.
  static final class Entry {
    byte[] name;
    byte[] content;
    byte[] compressed;
    int method = 8;
    int flags = 0;
    int externalAttributes = 0100644 << 16;
    byte[] leadingBytes = {};
    byte[] localExtra = {};
    byte[] centralExtra = {};
    byte[] centralComment = {};
    byte[] trailingBytes = {};
    boolean hasLocalHeader = true;
    boolean hasCentralHeader = true;
    Consumer<ByteBuffer> localPatch = _ -> {};
    Consumer<ByteBuffer> centralPatch = _ -> {};

    Entry(String name, byte[] content) {
      this.name = name.getBytes(StandardCharsets.UTF_8);
      this.content = content;
      this.compressed = deflate(content);
    }

    Entry stored() {
      method = 0;
      compressed = content;
      return this;
    }

    Entry utf8() {
      flags |= 1 << 11;
      return this;
    }

    Entry mode(int mode) {
      externalAttributes = mode << 16;
      return this;
    }

    Entry extra(byte[] extra) {
      localExtra = extra;
      centralExtra = extra;
      return this;
    }

    Entry patchLocal(Consumer<ByteBuffer> patch) {
      localPatch = patch;
      return this;
    }

    Entry patchCentral(Consumer<ByteBuffer> patch) {
      centralPatch = patch;
      return this;
    }

    Entry patchHeaders(
        Consumer<ByteBuffer> localHeaderPatch, Consumer<ByteBuffer> centralHeaderPatch) {
      return patchLocal(localHeaderPatch).patchCentral(centralHeaderPatch);
    }

    /// Stores this entry's CRC and sizes after its content, in a ZIP data descriptor, as streaming
    /// writers do. The local header gets zeros instead.
    Entry withDataDescriptor() {
      flags |= 8;
      localPatch = header -> header.putInt(14, 0).putInt(18, 0).putInt(22, 0);
      trailingBytes =
          allocateLittleEndian(16)
              .putInt(0x08074b50)
              .putInt(crc())
              .putInt(compressed.length)
              .putInt(content.length)
              .array();
      return this;
    }

    int crc() {
      CRC32 crc = new CRC32();
      crc.update(content);
      return (int) crc.getValue();
    }

    private void putCommonFields(ByteBuffer out, byte[] extra) {
      out.putShort((short) 20).putShort((short) flags).putShort((short) method);
      out.putShort((short) 0).putShort((short) 0x5a21);
      out.putInt(crc()).putInt(compressed.length).putInt(content.length);
      out.putShort((short) name.length).putShort((short) extra.length);
    }

    private byte[] localHeader() {
      ByteBuffer out =
          allocateLittleEndian(30 + name.length + localExtra.length).putInt(0x04034b50);
      putCommonFields(out, localExtra);
      out.put(name).put(localExtra);
      localPatch.accept(out);
      return out.array();
    }

    private byte[] centralHeader(int offset) {
      ByteBuffer out =
          allocateLittleEndian(46 + name.length + centralExtra.length + centralComment.length)
              .putInt(0x02014b50)
              .putShort((short) (3 << 8 | 20));
      putCommonFields(out, centralExtra);
      out.putShort((short) centralComment.length).putShort((short) 0).putShort((short) 0);
      out.putInt(externalAttributes).putInt(offset);
      out.put(name).put(centralExtra).put(centralComment);
      centralPatch.accept(out);
      return out.array();
    }
  }

  static Entry entry(String name) {
    return new Entry(name, "content, content, content".getBytes(StandardCharsets.UTF_8));
  }

  static Entry entry(String name, String content) {
    return new Entry(name, content.getBytes(StandardCharsets.UTF_8));
  }

  static Entry folder(String name) {
    return new Entry(name, new byte[0]).stored().mode(0040755);
  }

  static Entry symlink(String name, String target) {
    return entry(name, target).stored().mode(0120777);
  }

  ZipBuilder add(Entry... newEntries) {
    entries.addAll(List.of(newEntries));
    return this;
  }

  ZipBuilder file(String name) {
    return add(entry(name));
  }

  ZipBuilder beforeDirectory(byte[] bytes) {
    beforeDirectory = bytes;
    return this;
  }

  ZipBuilder beforeEnd(byte[] bytes) {
    beforeEnd = bytes;
    return this;
  }

  ZipBuilder comment(byte[] bytes) {
    comment = bytes;
    return this;
  }

  ZipBuilder patchEndRecord(Consumer<ByteBuffer> patch) {
    endPatch = patch;
    return this;
  }

  byte[] build() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream centralDirectory = new ByteArrayOutputStream();
    int count = 0;
    for (Entry entry : entries) {
      out.writeBytes(entry.leadingBytes);
      if (entry.hasCentralHeader) {
        centralDirectory.writeBytes(entry.centralHeader(out.size()));
        count++;
      }
      if (entry.hasLocalHeader) {
        out.writeBytes(entry.localHeader());
        out.writeBytes(entry.compressed);
        out.writeBytes(entry.trailingBytes);
      }
    }
    out.writeBytes(beforeDirectory);
    int offset = out.size();
    out.writeBytes(centralDirectory.toByteArray());
    out.writeBytes(beforeEnd);
    ByteBuffer endRecord = allocateLittleEndian(22).putInt(0x06054b50).putInt(0);
    endRecord.putShort((short) count).putShort((short) count);
    endRecord.putInt(centralDirectory.size()).putInt(offset).putShort((short) comment.length);
    endPatch.accept(endRecord);
    out.writeBytes(endRecord.array());
    out.writeBytes(comment);
    return out.toByteArray();
  }

  static byte[] extraField(int fieldId, byte[] value) {
    return allocateLittleEndian(4 + value.length)
        .putShort((short) fieldId)
        .putShort((short) value.length)
        .put(value)
        .array();
  }

  static byte[] zip64Field(long... values) {
    ByteBuffer out = allocateLittleEndian(8 * values.length);
    for (long value : values) {
      out.putLong(value);
    }
    return extraField(1, out.array());
  }

  static ByteBuffer allocateLittleEndian(int length) {
    return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
  }

  static byte[] deflate(byte[] content) {
    Deflater deflater = new Deflater(9, true);
    deflater.setInput(content);
    deflater.finish();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    byte[] buffer = new byte[1 << 16];
    while (!deflater.finished()) {
      out.write(buffer, 0, deflater.deflate(buffer));
    }
    deflater.end();
    return out.toByteArray();
  }
}
