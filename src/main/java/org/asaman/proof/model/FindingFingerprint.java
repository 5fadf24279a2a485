package org.asaman.proof.model;

/// What a decision on a finding holds for.
///
/// @param path the same in every release: without the version in `.dist-info` and `.data`
/// @param sha256 of the published file, or of the requirements or entry points that differ; empty
///   if the file is missing
/// @param source the SHA-256 of what the source has there; empty for nothing
public record FindingFingerprint(String path, String sha256, String source) {}
