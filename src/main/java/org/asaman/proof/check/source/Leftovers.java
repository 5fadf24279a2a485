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
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Identity;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;
import org.asaman.proof.rules.Excerpts;
import org.asaman.proof.rules.Ledger;
import org.asaman.proof.tree.FileTree;

/// What a commit leaves unexplained of a release.
final class Leftovers {
  private static final int MOST_NAMED = 3;

  final Ledger ledger = new Ledger();
  private final Set<String> strays = new TreeSet<>();
  private final Set<RepositoryOutcome.Obstacle> obstacles = new LinkedHashSet<>();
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
        new RepositoryOutcome.Obstacle(
            RepositoryOutcome.Reason.SUBMODULE,
            Ledger.shown(submodule.path() + ": " + submodule.unavailableReason().orElse(""))));
  }

  void generated() {
    obstacles.add(new RepositoryOutcome.Obstacle(RepositoryOutcome.Reason.GENERATED, ""));
  }

  void buildFailed(String why) {
    failure = failure.or(() -> Optional.of("could not build the commit: " + why));
  }

  SourceComparison.Outcome outcome(FileTree release, FileTree commit) {
    ledger.identify(finding -> Ledger.identify(finding, release, commit));
    List<Finding> all = Excerpts.attach(ledger.all(), release);
    List<String> notes = new ArrayList<>(failure.filter(_ -> !all.isEmpty()).stream().toList());
    if (!strays.isEmpty()) {
      notes.add(
          "added or changed, but outside what the settings build or install: "
              + strays.stream()
                  .limit(MOST_NAMED)
                  .map(Ledger::shown)
                  .collect(Collectors.joining(", "))
              + ResultText.andMore(strays.size() - MOST_NAMED));
    }
    return new SourceComparison.Outcome(
        List.copyOf(obstacles),
        all.stream().filter(found -> found.rule() != Rule.NOT_CHECKED).toList(),
        all.stream().filter(found -> found.rule() == Rule.NOT_CHECKED).toList(),
        notes,
        InstalledStrays.of(strays, release, commit),
        new ScreenedFiles(
            identities(all.stream()).collect(Collectors.toSet()),
            identities(
                    Stream.concat(
                        all.stream()
                            .filter(found -> found.isNote() || found.rule() == Rule.NOT_CHECKED),
                        explained.stream()
                            .map(path ->
                                Ledger.identify(Finding.of(Rule.TEMPLATE, path), release, commit))))
                .map(ScreenedFiles::key)
                .collect(Collectors.toSet())));
  }

  private static Stream<Identity> identities(Stream<Finding> files) {
    return files.flatMap(file -> file.identity().stream());
  }
}
