/// Proves that two x86-64 functions do the same, although their instructions differ.
///
/// [org.asaman.proof.function.X86FunctionEquivalenceProver] walks both functions in step. Each
/// register holds a term, and equal terms are equal values. Everything that a function does to the
/// world is an event: a store, a read that can fault, an instruction that can trap, a call, a
/// return, the condition of a branch. Both functions must have the same events in the same order.
///
/// It assumes this of the rebuilt file, and nothing of the published one:
///
/// 1. It follows the System V calling convention towards other files. So it relies on no register
///    that a call to another file may change. It passes a static chain only to its own functions
///    and through pointers, and an import with a name of CPython or libc is that function.
/// 2. It does not depend on stack memory that it has not written, or on flags that another function
///    has left undefined.
/// 3. It jumps through a table only to the entries of its own tables.
/// 4. A call at the very end of a function does not return, nor does one to `abort` and the like.
/// 5. No other thread writes to its stack frame between two of its stores.
/// 6. Only a call throws an exception.
/// 7. It computes with the address of a function only where `CodeArithmetic` sees that.
/// 8. Between its own functions it leaves the convention only as compilers do by themselves.
///
/// Whatever the checker does not know fails the proof, such as x87, MMX and AVX.
package org.asaman.proof.function;
