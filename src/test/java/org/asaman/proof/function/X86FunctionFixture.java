package org.asaman.proof.function;

import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.dec.Decoder;
import com.github.icedland.iced.x86.dec.DecoderOptions;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Machine code at the address where `emulator.py` runs it. What it refers to lies at a fixed
/// distance from there.
final class X86FunctionFixture implements X86Function {
  private static final long CODE = 0x7654_0000;
  private static final int PAGE = 0x1000;

  /// `helper` is a function of the same file, which reads rdi and writes rax, rcx and the flags.
  static final Map<String, Integer> DISTANCES =
      Map.of("callee", 0x1_0000, "helper", 0x2_0000, "constant", 0x3_0000, "variable", 0x4_0000);

  private static final Pattern USUAL_PREFIXES =
      Pattern.compile(
          "(2e|3e|65|(64)?(66(?=f0|f[23](4.)?(a|0fb)))?(6[67]|f[023])?)(4.)?(?![23][6e]|6[4-7]|f[023]|4)");

  private static final X86CallingConventions CONVENTIONS =
      new X86CallingConventions() {
        @Override
        public Callee callee(long address) {
          return address == CODE + DISTANCES.get("helper")
              ? new Callee(1 << 7, 3 | X86RegisterBitmasks.FLAGS, 2, false, true)
              : Callee.UNKNOWN;
        }

        @Override
        public long results() {
          return X86RegisterBitmasks.RESULTS;
        }
      };

  private final byte[] code;
  private final Map<Long, Instruction> instructions = new LinkedHashMap<>();

  X86FunctionFixture(byte[] code) {
    this.code = code;
    // As AMD reads it, the prefix 0x66 makes a branch one of 16 bits. Intel ignores it.
    Decoder decoder = new Decoder(64, code, CODE, DecoderOptions.AMD);
    while (decoder.getIP() < CODE + code.length) {
      Instruction instruction = decoder.decode();
      instructions.put(instruction.getIP(), instruction);
    }
  }

  byte[] code() {
    return code.clone();
  }

  String hex() {
    return HexFormat.of().formatHex(code);
  }

  /// Whether the checker accepts the other function in place of this one.
  boolean accepts(X86FunctionFixture published) {
    try {
      X86FunctionEquivalenceProver.prove(this, published, CONVENTIONS);
      return true;
    } catch (X86FunctionProofFailedException _) {
      return false;
    }
  }

  /// Where one prefix overrides another, Unicorn does not choose as a processor does.
  boolean hasUsualPrefixes() {
    String hex = hex();
    return instructions.keySet().stream()
        .allMatch(address ->
            USUAL_PREFIXES.matcher(hex.substring(2 * (int) (address - CODE))).lookingAt());
  }

  @Override
  public long entry() {
    return CODE;
  }

  @Override
  public Map<Long, Instruction> instructions() {
    return instructions;
  }

  @Override
  public Target target(long address) {
    Instruction one = instructions.get(address);
    long target =
        one.isIPRelativeMemoryOperand() ? one.ipRelativeMemoryAddress() : one.getNearBranchTarget();
    X86FunctionProofFailedException.require(
        Math.abs(target - CODE) > PAGE, "it refers to its own code");
    long constant = target - CODE - DISTANCES.get("constant");
    return new Target(target, 0, constant >= 0 && constant <= PAGE - 16);
  }

  @Override
  public Map<Long, List<Long>> tables() {
    return Map.of();
  }

  @Override
  public Unwinding unwinding(long address, boolean isCall) {
    return new Unwinding("", 0, 0);
  }

  @Override
  public String toString() {
    return hex() + " " + instructions.values();
  }
}
