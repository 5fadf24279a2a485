package org.asaman.host.git;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.IOUtils;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.CommandScope;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.host.concurrent.ComputeOnceMap;

/// A commit in the user's local git repository.
public record LocalGitRevision(GitRunner git, String commit) {

  private static final long MAX_OUTPUT_BYTES = 256L << 20;

  /// The `git ls-files` option that skips a virtual environment which the user has neither
  /// committed nor put in `.gitignore`.
  private static final String EXCLUDE_ENVIRONMENTS = "--exclude=site-packages";

  /// Matches a line of `git ls-files -t --stage` for a regular file, except for files that a sparse
  /// checkout omits (tag `S`). The groups are the blob id and the path.
  private static final Pattern CHECKED_OUT_FILE_PATTERN =
      Pattern.compile("(?s)[^S] 100\\d{3} (\\p{XDigit}+) \\d\t(.*)");

  private static final Pattern OBJECT_HEADER_PATTERN =
      Pattern.compile("(?:\\p{XDigit}+ )?([a-z]+) (\\d+)");

  /// Returns the merge base of the given revision and `HEAD`. For a range `A...B`, returns the
  /// merge base of `A` and `B`.
  ///
  /// If git finds no merge base, as in a shallow clone, returns the first of the two commits.
  public static LocalGitRevision findMergeBase(
      Path folder, String revision, Map<String, String> environment) {
    LocalGitRevision base = resolve(folder, revision, environment);
    GitRunner git = base.git();
    String[] sides = revision.split("\\.\\.\\.", 2);
    Optional<String> headCommit =
        sides.length == 1 || sides[1].isEmpty()
            ? resolveCommit(git, "HEAD")
            : Optional.of(requireCommit(git, sides[1]));
    return new LocalGitRevision(
        git,
        headCommit
            .flatMap(head -> git.runOptional("merge-base", base.commit(), head))
            .orElse(base.commit()));
  }

  /// Resolves `revision` to a commit. For `A...B`, resolves `A`.
  public static LocalGitRevision resolve(
      Path folder, String revision, Map<String, String> environment) {
    // Use `--show-cdup` to get the repository root as a relative path. On a mapped Windows drive,
    // git and Java would disagree about the absolute path.
    Path root =
        PathCanonicalizer.of(folder)
            .resolve(askOnce(runnerIn(folder, environment), "rev-parse", "--show-cdup").orElse(""))
            .normalize();
    GitRunner git = runnerIn(root, environment);
    return new LocalGitRevision(git, requireCommit(git, revision.split("\\.\\.\\.", 2)[0]));
  }

  private static String requireCommit(GitRunner git, String revision) {
    return resolveCommit(git, revision).orElseThrow(() -> unknownRevisionError(git, revision));
  }

  /// Returns the name of the repository's default branch, such as `origin/main`. Prefers a remote's
  /// branch, because a local one may have commits that nobody has reviewed.
  public static Optional<String> findDefaultBranch(Path folder, Map<String, String> environment) {
    return findDefaultRef(folder, environment).map(LocalGitRevision::shortenRef);
  }

  public static String shortenRef(String ref) {
    return ref.replaceFirst("^refs/(remotes|heads)/", "");
  }

  /// Returns the default branch's full name, which no tag or other branch can stand in for.
  public static Optional<String> findDefaultRef(Path folder, Map<String, String> environment) {
    List<String> refs =
        runnerIn(folder, environment)
            .run("for-each-ref", "--format", "%(refname) %(symref)", "refs/remotes", "refs/heads")
            .lines()
            .map(String::strip)
            .toList();
    // Among several remotes, one may be a contributor's fork.
    boolean hasOneRemote =
        refs.stream()
                .filter(ref -> ref.startsWith("refs/remotes/"))
                .map(ref -> ref.split("/", -1)[2])
                .distinct()
                .count()
            == 1;
    return Stream.of(
            "refs/remotes/origin/HEAD .+",
            "refs/remotes/origin/main",
            "refs/remotes/origin/master",
            hasOneRemote ? "refs/remotes/[^/]+/HEAD .+" : "refs/remotes/upstream/HEAD .+",
            "refs/heads/main",
            "refs/heads/master",
            "refs/heads/trunk")
        .flatMap(pattern -> refs.stream().filter(ref -> ref.matches(pattern)))
        .map(ref -> ref.replaceFirst("^.* ", ""))
        .findFirst();
  }

  /// Returns true if git might track the file at this relative path.
  ///
  /// For `a/b/c.txt`, it is enough that git tracks `a` or anything inside it. An exact lookup would
  /// miss files that are reached through a symlink or a submodule.
  public static boolean mayBeCommitted(Path path, Map<String, String> environment) {
    Path folder = Path.of("").toAbsolutePath();
    try {
      return !runnerIn(folder, environment)
          .run("ls-files", "--", ":(literal,icase)" + path.getName(0))
          .isEmpty();
    } catch (AsamanException _) {
      return ProjectRootFinder.isInRepository(folder);
    }
  }

  private static GitRunner runnerIn(Path folder, Map<String, String> environment) {
    return new GitRunner(folder, environment, Duration.ofMinutes(1), MAX_OUTPUT_BYTES);
  }

  static Optional<String> resolveCommit(GitRunner git, String revision) {
    return git.runOptional(
            "rev-parse", "--verify", "--quiet", "--end-of-options", revision + "^{commit}")
        .filter(commit -> commit.matches("\\p{XDigit}+"));
  }

  /// Returns the path that a file had in this commit, even if the file was moved later.
  ///
  /// Follows a move only if the file kept its name, such as `uv.lock`, or if the old and new names
  /// both end in `.txt`, as requirements files do.
  ///
  /// @param currentPath the file's path relative to the repository root
  public String findPathBeforeRename(Path currentPath) {
    String path = currentPath.toString().replace(currentPath.getFileSystem().getSeparator(), "/");
    if (askOnce(git, "rev-parse", "--verify", "--quiet", "--end-of-options", commit + ":" + path)
        .isPresent()) {
      return path;
    }

    String[] renameFields =
        git.run(
                "diff-index",
                "--cached",
                "--find-renames",
                "--diff-filter=R",
                "--name-status",
                "-z",
                commit,
                "--")
            .split("\0");
    for (int i = 0; i + 2 < renameFields.length; i += 3) {
      String oldPath = renameFields[i + 1];
      if (renameFields[i + 2].equals(path)
          && !("/" + oldPath + "/").matches("(?s).*/\\.{0,2}/.*")
          && (path.endsWith(".txt")
              ? oldPath.endsWith(".txt")
              : ("/" + oldPath).endsWith("/" + currentPath.getFileName()))) {
        return oldPath;
      }
    }
    return path;
  }

  /// Returns the latest commits, up to this one, that added or removed a line matching `pattern` in
  /// `file`. Follows only first parents, so a merged branch appears as its merge commit.
  ///
  /// @param file the path relative to the repository root
  /// @param pattern a POSIX regular expression
  public List<LocalGitRevision> findLastChanges(Path file, String pattern, int maxCount) {
    return log(
        "-" + maxCount, "--first-parent", "-m", "-G" + pattern, commit, "--", toPathspec(file));
  }

  /// Returns the commits that added `file`, including commits on merged branches. Returns an empty
  /// list for a shallow clone, because its oldest commit appears to add every file.
  public List<LocalGitRevision> findAdditions(Path file) {
    return isShallow(git) ? List.of() : findCommits("A", toPathspec(file));
  }

  private List<LocalGitRevision> findCommits(String changeType, String... pathspecs) {
    Stream<String> options =
        Stream.of(
            "--full-history",
            "--no-merges",
            "--no-renames",
            "--diff-filter=" + changeType,
            commit,
            "--");
    return log(Stream.concat(options, Stream.of(pathspecs)).toArray(String[]::new));
  }

  public Optional<LocalGitRevision> findParent() {
    return resolveCommit(git, commit + "^").map(id -> new LocalGitRevision(git, id));
  }

  /// Whether this commit or an earlier one has deleted or moved a file whose name matches a glob.
  ///
  /// @param exceptNames the names of files that do not count
  public boolean hasDeleted(String glob, List<String> exceptNames) {
    Stream<String> pathspecs =
        Stream.concat(
            Stream.of(":(glob)**/" + glob), exceptNames.stream().map(":(glob,exclude)**/"::concat));
    return !findCommits("D", pathspecs.toArray(String[]::new)).isEmpty();
  }

  private static String toPathspec(Path file) {
    return ":(literal)" + file.toString().replace(file.getFileSystem().getSeparator(), "/");
  }

  private List<LocalGitRevision> log(String... arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "log",
                "--root",
                "--text",
                "--no-patch",
                "--no-textconv",
                "--no-show-signature",
                "--format=%H"));
    command.addAll(List.of(arguments));
    return ExceptionTranslator.tryFind(() -> askOnce(git, command.toArray(String[]::new))).stream()
        .flatMap(String::lines)
        .map(id -> new LocalGitRevision(git, id))
        .toList();
  }

  private static boolean isShallow(GitRunner git) {
    return git.run("rev-parse", "--is-shallow-repository").equals("true");
  }

  private static AsamanException unknownRevisionError(GitRunner git, String revision) {
    return new AsamanException(
        isShallow(git)
            ? new Problem.Usage(
                "the git revision '" + revision + "' is missing from this shallow clone",
                Hint.of("fetch the branch or commit, as in `git fetch --depth=1 origin main`"),
                Hint.of("then pass `FETCH_HEAD` as the revision"))
            : new Problem.Usage(
                "unknown git revision '" + revision + "'",
                Hint.of("check the name, or run `git fetch`")));
  }

  /// Extracts files from this commit into `targetRoot`. Skips missing files, and symlinks that
  /// point outside the repository.
  ///
  /// @param destinations the files to create. To extract `a/b.txt`, pass `targetRoot/a/b.txt`.
  ///   Paths outside `targetRoot` are skipped
  public void extractFiles(Collection<Path> destinations, Path targetRoot) {
    List<Path> filesToCopy =
        destinations.stream()
            .map(Path::normalize)
            .distinct()
            .filter(file ->
                file.startsWith(targetRoot)
                    && targetRoot
                        .relativize(file)
                        .toString()
                        .chars()
                        .noneMatch(Character::isISOControl))
            .toList();
    if (filesToCopy.isEmpty()) {
      return;
    }
    String input =
        filesToCopy.stream()
            .map(file -> commit + ":" + PortablePath.relativize(targetRoot, file) + "\n")
            .collect(Collectors.joining());
    git.runStreaming(
        input,
        output -> {
          for (Path file : filesToCopy) {
            extractNextObject(output, file);
          }
        },
        "cat-file",
        "--batch",
        "--follow-symlinks");
  }

  private static void extractNextObject(InputStream output, Path file) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int nextByte = output.read();
        nextByte >= 0 && nextByte != '\n';
        nextByte = output.read()) {
      line.append((char) nextByte);
    }
    Matcher header = OBJECT_HEADER_PATTERN.matcher(line);
    if (!header.matches()) {
      return;
    }
    long remainingBytes = Long.parseLong(header.group(2));
    if (header.group(1).equals("blob")) {
      Files.createDirectories(file.resolveSibling(""));
      try (OutputStream out = Files.newOutputStream(file)) {
        remainingBytes -= IOUtils.copyLarge(output, out, 0, remainingBytes);
      }
    }
    output.skipNBytes(remainingBytes + 1);
  }

  /// Returns the absolute paths of this commit's files below a folder of the repository.
  public List<Path> listFiles(Path folder) {
    String path = PortablePath.relativize(git.folder(), folder);
    return folder.startsWith(git.folder())
        ? listPaths(
            "ls-tree",
            "-r",
            "--name-only",
            "-z",
            commit,
            "--",
            path.isEmpty() ? "." : ":(literal)" + path)
        : List.of();
  }

  /// Returns the files of the working tree that git does not ignore.
  public List<Path> listCurrentFiles() {
    return listPaths(
        "ls-files", "-z", "--cached", "--others", "--exclude-standard", EXCLUDE_ENVIRONMENTS);
  }

  /// Returns the files that were added, edited or removed since this commit. This avoids `git
  /// diff`, which would run the repository's filter commands.
  ///
  /// @param isRelevant selects the files to check for unstaged edits, which requires reading them
  public Set<Path> listChangedFiles(Predicate<Path> isRelevant) {
    Set<Path> files =
        new TreeSet<>(
            listPaths("diff-index", "--cached", "--name-only", "-z", "--no-renames", commit, "--"));
    files.addAll(
        listPaths("ls-files", "-z", "--others", "--exclude-standard", EXCLUDE_ENVIRONMENTS));
    for (String line : git.runForEntries("ls-files", "-z", "-t", "--stage")) {
      Matcher entry = CHECKED_OUT_FILE_PATTERN.matcher(line);
      if (entry.matches()) {
        resolvePath(entry.group(2))
            .filter(file -> isRelevant.test(file) && !hasContent(file, entry.group(1)))
            .ifPresent(files::add);
      }
    }
    return files;
  }

  /// Returns true if this commit has a regular file at the path of `file`, with the same content.
  public boolean hasSameContent(Path file) {
    return file.startsWith(git.folder())
        && git
            .runForEntries("ls-tree", "-z", commit, "--", toPathspec(git.folder().relativize(file)))
            .stream()
            .map(entry -> entry.split("\\s", 4))
            .anyMatch(entry -> entry[0].startsWith("100") && hasContent(file, entry[2]));
  }

  /// Returns true if `file` has the content of the git blob, either exactly or after converting
  /// CRLF to LF. Git may have converted the line endings on checkout.
  private static boolean hasContent(Path file, String blobId) {
    InputFile input = InputFile.of(file);
    try {
      if (!input.isRegularFile() || input.size() > MAX_OUTPUT_BYTES) {
        return false;
      }
      byte[] content = input.read((int) MAX_OUTPUT_BYTES);
      return GitBlobId.matches(blobId, content)
          || GitBlobId.matches(blobId, GitBlobId.withLfEndings(content));
    } catch (IOException _) {
      return false;
    }
  }

  private List<Path> listPaths(String... arguments) {
    return git.runForEntries(arguments).stream()
        .flatMap(path -> resolvePath(path).stream())
        .toList();
  }

  private Optional<Path> resolvePath(String path) {
    return ExceptionTranslator.tryParse(() -> git.folder().resolve(path));
  }

  /// Returns a file's content in this commit, or an empty string if the commit lacks it.
  public String readText(Path file) {
    return listFiles(file).contains(file)
        ? git.run("cat-file", "blob", commit + ":" + PortablePath.relativize(git.folder(), file))
        : "";
  }

  /// What git has told the current command about things that cannot change, such as a commit.
  private record Answers(ComputeOnceMap<List<?>, Optional<String>> byQuestion) {}

  private static Optional<String> askOnce(GitRunner git, String... arguments) {
    return CommandScope.get(Answers.class, () -> new Answers(new ComputeOnceMap<>()))
        .byQuestion()
        .get(List.of(git.folder(), List.of(arguments)), () -> git.runOptional(arguments));
  }
}
