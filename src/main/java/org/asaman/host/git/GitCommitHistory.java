package org.asaman.host.git;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.host.git.GitRefs.Ref;

/// Answers ancestry queries on a cached clone, which may hold only recent commits.
///
/// If an ancestor is not found locally, the connecting commits may just be missing. The full
/// history is therefore fetched before answering "not an ancestor".
///
/// @param ancestors caches each `[commit, descendant]` pair for which `git merge-base
///   --is-ancestor` has succeeded
record GitCommitHistory(
    GitRunner git, GitFetcher fetcher, GitObjectReader objectReader, Set<List<String>> ancestors) {
  private static final Pattern TREE_PATTERN =
      Pattern.compile("tree (" + GitObjectFormat.OBJECT_ID_REGEX + ")\n");
  private static final Pattern COMMIT_TIME_PATTERN =
      Pattern.compile("\ncommitter [^\n]*> (\\d{1,11}) ");

  Optional<GitCommit> findCommit(String id) {
    String rawCommit = readRawCommit(id);
    Matcher treeMatcher = TREE_PATTERN.matcher(rawCommit);
    Matcher timeMatcher = COMMIT_TIME_PATTERN.matcher(rawCommit);
    return treeMatcher.lookingAt()
        ? Optional.of(
            new GitCommit(
                id,
                treeMatcher.group(1),
                Instant.ofEpochSecond(
                    timeMatcher.find() ? Long.parseLong(timeMatcher.group(1)) : 0)))
        : Optional.empty();
  }

  private String readRawCommit(String commit) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    var _ = objectReader.copy(commit, "commit", CachedGitClone.MAX_OBJECT_BYTES, content);
    return content.toString(ISO_8859_1);
  }

  /// Returns the output of `git log --format` for one commit. Its UTF-8 bytes are decoded as
  /// ISO-8859-1, so each character represents one byte.
  String formatCommit(String commit, String format) {
    String output =
        git.run(
            "log",
            "-1",
            "--no-show-signature",
            "--no-use-mailmap",
            "--date=default",
            "--encoding=UTF-8",
            "--format=format:" + format + ".",
            commit);
    return new String(output.substring(0, output.length() - 1).getBytes(UTF_8), ISO_8859_1);
  }

  /// Fetches all ancestors of `tips` that the remote has, unless the clone already has them.
  void ensureFullHistory(Collection<String> tips) {
    if (!fetcher.findMissing(tips).isEmpty() || isShallow(tips)) {
      fetcher.fetchFullHistory(tips);
    }
  }

  /// Returns true if the local history of `tips` is truncated: it ends at a commit whose parents
  /// have not been fetched.
  boolean isShallow(Collection<String> tips) {
    if (!fetcher.isShallowClone()) {
      return false;
    }
    List<String> roots = new ArrayList<>();
    runLog(tips, roots::add, "--format=%H", "--max-parents=0");
    return roots.stream()
        .map(this::readRawCommit)
        .anyMatch(rawCommit -> !rawCommit.matches("(?s)tree \\w+\nauthor .*"));
  }

  boolean isAncestor(String commit, String descendant) {
    if (isAncestorLocally(commit, descendant)) {
      return true;
    }
    ensureFullHistory(List.of(descendant));
    return isAncestorLocally(commit, descendant);
  }

  boolean mayBeAncestor(String commit, String descendant) {
    boolean isNewer = !commit.equals(descendant) && isAncestorLocally(descendant, commit);
    return !isNewer && (isAncestor(commit, descendant) || isShallow(List.of(descendant)));
  }

  private boolean isAncestorLocally(String commit, String tip) {
    List<String> pair = List.of(commit, tip);
    if (commit.equals(tip) || ancestors.contains(pair)) {
      return true;
    }
    boolean isAncestor = git.runOptional("merge-base", "--is-ancestor", commit, tip).isPresent();
    if (isAncestor) {
      ancestors.add(pair);
    }
    return isAncestor;
  }

  void walk(
      List<Ref> branches,
      Optional<Instant> before,
      int maxCommits,
      BiConsumer<GitCommit, Ref> visitor) {
    Map<String, Ref> tips = new LinkedHashMap<>();
    branches.forEach(branch -> tips.putIfAbsent(branch.commit(), branch));
    ensureFullHistory(tips.keySet());
    List<String> options =
        new ArrayList<>(List.of("--format=%H %T %S %ct", "--max-count=" + maxCommits));
    before.ifPresent(cutoff -> options.add("--min-age=" + cutoff.getEpochSecond()));
    runLog(
        tips.keySet(),
        line -> {
          String[] fields = line.split(" ", -1);
          long epochSeconds =
              fields[3].isEmpty() || fields[3].length() > 11 ? 0 : Long.parseLong(fields[3]);
          visitor.accept(
              new GitCommit(fields[0], fields[1], Instant.ofEpochSecond(epochSeconds)),
              Objects.requireNonNull(tips.get(fields[2])));
        },
        options.toArray(String[]::new));
  }

  private void runLog(Collection<String> tips, Consumer<String> lineConsumer, String... options) {
    List<String> command =
        new ArrayList<>(List.of("log", "--stdin", "--no-show-signature", "--encoding=UTF-8"));
    command.addAll(List.of(options));
    git.forEachOutputLine(
        String.join("\n", tips) + "\n", lineConsumer, command.toArray(String[]::new));
  }
}
