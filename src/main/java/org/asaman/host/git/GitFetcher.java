package org.asaman.host.git;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.concurrent.PerKeyMutex;
import org.asaman.host.files.PollingFileLocker;
import org.asaman.host.files.RecursiveDeleter;

/// Fetches git objects into a cached clone. Fetches into the same clone are serialized across
/// threads and processes.
final class GitFetcher implements AutoCloseable {
  /// The `--depth` of the first fetch into a clone. It is usually enough to reach the tag of a
  /// recent release.
  private static final int INITIAL_DEPTH = 50;

  /// The prefix of the local refs that point at fetched commits. Git uses these refs to avoid
  /// downloading the same commits again.
  private static final String FETCHED_REF_PREFIX = "refs/fetched/";

  private static final Pattern TEMPORARY_FILE_PATTERN =
      Pattern.compile("tmp_(pack|idx|rev)_.*|.*\\.lock");
  private static final Pattern PACK_FILE_PATTERN = Pattern.compile("pack-.*\\.(pack|promisor)");

  /// Serializes fetches between threads, because a file lock only excludes other processes.
  private static final PerKeyMutex<Path> THREAD_LOCKS = new PerKeyMutex<>();

  private final long maxBytes;
  private final GitRemote remote;
  private final GitRemoteClient client;
  private final GitRunner git;
  private final Path folder;
  private final GitObjectReader objects;

  /// True once the clone is known to have had its first fetch.
  private boolean hasRefs;

  GitFetcher(long maxBytes, GitRemote remote, GitRemoteClient client, GitRunner git) {
    this.maxBytes = maxBytes;
    this.remote = remote;
    this.client = client;
    this.git = git;
    this.folder = git.folder();
    this.objects = new GitObjectReader(git, "--batch-check");
  }

  Set<String> findMissing(Collection<String> ids) {
    Set<String> missingIds = new LinkedHashSet<>(ids);
    missingIds.removeIf(objects::has);
    return missingIds;
  }

  /// Fetches commits and their recent ancestors. Only the first fetch into a clone uses `--depth`.
  /// On a later fetch, that option would truncate the existing history.
  void fetchRecentHistory(Collection<String> ids) {
    withFetchLock(() -> {
      if (!hasRefs && git.run("for-each-ref", "--count=1").isEmpty()) {
        fetch(toRefspecs(ids), "noop", "--filter=blob:none", "--depth=" + INITIAL_DEPTH);
      } else {
        fetch(toRefspecs(findMissing(ids)), "default", "--filter=tree:0", "--update-shallow");
      }
      hasRefs = true;
    });
  }

  /// Fetches commits and all ancestors that the remote has, without trees or blobs.
  void fetchFullHistory(Collection<String> ids) {
    withFetchLock(() ->
        fetch(
            toRefspecs(ids),
            "default",
            "--filter=tree:0",
            isShallowClone() ? "--unshallow" : "--update-shallow"));
  }

  boolean isShallowClone() {
    return Files.exists(folder.resolve(".git/shallow"));
  }

  private static List<String> toRefspecs(Collection<String> ids) {
    return ids.stream().distinct().map(id -> id + ":" + FETCHED_REF_PREFIX + id).toList();
  }

  /// Fetches one commit and its trees, without ancestors or blobs.
  void fetchSingleCommit(String commit) {
    withFetchLock(() -> fetch(List.of(commit), "noop", "--filter=blob:none", "--depth=1"));
  }

  /// Fetches the given blobs and trees if they are missing. Trees come with their subtrees.
  void fetchObjects(Collection<String> ids) {
    boolean isContended = THREAD_LOCKS.forKey(folder).isLocked();
    Set<String> missingIds = findMissing(ids);
    if (!missingIds.isEmpty()) {
      // If another thread was fetching, it may have got these objects. In that case, check again
      // which are missing once the lock is held.
      boolean mayBeOutdated = isContended || THREAD_LOCKS.forKey(folder).isLocked();
      withFetchLock(
          () -> fetch(mayBeOutdated ? findMissing(ids) : missingIds, "noop", "--filter=blob:none"));
    }
  }

  /// Runs `git fetch`, unless `refspecs` is empty.
  ///
  /// @param negotiationAlgorithm `noop` to not tell the server which commits the clone already has
  private void fetch(Collection<String> refspecs, String negotiationAlgorithm, String... options) {
    if (refspecs.isEmpty()) {
      return;
    }
    List<String> command =
        new ArrayList<>(
            List.of(
                "fetch",
                "--quiet",
                "--no-tags",
                "--no-prune",
                "--no-write-fetch-head",
                "--no-auto-gc",
                "--stdin"));
    command.addAll(List.of(options));
    if (client.isLocal()) {
      // Enable `--filter` for a local repository. Git otherwise ignores the filter and copies every
      // version of every file.
      command.add("--upload-pack=git -c uploadpack.allowFilter=true upload-pack");
    }
    command.add(GitRemoteClient.REMOTE_NAME);
    List<String> config =
        List.of(
            "fetch.negotiationAlgorithm=" + negotiationAlgorithm,
            "fetch.unpackLimit=1",
            "fetch.writeCommitGraph=false");
    try {
      if (!isTooLarge()) {
        var _ =
            client.execute(
                new GitRunner(
                    folder, git.environment(), git.timeout(), 1 << 20, config, this::isTooLarge),
                String.join("\n", refspecs) + "\n",
                command.toArray(String[]::new));
      }
    } catch (AsamanException e) {
      requireFreeSpace();
      if (!isTooLarge()) {
        throw e;
      }
    }
    if (isTooLarge()) {
      throw remote.limitError("needs more than " + maxBytes + " bytes");
    }
  }

  /// Aborts the run if the clone's disk is full. Some of git's write errors do not give their
  /// cause.
  private void requireFreeSpace() {
    try {
      // `removeLeftovers` deletes a file with this extension.
      Files.write(folder.resolve("space.lock"), new byte[1 << 20]);
    } catch (IOException e) {
      throw GitCloneCache.asCacheError(AsamanException.badFile(folder, "cannot be written", e));
    }
  }

  private void withFetchLock(Runnable fetch) {
    ReentrantLock lock = THREAD_LOCKS.forKey(folder);
    lock.lock();
    try (FileChannel lockFile =
            FileChannel.open(
                folder.resolve("fetching"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock _ = PollingFileLocker.acquire(lockFile)) {
      removeLeftovers();
      try {
        fetch.run();
      } finally {
        removeLeftovers();
      }
    } catch (IOException e) {
      throw GitCloneCache.asCacheError(AsamanException.badFile(folder, "cannot be written", e));
    } catch (InterruptedException _) {
      throw ParallelTasks.cancelled("interrupted while another process fetches " + remote);
    } finally {
      lock.unlock();
    }
  }

  /// Deletes the lock files and incomplete packs that a killed git process leaves behind.
  private void removeLeftovers() throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(GitFetcher::isLeftover).toList()) {
        RecursiveDeleter.delete(file);
      }
    }
  }

  private static boolean isLeftover(Path file) {
    String name = String.valueOf(file.getFileName());
    return TEMPORARY_FILE_PATTERN.matcher(name).matches()
        || (PACK_FILE_PATTERN.matcher(name).matches()
            && !Files.exists(
                file.resolveSibling(name.substring(0, name.lastIndexOf('.')) + ".idx")));
  }

  @Override
  public void close() {
    objects.close();
  }

  private boolean isTooLarge() {
    try (Stream<Path> packs = Files.list(folder.resolve(".git/objects/pack"))) {
      return packs.mapToLong(pack -> pack.toFile().length()).sum() > maxBytes;
    } catch (IOException e) {
      throw GitCloneCache.asCacheError(
          AsamanException.badFile(folder, "cannot be read", e, Hint.of("delete it")));
    }
  }
}
