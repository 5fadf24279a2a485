package org.asaman.proof.machine;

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
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.proof.function.X86Function;
import org.asaman.proof.function.X86FunctionProofFailedException;
import org.asaman.proof.machine.ElfUnwindTableReader.Frame;

/// What the unwinder does at each address of a function: its call frame rules, and its exception
/// handlers.
final class DwarfCallFrameRules {
  /// DWARF's numbers of rbx, rbp and r12 to r15, and the processor's.
  private static final Map<Long, Integer> PRESERVED =
      Map.of(3L, 3, 6L, 5, 12L, 12, 13L, 13, 14L, 14, 15L, 15);

  /// The usual factors, and the rules at a function's entry. More rules may follow.
  private static final Pattern USUAL_START = Pattern.compile("\\w+ 017810 0c07089001(\\w*)");

  private static final long BASE = -1;
  private static final long OFFSET = -2;
  private static final long ARGUMENTS = -3;
  private static final long RSP = 7;

  private record Site(long end, long handler, long action) {}

  private final NavigableMap<Long, SortedMap<Long, Long>> rows = new TreeMap<>();
  private final NavigableMap<Long, Site> sites = new TreeMap<>();
  private final Frame frame;
  private final String table;

  /// Reads the rules.
  ///
  /// @param table names the function's table of handlers, the same on both sides
  /// @throws NotSame for rules that compilers do not write for plain functions, such as expressions
  DwarfCallFrameRules(ElfMemoryImage image, Frame frame, String table) {
    this.frame = frame;
    this.table = table;
    Matcher start = USUAL_START.matcher(frame.common().rules());
    if (!start.matches()) {
      throw unknown();
    }
    try {
      readRules(start.group(1), Map.of(BASE, RSP, OFFSET, 8L));
      if (rows.size() > 1) {
        throw unknown();
      }
      readRules(frame.rules(), Objects.requireNonNull(rows.get(frame.start())));
      if (frame.handlers() != 0) {
        readSites(
            ByteBuffer.wrap(image.file)
                .order(ByteOrder.LITTLE_ENDIAN)
                .position(image.offset(frame.handlers(), 1)));
      }
    } catch (BufferUnderflowException | NoSuchElementException _) {
      throw unknown();
    }
  }

  private void readRules(String hex, Map<Long, Long> first) {
    ByteBuffer program =
        ByteBuffer.wrap(HexFormat.of().parseHex(hex)).order(ByteOrder.LITTLE_ENDIAN);
    SortedMap<Long, Long> row = new TreeMap<>(first);
    Deque<SortedMap<Long, Long>> remembered = new ArrayDeque<>();
    long at = frame.start();
    while (program.hasRemaining()) {
      int operation = Byte.toUnsignedInt(program.get());
      long low = operation & 0x3f;
      rows.put(at, new TreeMap<>(row));
      switch (operation < 0x40 ? operation : operation & 0xc0) {
        case 0 -> {}
        case 0x40 -> at += low;
        case 2 -> at += Byte.toUnsignedInt(program.get());
        case 3 -> at += Short.toUnsignedInt(program.getShort());
        case 4 -> at += Integer.toUnsignedLong(program.getInt());
        case 0x80 -> row.put(preserved(low), number(program));
        case 0xc0 -> {
          // Unwinders disagree on whether the first rule then holds again.
          if (first.containsKey(low)) {
            throw unknown();
          }
          row.remove(preserved(low));
        }
        case 0x0a -> remembered.push(new TreeMap<>(row));
        case 0x0b -> {
          Long arguments = row.get(ARGUMENTS); // not part of what is remembered
          row = remembered.pop();
          row.compute(ARGUMENTS, (_, _) -> arguments);
        }
        case 0x0c -> row.putAll(Map.of(BASE, number(program), OFFSET, number(program)));
        case 0x0d -> row.put(BASE, number(program));
        case 0x0e -> row.put(OFFSET, number(program));
        case 0x2e -> row.put(ARGUMENTS, number(program));
        default -> throw unknown();
      }
    }
    rows.put(at, row);
  }

  private static long preserved(long register) {
    if (!PRESERVED.containsKey(register)) {
      throw unknown();
    }
    return register;
  }

  /// The table of call sites in GCC's language-specific data. The rest of it is compared as data.
  private void readSites(ByteBuffer table) {
    if (table.get() != -1 || (table.get() != -1 && number(table) == 0) || table.get() != 1) {
      throw unknown();
    }
    for (long end = number(table) + table.position(); table.position() < end; ) {
      long start = frame.start() + number(table);
      if (!sites.isEmpty() && start < sites.lastEntry().getValue().end) {
        throw unknown();
      }
      sites.put(start, new Site(start + number(table), number(table), number(table)));
    }
  }

  private static long number(ByteBuffer bytes) {
    long value = 0;
    for (int shift = 0; shift < 35; shift += 7) {
      byte part = bytes.get();
      value |= (part & 127L) << shift;
      if (part >= 0) {
        return value;
      }
    }
    throw unknown();
  }

  private static X86FunctionProofFailedException unknown() {
    return new X86FunctionProofFailedException("unknown unwind rules");
  }

  /// @param isCall only a call throws, so only there do handlers count
  X86Function.Unwinding at(long address, boolean isCall) {
    SortedMap<Long, Long> row = Objects.requireNonNull(rows.floorEntry(address)).getValue();
    long base = row.getOrDefault(BASE, RSP);
    long needed = base == RSP ? 0 : 1L << PRESERVED.getOrDefault(preserved(base), 0);
    for (var register : PRESERVED.entrySet()) {
      needed |= row.containsKey(register.getKey()) ? 0 : 1L << register.getValue();
    }
    if (!isCall || frame.handlers() == 0) {
      return new X86Function.Unwinding(row.toString(), needed, 0);
    }
    Optional<Site> site =
        Optional.ofNullable(sites.floorEntry(address))
            .map(Map.Entry::getValue)
            .filter(one -> address < one.end);
    // An action is a place in the function's own table, so the table is part of it.
    return new X86Function.Unwinding(
        row
            + site.map(one ->
                    (one.handler == 0 ? " action " : " handler and action ")
                        + one.action
                        + (one.action == 0 ? "" : " of " + table))
                .orElse(" terminate"),
        needed,
        site.filter(one -> one.handler != 0).map(one -> frame.start() + one.handler).orElse(0L));
  }
}
