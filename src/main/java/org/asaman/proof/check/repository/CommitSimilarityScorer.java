package org.asaman.proof.check.repository;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.source.git.CachedGitClone;
import org.asaman.engine.source.git.GitCommit;
import org.asaman.engine.source.git.GitCommitTree;
import org.asaman.engine.source.git.GitCommitTree.Entry;
import org.asaman.engine.source.git.GitCommitTree.Mode;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.ReleaseFilesWithGitBlobIds;

/// Measures how much of a release a commit has, by ids alone. It only chooses what is compared.
final class CommitSimilarityScorer {
  /// A file gets one point for its path, and these with equal content.
  private static final int EQUAL = 3;

  /// @param extra how many entries only the commit has, in the folders of the release
  record Score(int points, int extra) {
    static final Score NONE = new Score(0, 0);
    static final Comparator<Score> BEST_FIRST =
        Comparator.comparingInt(Score::points).reversed().thenComparingInt(Score::extra);

    Score plus(Score other) {
      return new Score(points + other.points, extra + other.extra);
    }
  }

  /// A folder of the release. Commits share most trees, so it remembers its score for each.
  private static final class Folder {
    final Map<String, List<String>> files = new HashMap<>();
    final Map<String, Folder> folders = new HashMap<>();
    final Map<String, Score> scores = new HashMap<>();
  }

  private final CachedGitClone copy;
  private final Map<String, List<String>> ids = new HashMap<>();
  private final CommitProjectFolderFinder projects;
  private final FileTree files;
  private final Folder top = new Folder();
  private int count;

  /// @param like any id of the repository
  CommitSimilarityScorer(
      CachedGitClone copy, Release release, ReleaseFilesWithGitBlobIds files, String like) {
    this.copy = copy;
    this.files = files.files();
    this.projects = new CommitProjectFolderFinder(release, files);
    files
        .blobIds(like)
        .forEach((path, id) ->
            ids.put(
                path, Stream.concat(Stream.of(id), files.idWithLf(path, like).stream()).toList()));
    ids.forEach((path, id) -> {
      if (path.equals("PKG-INFO") || path.contains(".egg-info/") || path.contains(".dist-info/")) {
        return;
      }
      List<String> names = List.of(path.split("/", -1));
      Folder folder = top;
      for (String name : names.subList(0, names.size() - 1)) {
        folder = folder.folders.computeIfAbsent(name, _ -> new Folder());
      }
      folder.files.put(names.getLast(), id);
      count++;
    });
  }

  /// The folder of the commit that best corresponds to the top of the release.
  String place(GitCommit commit) {
    List<String> named = projects.in(copy.openTree(commit, Optional.empty()));
    for (String usual : List.of("", "src")) {
      if (mayHold(named, usual) && score(commit, usual).points() >= 0.9 * EQUAL * count) {
        return usual;
      }
    }
    SortedMap<String, Integer> votes = new TreeMap<>(Map.of("", 0));
    copy.openTree(commit, Optional.empty())
        .walk(
            "",
            entry -> {
              String path = entry.path();
              int slash = -1;
              do {
                List<String> id = ids.get(path.substring(slash + 1));
                if (id != null) {
                  votes.merge(
                      path.substring(0, Math.max(0, slash)),
                      id.contains(entry.id()) ? EQUAL : 1,
                      Integer::sum);
                }
                slash = path.indexOf('/', slash + 1);
              } while (slash >= 0);
            });
    named.forEach(folder -> votes.putIfAbsent(folder, 0));
    votes.keySet().removeIf(place -> !mayHold(named, place));
    return Collections.max(votes.entrySet(), Map.Entry.comparingByValue()).getKey();
  }

  /// Whether a commit declares the project, or has the path of one of its Python files. A read-me
  /// or a licence is in any repository. A `setup.py` may compute any name.
  boolean hasProject(GitCommit commit) {
    GitCommitTree tree = copy.openTree(commit, Optional.empty());
    String folder = ArchiveMemberPaths.asFolder(place(commit));
    List<String> paths = new ArrayList<>();
    tree.walk("", entry -> paths.add(entry.path()));
    return !projects.in(tree).isEmpty()
        || paths.stream().map(ArchiveMemberPaths::name).anyMatch("setup.py"::equals)
        || ids.keySet().stream()
            .anyMatch(path -> path.endsWith(".py") && tree.findEntry(folder + path).isPresent());
  }

  /// A release starts in its project's folder, or above it if it has that folder too.
  private boolean mayHold(List<String> named, String place) {
    String top = ArchiveMemberPaths.asFolder(place);
    return named.isEmpty()
        || named.stream()
            .map(ArchiveMemberPaths::asFolder)
            .anyMatch(folder ->
                top.startsWith(folder)
                    || (folder.startsWith(top)
                        && files.has(folder.substring(top.length()) + "Cargo.toml")));
  }

  /// The folder that declares the release's name. Without one, the nearest at or above a place that
  /// describes a project, or else the place.
  String project(GitCommit commit, String place) {
    Optional<String> named =
        projects.in(copy.openTree(commit, Optional.empty())).stream()
            .max(
                Comparator.comparing((String folder) -> mayHold(List.of(folder), place))
                    .thenComparingInt(folder -> score(commit, folder).points()));
    if (named.isPresent()) {
      return named.get();
    }
    for (String folder = place;
        ;
        folder = folder.substring(0, Math.max(0, folder.lastIndexOf('/')))) {
      if (tree(commit, folder)
          .map(copy::readTree)
          .filter(
              entries -> StaticallyAnalyzedProject.SETTINGS.stream().anyMatch(entries::containsKey))
          .isPresent()) {
        return folder;
      }
      if (folder.isEmpty()) {
        return place;
      }
    }
  }

  Score score(GitCommit commit, String place) {
    return tree(commit, place).map(tree -> score(top, tree)).orElse(Score.NONE);
  }

  private Score score(Folder folder, String tree) {
    Score score = folder.scores.get(tree);
    if (score == null) {
      score = Score.NONE;
      for (Entry entry : copy.readTree(tree).values()) {
        Folder below = folder.folders.get(entry.path());
        List<String> id = folder.files.get(entry.path());
        score =
            score.plus(
                below != null && entry.mode() == Mode.FOLDER
                    ? score(below, entry.id())
                    : id == null
                        ? new Score(0, 1)
                        : new Score(id.contains(entry.id()) ? EQUAL : 1, 0));
      }
      folder.scores.put(tree, score);
    }
    return score;
  }

  private Optional<String> tree(GitCommit commit, String path) {
    Optional<String> tree = Optional.of(commit.treeId());
    for (String name : path.isEmpty() ? new String[0] : path.split("/", -1)) {
      tree =
          tree.map(id -> copy.readTree(id).get(name))
              .filter(entry -> entry.mode() == Mode.FOLDER)
              .map(Entry::id);
    }
    return tree;
  }
}
