package org.asaman.proof.check.rebuild;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.formats.problem.Printable;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.proof.model.Difference;
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Rule;
import org.asaman.proof.rules.Excerpts;
import org.asaman.proof.rules.FileRules;

/// Names each difference between a published wheel and its rebuild. What none of the [FileRules]
/// excuses makes the wheel differ.
///
/// @param roots the folders of the sdist whose files a build installs
record Findings(WheelPair wheels, WheelFacts hosted, Set<String> roots) {
  /// Every difference, the worst first. Hashes decide which files differ, since `details` may be
  /// cut short.
  static List<Finding> of(
      WheelPair wheels, WheelFacts hosted, WheelFacts made, List<Difference> details) {
    Map<String, List<Difference>> byMember = new LinkedHashMap<>();
    Map<String, String> paths = new HashMap<>();
    Set<String> all = new TreeSet<>(hosted.files().keySet());
    all.addAll(made.files().keySet());
    for (String path : all) {
      paths.put(Printable.of(path), path);
      if (!hosted.sha256(path).equals(made.sha256(path)) || wheels.differsInType(path)) {
        byMember.put(path, new ArrayList<>());
      }
    }
    for (Difference difference : details) {
      String told = difference.member();
      String outer = told.replaceFirst("!/.*", "");
      String path = paths.getOrDefault(told, paths.getOrDefault(outer, outer));
      byMember.computeIfAbsent(path, _ -> new ArrayList<>()).add(difference);
    }
    Set<String> roots =
        made.files().entrySet().stream()
            .flatMap(file -> wheels.sdist.roots(file.getValue(), installed(file.getKey())).stream())
            .collect(Collectors.toSet());
    Findings findings = new Findings(wheels, hosted, roots);
    return Excerpts.attach(
        byMember.entrySet().stream()
            .map(entry -> findings.finding(entry.getKey(), entry.getValue()))
            .sorted(Finding.WORST_FIRST.thenComparing(Finding::member))
            .toList(),
        wheels.published);
  }

  private Finding finding(String path, List<Difference> differences) {
    Optional<FileRules.Explanation> excuse =
        wheels.differsInType(path) ? Optional.empty() : wheels.excuse(path);
    Rule rule =
        excuse.map(FileRules.Explanation::rule).orElseGet(() -> unexcused(path, differences));
    AddedLines added = new AddedLines(wheels, path);
    Optional<Fact> fact =
        switch (rule) {
          case ADDED_FILE ->
              FileRole.runsAtStart(path)
                  ? added.first().map(Fact.AddedLine::new)
                  : Optional.empty();
          case CHANGED_FILE ->
              added.first().or(() -> Finding.added(differences)).map(Fact.AddedLine::new);
          case MACHINE_CODE ->
              wheels.unexplainedCode(path).stream().findFirst().map(Fact.Ability::new);
          default -> excuse.map(one -> new Fact.ExplainedBy(one.name()));
        };
    Finding finding =
        new Finding(rule, path, wheels.published.has(path), wheels.rebuilt.has(path), differences)
            .naming(fact);
    return rule.concern().result() != Result.DIFFERS
        ? finding
        : wheels.identify(wheels.isInert(path) ? finding.asNote() : finding);
  }

  private Rule unexcused(String path, List<Difference> differences) {
    if (path.isEmpty() || wheels.differsInType(path)) {
      return path.isEmpty() ? Rule.ARCHIVE : Rule.FILE_TYPE;
    }
    return switch (wheels.infoName(path)) {
      case "METADATA" -> Rule.REQUIREMENTS;
      case "entry_points.txt" -> Rule.ENTRY_POINTS;
      case "RECORD" -> Rule.FOREIGN_RECORD;
      default -> ofFile(path, differences);
    };
  }

  private Rule ofFile(String path, List<Difference> differences) {
    if (!wheels.published.has(path)) {
      return Rule.MISSING_CONTENT;
    }

    if (isInSdist(path) && !FileRole.runsAtStart(path)) {
      return Rule.SOURCE_FILE;
    }
    if (!wheels.rebuilt.has(path)) {
      return BundledLibrary.at(path).isPresent() ? Rule.BUNDLED_LIBRARY : Rule.ADDED_FILE;
    }
    if (WheelFacts.isMachineCode(path)
        || differences.stream().anyMatch(one -> one.kind() == Difference.Kind.ELF)) {
      return Rule.MACHINE_CODE;
    }
    boolean onlyLess =
        Finding.added(differences).isEmpty()
            && !Finding.lines(differences).isEmpty()
            && new AddedLines(wheels, path).none();
    return onlyLess ? Rule.MISSING_CONTENT : Rule.CHANGED_FILE;
  }

  /// The same content elsewhere in the sdist proves nothing: it may be a test's data.
  private boolean isInSdist(String path) {
    return wheels.sdist.roots(hosted.sha256(path), installed(path)).stream()
        .anyMatch(roots::contains);
  }

  private static String installed(String path) {
    return path.replaceFirst("^[^/]+\\.data/[^/]+/", "");
  }
}
