package org.asaman.machinecode;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.machinecode.ElfUnwindTableReader.UnwindEntry;
import org.asaman.machinecode.function.X86EquivalenceNotProvenException;
import org.asaman.machinecode.function.X86Function;

/// Parses a function's DWARF call frame information and exception table, which describe how to
/// unwind the stack at each of its addresses.
final class DwarfCallFrameRules {
  /// Maps the DWARF number of each callee-saved register (rbx, rbp, r12 to r15) to its number in
  /// the x86 instruction encoding.
  private static final Map<Long, Integer> CALLEE_SAVED_BY_DWARF_NUMBER =
      Map.of(3L, 3, 6L, 5, 12L, 12, 13L, 13, 14L, 14, 15L, 15);

  /// Matches the standard x86-64 header of DWARF unwind data (the CIE), written as a format name
  /// and hex bytes. Group 1 captures any additional unwind rules.
  private static final Pattern STANDARD_CIE_PATTERN =
      Pattern.compile("\\w+ 017810 0c07089001(\\w*)");

  private static final long CFA_REGISTER_KEY = -1;
  private static final long CFA_OFFSET_KEY = -2;
  private static final long ARGS_SIZE_KEY = -3;
  private static final long DWARF_RSP = 7;

  private record CallSite(long end, long handlerOffset, long action) {}

  private final NavigableMap<Long, SortedMap<Long, Long>> rulesByAddress = new TreeMap<>();
  private final NavigableMap<Long, CallSite> callSitesByStart = new TreeMap<>();
  private final UnwindEntry unwindEntry;
  private final String functionName;

  /// Parses the stack unwinding rules and the exception handlers of one function.
  ///
  /// @throws X86EquivalenceNotProvenException if a rule is unsupported, such as a DWARF expression
  DwarfCallFrameRules(ElfMemoryImage image, UnwindEntry unwindEntry, String functionName) {
    this.unwindEntry = unwindEntry;
    this.functionName = functionName;
    // The standard CIE has a format name such as `zR`, the alignment factors and return address
    // register (`017810`), and the initial unwind rules (`0c07089001`).
    Matcher cieMatcher = STANDARD_CIE_PATTERN.matcher(unwindEntry.commonInfo().rules());
    requireSupported(cieMatcher.matches());
    try {
      readRules(cieMatcher.group(1), Map.of(CFA_REGISTER_KEY, DWARF_RSP, CFA_OFFSET_KEY, 8L));
      requireSupported(rulesByAddress.size() <= 1);
      readRules(
          unwindEntry.rules(), Objects.requireNonNull(rulesByAddress.get(unwindEntry.start())));
      if (unwindEntry.exceptionTableAddress() != 0) {
        readCallSites(
            ByteBuffer.wrap(image.fileBytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .position(image.toFileOffset(unwindEntry.exceptionTableAddress(), 1)));
      }
    } catch (BufferUnderflowException | NoSuchElementException _) {
      throw createUnsupportedRulesError();
    }
  }

  private void readRules(String programHex, Map<Long, Long> initialRules) {
    ByteBuffer program =
        ByteBuffer.wrap(HexFormat.of().parseHex(programHex)).order(ByteOrder.LITTLE_ENDIAN);
    SortedMap<Long, Long> rules = new TreeMap<>(initialRules);
    Deque<SortedMap<Long, Long>> savedRules = new ArrayDeque<>();
    long address = unwindEntry.start();
    while (program.hasRemaining()) {
      int opcode = Byte.toUnsignedInt(program.get());
      long inlineOperand = opcode & 0x3f;
      rulesByAddress.put(address, new TreeMap<>(rules));
      switch (opcode < 0x40 ? opcode : opcode & 0xc0) {
        case 0 -> {}
        case 0x40 -> address += inlineOperand;
        case 2 -> address += Byte.toUnsignedInt(program.get());
        case 3 -> address += Short.toUnsignedInt(program.getShort());
        case 4 -> address += Integer.toUnsignedLong(program.getInt());
        case 0x80 -> rules.put(requireCalleeSaved(inlineOperand), readUleb128(program));
        case 0xc0 -> {
          // Reject DW_CFA_restore for a register that has an initial rule, because unwinders
          // disagree on whether that rule is restored.
          requireSupported(!initialRules.containsKey(inlineOperand));
          rules.remove(requireCalleeSaved(inlineOperand));
        }
        case 0x0a -> savedRules.push(new TreeMap<>(rules));
        case 0x0b -> {
          Long argsSize = rules.get(ARGS_SIZE_KEY); // DW_CFA_restore_state keeps the argument size.
          rules = savedRules.pop();
          rules.compute(ARGS_SIZE_KEY, (_, _) -> argsSize);
        }
        case 0x0c ->
            rules.putAll(
                Map.of(
                    CFA_REGISTER_KEY, readUleb128(program), CFA_OFFSET_KEY, readUleb128(program)));
        case 0x0d -> rules.put(CFA_REGISTER_KEY, readUleb128(program));
        case 0x0e -> rules.put(CFA_OFFSET_KEY, readUleb128(program));
        case 0x2e -> rules.put(ARGS_SIZE_KEY, readUleb128(program));
        default -> throw createUnsupportedRulesError();
      }
    }
    rulesByAddress.put(address, rules);
  }

  private static long requireCalleeSaved(long register) {
    requireSupported(CALLEE_SAVED_BY_DWARF_NUMBER.containsKey(register));
    return register;
  }

  /// Parses the call-site list of a function's exception table (`.gcc_except_table`), which says
  /// which handler runs if a call throws.
  private void readCallSites(ByteBuffer exceptionTable) {
    // Only the call sites are parsed. ElfDataSectionComparer compares the rest of the table as
    // ordinary data.
    requireSupported(exceptionTable.get() == -1);
    requireSupported(exceptionTable.get() == -1 || readUleb128(exceptionTable) != 0);
    requireSupported(exceptionTable.get() == 1);
    for (long end = readUleb128(exceptionTable) + exceptionTable.position();
        exceptionTable.position() < end; ) {
      long start = unwindEntry.start() + readUleb128(exceptionTable);
      requireSupported(
          callSitesByStart.isEmpty() || start >= callSitesByStart.lastEntry().getValue().end);
      callSitesByStart.put(
          start,
          new CallSite(
              start + readUleb128(exceptionTable),
              readUleb128(exceptionTable),
              readUleb128(exceptionTable)));
    }
  }

  private static long readUleb128(ByteBuffer bytes) {
    long value = 0;
    for (int shift = 0; shift < 35; shift += 7) {
      byte nextByte = bytes.get();
      value |= (nextByte & 127L) << shift;
      if (nextByte >= 0) {
        return value;
      }
    }
    throw createUnsupportedRulesError();
  }

  private static void requireSupported(boolean condition) {
    if (!condition) {
      throw createUnsupportedRulesError();
    }
  }

  private static X86EquivalenceNotProvenException createUnsupportedRulesError() {
    return new X86EquivalenceNotProvenException("unknown unwind rules");
  }

  /// Returns the stack unwinding information for the instruction at `address`.
  ///
  /// @param isCall true if the instruction is a call. Only calls can throw, so the result includes
  ///   an exception handler only for calls.
  X86Function.UnwindInfo unwindInfoAt(long address, boolean isCall) {
    SortedMap<Long, Long> rules =
        Objects.requireNonNull(rulesByAddress.floorEntry(address)).getValue();
    long cfaRegister = rules.getOrDefault(CFA_REGISTER_KEY, DWARF_RSP);
    long requiredRegisterMask =
        cfaRegister == DWARF_RSP
            ? 0
            : 1L << CALLEE_SAVED_BY_DWARF_NUMBER.getOrDefault(requireCalleeSaved(cfaRegister), 0);
    for (var register : CALLEE_SAVED_BY_DWARF_NUMBER.entrySet()) {
      requiredRegisterMask |= rules.containsKey(register.getKey()) ? 0 : 1L << register.getValue();
    }
    if (!isCall || unwindEntry.exceptionTableAddress() == 0) {
      return new X86Function.UnwindInfo(rules.toString(), requiredRegisterMask, 0);
    }
    var siteEntry = callSitesByStart.floorEntry(address);
    if (siteEntry == null || address >= siteEntry.getValue().end) {
      return new X86Function.UnwindInfo(rules + " terminate", requiredRegisterMask, 0);
    }
    CallSite site = siteEntry.getValue();
    // A call site's action is an offset into the function's exception table, so include the
    // function's name to identify the table. Tables of functions with the same name count as the
    // same table.
    String action = site.action + (site.action == 0 ? "" : " of " + functionName);
    return new X86Function.UnwindInfo(
        rules + (site.handlerOffset == 0 ? " action " : " handler and action ") + action,
        requiredRegisterMask,
        site.handlerOffset == 0 ? 0 : unwindEntry.start() + site.handlerOffset);
  }
}
