package org.asaman.host.checkout;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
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
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.git.GitBlobId;
import org.asaman.host.git.GitRunner;
import org.asaman.host.process.OperatingSystem;

/// The git work tree that contains a project, or the work tree of a submodule.
///
/// @param head the id of the checked-out commit, or empty before the first commit
/// @param indexEntries the entries of the git index, by path relative to the root
/// @param headEntries the entries of the checked-out commit, by path relative to the root
record GitWorkTree(
    GitRunner git,
    Optional<String> head,
    Map<String, Entry> indexEntries,
    Map<String, Entry> headEntries,
    OperatingSystem operatingSystem) {
  /// The git file mode and object id of a file, symlink or submodule.
  record Entry(String mode, String id) {
    boolean isSubmodule() {
      return mode.equals("160000");
    }
  }

  /// Returns the nearest folder that contains `.git`, searching upwards from `folder`.
  static Optional<Path> findRoot(Path folder) {
    return Stream.iterate(folder, Objects::nonNull, Path::getParent)
        .filter(ancestor -> Files.exists(ancestor.resolve(".git")))
        .findFirst();
  }

  static GitWorkTree open(
      Path root, Map<String, String> environment, OperatingSystem operatingSystem) {
    GitRunner git = new GitRunner(root, environment, Duration.ofMinutes(2), 256L << 20);
    if (!git.run("rev-parse", "--show-cdup").isEmpty()) {
      throw AsamanException.badFile(
          root.resolve(".git"),
          "this is not a valid git repository",
          Hint.of("use a fresh clone of the project"));
    }
    if (!ExceptionTranslator.read(root, () -> belongsTo(root.toRealPath(), git))) {
      throw AsamanException.badFile(
          root.resolve(".git"),
          "it points to the repository of another directory, whose history is not this project's",
          Hint.of("delete it, or run `git worktree repair` if you have moved this directory"));
    }
    Optional<String> head = git.runOptional("rev-parse", "--quiet", "--verify", "HEAD");
    return new GitWorkTree(
        git,
        head,
        parseEntries(git.run("ls-files", "--stage", "-z"), 1),
        parseEntries(head.map(commit -> git.run("ls-tree", "-r", "-z", commit)).orElse(""), 2),
        operatingSystem);
  }

  /// Whether the repository that `.git` names belongs to this directory. In a stranger's archive,
  /// `.git` could name any repository on this machine. A repository outside the directory counts
  /// only if it lists the directory as a work tree, or if it has no work tree of its own.
  private static boolean belongsTo(Path root, GitRunner git) throws IOException {
    List<String> answers = git.run("rev-parse", "--git-dir", "--git-common-dir").lines().toList();
    Path own = root.resolve(answers.getFirst()).toRealPath();
    Path common = root.resolve(answers.getLast()).toRealPath();
    if (common.startsWith(root)) {
      return true;
    }
    if (own.equals(common)) {
      return !common.endsWith(".git")
          && !git.runOptional("config", "--bool", "core.bare").equals(Optional.of("true"));
    }
    Path named =
        own.resolve(SandboxGitDirectoryWriter.readTextOrEmpty(own.resolve("gitdir")).strip());
    return own.startsWith(common) && PathCanonicalizer.of(named.resolveSibling("")).equals(root);
  }

  private static Map<String, Entry> parseEntries(String listing, int idColumn) {
    Map<String, Entry> entries = new TreeMap<>();
    for (String line : listing.split("\0")) {
      int tab = line.indexOf('\t');
      if (tab > 0) {
        String[] columns = line.substring(0, tab).split(" ");
        entries.put(line.substring(tab + 1), new Entry(columns[0], columns[idColumn]));
      }
    }
    return entries;
  }

  GitWorkTree openSubmodule(Path folder) {
    return open(folder, git.environment(), operatingSystem);
  }

  Optional<WindowsCheckoutNormalizer> createWindowsNormalizer() {
    return operatingSystem == OperatingSystem.WINDOWS
        ? Optional.of(WindowsCheckoutNormalizer.of(this))
        : Optional.empty();
  }

  Path root() {
    return git.folder();
  }

  /// Returns true if `folder` belongs to this repository. The folder must contain a file that git
  /// tracks, or an untracked file that git does not ignore.
  ///
  /// If the repository root is the home directory, only tracked files count. Such a repository
  /// usually holds dotfiles, and has nothing to do with the projects in its subfolders.
  boolean owns(Path folder) {
    if (folder.equals(root())) {
      return true;
    }
    String prefix = PortablePath.relativize(root(), folder) + "/";
    return tracksFileIn(folder)
        || (!operatingSystem.home(git.environment()).equals(Optional.of(root()))
            && !git.run("ls-files", "--others", "--exclude-standard", "--", ":(literal)" + prefix)
                .isEmpty());
  }

  boolean tracksFileIn(Path folder) {
    String prefix = folder.equals(root()) ? "" : PortablePath.relativize(root(), folder) + "/";
    return indexEntries.keySet().stream().anyMatch(path -> path.startsWith(prefix));
  }

  Optional<Instant> readCommitTime() {
    return head.map(
            commit -> git.run("log", "-1", "--no-show-signature", "--format=%ct", commit, "--"))
        .filter(seconds -> seconds.matches("[0-9]{1,11}"))
        .map(seconds -> Instant.ofEpochSecond(Long.parseLong(seconds)));
  }

  /// Returns the tracked paths that differ from `HEAD`. This avoids `git status`, which would run
  /// the repository's filter commands outside the sandbox.
  List<String> findChangedPaths() throws IOException {

    SortedSet<String> paths = new TreeSet<>(indexEntries.keySet());
    paths.addAll(headEntries.keySet());
    List<String> changedPaths = new ArrayList<>();
    Optional<WindowsCheckoutNormalizer> normalizer = createWindowsNormalizer();
    for (String path : paths) {
      Entry entry = headEntries.get(path);
      if (entry == null
          || !indexEntries.containsKey(path)
          || !matchesCommit(path, entry, normalizer)) {
        changedPaths.add(path);
      }
    }
    return changedPaths;
  }

  private boolean matchesCommit(
      String path, Entry entry, Optional<WindowsCheckoutNormalizer> normalizer) throws IOException {
    Path file = root().resolve(path);
    if (entry.isSubmodule()) {
      return Files.exists(file.resolve(".git"))
          && openSubmodule(file).head().equals(Optional.of(entry.id()));
    }
    if (Files.isSymbolicLink(file)) {
      String target = CheckoutFileCollector.formatSymlinkTarget(Files.readSymbolicLink(file));
      return GitBlobId.matches(entry.id(), target.getBytes(UTF_8));
    }
    String mode =
        normalizer.isPresent()
            ? Objects.requireNonNull(indexEntries.get(path)).mode()
            : Files.isRegularFile(file) && FilePermissions.isExecutable(file) ? "100755" : "100644";
    if (!Files.isRegularFile(file) || !entry.mode().equals(mode)) {
      return false;
    }
    if (normalizer.isPresent() && normalizer.get().matchesAfterNormalizing(path, entry)) {
      return true;
    }
    return GitBlobId.matches(entry.id(), file)
        || (Files.size(file) < 16 << 20
            && git.run("check-attr", "eol", "--", path).endsWith(": crlf")
            && GitBlobId.matches(entry.id(), WindowsCheckoutNormalizer.readWithLfEndings(file)));
  }
}
