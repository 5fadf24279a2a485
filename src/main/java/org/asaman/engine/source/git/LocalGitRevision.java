package org.asaman.engine.source.git;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.io.IOUtils;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.ProjectRoot;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.PortablePath;

/// One commit of the repository that the user works in.
public record LocalGitRevision(GitRunner git, String commit) {
  private static final Duration TIME = Duration.ofMinutes(1);
  private static final long MOST_BYTES = 256L << 20;
  private static final Pattern WITH_CONTENT = Pattern.compile("(?:\\p{XDigit}+ )?([a-z]+) (\\d+)");

  /// The commit at which the work in a folder's repository left a revision: their merge base. If a
  /// shallow clone lacks that, it is the revision itself. `A...B` names both sides.
  public static LocalGitRevision find(Path folder, String name, Map<String, String> environment) {
    LocalGitRevision base = tip(folder, name, environment);
    GitRunner git = base.git();
    String[] sides = name.split("\\.\\.\\.", 2);
    Optional<String> own =
        sides.length == 1 || sides[1].isEmpty()
            ? commit(git, "HEAD")
            : Optional.of(commit(git, sides[1]).orElseThrow(() -> unknown(git, sides[1])));
    return new LocalGitRevision(
        git,
        own.flatMap(head -> git.find("merge-base", base.commit(), head)).orElse(base.commit()));
  }

  /// The commit that a revision names. Of `A...B` that is `A`.
  public static LocalGitRevision tip(Path folder, String name, Map<String, String> environment) {
    // Git would name another drive than Java does, where one stands for a folder or a share.
    Path top =
        RealPath.of(folder)
            .resolve(
                new GitRunner(folder, environment, TIME, MOST_BYTES).text("rev-parse", "--show-cdup"))
            .normalize();
    GitRunner git = new GitRunner(top, environment, TIME, MOST_BYTES);
    String base = name.split("\\.\\.\\.", 2)[0];
    return new LocalGitRevision(git, commit(git, base).orElseThrow(() -> unknown(git, base)));
  }

  /// Whether a commit may have supplied a relative path, also through a link or a submodule.
  public static boolean mayBeCommitted(Path path, Map<String, String> environment) {
    Path folder = Path.of("").toAbsolutePath();
    try {
      return !new GitRunner(folder, environment, TIME, MOST_BYTES)
          .text("ls-files", "--", ":(literal,icase)" + path.getName(0))
          .isEmpty();
    } catch (AsamanException _) {
      return Files.exists(ProjectRoot.ancestorsInRepository(folder).getLast().resolve(".git"));
    }
  }

  static Optional<String> commit(GitRunner git, String name) {
    return git.find("rev-parse", "--verify", "--quiet", "--end-of-options", name + "^{commit}")
        .filter(commit -> commit.matches("\\p{XDigit}+"));
  }

  /// Where the commit has a file that git knows to have moved since, keeping its kind of name.
  ///
  /// @param today relative to the top of the repository
  public String pathOf(Path today) {
    String path = today.toString().replace(today.getFileSystem().getSeparator(), "/");
    if (git.find("rev-parse", "--verify", "--quiet", "--end-of-options", commit + ":" + path)
        .isPresent()) {
      return path;
    }

    String[] moves =
        git.text(
                "diff-index",
                "--cached",
                "--find-renames",
                "--diff-filter=R",
                "--name-status",
                "-z",
                commit,
                "--")
            .split("\0");
    for (int i = 0; i + 2 < moves.length; i += 3) {
      String old = moves[i + 1];
      if (moves[i + 2].equals(path)
          && !("/" + old + "/").matches("(?s).*/\\.{0,2}/.*")
          && (path.endsWith(".txt")
              ? old.endsWith(".txt")
              : ("/" + old).endsWith("/" + today.getFileName()))) {
        return old;
      }
    }
    return path;
  }

  private static AsamanException unknown(GitRunner git, String name) {
    return new AsamanException(
        git.text("rev-parse", "--is-shallow-repository").equals("true")
            ? new Problem.Usage(
                "this shallow clone lacks '" + name + "'",
                "run git fetch --depth=1 origin BRANCH-OR-COMMIT, and name FETCH_HEAD")
            : new Problem.Usage(
                "git does not know '" + name + "'", "check the name, or run git fetch"));
  }

  /// Fills in those of the files that the commit has. Follows links only within the commit.
  ///
  /// @param root an own folder that stands for the top of the repository; files outside it are
  ///   skipped
  public void copy(Collection<Path> files, Path root) {
    List<Path> wanted =
        files.stream()
            .map(Path::normalize)
            .distinct()
            .filter(file ->
                file.startsWith(root)
                    && root.relativize(file).toString().chars().noneMatch(Character::isISOControl))
            .toList();
    if (wanted.isEmpty()) {
      return;
    }
    String input =
        wanted.stream()
            .map(file -> commit + ":" + PortablePath.between(root, file) + "\n")
            .collect(Collectors.joining());
    git.stream(
        input,
        output -> {
          for (Path file : wanted) {
            copyNext(output, file);
          }
        },
        "cat-file",
        "--batch",
        "--follow-symlinks");
  }

  private static void copyNext(InputStream output, Path file) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = output.read(); next >= 0 && next != '\n'; next = output.read()) {
      line.append((char) next);
    }
    Matcher header = WITH_CONTENT.matcher(line);
    if (!header.matches()) {
      return;
    }
    long left = Long.parseLong(header.group(2));
    if (header.group(1).equals("blob")) {
      Files.createDirectories(file.resolveSibling(""));
      try (OutputStream copy = Files.newOutputStream(file)) {
        left -= IOUtils.copyLarge(output, copy, 0, left);
      }
    }
    output.skipNBytes(left + 1);
  }
}
