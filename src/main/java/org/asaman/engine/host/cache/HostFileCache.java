package org.asaman.engine.host.cache;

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
import org.asaman.engine.host.files.FileStatus;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// Caches the digests of host files, such as a Python interpreter's library, and the output of
/// programs that depend on such files. An entry is valid while the files' `stat` metadata is
/// unchanged.
///
/// @param cacheStore empty to disable caching, so that every call reads the file or runs the
///   program
public record HostFileCache(Optional<CacheStore> cacheStore) {
  /// The attributes that reveal a modified or replaced file. Programs cannot set ctime, inode or
  /// device.
  private static final String FINGERPRINT_ATTRIBUTES = "unix:size,lastModifiedTime,ctime,ino,dev";

  /// A program's output, and the files that determine it.
  ///
  /// @param inputFiles may include files that do not exist; empty if the full list is unknown,
  ///   which prevents caching
  public record ProgramOutput(String text, Optional<List<Path>> inputFiles) {}

  public static HostFileCache disabled() {
    return new HostFileCache(Optional.empty());
  }

  public static HostFileCache backedBy(CacheStore store) {
    return new HostFileCache(Optional.of(store));
  }

  public Digest digest(Path file) throws IOException {
    if (cacheStore.isEmpty()) {
      return Digest.ofFile(file);
    }
    Optional<Digest> key = fingerprint(file);
    Optional<Digest> cachedDigest = key.flatMap(cacheStore.get()::findDigest);
    if (cachedDigest.isPresent()) {
      return cachedDigest.get();
    }
    Digest digest = Digest.ofFile(file);
    key.ifPresent(fingerprint -> cacheStore.get().putValue(fingerprint, digest));
    return digest;
  }

  /// Stores a copy of a regular file. Skips reading the file if both its digest and its content are
  /// already cached.
  public static Digest put(Path file, CacheStore store) {
    try {
      Optional<Digest> key = Files.isSymbolicLink(file) ? Optional.empty() : fingerprint(file);
      return key.flatMap(store::findDigest).filter(store::has).orElseGet(() -> store.putFile(file));
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// Returns the cached output for `query` if its input files are unchanged, and otherwise runs the
  /// program.
  ///
  /// A cache entry has three NUL-separated fields: the fingerprint of the input files, their paths,
  /// and the output.
  public String getOrRun(String query, Supplier<ProgramOutput> program) {
    if (cacheStore.isEmpty()) {
      return program.get().text();
    }
    Digest key = Digest.ofUtf8("answer 1\n" + query);
    String[] fields = cacheStore.get().findText(key).orElse("").split("\0", 3);
    if (fields.length == 3
        && fingerprintAll(fields[1].lines().map(Path::of).toList())
            .filter(fields[0]::equals)
            .isPresent()) {
      return fields[2];
    }
    ProgramOutput output = program.get();
    List<Path> files = output.inputFiles().orElse(List.of());
    fingerprintAll(files)
        .ifPresent(fingerprint -> {
          String paths = files.stream().map(Path::toString).collect(Collectors.joining("\n"));
          cacheStore.get().putValue(key, String.join("\0", fingerprint, paths, output.text()));
        });
    return output.text();
  }

  /// Returns a hash that changes when any of the files changes, or empty if a change could go
  /// unnoticed.
  private static Optional<String> fingerprintAll(List<Path> files) {
    List<Optional<Digest>> fingerprints =
        files.stream().map(HostFileCache::fingerprintAllowingMissing).toList();
    return fingerprints.isEmpty() || fingerprints.contains(Optional.<Digest>empty())
        ? Optional.empty()
        : Optional.of(Digest.ofUtf8(fingerprints.toString()).hash());
  }

  private static Optional<Digest> fingerprintAllowingMissing(Path file) {
    try {
      return fingerprint(file);
    } catch (NoSuchFileException _) {
      return Optional.of(Digest.ofUtf8("not there"));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Returns a digest that changes when `root` or anything below it changes, or empty if a change
  /// could go unnoticed. Reads only metadata.
  public static Optional<Digest> fingerprintTree(Path root) {
    if (!Files.exists(root)) {
      return Optional.of(Digest.ofUtf8(Files.isSymbolicLink(root) ? "broken link" : "not there"));
    }
    MessageDigest hasher = Digest.newSha256();
    Instant recentCutoff = Instant.now().minus(FileStatus.TIMESTAMP_GRANULARITY);
    try (Stream<Path> files = Files.walk(root.toRealPath())) {
      for (Path file : files.toList()) {
        Instant ctime = ((FileTime) Files.getAttribute(file, "unix:ctime")).toInstant();
        if (ctime.getNano() == 0 && ctime.isAfter(recentCutoff)) {
          // With whole-second timestamps, another change could get the same ctime.
          return Optional.empty();
        }
        hasher.update(
            (file + "\0" + ctime.getEpochSecond() + "." + ctime.getNano()).getBytes(UTF_8));
      }
      return Optional.of(Digest.of(hasher, 0));
    } catch (IOException | UncheckedIOException | UnsupportedOperationException _) {
      return Optional.empty();
    }
  }

  /// Returns a digest of the file's path and `stat` metadata. Returns empty if the file system has
  /// no ctime, or if the file changed so recently that another change could get the same timestamp.
  public static Optional<Digest> fingerprint(Path file) throws IOException {
    if (!file.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return Optional.empty();
    }
    Map<String, Object> attributes =
        new TreeMap<>(Files.readAttributes(file, FINGERPRINT_ATTRIBUTES));
    return attributes.get("ctime") instanceof FileTime ctime
            && ctime.toInstant().plus(FileStatus.TIMESTAMP_GRANULARITY).isBefore(Instant.now())
        ? Optional.of(Digest.ofUtf8("host file 2\n" + file.toAbsolutePath() + "\n" + attributes))
        : Optional.empty();
  }
}
