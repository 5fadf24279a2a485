package org.asaman.engine.source.git;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The branches and tags of a repository. Pull requests are left out: anyone can open one.
///
/// @param mainBranches those with the usual names of a main branch, or the only branch
public record GitRefs(List<Ref> branches, List<Ref> mainBranches, List<Ref> tags) {
  private static final List<String> MAIN = List.of("main", "master", "trunk", "develop");
  private static final Pattern LINE =
      Pattern.compile("(" + GitObjectFormat.ID + ")\t([^\\s^]+)(\\^\\{})?");

  /// How hosts and CI systems name them: `pull/7/merge`, `origin/pr/7`, `origin/PR-7`.
  private static final Pattern PULL_REQUEST =
      Pattern.compile(
          "(?i)refs/(?!heads/|tags/)(.*/)?(pull|pr|mr|change|(pull|merge)[-_]?request)s?[-/]\\d+([-/].*)?");

  /// A branch or tag.
  ///
  /// @param object the commit, or the annotated tag that leads to it
  public record Ref(String name, String object, String commit) {}

  /// Reads the output of `git ls-remote --symref`.
  ///
  /// @param ownClone whether remote-tracking branches and a detached `HEAD` count as branches
  static GitRefs parse(String listing, boolean ownClone) {
    Map<String, Ref> all = new LinkedHashMap<>();
    Set<String> symbolic = new HashSet<>();
    listing
        .lines()
        .forEach(line -> {
          Matcher ref = LINE.matcher(line);
          if (ref.matches()) {
            all.merge(
                ref.group(2),
                new Ref(ref.group(2), ref.group(1), ref.group(1)),
                (tag, peeled) ->
                    ref.group(3) == null
                        ? tag
                        : new Ref(tag.name(), tag.object(), peeled.commit()));
          } else if (line.startsWith("ref: ")) {
            symbolic.add(line.substring(line.indexOf('\t') + 1));
          }
        });
    List<Ref> branches = new ArrayList<>(below(all, "refs/heads/"));
    List<Ref> main = new ArrayList<>(branches.size() == 1 ? branches : main(branches, ""));
    if (ownClone) {
      List<Ref> tracking =
          below(all, "refs/remotes/").stream()
              .filter(ref -> !ref.name().endsWith("/HEAD"))
              .filter(ref -> !PULL_REQUEST.matcher("refs/remotes/" + ref.name()).matches())
              .toList();
      branches.addAll(tracking);
      main.addAll(main(tracking, "origin/"));
      Optional<Ref> detached =
          Optional.ofNullable(all.get("HEAD"))
              .filter(head -> !symbolic.contains("HEAD") && !isPullRequest(head, all));
      detached.ifPresent(branches::add);
      detached.filter(_ -> main.isEmpty()).ifPresent(main::add);
    }
    return new GitRefs(List.copyOf(branches), List.copyOf(main), below(all, "refs/tags/"));
  }

  private static boolean isPullRequest(Ref head, Map<String, Ref> all) {
    return all.values().stream()
        .anyMatch(ref ->
            ref.commit().equals(head.commit()) && PULL_REQUEST.matcher(ref.name()).matches());
  }

  private static List<Ref> below(Map<String, Ref> all, String prefix) {
    return all.values().stream()
        .filter(ref -> ref.name().startsWith(prefix))
        .map(ref -> new Ref(ref.name().substring(prefix.length()), ref.object(), ref.commit()))
        .toList();
  }

  private static List<Ref> main(List<Ref> branches, String prefix) {
    return MAIN.stream()
        .flatMap(name -> branches.stream().filter(branch -> branch.name().equals(prefix + name)))
        .toList();
  }
}
