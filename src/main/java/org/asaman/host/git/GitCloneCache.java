package org.asaman.host.git;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;

/// Caches partial clones of git repositories on disk, where threads and processes can share them.
///
/// Use one instance per run: it lists each repository's refs only once, and tracks which hosts are
/// down or rate-limiting requests.
///
/// @param timeout the time limit for each git command
/// @param maxBytes the size limit for each clone and for each exported commit
/// @param offlineClones a folder with one clone for each git object format (SHA-1 or SHA-256). If
///   present, these clones replace all remote repositories, and nothing is fetched
public record GitCloneCache(
    DiskCacheStore store,
    Map<String, String> environment,
    GitHostAllowlist allowedHosts,
    Duration timeout,
    long maxBytes,
    SharedGitClientState sharedState,
    Optional<Path> offlineClones) {
  private static final String CACHE_SECTION = "git";

  public GitCloneCache(
      DiskCacheStore store, Map<String, String> environment, GitHostAllowlist allowedHosts) {
    this(store, environment, allowedHosts, GitRetryPolicy.PERSISTENT);
  }

  public GitCloneCache(
      DiskCacheStore store,
      Map<String, String> environment,
      GitHostAllowlist allowedHosts,
      GitRetryPolicy retryPolicy) {
    this(
        store,
        environment,
        allowedHosts,
        Duration.ofMinutes(10),
        2L << 30,
        new SharedGitClientState(new GitHostTokens(environment), retryPolicy),
        /* offlineClones= */ Optional.empty());
  }

  GitCloneCache withOfflineClones(Path folder) {
    return new GitCloneCache(
        store, environment, allowedHosts, timeout, maxBytes, sharedState, Optional.of(folder));
  }

  /// Opens the cached clone of `remote`, without any network access.
  public CachedGitClone open(GitRemote remote) {
    return new CachedGitClone(this, remote, /* isSubmodule= */ false);
  }

  private Map<String, String> createGitEnvironment() {
    Map<String, String> gitEnvironment = new HashMap<>(environment);
    // If the clone's `.git` is corrupt, git searches the parent folders for another repository.
    // Stop that search at the cache root.
    gitEnvironment.put("GIT_CEILING_DIRECTORIES", store.root().toAbsolutePath().toString());
    // Stop git from fetching missing objects automatically. Each automatic fetch could trigger
    // another one, without end.
    gitEnvironment.put("GIT_NO_LAZY_FETCH", "1");
    return gitEnvironment;
  }

  /// Returns a git runner for the cached clone of `remote`, creating an empty clone if necessary.
  /// Submodules get separate shallow clones, because they need no history.
  GitRunner runnerForClone(GitRemote remote, boolean isSubmodule, GitObjectFormat format) {
    String kind =
        (isSubmodule ? "shallow" : "history") + (format == GitObjectFormat.SHA1 ? "" : "-sha256");
    String cacheKey =
        Digest.ofUtf8(kind + " " + remote.fromUser() + " " + remote.canonicalUrl()).hash();
    return new GitRunner(
        offlineClones
            .map(folder -> folder.resolve(format.algorithm()))
            .or(() -> store.findFolder(CACHE_SECTION, cacheKey))
            .orElseGet(() -> initClone(cacheKey, format)),
        createGitEnvironment(),
        timeout,
        1L << 30,
        List.of("core.deltaBaseCacheLimit=16m", "core.bigFileThreshold=16m"),
        () -> false);
  }

  private Path initClone(String cacheKey, GitObjectFormat format) {
    try (ScratchFolder scratch = store.createScratchFolder(CACHE_SECTION)) {
      init(scratch.path(), "copy", format);
      return store.commitFolder(scratch.resolve("copy"), CACHE_SECTION, cacheKey);
    } catch (IOException e) {
      throw asCacheError(AsamanException.badFile(store.root(), "cannot be written", e));
    }
  }

  void init(Path parent, String name, GitObjectFormat format) {
    var _ =
        new GitRunner(parent, environment, timeout, 1 << 20)
            .run("init", "--quiet", "--template=", "--object-format=" + format.algorithm(), name);
  }

  /// Returns the error for a cached clone that cannot be read or written. It aborts the run,
  /// because it says nothing about the repository.
  static MachineSetupException asCacheError(AsamanException error) {
    return new MachineSetupException(
        withTerminalSummary(error, "failed to access a git clone in asaman's cache"));
  }

  /// Replaces the summary that the terminal shows for a file error. Its report text is unchanged.
  static AsamanException withTerminalSummary(AsamanException error, String summary) {
    return error.problem()
            instanceof Problem.BadFile(String path, Message message, Message reportMessage)
        ? new AsamanException(
            new Problem.BadFile(path, message.withSummary(summary), reportMessage),
            Objects.requireNonNullElse(error.getCause(), error))
        : error;
  }

  @Override
  public String toString() {
    return "repositories in " + store.root();
  }
}
