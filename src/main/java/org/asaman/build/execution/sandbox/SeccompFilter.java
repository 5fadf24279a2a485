package org.asaman.build.execution.sandbox;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;

/// A seccomp filter that blocks the system calls that namespaces do not isolate.
///
/// - Keyring calls would let a build read the user's keys.
/// - Vsock sockets would reach the host of a virtual machine, even without a network.
/// - io_uring would bypass this filter.
/// - Calls such as `bpf` would only help to attack the kernel.
/// - 32-bit calls have different numbers, so all of them are blocked.
///
/// A blocked call fails with ENOSYS, or with EPERM if only its arguments are forbidden.
final class SeccompFilter {
  /// The system call numbers of one CPU architecture.
  ///
  /// @param auditArch the `AUDIT_ARCH_*` constant by which the kernel identifies the architecture
  /// @param blockedSyscalls the numbers of the calls to block: add_key, request_key, keyctl,
  ///   perf_event_open, bpf, userfaultfd, syslog and the three io_uring calls
  private record SyscallTable(
      int auditArch,
      List<Integer> blockedSyscalls,
      int socketSyscall,
      int cloneSyscall,
      int unshareSyscall,
      int prctlSyscall,
      int seccompSyscall) {

    static SyscallTable forHost() {
      String architecture = System.getProperty("os.arch");
      return switch (architecture) {
        case "amd64", "x86_64" ->
            new SyscallTable(0xc000003e, AMD64_BLOCKED, 41, 56, 272, 157, 317);
        case "aarch64" -> new SyscallTable(0xc00000b7, GENERIC_BLOCKED, 198, 220, 97, 167, 277);
        case "riscv64" -> new SyscallTable(0xc00000f3, GENERIC_BLOCKED, 198, 220, 97, 167, 277);
        default ->
            throw new AsamanException(
                Problem.SandboxUnavailable.optional(
                    "the build sandbox does not support the CPU architecture " + architecture));
      };
    }

    private static final List<Integer> AMD64_BLOCKED =
        List.of(248, 249, 250, 298, 321, 323, 103, 425, 426, 427);

    /// The numbers of the blocked system calls on AArch64 and RISC-V. Both architectures use
    /// Linux's generic system call table.
    private static final List<Integer> GENERIC_BLOCKED =
        List.of(217, 218, 219, 241, 280, 282, 116, 425, 426, 427);
  }

  private static final int CLONE3 = 435;

  /// Marks the system calls of the x32 ABI, a second set of numbers on x86-64.
  private static final int X32_SYSCALL_BIT = 0x40000000;

  private static final int AF_VSOCK = 40;
  private static final int CLONE_NEWUSER = 0x10000000;

  /// The `prctl` option that sets the signal a process gets when its parent dies. Builds may not
  /// use this option, because they could clear the signal and outlive asaman.
  private static final int PR_SET_PDEATHSIG = 1;

  // Field offsets in the kernel's `struct seccomp_data`.
  private static final int SYSCALL_OFFSET = 0;

  private static final int ARCH_OFFSET = 4;
  private static final int FIRST_ARGUMENT_OFFSET = 16;

  // Classic BPF opcodes.
  private static final int BPF_LOAD = 0x20;

  private static final int BPF_JEQ = 0x15;
  private static final int BPF_JGE = 0x35;
  private static final int BPF_JSET = 0x45;
  private static final int BPF_RET = 0x06;

  private static final int RET_ALLOW = 0x7fff0000;
  private static final int RET_EPERM = 0x00050001;
  private static final int RET_ENOSYS = 0x00050026;

  // Arguments of seccomp(2) and prctl(2) for installing a filter.
  private static final int SECCOMP_SET_MODE_FILTER = 1;

  private static final int FLAG_TSYNC = 1;

  /// Opts out of the speculative store bypass mitigation, which would slow the process down.
  private static final int FLAG_SPEC_ALLOW = 4;

  private static final int PR_SET_NO_NEW_PRIVS = 38;

  private static boolean isInstalled;

  private final ByteBuffer instructions =
      ByteBuffer.allocate(64 * Long.BYTES).order(ByteOrder.nativeOrder());

  private SeccompFilter(SyscallTable syscalls, boolean insideSandbox) {
    emit(BPF_LOAD, 0, 0, ARCH_OFFSET);
    emit(BPF_JEQ, 1, 0, syscalls.auditArch);
    emit(BPF_RET, 0, 0, RET_ENOSYS);
    emit(BPF_LOAD, 0, 0, SYSCALL_OFFSET);
    denyIf(BPF_JGE, X32_SYSCALL_BIT, RET_ENOSYS);
    syscalls.blockedSyscalls.forEach(syscall -> denyIf(BPF_JEQ, syscall, RET_ENOSYS));
    denyIfArgument(syscalls.socketSyscall, BPF_JEQ, AF_VSOCK);
    if (insideSandbox) {
      // Block clone3 entirely, because seccomp cannot inspect its flags. Programs then fall back to
      // clone.
      denyIf(BPF_JEQ, CLONE3, RET_ENOSYS);
      denyIfArgument(syscalls.cloneSyscall, BPF_JSET, CLONE_NEWUSER);
      denyIfArgument(syscalls.unshareSyscall, BPF_JSET, CLONE_NEWUSER);
      denyIfArgument(syscalls.prctlSyscall, BPF_JEQ, PR_SET_PDEATHSIG);
    }
    emit(BPF_RET, 0, 0, RET_ALLOW);
  }

  /// Returns the seccomp filter for build processes, as a BPF program. Apply it only after the
  /// sandbox is set up.
  ///
  /// It is stricter than the filter for asaman's own process: it also stops a build from creating
  /// user namespaces, and from running on after asaman exits.
  static byte[] compileForSandbox() {
    return new SeccompFilter(SyscallTable.forHost(), /* insideSandbox= */ true).bytes();
  }

  /// Irreversibly installs the seccomp filter in this JVM and all its future child processes. This
  /// is harmless, because neither asaman nor its tools use the blocked system calls.
  static synchronized void installInCurrentProcess() {
    if (!isInstalled && !tryInstall()) {
      throw new AsamanException(
          Problem.SandboxUnavailable.optional(
              "the kernel does not support seccomp, which the build sandbox needs",
              Hint.of("install bubblewrap")));
    }
    isInstalled = true;
  }

  private static boolean tryInstall() {
    SyscallTable syscalls = SyscallTable.forHost();
    byte[] filter = new SeccompFilter(syscalls, /* insideSandbox= */ false).bytes();
    Linker linker = Linker.nativeLinker();
    // Bind libc's syscall(2), which here takes a system call number and five arguments.
    MethodHandle syscall =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("syscall"),
            FunctionDescriptor.of(
                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
            Linker.Option.firstVariadicArg(1));
    try (Arena arena = Arena.ofConfined()) {
      // Build the kernel's `struct sock_fprog`: the instruction count, then a pointer to the
      // instructions.
      MemorySegment program = arena.allocate(16, 8);
      program.set(ValueLayout.JAVA_SHORT, 0, (short) (filter.length / Long.BYTES));
      program.set(ValueLayout.ADDRESS, 8, arena.allocateFrom(ValueLayout.JAVA_BYTE, filter));
      long address = program.address();
      return (long) syscall.invoke(syscalls.prctlSyscall, PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0
          && (long)
                  syscall.invoke(
                      syscalls.seccompSyscall,
                      SECCOMP_SET_MODE_FILTER,
                      FLAG_TSYNC | FLAG_SPEC_ALLOW,
                      address,
                      0,
                      0)
              == 0;
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }

  private byte[] bytes() {
    return Arrays.copyOf(instructions.array(), instructions.position());
  }

  private void denyIf(int condition, int value, int returnValue) {
    emit(condition, 0, 1, value);
    emit(BPF_RET, 0, 0, returnValue);
  }

  private void denyIfArgument(int syscall, int condition, int value) {
    emit(BPF_JEQ, 0, 4, syscall);
    emit(BPF_LOAD, 0, 0, FIRST_ARGUMENT_OFFSET);
    denyIf(condition, value, RET_EPERM);
    emit(BPF_LOAD, 0, 0, SYSCALL_OFFSET);
  }

  private void emit(int opcode, int jumpIfTrue, int jumpIfFalse, int value) {
    instructions
        .putShort((short) opcode)
        .put((byte) jumpIfTrue)
        .put((byte) jumpIfFalse)
        .putInt(value);
  }
}
