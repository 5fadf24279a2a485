package org.asaman.proof.check.source;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.engine.git.CommitTree;
import org.asaman.formats.problem.Printable;
import org.asaman.proof.check.content.Content;
import org.asaman.proof.check.content.ContentCheck;
import org.asaman.proof.check.content.Excerpts;
import org.asaman.proof.compare.TextLines;
import org.asaman.proof.model.Excerpt;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;

/// Collects the files that the commit does not explain. A later entry for a file replaces the
/// earlier one.
final class Leftovers {
  private static final int MOST_FACT = 200;
  private static final int MOST_DIFFS = 50;
  private static final int MOST_NAMED = 3;
  private final Map<String, Finding> findings = new TreeMap<>();
  private final Set<String> strays = new TreeSet<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private final Set<RepositoryOutcome.Obstacle> obstacles = new LinkedHashSet<>();
  private int textLeft = Excerpt.WHEEL_KIB << 10;
  private int diffs;
  private Optional<String> failure = Optional.empty();

  void add(Finding finding) {
    findings.put(finding.member(), finding);
  }

  void add(Rule rule, String path, String fact) {
    add(Finding.of(rule, path, Optional.of(shown(fact))));
  }

  void added(String path, byte[] content) {
    add(Finding.of(Rule.NOT_IN_COMMIT, path, Optional.empty()).showing(excerpt(path, content)));
  }

  void changed(String path, byte[] content, byte[] expected) {
    add(
        new Finding(
                Rule.CHANGED_SINCE_COMMIT,
                path,
                ContentCheck.firstAdded(content, expected).map(Leftovers::shown),
                true,
                true,
                diffs++ < MOST_DIFFS
                    ? TextLines.ignoringLineEnds(path, content, expected)
                    : List.of())
            .showing(excerpt(path, content)));
  }

  void missing(String path) {
    add(new Finding(Rule.ONLY_IN_COMMIT, path, Optional.empty(), false, true, List.of()));
  }

  void explained(String path) {
    findings.remove(path);
  }

  void stray(String path) {
    explained(path);
    strays.add(path);
  }

  void unavailable(CommitTree.Submodule submodule) {
    obstacles.add(
        new RepositoryOutcome.Obstacle(
            RepositoryOutcome.Reason.SUBMODULE,
            shown(submodule.path() + ": " + submodule.unavailable().orElse(""))));
  }

  List<Finding> all() {
    return findings.values().stream().sorted(Finding.WORST_FIRST).toList();
  }

  void buildFailed(String why) {
    failure = failure.or(() -> Optional.of("could not build the commit: " + why));
  }

  SourceComparison.Outcome outcome() {
    failure.filter(_ -> !findings.isEmpty()).ifPresent(notes::add);
    if (!strays.isEmpty()) {
      notes.add(
          "added or changed, but outside what the settings build or install: "
              + strays.stream()
                  .limit(MOST_NAMED)
                  .map(Leftovers::shown)
                  .collect(Collectors.joining(", "))
              + ResultText.andMore(strays.size() - MOST_NAMED));
    }
    return new SourceComparison.Outcome(
        List.copyOf(obstacles),
        all().stream().filter(found -> found.rule() != Rule.NOT_CHECKED).toList(),
        all().stream().filter(found -> found.rule() == Rule.NOT_CHECKED).toList(),
        List.copyOf(notes),
        Set.copyOf(strays));
  }

  /// Data files leave half of the room to code.
  private Optional<Excerpt> excerpt(String path, byte[] content) {
    if (Content.text(content).indexOf(0) >= 0) {
      return Optional.empty();
    }
    int reserved = FileRole.of(path) == FileRole.DATA ? (Excerpt.WHEEL_KIB << 10) / 2 : 0;
    int limit = Math.clamp(textLeft - (long) reserved, 0, Excerpt.FILE_KIB << 10);
    textLeft -= Math.min(limit, content.length);
    return Optional.of(Excerpts.excerpt(content, limit));
  }

  private static String shown(String text) {
    return Printable.of(Printable.cut(text.strip(), MOST_FACT));
  }
}
