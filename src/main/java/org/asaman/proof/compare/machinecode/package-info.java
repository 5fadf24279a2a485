/// Proves that a published shared library is equivalent to its rebuild although their bytes differ.
///
/// Start at [ElfEquivalenceProver].
package org.asaman.proof.compare.machinecode;
