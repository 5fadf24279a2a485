package org.asaman.proof.machine;

import com.github.icedland.iced.x86.FlowControl;
import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.Mnemonic;
import com.github.icedland.iced.x86.OpKind;
import com.github.icedland.iced.x86.Register;
import com.github.icedland.iced.x86.info.InstructionInfoFactory;
import com.github.icedland.iced.x86.info.OpAccess;
import com.github.icedland.iced.x86.info.UsedRegister;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.proof.function.X86CallingConventions;
import org.asaman.proof.function.X86RegisterBitmasks;
import org.asaman.proof.machine.ElfFunctionAndDataBlocks.Block;
import org.asaman.proof.machine.RebuiltX86FunctionLayout.Reference;
import org.jspecify.annotations.Nullable;

/// Finds out from the rebuilt file which registers its functions read, write and rely on.
///
/// Compilers and assembly use more than the calling convention within one file: a caller may keep a
/// value in a register that its callee happens to leave alone, or take a result from any register.
final class X86RegisterUsageAnalyzer {
  private static final Pattern NO_RETURN =
      Pattern.compile(
          "(abort|_?exit|__assert_fail|__stack_chk_fail|_Unwind_Resume|__cxa_(throw|rethrow|bad_cast|bad_typeid|call_unexpected|throw_bad_array_new_length)|_ZSt9terminatev|_ZSt\\d+__throw_\\w+|_Py_FatalErrorFunc|Py_FatalError|(sig|_)?longjmp)(@.*)?");

  /// Imports that take no variable arguments: most of CPython's, and the most used of libc.
  private static final Pattern FIXED_ARGUMENTS =
      Pattern.compile(
          "((?!.*(Format|[pP]rintf|Arg|Build|Call|Pack|Sys_|Warn|Error|Emit|Writer_))_?Py\\w+|mem(cpy|move|set|cmp|chr)|str(len|n?cmp|chr)|[mc]alloc|realloc|free|_Z\\w*[^z@])(@.*)?");

  private static final int MOST_STEPS = 200_000;
  private static final long RAX = 1;

  /// @param reads what may be read before it is written
  /// @param passes what may still be unwritten at a return
  private record Uses(long reads, long passes) {}

  /// What a function and all that it calls write themselves.
  ///
  /// @param callsOut whether they call another file, so that compilers take all for changed
  /// @param jumpsAnywhere whether they jump to a computed address, which may be another file's
  private record Changes(long written, boolean callsOut, boolean jumpsAnywhere) {
    long atLeast() {
      return callsOut ? X86RegisterBitmasks.SCRATCH : written;
    }

    long atMost() {
      return jumpsAnywhere ? X86RegisterBitmasks.SCRATCH : atLeast();
    }
  }

  private final PublishedToRebuiltAddressMap pair;
  private final ElfMemoryImage image;
  private final Map<Block, Changes> knownChanges = new HashMap<>();
  private final InstructionInfoFactory facts = new InstructionInfoFactory();
  private final Map<Long, X86CallingConventions.Callee> callees = new HashMap<>();
  private final Set<Block> runningOn;

  /// Functions without an instruction. GCC jumps to one where it knows that this never happens.
  private final Set<Long> empty;

  private final Map<String, Long> exports = new HashMap<>();

  /// For each function, the instructions of other functions that lead into it: the address after
  /// each call, and each jump negated.
  private final Map<Block, List<Long>> entrances = new HashMap<>();

  X86RegisterUsageAnalyzer(PublishedToRebuiltAddressMap pair) {
    this.pair = pair;
    image = pair.rebuilt.image();
    pair.rebuilt.symbols().stream()
        .filter(ElfDynamicSymbolReader.Symbol::defined)
        .forEach(symbol -> exports.put(symbol.key(), symbol.value()));
    empty =
        pair.structure.sections.labels().stream()
            .filter(label -> label.function() && label.size() == 0 && label.start() > 0)
            .map(ElfSectionsAndSymbols.Label::start)
            .collect(Collectors.toSet());
    runningOn =
        pair.functions.stream()
            .filter(code -> code.end() == RebuiltX86FunctionLayout.End.RUNS_ON)
            .map(RebuiltX86FunctionLayout::block)
            .collect(Collectors.toSet());
    for (RebuiltX86FunctionLayout code : pair.functions) {
      Block follower = follower(code.block());
      if (follower != null) {
        entrances.computeIfAbsent(follower, _ -> new ArrayList<>()).add(-code.block().start());
      }
      for (Reference reference : code.references()) {
        Block target = reference.branch() ? function(reference.target()) : null;
        if (target != null) {
          boolean isCall = reference.width() == 4 && image.read(reference.field() - 1L, 1) == 0xe8;
          entrances
              .computeIfAbsent(target, _ -> new ArrayList<>())
              .add(isCall ? (long) reference.end() : -reference.field());
        }
      }
    }
  }

  X86CallingConventions of(Block function) {
    long results =
        X86RegisterBitmasks.RESULTS
            | (X86RegisterBitmasks.SCRATCH
                & ~knownChanges.computeIfAbsent(function, this::changes).atLeast())
            | uses(returnsOf(function), false).reads;
    return new X86CallingConventions() {
      @Override
      public Callee callee(long address) {
        return X86RegisterUsageAnalyzer.this.callee(address);
      }

      @Override
      public long results() {
        return results;
      }
    };
  }

  private X86CallingConventions.Callee callee(long address) {
    return callees.computeIfAbsent(
        address,
        _ -> {
          Block function = function(address);
          if (function != null) {
            Uses uses = uses(List.of(address), true);
            Changes changes = knownChanges.computeIfAbsent(function, this::changes);
            // Even a callee that changes everything may hand an argument back as its result.
            long mayKeep =
                changes.callsOut
                    ? X86RegisterBitmasks.ARGUMENTS & X86RegisterBitmasks.RESULTS
                    : X86RegisterBitmasks.SCRATCH;
            return new X86CallingConventions.Callee(
                uses.reads, changes.atMost(), uses.passes & mayKeep, false, true);
          }
          String symbol = pair.rebuilt.plt().knownStub(address);
          // A name says nothing about a function that this file defines.
          Long own = export(address);
          Uses uses = own == null ? new Uses(0, 0) : uses(List.of(own), true);
          return new X86CallingConventions.Callee(
              X86RegisterBitmasks.ARGUMENTS | (uses.reads & X86RegisterBitmasks.POINTER_ARGUMENTS),
              X86RegisterBitmasks.SCRATCH,
              own == null ? 0 : keeps(own, uses),
              symbol == null
                  || (uses.reads & RAX) != 0
                  || !FIXED_ARGUMENTS.matcher(symbol).matches(),
              symbol == null || own != null || !NO_RETURN.matcher(symbol).matches());
        });
  }

  /// The file's own function that a stub leads to, unless another file has one of that name.
  private @Nullable Long export(long stub) {
    return pair.structure.isStub(stub) ? exports.get(pair.rebuilt.plt().symbol(stub)) : null;
  }

  /// The function that holds an address. A stub of a symbol that this file defines may lead to
  /// another file's.
  private @Nullable Block function(long address) {
    var entry = pair.structure.functions.floorEntry(address);
    return entry != null && address < entry.getValue().end() ? entry.getValue() : null;
  }

  /// Where a return of this function can lead within the file.
  private List<Long> returnsOf(Block function) {
    List<Long> places = new ArrayList<>();
    Set<Block> seen = new HashSet<>(Set.of(function));
    for (Deque<Block> open = new ArrayDeque<>(seen); !open.isEmpty(); ) {
      for (long entrance : entrances.getOrDefault(open.pop(), List.of())) {
        Block from = function(-entrance);
        if (entrance > 0) {
          places.add(entrance);
        } else if (from != null && seen.add(from)) {
          open.push(from);
        }
      }
    }
    return places;
  }

  /// The function that assembly runs on into.
  private @Nullable Block follower(Block function) {
    var next = pair.structure.functions.higherEntry(function.start());
    return next != null && runningOn.contains(function) ? next.getValue() : null;
  }

  /// With `-fPIE`, GCC relies on what an export leaves alone, though a stub leads to it.
  private long keeps(long own, Uses uses) {
    Block function = function(own);
    return function == null || knownChanges.computeIfAbsent(function, this::changes).callsOut
        ? 0
        : (uses.passes | uses.reads) & X86RegisterBitmasks.SCRATCH;
  }

  private Changes changes(Block function) {
    long written = X86RegisterBitmasks.FLAGS; // every compiler takes them for changed
    boolean jumpsAnywhere = false;
    Set<Block> seen = new HashSet<>(Set.of(function));
    for (Deque<Block> open = new ArrayDeque<>(seen); !open.isEmpty(); ) {
      Block block = open.pop();
      // A compiler leads behind a function only where that never happens, and assembly means it.
      jumpsAnywhere |= runningOn.contains(block);
      for (Instruction instruction :
          RebuiltX86FunctionLayout.instructions(image, block.start(), block.size())) {
        written |= registers(instruction, false);
        jumpsAnywhere |= instruction.getFlowControl() == FlowControl.INDIRECT_BRANCH;
        long to = instruction.getNearBranchTarget();
        long callee = Objects.requireNonNullElse(export(to), to);
        Block before = function(to - 1);
        if (empty.contains(callee)
            || (!instruction.isCallNear() && before != null && before.end() == to)) {
          jumpsAnywhere = true;
          continue;
        }
        Block target = instruction.getOp0Kind() == OpKind.NEAR_BRANCH64 ? function(callee) : block;
        jumpsAnywhere |= export(to) != null;
        if (target == null || instruction.getFlowControl() == FlowControl.INDIRECT_CALL) {
          return new Changes(written, true, jumpsAnywhere);
        }
        if (seen.add(target)) {
          open.push(target);
        }
      }
    }
    return new Changes(written & X86RegisterBitmasks.SCRATCH, false, jumpsAnywhere);
  }

  /// Follows every path from some places.
  ///
  /// @param asCallee true from the start of a function up to its return, with the arguments that it
  ///   hands on to other files. False from the place of a return on, also in callers, with only
  ///   what instructions name.
  private Uses uses(List<Long> starts, boolean asCallee) {
    long found = 0;
    long passes = 0;
    Map<Long, Long> seen = new HashMap<>();
    Deque<long[]> open = new ArrayDeque<>();
    starts.forEach(start ->
        open.push(
            new long[] {
              start, asCallee ? -1 : X86RegisterBitmasks.SCRATCH & ~X86RegisterBitmasks.RESULTS
            }));
    for (int steps = 0; !open.isEmpty(); steps++) {
      long[] next = open.pop();
      long at = next[0];
      long unwritten =
          next[1] & ~found & ~seen.getOrDefault(at, 0L) & (2 * X86RegisterBitmasks.FLAGS - 1);
      Block block = function(at);
      if (steps > MOST_STEPS) {
        return new Uses(
            X86RegisterBitmasks.SCRATCH | X86RegisterBitmasks.PRESERVED,
            X86RegisterBitmasks.SCRATCH);
      }
      if (unwritten == 0 || block == null) {
        continue;
      }
      seen.merge(at, unwritten, (one, other) -> one | other);
      Instruction instruction =
          RebuiltX86FunctionLayout.decoder(image, at, block.end() - at).decode();
      found |= unwritten & registers(instruction, true);
      long left = unwritten & ~replaced(instruction);
      int flow = instruction.getFlowControl();
      boolean direct = instruction.getOp0Kind() == OpKind.NEAR_BRANCH64;
      boolean leaves =
          direct
              ? function(instruction.getNearBranchTarget()) == null
              : flow == FlowControl.INDIRECT_CALL || flow == FlowControl.INDIRECT_BRANCH;
      boolean calls = flow == FlowControl.CALL || flow == FlowControl.INDIRECT_CALL;
      found |=
          leaves && asCallee
              ? left
                  & (direct ? X86RegisterBitmasks.ARGUMENTS : X86RegisterBitmasks.POINTER_ARGUMENTS)
              : 0;
      passes |= flow == FlowControl.RETURN || flow == FlowControl.INDIRECT_BRANCH ? left : 0;
      List<Long> ways = new ArrayList<>();
      if (direct) {
        ways.add(instruction.getNearBranchTarget());
        Optional.ofNullable(export(instruction.getNearBranchTarget()))
            .filter(_ -> asCallee)
            .ifPresent(ways::add);
      } else if (flow == FlowControl.INDIRECT_BRANCH) {
        pair.tables(block).values().forEach(ways::addAll);
      } else if (flow == FlowControl.RETURN && !asCallee) {
        ways.addAll(returnsOf(block));
      }
      if (instruction.getNextIP() == block.end()) {
        Optional.ofNullable(follower(block)).map(Block::start).ifPresent(ways::add);
      }
      ways.forEach(way -> open.push(new long[] {way, left}));
      if (RebuiltX86FunctionLayout.End.of(instruction) != RebuiltX86FunctionLayout.End.STOPS) {
        open.push(
            new long[] {
              instruction.getNextIP(),
              leaves && calls && export(instruction.getNearBranchTarget()) == null
                  ? left & X86RegisterBitmasks.PRESERVED
                  : left
            });
      }
    }
    return new Uses(found, passes);
  }

  /// To push a preserved register only saves it.
  private long registers(Instruction instruction, boolean read) {
    if (Set.of(Mnemonic.SYSCALL, Mnemonic.SYSENTER, Mnemonic.INT)
        .contains(instruction.getMnemonic())) {
      return read ? 0xffef : 0x803; // any general register but rsp; rax, rcx and r11
    }
    if (instruction.getMnemonic() == Mnemonic.VZEROUPPER) {
      return 0; // it keeps the lower halves, and older GCCs rely on that
    }
    long set =
        (read ? instruction.getRflagsRead() & 63 : instruction.getRflagsModified()) == 0
            ? 0
            : X86RegisterBitmasks.FLAGS;
    for (UsedRegister used : facts.getInfo(instruction).getUsedRegisters()) {
      int access = used.getAccess();
      boolean onlyReads = access == OpAccess.READ || access == OpAccess.COND_READ;
      if ((read ? access != OpAccess.WRITE : !onlyReads)
          && X86RegisterBitmasks.number(used.getRegister()) >= 0) {
        set |= 1L << X86RegisterBitmasks.number(used.getRegister());
      }
    }
    return read
            && instruction.getMnemonic() == Mnemonic.PUSH
            && instruction.getOp0Kind() == OpKind.REGISTER
        ? set & ~X86RegisterBitmasks.PRESERVED
        : set;
  }

  /// The registers of whose old value nothing is left. Compilers write a byte without caring for
  /// the rest, but assembly may care.
  private long replaced(Instruction instruction) {
    if (instruction.getMnemonic() == Mnemonic.VZEROUPPER) {
      return 0;
    }
    long set =
        (instruction.getRflagsModified() & 63) == 63
                && !instruction.isStringInstruction()
                && instruction.getOp1Register() != Register.CL
            ? X86RegisterBitmasks.FLAGS
            : 0;
    for (UsedRegister used : facts.getInfo(instruction).getUsedRegisters()) {
      if (used.getAccess() == OpAccess.WRITE
          && Register.getSize(used.getRegister()) >= 4
          && X86RegisterBitmasks.number(used.getRegister()) >= 0) {
        set |= 1L << X86RegisterBitmasks.number(used.getRegister());
      }
    }
    return set;
  }
}
