package org.asaman.proof.check.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
// other files that a check needs are read later.
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.archive.Limits;
import org.asaman.formats.archive.MemberSink;
import org.asaman.formats.archive.SourceArchive;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.jspecify.annotations.Nullable;

/// The files of a source distribution, by path below its top folder. Threads may share it.
///
/// One pass hashes every file and keeps the build settings. The archive must stay in place: the few
public final class SdistFiles {
  /// The largest file that is read as a whole. Larger ones are only compared by hash.
  public static final int MOST_TEXT = 4 << 20;

  private static final int MOST_KEPT = 16 << 20;
  private static final int MOST_LINKED = 100_000;
  private static final Pattern SETTINGS =
      Pattern.compile(
          "PKG-INFO|pyproject\\.toml|setup\\.(py|cfg)|Cargo\\.toml|(.*/)?meson\\.build|.*\\.egg-info/(requires|entry_points|top_level|namespace_packages)\\.txt");

  private final String fileName;
  private final Optional<Path> archive;
  private final Function<String, Optional<byte[]>> loader;
  private final Map<String, String> links = new TreeMap<>();
  private final NavigableMap<String, Fingerprint> files = new TreeMap<>();
  private final Map<String, List<String>> pathsByLines = new HashMap<>();
  private final Map<Fingerprint, byte[]> kept = new ConcurrentHashMap<>();
  private final Map<String, List<String>> pathsByName = new HashMap<>();
  private long keptBytes;
  private @Nullable BuildFiles buildFiles;

  private SdistFiles(
      String fileName, Optional<Path> archive, Function<String, Optional<byte[]>> loader) {
    this.loader = loader;
    this.fileName = fileName;
    this.archive = archive;
  }

  /// Reads an archive in one pass.
  ///
  /// @throws AsamanException if the archive is malformed or too large
  public static SdistFiles read(String fileName, Path archive) {
    SdistFiles sdist = new SdistFiles(fileName, Optional.of(archive), _ -> Optional.empty());
    sdist.links.putAll(sdist.pass(sdist::add));
    sdist.follow();
    sdist.follow(); // links to links
    return sdist.indexed();
  }

  /// A source that is no archive, such as a commit.
  public static SdistFiles of(
      String name, Map<String, Fingerprint> files, Function<String, Optional<byte[]>> loader) {
    SdistFiles source = new SdistFiles(name, Optional.empty(), loader);
    source.files.putAll(files);
    return source.indexed();
  }

  private SdistFiles indexed() {
    files.forEach((path, file) ->
        pathsByLines.computeIfAbsent(file.lines(), _ -> new ArrayList<>(1)).add(path));
    pathsByName.putAll(below("").collect(Collectors.groupingBy(FilePaths::name)));
    return this;
  }

  /// The target of each link, as a path below the top folder.
  public Map<String, String> links() {
    return Collections.unmodifiableMap(links);
  }

  /// The files with this name, in any folder.
  List<String> named(String name) {
    return pathsByName.getOrDefault(name, List.of());
  }

  public Optional<Fingerprint> file(String path) {
    return Optional.ofNullable(files.get(path));
  }

  public boolean has(String path) {
    return files.containsKey(path);
  }

  /// The paths that start with a prefix, in order.
  public Stream<String> below(String prefix) {
    return Stream.iterate(
        files.ceilingKey(prefix),
        path -> path != null && path.startsWith(prefix),
        files::higherKey);
  }

  /// The files with this content, apart from line ends.
  public List<String> copiesOf(Fingerprint content) {
    return pathsByLines.getOrDefault(content.lines(), List.of());
  }

  /// The text of a file of build settings; empty if it is missing.
  public String settings(String path) {
    return file(path)
        .flatMap(file -> Optional.ofNullable(kept.get(file)).or(() -> loader.apply(path)))
        .map(bytes -> new String(bytes, UTF_8).replace("\r\n", "\n"))
        .orElse("");
  }

  public synchronized BuildFiles buildFiles() {
    if (buildFiles == null) {
      buildFiles = new BuildFiles(this);
    }
    return buildFiles;
  }

  /// Passes on the content of these files, in at most one pass. Skips those above 4 MiB.
  public synchronized void visit(Set<String> paths, BiConsumer<String, byte[]> visitor) {
    Map<Fingerprint, List<String>> wanted = new HashMap<>();
    for (String path : paths) {
      Fingerprint file = files.get(path);
      if (file != null && file.size() <= MOST_TEXT) {
        byte[] content = kept.get(file);
        if (archive.isEmpty()) {
          loader.apply(path).ifPresent(loaded -> visitor.accept(path, loaded));
        } else if (content == null) {
          wanted.computeIfAbsent(file, _ -> new ArrayList<>()).add(path);
        } else {
          visitor.accept(path, content);
        }
      }
    }
    if (wanted.isEmpty()) {
      return;
    }
    pass((path, in) -> {
      Fingerprint file = Objects.requireNonNull(files.get(path));
      List<String> names = wanted.remove(file);
      if (names != null) {
        byte[] content = in.readNBytes(MOST_TEXT);
        keep(file, content);
        names.forEach(name -> visitor.accept(name, content));
      }
    });
  }

  private void add(String path, InputStream in) throws IOException {
    if (!SETTINGS.matcher(path).matches()) {
      files.put(path, Fingerprint.of(in));
      return;
    }
    byte[] content = in.readNBytes(MOST_TEXT + 1);
    Fingerprint file = Fingerprint.of(new ByteArrayInputStream(content));
    if (content.length > MOST_TEXT || !keep(file, content)) {
      throw refused(path, "exceeds the limit for build settings: 4 MiB each, 16 MiB in all");
    }
    files.put(path, file);
  }

  private boolean keep(Fingerprint file, byte[] content) {
    if (keptBytes + content.length > MOST_KEPT) {
      return false;
    }
    keptBytes += content.length;
    kept.put(file, content);
    return true;
  }

  private void follow() {
    int count = 0;
    for (Map.Entry<String, String> link : links.entrySet()) {
      String target = link.getValue();
      for (String path : has(target) ? List.of(target) : below(target + "/").toList()) {
        if (++count > MOST_LINKED) {
          throw refused(link.getKey(), "links to more than " + MOST_LINKED + " files");
        }
        file(path)
            .ifPresent(file -> files.put(link.getKey() + path.substring(target.length()), file));
      }
    }
  }

  private AsamanException refused(String path, String what) {
    return new AsamanException(new Problem.BadArchive(fileName, path, what));
  }

  /// Takes the content of one file.
  public interface FileReader {
    void read(String path, InputStream content) throws IOException;
  }

  /// Reads every regular file, and returns the target of each link.
  public Map<String, String> pass(FileReader reader) {
    Map<String, String> links = new TreeMap<>();
    SourceArchive.read(
        fileName,
        archive.orElseThrow(),
        Limits.DEFAULT,
        new MemberSink() {
          private String top = "";

          @Override
          public void directory(String path) {}

          @Override
          public void file(String path, boolean executable, InputStream content)
              throws IOException {
            reader.read(inner(path), content);
          }

          @Override
          public void symlink(String path, String target) {
            links.put(inner(path), FilePaths.normal(FilePaths.folder(inner(path)) + target));
          }

          @Override
          public void hardLink(String path, String existing) {
            links.put(inner(path), inner(existing));
          }

          private String inner(String path) {
            if (top.isEmpty()) {
              top = path.substring(0, path.indexOf('/') + 1);
            }
            if (top.isEmpty() || !path.startsWith(top)) {
              throw refused(path, "is outside the top folder of the source");
            }
            return path.substring(top.length());
          }
        });
    return links;
  }
}
