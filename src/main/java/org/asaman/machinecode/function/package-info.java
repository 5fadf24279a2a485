/// Proves that a rebuilt and a published x86-64 function behave the same, although their
/// instructions differ.
///
/// [org.asaman.machinecode.function.X86FunctionEquivalenceProver] executes both functions
/// symbolically, side by side. Each register holds a symbolic expression ("term"), and equal terms
/// have equal values. Each observable action is logged as a side effect: a store, a read or
/// instruction that can fault, a call, a return or a branch condition. Both functions must produce
/// the same side effects in the same order.
///
/// The proof assumes nothing about the published binary. It assumes the following about the rebuilt
/// binary:
///
/// - Calls to other binaries follow the System V calling convention, so the code relies on no
///   register that such a call may change. The hidden argument of nested functions (the static
///   chain pointer) is passed only in internal or indirect calls. An import named like a CPython or
///   libc function is that function.
/// - The code does not depend on uninitialized stack memory, or on flags that another function left
///   undefined.
/// - A jump through a table goes only to an entry of the code's own jump tables.
/// - A call at the very end of a function does not return, nor does a call to a function such as
///   `abort`.
/// - No other thread writes to a function's stack frame between two of the function's stores.
/// - Only calls throw exceptions.
/// - `FunctionPointerArithmeticDetector` finds all arithmetic on function addresses.
/// - Internal calls deviate from the calling convention only through ordinary compiler
///   optimizations. Global register variables and attributes such as `preserve_none` break this
///   assumption. So does a function that returns a wide vector, if Clang compiled it.
/// - Only CPython supplies imports whose names start with `Py`.
/// - No function uses its return address to tell its callers apart.
/// - Hand-written assembly returns values in the usual registers, and restores only the registers
///   that the calling convention requires. It does not pass its caller's `al` on to another
///   function, which would read it as the number of vector arguments.
///
/// The published function may compute values that nothing uses. The proof fails if it uses other
/// stack slots, reads memory in another order, moves its exception handlers, or reads an undefined
/// flag. Terms never cancel, so `x + y - y` is not `x`.
///
/// Unsupported instructions, such as `cpuid`, x87, MMX and AVX, fail the proof.
///
/// This proof is not attempted if the rebuilt binary calculates with the address or size of a
/// function, contains Rust code, lacks local symbols, or has an instruction whose registers cannot
/// be tracked, such as `insertq` or `fxsave`. All functions must then have the same instructions.
package org.asaman.machinecode.function;
