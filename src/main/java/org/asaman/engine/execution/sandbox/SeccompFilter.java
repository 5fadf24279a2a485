package org.asaman.engine.execution.sandbox;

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
import org.asaman.formats.problem.Problem;

/// The system calls that no build gets, because namespaces do not confine what they reach.
///
/// Keyrings belong to a user of the machine, whatever the namespace: a build could read the keys of
/// the person who started it. Sockets to a virtual machine's host know no network namespace.
/// io_uring does what other calls do, past any filter. The rest only helps to attack the kernel.
///
/// To a build they do not exist, and neither do the calls of 32-bit programs, whose numbers differ.
final class SeccompFilter {
  /// A kind of machine and its numbers.
  ///
  /// @param machine as the kernel's audit names it
  /// @param forbidden add_key, request_key, keyctl, perf_event_open, bpf, userfaultfd, syslog and
  ///   the three of io_uring
  private record Numbers(
      int machine,
      List<Integer> forbidden,
      int socket,
      int fork,
      int unshare,
      int prctl,
      int seccomp) {

    static Numbers ofThisMachine() {
      String name = System.getProperty("os.arch");
      return switch (name) {
        case "amd64", "x86_64" -> new Numbers(0xc000003e, AMD64, 41, 56, 272, 157, 317);
        case "aarch64" -> new Numbers(0xc00000b7, SHARED, 198, 220, 97, 167, 277);
        case "riscv64" -> new Numbers(0xc00000f3, SHARED, 198, 220, 97, 167, 277);
        default ->
            throw new AsamanException(
                Problem.SandboxUnavailable.optional(
                    "there is no sandbox for processors of the kind " + name, ""));
      };
    }

    private static final List<Integer> AMD64 =
        List.of(248, 249, 250, 298, 321, 323, 103, 425, 426, 427);

    /// Machines that came to Linux late have their numbers in common.
    private static final List<Integer> SHARED =
        List.of(217, 218, 219, 241, 280, 282, 116, 425, 426, 427);
  }

  private static final int CLONE3 = 435;

  /// x86 has a second set of numbers from here on.
  private static final int X32 = 0x40000000;

  private static final int VM_SOCKETS = 40;
  private static final int NEW_USER_NAMESPACE = 0x10000000;

  /// PR_SET_PDEATHSIG: by it a sandbox ends with the program that started it.
  private static final int OUTLIVE_PARENT = 1;

  /// Where the kernel puts the number, the kind of machine and the first argument.
  private static final int NUMBER = 0;

  private static final int MACHINE = 4;
  private static final int ARGUMENT = 16;

  /// The operations of a filter.
  private static final int LOAD = 0x20;

  private static final int IF_EQUAL = 0x15;
  private static final int IF_AT_LEAST = 0x35;
  private static final int IF_ANY_BIT = 0x45;
  private static final int RETURN = 0x06;

  private static final int ALLOW = 0x7fff0000;
  private static final int NOT_PERMITTED = 0x00050001;
  private static final int NO_SUCH_CALL = 0x00050026;

  /// What is asked for to give calls up.
  private static final int SET_FILTER = 1;

  private static final int ALL_THREADS = 1;
  private static final int NO_SLOWER = 4;
  private static final int NO_NEW_PRIVILEGES = 38;

  private static boolean givenUp;

  private final ByteBuffer operations =
      ByteBuffer.allocate(64 * Long.BYTES).order(ByteOrder.nativeOrder());

  private SeccompFilter(Numbers numbers, boolean closed) {
    add(LOAD, 0, 0, MACHINE);
    add(IF_EQUAL, 1, 0, numbers.machine);
    add(RETURN, 0, 0, NO_SUCH_CALL);
    add(LOAD, 0, 0, NUMBER);
    refuse(IF_AT_LEAST, X32, NO_SUCH_CALL);
    numbers.forbidden.forEach(number -> refuse(IF_EQUAL, number, NO_SUCH_CALL));
    refuseArgument(numbers.socket, IF_EQUAL, VM_SOCKETS);
    if (closed) {
      refuse(IF_EQUAL, CLONE3, NO_SUCH_CALL); // a filter cannot see its flags; programs use clone
      refuseArgument(numbers.fork, IF_ANY_BIT, NEW_USER_NAMESPACE);
      refuseArgument(numbers.unshare, IF_ANY_BIT, NEW_USER_NAMESPACE);
      refuseArgument(numbers.prctl, IF_EQUAL, OUTLIVE_PARENT);
    }
    add(RETURN, 0, 0, ALLOW);
  }

  /// The filter for a sandbox that is made already: it also keeps builds from making user
  /// namespaces, and from living on when asaman is killed.
  static byte[] filter() {
    return new SeccompFilter(Numbers.ofThisMachine(), /* closed= */ true).bytes();
  }

  /// Takes the calls from this process and all that it starts from now on, once and for good.
  /// Neither the program nor its tools use them.
  static synchronized void giveUp() {
    if (!givenUp && !install()) {
      throw new AsamanException(
          Problem.SandboxUnavailable.optional(
              "the kernel does not support seccomp, which the sandbox needs",
              "install bubblewrap"));
    }
    givenUp = true;
  }

  private static boolean install() {
    Numbers numbers = Numbers.ofThisMachine();
    byte[] filter = new SeccompFilter(numbers, /* closed= */ false).bytes();
    Linker linker = Linker.nativeLinker();
    MethodHandle call = // takes a number and five arguments
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("syscall"),
            FunctionDescriptor.of(
                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
            Linker.Option.firstVariadicArg(1));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment program = arena.allocate(16, 8); // a length and a pointer
      program.set(ValueLayout.JAVA_SHORT, 0, (short) (filter.length / Long.BYTES));
      program.set(ValueLayout.ADDRESS, 8, arena.allocateFrom(ValueLayout.JAVA_BYTE, filter));
      long address = program.address();
      return (long) call.invoke(numbers.prctl, NO_NEW_PRIVILEGES, 1, 0, 0, 0) == 0
          && (long) call.invoke(numbers.seccomp, SET_FILTER, ALL_THREADS | NO_SLOWER, address, 0, 0)
              == 0;
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }

  private byte[] bytes() {
    return Arrays.copyOf(operations.array(), operations.position());
  }

  private void refuse(int condition, int value, int answer) {
    add(condition, 0, 1, value);
    add(RETURN, 0, 0, answer);
  }

  private void refuseArgument(int number, int condition, int value) {
    add(IF_EQUAL, 0, 4, number);
    add(LOAD, 0, 0, ARGUMENT);
    refuse(condition, value, NOT_PERMITTED);
    add(LOAD, 0, 0, NUMBER);
  }

  private void add(int operation, int ifTrue, int ifFalse, int value) {
    operations.putShort((short) operation).put((byte) ifTrue).put((byte) ifFalse).putInt(value);
  }
}
