package org.asaman.engine.source.checkout;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.engine.source.git.GitBlobId;
import org.asaman.engine.source.git.GitRunner;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.PortablePath;

/// The git work tree around a project, or that of a submodule. Paths are relative to its top.
///
/// @param tracked what git's index lists
/// @param committed what the checked-out commit holds
record GitWorkTree(
    GitRunner git,
    Optional<String> head,
    Map<String, Item> tracked,
    Map<String, Item> committed,
    OperatingSystem system) {
  /// A file, link or submodule, with git's mode and object name.
  record Item(String mode, String id) {
    boolean isSubmodule() {
      return mode.equals("160000");
    }
  }

  /// The nearest folder with a `.git`, from this one upwards.
  static Optional<Path> topOf(Path folder) {
    return Stream.iterate(folder, Objects::nonNull, Path::getParent)
        .filter(above -> Files.exists(above.resolve(".git")))
        .findFirst();
  }

  static GitWorkTree at(Path top, Map<String, String> environment, OperatingSystem system) {
    GitRunner git = new GitRunner(top, environment, Duration.ofMinutes(2), 256L << 20);
    if (!git.text("rev-parse", "--show-cdup").isEmpty()) {
      throw AsamanException.badFile(top.resolve(".git"), "is not a repository", "");
    }
    Optional<String> head = git.find("rev-parse", "--quiet", "--verify", "HEAD");
    return new GitWorkTree(
        git,
        head,
        items(git.text("ls-files", "--stage", "-z"), 1),
        items(head.map(commit -> git.text("ls-tree", "-r", "-z", commit)).orElse(""), 2),
        system);
  }

  private static Map<String, Item> items(String listing, int idColumn) {
    Map<String, Item> items = new TreeMap<>();
    for (String line : listing.split("\0")) {
      int tab = line.indexOf('\t');
      if (tab > 0) {
        String[] columns = line.substring(0, tab).split(" ");
        items.put(line.substring(tab + 1), new Item(columns[0], columns[idColumn]));
      }
    }
    return items;
  }

  /// The work tree of a submodule.
  GitWorkTree inner(Path folder) {
    return at(folder, git.environment(), system);
  }

  Optional<WindowsCheckoutNormalizer> onWindows() {
    return system == OperatingSystem.WINDOWS
        ? Optional.of(WindowsCheckoutNormalizer.of(this))
        : Optional.empty();
  }

  Path top() {
    return git.folder();
  }

  /// Whether a folder belongs to this repository. An ignored one does not, nor an untracked one
  /// below a repository of the user's dot files.
  boolean owns(Path folder) {
    if (folder.equals(top())) {
      return true;
    }
    String prefix = PortablePath.between(top(), folder) + "/";
    return tracked.keySet().stream().anyMatch(path -> path.startsWith(prefix))
        || (!system.home(git.environment()).equals(Optional.of(top()))
            && !git.text("ls-files", "--others", "--exclude-standard", "--", ":(literal)" + prefix)
                .isEmpty());
  }

  Optional<Instant> commitTime() {
    return head.map(
            commit -> git.text("log", "-1", "--no-show-signature", "--format=%ct", commit, "--"))
        .filter(seconds -> seconds.matches("[0-9]{1,11}"))
        .map(seconds -> Instant.ofEpochSecond(Long.parseLong(seconds)));
  }

  /// The tracked paths that differ from the commit. `git status` would run the repository's filters
  /// outside the sandbox.
  List<String> changed() throws IOException {

    SortedSet<String> paths = new TreeSet<>(tracked.keySet());
    paths.addAll(committed.keySet());
    List<String> changed = new ArrayList<>();
    Optional<WindowsCheckoutNormalizer> windows = onWindows();
    for (String path : paths) {
      Item item = committed.get(path);
      if (item == null || !tracked.containsKey(path) || !isAsCommitted(path, item, windows)) {
        changed.add(path);
      }
    }
    return changed;
  }

  private boolean isAsCommitted(String path, Item item, Optional<WindowsCheckoutNormalizer> windows)
      throws IOException {
    Path file = top().resolve(path);
    if (item.isSubmodule()) {
      return Files.exists(file.resolve(".git"))
          && inner(file).head().equals(Optional.of(item.id()));
    }
    if (Files.isSymbolicLink(file)) {
      return holds(item, CheckoutSnapshot.text(Files.readSymbolicLink(file)).getBytes(UTF_8));
    }
    String mode =
        windows.isPresent()
            ? Objects.requireNonNull(tracked.get(path)).mode()
            : Files.isRegularFile(file) && FilePermissions.isExecutable(file) ? "100755" : "100644";
    if (!Files.isRegularFile(file) || !item.mode().equals(mode)) {
      return false;
    }
    if (windows.isPresent() && windows.get().holds(path, item)) {
      return true;
    }
    long size = Files.size(file);
    try (InputStream content = Files.newInputStream(file)) {
      return GitBlobId.names(item.id(), size, content)
          || (size < 16 << 20
              && git.text("check-attr", "eol", "--", path).endsWith(": crlf")
              && holds(item, WindowsCheckoutNormalizer.withLineFeeds(file)));
    }
  }

  static boolean holds(Item item, byte[] content) throws IOException {
    return GitBlobId.names(item.id(), content.length, new ByteArrayInputStream(content));
  }
}
