package org.asaman.check.compare.filetree;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.commons.io.input.BoundedInputStream;
import org.apache.commons.io.input.TeeInputStream;
import org.apache.commons.io.output.CountingOutputStream;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.SourceArchiveReader;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.cache.DiskCacheStore;
import org.jspecify.annotations.Nullable;

/// The files of an sdist, with paths relative to its top-level directory and with links resolved.
///
/// Small configuration files are cached in memory. Other files are extracted on demand, so the
/// archive must stay on disk until this tree is closed.
public final class SdistFileTree implements FileTree, AutoCloseable {
  private static final int MAX_TOTAL_CACHED_BYTES = 8 << 20;
  private static final int MAX_CACHED_FILE_BYTES = 512 << 10;
  private static final int MAX_LINKED_FILES = 100_000;

  private final String fileName;
  private final Path archive;
  private final DiskCacheStore tempFileStore;
  private final Map<String, String> linkTargets = new TreeMap<>();
  private final NavigableMap<String, FileContentFingerprint> fingerprintsByPath = new TreeMap<>();
  private final Map<FileContentFingerprint, byte[]> contentCache = new HashMap<>();
  private final Map<FileContentFingerprint, Long> tempFileOffsets = new HashMap<>();
  private final FileContentFingerprint.Hasher hasher = new FileContentFingerprint.Hasher();
  private final Set<String> executablePaths = new HashSet<>();
  private final Set<String> symbolicLinks = new HashSet<>();
  private final Set<String> directories = new HashSet<>();
  private long cachedByteCount;
  private @Nullable Path tempDirectory;

  private SdistFileTree(String fileName, Path archive, DiskCacheStore tempFileStore) {
    this.fileName = fileName;
    this.archive = archive;
    this.tempFileStore = tempFileStore;
  }

  /// Opens an sdist and hashes all of its files in a single pass.
  ///
  /// @throws AsamanException if the archive is malformed or too large
  public static SdistFileTree read(String fileName, Path archive, DiskCacheStore tempFileStore) {
    SdistFileTree sdist = new SdistFileTree(fileName, archive, tempFileStore);
    sdist.addLinks(sdist.forEachFile(sdist::indexFile));
    return sdist;
  }

  /// Like [#read], but also extracts every file to a temporary file. This saves a second pass over
  /// the archive if the caller will read all files.
  static SdistFileTree extract(String fileName, Path archive, DiskCacheStore tempFileStore) {
    SdistFileTree sdist = new SdistFileTree(fileName, archive, tempFileStore);
    try (CountingOutputStream out = sdist.createTempFile()) {
      sdist.addLinks(
          sdist.forEachFile((path, in) -> {
            long offset = out.getByteCount();
            sdist.indexFile(path, new TeeInputStream(in, out));
            sdist.tempFileOffsets.putIfAbsent(sdist.fingerprint(path), offset);
          }));
      return sdist;
    } catch (IOException e) {
      sdist.close();
      throw tempFileStore.ioError(e);
    } catch (RuntimeException e) {
      sdist.close();
      throw e;
    }
  }

  private void addLinks(Map<String, String> targets) {
    linkTargets.putAll(targets);
    expandLinks();
    expandLinks(); // The second call resolves links that point to other links.
  }

  private CountingOutputStream createTempFile() throws IOException {
    tempDirectory = tempFileStore.createTempFolder("sdist");
    return new CountingOutputStream(
        new BufferedOutputStream(Files.newOutputStream(tempDirectory.resolve("content")), 1 << 16));
  }

  /// Opens the file at `path`, without a size limit. Works only on a tree created by [#extract].
  InputStream openExtracted(String path) throws IOException {
    FileContentFingerprint fingerprint = fingerprint(path);
    return BoundedInputStream.builder()
        .setInputStream(
            Channels.newInputStream(
                FileChannel.open(extractToTempFileOnce())
                    .position(Objects.requireNonNull(tempFileOffsets.get(fingerprint)))))
        .setMaxCount(fingerprint.size())
        .get();
  }

  /// Reads one file from an sdist, without hashing the other files. Returns empty if the file does
  /// not exist, is a link or is larger than [#MAX_CONTENT_BYTES].
  public static Optional<byte[]> readFile(
      String fileName, Path archive, DiskCacheStore tempFileStore, String wantedPath) {
    AtomicReference<byte[]> content = new AtomicReference<>();
    Map<String, String> links =
        new SdistFileTree(fileName, archive, tempFileStore)
            .forEachFile((path, in) -> {
              if (path.equals(wantedPath)) {
                content.set(in.readNBytes(MAX_CONTENT_BYTES + 1));
              }
            });
    return Optional.ofNullable(content.get())
        .filter(bytes -> bytes.length <= MAX_CONTENT_BYTES && !links.containsKey(wantedPath));
  }

  /// Returns a map from each symlink or hard link to its target. Both paths are relative to the
  /// sdist's top-level directory.
  public Map<String, String> linkTargets() {
    return Collections.unmodifiableMap(linkTargets);
  }

  @Override
  public NavigableSet<String> paths() {
    return fingerprintsByPath.navigableKeySet();
  }

  @Override
  public FileContentFingerprint fingerprint(String path) {
    return Objects.requireNonNull(fingerprintsByPath.get(path), path);
  }

  @Override
  public Optional<byte[]> readBytes(String path, int maxBytes) {
    FileContentFingerprint fingerprint = fingerprintsByPath.get(path);
    if (fingerprint == null || fingerprint.size() > Math.min(maxBytes, MAX_CONTENT_BYTES)) {
      return Optional.empty();
    }
    if (contentCache.containsKey(fingerprint)) {
      return Optional.of(contentCache.get(fingerprint));
    }
    try (RandomAccessFile in = new RandomAccessFile(extractToTempFileOnce().toFile(), "r")) {
      byte[] content = new byte[(int) fingerprint.size()];
      in.seek(Objects.requireNonNull(tempFileOffsets.get(fingerprint)));
      in.readFully(content);
      return Optional.of(content);
    } catch (IOException e) {
      throw tempFileStore.ioError(e);
    }
  }

  @Override
  public boolean isExecutable(String path) {
    return executablePaths.contains(path);
  }

  @Override
  public boolean isSymlink(String path) {
    return symbolicLinks.contains(path);
  }

  @Override
  public SortedSet<String> emptyDirectories() {
    return directories.stream()
        .filter(directory -> !hasDirectory(directory))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Path extractToTempFileOnce() throws IOException {
    if (tempDirectory == null) {
      try (CountingOutputStream out = createTempFile()) {
        forEachFile((path, in) -> {
          FileContentFingerprint fingerprint = fingerprint(path);
          if (fingerprint.size() <= MAX_CONTENT_BYTES
              && tempFileOffsets.putIfAbsent(fingerprint, out.getByteCount()) == null) {
            in.transferTo(out);
          }
        });
      }
    }
    return Objects.requireNonNull(tempDirectory).resolve("content");
  }

  private void indexFile(String path, InputStream in) throws IOException {
    if (cachedByteCount > MAX_TOTAL_CACHED_BYTES || !isLikelyToBeRead(path)) {
      fingerprintsByPath.put(path, hasher.computeFingerprint(in));
      return;
    }
    byte[] firstBytes = in.readNBytes(MAX_CACHED_FILE_BYTES);
    FileContentFingerprint fingerprint =
        hasher.computeFingerprint(
            new SequenceInputStream(new ByteArrayInputStream(firstBytes), in));
    fingerprintsByPath.put(path, fingerprint);
    if (fingerprint.size() == firstBytes.length) {
      contentCache.put(fingerprint, firstBytes);
      cachedByteCount += firstBytes.length;
    }
  }

  private static boolean isLikelyToBeRead(String path) {
    String name = ArchiveMemberPaths.fileName(path);
    return switch (name) {
      case "meson.build", "Cargo.toml" -> true;
      case "__init__.py" -> path.split("/").length <= 3;
      default ->
          name.equals(path)
              || name.endsWith("ignore")
              || name.endsWith(".in")
              || name.contains("version")
              || path.contains(".egg-info/")
              || path.startsWith("req");
    };
  }

  private void expandLinks() {
    int linkedFileCount = 0;
    for (Map.Entry<String, String> link : linkTargets.entrySet()) {
      String target = link.getValue();
      for (String path :
          hasFile(target) ? List.of(target) : List.copyOf(pathsUnder(target + "/"))) {
        if (++linkedFileCount > MAX_LINKED_FILES) {
          throw AsamanException.badArchive(
              fileName, link.getKey(), "links to more than " + MAX_LINKED_FILES + " files");
        }
        String linkedPath = link.getKey() + path.substring(target.length());
        fingerprintsByPath.put(linkedPath, fingerprint(path));
        if (isExecutable(path)) {
          executablePaths.add(linkedPath);
        }
      }
    }
  }

  /// A callback that receives the path and content of each regular file in an sdist.
  public interface FileContentConsumer {
    void accept(String path, InputStream content) throws IOException;
  }

  /// Passes each regular file in the sdist to `consumer`.
  ///
  /// @return the symlinks and hard links that were skipped, each mapped to its target path
  public Map<String, String> forEachFile(FileContentConsumer consumer) {
    Map<String, String> targetsByLinkPath = new TreeMap<>();
    SourceArchiveReader.readCaseSensitive(
        fileName,
        archive,
        ArchiveLimits.DEFAULT,
        new ArchiveMemberSink() {
          private String rootDirectory = "";

          @Override
          public void directory(String path) {
            directories.add(ArchiveMemberPaths.toDirectoryPath((path + "/").split("/", 2)[1]));
          }

          @Override
          public void file(String path, boolean executable, InputStream content)
              throws IOException {
            if (executable) {
              executablePaths.add(stripRootDirectory(path));
            }
            consumer.accept(stripRootDirectory(path), content);
          }

          @Override
          public void symlink(String path, String target) {
            String link = stripRootDirectory(path);
            symbolicLinks.add(link);
            targetsByLinkPath.put(
                link,
                ArchiveMemberPaths.normalize(ArchiveMemberPaths.parentDirectory(link) + target));
          }

          @Override
          public void hardLink(String path, String targetPath) {
            targetsByLinkPath.put(stripRootDirectory(path), stripRootDirectory(targetPath));
          }

          private String stripRootDirectory(String path) {
            if (rootDirectory.isEmpty()) {
              rootDirectory = ArchiveMemberPaths.topLevelDirectory(path);
            }
            if (rootDirectory.isEmpty() || !path.startsWith(rootDirectory)) {
              throw AsamanException.badArchive(
                  fileName, path, "is outside the top folder of the source");
            }
            return path.substring(rootDirectory.length());
          }
        });
    return targetsByLinkPath;
  }

  @Override
  public void close() {
    if (tempDirectory != null) {
      tempFileStore.deleteTempFolder(tempDirectory);
    }
  }
}
