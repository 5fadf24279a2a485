package org.asaman.formats.python;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// Lists the classes and functions that a pickle would import, without unpickling it.
public final class PickleReader {
  private static final String OPCODES_WITHOUT_ARGUMENT =
      "(012NRabd}el]ost)u\u0081\u0085\u0086\u0087\u0088\u0089\u008f\u0090\u0091\u0092";
  private static final String OPCODES_WITH_LINE = "FILSVgp";

  private PickleReader() {}

  /// Returns the imported names, such as `collections.OrderedDict`. Returns empty unless `content`
  /// is a single binary pickle with each name as a literal opcode argument, as in protocols 2 and
  /// 3.
  public static Optional<Set<String>> listGlobals(byte[] content) {
    ByteBuffer in = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
    Set<String> names = new HashSet<>();
    try {
      if (in.get() != (byte) 0x80) {
        return Optional.empty();
      }
      skip(in, 1);
      for (int opcode = in.get() & 0xff; opcode != '.'; opcode = in.get() & 0xff) {
        switch (opcode) {
          case 'c' -> names.add(readLine(in) + "." + readLine(in));
          case 'K', 'h', 'q' -> skip(in, 1);
          case 'M' -> skip(in, 2);
          case 'J', 'j', 'r' -> skip(in, 4);
          case 'G' -> skip(in, 8);
          case 'U', 'C', 0x8a -> skip(in, in.get() & 0xff);
          case 'T', 'X', 'B', 0x8b -> skip(in, in.getInt());
          default -> {
            if (OPCODES_WITH_LINE.indexOf(opcode) >= 0) {
              String _ = readLine(in);
            } else if (OPCODES_WITHOUT_ARGUMENT.indexOf(opcode) < 0) {
              return Optional.empty();
            }
          }
        }
      }
      return Optional.of(names).filter(_ -> !in.hasRemaining());
    } catch (BufferUnderflowException _) {
      return Optional.empty();
    }
  }

  private static void skip(ByteBuffer in, int byteCount) {
    if (byteCount < 0 || byteCount > in.remaining()) {
      throw new BufferUnderflowException();
    }
    in.position(in.position() + byteCount);
  }

  private static String readLine(ByteBuffer in) {
    StringBuilder line = new StringBuilder();
    for (byte next = in.get(); next != '\n'; next = in.get()) {
      line.append((char) Byte.toUnsignedInt(next));
    }
    return line.toString();
  }
}
