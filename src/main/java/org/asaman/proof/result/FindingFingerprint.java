package org.asaman.proof.result;

/// Identifies a reported difference by file path and content. A difference that the user accepted
/// is therefore reported again if the file changes.
///
/// @param path the file path, without the version in `.dist-info` and `.data`, so that the path is
///   stable across releases
/// @param sha256 the hash of the published content (a file, requirements or entry points); empty if
///   the file is missing
/// @param source the SHA-256 of the corresponding source content; empty if there is none
public record FindingFingerprint(String path, String sha256, String source) {}
