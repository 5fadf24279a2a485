package org.asaman.proof.compare.diff;

/// An input, such as the compiler version, that differs between two builds.
///
/// @param input the category of the input
/// @param what the input's name, such as `cc` or a package name
/// @param left the value in the first build, escaped and truncated for display; empty if absent
/// @param right the value in the second build, in the same form
public record BuildInputDifference(
    BuildDifferenceCause input, String what, String left, String right) {}
