package org.asaman.machinecode.function;

import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.dec.Decoder;
import com.github.icedland.iced.x86.dec.DecoderOptions;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.asaman.machinecode.function.X86CallingConventions.CalleeEffects;

/// An x86-64 test function, located at the address where `emulator.py` runs it. The functions and
/// data that it refers to are at fixed offsets from that address.
final class X86FunctionFixture implements X86Function {
  private static final long CODE_ADDRESS = 0x7654_0000;
  private static final int PAGE_BYTES = 0x1000;

  /// The functions and data that test code may refer to by name, each with its byte offset from
  /// [#CODE_ADDRESS].
  static final Map<String, Integer> SYMBOL_OFFSETS =
      Map.of("callee", 0x1_0000, "helper", 0x2_0000, "constant", 0x3_0000, "variable", 0x4_0000);

  private static final Pattern EMULATOR_SAFE_PREFIXES =
      Pattern.compile(
          "(2e|3e|65|(64)?(66(?=f0|f[23](4.)?(a|0fb)))?(6[67]|f[023])?)(4.)?(?![23][6e]|6[4-7]|f[023]|4)");

  /// The register usage of called functions. The symbol `helper` models a function in the same
  /// library that reads rdi and writes rax, rcx and the flags. Every other callee is unknown.
  private static final X86CallingConventions CONVENTIONS =
      new X86CallingConventions(
          address ->
              address == CODE_ADDRESS + SYMBOL_OFFSETS.get("helper")
                  ? new CalleeEffects(1 << 7, 3 | X86RegisterBitmasks.FLAGS_MASK, 2, false, true)
                  : CalleeEffects.UNKNOWN,
          X86RegisterBitmasks.RETURN_REGISTERS);

  private final byte[] code;
  private final Map<Long, Instruction> instructions = new LinkedHashMap<>();

  X86FunctionFixture(byte[] code) {
    this.code = code;
    // Decode as AMD processors do: the 0x66 prefix makes a branch 16-bit, whereas Intel processors
    // ignore the prefix.
    Decoder decoder = new Decoder(64, code, CODE_ADDRESS, DecoderOptions.AMD);
    while (decoder.getIP() < CODE_ADDRESS + code.length) {
      Instruction instruction = decoder.decode();
      instructions.put(instruction.getIP(), instruction);
    }
  }

  byte[] code() {
    return code.clone();
  }

  String toHex() {
    return HexFormat.of().formatHex(code);
  }

  /// Returns true if [X86FunctionEquivalenceProver] proves that `published` behaves like this
  /// function.
  boolean isProvenEquivalentTo(X86FunctionFixture published) {
    try {
      X86FunctionEquivalenceProver.prove(this, published, CONVENTIONS);
      return true;
    } catch (X86EquivalenceNotProvenException _) {
      return false;
    }
  }

  /// Returns true if no instruction has conflicting prefixes. The Unicorn emulator resolves such
  /// conflicts differently from a real processor.
  boolean hasEmulatorSafePrefixes() {
    String hex = toHex();
    return instructions.keySet().stream()
        .allMatch(address ->
            EMULATOR_SAFE_PREFIXES
                .matcher(hex.substring(2 * (int) (address - CODE_ADDRESS)))
                .lookingAt());
  }

  @Override
  public long entryAddress() {
    return CODE_ADDRESS;
  }

  @Override
  public Map<Long, Instruction> instructions() {
    return instructions;
  }

  @Override
  public ExternalTarget resolveTarget(long address) {
    Instruction instruction = instructions.get(address);
    long target =
        instruction.isIPRelativeMemoryOperand()
            ? instruction.ipRelativeMemoryAddress()
            : instruction.getNearBranchTarget();
    X86EquivalenceNotProvenException.require(
        Math.abs(target - CODE_ADDRESS) > PAGE_BYTES, "it refers to its own code");
    long offsetInConstantPage = target - CODE_ADDRESS - SYMBOL_OFFSETS.get("constant");
    return new ExternalTarget(
        target, 0, offsetInConstantPage >= 0 && offsetInConstantPage <= PAGE_BYTES - 16);
  }

  @Override
  public Map<Long, List<Long>> jumpTables() {
    return Map.of();
  }

  @Override
  public UnwindInfo unwindInfoAt(long address, boolean isCall) {
    return new UnwindInfo("", 0, 0);
  }

  @Override
  public String toString() {
    return toHex() + " " + instructions.values();
  }
}
