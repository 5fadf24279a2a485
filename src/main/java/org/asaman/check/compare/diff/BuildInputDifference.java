package org.asaman.check.compare.diff;

/// An input that differs between two builds. For example, `(TOOLCHAIN, "cc", "gcc 13.3", "gcc
/// 14.2")` describes a compiler upgrade.
///
/// @param left the display text of the first build's value; empty if that build lacks the input
/// @param right the display text of the second build's value; empty if that build lacks the input
public record BuildInputDifference(
    BuildDifferenceCause input, String what, String left, String right) {}
