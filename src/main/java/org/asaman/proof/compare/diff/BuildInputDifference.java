package org.asaman.proof.compare.diff;

/// An input that differs between two builds. For example, `(TOOLCHAIN, "cc", "gcc 13.3", "gcc
/// 14.2")` records a compiler upgrade.
///
/// @param input the kind of input
/// @param what the name of the program, package or setting
/// @param left the value in the first build, escaped and truncated for display; empty if absent
/// @param right the value in the second build, in the same form
public record BuildInputDifference(
    BuildDifferenceCause input, String what, String left, String right) {}
