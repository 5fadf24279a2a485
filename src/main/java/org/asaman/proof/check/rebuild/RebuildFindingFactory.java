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
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.rules.ArchiveMemberFindingFactory;
import org.asaman.proof.rules.FindingExcerptLoader;
import org.asaman.proof.rules.HarmlessDifferenceRuleRegistry;
import org.asaman.proof.same.WheelEquivalenceCheck.Aspect;
import org.asaman.proof.same.WheelEquivalenceCheck.Mismatch;

/// Words what [WheelEquivalenceCheck] finds. Each mismatch makes the wheel differ, or is a note if
/// a rule explains it. Only compiled machine code gets a result of its own.
///
/// @param roots the folders of the sdist whose files a build installs
record RebuildFindingFactory(
    PublishedAndRebuiltWheels wheels,
    WheelArchiveProperties hosted,
    Set<String> roots,
    Set<Mismatch> mismatches) {
  /// Every difference, the worst first. `details` only describe them, and may be cut short.
  static List<VerificationFinding> of(
      PublishedAndRebuiltWheels wheels,
      WheelArchiveProperties hosted,
      WheelArchiveProperties made,
      List<ArchiveDifference> details) {
    Map<String, List<ArchiveDifference>> byMember = new LinkedHashMap<>();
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
    for (ArchiveDifference difference : details) {
      String told = difference.member();
      String outer = told.replaceFirst("!/.*", "");
      String path = paths.getOrDefault(told, paths.getOrDefault(outer, outer));
      byMember.computeIfAbsent(path, _ -> new ArrayList<>()).add(difference);
    }
    Set<String> roots =
        made.files().entrySet().stream()
            .flatMap(file -> wheels.sdist.roots(file.getValue(), installed(file.getKey())).stream())
            .collect(Collectors.toSet());
    RebuildFindingFactory findings = new RebuildFindingFactory(wheels, hosted, roots, mismatches);
    List<VerificationFinding> found = new ArrayList<>();
    byMember.forEach((path, differences) -> found.add(findings.finding(path, differences)));
    found.addAll(findings.ofModesAndFolders(found));
    found.addAll(ArchiveMemberFindingFactory.sharedDestinations(wheels.published));
    found.sort(VerificationFinding.WORST_FIRST.thenComparing(VerificationFinding::member));
    return FindingExcerptLoader.attach(found, wheels.published);
  }

  /// auditwheel changes the mode of compiled modules, and may leave its folder for libraries empty.
  /// Both belong to the result for that machine code.
  private List<VerificationFinding> ofModesAndFolders(List<VerificationFinding> ofContent) {
    Set<String> compiled =
        ofContent.stream()
            .filter(VerificationFinding::isMachineCode)
            .map(VerificationFinding::member)
            .filter(WheelArchiveProperties::hasLibraryName)
            .collect(Collectors.toSet());
    Set<String> folders = wheels.published.emptyFolders();
    List<VerificationFinding> found = new ArrayList<>();
    for (Mismatch mismatch : mismatches) {
      String path = mismatch.path();
      if (mismatch.aspect() == Aspect.EXECUTABLE_BIT && !compiled.contains(path)) {
        found.add(
            ArchiveMemberFindingFactory.executableBit(path, !wheels.rebuilt.isExecutable(path)));
      } else if (mismatch.aspect() == Aspect.EMPTY_FOLDER
          && (compiled.isEmpty() || !wheels.isForLibraries(path))) {
        found.add(
            ArchiveMemberFindingFactory.emptyFolder(
                path, folders.contains(path), wheels::rebuildsFolder));
      }
    }
    return found.stream().map(wheels::identify).toList();
  }

  private VerificationFinding finding(String path, List<ArchiveDifference> differences) {
    boolean published = wheels.published.has(path);
    boolean rebuilt = wheels.rebuilt.has(path);
    if (!mismatches.contains(new Mismatch(path, Aspect.CONTENT))
        && !mismatches.contains(new Mismatch(path, Aspect.LINK))) {
      return new VerificationFinding(sameMeaning(path), path, published, rebuilt, differences);
    }
    Optional<HarmlessDifferenceRuleRegistry.Explanation> excuse =
        wheels.differsInType(path) ? Optional.empty() : wheels.excuse(path);
    FindingType rule =
        excuse
            .map(HarmlessDifferenceRuleRegistry.Explanation::rule)
            .orElseGet(() -> unexcused(path, differences));
    AddedLineFinder added = new AddedLineFinder(wheels, path);
    Optional<FindingHeadlineDetail> fact =
        switch (rule) {
          case ADDED_FILE ->
              FileExecutionRisk.runsAtStart(path)
                  ? added.first().map(FindingHeadlineDetail.AddedLine::new)
                  : Optional.empty();
          case CHANGED_FILE ->
              added
                  .first()
                  .or(() -> VerificationFinding.added(differences))
                  .map(FindingHeadlineDetail.AddedLine::new);
          case MACHINE_CODE ->
              wheels.unexplainedCode(path).stream()
                  .findFirst()
                  .map(FindingHeadlineDetail.Ability::new);
          default -> excuse.map(one -> new FindingHeadlineDetail.ExplainedBy(one.name()));
        };
    VerificationFinding finding =
        new VerificationFinding(rule, path, published, rebuilt, differences).naming(fact);
    return rule == FindingType.OTHER_COMPILER
        ? finding
        : wheels.identify(excuse.isPresent() || wheels.isInert(path) ? finding.asNote() : finding);
  }

  /// Names a difference that the comparison allows.
  private FindingType sameMeaning(String path) {
    return switch (wheels.infoName(path)) {
      case "" -> FindingType.ARCHIVE;
      case "METADATA" -> FindingType.METADATA;
      case "entry_points.txt" -> FindingType.ENTRY_POINTS_FORMAT;
      case "WHEEL" -> FindingType.WHEEL_TAGS;
      case "RECORD" -> FindingType.RECORD;
      case String name -> name.startsWith("sboms/") ? FindingType.SBOM : FindingType.BUILD_NOTE;
    };
  }

  private FindingType unexcused(String path, List<ArchiveDifference> differences) {
    if (wheels.differsInType(path)) {
      return FindingType.FILE_TYPE;
    }
    return switch (wheels.infoName(path)) {
      case "METADATA" -> FindingType.REQUIREMENTS;
      case "entry_points.txt" -> FindingType.ENTRY_POINTS;
      case "RECORD" -> FindingType.FOREIGN_RECORD;
      default -> ofFile(path, differences);
    };
  }

  private FindingType ofFile(String path, List<ArchiveDifference> differences) {
    if (!wheels.published.has(path)) {
      return FindingType.MISSING_CONTENT;
    }

    if (isInSdist(path) && !FileExecutionRisk.runsAtStart(path)) {
      return FindingType.SOURCE_FILE;
    }
    if (!wheels.rebuilt.has(path)) {
      return BundledLibrary.fromPath(path).isPresent()
          ? FindingType.BUNDLED_LIBRARY
          : FindingType.ADDED_FILE;
    }
    if (hosted.machineCode().contains(path)
        || differences.stream().anyMatch(one -> one.kind() == ArchiveDifference.Kind.ELF)) {
      return FindingType.MACHINE_CODE;
    }
    boolean onlyLess =
        VerificationFinding.added(differences).isEmpty()
            && !VerificationFinding.lines(differences).isEmpty()
            && new AddedLineFinder(wheels, path).none();
    return onlyLess ? FindingType.MISSING_CONTENT : FindingType.CHANGED_FILE;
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
