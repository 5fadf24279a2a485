package org.asaman.proof.result;

/// Identifies a difference between a published file and its source. The hashes ensure that a user's
/// approval of the difference expires when the content changes.
///
/// @param path the file path, with the version removed from `.dist-info` and `.data` directory
///   names so that it is stable across releases
/// @param sha256 the hash of the published file, or of the requirements or entry points that
///   differ; empty if absent
/// @param source the hash of the content in the rebuilt wheel, sdist or commit; empty if absent
public record FindingFingerprint(String path, String sha256, String source) {}
