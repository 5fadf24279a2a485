package org.asaman.proof.compare.diff;

/// A build input that differs between two build records.
///
/// @param what the input's name, such as `cc` or a package name
/// @param left the value in the left build, escaped and truncated for display; empty if absent
public record BuildInputDifference(
    BuildDifferenceCause input, String what, String left, String right) {}
