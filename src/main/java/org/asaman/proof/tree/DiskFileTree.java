package org.asaman.proof.tree;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.PortablePath;

/// The files below a folder on disk. It lists them once, and hashes each at most once.
public final class DiskFileTree implements FileTree {
  private static final int MOST_FILES = 2_000_000;
  private static final ThreadLocal<FileContentFingerprint.Reader> READER =
      ThreadLocal.withInitial(FileContentFingerprint.Reader::new);

  private record Entry(Path file, boolean regular, boolean link) {}

  private final NavigableMap<String, Entry> entries = new TreeMap<>();
  private final Map<String, FileContentFingerprint> fingerprints = new ConcurrentHashMap<>();

  /// Lists links, pipes and devices too, but reads them as empty.
  public static DiskFileTree untrusted(Path folder) {
    return new DiskFileTree(folder, false, _ -> false);
  }

  /// Follows links to files, and leaves out the folders that cannot be read.
  public static DiskFileTree trusted(Path folder, Predicate<Path> skippedFolder) {
    return new DiskFileTree(folder, true, skippedFolder);
  }

  private DiskFileTree(Path top, boolean trusted, Predicate<Path> skippedFolder) {
    SimpleFileVisitor<Path> visitor =
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return !folder.equals(top) && skippedFolder.test(folder)
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (entries.size() == MOST_FILES) {
              throw AsamanException.badFile(
                  top,
                  "has more than " + MOST_FILES + " files",
                  Hint.of("move large data out of it"));
            }
            boolean regular = attributes.isRegularFile() || (trusted && Files.isRegularFile(file));
            entries.put(
                PortablePath.relativize(top, file),
                new Entry(file, regular, !regular && attributes.isSymbolicLink()));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException cause) {
            if (!trusted) {
              throw AsamanException.unreadable(file, cause);
            }
            return FileVisitResult.CONTINUE;
          }
        };
    Path _ = ExceptionTranslator.read(top, () -> Files.walkFileTree(top, visitor));
  }

  @Override
  public NavigableSet<String> paths() {
    return entries.navigableKeySet();
  }

  /// The path must exist.
  public Path file(String path) {
    return entry(path).file();
  }

  public boolean isRegular(String path) {
    return has(path) && entry(path).regular();
  }

  /// Whether a regular file with this SHA-256 is at the path.
  public boolean hasHash(String path, String sha256) {
    return isRegular(path) && fingerprint(path).sha256().equals(sha256);
  }

  @Override
  public FileContentFingerprint fingerprint(String path) {
    return fingerprints.computeIfAbsent(path, _ -> READER.get().read(this, path));
  }

  @Override
  public Optional<byte[]> content(String path, int most) {
    return Optional.of(path)
        .filter(this::isRegular)
        .map(_ -> head(path, most + 1))
        .filter(bytes -> bytes.length <= most);
  }

  @Override
  public InputStream open(String path) {
    return ExceptionTranslator.read(
        file(path),
        () -> isRegular(path) ? Files.newInputStream(file(path)) : InputStream.nullInputStream());
  }

  @Override
  public boolean isExecutable(String path) {
    return Files.isExecutable(file(path));
  }

  @Override
  public boolean isLink(String path) {
    return has(path) && entry(path).link();
  }

  private Entry entry(String path) {
    return Objects.requireNonNull(entries.get(path), path);
  }
}
