package org.asaman.engine.host.cache;

import org.asaman.engine.host.files.FileStatus;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// Files that are no part of the store, such as an interpreter's library: their digests, and what
/// programs answered that depend on them.
///
/// @param memory where both are kept for as long as the files stay as they are, by what the system
///   says of them; without it every file is read, and every program asked, each time
public record HostFileCache(Optional<CacheStore> memory) {
  /// What tells that a file is another one; no program can set the last three.
  private static final String FACTS = "unix:size,lastModifiedTime,ctime,ino,dev";

  /// What a program answered.
  ///
  /// @param files that decide it, whether they are there or not; empty if others may too
  public record Answer(String text, Optional<List<Path>> files) {}

  public static HostFileCache read() {
    return new HostFileCache(Optional.empty());
  }

  public static HostFileCache remembered(CacheStore store) {
    return new HostFileCache(Optional.of(store));
  }

  public Digest digest(Path file) throws IOException {
    if (memory.isEmpty()) {
      return Digest.ofFile(file);
    }
    Optional<Digest> key = identity(file);
    Optional<Digest> known = key.flatMap(memory.get()::cachedDigest);
    if (known.isPresent()) {
      return known.get();
    }
    Digest digest = Digest.ofFile(file);
    key.ifPresent(identity -> memory.get().cache(identity, digest));
    return digest;
  }

  /// Stores a copy of a regular file. If [#digest] knows the file and the store has it, it is not
  /// read.
  public static Digest put(Path file, CacheStore store) {
    try {
      Optional<Digest> key = Files.isSymbolicLink(file) ? Optional.empty() : identity(file);
      return key.flatMap(store::cachedDigest)
          .filter(store::has)
          .orElseGet(() -> store.putFile(file));
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// What a program answers to a question; it need not be asked where that is known.
  ///
  /// An answer is kept in three parts, each ended by a NUL but the last: the state of the files
  /// that decide it, their names, the answer.
  public String answer(String question, Supplier<Answer> program) {
    if (memory.isEmpty()) {
      return program.get().text();
    }
    Digest key = Digest.ofUtf8("answer 1\n" + question);
    String[] known = memory.get().cachedText(key).orElse("").split("\0", 3);
    if (known.length == 3
        && state(known[1].lines().map(Path::of).toList()).filter(known[0]::equals).isPresent()) {
      return known[2];
    }
    Answer answer = program.get();
    List<Path> files = answer.files().orElse(List.of());
    state(files)
        .ifPresent(state -> {
          String names = files.stream().map(Path::toString).collect(Collectors.joining("\n"));
          memory.get().cache(key, String.join("\0", state, names, answer.text()));
        });
    return answer.text();
  }

  /// What tells whether any of the files changed; empty where that cannot be told.
  private static Optional<String> state(List<Path> files) {
    List<Optional<Digest>> states = files.stream().map(HostFileCache::state).toList();
    return states.isEmpty() || states.contains(Optional.<Digest>empty())
        ? Optional.empty()
        : Optional.of(Digest.ofUtf8(states.toString()).hash());
  }

  private static Optional<Digest> state(Path file) {
    try {
      return identity(file);
    } catch (NoSuchFileException _) {
      return Optional.of(Digest.ofUtf8("not there"));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Changes when a file or anything below a folder does. No file is read. Empty where a change
  /// could go unnoticed.
  public static Optional<Digest> stateOfTree(Path top) {
    if (!Files.exists(top)) {
      return Optional.of(Digest.ofUtf8(Files.isSymbolicLink(top) ? "broken link" : "not there"));
    }
    MessageDigest state = Digest.sha256();
    Instant recently = Instant.now().minus(FileStatus.TICK);
    try (Stream<Path> files = Files.walk(top.toRealPath())) {
      for (Path file : files.toList()) {
        Instant changed = ((FileTime) Files.getAttribute(file, "unix:ctime")).toInstant();
        if (changed.getNano() == 0 && changed.isAfter(recently)) {
          return Optional.empty(); // this file system counts whole seconds
        }
        state.update(
            (file + "\0" + changed.getEpochSecond() + "." + changed.getNano()).getBytes(UTF_8));
      }
      return Optional.of(Digest.of(state, 0));
    } catch (IOException | UncheckedIOException | UnsupportedOperationException _) {
      return Optional.empty();
    }
  }

  /// By what a file is known again without reading it; empty where that cannot be told yet.
  public static Optional<Digest> identity(Path file) throws IOException {
    if (!file.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return Optional.empty();
    }
    Map<String, Object> facts = new TreeMap<>(Files.readAttributes(file, FACTS));
    return facts.get("ctime") instanceof FileTime changed
            && changed.toInstant().plus(FileStatus.TICK).isBefore(Instant.now())
        ? Optional.of(Digest.ofUtf8("host file 2\n" + file.toAbsolutePath() + "\n" + facts))
        : Optional.empty();
  }
}
