package org.asaman.check.compare.diff;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.formats.wheel.ElfSectionReader;

/// The compiler details that DWARF debug information (versions 2 to 5) stores for one source file.
///
/// @param producer the compiler's name, version and options
/// @param compilationDirectory the compiler's working directory
record DwarfCompileUnit(String producer, String compilationDirectory) {
  private static final int DW_AT_PRODUCER = 0x25;
  private static final int DW_AT_COMP_DIR = 0x1b;
  private static final int DW_FORM_IMPLICIT_CONST = 0x21;
  private static final int MAX_UNITS = 16;
  private static final int MAX_ATTRIBUTES = 64;
  private static final int MAX_STRING_BYTES = 4096;

  /// Returns the first compile unit in an ELF file's debug information that GCC compiled from C or
  /// C++.
  ///
  /// @param sections returns the content of an ELF section, given its name
  static Optional<DwarfCompileUnit> findFirstGccUnit(Function<String, byte[]> sections) {
    ByteBuffer debugInfo =
        ByteBuffer.wrap(sections.apply(".debug_info")).order(ByteOrder.LITTLE_ENDIAN);
    try {
      // Linkers place libraries last, so the first unit is normally the project's own code.
      for (int i = 0; i < MAX_UNITS && debugInfo.hasRemaining(); i++) {
        int nextUnitOffset = debugInfo.getInt() + debugInfo.position();
        DwarfCompileUnit unit = read(debugInfo, sections);
        if (unit.producer.startsWith("GNU C")) {
          return Optional.of(unit);
        }
        debugInfo.position(nextUnitOffset);
      }
    } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException _) {
      // Treat corrupt or unsupported debug information as absent.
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
            attributeValues.put(
                attributeCode, readStringOrSkipAttribute(form, debugInfo, sections)));
    return new DwarfCompileUnit(
        attributeValues.getOrDefault((long) DW_AT_PRODUCER, ""),
        attributeValues.getOrDefault((long) DW_AT_COMP_DIR, ""));
  }

  /// Reads one entry of `.debug_abbrev`. Returns a map from each attribute code (`DW_AT_*`) to its
  /// encoding (`DW_FORM_*`).
  private static Map<Long, Integer> readAttributeForms(ByteBuffer abbreviations) {
    long _ = readUleb128(abbreviations); // Skip the DW_TAG code.
    skip(abbreviations, 1); // Skip the DW_CHILDREN flag.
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

  /// Consumes the next DWARF attribute in `debugInfo`. Returns its text, or `""` if the attribute
  /// is not a string.
  ///
  /// @param form the attribute's encoding, as a `DW_FORM_*` code
  /// @param sections returns the content of an ELF section, given its name
  private static String readStringOrSkipAttribute(
      int form, ByteBuffer debugInfo, Function<String, byte[]> sections) {
    String text = "";
    switch (form) {
      case 0x08 -> { // DW_FORM_string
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
      case 0x0b, 0x0c -> skip(debugInfo, 1); // DW_FORM_data1, DW_FORM_flag
      case 0x05 -> skip(debugInfo, 2); // DW_FORM_data2
      case 0x06, 0x17 -> skip(debugInfo, 4); // DW_FORM_data4, DW_FORM_sec_offset
      case 0x01, 0x07 -> skip(debugInfo, 8); // DW_FORM_addr, DW_FORM_data8
      case 0x0d, 0x0f -> { // DW_FORM_sdata, DW_FORM_udata
        long _ = readUleb128(debugInfo);
      }
      // DW_FORM_flag_present (0x19) and DW_FORM_implicit_const occupy no bytes.
      case 0x19, DW_FORM_IMPLICIT_CONST -> {}
      default -> throw new IllegalArgumentException("unknown form " + form);
    }
    return text;
  }

  private static void skip(ByteBuffer bytes, int count) {
    bytes.position(bytes.position() + count);
  }

  /// Reads an unsigned integer in DWARF's variable-length LEB128 encoding.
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
