package org.asaman.check.compare.filetree;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.snapshot.UnixFileStat;
import org.asaman.host.cache.FileFactCache;
import org.asaman.host.cache.TreeSnapshot;

/// A [FileTree] for a directory on disk. The directory is scanned once, and each file is hashed at
/// most once.
public final class DiskFileTree implements FileTree {
  private static final int MAX_FILES = 2_000_000;
  private static final ThreadLocal<FileContentFingerprint.Hasher> HASHER =
      ThreadLocal.withInitial(FileContentFingerprint.Hasher::new);

  private record FileEntry(
      Path file, UnixFileStat stat, boolean isRegularFile, boolean isSymlink) {}

  private final Map<String, FileEntry> entries = new HashMap<>();
  private final NavigableSet<String> paths = new TreeSet<>();
  private final Map<String, FileContentFingerprint> fingerprintCache = new ConcurrentHashMap<>();

  /// What earlier runs have learned about the files; empty if every file is read.
  private final Optional<FileFactCache> facts;

  /// Like [#scanUntrusted], but takes the files from a snapshot of the directory, and reads only
  /// those that may have changed since `facts` were saved.
  public static DiskFileTree ofSnapshot(
      Path directory, TreeSnapshot snapshot, FileFactCache facts) {
    return new DiskFileTree(directory, snapshot, facts);
  }

  private DiskFileTree(Path root, TreeSnapshot snapshot, FileFactCache facts) {
    this.facts = Optional.of(facts);
    int prefixLength = root.resolve("name").toString().length() - "name".length();
    snapshot
        .stats()
        .forEach((file, stat) -> {
          if (!stat.isDirectory()) {
            add(
                root,
                file.toString().substring(prefixLength),
                new FileEntry(file, stat, stat.isRegularFile(), stat.isSymlink()));
          }
        });
  }

  /// Scans a directory that may have malicious content. For safety, symlinks, pipes and devices are
  /// treated as empty files.
  public static DiskFileTree scanUntrusted(Path directory) {
    return new DiskFileTree(directory, false, _ -> false);
  }

  /// Scans a directory whose links to files are safe to follow. Skips unreadable subdirectories.
  public static DiskFileTree scanTrusted(Path directory, Predicate<Path> shouldSkipDirectory) {
    return new DiskFileTree(directory, true, shouldSkipDirectory);
  }

  private DiskFileTree(Path root, boolean isTrusted, Predicate<Path> shouldSkipDirectory) {
    this.facts = Optional.empty();
    Deque<Path> directories = new ArrayDeque<>(List.of(root));
    while (!directories.isEmpty()) {
      Path directory = directories.pop();
      for (Path path :
          isTrusted
              ? ExceptionTranslator.tryRead(() -> DirectoryLister.listUntracked(directory))
                  .orElse(List.of())
              : ExceptionTranslator.read(
                  directory, () -> DirectoryLister.listUntracked(directory))) {
        InputFile file = isTrusted ? InputFile.peek(path) : InputFile.asOfNow(path);
        if (!file.isDirectory() || file.isSymlink()) {
          boolean isRegularFile = file.isRegularFile() && (isTrusted || !file.isSymlink());
          add(
              root,
              PortablePath.relativize(root, path),
              new FileEntry(
                  path,
                  file.stat().orElse(UnixFileStat.NONE),
                  isRegularFile,
                  !isRegularFile && file.isSymlink()));
        } else if (!shouldSkipDirectory.test(path)) {
          directories.push(path);
        }
      }
    }
  }

  private void add(Path root, String path, FileEntry entry) {
    if (entries.size() == MAX_FILES) {
      throw AsamanException.badFile(
          root,
          "cannot verify a directory with more than " + MAX_FILES + " files",
          Hint.of("move data files out of the directory"));
    }
    entries.put(path, entry);
    paths.add(path);
  }

  @Override
  public boolean hasFile(String path) {
    return entries.containsKey(path);
  }

  @Override
  public NavigableSet<String> paths() {
    return paths;
  }

  /// Returns the location on disk of `path`, which must exist in this tree.
  public Path toDiskPath(String path) {
    return requireEntry(path).file();
  }

  /// Returns the state that a file had when this tree was made.
  public UnixFileStat stat(String path) {
    return requireEntry(path).stat();
  }

  public boolean isRegularFile(String path) {
    return hasFile(path) && requireEntry(path).isRegularFile();
  }

  /// Returns true if `path` is a regular file with the given SHA-256.
  public boolean hasHash(String path, String sha256) {
    return isRegularFile(path) && sha256(path).equals(sha256);
  }

  public String sha256(String path) {
    return remember("", path, () -> fingerprint(path).sha256());
  }

  /// Returns something that depends only on a file's content. Calls `reader` only if the file may
  /// have changed since an earlier call, in this run or another.
  public String remember(String kind, String path, Supplier<String> reader) {
    return findFact(kind, path).orElseGet(() -> putFact(kind, path, reader.get()));
  }

  /// Returns what [#putFact] has kept about a file, unless the file may have changed since.
  public Optional<String> findFact(String kind, String path) {
    return facts.flatMap(earlier -> earlier.find(kind + " " + path, stat(path)));
  }

  /// Saves something about a file for later runs, and returns it. Call [#findFact] before you read
  /// the file.
  public String putFact(String kind, String path, String fact) {
    facts.ifPresent(earlier -> earlier.put(kind + " " + path, fact));
    return fact;
  }

  @Override
  public FileContentFingerprint fingerprint(String path) {
    return fingerprintCache.computeIfAbsent(
        path,
        _ -> ExceptionTranslator.read(path, () -> open(path), HASHER.get()::computeFingerprint));
  }

  @Override
  public Optional<byte[]> readBytes(String path, int maxBytes) {
    return Optional.of(path)
        .filter(this::isRegularFile)
        .map(_ -> readFirstBytes(path, maxBytes + 1))
        .filter(bytes -> bytes.length <= maxBytes);
  }

  @Override
  public InputStream open(String path) {
    return ExceptionTranslator.read(
        toDiskPath(path),
        () ->
            isRegularFile(path) ? InputFile.open(toDiskPath(path)) : InputStream.nullInputStream());
  }

  @Override
  public boolean isExecutable(String path) {
    return Files.isExecutable(toDiskPath(path));
  }

  @Override
  public boolean isSymlink(String path) {
    return hasFile(path) && requireEntry(path).isSymlink();
  }

  private FileEntry requireEntry(String path) {
    return Objects.requireNonNull(entries.get(path), path);
  }
}
