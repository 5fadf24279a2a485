package org.asaman.engine.build.wheel;

import org.asaman.formats.digest.Digest;

/// A wheel or an sdist in the store: as it is handed out, and `raw` as the backend wrote it.
public record BuiltDistribution(String fileName, Digest digest, Digest raw) {}
