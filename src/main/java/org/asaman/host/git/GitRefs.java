package org.asaman.host.git;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The branches and tags of a repository. Pull request refs are excluded as untrusted, because
/// anyone can open a pull request.
///
/// @param mainBranches the branches with a conventional name such as `main` or `master`, or the
///   repository's only branch
public record GitRefs(List<Ref> branches, List<Ref> mainBranches, List<Ref> tags) {
  private static final List<String> MAIN_BRANCH_NAMES =
      List.of("main", "master", "trunk", "develop");
  private static final Pattern REF_LINE_PATTERN =
      Pattern.compile("(" + GitObjectFormat.OBJECT_ID_REGEX + ")\t([^\\s^]+)(\\^\\{})?");

  /// Matches the pull request refs of git hosts and CI systems, such as `pull/7/merge`,
  /// `origin/pr/7` and `origin/PR-7`.
  private static final Pattern PULL_REQUEST_PATTERN =
      Pattern.compile(
          "(?i)refs/(?!heads/|tags/)(.*/)?(pull|pr|mr|change|(pull|merge)[-_]?request)s?[-/]\\d+([-/].*)?");

  /// A branch or tag.
  ///
  /// @param objectId the id of the tag object for an annotated tag, and otherwise equal to `commit`
  public record Ref(String name, String objectId, String commit) {}

  /// Parses the output of `git ls-remote --symref`.
  ///
  /// @param isUserClone true for the user's local clone, where remote-tracking branches and a
  ///   detached `HEAD` also count as branches
  static GitRefs parse(String listing, boolean isUserClone) {
    Map<String, Ref> refsByName = new LinkedHashMap<>();
    Set<String> symbolicRefs = new HashSet<>();
    listing
        .lines()
        .forEach(line -> {
          Matcher matcher = REF_LINE_PATTERN.matcher(line);
          if (matcher.matches()) {
            refsByName.merge(
                matcher.group(2),
                new Ref(matcher.group(2), matcher.group(1), matcher.group(1)),
                (tag, peeledRef) ->
                    matcher.group(3) == null
                        ? tag
                        : new Ref(tag.name(), tag.objectId(), peeledRef.commit()));
          } else if (line.startsWith("ref: ")) {
            symbolicRefs.add(line.substring(line.indexOf('\t') + 1));
          }
        });
    List<Ref> branches = new ArrayList<>(refsUnder(refsByName, "refs/heads/"));
    List<Ref> mainBranches =
        new ArrayList<>(branches.size() == 1 ? branches : findMainBranches(branches, ""));
    if (isUserClone) {
      List<Ref> trackingBranches =
          refsUnder(refsByName, "refs/remotes/").stream()
              .filter(ref -> !ref.name().endsWith("/HEAD"))
              .filter(ref -> !PULL_REQUEST_PATTERN.matcher("refs/remotes/" + ref.name()).matches())
              .toList();
      branches.addAll(trackingBranches);
      mainBranches.addAll(findMainBranches(trackingBranches, "origin/"));
      Optional<Ref> detachedHead =
          Optional.ofNullable(refsByName.get("HEAD"))
              .filter(head -> !symbolicRefs.contains("HEAD") && !isPullRequest(head, refsByName));
      detachedHead.ifPresent(branches::add);
      detachedHead.filter(_ -> mainBranches.isEmpty()).ifPresent(mainBranches::add);
    }
    return new GitRefs(
        List.copyOf(branches), List.copyOf(mainBranches), refsUnder(refsByName, "refs/tags/"));
  }

  private static boolean isPullRequest(Ref head, Map<String, Ref> refsByName) {
    return refsByName.values().stream()
        .anyMatch(ref ->
            ref.commit().equals(head.commit())
                && PULL_REQUEST_PATTERN.matcher(ref.name()).matches());
  }

  private static List<Ref> refsUnder(Map<String, Ref> refsByName, String prefix) {
    return refsByName.values().stream()
        .filter(ref -> ref.name().startsWith(prefix))
        .map(ref -> new Ref(ref.name().substring(prefix.length()), ref.objectId(), ref.commit()))
        .toList();
  }

  /// Returns the branches with a conventional name such as `main` or `master`. With the prefix
  /// `origin/`, looks for `origin/main` and so on.
  private static List<Ref> findMainBranches(List<Ref> branches, String prefix) {
    return MAIN_BRANCH_NAMES.stream()
        .flatMap(name -> branches.stream().filter(branch -> branch.name().equals(prefix + name)))
        .toList();
  }
}
