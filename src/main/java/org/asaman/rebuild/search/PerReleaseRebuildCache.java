package org.asaman.rebuild.search;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.formats.digest.Digest;
import org.asaman.host.sdist.SdistFileListing;

/// Caches the rebuilds and sdist listings of one release, for reuse when verifying the release's
/// other wheels.
public final class PerReleaseRebuildCache {
  final List<WheelRebuildAttempt> rebuilds = new ArrayList<>();
  final Map<Digest, SdistFileListing> sdistListings = new HashMap<>();
}
