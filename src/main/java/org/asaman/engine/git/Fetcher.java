package org.asaman.engine.git;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.store.FileLocks;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// All that a [Clone] asks of its remote.
///
/// The address is never written into the copy. So no other git command can fetch on its own.
final class Fetcher {
  private static final String REMOTE = "asaman";
  private static final Duration LISTING_TIME = Duration.ofMinutes(1);
  private static final long LISTING_BYTES = 32 << 20;
  private static final int MOST_REDIRECTS = 3;

  /// A file lock keeps out other processes only.
  private static final Map<Path, ReentrantLock> LOCKS = new ConcurrentHashMap<>();

  private final GitCache cache;
  private final Remote remote;
  private final Path folder;
  private String address;
  private List<String> rewriting = List.of();

  Fetcher(GitCache cache, Remote remote, Path folder) {
    this.cache = cache;
    this.remote = remote;
    this.folder = folder;
    this.address = remote.address();
  }

  Refs refs() {
    try {
      return following(() -> Refs.read(listing(Map.of()), REMOTE));
    } catch (AsamanException e) {
      throw failure(e);
    }
  }

  /// Commits with their ancestors, without folders and files. The refs tell later fetches what is
  /// here.
  void history(Collection<String> ids) {
    fetch(
        ids.stream().map(id -> id + ":refs/fetched/" + id).toList(), "default", "--filter=tree:0");
  }

  /// One commit with its folders.
  void shallow(String commit) {
    fetch(List.of(commit), "noop", "--filter=blob:none", "--depth=1");
  }

  /// Blobs, or trees with the trees below them.
  void objects(Collection<String> ids) {
    fetch(ids, "noop", "--filter=blob:none");
  }

  private void fetch(Collection<String> wanted, String negotiation, String... options) {
    if (wanted.isEmpty()) {
      return;
    }
    List<String> settings = List.of("fetch.negotiationAlgorithm=" + negotiation);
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
    if (listing(Map.of()).text("ls-remote", "--get-url", REMOTE).matches("(file://|/).*")) {
      // By default, a repository on this machine would send every version of every file.
      command.add("--upload-pack=git -c uploadpack.allowFilter=true upload-pack");
    }
    command.add(REMOTE);
    alone(() -> {
      try {
        if (!tooLarge()) {
          var _ =
              following(() -> {
                git(cache.limit(), settings, Map.of()).stream(
                    String.join("\n", wanted) + "\n", _ -> {}, command.toArray(String[]::new));
                return wanted;
              });
        }
      } catch (AsamanException e) {
        if (!tooLarge()) {
          throw failure(e);
        }
      }
      if (tooLarge()) {
        throw remote.overLimit("needs more than " + cache.mostBytes() + " bytes");
      }
    });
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
      return packs.mapToLong(pack -> pack.toFile().length()).sum() > cache.mostBytes();
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be read", e, "delete it");
    }
  }

  /// Repeats a request at the address that the host forwards to.
  private <T> T following(Supplier<T> request) {
    for (int left = MOST_REDIRECTS; ; left--) {
      try {
        return request.get();
      } catch (AsamanException e) {
        Optional<String> server = Redirect.server(e);
        if (server.isEmpty() || left == 0) {
          throw e;
        }
        String target = Redirect.target(remote, server.get(), trace(), cache.hosts());
        // On the same server, keep the login, and keep git from rewriting the address twice.
        String login =
            listing(Map.of())
                .text("ls-remote", "--get-url", REMOTE)
                .replaceFirst("(://[^/]*/).*", "$1");
        address =
            target.startsWith(server.get())
                ? login + target.substring(server.get().length())
                : target;
        rewriting = List.of("url.%1$s.insteadOf=%1$s".formatted(server.get()));
      }
    }
  }

  /// Asks again, and returns the headers. Git shows a redirect's target nowhere else.
  private String trace() {
    Path work = cache.store().temporaryFolder("redirect");
    try {
      Path file = Files.createTempFile(work, "trace", "").toAbsolutePath();
      try {
        var _ =
            listing(Map.of("GIT_TRACE_CURL", file.toString(), "GIT_TRACE_CURL_NO_DATA", "1"))
                .text("ls-remote", "--heads", REMOTE);
      } catch (AsamanException _) {
        // It fails at the redirect again.
      }
      return Files.readString(file, ISO_8859_1);
    } catch (IOException e) {
      throw AsamanException.badFile(work, "cannot be written", e, "");
    } finally {
      cache.store().discard(work);
    }
  }

  private Git listing(Map<String, String> variables) {
    return git(Collections.min(List.of(LISTING_TIME, cache.limit())), List.of(), variables);
  }

  private Git git(Duration limit, List<String> more, Map<String, String> variables) {
    List<String> settings = new ArrayList<>(more);
    settings.addAll(rewriting);
    Stream.of("url=" + address, "promisor=true", "partialCloneFilter=blob:none")
        .forEach(setting -> settings.add("remote." + REMOTE + "." + setting));
    settings.addAll(
        List.of(
            "protocol.version=2",
            "http.followRedirects=false",
            "fetch.unpackLimit=1",
            "fetch.writeCommitGraph=false",
            "http.lowSpeedLimit=1",
            "http.lowSpeedTime=60"));
    if (!remote.fromUser()) {
      settings.add("credential.helper=");
    }
    Map<String, String> environment = new HashMap<>(cache.environment());
    environment.putAll(variables);
    // A small pack can hold a huge object.
    environment.put("GIT_ALLOC_LIMIT", "1g");
    return new Git(folder, environment, limit, LISTING_BYTES, settings, this::tooLarge);
  }

  private AsamanException failure(AsamanException e) {
    return e.problem() instanceof Problem.BadFile(String path, String what, String hint)
            && path.equals(folder.toString())
        ? new AsamanException(
            new Problem.BadFile(
                remote.toString(),
                what.contains("terminal prompts disabled")
                    ? "does not exist, or needs a login"
                    : what,
                hint),
            e)
        : e;
  }
}
