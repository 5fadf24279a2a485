package org.asaman.proof.check.content;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.formats.problem.Printable;
import org.asaman.proof.compare.TextLines;
import org.asaman.proof.model.ContentOutcome;
import org.asaman.proof.model.FileOrigin;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;

/// Collects the origin of each file of a wheel. A later entry for a file replaces the earlier one.
final class Origins {
  private static final int MOST_SHOWN = 200;
  private static final int MOST_DIFFS = 50;
  private int diffs;
  private final Map<String, FileOrigin> origins = new TreeMap<>();
  private final Map<String, Finding> findings = new TreeMap<>();

  void copied(String path, String source) {
    explained(path, FileOrigin.Kind.COPIED, Optional.of(source));
  }

  void generated(String path, Optional<String> source) {
    explained(path, FileOrigin.Kind.GENERATED, source);
  }

  void machineCode(String path) {
    explained(path, FileOrigin.Kind.MACHINE_CODE, Optional.empty());
  }

  void unexplained(Rule rule, String path, Optional<String> fact) {
    unexplained(rule, path, fact, Optional.empty());
  }

  void unexplained(Rule rule, String path, Optional<String> fact, Optional<String> source) {
    origins.put(path, new FileOrigin(path, FileOrigin.Kind.UNEXPLAINED, source));
    findings.put(
        path,
        new Finding(rule, path, fact.map(Origins::shown), true, source.isPresent(), List.of()));
  }

  void missing(Rule rule, String path, Optional<String> fact) {
    findings.put(path, new Finding(rule, path, fact.map(Origins::shown), false, true, List.of()));
  }

  /// Adds the changed lines to the finding of a file, for the first 50 files.
  void showChanges(String path, byte[] content, byte[] source) {
    if (diffs++ < MOST_DIFFS) {
      findings.computeIfPresent(
          path,
          (_, found) ->
              new Finding(
                  found.rule(),
                  path,
                  found.fact(),
                  true,
                  true,
                  TextLines.ignoringLineEnds(path, content, source)));
    }
  }

  ContentOutcome outcome(WheelFiles wheel) {
    return new ContentOutcome(
        Excerpts.attach(List.copyOf(findings.values()), wheel), List.copyOf(origins.values()));
  }

  private void explained(String path, FileOrigin.Kind kind, Optional<String> source) {
    origins.put(path, new FileOrigin(path, kind, source));
    findings.remove(path);
  }

  private static String shown(String fact) {
    return Printable.of(Printable.cut(fact.strip(), MOST_SHOWN));
  }
}
