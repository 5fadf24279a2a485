package org.asaman.proof.result;

/// Identifies a finding by path and content hashes, so that accepting the finding does not also
/// accept later changes to the file.
///
/// @param path the file path, with the version removed from `.dist-info` and `.data` so that the
///   path is stable across releases
/// @param sha256 the hash of the published file, or of the differing requirements or entry points;
///   empty if the file is missing
/// @param source the SHA-256 of the corresponding source content; empty if there is none
public record FindingFingerprint(String path, String sha256, String source) {}
