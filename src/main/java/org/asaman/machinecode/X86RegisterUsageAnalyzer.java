package org.asaman.machinecode;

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
import org.asaman.machinecode.ElfFunctionsAndDataSections.Block;
import org.asaman.machinecode.RebuiltX86FunctionLayout.Reference;
import org.asaman.machinecode.function.X86CallingConventions;
import org.asaman.machinecode.function.X86RegisterBitmasks;
import org.jspecify.annotations.Nullable;

/// Determines which registers each function of the rebuilt ELF file reads and writes, and which
/// registers its callers rely on.
///
/// The analysis is needed because compilers and hand-written assembly may depart from the standard
/// calling convention for calls within one file. For example, a caller may keep a value in any
/// register that its callee leaves unchanged, or take a result from any register.
final class X86RegisterUsageAnalyzer {
  private static final Pattern NO_RETURN_IMPORTS =
      Pattern.compile(
          "(abort|_?exit|__assert_fail|__stack_chk_fail|_Unwind_Resume|__cxa_(throw|rethrow|bad_cast|bad_typeid|call_unexpected|throw_bad_array_new_length)|_ZSt9terminatev|_ZSt\\d+__throw_\\w+|_Py_FatalErrorFunc|Py_FatalError|(sig|_)?longjmp)(@.*)?");

  /// Matches the names of imported functions that are known not to be variadic: most of the CPython
  /// API, common libc functions and C++ functions without `...`.
  private static final Pattern NON_VARIADIC_IMPORTS =
      Pattern.compile(
          "((?!.*(Format|[pP]rintf|Arg|Build|Call|Pack|Sys_|Warn|Error|Emit|Writer_))_?Py\\w+|mem(cpy|move|set|cmp|chr)|str(len|n?cmp|chr)|[mc]alloc|realloc|free|_Z\\w*[^z@])(@.*)?");

  private static final int MAX_STEPS = 200_000;
  private static final long RAX_MASK = 1;

  /// Describes how code uses the values that the registers hold on entry.
  ///
  /// @param readMask the registers that may be read before they are written
  /// @param unchangedMask the registers that may still be unwritten when the code returns
  private record RegisterUsage(long readMask, long unchangedMask) {}

  /// The registers that a function may overwrite, directly or through the functions that it calls.
  ///
  /// @param writeMask one bit for each overwritten register
  /// @param callsExternalCode true if the function may call another library, which can overwrite
  ///   every caller-saved register
  /// @param hasUnknownJumpTarget true if the analysis could not follow some jump, so `writeMask`
  ///   may be incomplete
  private record Clobbers(long writeMask, boolean callsExternalCode, boolean hasUnknownJumpTarget) {
    long minClobberMask() {
      return callsExternalCode ? X86RegisterBitmasks.CALLER_SAVED : writeMask;
    }

    long maxClobberMask() {
      return hasUnknownJumpTarget ? X86RegisterBitmasks.CALLER_SAVED : minClobberMask();
    }
  }

  private final PublishedToRebuiltAddressMap addressMap;
  private final ElfMemoryImage image;
  private final Map<Block, Clobbers> clobbersCache = new HashMap<>();
  private final InstructionInfoFactory infoFactory = new InstructionInfoFactory();
  private final Map<Long, X86CallingConventions.CalleeEffects> calleeEffectsCache = new HashMap<>();
  private final Set<Block> fallThroughFunctions;

  /// The addresses of functions that have no instructions. GCC emits jumps to such functions on
  /// paths that it knows are unreachable.
  private final Set<Long> emptyFunctionAddresses;

  private final Map<String, Long> exportAddresses = new HashMap<>();

  /// Maps each function to the calls and jumps that lead to it. A positive value is the return
  /// address of a call. A negative value is the negated address of a jump.
  private final Map<Block, List<Long>> incomingCallsAndJumps = new HashMap<>();

  X86RegisterUsageAnalyzer(PublishedToRebuiltAddressMap addressMap) {
    this.addressMap = addressMap;
    image = addressMap.rebuiltImage;
    addressMap.rebuiltLibrary.symbols().stream()
        .filter(ElfDynamicSymbolReader.DynamicSymbol::isDefined)
        .forEach(symbol -> exportAddresses.put(symbol.versionedName(), symbol.value()));
    emptyFunctionAddresses =
        addressMap.rebuiltBlocks.sections.symbols().stream()
            .filter(symbol -> symbol.isFunction() && symbol.size() == 0 && symbol.start() > 0)
            .map(ElfSectionsAndSymbols.SymbolEntry::start)
            .collect(Collectors.toSet());
    fallThroughFunctions =
        addressMap.functions.stream()
            .filter(
                layout -> layout.finalControlFlow() == RebuiltX86FunctionLayout.ControlFlow.RUNS_ON)
            .map(RebuiltX86FunctionLayout::block)
            .collect(Collectors.toSet());
    for (RebuiltX86FunctionLayout layout : addressMap.functions) {
      Block nextFunction = findFallThroughTarget(layout.block());
      if (nextFunction != null) {
        incomingCallsAndJumps
            .computeIfAbsent(nextFunction, _ -> new ArrayList<>())
            .add(-layout.block().start());
      }
      for (Reference reference : layout.references()) {
        Block target = reference.isBranch() ? findFunctionAt(reference.target()) : null;
        if (target != null) {
          boolean isCall =
              reference.widthBytes() == 4
                  && image.readUnsigned(reference.operandAddress() - 1L, 1) == 0xe8;
          incomingCallsAndJumps
              .computeIfAbsent(target, _ -> new ArrayList<>())
              .add(isCall ? (long) reference.end() : -reference.operandAddress());
        }
      }
    }
  }

  X86CallingConventions inferConventions(Block function) {
    long returnRegisterMask =
        X86RegisterBitmasks.RETURN_REGISTERS
            | (X86RegisterBitmasks.CALLER_SAVED
                & ~clobbersCache.computeIfAbsent(function, this::computeClobbers).minClobberMask())
            | analyzeUsage(findReturnAddresses(function), false).readMask;
    return new X86CallingConventions(
        address -> calleeEffectsCache.computeIfAbsent(address, this::analyzeCallee),
        returnRegisterMask);
  }

  private X86CallingConventions.CalleeEffects analyzeCallee(long address) {
    Block function = findFunctionAt(address);
    if (function != null) {
      RegisterUsage usage = analyzeUsage(List.of(address), true);
      Clobbers clobbers = clobbersCache.computeIfAbsent(function, this::computeClobbers);
      // A callee that calls into another library may still return an argument unchanged, in a
      // register that serves for both, such as xmm0.
      long preservableMask =
          clobbers.callsExternalCode
              ? X86RegisterBitmasks.ARGUMENT_REGISTERS & X86RegisterBitmasks.RETURN_REGISTERS
              : X86RegisterBitmasks.CALLER_SAVED;
      return new X86CallingConventions.CalleeEffects(
          usage.readMask,
          clobbers.maxClobberMask(),
          usage.unchangedMask & preservableMask,
          false,
          true);
    }
    String symbol = addressMap.rebuiltLibrary.plt().findCachedStubSymbol(address);
    // If this file defines the symbol itself, analyze its code, because the function may not
    // do what its name suggests.
    Long exportAddress = findLocalDefinition(address);
    RegisterUsage usage =
        exportAddress == null
            ? new RegisterUsage(0, 0)
            : analyzeUsage(List.of(exportAddress), true);
    return new X86CallingConventions.CalleeEffects(
        X86RegisterBitmasks.ARGUMENT_REGISTERS
            | (usage.readMask & X86RegisterBitmasks.INDIRECT_CALL_ARGUMENTS),
        X86RegisterBitmasks.CALLER_SAVED,
        exportAddress == null ? 0 : computePreservedMask(exportAddress, usage),
        symbol == null
            || (usage.readMask & RAX_MASK) != 0
            || !NON_VARIADIC_IMPORTS.matcher(symbol).matches(),
        symbol == null || exportAddress != null || !NO_RETURN_IMPORTS.matcher(symbol).matches());
  }

  /// Returns the address of the function that a PLT stub calls, if the rebuilt ELF file defines
  /// that function itself. Otherwise returns null.
  private @Nullable Long findLocalDefinition(long stubAddress) {
    // At run time, another library's definition of the symbol may take precedence.
    return addressMap.rebuiltBlocks.isInPlt(stubAddress)
        ? exportAddresses.get(addressMap.rebuiltLibrary.plt().resolveStub(stubAddress))
        : null;
  }

  /// Returns the rebuilt function that contains `address`, or null if there is none.
  private @Nullable Block findFunctionAt(long address) {
    // Do not follow PLT stubs. They may resolve to another library even if this file defines the
    // symbol.
    var entry = addressMap.rebuiltBlocks.functions.floorEntry(address);
    return entry != null && address < entry.getValue().end() ? entry.getValue() : null;
  }

  /// Returns the addresses in the rebuilt file to which `function` can return, including through
  /// tail calls.
  private List<Long> findReturnAddresses(Block function) {
    List<Long> returnAddresses = new ArrayList<>();
    Set<Block> visitedFunctions = new HashSet<>(Set.of(function));
    for (Deque<Block> worklist = new ArrayDeque<>(visitedFunctions); !worklist.isEmpty(); ) {
      for (long edge : incomingCallsAndJumps.getOrDefault(worklist.pop(), List.of())) {
        Block jumpingFunction = findFunctionAt(-edge);
        if (edge > 0) {
          returnAddresses.add(edge);
        } else if (jumpingFunction != null && visitedFunctions.add(jumpingFunction)) {
          worklist.push(jumpingFunction);
        }
      }
    }
    return returnAddresses;
  }

  /// Returns the next function in the file if `function` can run past its own end, as hand-written
  /// assembly may. Otherwise returns null.
  private @Nullable Block findFallThroughTarget(Block function) {
    var nextEntry = addressMap.rebuiltBlocks.functions.higherEntry(function.start());
    return nextEntry != null && fallThroughFunctions.contains(function)
        ? nextEntry.getValue()
        : null;
  }

  /// Returns a bit mask of the caller-saved registers that may keep their values across a call to
  /// the function at `functionAddress`.
  ///
  /// @param usage the registers that the function reads or leaves unchanged
  private long computePreservedMask(long functionAddress, RegisterUsage usage) {
    // With `-fPIE`, GCC keeps values in these registers across a call, even if the call goes
    // through the PLT.
    Block function = findFunctionAt(functionAddress);
    return function == null
            || clobbersCache.computeIfAbsent(function, this::computeClobbers).callsExternalCode
        ? 0
        : (usage.unchangedMask | usage.readMask) & X86RegisterBitmasks.CALLER_SAVED;
  }

  private Clobbers computeClobbers(Block function) {
    long writeMask =
        X86RegisterBitmasks.FLAGS_MASK; // Compilers assume that calls change the flags.
    boolean hasUnknownJumpTarget = false;
    Set<Block> visitedFunctions = new HashSet<>(Set.of(function));
    for (Deque<Block> worklist = new ArrayDeque<>(visitedFunctions); !worklist.isEmpty(); ) {
      Block block = worklist.pop();
      // Treat running past a function's end as a jump to an unknown target. In compiled code that
      // path is unreachable, but hand-written assembly may really take it.
      hasUnknownJumpTarget |= fallThroughFunctions.contains(block);
      for (Instruction instruction : addressMap.decodeRebuilt(block)) {
        writeMask |= computeAccessedRegisterMask(instruction, false);
        hasUnknownJumpTarget |= instruction.getFlowControl() == FlowControl.INDIRECT_BRANCH;
        long branchTarget = instruction.getNearBranchTarget();
        long calleeAddress =
            Objects.requireNonNullElse(findLocalDefinition(branchTarget), branchTarget);
        Block precedingFunction = findFunctionAt(branchTarget - 1);
        if (emptyFunctionAddresses.contains(calleeAddress)
            || (!instruction.isCallNear()
                && precedingFunction != null
                && precedingFunction.end() == branchTarget)) {
          hasUnknownJumpTarget = true;
          continue;
        }
        Block target =
            instruction.getOp0Kind() == OpKind.NEAR_BRANCH64
                ? findFunctionAt(calleeAddress)
                : block;
        hasUnknownJumpTarget |= findLocalDefinition(branchTarget) != null;
        if (target == null || instruction.getFlowControl() == FlowControl.INDIRECT_CALL) {
          return new Clobbers(writeMask, true, hasUnknownJumpTarget);
        }
        if (visitedFunctions.add(target)) {
          worklist.push(target);
        }
      }
    }
    return new Clobbers(writeMask & X86RegisterBitmasks.CALLER_SAVED, false, hasUnknownJumpTarget);
  }

  /// Follows the code from `startAddresses`, and finds which of the initial register values it may
  /// read or leave unchanged.
  ///
  /// @param startsAtEntry true to analyze a function from its entry point; false to analyze what
  ///   its callers do after it returns
  private RegisterUsage analyzeUsage(List<Long> startAddresses, boolean startsAtEntry) {
    long readMask = 0;
    long unchangedMask = 0;
    Map<Long, Long> visitedMasks = new HashMap<>();
    Deque<long[]> worklist = new ArrayDeque<>();
    long initialMask =
        startsAtEntry
            ? -1
            : X86RegisterBitmasks.CALLER_SAVED & ~X86RegisterBitmasks.RETURN_REGISTERS;
    startAddresses.forEach(start -> worklist.push(new long[] {start, initialMask}));
    for (int steps = 0; !worklist.isEmpty(); steps++) {
      long[] workItem = worklist.pop();
      long address = workItem[0];
      long unwrittenMask =
          workItem[1]
              & ~readMask
              & ~visitedMasks.getOrDefault(address, 0L)
              & (2 * X86RegisterBitmasks.FLAGS_MASK - 1);
      Block block = findFunctionAt(address);
      if (steps > MAX_STEPS) {
        return new RegisterUsage(
            X86RegisterBitmasks.CALLER_SAVED | X86RegisterBitmasks.CALLEE_SAVED,
            X86RegisterBitmasks.CALLER_SAVED);
      }
      if (unwrittenMask == 0 || block == null) {
        continue;
      }
      visitedMasks.merge(address, unwrittenMask, (oldMask, newMask) -> oldMask | newMask);
      Instruction instruction =
          RebuiltX86FunctionLayout.createDecoder(image, address, block.end() - address).decode();
      readMask |= unwrittenMask & computeAccessedRegisterMask(instruction, true);
      long stillUnwrittenMask = unwrittenMask & ~computeOverwrittenRegisterMask(instruction);
      int flow = instruction.getFlowControl();
      boolean isDirect = instruction.getOp0Kind() == OpKind.NEAR_BRANCH64;
      // When analyzing a callee, assume that a call to another library reads all argument
      // registers. When analyzing callers, count only the reads by instructions.
      boolean mayLeaveFile =
          isDirect
              ? findFunctionAt(instruction.getNearBranchTarget()) == null
              : flow == FlowControl.INDIRECT_CALL || flow == FlowControl.INDIRECT_BRANCH;
      boolean isCall = flow == FlowControl.CALL || flow == FlowControl.INDIRECT_CALL;
      if (mayLeaveFile && startsAtEntry) {
        long argumentMask =
            isDirect
                ? X86RegisterBitmasks.ARGUMENT_REGISTERS
                : X86RegisterBitmasks.INDIRECT_CALL_ARGUMENTS;
        readMask |= stillUnwrittenMask & argumentMask;
      }
      if (flow == FlowControl.RETURN || flow == FlowControl.INDIRECT_BRANCH) {
        unchangedMask |= stillUnwrittenMask;
      }
      List<Long> successors = new ArrayList<>();
      if (isDirect) {
        successors.add(instruction.getNearBranchTarget());
        Optional.ofNullable(findLocalDefinition(instruction.getNearBranchTarget()))
            .filter(_ -> startsAtEntry)
            .ifPresent(successors::add);
      } else if (flow == FlowControl.INDIRECT_BRANCH) {
        addressMap.jumpTablesOf(block).values().forEach(successors::addAll);
      } else if (flow == FlowControl.RETURN && !startsAtEntry) {
        successors.addAll(findReturnAddresses(block));
      }
      if (instruction.getNextIP() == block.end()) {
        Optional.ofNullable(findFallThroughTarget(block))
            .map(Block::start)
            .ifPresent(successors::add);
      }
      successors.forEach(successor -> worklist.push(new long[] {successor, stillUnwrittenMask}));
      if (RebuiltX86FunctionLayout.ControlFlow.of(instruction)
          != RebuiltX86FunctionLayout.ControlFlow.STOPS) {
        boolean callsOtherLibrary =
            mayLeaveFile
                && isCall
                && findLocalDefinition(instruction.getNearBranchTarget()) == null;
        long survivingMask = callsOtherLibrary ? X86RegisterBitmasks.CALLEE_SAVED : -1;
        worklist.push(new long[] {instruction.getNextIP(), stillUnwrittenMask & survivingMask});
      }
    }
    return new RegisterUsage(readMask, unchangedMask);
  }

  /// Returns a bit mask of the registers that the instruction accesses.
  ///
  /// @param wantReads true for the registers read, false for the registers written
  private long computeAccessedRegisterMask(Instruction instruction, boolean wantReads) {
    if (Set.of(Mnemonic.SYSCALL, Mnemonic.SYSENTER, Mnemonic.INT)
        .contains(instruction.getMnemonic())) {
      // A system call reads any general register but rsp, and writes rax, rcx and r11.
      return wantReads ? 0xffef : 0x803;
    }
    if (instruction.getMnemonic() == Mnemonic.VZEROUPPER) {
      return 0; // vzeroupper keeps the xmm registers, and older GCC versions rely on that.
    }
    long mask =
        (wantReads ? instruction.getRflagsRead() & 63 : instruction.getRflagsModified()) == 0
            ? 0
            : X86RegisterBitmasks.FLAGS_MASK;
    for (UsedRegister usedRegister : infoFactory.getInfo(instruction).getUsedRegisters()) {
      int access = usedRegister.getAccess();
      boolean onlyReads = access == OpAccess.READ || access == OpAccess.COND_READ;
      if ((wantReads ? access != OpAccess.WRITE : !onlyReads)
          && X86RegisterBitmasks.bitIndexOf(usedRegister.getRegister()) >= 0) {
        mask |= 1L << X86RegisterBitmasks.bitIndexOf(usedRegister.getRegister());
      }
    }
    // Pushing a callee-saved register only saves its value, so it does not count as a read.
    return wantReads
            && instruction.getMnemonic() == Mnemonic.PUSH
            && instruction.getOp0Kind() == OpKind.REGISTER
        ? mask & ~X86RegisterBitmasks.CALLEE_SAVED
        : mask;
  }

  /// Returns a bit mask of the registers whose entire value the instruction replaces.
  private long computeOverwrittenRegisterMask(Instruction instruction) {
    if (instruction.getMnemonic() == Mnemonic.VZEROUPPER) {
      return 0;
    }
    long mask =
        (instruction.getRflagsModified() & 63) == 63
                && !instruction.isStringInstruction()
                && instruction.getOp1Register() != Register.CL
            ? X86RegisterBitmasks.FLAGS_MASK
            : 0;
    for (UsedRegister usedRegister : infoFactory.getInfo(instruction).getUsedRegisters()) {
      // A write of 8 or 16 bits keeps the register's other bits, and hand-written assembly may rely
      // on them.
      if (usedRegister.getAccess() == OpAccess.WRITE
          && Register.getSize(usedRegister.getRegister()) >= 4
          && X86RegisterBitmasks.bitIndexOf(usedRegister.getRegister()) >= 0) {
        mask |= 1L << X86RegisterBitmasks.bitIndexOf(usedRegister.getRegister());
      }
    }
    return mask;
  }
}
