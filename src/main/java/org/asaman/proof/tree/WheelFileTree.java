package org.asaman.proof.tree;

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
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// The files of an open wheel.
public final class WheelFileTree implements FileTree, AutoCloseable {
  /// The wheel's own `.dist-info` folder among its [#installed] paths.
  public static final String INFO = ".dist-info/";

  /// What is installed outside `site-packages`, such as `.data/scripts/`.
  public static final String DATA = ".data/";

  /// Files are streamed, so a wheel may be larger than one that is rebuilt.
  private static final ArchiveLimits LIMITS =
      new ArchiveLimits(
          16L << 30,
          ArchiveLimits.DEFAULT.maxMembers(),
          ArchiveLimits.DEFAULT.maxCompressionRatio());

  private static final Pattern LIBRARY = Pattern.compile("(?s)(purelib|platlib)/([^./].*)");

  private final ZipArchive archive;
  private final TreeMap<String, ZipMember> members = new TreeMap<>();
  private final Map<String, FileContentFingerprint> fingerprints = new HashMap<>();
  private final FileContentFingerprint.Reader reader = new FileContentFingerprint.Reader();

  /// Opens a wheel.
  ///
  /// @param name what a refusal calls the wheel
  public WheelFileTree(String name, Path wheel) {
    archive = ZipArchive.open(name, wheel, LIMITS);
    archive.members().stream()
        .filter(member -> !member.isDirectory())
        .forEach(member -> members.put(member.name(), member));
  }

  @Override
  public NavigableSet<String> paths() {
    return members.navigableKeySet();
  }

  public List<String> pathsInArchiveOrder() {
    return archive.members().stream().map(ZipMember::name).filter(this::has).toList();
  }

  public boolean isCaseSensitive() {
    return archive.isCaseSensitive();
  }

  /// The file must exist.
  public ZipMember member(String path) {
    return Objects.requireNonNull(members.get(path), path);
  }

  @Override
  public boolean isExecutable(String path) {
    return member(path).isExecutableForUv(); // uv asks for less than pip
  }

  @Override
  public SortedSet<String> emptyFolders() {
    return archive.members().stream()
        .filter(ZipMember::isDirectory)
        .map(folder -> folder.name() + "/")
        .filter(folder -> !hasFolder(folder))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public boolean isLink(String path) {
    ZipMember member = members.get(path);
    return member != null && member.isSymlink();
  }

  /// The first `.dist-info` folder that is named like the release, or else the usual name.
  public String infoFolder(Release release) {
    return paths().stream()
        .filter(path -> path.contains(INFO))
        .map(ArchiveMemberPaths::top)
        .filter(top ->
            top.endsWith(INFO) && names(top.substring(0, top.length() - INFO.length()), release))
        .findFirst()
        .orElse(release.name().value().replace('-', '_') + "-" + release.version() + INFO);
  }

  private static boolean names(String stem, Release release) {
    int dash = stem.lastIndexOf('-');
    return dash > 0
        && release.hasName(stem.substring(0, dash))
        && Version.tryParse(stem.substring(dash + 1)).equals(Optional.of(release.version()));
  }

  /// The files by where they get installed: relative to `site-packages`, or below [#INFO] or
  /// [#DATA]. Leaves out each file whose place installers or systems disagree on.
  public PathMappedFileTree installed(Release release) {
    String info = infoFolder(release);
    // uv moves only the files of the folder that is spelled like `.dist-info`.
    String data = info.substring(0, info.length() - INFO.length()) + DATA;
    NavigableMap<String, String> places = new TreeMap<>();
    for (String path : paths()) {
      String top = ArchiveMemberPaths.top(path).toLowerCase(Locale.ROOT);
      if (path.startsWith(info)) {
        places.put(INFO + path.substring(info.length()), path);
      } else if (!top.equals(INFO) && !top.endsWith(DATA)) {
        places.put(path, path);
      }
    }
    // Some systems keep `purelib` and `platlib` apart, so a package must be in one of them.
    Map<String, String> schemes = new HashMap<>();
    places.keySet().forEach(path -> schemes.put(path.split("/", 2)[0], ""));
    for (String path : below(data)) {
      String inner = path.substring(data.length());
      Matcher library = LIBRARY.matcher(inner);
      if (!library.matches()) {
        places.put(DATA + inner, path);
      } else if (schemes
          .computeIfAbsent(library.group(2).split("/", 2)[0], _ -> library.group(1))
          .equals(library.group(1))) {
        places.put(library.group(2), path);
      }
    }
    return new PathMappedFileTree(this, places);
  }

  @Override
  public Optional<byte[]> content(String path, int most) {
    ZipMember member = members.get(path);
    return member == null || member.size() > most
        ? Optional.empty()
        : Optional.of(head(path, most));
  }

  @Override
  public InputStream open(String path) {
    return archive.read(member(path));
  }

  @Override
  public FileContentFingerprint fingerprint(String path) {
    return fingerprints.computeIfAbsent(path, _ -> reader.read(this, path));
  }

  @Override
  public void close() {
    archive.close();
  }
}
