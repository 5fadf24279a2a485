package org.asaman.proof.check.rebuild;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SdistFetchRequest;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.input.HostedWheels;
import org.asaman.proof.input.Original;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.project.Project;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.MappedTree;
import org.asaman.proof.tree.SdistTree;

/// Rebuilds published wheels: it fetches the files, has a [RecipeSearch] find the nearest build,
/// and ends with a [FinalComparison].
///
/// @param mostTries how many recipes are tried for one wheel; with none it is only looked for
/// @param machineCode whether to prove machine code with the publisher's compiler
public record Reproducer(
    DiskCacheStore store,
    HostedWheels hostedWheels,
    Pythons pythons,
    int mostTries,
    boolean machineCode,
    ProgressListener listener) {

  /// Says of a wheel only what the index knows.
  public Reproducer withoutBuilds() {
    return new Reproducer(store, hostedWheels, pythons, 0, false, listener);
  }

  /// Rebuilds one wheel and compares it.
  ///
  /// @param unexplained the files that the comparison without a build could not explain
  public VerificationResult reproduce(Original original, Siblings siblings, Set<String> unexplained)
      throws InterruptedException {
    return reproduce(original, siblings, unexplained, Optional.empty());
  }

  /// The same with a commit in the place of the sdist. No recipe can name that.
  public VerificationResult reproduce(Original original, SourcePackage commit)
      throws InterruptedException {
    VerificationResult result = reproduce(original, new Siblings(), Set.of(), Optional.of(commit));
    return result.with(result.attempt().withoutRecipe());
  }

  private VerificationResult reproduce(
      Original original, Siblings siblings, Set<String> unexplained, Optional<SourcePackage> commit)
      throws InterruptedException {
    RebuildState state = new RebuildState(original, hostedWheels);
    try {
      return rebuild(state, siblings, unexplained, commit);
    } catch (AsamanException e) {
      return state.failed(e.problem());
    } catch (OutOfMemoryError _) {
      return state.failed(Problem.tooLarge(original.release().displayName()));
    }
  }

  private VerificationResult rebuild(
      RebuildState state,
      Siblings siblings,
      Set<String> unexplained,
      Optional<SourcePackage> commit)
      throws InterruptedException {
    Original original = state.original;
    HostedWheels.Files files = hostedWheels.find(original);

    state.uploaded = files.wheel().flatMap(DistributionFile::uploadTime);
    if (mostTries == 0) {
      return state.notCompared(Cause.NOT_REBUILT, false, List.of());
    }
    SourcePackage source = commit.orElseGet(() -> fetchSdist(original, files));
    SdistFileListing listing =
        siblings.listings.computeIfAbsent(
            source.sdist().digest(),
            digest -> SdistFileListing.read(source.sdist().fileName(), digest, store));
    SdistContent sdist = SdistContent.of(listing);
    List<SdistTree> opened = new ArrayList<>();
    Path folder = store.createTempFolder("hosted");
    try {
      Optional<HostedWheel> hosted = fetchHostedWheel(original, files, folder);
      state.asked =
          original instanceof Original.OnDisk(Path path, WheelName name, _)
              ? Optional.of(
                  HostedWheel.of(store.putFile(path), name, folder.resolve("given"), store))
              : hosted;
      HostedWheel model = hosted.or(() -> state.asked).orElseThrow();
      Lazy<Project> project =
          new Lazy<>(() -> {
            opened.add(openSdist(source));
            return Project.read(
                commit.isPresent()
                    ? MappedTree.below(
                        opened.getLast(), FilePaths.asFolder(source.config().directory()))
                    : opened.getLast(),
                original.release());
          });
      RebuildTask task =
          new RebuildTask(
              files,
              source,
              listing,
              new CrateChoice(
                  source.cargo(),
                  pythons.any().requestedCutoff().or(() -> state.uploaded).or(state::lockedTime)),
              new Judge(store, model, sdist, project));
      RecipeSearch search =
          new RecipeSearch(
              task, state, siblings, unexplained, pythons, mostTries, machineCode, listener);
      Rebuild result =
          original instanceof Original.ByRecipe byRecipe ? search.exact(byRecipe) : search.search();
      VerificationResult found =
          new FinalComparison(task, state, pythons, machineCode, listener)
              .of(hosted, state.asked.orElseThrow(), result);
      return accountForOlderPython(state, result, found);
    } finally {
      opened.forEach(SdistTree::close);
      store.deleteTempFolder(folder);
    }
  }

  private SourcePackage fetchSdist(Original original, HostedWheels.Files files) {
    ProjectName project = original.release().name();
    return pythons
        .any()
        .fetchSdist(
            new SdistFetchRequest.BuildTool(
                new Release(
                    project, files.sdist().version(project).orElse(original.release().version())),
                List.of(),
                ProjectConfig.NONE,
                Optional.of(files.sdist())));
  }

  private Optional<HostedWheel> fetchHostedWheel(
      Original original, HostedWheels.Files files, Path folder) {
    return files
        .wheel()
        .map(wheel ->
            HostedWheel.of(
                hostedWheels.fetch(original.release().name(), wheel),
                WheelName.parse(wheel.filename()),
                folder.resolve("hosted"),
                store));
  }

  private SdistTree openSdist(SourcePackage source) {
    return SdistTree.read(
        source.sdist().fileName(), store.verifiedPath(source.sdist().digest()), store);
  }

  /// Reports the wheel as not compared if its build tools need an older Python, and other tools may
  /// have caused the difference.
  private static VerificationResult accountForOlderPython(
      RebuildState state, Rebuild result, VerificationResult found) {
    boolean unproven =
        state.published
            && found.result() == Result.DIFFERS
            && !result.judged().differsWithAnyTools();
    return state.olderPython.isPresent() && unproven
        ? state.notCompared(
            Cause.OLD_PYTHON,
            false,
            List.of(
                "needs build tools that fail on a Python as new as yours; "
                    + RebuildState.howToGet(state.olderPython.get())))
        : found;
  }
}
