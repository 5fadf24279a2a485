package org.asaman.host.git;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/// Keeps clones open while one release is checked, so that its steps share git's processes and
/// answers. This class is not thread-safe.
public final class OpenClones implements AutoCloseable {
  private final Supplier<GitCloneCache> cache;
  private final Map<GitRemote, CachedGitClone> clones = new HashMap<>();

  /// @param cache is not called until a clone is needed, as it throws if git is missing
  public OpenClones(Supplier<GitCloneCache> cache) {
    this.cache = cache;
  }

  public CachedGitClone open(GitRemote remote) {
    return clones.computeIfAbsent(remote, cache.get()::open);
  }

  @Override
  public void close() {
    clones.values().forEach(CachedGitClone::close);
  }
}
