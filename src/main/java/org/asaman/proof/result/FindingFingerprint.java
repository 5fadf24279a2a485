package org.asaman.proof.result;

/// Identifies a reported difference by file path and content hashes. A difference that the user
/// accepted is therefore reported again if the file changes.
///
/// @param path the file path, with any version removed from `.dist-info` and `.data` directory
///   names so that it is stable across releases
/// @param sha256 the hash of the published file (or of its requirements or entry points); empty if
///   the file is missing
/// @param source the matching hash from the rebuilt wheel, sdist or commit; empty if the file is
///   missing there
public record FindingFingerprint(String path, String sha256, String source) {}
