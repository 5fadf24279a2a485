package org.asaman.build.steps.patch;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.build.steps.patch.PatchCheckResult.Reason;
import org.asaman.host.comparison.ComparisonBuild;
import org.asaman.host.sdist.AuxiliaryFiles;
import org.asaman.host.sdist.SourceTree;

/// Finds out whether the build uses a patch's changes, by building the package without them.
record RevertedBuildCheck(ComparisonBuild comparison, PatchEvidence evidence) {
  /// Returns those of `paths` whose change does not reach the wheel, each with the reason.
  SortedMap<String, Reason> checkEach(List<String> paths) throws InterruptedException {
    // A patch may change both a Cython source and the C file generated from it. Reverting only one
    // could leave the change in the wheel through the other, so revert them together.
    Set<String> remainingPaths = new TreeSet<>(paths);
    for (String path : paths) {
      List<String> sources = evidence.findPatchedSources(path);
      if (check(path, Stream.concat(Stream.of(path), sources.stream()).toList(), paths).isEmpty()) {
        remainingPaths.remove(path);
        sources.stream()
            .filter(source -> evidence.isGeneratedFrom(path, source))
            .forEach(remainingPaths::remove);
      }
    }
    SortedMap<String, Reason> problems = new TreeMap<>();
    for (String path : remainingPaths) {
      check(path, List.of(path), paths).ifPresent(reason -> problems.put(path, reason));
    }
    return problems;
  }

  private Optional<Reason> check(String path, List<String> revertedPaths, List<String> allPaths)
      throws InterruptedException {
    if (!revertedPaths.stream().allMatch(this::mayRevert)) {
      return Optional.of(Reason.UNSAFE);
    }
    if (!(revert(revertedPaths) instanceof ComparisonBuild.Built built)) {
      // The build fails without this change, perhaps only because other changes depend on it, as a
      // C file does on its header. That does not prove that the change reaches the wheel: a build
      // can compile a library and never link it. So revert all changes together, and compare that
      // wheel.
      List<String> safePaths = allPaths.stream().filter(this::mayRevert).toList();
      return revertedPaths.equals(safePaths) ? Optional.empty() : check(path, safePaths, allPaths);
    }
    Set<String> changes = findChanges(revertedPaths, built);
    if (changes.stream().anyMatch(file -> comparison.wheel().machineCode().containsKey(file))) {
      return Optional.empty();
    }
    if (AuxiliaryFiles.isCompiled(path)
        && changes.stream().anyMatch(file -> built.wheel().machineCode().containsKey(file))) {
      return Optional.of(Reason.BREAKS_EXTENSION);
    }
    if (changes.stream().anyMatch(wheelPath -> evidence.mayRunAs(path, wheelPath))) {
      return Optional.empty();
    }
    return Optional.of(built.unstableFiles().isEmpty() ? Reason.UNUSED : Reason.NOT_REPRODUCIBLE);
  }

  /// Returns the line numbers of the `#if` blocks whose changes do not reach the wheel. It ignores
  /// Cython's output, which has many blocks for other Python versions.
  List<Integer> findUnusedBlocks(String path) throws InterruptedException {
    SourceTree tree = evidence.tree().revert(List.of(path), evidence.step().after());
    if (!EffectiveText.isCOrCpp(path)
        || !evidence.findPatchedSources(path).isEmpty()
        || !(comparison.compare(tree) instanceof ComparisonBuild.Built withChanges)) {
      return List.of();
    }
    List<Integer> lineNumbers = new ArrayList<>();
    for (Map.Entry<Integer, String> block :
        ConditionalChanges.revertEachBlock(evidence.read(path)).entrySet()) {
      SortedMap<String, SourceTree.Entry> entries = new TreeMap<>(tree.entries());
      entries.put(
          path,
          new SourceTree.Entry.File(
              evidence.store().put(block.getValue().getBytes(StandardCharsets.ISO_8859_1))));
      if (comparison.compare(new SourceTree(entries)) instanceof ComparisonBuild.Built built
          && built.wheel().changesFrom(withChanges.wheel()).stream()
              .noneMatch(wheelPath ->
                  !built.unstableFiles().contains(wheelPath)
                      && evidence.mayRunAs(path, wheelPath))) {
        lineNumbers.add(block.getKey());
      }
    }
    return List.copyOf(lineNumbers);
  }

  /// Whether the changes to `paths` affect a file of the wheel that matches `filter`.
  boolean affects(List<String> paths, Predicate<String> filter) throws InterruptedException {
    List<String> safePaths = paths.stream().filter(this::mayRevert).toList();
    return revert(safePaths) instanceof ComparisonBuild.Built built
        && findChanges(safePaths, built).stream().anyMatch(filter);
  }

  /// Whether it is safe to build with the unpatched version of `path`. A patch may remove harmful
  /// code from a build script, so a script is reverted only in a sandbox without a network.
  private boolean mayRevert(String path) {
    return comparison.isConfined() || !path.matches("(?s).*(\\.py|build\\.rs|\\.sh)");
  }

  private ComparisonBuild.Result revert(List<String> paths) throws InterruptedException {
    return comparison.compare(evidence.tree().revert(paths, evidence.step().before()));
  }

  /// Returns the files in the wheel that differ because of this patch's changes to `paths`. Leaves
  /// out the wheel's verbatim copies of `paths`.
  private Set<String> findChanges(List<String> paths, ComparisonBuild.Built built)
      throws InterruptedException {
    Set<String> changes = new TreeSet<>(built.outputs());
    changes.addAll(built.copies());
    paths.forEach(
        path -> evidence.wheel().findCopy(path, evidence.tree()).ifPresent(changes::remove));
    // Reverting a file also reverts the changes of later patches to it. Exclude their effects, by
    // comparing with a build that has this patch but not the later ones.
    if (comparison.compare(evidence.tree().revert(paths, evidence.step().after()))
        instanceof ComparisonBuild.Built withThisPatch) {
      changes.retainAll(built.wheel().changesFrom(withThisPatch.wheel()));
    }
    return changes;
  }
}
