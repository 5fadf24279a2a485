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
/// @param compilationDirectory where the compiler ran
record DwarfCompileUnit(String producer, String compilationDirectory) {
  private static final int DW_AT_PRODUCER = 0x25;
  private static final int DW_AT_COMP_DIR = 0x1b;
  private static final int DW_FORM_IMPLICIT_CONST = 0x21;
  private static final int MAX_UNITS = 16;
  private static final int MAX_ATTRIBUTES = 64;
  private static final int MAX_STRING_BYTES = 4096;

  /// The first unit in C or C++. Linkers put a project's own files before its libraries.
  static Optional<DwarfCompileUnit> findFirstGccUnit(Function<String, byte[]> sections) {
    ByteBuffer debugInfo =
        ByteBuffer.wrap(sections.apply(".debug_info")).order(ByteOrder.LITTLE_ENDIAN);
    try {
      for (int i = 0; i < MAX_UNITS && debugInfo.hasRemaining(); i++) {
        int nextUnitOffset = debugInfo.getInt() + debugInfo.position();
        DwarfCompileUnit unit = read(debugInfo, sections);
        if (unit.producer.startsWith("GNU C")) {
          return Optional.of(unit);
        }
        debugInfo.position(nextUnitOffset);
      }
    } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException _) {
      // Damaged or unknown debug information gives no hint.
    }
    return Optional.empty();
  }

  private static DwarfCompileUnit read(ByteBuffer debugInfo, Function<String, byte[]> sections) {
    boolean isDwarf5 = debugInfo.getShort() >= 5;
    skip(debugInfo, isDwarf5 ? 2 : 0);
    ByteBuffer abbreviations =
        ByteBuffer.wrap(sections.apply(".debug_abbrev")).position(debugInfo.getInt());
    skip(debugInfo, isDwarf5 ? 0 : 1);
    long abbreviationCode = readUleb128(debugInfo);
    while (readUleb128(abbreviations) != abbreviationCode) {
      var _ = readAttributeForms(abbreviations);
    }
    Map<Long, String> attributeValues = new HashMap<>();
    readAttributeForms(abbreviations)
        .forEach((attributeCode, form) ->
            attributeValues.put(attributeCode, readAttributeValue(form, debugInfo, sections)));
    return new DwarfCompileUnit(
        attributeValues.getOrDefault((long) DW_AT_PRODUCER, ""),
        attributeValues.getOrDefault((long) DW_AT_COMP_DIR, ""));
  }

  /// The form of each attribute of one abbreviation.
  private static Map<Long, Integer> readAttributeForms(ByteBuffer abbreviations) {
    long _ = readUleb128(abbreviations); // the tag
    skip(abbreviations, 1); // whether it has children
    Map<Long, Integer> formByAttribute = new LinkedHashMap<>();
    while (formByAttribute.size() < MAX_ATTRIBUTES) {
      long attributeCode = readUleb128(abbreviations);
      int form = (int) readUleb128(abbreviations);
      if (attributeCode == 0) {
        return formByAttribute;
      }
      if (form == DW_FORM_IMPLICIT_CONST) {
        long _ = readUleb128(abbreviations);
      }
      formByAttribute.put(attributeCode, form);
    }
    throw new IllegalArgumentException("too many attributes");
  }

  /// Reads one value. All but strings are empty.
  private static String readAttributeValue(
      int form, ByteBuffer debugInfo, Function<String, byte[]> sections) {
    String text = "";
    switch (form) {
      case 0x08 -> { // string
        text =
            ElfSectionReader.readCString(
                sections.apply(".debug_info"), debugInfo.position(), MAX_STRING_BYTES);
        skip(debugInfo, text.getBytes(UTF_8).length + 1);
      }
      case 0x0e ->
          text =
              ElfSectionReader.readCString(
                  sections.apply(".debug_str"), debugInfo.getInt(), MAX_STRING_BYTES);
      case 0x1f ->
          text =
              ElfSectionReader.readCString(
                  sections.apply(".debug_line_str"), debugInfo.getInt(), MAX_STRING_BYTES);
      case 0x0b, 0x0c -> skip(debugInfo, 1); // data1, flag
      case 0x05 -> skip(debugInfo, 2); // data2
      case 0x06, 0x17 -> skip(debugInfo, 4); // data4, sec_offset
      case 0x01, 0x07 -> skip(debugInfo, 8); // addr, data8
      case 0x0d, 0x0f -> { // sdata, udata
        long _ = readUleb128(debugInfo);
      }
      case 0x19, DW_FORM_IMPLICIT_CONST -> {} // flag_present and implicit_const take no space
      default -> throw new IllegalArgumentException("unknown form " + form);
    }
    return text;
  }

  private static void skip(ByteBuffer bytes, int count) {
    bytes.position(bytes.position() + count);
  }

  /// An unsigned LEB128 number.
  private static long readUleb128(ByteBuffer bytes) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte nextByte = bytes.get();
      value |= (nextByte & 0x7fL) << shift;
      if (nextByte >= 0) {
        return value;
      }
    }
  }
}
