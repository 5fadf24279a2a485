package org.asaman.engine.build.wheel;

import org.asaman.formats.digest.Digest;

/// A wheel or sdist in the cache. `digest` identifies the final file, and `rawDigest` the file that
/// the backend wrote.
public record BuiltDistribution(String fileName, Digest digest, Digest rawDigest) {}
