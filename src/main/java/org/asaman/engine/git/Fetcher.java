package org.asaman.engine.git;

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
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.asaman.engine.store.FileLocks;
import org.asaman.formats.problem.AsamanException;

/// Brings objects into one copy, one fetch at a time.
final class Fetcher {
  /// How many generations of commits the first fetch brings. The tag of a recent release is usually
  /// this near to the tip of its branch.
  private static final int RECENT = 50;

  /// A file lock keeps out other processes only.
  private static final Map<Path, ReentrantLock> LOCKS = new ConcurrentHashMap<>();

  private final long mostBytes;
  private final Remote remote;
  private final Origin origin;
  private final Git git;
  private final Path folder;

  Fetcher(long mostBytes, Remote remote, Origin origin, Git git) {
    this.mostBytes = mostBytes;
    this.remote = remote;
    this.origin = origin;
    this.git = git;
    this.folder = git.folder();
  }

  Set<String> missing(Collection<String> ids) {
    Set<String> missing = new LinkedHashSet<>();
    git.lines(
        String.join("\n", ids) + "\n",
        line -> {
          if (line.endsWith(" missing")) {
            missing.add(line.substring(0, line.indexOf(' ')));
          }
        },
        "cat-file",
        "--batch-check",
        "--buffer");
    return missing;
  }

  /// Commits with some of their ancestors. Only a copy's first fetch limits the depth, so a history
  /// that was whole once stays whole.
  void recent(Collection<String> ids) {
    alone(() -> {
      if (git.text("for-each-ref", "--count=1").isEmpty()) {
        fetch(kept(ids), "noop", "--filter=blob:none", "--depth=" + RECENT);
      } else {
        fetch(kept(missing(ids)), "default", "--filter=tree:0", "--update-shallow");
      }
    });
  }

  /// Commits with all ancestors that the remote has, without folders and files.
  void history(Collection<String> ids) {
    alone(() ->
        fetch(
            kept(ids),
            "default",
            "--filter=tree:0",
            Files.exists(folder.resolve(".git/shallow")) ? "--unshallow" : "--update-shallow"));
  }

  /// The refs tell later fetches what is here.
  private static List<String> kept(Collection<String> ids) {
    return ids.stream().distinct().map(id -> id + ":refs/fetched/" + id).toList();
  }

  /// One commit with its folders.
  void shallow(String commit) {
    alone(() -> fetch(List.of(commit), "noop", "--filter=blob:none", "--depth=1"));
  }

  /// Blobs, or trees with the trees below them.
  void objects(Collection<String> ids) {
    if (!missing(ids).isEmpty()) {
      // Another thread may bring them while this one waits.
      alone(() -> fetch(missing(ids), "noop", "--filter=blob:none"));
    }
  }

  private void fetch(Collection<String> wanted, String negotiation, String... options) {
    if (wanted.isEmpty()) {
      return;
    }
    List<String> settings =
        List.of(
            "fetch.negotiationAlgorithm=" + negotiation,
            "fetch.unpackLimit=1",
            "fetch.writeCommitGraph=false");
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
    if (origin.isLocal()) {
      // By default, a repository on this machine would send every version of every file.
      command.add("--upload-pack=git -c uploadpack.allowFilter=true upload-pack");
    }
    command.add(Origin.NAME);
    try {
      if (!tooLarge()) {
        var _ =
            origin.ask(
                new Git(folder, git.environment(), git.limit(), 1 << 20, settings, this::tooLarge),
                String.join("\n", wanted) + "\n",
                command.toArray(String[]::new));
      }
    } catch (AsamanException e) {
      if (!tooLarge()) {
        throw e;
      }
    }
    if (tooLarge()) {
      throw remote.overLimit("needs more than " + mostBytes + " bytes");
    }
  }

  private void alone(Runnable fetch) {
    ReentrantLock lock = LOCKS.computeIfAbsent(folder, _ -> new ReentrantLock());
    lock.lock();
    try (FileChannel file =
            FileChannel.open(
                folder.resolve("fetching"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock _ = FileLocks.await(file)) {
      removeLeftovers();
      try {
        fetch.run();
      } finally {
        removeLeftovers();
      }
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be written", e, "");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted while another process fetches " + remote);
    } finally {
      lock.unlock();
    }
  }

  /// A git that was killed leaves its locks and half a pack.
  private void removeLeftovers() throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file :
          files
              .filter(path ->
                  String.valueOf(path.getFileName()).matches("tmp_(pack|idx|rev)_.*|.*\\.lock"))
              .toList()) {
        Files.deleteIfExists(file);
      }
    }
  }

  private boolean tooLarge() {
    try (Stream<Path> packs = Files.list(folder.resolve(".git/objects/pack"))) {
      return packs.mapToLong(pack -> pack.toFile().length()).sum() > mostBytes;
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be read", e, "delete it");
    }
  }
}
