package org.asaman.engine.source.git;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.concurrent.KeyedLocks;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.host.files.RecursiveDeleter;
import org.asaman.engine.host.files.FileLocks;
import org.asaman.formats.problem.AsamanException;

/// Brings objects into one copy, one fetch at a time.
final class GitFetcher {
  /// How many generations of commits the first fetch brings. The tag of a recent release is usually
  /// this near to the tip of its branch.
  private static final int RECENT = 50;

  /// These refs tell later fetches what is here.
  private static final String KEPT = "refs/fetched/";

  /// A file lock keeps out other processes only.
  private static final KeyedLocks<Path> LOCKS = new KeyedLocks<>();

  private final long mostBytes;
  private final GitRemote remote;
  private final GitRemoteClient origin;
  private final GitRunner git;
  private final Path folder;

  GitFetcher(long mostBytes, GitRemote remote, GitRemoteClient origin, GitRunner git) {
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
        fetchAll(ids, RECENT);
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

  private static List<String> kept(Collection<String> ids) {
    return ids.stream().distinct().map(id -> id + ":" + KEPT + id).toList();
  }

  /// One commit with its folders.
  void shallow(String commit) {
    alone(() -> fetch(List.of(commit), "noop", "--filter=blob:none", "--depth=1"));
  }

  /// Blobs, or trees with the trees below them.
  void objects(Collection<String> ids) {
    if (!missing(ids).isEmpty()) {
      // Another thread may bring them while this one waits.
      alone(() -> fetchAll(missing(ids), 0));
    }
  }

  /// Fetches without telling the server what is here. That takes one request in an open session.
  ///
  /// @param depth 0 for blobs and trees; otherwise the copy has no commits yet
  private void fetchAll(Collection<String> ids, int depth) {
    if (!ids.isEmpty()) {
      ask(ready ->
          origin
              .session(ready)
              .flatMap(session -> receive(session, ready, ids, depth))
              .orElseGet(() ->
                  depth == 0
                      ? command(ready, ids, "noop", "--filter=blob:none")
                      : command(
                          ready, kept(ids), "noop", "--filter=blob:none", "--depth=" + depth)));
    }
  }

  private Optional<ChildProcess.Ended> receive(
      GitHttpSession session, GitRunner ready, Collection<String> ids, int depth) {
    String name = ".git/objects/pack/pack-" + UUID.randomUUID();
    Path pack = folder.resolve(name + ".pack");
    try {
      Optional<ChildProcess.Ended> answer;
      try (OutputStream content = Files.newOutputStream(pack)) {
        answer = session.fetch(ids, depth, content, mostBytes, git.limit());
      }
      if (answer.isEmpty() || answer.get().exitCode() != 0) {
        return answer;
      }
      // The mark of a pack whose commits and folders may lack what they name.
      Files.createFile(folder.resolve(name + ".promisor"));
      String index = ".git/objects/pack/tmp_idx_new";
      ChildProcess.Ended indexed =
          ready
              .with(List.of("pack.writeReverseIndex=false"), ready.environment())
              .attempt(remote, "", "index-pack", "-o", index, name + ".pack");
      if (indexed.exitCode() != 0) {
        return Optional.of(indexed);
      }
      Files.move(folder.resolve(index), folder.resolve(name + ".idx"));
      return Optional.of(depth == 0 ? indexed : keep(ready, ids, answer.get().output()));
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be written", e, "");
    }
  }

  /// Notes where the history is cut, and keeps the commits if they are whole up to there.
  private ChildProcess.Ended keep(GitRunner ready, Collection<String> ids, String answer)
      throws IOException {
    List<String> cut =
        answer
            .lines()
            .filter(line -> line.matches("shallow " + GitObjectFormat.ID))
            .map(line -> line.substring("shallow ".length()) + "\n")
            .toList();
    if (!cut.isEmpty()) {
      Path list = Files.writeString(folder.resolve(".git/shallow.lock"), String.join("", cut));
      Files.move(list, list.resolveSibling("shallow"), StandardCopyOption.ATOMIC_MOVE);
    }
    String refs =
        ids.stream()
            .distinct()
            .map(id -> "update " + KEPT + id + " " + id + "\n")
            .collect(Collectors.joining());
    ChildProcess.Ended walked =
        ready.attempt(
            remote,
            String.join("\n", ids) + "\n",
            "log",
            "--stdin",
            "--no-show-signature",
            "--format=");
    return walked.exitCode() == 0 ? ready.attempt(remote, refs, "update-ref", "--stdin") : walked;
  }

  private void fetch(Collection<String> wanted, String negotiation, String... options) {
    if (!wanted.isEmpty()) {
      ask(ready -> command(ready, wanted, negotiation, options));
    }
  }

  private ChildProcess.Ended command(
      GitRunner ready, Collection<String> wanted, String negotiation, String... options) {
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
    command.add(GitRemoteClient.NAME);
    return ready
        .with(settings, ready.environment())
        .attempt(remote, String.join("\n", wanted) + "\n", command.toArray(String[]::new));
  }

  private void ask(Function<GitRunner, ChildProcess.Ended> request) {
    try {
      if (!tooLarge()) {
        var _ =
            origin.ask(
                new GitRunner(folder, git.environment(), git.limit(), 1 << 20, List.of(), this::tooLarge),
                request);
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
    ReentrantLock lock = LOCKS.of(folder);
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
      throw ParallelTasks.cancelled("interrupted while another process fetches " + remote);
    } finally {
      lock.unlock();
    }
  }

  /// A git that was killed leaves its locks and half a pack.
  private void removeLeftovers() throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(GitFetcher::isLeftover).toList()) {
        RecursiveDeleter.of(file);
      }
    }
  }

  private static boolean isLeftover(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.matches("tmp_(pack|idx|rev)_.*|.*\\.lock")
        || (name.matches("pack-.*\\.(pack|promisor)")
            && !Files.exists(file.resolveSibling(name.replaceFirst("\\w+$", "idx"))));
  }

  private boolean tooLarge() {
    try (Stream<Path> packs = Files.list(folder.resolve(".git/objects/pack"))) {
      return packs.mapToLong(pack -> pack.toFile().length()).sum() > mostBytes;
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be read", e, "delete it");
    }
  }
}
