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
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.proof.model.Difference;
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.rules.Entries;
import org.asaman.proof.rules.Excerpts;
import org.asaman.proof.rules.FileRules;
import org.asaman.proof.same.WheelComparison.Aspect;
import org.asaman.proof.same.WheelComparison.Mismatch;

/// Words what [WheelComparison] finds. Each mismatch makes the wheel differ, or is a note if a rule
/// explains it. Only compiled machine code gets a result of its own.
///
/// @param roots the folders of the sdist whose files a build installs
record Findings(WheelPair wheels, WheelFacts hosted, Set<String> roots, Set<Mismatch> mismatches) {
  /// Every difference, the worst first. `details` only describe them, and may be cut short.
  static List<Finding> of(
      WheelPair wheels, WheelFacts hosted, WheelFacts made, List<Difference> details) {
    Map<String, List<Difference>> byMember = new LinkedHashMap<>();
    Set<Mismatch> mismatches = wheels.mismatches();
    mismatches.stream()
        .filter(one -> one.aspect() == Aspect.CONTENT || one.aspect() == Aspect.LINK)
        .forEach(one -> byMember.put(one.path(), new ArrayList<>()));
    Map<String, String> paths = new HashMap<>();
    Set<String> all = new TreeSet<>(hosted.files().keySet());
    all.addAll(made.files().keySet());
    for (String path : all) {
      paths.put(DisplayTextSanitizer.escape(path), path);
      if (!hosted.sha256(path).equals(made.sha256(path))) {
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
    Findings findings = new Findings(wheels, hosted, roots, mismatches);
    List<Finding> found = new ArrayList<>();
    byMember.forEach((path, differences) -> found.add(findings.finding(path, differences)));
    found.addAll(findings.ofModesAndFolders(found));
    found.addAll(Entries.sharedDestinations(wheels.published));
    found.sort(Finding.WORST_FIRST.thenComparing(Finding::member));
    return Excerpts.attach(found, wheels.published);
  }

  /// auditwheel changes the mode of compiled modules, and may leave its folder for libraries empty.
  /// Both belong to the result for that machine code.
  private List<Finding> ofModesAndFolders(List<Finding> ofContent) {
    Set<String> compiled =
        ofContent.stream()
            .filter(Finding::isMachineCode)
            .map(Finding::member)
            .filter(WheelFacts::hasLibraryName)
            .collect(Collectors.toSet());
    Set<String> folders = wheels.published.emptyFolders();
    List<Finding> found = new ArrayList<>();
    for (Mismatch mismatch : mismatches) {
      String path = mismatch.path();
      if (mismatch.aspect() == Aspect.EXECUTABLE_BIT && !compiled.contains(path)) {
        found.add(Entries.executableBit(path, !wheels.rebuilt.isExecutable(path)));
      } else if (mismatch.aspect() == Aspect.EMPTY_FOLDER
          && (compiled.isEmpty() || !wheels.isForLibraries(path))) {
        found.add(Entries.emptyFolder(path, folders.contains(path), wheels::rebuildsFolder));
      }
    }
    return found.stream().map(wheels::identify).toList();
  }

  private Finding finding(String path, List<Difference> differences) {
    boolean published = wheels.published.has(path);
    boolean rebuilt = wheels.rebuilt.has(path);
    if (!mismatches.contains(new Mismatch(path, Aspect.CONTENT))
        && !mismatches.contains(new Mismatch(path, Aspect.LINK))) {
      return new Finding(sameMeaning(path), path, published, rebuilt, differences);
    }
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
    Finding finding = new Finding(rule, path, published, rebuilt, differences).naming(fact);
    return rule == Rule.OTHER_COMPILER
        ? finding
        : wheels.identify(excuse.isPresent() || wheels.isInert(path) ? finding.asNote() : finding);
  }

  /// Names a difference that the comparison allows.
  private Rule sameMeaning(String path) {
    return switch (wheels.infoName(path)) {
      case "" -> Rule.ARCHIVE;
      case "METADATA" -> Rule.METADATA;
      case "entry_points.txt" -> Rule.ENTRY_POINTS_FORMAT;
      case "WHEEL" -> Rule.WHEEL_TAGS;
      case "RECORD" -> Rule.RECORD;
      case String name -> name.startsWith("sboms/") ? Rule.SBOM : Rule.BUILD_NOTE;
    };
  }

  private Rule unexcused(String path, List<Difference> differences) {
    if (wheels.differsInType(path)) {
      return Rule.FILE_TYPE;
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
      return BundledLibrary.fromPath(path).isPresent() ? Rule.BUNDLED_LIBRARY : Rule.ADDED_FILE;
    }
    if (hosted.machineCode().contains(path)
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
