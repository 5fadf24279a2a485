package org.asaman.proof.tree;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
import java.util.stream.Collectors;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.SourceArchiveReader;
import org.asaman.formats.problem.AsamanException;
import org.jspecify.annotations.Nullable;

/// The files of a source distribution, by path below its top folder. Links are followed.
///
/// One pass hashes every file, and keeps those that a check is likely to read. The first request
/// for any other file copies the content to a temporary file, so the archive must stay in place.
public final class SdistFileTree implements FileTree, AutoCloseable {
  private static final int MOST_KEPT = 8 << 20;
  private static final int MOST_KEPT_FILE = 512 << 10;
  private static final int MOST_LINKED = 100_000;

  private final String fileName;
  private final Path archive;
  private final DiskCacheStore store;
  private final Map<String, String> links = new TreeMap<>();
  private final NavigableMap<String, FileContentFingerprint> files = new TreeMap<>();
  private final Map<FileContentFingerprint, byte[]> kept = new HashMap<>();
  private final Map<FileContentFingerprint, Long> offsets = new HashMap<>();
  private final FileContentFingerprint.Reader fingerprints = new FileContentFingerprint.Reader();
  private final Set<String> executables = new HashSet<>();
  private final Set<String> symbolicLinks = new HashSet<>();
  private final Set<String> folders = new HashSet<>();
  private long keptBytes;
  private @Nullable Path copy;

  private SdistFileTree(String fileName, Path archive, DiskCacheStore store) {
    this.fileName = fileName;
    this.archive = archive;
    this.store = store;
  }

  /// Reads an archive in one pass.
  ///
  /// @throws AsamanException if the archive is malformed or too large
  public static SdistFileTree read(String fileName, Path archive, DiskCacheStore store) {
    SdistFileTree sdist = new SdistFileTree(fileName, archive, store);
    sdist.links.putAll(sdist.pass(sdist::add));
    sdist.follow();
    sdist.follow(); // links to links
    return sdist;
  }

  /// The target of each link, as a path below the top folder.
  public Map<String, String> links() {
    return Collections.unmodifiableMap(links);
  }

  @Override
  public NavigableSet<String> paths() {
    return files.navigableKeySet();
  }

  @Override
  public FileContentFingerprint fingerprint(String path) {
    return Objects.requireNonNull(files.get(path), path);
  }

  @Override
  public Optional<byte[]> content(String path, int most) {
    FileContentFingerprint file = files.get(path);
    if (file == null || file.size() > Math.min(most, MOST_TEXT)) {
      return Optional.empty();
    }
    if (kept.containsKey(file)) {
      return Optional.of(kept.get(file));
    }
    try (RandomAccessFile in = new RandomAccessFile(copy().toFile(), "r")) {
      byte[] content = new byte[(int) file.size()];
      in.seek(Objects.requireNonNull(offsets.get(file)));
      in.readFully(content);
      return Optional.of(content);
    } catch (IOException e) {
      throw store.ioError(e);
    }
  }

  @Override
  public boolean isExecutable(String path) {
    return executables.contains(path);
  }

  @Override
  public boolean isLink(String path) {
    return symbolicLinks.contains(path);
  }

  @Override
  public SortedSet<String> emptyFolders() {
    return folders.stream()
        .filter(folder -> !hasFolder(folder))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Path copy() throws IOException {
    if (copy == null) {
      copy = store.createTempFolder("sdist");
      try (FileChannel out =
          FileChannel.open(
              copy.resolve("content"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        pass((path, in) -> {
          FileContentFingerprint file = fingerprint(path);
          if (file.size() <= MOST_TEXT && offsets.putIfAbsent(file, out.position()) == null) {
            in.transferTo(Channels.newOutputStream(out));
          }
        });
      }
    }
    return copy.resolve("content");
  }

  private void add(String path, InputStream in) throws IOException {
    if (keptBytes > MOST_KEPT || !isLikelyRead(path)) {
      files.put(path, fingerprints.read(in));
      return;
    }
    byte[] head = in.readNBytes(MOST_KEPT_FILE);
    FileContentFingerprint file =
        fingerprints.read(new SequenceInputStream(new ByteArrayInputStream(head), in));
    files.put(path, file);
    if (file.size() == head.length) {
      kept.put(file, head);
      keptBytes += head.length;
    }
  }

  private static boolean isLikelyRead(String path) {
    String name = ArchiveMemberPaths.name(path);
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

  private void follow() {
    int count = 0;
    for (Map.Entry<String, String> link : links.entrySet()) {
      String target = link.getValue();
      for (String path : has(target) ? List.of(target) : List.copyOf(below(target + "/"))) {
        if (++count > MOST_LINKED) {
          throw refused(link.getKey(), "links to more than " + MOST_LINKED + " files");
        }
        String linked = link.getKey() + path.substring(target.length());
        files.put(linked, fingerprint(path));
        if (isExecutable(path)) {
          executables.add(linked);
        }
      }
    }
  }

  private AsamanException refused(String path, String what) {
    return AsamanException.badArchive(fileName, path, what);
  }

  /// Takes the content of one file.
  public interface FileReader {
    void read(String path, InputStream content) throws IOException;
  }

  /// Reads every regular file, and returns the target of each link.
  public Map<String, String> pass(FileReader reader) {
    Map<String, String> found = new TreeMap<>();
    SourceArchiveReader.readCaseSensitive(
        fileName,
        archive,
        ArchiveLimits.DEFAULT,
        new ArchiveMemberSink() {
          private String top = "";

          @Override
          public void directory(String path) {
            folders.add(ArchiveMemberPaths.asFolder((path + "/").split("/", 2)[1]));
          }

          @Override
          public void file(String path, boolean executable, InputStream content)
              throws IOException {
            if (executable) {
              executables.add(inner(path));
            }
            reader.read(inner(path), content);
          }

          @Override
          public void symlink(String path, String target) {
            symbolicLinks.add(inner(path));
            found.put(
                inner(path),
                ArchiveMemberPaths.normal(ArchiveMemberPaths.folder(inner(path)) + target));
          }

          @Override
          public void hardLink(String path, String existing) {
            found.put(inner(path), inner(existing));
          }

          private String inner(String path) {
            if (top.isEmpty()) {
              top = ArchiveMemberPaths.top(path);
            }
            if (top.isEmpty() || !path.startsWith(top)) {
              throw refused(path, "is outside the top folder of the source");
            }
            return path.substring(top.length());
          }
        });
    return found;
  }

  @Override
  public void close() {
    if (copy != null) {
      store.deleteTempFolder(copy);
    }
  }
}
