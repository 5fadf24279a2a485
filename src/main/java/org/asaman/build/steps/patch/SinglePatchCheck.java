package org.asaman.build.steps.patch;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.build.source.fetch.PatchedSource;
import org.asaman.build.source.patch.PatchReport;
import org.asaman.build.steps.patch.DerivedFileFinder.DerivedFile;
import org.asaman.build.steps.patch.PatchCheckResult.Finding;
import org.asaman.build.steps.patch.PatchCheckResult.Reason;
import org.asaman.build.steps.patch.PatchEvidence.Kind;
import org.asaman.formats.wheel.FileKind;
import org.asaman.host.comparison.ComparisonBuild;
import org.asaman.host.sdist.AuxiliaryFiles;

/// Checks that the changes of one patch have reached the wheel, if necessary by building the
/// package without them and comparing the wheels ([ComparisonBuild]).
final class SinglePatchCheck {
  /// The limit on the number of files per patch that each get a comparison build.
  static final int MAX_COMPARED_FILES = 30;

  private final DerivedFileFinder finder;
  private final PatchEvidence evidence;
  private final PatchedSource.Step step;
  private final SortedMap<String, Kind> kinds = new TreeMap<>();
  private final List<Finding> findings = new ArrayList<>();

  SinglePatchCheck(PatchEvidence evidence, WheelTextReader texts) {
    this.finder = new DerivedFileFinder(evidence.step(), evidence.tree(), evidence.wheel(), texts);
    this.evidence = evidence;
    this.step = evidence.step();
    step.changedPaths().forEach(path -> kinds.put(path, evidence.classify(path)));
  }

  List<Finding> findings() {
    return findings;
  }

  /// Collects the findings. Returns false if a comparison build is needed, but `comparison` is
  /// empty.
  boolean run(Optional<ComparisonBuild> comparison) throws InterruptedException {
    step.misreading()
        .map(message -> Stream.concat(Stream.of(message.oneLine()), message.details().stream()))
        .ifPresent(details -> add(Reason.MISREAD, "", details.toList()));
    requiredPaths(Kind.REVERTED).forEach(path -> add(Reason.REVERTED, path, List.of()));
    Optional<RevertedBuildCheck> builds =
        comparison.map(build -> new RevertedBuildCheck(build, evidence));
    return checkSkippedFiles(comparison)
        && checkUndecidedFiles(builds)
        && checkDerivedFiles(builds)
        && checkAnyEffect(builds);
  }

  /// Checks that the wheel does not depend on a test or document whose change was skipped or later
  /// reverted. Returns false if that needs a build, but `comparison` is empty.
  private boolean checkSkippedFiles(Optional<ComparisonBuild> comparison)
      throws InterruptedException {
    List<String> revertedPaths = requiredPaths(Kind.REVERTED_IF_USED);
    List<String> paths = new ArrayList<>(revertedPaths);
    for (PatchReport.SkippedFile file :
        step.report().withContentsOf(evidence.tree()).skippedFiles()) {
      Optional<String> installedPath =
          evidence.wheel().findSkipped(file).or(() -> findDerivedFile(file));
      if (installedPath.isPresent()) {
        add(Reason.SKIPPED, file.path(), List.of("the wheel has " + installedPath.get()));
      } else {
        paths.addAll(file.sourceFiles().keySet());
      }
    }
    if (comparison.isEmpty()) {
      return paths.isEmpty();
    }
    for (String path : new SkippedFileCheck(comparison.get(), evidence.store()).findUsed(paths)) {
      Reason reason = revertedPaths.contains(path) ? Reason.REVERTED : Reason.SKIPPED;
      add(reason, path, List.of("a build without the file does not give the same wheel"));
    }
    return true;
  }

  private Optional<String> findDerivedFile(PatchReport.SkippedFile file) {
    // The change was never applied, so search for copies of the old file, as if the patch had
    // deleted it.
    List<PatchedFile> files =
        file.sourceFiles().keySet().stream()
            .map(path -> new PatchedFile(path, evidence.read(path).before(), "", ""))
            .filter(source -> new CopyMatcher(source).hasDistinctiveCode())
            .toList();
    return new OutputNames(evidence.wheel(), evidence.tree())
        .findOutputs(file.path()).stream()
            .findFirst()
            .or(() -> finder.find(files).stream().map(DerivedFile::wheelPath).findFirst());
  }

  private boolean checkUndecidedFiles(Optional<RevertedBuildCheck> builds)
      throws InterruptedException {
    List<String> paths = requiredPaths(Kind.NEEDS_BUILD);
    if (paths.size() > MAX_COMPARED_FILES) {
      paths.forEach(path -> add(Reason.TOO_MANY, path, List.of()));
      return true;
    }
    if (builds.isEmpty()) {
      return paths.isEmpty();
    }
    Map<String, Reason> problems = builds.get().checkEach(paths);
    for (String path : paths) {
      Reason reason = problems.get(path);
      if (reason != null) {
        add(reason, path, describeMove(path));
      } else if (!step.patch().fixes().isEmpty()) {
        List<String> blocks =
            builds.get().findUnusedBlocks(path).stream()
                .map("in the `#if` block at line %d of the patched file"::formatted)
                .toList();
        if (!blocks.isEmpty()) {
          add(Reason.UNUSED, path, blocks);
        }
      }
    }
    return true;
  }

  private boolean checkDerivedFiles(Optional<RevertedBuildCheck> builds)
      throws InterruptedException {
    List<PatchedFile> files =
        kinds.keySet().stream()
            .filter(path -> findings.stream().noneMatch(finding -> finding.path().equals(path)))
            .map(evidence::read)
            .filter(PatchedFile::changesCode)
            .toList();
    SortedMap<String, List<String>> oldCopies = new TreeMap<>();
    for (DerivedFile file : finder.find(files)) {
      if (!file.isOutdated() && builds.isEmpty()) {
        return false;
      }
      if (file.isOutdated()
          || !builds.orElseThrow().affects(List.of(file.sourcePath()), file.wheelPath()::equals)) {
        oldCopies.computeIfAbsent(file.sourcePath(), _ -> new ArrayList<>()).add(file.wheelPath());
      }
    }
    oldCopies.forEach((path, copies) -> {
      boolean isAllowed = step.patch().allowsUnused(path);
      add(isAllowed ? Reason.ALLOWED_OLD_COPY : Reason.OLD_COPY, path, copies);
    });
    return true;
  }

  /// Reports a patch that lists advisories in `fixes`, but does not affect the wheel at all. The
  /// per-file checks miss this if no single change is required to reach the wheel, as when the
  /// patch only deletes a file, or changes one that only other platforms compile.
  private boolean checkAnyEffect(Optional<RevertedBuildCheck> builds) throws InterruptedException {
    List<String> paths = List.copyOf(kinds.keySet());
    boolean isAllowed = paths.stream().anyMatch(step.patch()::allowsUnused);
    // If the patch uses `allow-unused`, ignore its changes to tests, even if the wheel installs
    // them.
    boolean hasEffect =
        !requiredPaths(Kind.NEEDS_BUILD).isEmpty()
            || paths.stream()
                .anyMatch(path ->
                    kinds.get(path) == Kind.REACHED
                        && !(isAllowed && AuxiliaryFiles.isOutsideWheels(path)));
    if (step.patch().fixes().isEmpty() || !findings.isEmpty() || hasEffect) {
      return true;
    }
    if (builds.isEmpty()) {
      return false;
    }
    if (!builds.get().affects(paths, wheelPath -> FileKind.of(wheelPath) != FileKind.METADATA)) {
      add(isAllowed ? Reason.ALLOWED_TO_BE_UNUSED : Reason.NO_CODE, "", paths);
    }
    return true;
  }

  private List<String> describeMove(String path) {
    return step.report().movedFiles().entrySet().stream()
        .filter(move -> move.getValue().equals(path))
        .map(move -> "the patch names " + move.getKey() + ", which this version lacks")
        .toList();
  }

  /// Returns the changed files of this kind, except those listed in the patch's `allow-unused`
  /// setting.
  private List<String> requiredPaths(Kind kind) {
    return kinds.keySet().stream()
        .filter(path -> kinds.get(path) == kind && !step.patch().allowsUnused(path))
        .toList();
  }

  private void add(Reason reason, String path, List<String> details) {
    findings.add(
        new Finding(
            step.patch().name(), reason, path, details, evidence.cythonFiles().findOutputOf(path)));
  }
}
