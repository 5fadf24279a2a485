package org.asaman.engine.build.patch;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.patch.PatchCheckResult.Finding;
import org.asaman.engine.build.patch.PatchCheckResult.Reason;
import org.asaman.engine.build.patch.PatchEvidence.Kind;
import org.asaman.engine.build.patch.UnpatchedComparison.Effect;
import org.asaman.engine.source.fetch.PatchedSource;
import org.asaman.engine.source.patch.AuxiliaryFiles;
import org.asaman.engine.source.patch.PatchReport;

/// Checks that the changes of one patch have reached the wheel, with comparison builds if needed.
final class SinglePatchCheck {
  /// The limit on the number of files per patch that each get a comparison build.
  static final int MAX_COMPARED_FILES = 30;

  private final PatchedSource patched;
  private final PatchEvidence evidence;
  private final PatchedSource.Step step;
  private final SortedMap<String, Kind> kinds = new TreeMap<>();
  private final List<Finding> findings = new ArrayList<>();

  SinglePatchCheck(PatchedSource patched, PatchEvidence evidence) {
    this.patched = patched;
    this.evidence = evidence;
    this.step = evidence.step();
    step.changedPaths().forEach(path -> kinds.put(path, evidence.classify(path)));
  }

  List<Finding> findings() {
    return findings;
  }

  /// Collects the findings. Returns false if that needs a build, but `comparison` is empty.
  boolean run(Optional<UnpatchedComparison> comparison) throws InterruptedException {
    addFindingsWithoutBuild();
    List<String> undecidedPaths = requiredPaths(Kind.NEEDS_ANY_EFFECT, Kind.NEEDS_MACHINE_CODE);
    if (undecidedPaths.size() > MAX_COMPARED_FILES) {
      undecidedPaths.forEach(path -> add(Reason.TOO_MANY, path, List.of()));
      return true;
    }
    if (!undecidedPaths.isEmpty()) {
      if (comparison.isPresent()) {
        compareEach(undecidedPaths, comparison.get());
      }
      return comparison.isPresent();
    }
    return step.patch().fixes().isEmpty()
        || !findings.isEmpty()
        || kinds.containsValue(Kind.REACHED)
        || checkAnyEffect(comparison);
  }

  private void addFindingsWithoutBuild() {
    step.misreading()
        .ifPresent(message ->
            add(
                Reason.MISREAD,
                "",
                Stream.concat(Stream.of(message.oneLine()), message.details().stream()).toList()));
    for (PatchReport.SkippedFile file :
        step.report().withContentsOf(patched.tree()).skippedFiles()) {
      if (evidence.wheel().findSkipped(file).isPresent()) {
        add(Reason.SKIPPED, file.path(), List.of());
      }
    }
    requiredPaths(Kind.REVERTED).forEach(path -> add(Reason.REVERTED, path, List.of()));
  }

  /// Checks that a patch with `fixes` has some effect, even though none of its changes is required
  /// in the wheel. For example, it may delete a file, or change one that only some platforms
  /// compile.
  private boolean checkAnyEffect(Optional<UnpatchedComparison> comparison)
      throws InterruptedException {
    Set<String> codePaths =
        kinds.keySet().stream()
            .filter(path ->
                kinds.get(path) != Kind.REVERTED
                    && (AuxiliaryFiles.isCompiled(path) || !AuxiliaryFiles.isOutsideWheels(path)))
            .collect(Collectors.toSet());
    if (!codePaths.isEmpty() && comparison.isEmpty()) {
      return false;
    }
    if (codePaths.isEmpty()
        || !codePaths.stream().allMatch(comparison.orElseThrow()::mayRevert)
        || comparison.orElseThrow().revert(patched, step, codePaths) == Effect.NONE) {
      boolean isAllowed = kinds.keySet().stream().anyMatch(step.patch()::allowsUnused);
      add(
          isAllowed ? Reason.ALLOWED_TO_BE_UNUSED : Reason.NO_CODE,
          "",
          List.copyOf(kinds.keySet()));
    }
    return true;
  }

  private void compareEach(List<String> paths, UnpatchedComparison comparison)
      throws InterruptedException {
    // A patch may change both a Cython source and the C file generated from it. Reverting only one
    // could leave the change in the wheel through the other, so revert them together.
    Set<String> remainingPaths = new TreeSet<>(paths);
    for (String path : paths) {
      List<String> sources = evidence.findPatchedSources(path);
      if (!sources.isEmpty() && compare(path, sources, comparison).isEmpty()) {
        remainingPaths.remove(path);
        sources.stream()
            .filter(source -> evidence.isGeneratedFrom(path, source))
            .forEach(remainingPaths::remove);
      }
    }
    for (String path : remainingPaths) {
      compare(path, List.of(), comparison)
          .ifPresent(reason -> add(reason, path, describeMove(path)));
    }
  }

  /// Builds without the change to `path`. Returns the problem, or empty if the change is used.
  ///
  /// @param sources the files that `path` is generated from
  private Optional<Reason> compare(
      String path, List<String> sources, UnpatchedComparison comparison)
      throws InterruptedException {
    if (!comparison.mayRevert(path)) {
      return Optional.of(Reason.UNSAFE);
    }
    Set<String> paths = new HashSet<>(sources);
    paths.add(path);
    Effect effect =
        comparison.revert(
            patched, step, AuxiliaryFiles.isCompiled(path) ? withTestsAndDocuments(paths) : paths);
    if (effect == Effect.OTHER_FILES || effect == Effect.BUILD_FAILS) {
      // A reverted test or document may be the cause, so retry with only `paths`. If those are the
      // same files as before, the result comes from the cache.
      effect = comparison.revert(patched, step, paths);
    }
    return switch (effect) {
      case NONE -> Optional.of(Reason.UNUSED);
      case LOST_MACHINE_CODE ->
          Optional.of(Reason.BREAKS_EXTENSION).filter(_ -> AuxiliaryFiles.isCompiled(path));
      case OTHER_FILES ->
          Optional.of(Reason.UNUSED).filter(_ -> kinds.get(path) == Kind.NEEDS_MACHINE_CODE);
      case MACHINE_CODE, BUILD_FAILS -> Optional.empty();
    };
  }

  /// Adds the patch's tests and documents to `paths`. Reverting them too usually gives the
  /// unpatched source, whose build is cached. They do not affect machine code, except that Rust
  /// often embeds the README.
  private Set<String> withTestsAndDocuments(Set<String> paths) {
    boolean isRust = paths.stream().anyMatch(path -> path.endsWith(".rs"));
    return Stream.concat(
            paths.stream(),
            requiredPaths(Kind.NOT_NEEDED).stream()
                .filter(path ->
                    AuxiliaryFiles.isOutsideWheels(path) && !AuxiliaryFiles.isCompiled(path))
                .filter(path -> !(isRust && path.endsWith("README.md"))))
        .collect(Collectors.toSet());
  }

  private List<String> describeMove(String path) {
    return step.report().movedFiles().entrySet().stream()
        .filter(move -> move.getValue().equals(path))
        .map(move -> "the patch names " + move.getKey() + ", which this version lacks")
        .toList();
  }

  /// Returns the files of these kinds that `allow-unused` does not name.
  private List<String> requiredPaths(Kind... wantedKinds) {
    return kinds.keySet().stream()
        .filter(path ->
            List.of(wantedKinds).contains(kinds.get(path)) && !step.patch().allowsUnused(path))
        .toList();
  }

  private void add(Reason reason, String path, List<String> details) {
    findings.add(
        new Finding(
            step.patch().name(),
            reason,
            path,
            details,
            evidence.source().cythonFiles().findOutputOf(path)));
  }
}
