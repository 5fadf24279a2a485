package org.asaman.engine.host.cache;

import org.asaman.engine.host.files.WindowsFileRetry;
import org.asaman.engine.host.files.FileStatus;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.files.AtomicFile;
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
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;

/// All that is remembered between runs: content-addressed storage and an action cache in one
/// folder.
///
/// The layout is that of Bazel's disk cache: `cas/ab/abcd…` holds content under its SHA-256,
/// `ac/ab/abcd…` holds small values under the SHA-256 of what they answer. Every file is written
/// beside and renamed, so that several processes may share a store and none sees a half-written
/// file; content is checked against its digest when it is read. Folders that a run needs lie in
/// `tmp/` and go with it, or with the next run after it was killed.
public final class CacheStore implements AutoCloseable {
  /// Files up to this size are read before they are written: most are in the store already.
  private static final int SMALL = 1 << 20;

  /// The folder of [#saveCopy].
  static final String SAVED = "saved";

  /// Bytes of a SHA-256.
  private static final int HASH = 32;

  private static final String HINT =
      "choose a new folder with --cache-dir, or correct its permissions";

  private final Path root;
  private final Optional<Path> exposed;
  private final RunTempDirectory workspace;
  private final CacheUsageTracker usage;

  private CacheStore(CacheDirectoryGuard access, RunTempDirectory workspace) {
    this.root = access.root();
    this.exposed = access.exposed();
    this.workspace = workspace;
    this.usage = new CacheUsageTracker(root.resolve("lock"));
  }

  /// Opens the store at `root`, making it where nothing or an empty folder is.
  public static CacheStore open(Path root) {
    try {
      CacheDirectoryGuard access = CacheDirectoryGuard.open(root.toAbsolutePath().normalize());
      CacheStore store = new CacheStore(access, RunTempDirectory.open(access.root().resolve("tmp")));
      store.usage.alone(() -> {}); // who cleans the store has seen this run, or is done
      return store;
    } catch (IOException e) {
      throw AsamanException.badFile(root, "cannot be used as the cache", e, HINT);
    }
  }

  public Path root() {
    return root;
  }

  /// Where the store was made just now: the folder above it, if any, in which others can put
  /// another in its place.
  public Optional<Path> exposed() {
    return exposed;
  }

  /// A new empty folder on the file system of the store; it goes when this store is closed, or
  /// earlier.
  public Path temporaryFolder(String prefix) {
    try {
      return workspace.newFolder(prefix);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /// A [#temporaryFolder] for one `try` statement.
  public ScratchFolder scratchFolder(String prefix) {
    return new ScratchFolder(this, temporaryFolder(prefix));
  }

  /// Removes a temporary folder with all that is in it.
  public void discard(Path temporaryFolder) {
    workspace.delete(temporaryFolder);
  }

  /// The same on another thread, for a large folder. [#close] waits for it.
  public void discardLater(Path temporaryFolder) {
    workspace.deleteLater(temporaryFolder);
  }

  /// Waits until the folders of [#discardLater] are gone.
  public void awaitDiscards() {
    workspace.awaitDeletions();
  }

  public Digest put(byte[] content) {
    Digest digest = Digest.of(content);
    if (!has(digest)) {
      Path temporary = workspace.newFile();
      try {
        keep(Files.write(temporary, content), digest);
      } catch (IOException e) {
        workspace.delete(temporary);
        throw failed(e);
      }
    }
    return digest;
  }

  public Digest putText(String text) {
    return put(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Stores what the stream gives, read to its end.
  public Digest put(InputStream content) {
    return write(content::transferTo);
  }

  /// Stores what a writer produces.
  public Digest write(AtomicFile.Content content) {
    Path temporary = workspace.newFile();
    try {
      MessageDigest sha256 = Digest.sha256();
      try (OutputStream out = new DigestOutputStream(Files.newOutputStream(temporary), sha256)) {
        content.writeTo(out);
      }
      Digest digest = Digest.of(sha256, Files.size(temporary));
      if (!has(digest)) {
        keep(temporary, digest);
      }
      return digest;
    } catch (IOException e) {
      throw failed(e);
    } finally {
      workspace.delete(temporary);
    }
  }

  /// Takes a file out of a [#temporaryFolder] that only this process has written.
  public void moveIn(Path file, Digest digest) {
    try {
      if (!has(digest)) {
        keep(file, digest);
      }
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private void keep(Path temporary, Digest digest) throws IOException {
    FilePermissions.readOnly(temporary, /* executable= */ false);
    try {
      move(temporary, file("cas", digest));
    } catch (FileSystemException e) {
      // On Windows, another thread or run was faster and now reads it.
      if (!has(digest)) {
        throw e;
      }
    }
  }

  /// Stores a copy of a regular file; anything else is refused, also a symbolic link.
  public Digest putFile(Path file) {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)
        && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      throw AsamanException.badFile(file, "is not a regular file", "name a file");
    }
    try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      byte[] start = in.readNBytes(SMALL + 1);
      return start.length <= SMALL
          ? put(start)
          : put(new SequenceInputStream(new ByteArrayInputStream(start), in));
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /// Backs up a file of the user as `saved/SHA256`, and returns that path. It always writes a new
  /// copy, as an existing one could be damaged or be a hard link to the original.
  public Path saveCopy(Path file) {
    Path temporary = workspace.newFile();
    try {
      Files.copy(file, temporary);
      Path copy = root.resolve(SAVED, Digest.ofFile(temporary).hash());
      move(temporary, copy);
      return copy;
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be saved in the cache", e, HINT);
    } finally {
      workspace.delete(temporary);
    }
  }

  /// Places content at a path, readable by everyone, after its bytes were checked.
  ///
  /// Where that can be it is a further name of the file in the store: to be read, never written.
  public void place(Digest digest, Path target, boolean executable) throws IOException {
    link(path(digest), target, executable);
  }

  /// Places content as a read-only file that is not executable.
  public void place(Digest digest, Path target) throws IOException {
    place(digest, target, /* executable= */ false);
  }

  /// Gives a read-only file a further name, or copies it if it has another mode.
  public static void link(Path content, Path target, boolean executable) throws IOException {
    FileStatus status = FileStatus.of(content);
    if (status.hasStandardMode() && status.isExecutable() == executable) {
      try {
        Files.createLink(target, content);
        return;
      } catch (FileAlreadyExistsException e) {
        throw e;
      } catch (FileSystemException | UnsupportedOperationException _) {
        // There are no links here, this file has too many, or it was just replaced.
      }
    }
    Files.copy(content, target);
    FilePermissions.readOnly(target, executable);
  }

  public boolean has(Digest digest) {
    try {
      return usage.note(file("cas", digest)) == digest.size();
    } catch (IOException _) {
      return false;
    }
  }

  /// The read-only file that holds the content, after its bytes were checked.
  ///
  /// Content that was altered is removed and reported, so that the next run makes it anew.
  public Path path(Digest digest) {
    Path path = file("cas", digest);
    try {
      long _ = usage.note(path);
      if (Digest.ofFile(path).hash().equals(digest.hash())) {
        return path;
      }
      Files.deleteIfExists(path);
    } catch (IOException e) {
      throw failed(e);
    }
    throw changed(path);
  }

  /// The error for a damaged file of the cache, which the caller has removed.
  public static AsamanException changed(Path file) {
    return AsamanException.badFile(
        file, "was changed in the cache and is removed", "run the same command again");
  }

  public byte[] read(Digest digest) {
    try {
      Path file = file("cas", digest);
      long _ = usage.note(file);
      byte[] content = Files.readAllBytes(file);
      if (Digest.of(content).equals(digest)) {
        return content;
      }
      Path _ = path(digest);
      throw new IllegalStateException("content and size disagree: " + digest);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  public String readText(Digest digest) {
    return new String(read(digest), StandardCharsets.UTF_8);
  }

  /// The folder of that name in a part of the store, such as `trees`, if it is there.
  public Optional<Path> folder(String part, String name) {
    Path folder = root.resolve(part).resolve(name);
    return ExceptionTranslator.orEmpty(() -> usage.note(folder)).map(_ -> folder);
  }

  /// Moves a folder that was made in a temporary one to its place, unless another process was
  /// faster with the same content.
  public Path keepFolder(Path made, String part, String name) throws IOException {
    Path place = root.resolve(part).resolve(name);
    try {
      WindowsFileRetry.move(made, place);
    } catch (FileSystemException e) {
      if (!Files.isDirectory(place)) {
        throw e;
      }
    }
    return place;
  }

  /// The value that was remembered under a key, if any. One that was damaged since is none.
  public Optional<byte[]> cached(Digest key) {
    try {
      Path file = file("ac", key);
      long _ = usage.note(file);
      byte[] stored = Files.readAllBytes(file);
      byte[] value = Arrays.copyOfRange(stored, Math.min(HASH, stored.length), stored.length);
      return Arrays.equals(stored, hashed(value)) ? Optional.of(value) : Optional.empty();
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  public Optional<String> cachedText(Digest key) {
    return cached(key).map(value -> new String(value, StandardCharsets.UTF_8));
  }

  /// The digest that was remembered under a key, if any; what it names need not be there.
  public Optional<Digest> cachedDigest(Digest key) {
    return cachedText(key).flatMap(Digest::tryParse);
  }

  /// Has content be found by its SHA-256 alone: what was fetched, not what came about here.
  public void makeFindable(Digest content) {
    cache(nameKey(content.hash()), content);
  }

  /// The content of a SHA-256, if it was [made so][#makeFindable] and is still there.
  public Optional<Digest> named(String sha256) {
    return cachedDigest(nameKey(sha256))
        .filter(content -> content.hash().equals(sha256))
        .filter(this::has);
  }

  private static Digest nameKey(String sha256) {
    return Digest.ofUtf8("file 1\n" + sha256);
  }

  /// Remembers a digest under a key, in place of an earlier one.
  public void cache(Digest key, Digest value) {
    cache(key, value.toString());
  }

  public void cache(Digest key, String text) {
    cache(key, text.getBytes(StandardCharsets.UTF_8));
  }

  /// Remembers a value under a key, in place of an earlier one.
  public void cache(Digest key, byte[] value) {
    Path temporary = workspace.newFile();
    try {
      Files.write(temporary, hashed(value));
      move(temporary, file("ac", key));
    } catch (IOException e) {
      throw failed(e);
    } finally {
      workspace.delete(temporary);
    }
  }

  /// The value after its hash, by which damage shows.
  private static byte[] hashed(byte[] value) {
    return ByteBuffer.allocate(HASH + value.length)
        .put(HexFormat.of().parseHex(Digest.of(value).hash()))
        .put(value)
        .array();
  }

  /// Measures and cleans the store, while this run does not use it.
  public CacheCleaner cleaning() {
    return new CacheCleaner(root, workspace, usage, /* idle= */ true);
  }

  /// Removes what was used longest ago, where the store has outgrown its limit. Keeps everything
  /// that this run may still be using.
  public void keepLimitWhileInUse() {
    keepLimit(/* idle= */ false);
  }

  /// Trims the store to its size limit.
  ///
  /// @param idle whether this run no longer uses the store
  void keepLimit(boolean idle) {
    try {
      new CacheCleaner(root, workspace, usage, idle).keepLimit();
    } catch (IOException | CancellationException _) {
      // The next one will, or tells what is wrong with the store.
    }
  }

  /// For a run that lives for long: it no longer needs what it used before, but for what stores
  /// that it opened since have used.
  public void forget() {
    // If this fails, more is kept than is needed.
    ExceptionTranslator.quietly(workspace::renew);
  }

  /// Removes a folder that is not whole.
  public void removeFolder(Path folder) {
    Path aside = workspace.newFile();
    // This fails if another run was faster.
    ExceptionTranslator.quietly(() -> Files.move(folder, aside));
    workspace.delete(aside);
  }

  @Override
  public void close() {
    keepLimit(/* idle= */ true);
    workspace.close();
  }

  private static void move(Path from, Path to) throws IOException {
    try {
      WindowsFileRetry.move(from, to);
    } catch (NoSuchFileException _) {
      Path folder = to.getParent();
      if (folder != null) {
        Files.createDirectories(
            folder); // it may be there by now, made by another thread or process
      }
      WindowsFileRetry.move(from, to);
    }
  }

  private Path file(String part, Digest digest) {
    return root.resolve(part).resolve(digest.hash().substring(0, 2)).resolve(digest.hash());
  }

  /// The error for a cache that cannot be read or written.
  public AsamanException failed(IOException e) {
    return AsamanException.badFile(root, "the cache cannot be read or written", e, HINT);
  }

  /// Gives content a file name, in a temporary folder that lasts as long as the run.
  public Path withName(Digest content, String fileName) {
    Path file = temporaryFolder("named").resolve(fileName);
    try {
      place(content, file);
      return file;
    } catch (IOException e) {
      throw failed(e);
    }
  }
}
