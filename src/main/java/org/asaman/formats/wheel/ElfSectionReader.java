package org.asaman.formats.wheel;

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

/// Reads the sections of a 32-bit or 64-bit ELF file in either byte order.
public final class ElfSectionReader {
  private static final int MAX_NAME_BYTES = 200;
  private static final int SHT_NOBITS = 8;
  private static final int SHF_COMPRESSED = 0x800;
  private static final int MAX_DECOMPRESSED_BYTES = 64 << 20;

  private final ByteBuffer file;
  private final boolean is64Bit;

  /// The remaining memory budget for section contents, in bytes. Without a budget, a malicious ELF
  /// file could exhaust memory by declaring many overlapping sections.
  private long remainingContentBytes;

  private ElfSectionReader(byte[] content) {
    this.file = ByteBuffer.wrap(content);
    this.is64Bit = file.get(4) == 2;
    file.order(file.get(5) == 2 ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
    this.remainingContentBytes = 2L * content.length + MAX_DECOMPRESSED_BYTES;
  }

  /// An ELF section of `size` bytes, stored at `offset` in the file and loaded at `address` in
  /// memory.
  ///
  /// `content` holds the decompressed bytes, and is empty for a section such as `.bss`.
  public final class Section {
    public final int flags;
    public final int address;
    public final int offset;
    public final int size;
    public final byte[] content;

    private Section(int headerOffset) throws IOException {
      int type = file.getInt(headerOffset + 4);
      flags = readWord(headerOffset + 8);
      address = readWord(headerOffset + (is64Bit ? 16 : 12));
      offset = readWord(headerOffset + (is64Bit ? 24 : 16));
      size = readWord(headerOffset + (is64Bit ? 32 : 20));
      byte[] bytes = new byte[0];
      if (type != SHT_NOBITS && type != 0) {
        // Slice first: the bounds check rejects a forged size before any memory is allocated.
        ByteBuffer slice = file.slice(offset, size);
        bytes = new byte[size];
        slice.get(bytes);
      }
      content = (flags & SHF_COMPRESSED) != 0 ? decompressOrKeepRaw(bytes) : bytes;
      remainingContentBytes -= content.length;
      if (remainingContentBytes < 0) {
        throw new IOException("has sections that overlap");
      }
    }
  }

  /// Returns the sections by name. A repeated name gets a numeric suffix, such as `.text#2`.
  public static Map<String, Section> readSections(byte[] content) throws IOException {
    if (content.length <= 16 || !MachineCode.isElf(content)) {
      throw new IOException("is no ELF file");
    }
    try {
      return new ElfSectionReader(content).readSections();
    } catch (IndexOutOfBoundsException | ArithmeticException e) {
      throw new IOException("points past its end", e);
    }
  }

  /// Returns the bytes of the entry point address and the program headers. These determine how the
  /// file is loaded, because the dynamic loader ignores the section table.
  public static byte[] readLoaderHeaders(byte[] content) throws IOException {
    try {
      return new ElfSectionReader(content).readLoaderHeaders();
    } catch (IndexOutOfBoundsException | ArithmeticException e) {
      throw new IOException("points past its end", e);
    }
  }

  private byte[] readLoaderHeaders() {
    int tableSize =
        Math.multiplyExact(file.getChar(is64Bit ? 54 : 42), file.getChar(is64Bit ? 56 : 44));
    ByteBuffer table = file.slice(readWord(is64Bit ? 32 : 28), tableSize);
    return ByteBuffer.allocate(Integer.BYTES + tableSize).putInt(readWord(24)).put(table).array();
  }

  private Map<String, Section> readSections() throws IOException {
    int sectionTableOffset = readWord(is64Bit ? 40 : 32);
    int headerSize = Short.toUnsignedInt(file.getShort(is64Bit ? 58 : 46));
    int sectionCount = Short.toUnsignedInt(file.getShort(is64Bit ? 60 : 48));
    int stringTableIndex = Short.toUnsignedInt(file.getShort(is64Bit ? 62 : 50));
    if (sectionTableOffset == 0 || sectionCount == 0 || headerSize != (is64Bit ? 64 : 40)) {
      throw new IOException("has no sections");
    }
    byte[] stringTable = new Section(sectionTableOffset + stringTableIndex * headerSize).content;
    Map<String, Section> sections = new LinkedHashMap<>();
    Map<String, Integer> countByName = new HashMap<>();
    for (int i = 1; i < sectionCount; i++) {
      int headerOffset = sectionTableOffset + i * headerSize;
      String name = readCString(stringTable, file.getInt(headerOffset), MAX_NAME_BYTES);
      int occurrence = countByName.merge(name, 1, Integer::sum);
      sections.put(occurrence == 1 ? name : name + "#" + occurrence, new Section(headerOffset));
    }
    return sections;
  }

  /// Reads an address-sized integer: 8 bytes in a 64-bit file, and 4 bytes in a 32-bit file.
  private int readWord(int position) {
    return Math.toIntExact(
        is64Bit ? file.getLong(position) : Integer.toUnsignedLong(file.getInt(position)));
  }

  public static String readCString(byte[] stringTable, int start, int maxBytes) {
    int end = start;
    while (end < stringTable.length && end - start < maxBytes && stringTable[end] != 0) {
      end++;
    }
    return new String(stringTable, start, end - start, StandardCharsets.UTF_8);
  }

  /// Decompresses a zlib-compressed ELF section. If that fails, returns the raw bytes so that the
  /// section can still be compared.
  private byte[] decompressOrKeepRaw(byte[] compressedBytes) {
    int headerSize = is64Bit ? 24 : 12;
    try (InputStream in =
        new InflaterInputStream(
            new ByteArrayInputStream(
                compressedBytes, headerSize, compressedBytes.length - headerSize))) {
      return in.readNBytes(MAX_DECOMPRESSED_BYTES);
    } catch (IOException _) {
      return compressedBytes;
    }
  }
}
