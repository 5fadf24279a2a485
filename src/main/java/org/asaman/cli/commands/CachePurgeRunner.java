package org.asaman.cli.commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.asaman.cli.terminal.Console;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.host.cache.CacheCleaner.Size;
import org.asaman.host.cache.CachePurger;
import org.asaman.host.cache.DiskCacheStore;

/// Runs `asaman cache clean` or `asaman cache prune`. Like uv, it waits until no other command uses
/// the cache, and reports on standard error.
record CachePurgeRunner(Console console, Path root, CachePurger.Scope scope, boolean force) {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  void run() throws IOException, InterruptedException {
    // Opening an empty directory would turn it into a cache.
    if (Files.notExists(root)
        || (Files.isDirectory(root) && DirectoryLister.globUntracked(root, "*").isEmpty())) {
      console.status("no cache found at " + root);
      return;
    }
    if (tryPurge()) {
      return;
    }
    console.note(
        Message.of(
            "the cache is in use, so waiting for other asaman commands to finish",
            Hint.of("to remove its entries anyway, pass `--force`")));
    Instant deadline = Instant.now().plus(TIMEOUT);
    do {
      if (Instant.now().isAfter(deadline)) {
        throw AsamanException.badFile(
            root,
            "the cache is still in use after " + TIMEOUT.toMinutes() + " minutes",
            Hint.of("stop the other asaman commands, or pass `--force`"));
      }
      // Wait with the cache closed, so that other commands do not see it as in use. The delay is
      // random, so that two waiting `asaman cache` commands do not keep retrying at the same
      // moment.
      Thread.sleep(ThreadLocalRandom.current().nextLong(200, 800));
    } while (!tryPurge());
  }

  /// Purges the cache and prints the result. Returns false instead if the cache is in use.
  private boolean tryPurge() throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(root)) {
      Optional<Size> removed =
          force
              ? Optional.of(store.purger().purgeByForce(scope))
              : store.purger().purgeUnlessInUse(scope);
      if (removed.isPresent()) {
        printResult(removed.get(), store);
      }
      return removed.isPresent();
    }
  }

  private void printResult(Size removed, DiskCacheStore store) throws IOException {
    boolean isClean = scope == CachePurger.Scope.ALL;
    console.status((isClean ? "cleared" : "pruned") + " the cache at " + store.root());
    console.status(
        removed.count() == 0
            ? (isClean ? "no cache entries found" : "no unused entries found")
            : "removed " + describe(removed, "file"));
    Size backups = store.cleaner().measureBackups();
    if (isClean && backups.count() > 0) {
      console.note(
          Message.of(
                  "kept "
                      + describe(backups, "wheel")
                      + " that `asaman sync` removed from your projects")
              .withCause("these may be the only copies")
              .withHints(
                  Hint.command(
                      "to delete them too, run",
                      "asaman",
                      "cache",
                      "--unused",
                      "0",
                      "--cache-dir",
                      root)));
    }
  }

  private static String describe(Size size, String noun) {
    return ProblemFormatter.pluralize(size.count(), noun)
        + " ("
        + CacheCommand.formatSize(size.bytes())
        + ")";
  }
}
