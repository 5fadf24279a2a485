package org.asaman.proof.compare;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.InflaterInputStream;

/// Reads the sections of an ELF file, of 32 or 64 bits, of either byte order.
final class ElfSectionReader {
  private static final int MAGIC = 0x7f << 24 | 'E' << 16 | 'L' << 8 | 'F';
  private static final int MOST_NAME = 200;
  private static final int NO_BITS = 8;
  private static final int PACKED = 0x800;
  private static final int MOST_UNPACKED = 64 << 20;

  private final ByteBuffer file;
  private final boolean wide;

  /// The bytes that the contents of sections may still have; honest ones do not overlap.
  private long room;

  private ElfSectionReader(byte[] content) {
    this.file = ByteBuffer.wrap(content);
    this.wide = file.get(4) == 2;
    file.order(file.get(5) == 2 ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
    this.room = 2L * content.length + MOST_UNPACKED;
  }

  /// What a header in the table of sections tells of: `size` bytes at `offset` in the file, and at
  /// `address` in memory. The content may be none or, where it was packed, larger.
  final class Section {
    final int flags;
    final int address;
    final int offset;
    final int size;
    final byte[] content;

    private Section(int header) throws IOException {
      int type = file.getInt(header + 4);
      flags = word(header + 8);
      address = word(header + (wide ? 16 : 12));
      offset = word(header + (wide ? 24 : 16));
      size = word(header + (wide ? 32 : 20));
      byte[] bytes = new byte[0];
      if (type != NO_BITS && type != 0) {
        // Whether the file has so many bytes is checked before memory is taken for them.
        ByteBuffer part = file.slice(offset, size);
        bytes = new byte[size];
        part.get(bytes);
      }
      content = (flags & PACKED) != 0 ? unpacked(bytes) : bytes;
      room -= content.length;
      if (room < 0) {
        throw new IOException("has sections that overlap");
      }
    }
  }

  /// The sections by name, a number added where there are several of a name.
  static Map<String, Section> sections(byte[] content) throws IOException {
    if (content.length <= 16 || ByteBuffer.wrap(content).getInt() != MAGIC) {
      throw new IOException("is no ELF file");
    }
    JvmHeapTrimmer.trim();
    try {
      return new ElfSectionReader(content).sections();
    } catch (IndexOutOfBoundsException | ArithmeticException e) {
      throw new IOException("points past its end", e);
    }
  }

  private Map<String, Section> sections() throws IOException {
    int table = word(wide ? 40 : 32);
    int headerSize = Short.toUnsignedInt(file.getShort(wide ? 58 : 46));
    int count = Short.toUnsignedInt(file.getShort(wide ? 60 : 48));
    int namesIndex = Short.toUnsignedInt(file.getShort(wide ? 62 : 50));
    if (table == 0 || count == 0 || headerSize != (wide ? 64 : 40)) {
      throw new IOException("has no sections");
    }
    byte[] names = new Section(table + namesIndex * headerSize).content;
    Map<String, Section> sections = new LinkedHashMap<>();
    Map<String, Integer> counts = new HashMap<>();
    for (int i = 1; i < count; i++) {
      int header = table + i * headerSize;
      String name = name(names, file.getInt(header), MOST_NAME);
      int number = counts.merge(name, 1, Integer::sum);
      sections.put(number == 1 ? name : name + "#" + number, new Section(header));
    }
    return sections;
  }

  /// A number that is as wide as the file's addresses.
  private int word(int at) {
    return Math.toIntExact(wide ? file.getLong(at) : Integer.toUnsignedLong(file.getInt(at)));
  }

  static String name(byte[] names, int start, int most) {
    int end = start;
    while (end < names.length && end - start < most && names[end] != 0) {
      end++;
    }
    return new String(names, start, end - start, StandardCharsets.UTF_8);
  }

  /// The content of a packed section, after its header; the packed bytes if they are none of
  /// zlib's.
  private byte[] unpacked(byte[] packed) {
    int header = wide ? 24 : 12;
    try (InputStream in =
        new InflaterInputStream(new ByteArrayInputStream(packed, header, packed.length - header))) {
      return in.readNBytes(MOST_UNPACKED);
    } catch (IOException _) {
      return packed;
    }
  }
}
