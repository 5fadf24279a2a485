package org.asaman.host.git;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Detects revision names that could refer to more than one commit.
///
/// Git prefers a tag over a branch of the same name, and at most prints a warning. So anyone who
/// can push a tag named `origin/main` could choose the commit that a verification trusts.
///
/// @param name the revision without suffixes such as `~1`
public record AmbiguousGitRevisionCheck(String name) {
  /// The prefixes that git tries when it resolves a ref name. See `gitrevisions(7)`.
  private static final List<String> REF_PREFIXES =
      List.of("", "refs/", "refs/tags/", "refs/heads/", "refs/remotes/");

  private static final String PSEUDO_REF_REGEX = "([A-Z_]+_)?HEAD";

  /// Matches a full or abbreviated commit hash of at least seven characters. Does not match dates
  /// such as `20240131`, which are common tag names.
  private static final String COMMIT_HASH_REGEX = "(?!\\d{1,14}$)\\p{XDigit}{7,64}";

  /// Creates one check per name in a git revision. For example, `main~1...topic` gives checks for
  /// `main` and `topic`.
  public static List<AmbiguousGitRevisionCheck> forRevision(String revision) {
    return Stream.of(revision.split("\\.\\.\\.", 2))
        .map(side -> side.split("[~^:]|@\\{", 2)[0])
        .filter(name -> !name.isEmpty())
        .map(name -> new AmbiguousGitRevisionCheck(name.equals("@") ? "HEAD" : name))
        .toList();
  }

  /// Returns true for a name such as `HEAD`, `origin/main` or a commit hash. Returns false for a
  /// plain branch or tag name such as `main`.
  public boolean looksLikeRevision() {
    return name.matches(PSEUDO_REF_REGEX + "|" + COMMIT_HASH_REGEX + "|(refs|origin|upstream)/.*");
  }

  /// Lists the possible meanings of an ambiguous revision name. For example, `main` can mean
  /// `refs/tags/main` or `refs/heads/main`. The list can include a branch or commit that is missing
  /// from the local clone.
  ///
  /// Returns an empty list if all meanings lead to the same commit.
  public List<String> findConflicts(GitRunner git) {
    Set<String> refs = Set.copyOf(git.run("for-each-ref", "--format=%(refname)").lines().toList());
    List<String> remotes = listRemotes(git);
    List<String> candidates = new ArrayList<>();
    REF_PREFIXES.forEach(prefix -> candidates.add(prefix + name));
    candidates.add("refs/remotes/" + name + "/HEAD");
    if (refs.contains("refs/tags/" + name)) {
      // A tag named `main` could be mistaken for the branch `main`. In a CI checkout that branch
      // exists only as `origin/main`, so check the remote branches too.
      remotes.forEach(remote -> candidates.add("refs/remotes/" + remote + "/" + name));
    }
    Map<String, Optional<String>> commitsByMeaning = new LinkedHashMap<>();
    candidates.stream()
        .filter(refs::contains)
        .forEach(ref -> commitsByMeaning.put(ref, LocalGitRevision.resolveCommit(git, ref)));
    if (commitsByMeaning.isEmpty()) {
      return List.of();
    }
    impliedRef(remotes)
        .filter(ref -> !refs.contains(ref))
        .ifPresent(ref -> commitsByMeaning.put(ref, Optional.empty()));
    List<String> hashes = findCommitsByHashPrefix(git);
    hashes.forEach(hash -> commitsByMeaning.put("the commit " + hash, Optional.of(hash)));
    if (hashes.isEmpty() && name.matches(COMMIT_HASH_REGEX)) {
      commitsByMeaning.put("a commit that is missing from this clone", Optional.empty());
    }
    return Set.copyOf(commitsByMeaning.values()).size() > 1
        ? List.copyOf(commitsByMeaning.keySet())
        : List.of();
  }

  /// Expands the revision name to a full git ref: `origin/main` becomes `refs/remotes/origin/main`.
  /// The ref need not exist.
  private Optional<String> impliedRef(List<String> remotes) {
    if (name.matches(PSEUDO_REF_REGEX + "|refs/.*")) {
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

  /// Treats the user's revision name as an abbreviated hash, and returns the matching commits. For
  /// `git describe` output such as `v1.0-2-gabc1234`, the hash is `abc1234`.
  private List<String> findCommitsByHashPrefix(GitRunner git) {
    String prefix = name.replaceFirst(".*-g", "");
    return prefix.matches("\\p{XDigit}{4,64}")
        ? git.run("rev-parse", "--disambiguate=" + prefix)
            .lines()
            .flatMap(objectId -> LocalGitRevision.resolveCommit(git, objectId).stream())
            .toList()
        : List.of();
  }

  private static List<String> listRemotes(GitRunner git) {
    return Stream.concat(
            Stream.of("origin", "upstream"),
            git.runOptional("config", "--name-only", "--get-regexp", "^remote\\..*\\.url$").stream()
                .flatMap(String::lines)
                .map(key -> key.replaceAll("^remote\\.|\\.url$", "")))
        .toList();
  }
}
