package org.asaman.engine.source.git;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// Keeps partial copies of repositories in the store. Threads and processes may share them.
///
/// An instance serves one run: it lists each repository once, and remembers a host that throttles.
///
/// @param limit the time that one git command may take
/// @param mostBytes the size that one copy may have, and one export
public record GitCache(
    CacheStore store,
    Map<String, String> environment,
    GitHostAllowlist hosts,
    Duration limit,
    long mostBytes,
    GitRemoteState contacts) {
  private static final String PART = "git";

  public GitCache(CacheStore store, Map<String, String> environment, GitHostAllowlist hosts) {
    this(
        store,
        environment,
        hosts,
        Duration.ofMinutes(10),
        2L << 30,
        new GitRemoteState(new GitHostTokens(environment)));
  }

  /// Contacts nobody yet.
  public CachedClone open(GitRemote remote) {
    return new CachedClone(this, remote);
  }

  /// Submodules need no history, and are kept apart from the copies that may.
  GitRunner copy(GitRemote remote, boolean submodule, GitObjectFormat format) {
    String kind =
        (submodule ? "shallow" : "history") + (format == GitObjectFormat.SHA1 ? "" : "-sha256");
    String name = Digest.ofUtf8(kind + " " + remote.fromUser() + " " + remote.identity()).hash();
    Map<String, String> variables = new HashMap<>(environment);
    // Git must not take a repository around the cache for a damaged copy.
    variables.put("GIT_CEILING_DIRECTORIES", store.root().toAbsolutePath().toString());
    // Or a fetch that misses an object starts another, which may miss it too.
    variables.put("GIT_NO_LAZY_FETCH", "1");
    return new GitRunner(
        store.folder(PART, name).orElseGet(() -> create(name, format)),
        variables,
        limit,
        1L << 30,
        List.of("core.deltaBaseCacheLimit=16m", "core.bigFileThreshold=16m"),
        () -> false);
  }

  private Path create(String name, GitObjectFormat format) {
    try (ScratchFolder made = store.scratchFolder(PART)) {
      var _ =
          new GitRunner(made.path(), environment, limit, 1 << 20)
              .text(
                  "init",
                  "--quiet",
                  "--template=",
                  "--object-format=" + format.algorithm(),
                  "copy");
      return store.keepFolder(made.resolve("copy"), PART, name);
    } catch (IOException e) {
      throw AsamanException.badFile(store.root(), "cannot be written", e, "");
    }
  }

  @Override
  public String toString() {
    return "repositories in " + store.root();
  }
}
