package org.asaman.proof.compare.filetree;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.requirements.Release;

/// A [FileTree] that reads files directly from a wheel archive.
public final class WheelFileTree implements FileTree, AutoCloseable {
  /// The path prefix that replaces `<name>-<version>.dist-info/` in the tree returned by
  /// [#toInstalledLayout].
  public static final String DIST_INFO_DIRECTORY = ".dist-info/";

  /// The path prefix that [#toInstalledLayout] gives to files installed outside `site-packages`, as
  /// in `.data/scripts/tool`.
  public static final String DATA_DIRECTORY = ".data/";

  /// Raises the default archive size limit to 16 GiB. This is safe because wheel members are
  /// streamed, not extracted.
  private static final ArchiveLimits ARCHIVE_LIMITS =
      new ArchiveLimits(
          16L << 30,
          ArchiveLimits.DEFAULT.maxMembers(),
          ArchiveLimits.DEFAULT.maxCompressionRatio());

  private static final Pattern PURELIB_OR_PLATLIB_PATTERN =
      Pattern.compile("(?s)(purelib|platlib)/([^./].*)");

  private final ZipArchive archive;
  private final TreeMap<String, ZipMember> members = new TreeMap<>();
  private final Map<String, FileContentFingerprint> fingerprintCache = new HashMap<>();
  private final FileContentFingerprint.Hasher hasher = new FileContentFingerprint.Hasher();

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
    return paths().stream()
        .filter(path -> path.contains(DIST_INFO_DIRECTORY))
        .map(ArchiveMemberPaths::topLevelDirectory)
        .filter(topLevelDirectory ->
            topLevelDirectory.endsWith(DIST_INFO_DIRECTORY)
                && release.hasNameAndVersion(
                    topLevelDirectory.substring(
                        0, topLevelDirectory.length() - DIST_INFO_DIRECTORY.length())))
        .findFirst()
        .orElse(
            release.name().value().replace('-', '_')
                + "-"
                + release.version()
                + DIST_INFO_DIRECTORY);
  }

  /// Returns a view of the wheel's files at their install paths, relative to `site-packages`. For
  /// example, `demo-1.0.data/purelib/a.py` becomes `a.py`.
  public FileTreeWithRenamedPaths toInstalledLayout(Release release) {
    String distInfoDirectory = findDistInfoDirectory(release);
    // uv recognizes a `.data` directory only if its `<name>-<version>` prefix exactly matches that
    // of `.dist-info`.
    String dataDirectory =
        distInfoDirectory.substring(0, distInfoDirectory.length() - DIST_INFO_DIRECTORY.length())
            + DATA_DIRECTORY;
    // Metadata goes under the placeholder `.dist-info/`, and files outside `site-packages`, such as
    // scripts, go under `.data/`. A file is omitted if installers or systems disagree on where it
    // belongs.
    NavigableMap<String, String> membersByInstallPath = new TreeMap<>();
    for (String path : paths()) {
      String topLevelDirectory =
          ArchiveMemberPaths.topLevelDirectory(path).toLowerCase(Locale.ROOT);
      if (path.startsWith(distInfoDirectory)) {
        membersByInstallPath.put(
            DIST_INFO_DIRECTORY + path.substring(distInfoDirectory.length()), path);
      } else if (!topLevelDirectory.equals(DIST_INFO_DIRECTORY)
          && !topLevelDirectory.endsWith(DATA_DIRECTORY)) {
        membersByInstallPath.put(path, path);
      }
    }
    // Some systems install `purelib` and `platlib` into different directories, so a package must
    // not be split between the two.
    Map<String, String> schemesByTopLevelName = new HashMap<>();
    membersByInstallPath
        .keySet()
        .forEach(path -> schemesByTopLevelName.put(path.split("/", 2)[0], ""));
    for (String path : pathsUnder(dataDirectory)) {
      String relativePath = path.substring(dataDirectory.length());
      Matcher libraryMatcher = PURELIB_OR_PLATLIB_PATTERN.matcher(relativePath);
      if (!libraryMatcher.matches()) {
        membersByInstallPath.put(DATA_DIRECTORY + relativePath, path);
      } else if (schemesByTopLevelName
          .computeIfAbsent(libraryMatcher.group(2).split("/", 2)[0], _ -> libraryMatcher.group(1))
          .equals(libraryMatcher.group(1))) {
        membersByInstallPath.put(libraryMatcher.group(2), path);
      }
    }
    return new FileTreeWithRenamedPaths(this, membersByInstallPath);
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
    return fingerprintCache.computeIfAbsent(path, _ -> hasher.computeFingerprint(this, path));
  }

  @Override
  public void close() {
    archive.close();
  }
}
