package org.asaman.proof.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// What the debug information (DWARF 2 to 5) says of one compiled source file.
///
/// @param producer the compiler and its options
/// @param folder where the compiler ran
record DwarfCompileUnit(String producer, String folder) {
  private static final int PRODUCER = 0x25;
  private static final int FOLDER = 0x1b;
  private static final int IMPLICIT = 0x21;
  private static final int MOST_UNITS = 16;
  private static final int MOST_ATTRIBUTES = 64;
  private static final int LONGEST = 4096;

  /// The first unit in C or C++. Linkers put a project's own files before its libraries.
  static Optional<DwarfCompileUnit> first(Function<String, byte[]> sections) {
    ByteBuffer info = ByteBuffer.wrap(sections.apply(".debug_info")).order(ByteOrder.LITTLE_ENDIAN);
    try {
      for (int i = 0; i < MOST_UNITS && info.hasRemaining(); i++) {
        int next = info.getInt() + info.position();
        DwarfCompileUnit unit = read(info, sections);
        if (unit.producer.startsWith("GNU C")) {
          return Optional.of(unit);
        }
        info.position(next);
      }
    } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException _) {
      // Damaged or unknown debug information gives no hint.
    }
    return Optional.empty();
  }

  private static DwarfCompileUnit read(ByteBuffer info, Function<String, byte[]> sections) {
    boolean version5 = info.getShort() >= 5;
    skip(info, version5 ? 2 : 0);
    ByteBuffer forms = ByteBuffer.wrap(sections.apply(".debug_abbrev")).position(info.getInt());
    skip(info, version5 ? 0 : 1);
    long wanted = number(info);
    while (number(forms) != wanted) {
      var _ = attributes(forms);
    }
    Map<Long, String> texts = new HashMap<>();
    attributes(forms).forEach((name, form) -> texts.put(name, value(form, info, sections)));
    return new DwarfCompileUnit(
        texts.getOrDefault((long) PRODUCER, ""), texts.getOrDefault((long) FOLDER, ""));
  }

  /// The form of each attribute of one abbreviation.
  private static Map<Long, Integer> attributes(ByteBuffer forms) {
    long _ = number(forms); // the tag
    skip(forms, 1); // whether it has children
    Map<Long, Integer> attributes = new LinkedHashMap<>();
    while (attributes.size() < MOST_ATTRIBUTES) {
      long name = number(forms);
      int form = (int) number(forms);
      if (name == 0) {
        return attributes;
      }
      if (form == IMPLICIT) {
        long _ = number(forms);
      }
      attributes.put(name, form);
    }
    throw new IllegalArgumentException("too many attributes");
  }

  /// Reads one value. All but strings are empty.
  private static String value(int form, ByteBuffer info, Function<String, byte[]> sections) {
    String text = "";
    switch (form) {
      case 0x08 -> { // string
        text = ElfSectionReader.name(sections.apply(".debug_info"), info.position(), LONGEST);
        skip(info, text.getBytes(UTF_8).length + 1);
      }
      case 0x0e ->
          text = ElfSectionReader.name(sections.apply(".debug_str"), info.getInt(), LONGEST);
      case 0x1f ->
          text = ElfSectionReader.name(sections.apply(".debug_line_str"), info.getInt(), LONGEST);
      case 0x0b, 0x0c -> skip(info, 1); // data1, flag
      case 0x05 -> skip(info, 2); // data2
      case 0x06, 0x17 -> skip(info, 4); // data4, sec_offset
      case 0x01, 0x07 -> skip(info, 8); // addr, data8
      case 0x0d, 0x0f -> { // sdata, udata
        long _ = number(info);
      }
      case 0x19, IMPLICIT -> {} // flag_present and implicit_const take no space
      default -> throw new IllegalArgumentException("unknown form " + form);
    }
    return text;
  }

  private static void skip(ByteBuffer bytes, int count) {
    bytes.position(bytes.position() + count);
  }

  /// An unsigned LEB128 number.
  private static long number(ByteBuffer bytes) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = bytes.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }
}
