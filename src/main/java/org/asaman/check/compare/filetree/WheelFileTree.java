package org.asaman.check.compare.filetree;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.host.cache.DiskCacheStore;

/// A [FileTree] that reads files directly from a wheel archive.
public final class WheelFileTree implements FileTree, AutoCloseable {
  /// Raises the default archive size limit to 16 GiB. This is safe because wheel members are
  /// streamed, not extracted.
  private static final ArchiveLimits ARCHIVE_LIMITS =
      new ArchiveLimits(
          16L << 30,
          ArchiveLimits.DEFAULT.maxMembers(),
          ArchiveLimits.DEFAULT.maxCompressionRatio());

  private final ZipArchive archive;
  private final TreeMap<String, ZipMember> members = new TreeMap<>();
  private final Map<String, FileContentFingerprint> fingerprintCache = new HashMap<>();
  private final Map<Release, FileTreeWithRenamedPaths> installedLayouts = new HashMap<>();
  private final FileContentFingerprint.Hasher hasher = new FileContentFingerprint.Hasher();

  /// Saves the hashes that this tree has computed.
  private Runnable saveAction = () -> {};

  private record KnownFiles(Map<String, FileContentFingerprint> fingerprints) {}

  /// Opens a wheel. If it is a blob of the cache, no file is hashed that an earlier reader has
  /// hashed.
  public WheelFileTree(String displayName, Path wheel, DiskCacheStore store) {
    this(displayName, wheel);
    store
        .identify(wheel)
        .map(List::of)
        .ifPresent(key -> {
          store
              .facts()
              .find(KnownFiles.class, key)
              .ifPresent(known -> fingerprintCache.putAll(known.fingerprints()));
          int knownCount = fingerprintCache.size();
          saveAction =
              () -> {
                if (fingerprintCache.size() > knownCount) {
                  KnownFiles _ = store.facts().put(key, new KnownFiles(fingerprintCache));
                }
              };
        });
  }

  /// Opens a wheel for reading.
  ///
  /// @param displayName the wheel's name in error messages
  public WheelFileTree(String displayName, Path wheel) {
    archive = ZipArchive.open(displayName, wheel, ARCHIVE_LIMITS);
    archive.members().stream()
        .filter(member -> !member.isDirectory())
        .forEach(member -> members.put(member.name(), member));
  }

  @Override
  public NavigableSet<String> paths() {
    return members.navigableKeySet();
  }

  public List<String> pathsInArchiveOrder() {
    return archive.members().stream().map(ZipMember::name).filter(this::hasFile).toList();
  }

  public boolean isCaseSensitive() {
    return archive.isCaseSensitive();
  }

  /// Returns the ZIP entry for the file at `path`, which must exist.
  public ZipMember member(String path) {
    return Objects.requireNonNull(members.get(path), path);
  }

  @Override
  public boolean isExecutable(String path) {
    // Checking uv's rule is enough: every file that pip installs as executable is also executable
    // with uv.
    return member(path).isExecutableForUv();
  }

  @Override
  public SortedSet<String> emptyDirectories() {
    return archive.members().stream()
        .filter(ZipMember::isDirectory)
        .map(directory -> directory.name() + "/")
        .filter(directory -> !hasDirectory(directory))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public boolean isSymlink(String path) {
    ZipMember member = members.get(path);
    return member != null && member.isSymlink();
  }

  /// Returns the wheel's `.dist-info` directory, such as `demo-1.0.dist-info/`. If the directory is
  /// missing, derives the path from the release's name and version.
  public String findDistInfoDirectory(Release release) {
    return InstalledLayout.of(paths(), release).distInfoDirectory();
  }

  /// Returns a view of the wheel's files under the paths at which they are installed.
  public FileTreeWithRenamedPaths toInstalledLayout(Release release) {
    return installedLayouts.computeIfAbsent(
        release,
        _ ->
            new FileTreeWithRenamedPaths(
                this, InstalledLayout.of(paths(), release).place(paths())));
  }

  @Override
  public Optional<byte[]> readBytes(String path, int maxBytes) {
    ZipMember member = members.get(path);
    return member == null || member.size() > maxBytes
        ? Optional.empty()
        : Optional.of(readFirstBytes(path, maxBytes));
  }

  @Override
  public InputStream open(String path) {
    return archive.read(member(path));
  }

  @Override
  public FileContentFingerprint fingerprint(String path) {
    return fingerprintCache.computeIfAbsent(
        path, _ -> ExceptionTranslator.read(path, () -> open(path), hasher::computeFingerprint));
  }

  @Override
  public void close() {
    archive.close();
    saveAction.run();
  }
}
