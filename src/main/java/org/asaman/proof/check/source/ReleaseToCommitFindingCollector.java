package org.asaman.proof.check.source;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.source.git.GitCommitTree;
import org.asaman.proof.model.FindingFingerprint;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.rules.FindingCollector;
import org.asaman.proof.rules.FindingExcerptLoader;
import org.asaman.proof.tree.FileTree;

/// What a commit leaves unexplained of a release.
final class ReleaseToCommitFindingCollector {
  private static final int MOST_NAMED = 3;

  final FindingCollector ledger = new FindingCollector();
  private final Set<String> strays = new TreeSet<>();
  private final Set<GitRepositoryCheckResult.Obstacle> obstacles = new LinkedHashSet<>();
  private final Set<String> explained = new HashSet<>();
  private Optional<String> failure = Optional.empty();

  /// Notes a difference that a rule or a build explains.
  void explained(String path) {
    ledger.explained(path);
    explained.add(path);
  }

  boolean isStray(String path) {
    return strays.contains(path);
  }

  void stray(String path) {
    strays.add(path);
  }

  void unavailable(GitCommitTree.Submodule submodule) {
    obstacles.add(
        new GitRepositoryCheckResult.Obstacle(
            GitRepositoryCheckResult.Reason.SUBMODULE,
            FindingCollector.shown(
                submodule.path() + ": " + submodule.unavailableReason().orElse(""))));
  }

  void generated() {
    obstacles.add(
        new GitRepositoryCheckResult.Obstacle(GitRepositoryCheckResult.Reason.GENERATED, ""));
  }

  void buildFailed(String why) {
    failure = failure.or(() -> Optional.of("could not build the commit: " + why));
  }

  ReleaseToCommitComparer.Outcome outcome(FileTree release, FileTree commit) {
    ledger.identify(finding -> FindingCollector.identify(finding, release, commit));
    List<VerificationFinding> all = FindingExcerptLoader.attach(ledger.all(), release);
    List<String> notes = new ArrayList<>(failure.filter(_ -> !all.isEmpty()).stream().toList());
    if (!strays.isEmpty()) {
      notes.add(
          "added or changed, but outside what the settings build or install: "
              + strays.stream()
                  .limit(MOST_NAMED)
                  .map(FindingCollector::shown)
                  .collect(Collectors.joining(", "))
              + ResultAndFindingFormatter.andMore(strays.size() - MOST_NAMED));
    }
    return new ReleaseToCommitComparer.Outcome(
        List.copyOf(obstacles),
        all.stream().filter(found -> found.rule() != FindingType.NOT_CHECKED).toList(),
        all.stream().filter(found -> found.rule() == FindingType.NOT_CHECKED).toList(),
        notes,
        StraySdistFileInWheelDetector.of(strays, release, commit),
        new AlreadyComparedReleaseFiles(
            identities(all.stream()).collect(Collectors.toSet()),
            identities(
                    Stream.concat(
                        all.stream()
                            .filter(
                                found -> found.isNote() || found.rule() == FindingType.NOT_CHECKED),
                        explained.stream()
                            .map(path ->
                                FindingCollector.identify(
                                    VerificationFinding.of(FindingType.TEMPLATE, path),
                                    release,
                                    commit))))
                .map(AlreadyComparedReleaseFiles::key)
                .collect(Collectors.toSet())));
  }

  private static Stream<FindingFingerprint> identities(Stream<VerificationFinding> files) {
    return files.flatMap(file -> file.identity().stream());
  }
}
