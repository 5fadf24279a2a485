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
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.PathMappedFileTree;
import org.asaman.proof.tree.SdistFileTree;

/// Rebuilds published wheels: it fetches the files, has a [RebuildRecipeFinder] find the nearest
/// build, and ends with a [ClosestRebuildVerifier].
///
/// @param mostTries how many recipes are tried for one wheel; with none it is only looked for
/// @param machineCode whether to prove machine code with the publisher's compiler
public record PublishedWheelRebuildVerifier(
    DiskCacheStore store,
    PublishedDistributionFetcher hostedWheels,
    RebuildInterpreterSelector pythons,
    int mostTries,
    boolean machineCode,
    ProgressListener listener) {

  /// Says of a wheel only what the index knows.
  public PublishedWheelRebuildVerifier withoutBuilds() {
    return new PublishedWheelRebuildVerifier(store, hostedWheels, pythons, 0, false, listener);
  }

  /// Rebuilds one wheel and compares it.
  ///
  /// @param unexplained the files that the comparison without a build could not explain
  public WheelVerificationResult reproduce(
      WheelToVerify original, PerReleaseRebuildCache siblings, Set<String> unexplained)
      throws InterruptedException {
    return reproduce(original, siblings, unexplained, Optional.empty());
  }

  /// The same with a commit in the place of the sdist. No recipe can name that.
  public WheelVerificationResult reproduce(WheelToVerify original, SourcePackage commit)
      throws InterruptedException {
    WheelVerificationResult result =
        reproduce(original, new PerReleaseRebuildCache(), Set.of(), Optional.of(commit));
    return result.with(result.attempt().withoutRecipe());
  }

  private WheelVerificationResult reproduce(
      WheelToVerify original,
      PerReleaseRebuildCache siblings,
      Set<String> unexplained,
      Optional<SourcePackage> commit)
      throws InterruptedException {
    RebuildResultCollector state = new RebuildResultCollector(original, hostedWheels);
    try {
      return rebuild(state, siblings, unexplained, commit);
    } catch (AsamanException e) {
      return state.failed(e.problem());
    } catch (OutOfMemoryError _) {
      return state.failed(Problem.tooLarge(original.release().displayName()));
    }
  }

  private WheelVerificationResult rebuild(
      RebuildResultCollector state,
      PerReleaseRebuildCache siblings,
      Set<String> unexplained,
      Optional<SourcePackage> commit)
      throws InterruptedException {
    WheelToVerify original = state.original;
    PublishedDistributionFetcher.Files files = hostedWheels.find(original);

    state.uploaded = files.wheel().flatMap(DistributionFile::uploadTime);
    if (mostTries == 0) {
      return state.notCompared(MismatchOrFailureCause.NOT_REBUILT, false, List.of());
    }
    SourcePackage source = commit.orElseGet(() -> fetchSdist(original, files));
    SdistFileListing listing =
        siblings.listings.computeIfAbsent(
            source.sdist().digest(),
            digest -> SdistFileListing.read(source.sdist().fileName(), digest, store));
    SdistPathsByHash sdist = SdistPathsByHash.of(listing);
    List<SdistFileTree> opened = new ArrayList<>();
    Path folder = store.createTempFolder("hosted");
    try {
      Optional<InspectedPublishedWheel> hosted = fetchHostedWheel(original, files, folder);
      state.asked =
          original instanceof WheelToVerify.OnDisk(Path path, WheelName name, _)
              ? Optional.of(
                  InspectedPublishedWheel.of(
                      store.putFile(path), name, folder.resolve("given"), store))
              : hosted;
      InspectedPublishedWheel model = hosted.or(() -> state.asked).orElseThrow();
      Lazy<StaticallyAnalyzedProject> project =
          new Lazy<>(() -> {
            opened.add(openSdist(source));
            return StaticallyAnalyzedProject.read(
                commit.isPresent()
                    ? PathMappedFileTree.below(
                        opened.getLast(), ArchiveMemberPaths.asFolder(source.config().directory()))
                    : opened.getLast(),
                original.release());
          });
      WheelRebuildContext task =
          new WheelRebuildContext(
              files,
              source,
              listing,
              new RustCrateCutoffDateSelector(
                  source.cargo(),
                  pythons.any().requestedCutoff().or(() -> state.uploaded).or(state::lockedTime)),
              new PublishedToRebuiltWheelComparer(store, model, sdist, project));
      RebuildRecipeFinder search =
          new RebuildRecipeFinder(
              task, state, siblings, unexplained, pythons, mostTries, machineCode, listener);
      RebuildRecipeWithResult result =
          original instanceof WheelToVerify.ByRecipe byRecipe
              ? search.exact(byRecipe)
              : search.search();
      WheelVerificationResult found =
          new ClosestRebuildVerifier(task, state, pythons, machineCode, listener)
              .of(hosted, state.asked.orElseThrow(), result);
      return accountForOlderPython(state, result, found);
    } finally {
      opened.forEach(SdistFileTree::close);
      store.deleteTempFolder(folder);
    }
  }

  private SourcePackage fetchSdist(
      WheelToVerify original, PublishedDistributionFetcher.Files files) {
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

  private Optional<InspectedPublishedWheel> fetchHostedWheel(
      WheelToVerify original, PublishedDistributionFetcher.Files files, Path folder) {
    return files
        .wheel()
        .map(wheel ->
            InspectedPublishedWheel.of(
                hostedWheels.fetch(original.release().name(), wheel),
                WheelName.parse(wheel.filename()),
                folder.resolve("hosted"),
                store));
  }

  private SdistFileTree openSdist(SourcePackage source) {
    return SdistFileTree.read(
        source.sdist().fileName(), store.verifiedPath(source.sdist().digest()), store);
  }

  /// Reports the wheel as not compared if its build tools need an older Python, and other tools may
  /// have caused the difference.
  private static WheelVerificationResult accountForOlderPython(
      RebuildResultCollector state, RebuildRecipeWithResult result, WheelVerificationResult found) {
    boolean unproven =
        state.published
            && found.result() == WheelMatchLevel.DIFFERS
            && !result.judged().differsWithAnyTools();
    return state.olderPython.isPresent() && unproven
        ? state.notCompared(
            MismatchOrFailureCause.OLD_PYTHON,
            false,
            List.of(
                "needs build tools that fail on a Python as new as yours; "
                    + RebuildResultCollector.howToGet(state.olderPython.get())))
        : found;
  }
}
