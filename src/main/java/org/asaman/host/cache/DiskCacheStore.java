package org.asaman.host.cache;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.FileDigests;
import org.asaman.formats.snapshot.UnixFileStat;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.concurrent.PerKeyMutex;
import org.asaman.host.files.AtomicFile;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.files.WindowsFileOperationRetrier;

/// The on-disk cache: content-addressed storage and an action cache in one folder.
///
/// The layout follows Bazel's disk cache: `cas/ab/abcd…` holds blobs by their SHA-256, and
/// `ac/ab/abcd…` holds small values by the SHA-256 of their key. Every file is written to a
/// temporary path and then renamed, so processes can share the cache without seeing partial files.
/// Blobs are verified against their digest when read.
///
/// A run's temporary folders are in `tmp/`. They are deleted when the run ends, or by the next run
/// if it was killed.
public final class DiskCacheStore implements AutoCloseable {
  /// Files up to this size are hashed in memory before being written to the cache. Most turn out to
  /// be cached already, and then nothing is written.
  private static final int MAX_BUFFERED_FILE_BYTES = 1 << 20;

  static final String BACKUP_FOLDER = "saved";

  private static final int SHA256_BYTES = 32;

  private final Path root;
  private final Optional<Path> unsafeAncestor;
  private final PerRunTempDirectory tempDirectory;
  private final CacheUsageTracker usageTracker;
  private final FailedBuildCache failedBuilds;
  private final PerKeyMutex<ProjectName> fetchLocks = new PerKeyMutex<>();

  private final UnpackedArchives unpackedArchives;
  final Supplier<String> ownCode = new Lazy<>(() -> FactCache.identifyOwnCode(this));
  private volatile boolean offline;

  private DiskCacheStore(ValidatedCacheDirectory directory, PerRunTempDirectory tempDirectory) {
    this.root = directory.root();
    this.unsafeAncestor = directory.unsafeAncestor();
    this.tempDirectory = tempDirectory;
    this.usageTracker = new CacheUsageTracker(root.resolve("lock"));
    this.failedBuilds = new FailedBuildCache(root, tempDirectory);
    this.unpackedArchives = new UnpackedArchives(this, tempDirectory);
  }

  /// Opens the cache at `root`, creating it if the folder is missing or empty.
  public static DiskCacheStore open(Path root) {
    try {
      ValidatedCacheDirectory directory =
          ValidatedCacheDirectory.open(root.toAbsolutePath().normalize());
      DiskCacheStore store =
          new DiskCacheStore(directory, PerRunTempDirectory.open(directory.root().resolve("tmp")));
      FileAccessTracker.exclude(directory.root());
      // Acquire and release the cache lock, to wait for any eviction in progress. Later evictions
      // are safe, because they keep the entries that running processes use.
      store.usageTracker.runLocked(() -> {});
      return store;
    } catch (IOException e) {
      throw AsamanException.badFile(
          root, "this directory cannot be used as the cache", e, ioErrorHints());
    }
  }

  /// Runs `fetch` while holding a per-project mutex, so that concurrent threads do not download the
  /// same file twice, even through different index clients.
  public <T> T withFetchLock(ProjectName project, Supplier<T> fetch) {
    return ParallelTasks.withLock(fetchLocks.forKey(project), fetch);
  }

  public Path root() {
    return root;
  }

  public FactCache facts() {
    return new FactCache(Optional.of(this));
  }

  public UnpackedArchives unpackedArchives() {
    return unpackedArchives;
  }

  /// Returns the SHA-256 of a file if it is a blob of this cache, without reading it.
  public Optional<String> identify(Path file) {
    return Optional.of(String.valueOf(file.getFileName()))
        .filter(_ -> file.startsWith(root.resolve("cas")));
  }

  public FailedBuildCache failedBuilds() {
    return failedBuilds;
  }

  /// Returns a parent folder whose permissions let other users replace the cache directory, if
  /// there is one. This is checked only when the cache is first created.
  public Optional<Path> unsafeAncestor() {
    return unsafeAncestor;
  }

  /// Creates an empty temporary folder inside the cache directory. It is deleted by
  /// [#deleteTempFolder], or at the latest by [#close].
  public Path createTempFolder(String prefix) {
    try {
      return tempDirectory.createFolder(prefix);
    } catch (IOException e) {
      throw ioError(e);
    }
  }

  /// Like [#createTempFolder], but for use with try-with-resources.
  public ScratchFolder createScratchFolder(String prefix) {
    return new ScratchFolder(this, createTempFolder(prefix));
  }

  public void deleteTempFolder(Path temporaryFolder) {
    tempDirectory.delete(temporaryFolder);
  }

  /// Deletes a large temporary folder on a background thread. [#close] waits for the deletion.
  public void deleteTempFolderAsync(Path temporaryFolder) {
    tempDirectory.deleteAsync(temporaryFolder);
  }

  /// Waits until all deletions started by [#deleteTempFolderAsync] have finished.
  public void awaitAsyncDeletions() {
    tempDirectory.awaitDeletions();
  }

  public Digest put(byte[] content) {
    Digest digest = Digest.of(content);
    put(new ByteArrayInputStream(content), digest);
    return digest;
  }

  /// Stores content that this run has already hashed.
  public void put(InputStream content, Digest digest) {
    if (!has(digest)) {
      Path tempFile = tempDirectory.newFilePath();
      try {
        long _ = Files.copy(content, tempFile);
        commitBlob(tempFile, digest);
      } catch (IOException e) {
        tempDirectory.delete(tempFile);
        throw ioError(e);
      }
    }
  }

  public Digest putText(String text) {
    return put(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Reads the stream to its end, and stores its content as a blob.
  public Digest put(InputStream content) {
    return write(content::transferTo);
  }

  /// Stores the output of `writer` as a blob.
  public Digest write(AtomicFile.ContentWriter writer) {
    Path tempFile = tempDirectory.newFilePath();
    try {
      MessageDigest sha256 = Digest.newSha256();
      try (OutputStream out = new DigestOutputStream(Files.newOutputStream(tempFile), sha256)) {
        writer.writeTo(out);
      }
      Digest digest = Digest.of(sha256, Files.size(tempFile));
      if (!has(digest)) {
        commitBlob(tempFile, digest);
      }
      return digest;
    } catch (IOException e) {
      throw ioError(e);
    } finally {
      tempDirectory.delete(tempFile);
    }
  }

  /// Moves a temporary file into the cache as the blob `digest`, unless that blob already exists.
  /// The content is not hashed again, so pass only files that no other process could have modified.
  public void moveIn(Path file, Digest digest) {
    try {
      if (!has(digest)) {
        commitBlob(file, digest);
      }
    } catch (IOException e) {
      throw ioError(e);
    }
  }

  private void commitBlob(Path tempFile, Digest digest) throws IOException {
    FilePermissions.makeReadOnly(tempFile, /* executable= */ false);
    try {
      move(tempFile, entryPath("cas", digest));
      FileDigests.remember(entryPath("cas", digest), digest);
    } catch (FileSystemException e) {
      // On Windows the move fails if another thread or process stored the blob first and has it
      // open.
      if (!has(digest)) {
        throw e;
      }
    }
  }

  /// Stores a copy of a regular file. Throws for any other file type, including a symlink.
  public Digest putFile(Path file) {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)
        && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      throw AsamanException.badFile(
          file,
          "the path is not a regular file",
          Hint.of("use a file instead of a directory, symlink or device"));
    }
    try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      byte[] prefix = in.readNBytes(MAX_BUFFERED_FILE_BYTES + 1);
      return prefix.length <= MAX_BUFFERED_FILE_BYTES
          ? put(prefix)
          : put(new SequenceInputStream(new ByteArrayInputStream(prefix), in));
    } catch (IOException e) {
      throw ioError(e);
    }
  }

  /// Copies a user's file to `saved/<sha256>` in the cache, and returns the path of this backup.
  ///
  /// Always makes a fresh copy. An existing backup could be corrupt, or could be a hard link that
  /// changes along with the user's file.
  public Path backUp(Path file) {
    Path tempFile = tempDirectory.newFilePath();
    try {
      Files.copy(file, tempFile);
      Path copy = root.resolve(BACKUP_FOLDER, Digest.ofFile(tempFile).hash());
      move(tempFile, copy);
      return copy;
    } catch (IOException e) {
      throw AsamanException.badFile(
          file, "failed to back up the file to the cache", e, ioErrorHints());
    } finally {
      tempDirectory.delete(tempFile);
    }
  }

  /// Verifies a blob and creates a world-readable file with its content at `target`.
  ///
  /// The file is a hard link into the cache where possible, so it must never be modified.
  public void materialize(Digest digest, Path target, boolean executable) throws IOException {
    linkOrCopy(verifiedPath(digest), target, executable);
    // A new link changes the ctime.
    FileDigests.remember(entryPath("cas", digest), digest);
  }

  /// Creates a read-only, non-executable file at `target` with the content of a cached blob.
  public void materialize(Digest digest, Path target) throws IOException {
    materialize(digest, target, /* executable= */ false);
  }

  /// Hard-links a read-only file to `target`. Copies it instead if `target` needs different
  /// permissions or if linking fails.
  public static void linkOrCopy(Path source, Path target, boolean executable) throws IOException {
    UnixFileStat stat = UnixFileStat.of(source);
    if (stat.hasStandardMode() && stat.isExecutable() == executable) {
      try {
        Files.createLink(target, source);
        return;
      } catch (FileAlreadyExistsException e) {
        throw e;
      } catch (FileSystemException | UnsupportedOperationException _) {
        // Fall back to copying. Hard-linking fails if the file system does not support it, if the
        // file has too many links, or if the file was just replaced.
      }
    }
    Files.copy(source, target);
    FilePermissions.makeReadOnly(target, executable);
  }

  public boolean has(Digest digest) {
    try {
      return usageTracker.markUsed(entryPath("cas", digest)) == digest.size();
    } catch (IOException _) {
      return false;
    }
  }

  /// Verifies a blob's hash and returns the path of its read-only file. A run hashes a blob again
  /// only if its ctime has changed.
  ///
  /// If the blob is corrupt, deletes it and throws, so that the next run recreates it.
  public Path verifiedPath(Digest digest) {
    Path path = entryPath("cas", digest);
    try {
      long _ = usageTracker.markUsed(path);
      if (FileDigests.of(path).hash().equals(digest.hash())) {
        return path;
      }
      Files.deleteIfExists(path);
    } catch (IOException e) {
      throw ioError(e);
    }
    throw corruptionError(path);
  }

  /// Returns the path of a blob without reading it. Use it only right after storing the blob.
  public Path unverifiedPath(Digest digest) {
    return entryPath("cas", digest);
  }

  /// Returns the exception to throw after the caller has deleted a corrupt cache file.
  public static AsamanException corruptionError(Path file) {
    return AsamanException.badFile(
        file,
        "the file was changed in the cache, so asaman removed it",
        Hint.of("run the same command again"));
  }

  public byte[] read(Digest digest) {
    try {
      Path file = entryPath("cas", digest);
      long _ = usageTracker.markUsed(file);
      byte[] content = Files.readAllBytes(file);
      if (Digest.of(content).equals(digest)) {
        return content;
      }
      Path _ = verifiedPath(digest);
      throw new IllegalStateException("content and size disagree: " + digest);
    } catch (IOException e) {
      throw ioError(e);
    }
  }

  public String readText(Digest digest) {
    return new String(read(digest), StandardCharsets.UTF_8);
  }

  /// Returns the cached folder `section/name`, such as `trees/abc123`, if it exists. Also updates
  /// its last-use time for LRU eviction.
  public Optional<Path> findFolder(String section, String name) {
    Path folder = root.resolve(section).resolve(name);
    return ExceptionTranslator.tryRead(() -> usageTracker.markUsed(folder)).map(_ -> folder);
  }

  /// Moves a temporary folder into the cache at `section/name`, and returns the new path. If
  /// another process has already put a folder there, keeps the existing folder.
  public Path commitFolder(Path source, String section, String name) throws IOException {
    Path target = root.resolve(section).resolve(name);
    try {
      WindowsFileOperationRetrier.move(source, target);
    } catch (FileSystemException e) {
      if (!Files.isDirectory(target)) {
        throw e;
      }
    }
    return target;
  }

  /// Hides all values that this instance writes from now on from runs that do not call this method.
  /// Call it before storing the files of a bundle: an offline run skips checks, so no online run
  /// may rely on what it concludes. Blobs stay shared, as their hash is all that they claim.
  public void separateOfflineValues() {
    offline = true;
  }

  private static Digest offlineKey(Digest key) {
    return Digest.ofLines("offline 1", key.toString());
  }

  /// Returns the value cached under `key`, or empty if it is missing or corrupt.
  public Optional<byte[]> findValue(Digest key) {
    return offline ? readValue(offlineKey(key)).or(() -> readValue(key)) : readValue(key);
  }

  private Optional<byte[]> readValue(Digest key) {
    try {
      Path file = entryPath("ac", key);
      long _ = usageTracker.markUsed(file);
      byte[] entryBytes = Files.readAllBytes(file);
      byte[] value =
          Arrays.copyOfRange(
              entryBytes, Math.min(SHA256_BYTES, entryBytes.length), entryBytes.length);
      return Arrays.equals(entryBytes, prependChecksum(value))
          ? Optional.of(value)
          : Optional.empty();
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      throw ioError(e);
    }
  }

  public Optional<String> findText(Digest key) {
    return findValue(key).map(value -> new String(value, StandardCharsets.UTF_8));
  }

  /// Returns the digest cached under `key`, if any. Does not check whether the cache has the blob
  /// that the digest refers to.
  public Optional<Digest> findDigest(Digest key) {
    return findText(key).flatMap(Digest::tryParse);
  }

  /// Lets [#findBySha256] find this blob by its SHA-256 alone. Other lookups also need the blob's
  /// size, which is often unknown before a file is downloaded.
  public void indexBySha256(Digest digest) {
    putValue(sha256IndexKey(digest.hash()), digest);
  }

  /// Looks up a cached blob by its SHA-256, and returns its digest (hash and size). Finds only
  /// blobs that were registered with [#indexBySha256].
  public Optional<Digest> findBySha256(String sha256) {
    return findDigest(sha256IndexKey(sha256))
        .filter(digest -> digest.hash().equals(sha256))
        .filter(this::has);
  }

  private static Digest sha256IndexKey(String sha256) {
    return Digest.ofUtf8("file 1\n" + sha256);
  }

  /// Caches a digest under `key`, replacing any previous value.
  public void putValue(Digest key, Digest value) {
    putValue(key, value.toString());
  }

  public void putValue(Digest key, String text) {
    putValue(key, text.getBytes(StandardCharsets.UTF_8));
  }

  /// Caches a value under `key`, replacing any previous value.
  public void putValue(Digest key, byte[] value) {
    Path tempFile = tempDirectory.newFilePath();
    try {
      Files.write(tempFile, prependChecksum(value));
      move(tempFile, entryPath("ac", offline ? offlineKey(key) : key));
    } catch (IOException e) {
      throw ioError(e);
    } finally {
      tempDirectory.delete(tempFile);
    }
  }

  /// Prefixes the value with its SHA-256, so that corruption is detected on reading.
  private static byte[] prependChecksum(byte[] value) {
    return ByteBuffer.allocate(SHA256_BYTES + value.length)
        .put(HexFormat.of().parseHex(Digest.of(value).hash()))
        .put(value)
        .array();
  }

  /// Returns a cleaner for this cache. The cleaner may evict entries that this instance has used,
  /// so do not run it during a build.
  public CacheCleaner cleaner() {
    return new CacheCleaner(root, tempDirectory, usageTracker, /* currentRunFinished= */ true);
  }

  public CachePurger purger() {
    return new CachePurger(this, tempDirectory, usageTracker);
  }

  /// Evicts the least recently used entries if the cache exceeds its size limit. Keeps everything
  /// that the current run may still be using.
  public void enforceSizeLimitWhileInUse() {
    enforceSizeLimit(/* idle= */ false);
  }

  /// Prunes the cache to its size limit, at most once a day.
  ///
  /// @param idle true if this process has finished using the cache. Only then may the entries used
  ///   by this process be deleted
  void enforceSizeLimit(boolean idle) {
    try {
      new CacheCleaner(root, tempDirectory, usageTracker, idle).enforceSizeLimit();
    } catch (IOException | CancellationException _) {
      // Pruning is best effort. A later run tries again.
    }
  }

  /// Allows the cache entries used so far to be evicted.
  ///
  /// An instance normally protects every entry that it uses until [#close]. A long-running server
  /// must therefore call this method, or it could never free space. Entries that another open
  /// instance uses stay protected.
  public void releaseUsedEntries() {
    unpackedArchives.shrinkTo(0);
    // If this fails, the entries just stay in the cache for longer, so ignore errors.
    ExceptionTranslator.runQuietly(tempDirectory::resetStartTime);
  }

  /// Removes a corrupt or incomplete folder from the cache.
  public void removeFolder(Path folder) {
    Path trashPath = tempDirectory.newFilePath();
    // Ignore a failed move: another process may have removed the folder already.
    ExceptionTranslator.runQuietly(() -> Files.move(folder, trashPath));
    tempDirectory.delete(trashPath);
  }

  @Override
  public void close() {
    enforceSizeLimit(/* idle= */ true);
    tempDirectory.close();
  }

  private static void move(Path source, Path target) throws IOException {
    try {
      WindowsFileOperationRetrier.move(source, target);
    } catch (NoSuchFileException _) {
      Path folder = target.getParent();
      if (folder != null) {
        // This also succeeds if another process has just created the folder.
        Files.createDirectories(folder);
      }
      WindowsFileOperationRetrier.move(source, target);
    }
  }

  private Path entryPath(String section, Digest digest) {
    return root.resolve(section).resolve(digest.hash().substring(0, 2)).resolve(digest.hash());
  }

  /// Returns the hints for a failed read or write anywhere in the cache directory.
  public static Hint[] ioErrorHints() {
    return new Hint[] {
      Hint.of("check the cache directory's permissions and free space"),
      Hint.of("or choose another directory with `--cache-dir`")
    };
  }

  /// Wraps an I/O error of the cache in a user-facing exception.
  public AsamanException ioError(IOException e) {
    return AsamanException.badFile(root, "failed to read or write the cache", e, ioErrorHints());
  }

  /// Creates a file named `fileName` with the content of a cached blob, and returns its path. The
  /// file is in a temporary folder that is deleted on [#close].
  public Path materializeTempFile(Digest digest, String fileName) {
    Path file = createTempFolder("named").resolve(fileName);
    try {
      materialize(digest, file);
      return file;
    } catch (IOException e) {
      throw ioError(e);
    }
  }
}
