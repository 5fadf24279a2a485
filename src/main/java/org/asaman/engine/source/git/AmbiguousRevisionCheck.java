package org.asaman.engine.source.git;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Finds out whether the name of a revision can mean more than one commit.
///
/// Git prefers a tag to a branch, and at most warns of it. So whoever can push a tag named
/// `origin/main` could choose the commit that a verification trusts.
///
/// @param name without suffixes such as `~1`
public record AmbiguousRevisionCheck(String name) {
  /// Where git looks for a name, as `gitrevisions(7)` lists it.
  private static final List<String> PREFIXES =
      List.of("", "refs/", "refs/tags/", "refs/heads/", "refs/remotes/");

  private static final String PSEUDO_REF = "([A-Z_]+_)?HEAD";

  /// A shorter name, or a date such as `20240131`, is an ordinary name for a tag.
  private static final String HASH = "(?!\\d{1,14}$)\\p{XDigit}{7,64}";

  /// Returns the name in a revision, or both names in `A...B`.
  public static List<AmbiguousRevisionCheck> in(String revision) {
    return Stream.of(revision.split("\\.\\.\\.", 2))
        .map(side -> side.split("[~^:]|@\\{", 2)[0])
        .filter(name -> !name.isEmpty())
        .map(name -> new AmbiguousRevisionCheck(name.equals("@") ? "HEAD" : name))
        .toList();
  }

  /// Whether a reader would take this name for a revision in any repository.
  public boolean isConventional() {
    return name.matches(PSEUDO_REF + "|" + HASH + "|(refs|origin|upstream)/.*");
  }

  /// Describes each thing that the name can mean. Returns none if all are the same commit.
  ///
  /// A meaning that the clone lacks counts too, such as a remote branch that was never fetched.
  public List<String> conflicts(GitRunner git) {
    Set<String> refs = Set.copyOf(git.text("for-each-ref", "--format=%(refname)").lines().toList());
    List<String> remotes = remotes(git);
    List<String> candidates = new ArrayList<>();
    PREFIXES.forEach(prefix -> candidates.add(prefix + name));
    candidates.add("refs/remotes/" + name + "/HEAD");
    if (refs.contains("refs/tags/" + name)) {
      // A checkout in CI has `origin/main`, but no local branch `main`.
      remotes.forEach(remote -> candidates.add("refs/remotes/" + remote + "/" + name));
    }
    Map<String, Optional<String>> commits = new LinkedHashMap<>();
    candidates.stream()
        .filter(refs::contains)
        .forEach(ref -> commits.put(ref, LocalGitRevision.commit(git, ref)));
    if (commits.isEmpty()) {
      return List.of();
    }
    impliedRef(remotes)
        .filter(ref -> !refs.contains(ref))
        .ifPresent(ref -> commits.put(ref, Optional.empty()));
    List<String> hashes = commitsByHash(git);
    hashes.forEach(hash -> commits.put("the commit " + hash, Optional.of(hash)));
    if (hashes.isEmpty() && name.matches(HASH)) {
      commits.put("a commit that this clone lacks", Optional.empty());
    }
    return Set.copyOf(commits.values()).size() > 1 ? List.copyOf(commits.keySet()) : List.of();
  }

  /// Returns the ref that the form of the name suggests, whether it exists or not.
  private Optional<String> impliedRef(List<String> remotes) {
    if (name.matches(PSEUDO_REF + "|refs/.*")) {
      return Optional.of(name);
    }
    if (name.matches("(heads|tags|remotes)/.*")) {
      return Optional.of("refs/" + name);
    }
    return remotes.stream()
        .filter(remote -> (name + "/").startsWith(remote + "/"))
        .findFirst()
        .map(remote -> "refs/remotes/" + name + (name.equals(remote) ? "/HEAD" : ""));
  }

  /// Returns the commits that the name abbreviates, also in the form of `git describe`.
  private List<String> commitsByHash(GitRunner git) {
    String prefix = name.replaceFirst(".*-g", "");
    return prefix.matches("\\p{XDigit}{4,64}")
        ? git.text("rev-parse", "--disambiguate=" + prefix)
            .lines()
            .flatMap(object -> LocalGitRevision.commit(git, object).stream())
            .toList()
        : List.of();
  }

  private static List<String> remotes(GitRunner git) {
    return Stream.concat(
            Stream.of("origin", "upstream"),
            git.find("config", "--name-only", "--get-regexp", "^remote\\..*\\.url$").stream()
                .flatMap(String::lines)
                .map(key -> key.replaceAll("^remote\\.|\\.url$", "")))
        .toList();
  }
}
