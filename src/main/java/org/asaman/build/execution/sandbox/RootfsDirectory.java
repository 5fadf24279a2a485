package org.asaman.build.execution.sandbox;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.resource.ClasspathResources;

/// A root file system (rootfs), such as a container image, extracted to a host directory that is
/// never modified.
///
/// @param folder the host directory. Symlinks in it are resolved as in a chroot.
/// @param digest the Merkle tree digest of the directory's contents
public record RootfsDirectory(Path folder, Digest digest) {
  /// Top-level directories that are ignored in a root file system, because they hold only kernel
  /// interfaces or runtime state.
  public static final List<String> EXCLUDED_DIRECTORIES =
      List.of("proc", "sys", "dev", "run", "tmp", "home", "root");

  /// The kernel's limit on symlinks followed while resolving one path.
  private static final int MAX_SYMLINKS = 40;

  /// The file in which a root file system lists its environment variables, one `NAME=VALUE` per
  /// line. For a container image, these are the `ENV` settings.
  public static final String ENVIRONMENT_FILE = "etc/asaman/environment";

  /// The file that lists which conda package each library comes from, one `PATH PACKAGE VERSION`
  /// per line. The path of this file is relative to the root file system.
  public static final String LIBRARIES_FILE = "etc/asaman/libraries";

  /// The PATH to use if the rootfs does not define one.
  static final String DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  private static final int MAX_PATH_ENTRIES = 100;

  /// The size limit for the file that defines environment variables. The kernel refuses to start a
  /// program if its variables are too large.
  private static final long MAX_ENVIRONMENT_BYTES = 1L << 20;

  private static final Pattern VARIABLE_PATTERN = Pattern.compile("([A-Za-z_][A-Za-z0-9_]*)=(.*)");

  /// Returns the source of a Python module that makes the order of directory listings independent
  /// of the file system.
  public static String sortedListingsScript() {
    return ClasspathResources.text("engine/exec/listings.py");
  }

  /// Reads the environment variables that this root file system defines, such as a container
  /// image's PATH.
  public SortedMap<String, String> readEnvironment() {
    SortedMap<String, String> variables = new TreeMap<>();
    Path file = resolve(ENVIRONMENT_FILE);
    if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      if (ExceptionTranslator.read(file, () -> Files.size(file)) > MAX_ENVIRONMENT_BYTES) {
        throw AsamanException.badFile(
            file,
            "the image's environment variables exceed " + (MAX_ENVIRONMENT_BYTES >> 10) + " KiB",
            Hint.of("remove some variables from the image that you pass with `--root`"));
      }
      ExceptionTranslator.read(file, () -> Files.readString(file))
          .lines()
          .map(VARIABLE_PATTERN::matcher)
          .filter(Matcher::matches)
          .forEach(match -> variables.put(match.group(1), match.group(2)));
    }
    return variables;
  }

  /// Resolves a path in the rootfs to a host path, following symlinks as in a chroot. The result
  /// need not exist, and never escapes `folder`.
  public Path resolve(String path) {
    return resolve(folder, path, _ -> {});
  }

  /// Resolves `path` as if `root` were `/`, and passes each symlink on the way to `onSymlink`.
  static Path resolve(Path root, String path, Consumer<Path> onSymlink) {
    Deque<String> pendingSegments = new ArrayDeque<>(splitPath(path));
    Path current = root;
    int symlinkCount = 0;
    while (!pendingSegments.isEmpty()) {
      String segment = pendingSegments.pop();
      if (segment.equals("..")) {
        current = current.equals(root) ? root : Objects.requireNonNull(current.getParent());
        continue;
      }
      Path next = current.resolve(segment);
      if (!Files.isSymbolicLink(next)) {
        current = next;
        continue;
      }
      if (++symlinkCount > MAX_SYMLINKS) {
        // Report a symlink loop by returning a path that does not exist.
        return root.resolve(".too-many-links");
      }
      onSymlink.accept(next);
      String target = readSymlink(next);
      splitPath(target).reversed().forEach(pendingSegments::push);
      current = target.startsWith("/") ? root : current;
    }
    return current;
  }

  /// Searches the PATH of this rootfs for an executable, and returns its host path.
  public Optional<Path> findProgram(String name) {
    return Stream.of(readEnvironment().getOrDefault("PATH", DEFAULT_PATH).split(":"))
        .distinct()
        .limit(MAX_PATH_ENTRIES)
        .map(directory -> resolve(directory + "/" + name))
        .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
        .filter(Files::isExecutable)
        .findFirst();
  }

  static String readSymlink(Path link) {
    // An unreadable symlink is treated as having no target.
    return ExceptionTranslator.tryRead(() -> Files.readSymbolicLink(link).toString()).orElse("");
  }

  private static List<String> splitPath(String path) {
    return Arrays.stream(path.split("/"))
        .filter(segment -> !segment.isEmpty() && !segment.equals("."))
        .toList();
  }
}
