package org.asaman.check.compare.filetree;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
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
import java.util.stream.Collectors;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.UnpackedArchive;
import org.jspecify.annotations.Nullable;

/// The files of an sdist, with paths relative to its top-level directory and with links resolved.
///
/// The list of files and the small configuration files are cached as a fact. The archive is
/// unpacked when another file is read, so it must stay on disk until this tree is closed.
public final class SdistFileTree implements FileTree, AutoCloseable {
  private static final int MAX_TOTAL_CACHED_BYTES = 512 << 10;
  private static final int MAX_CACHED_FILE_BYTES = 128 << 10;
  private static final int MAX_LINKED_FILES = 100_000;

  /// @param files the regular files, in the order of the archive
  /// @param smallFiles the content of the files that most checks read, by SHA-256
  private record Index(
      String rootDirectory,
      LinkedHashMap<String, FileContentFingerprint> files,
      Map<String, String> linkTargets,
      Set<String> executablePaths,
      Set<String> symbolicLinks,
      Set<String> directories,
      Map<String, byte[]> smallFiles) {}

  private final String fileName;
  private final Path archive;
  private final DiskCacheStore store;
  private final Index index;
  private final Map<String, String> linkTargets;
  private final NavigableMap<String, FileContentFingerprint> fingerprintsByPath;
  private final Map<FileContentFingerprint, String> membersByContent = new HashMap<>();
  private final Set<String> executablePaths;
  private @Nullable UnpackedArchive unpacked;

  private SdistFileTree(String fileName, Path archive, DiskCacheStore store) {
    this.fileName = fileName;
    this.archive = archive;
    this.store = store;
    index =
        store
            .identify(archive)
            .map(hash ->
                store
                    .facts()
                    .get(
                        Index.class,
                        List.of(ArchiveFileExtensions.genericSdistName(fileName), hash),
                        () -> readIndex(fileName, archive, store)))
            .orElseGet(() -> readIndex(fileName, archive, store));
    linkTargets = new TreeMap<>(index.linkTargets());
    fingerprintsByPath = new TreeMap<>(index.files());
    executablePaths = new HashSet<>(index.executablePaths());
    index
        .files()
        .forEach((path, content) -> membersByContent.put(content, index.rootDirectory() + path));
    expandLinks();
    expandLinks(); // The second call resolves links that point to other links.
  }

  /// Opens an sdist.
  ///
  /// @throws AsamanException if the archive is malformed or too large
  public static SdistFileTree read(String fileName, Path archive, DiskCacheStore store) {
    return new SdistFileTree(fileName, archive, store);
  }

  private static Index readIndex(String fileName, Path file, DiskCacheStore store) {
    try (UnpackedArchive archive =
        store.unpackedArchives().open(fileName, file, /* isCaseSensitive= */ true)) {
      Indexer indexer = new Indexer(fileName, archive);
      archive.visit(indexer);
      return new Index(
          indexer.rootDirectory,
          indexer.files,
          indexer.linkTargets,
          indexer.executablePaths,
          indexer.symbolicLinks,
          indexer.directories,
          indexer.smallFiles);
    } catch (IOException e) {
      throw store.ioError(e);
    }
  }

  private static final class Indexer implements ArchiveMemberSink {
    private final String fileName;
    private final UnpackedArchive archive;
    private final LinkedHashMap<String, FileContentFingerprint> files = new LinkedHashMap<>();
    private final Map<String, String> linkTargets = new HashMap<>();
    private final Set<String> executablePaths = new HashSet<>();
    private final Set<String> symbolicLinks = new HashSet<>();
    private final Set<String> directories = new HashSet<>();
    private final Map<String, byte[]> smallFiles = new HashMap<>();
    private String rootDirectory = "";
    private long cachedBytes;

    Indexer(String fileName, UnpackedArchive archive) {
      this.fileName = fileName;
      this.archive = archive;
    }

    @Override
    public void directory(String path) {
      directories.add(ArchiveMemberPaths.toDirectoryPath((path + "/").split("/", 2)[1]));
    }

    @Override
    public void file(String member, boolean executable, InputStream content) throws IOException {
      String path = stripRootDirectory(member);
      FileContentFingerprint fingerprint = archive.fingerprint(member);
      files.put(path, fingerprint);
      if (executable) {
        executablePaths.add(path);
      }
      if (fingerprint.size() <= MAX_CACHED_FILE_BYTES
          && cachedBytes < MAX_TOTAL_CACHED_BYTES
          && isLikelyToBeRead(path)
          && smallFiles.put(fingerprint.sha256(), content.readAllBytes()) == null) {
        cachedBytes += fingerprint.size();
      }
    }

    @Override
    public void symlink(String path, String target) {
      String link = stripRootDirectory(path);
      symbolicLinks.add(link);
      linkTargets.put(
          link, ArchiveMemberPaths.normalize(ArchiveMemberPaths.parentDirectory(link) + target));
    }

    @Override
    public void hardLink(String path, String targetPath) {
      linkTargets.put(stripRootDirectory(path), stripRootDirectory(targetPath));
    }

    private String stripRootDirectory(String path) {
      if (rootDirectory.isEmpty()) {
        rootDirectory = ArchiveMemberPaths.topLevelDirectory(path);
      }
      if (rootDirectory.isEmpty() || !path.startsWith(rootDirectory)) {
        throw AsamanException.badArchive(fileName, path, "is outside the top folder of the source");
      }
      return path.substring(rootDirectory.length());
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

  /// Opens the file at `path`, without a size limit.
  public InputStream openWhole(String path) throws IOException {
    byte[] content = index.smallFiles().get(fingerprint(path).sha256());
    return content != null
        ? new ByteArrayInputStream(content)
        : unpack().open(Objects.requireNonNull(membersByContent.get(fingerprint(path))));
  }

  private synchronized UnpackedArchive unpack() {
    if (unpacked == null) {
      unpacked = store.unpackedArchives().open(fileName, archive, /* isCaseSensitive= */ true);
    }
    return unpacked;
  }

  /// Returns the paths of the files that are no links, in the order of the archive.
  public Set<String> regularFiles() {
    return Collections.unmodifiableSet(index.files().keySet());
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
    if (!hasFile(path) || fingerprint(path).size() > Math.min(maxBytes, MAX_CONTENT_BYTES)) {
      return Optional.empty();
    }
    try (InputStream in = openWhole(path)) {
      return Optional.of(in.readNBytes((int) fingerprint(path).size()));
    } catch (IOException e) {
      throw store.ioError(e);
    }
  }

  @Override
  public boolean isExecutable(String path) {
    return executablePaths.contains(path);
  }

  @Override
  public boolean isSymlink(String path) {
    return index.symbolicLinks().contains(path);
  }

  @Override
  public SortedSet<String> emptyDirectories() {
    return index.directories().stream()
        .filter(directory -> !hasDirectory(directory))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public synchronized void close() {
    if (unpacked != null) {
      unpacked.close();
      unpacked = null;
    }
  }
}
