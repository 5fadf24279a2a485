package org.asaman.host.cache;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.snapshot.FileDigests;
import org.asaman.formats.snapshot.UnixFileStat;

/// Caches results that depend on files outside the cache, such as the hash of `libpython` or the
/// output of `uv --version`. A result stays valid while the files' size, timestamps and inode are
/// unchanged.
///
/// @param cacheStore empty to disable caching
public record FileDependentResultCache(Optional<DiskCacheStore> cacheStore) {
  /// The `stat` fields that are compared to detect a modified or replaced file. Size and mtime can
  /// be faked, but ctime, inode and device cannot.
  private static final String FINGERPRINT_ATTRIBUTES = "unix:size,lastModifiedTime,ctime,ino,dev";

  /// A program's output, and the files that the output depends on.
  ///
  /// @param inputFiles the files whose creation, modification or deletion invalidates the cached
  ///   output. If no files are given, the output is not cached
  public record ProgramOutput(String text, Optional<List<Path>> inputFiles) {}

  public static FileDependentResultCache disabled() {
    return new FileDependentResultCache(Optional.empty());
  }

  public static FileDependentResultCache backedBy(DiskCacheStore store) {
    return new FileDependentResultCache(Optional.of(store));
  }

  public Digest digest(Path file) throws IOException {
    if (cacheStore.isEmpty()) {
      return FileDigests.of(file);
    }
    Optional<Digest> key = fingerprint(file);
    Optional<Digest> cachedDigest = key.flatMap(cacheStore.get()::findDigest);
    if (cachedDigest.isPresent()) {
      return cachedDigest.get();
    }
    Digest digest = FileDigests.of(file);
    key.ifPresent(fingerprint -> cacheStore.get().putValue(fingerprint, digest));
    return digest;
  }

  /// Copies a regular file into `store`, and returns its digest. If the file is known to be
  /// unchanged and is already stored, it is not read.
  public static Digest put(Path file, DiskCacheStore store) {
    try {
      Optional<Digest> key = Files.isSymbolicLink(file) ? Optional.empty() : fingerprint(file);
      return key.flatMap(store::findDigest).filter(store::has).orElseGet(() -> store.putFile(file));
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// Runs a program and caches its output. Later calls return the cached output until one of the
  /// program's input files changes.
  ///
  /// @param cacheKey a unique description of the output, such as `version of /usr/bin/uv`
  public String getOrRun(String cacheKey, Supplier<ProgramOutput> program) {
    if (cacheStore.isEmpty()) {
      return program.get().text();
    }
    Digest key = Digest.ofUtf8("answer 1\n" + cacheKey);
    // The cached value is "FINGERPRINT\0INPUT_PATHS\0OUTPUT". Reuse the output if the input files
    // still have the same fingerprint.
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

  /// Returns a hash of the files' `stat` metadata, for detecting changes. Returns empty if the
  /// metadata is unreliable, for example because a file was modified just now.
  private static Optional<String> fingerprintAll(List<Path> files) {
    List<Optional<Digest>> fingerprints =
        files.stream().map(FileDependentResultCache::fingerprintAllowingMissing).toList();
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

  /// Returns a hash of the file's path and `stat` metadata, for detecting changes.
  ///
  /// Returns empty if the file system has no ctime. Also returns empty for a file modified in the
  /// last two seconds, because a further change might get the same timestamp.
  public static Optional<Digest> fingerprint(Path file) throws IOException {
    if (!file.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return Optional.empty();
    }
    Map<String, Object> attributes =
        new TreeMap<>(Files.readAttributes(file, FINGERPRINT_ATTRIBUTES));
    return attributes.get("ctime") instanceof FileTime ctime
            && ctime.toInstant().plus(UnixFileStat.TIMESTAMP_GRANULARITY).isBefore(Instant.now())
        ? Optional.of(Digest.ofUtf8("host file 2\n" + file.toAbsolutePath() + "\n" + attributes))
        : Optional.empty();
  }
}
