package org.asaman.engine.source.git;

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
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.engine.source.git.GitRefs.Ref;

/// Answers questions about the commits of a copy, which may have only the recent ones.
///
/// A path between two commits is true in any part of the history. That there is none is believed
/// only of a whole history, so the rest is fetched first.
record CommitHistory(GitRunner git, GitFetcher fetcher, GitObjectReader objects) {
  private static final Pattern TREE = Pattern.compile("tree (" + GitObjectFormat.ID + ")\n");
  private static final Pattern TIME = Pattern.compile("\ncommitter [^\n]*> (\\d{1,11}) ");

  Optional<GitCommit> commit(String id) {
    String text = text(id);
    Matcher tree = TREE.matcher(text);
    Matcher time = TIME.matcher(text);
    return tree.lookingAt()
        ? Optional.of(
            new GitCommit(
                id,
                tree.group(1),
                Instant.ofEpochSecond(time.find() ? Long.parseLong(time.group(1)) : 0)))
        : Optional.empty();
  }

  private String text(String commit) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    var _ = objects.copy(commit, "commit", CachedClone.MOST_OBJECT_BYTES, content);
    return content.toString(ISO_8859_1);
  }

  /// With one character for each byte.
  String formatted(String commit, String format) {
    String text =
        git.text(
            "log",
            "-1",
            "--no-show-signature",
            "--no-use-mailmap",
            "--date=default",
            "--encoding=UTF-8",
            "--format=format:" + format + ".",
            commit);
    return new String(text.substring(0, text.length() - 1).getBytes(UTF_8), ISO_8859_1);
  }

  /// Fetches all ancestors that the remote has.
  void complete(Collection<String> tips) {
    if (!fetcher.missing(tips).isEmpty() || isCut(tips)) {
      fetcher.history(tips);
    }
  }

  /// Whether the history ends at a commit that has parents.
  boolean isCut(Collection<String> tips) {
    List<String> roots = new ArrayList<>();
    log(tips, roots::add, "--format=%H", "--max-parents=0");
    return roots.stream()
        .map(this::text)
        .anyMatch(text -> !text.matches("(?s)tree \\w+\nauthor .*"));
  }

  boolean isAncestor(String commit, String of) {
    if (leadsTo(commit, of)) {
      return true;
    }
    complete(List.of(of));
    return leadsTo(commit, of);
  }

  boolean mayBeAncestor(String commit, String of) {
    boolean later = !commit.equals(of) && leadsTo(of, commit);
    return !later && (isAncestor(commit, of) || isCut(List.of(of)));
  }

  private boolean leadsTo(String commit, String tip) {
    return commit.equals(tip) || git.find("merge-base", "--is-ancestor", commit, tip).isPresent();
  }

  void visit(
      List<Ref> branches, Optional<Instant> before, int most, BiConsumer<GitCommit, Ref> visitor) {
    Map<String, Ref> tips = new LinkedHashMap<>();
    branches.forEach(branch -> tips.putIfAbsent(branch.commit(), branch));
    complete(tips.keySet());
    List<String> options = new ArrayList<>(List.of("--format=%H %T %S %ct", "--max-count=" + most));
    before.ifPresent(time -> options.add("--min-age=" + time.getEpochSecond()));
    log(
        tips.keySet(),
        line -> {
          String[] words = line.split(" ", -1);
          long time = words[3].isEmpty() || words[3].length() > 11 ? 0 : Long.parseLong(words[3]);
          visitor.accept(
              new GitCommit(words[0], words[1], Instant.ofEpochSecond(time)),
              Objects.requireNonNull(tips.get(words[2])));
        },
        options.toArray(String[]::new));
  }

  private void log(Collection<String> tips, Consumer<String> reader, String... options) {
    List<String> command =
        new ArrayList<>(List.of("log", "--stdin", "--no-show-signature", "--encoding=UTF-8"));
    command.addAll(List.of(options));
    git.lines(String.join("\n", tips) + "\n", reader, command.toArray(String[]::new));
  }
}
