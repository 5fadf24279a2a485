package org.asaman.proof.compare;

/// One input in which two builds differ, as their records say.
///
/// @param what the input's name, such as `cc`, a package or a field of the record
/// @param left what the left build had, printable and short; empty for nothing
public record BuildInputDifference(
    BuildDifferenceCause input, String what, String left, String right) {}
