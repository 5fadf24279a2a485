package org.asaman.engine.build.wheel;

import org.asaman.formats.digest.Digest;

/// A built wheel or sdist in the cache.
///
/// @param digest identifies the file after asaman's post-processing
/// @param rawDigest identifies the file exactly as the build backend wrote it
public record BuiltWheelOrSdist(String fileName, Digest digest, Digest rawDigest) {}
