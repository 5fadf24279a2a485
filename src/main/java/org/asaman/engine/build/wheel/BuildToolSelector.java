package org.asaman.engine.build.wheel;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.build.frontend.BuildRequirementProvider;
import org.asaman.engine.build.wheel.BuildDependencyBuilder.OnMissingWheel;
import org.asaman.engine.buildenv.resolver.BuildToolDownloader;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.engine.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.engine.buildenv.resolver.ExcludeNewerDateCandidates;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.engine.host.concurrent.ComputeOnceMap;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.LockedDistributionVerifier;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.plan.BuildPinSource;
import org.asaman.engine.plan.PackageBuildPlan;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.problem.PinnedBuildInputsFile;

/// Selects the versions of a package's build tools, such as setuptools. Uses the pinned versions if
/// there are any, and otherwise the newest ones published before a cutoff date.
public final class BuildToolSelector {
  private final ComputeOnceMap<SourcePackage.SdistFile, Lazy<Optional<Instant>>> uploadTimes =
      new ComputeOnceMap<>();
  private final ComputeOnceMap<Path, BuildToolDownloader> downloadersByLock =
      new ComputeOnceMap<>();
  private final TargetSystem system;
  private final BuildSettings settings;
  private final SourceFetcher sourceFetcher;
  private final BuildToolDownloader downloader;
  private final LockedDistributionVerifier distributionVerifier;
  private final BuildDependencyBuilder toolBuilder;
  private final ExcludeNewerCheck excludeNewerCheck;

  public BuildToolSelector(
      TargetSystem system,
      BuildSettings settings,
      SourceFetcher sourceFetcher,
      BuildToolDownloader downloader,
      LockedDistributionVerifier distributionVerifier,
      BuildDependencyBuilder toolBuilder,
      ExcludeNewerCheck excludeNewerCheck) {
    this.system = system;
    this.settings = settings;
    this.sourceFetcher = sourceFetcher;
    this.downloader = downloader;
    this.distributionVerifier = distributionVerifier;
    this.toolBuilder = toolBuilder;
    this.excludeNewerCheck = excludeNewerCheck;
  }

  public BuildRequirementProvider select(PackageBuildPlan plan, SourcePackage source) {
    return select(plan, source, Optional::empty, wheelProviderFor(plan), OnMissingWheel.BUILD);
  }

  /// Selects the build tools for one package of a batch.
  ///
  /// @param newestUploadTime when the batch's newest sdist was uploaded. This is a fallback
  ///   `exclude-newer` date for resolving the tools
  /// @param fallbackProvider supplies the wheels of tools that were not built from source
  public BuildRequirementProvider select(
      PackageBuildPlan plan,
      SourcePackage source,
      Supplier<Optional<Instant>> newestUploadTime,
      BuildToolWheelProvider fallbackProvider,
      OnMissingWheel onMissingWheel) {
    BuildToolWheelProvider wheelProvider = toolBuilder.withFallback(fallbackProvider);
    InstallerConfig installer = plan.installer();
    if (!settings.isolation()) {
      return new BuildRequirementProvider.Preinstalled(wheelProvider);
    }
    return switch (plan.pins()) {
      case BuildPinSource.Locked pins ->
          new BuildRequirementProvider.Locked(
              toolBuilder.buildLockedTools(
                  source,
                  LockedBuildTools.forPackage(source, pins, system.toolPython()),
                  pins.pinFile(),
                  pins.lock(),
                  installer),
              pins.entry().dynamicRequires(),
              List.of(),
              pins.pinFile(),
              Optional.of(pins.entry().crates()),
              withExcludeNewerCheck(wheelProvider, source, pins, installer));
      case BuildPinSource.Project pins when pins.plan().lock().isPresent() -> {
        BuildLock lock = pins.plan().lock().get();
        PinnedBuildInputsFile pinFile = pins.plan().pinFile();
        yield new BuildRequirementProvider.Locked(
            toolBuilder.buildLockedTools(
                source,
                LockedBuildTools.forProject(source, lock, pinFile, system),
                pinFile,
                lock,
                installer),
            lock.projectEntry().dynamicRequires(),
            LockedBuildTools.allowedProjectRequirements(source, installer),
            pinFile,
            Optional.empty(),
            withExcludeNewerCheck(
                wheelProvider,
                source,
                new BuildPinSource.Locked(pinFile, lock, lock.projectEntry()),
                installer));
      }
      case BuildPinSource.Project pins ->
          resolvingProvider(
              source,
              new BuildDependencyBuilder.ResolveOptions(
                  () -> List.of(pins.cutoff()), installer, onMissingWheel),
              wheelProvider);
      case BuildPinSource.Recorded pins when pins.tools().isPresent() ->
          new BuildRequirementProvider.Locked(
              ResolvedBuildRequirements.of(pins.tools().get()),
              pins.dynamicRequires(),
              List.of(),
              pins.file(),
              Optional.of(pins.crates()),
              wheelProvider);
      case BuildPinSource.Recorded _, BuildPinSource.None _ ->
          resolvingProvider(
              source,
              new BuildDependencyBuilder.ResolveOptions(
                  cutoffCandidates(source, newestUploadTime), installer, onMissingWheel),
              wheelProvider);
    };
  }

  private BuildToolWheelProvider withExcludeNewerCheck(
      BuildToolWheelProvider wheelProvider,
      SourcePackage source,
      BuildPinSource.Locked pins,
      InstallerConfig installer) {
    return (subject, pin) -> {
      BuildToolWheel tool = wheelProvider.fetch(subject, pin);
      excludeNewerCheck.checkTool(source, pin.release(), tool, pins, installer);
      return tool;
    };
  }

  /// Returns a provider that resolves a package's build tools again, ignoring the versions in the
  /// lock file. If the lock was created with `--exclude-newer`, that date still applies.
  BuildRequirementProvider selectIgnoringPins(PackageBuildPlan plan, SourcePackage source) {
    ExcludeNewerDateCandidates cutoffs =
        plan.lockedPins()
            .flatMap(pins -> pins.entry().explicitCutoff())
            .<ExcludeNewerDateCandidates>map(date -> () -> List.of(date))
            .orElseGet(() -> cutoffCandidates(source, Optional::empty));
    return resolvingProvider(
        source,
        new BuildDependencyBuilder.ResolveOptions(cutoffs, plan.installer(), OnMissingWheel.BUILD),
        toolBuilder.withFallback(downloader));
  }

  /// Returns a provider that resolves build tools from published wheels only. It tries each of
  /// `dates` in order as the `exclude-newer` date, until resolution succeeds.
  public BuildRequirementProvider selectAsOf(SourcePackage source, Instant... dates) {
    List<ExcludeNewerCutoff> cutoffs =
        Stream.of(dates)
            .map(date -> new ExcludeNewerCutoff(date, ExcludeNewerCutoff.Reason.ASKED))
            .toList();
    return resolvingProvider(
        source,
        new BuildDependencyBuilder.ResolveOptions(
            () -> cutoffs, InstallerConfig.NONE, OnMissingWheel.FAIL),
        downloader);
  }

  /// Returns a provider that installs exactly the build tools in `pins`. The pins are trusted, so
  /// they are not checked against the package index.
  ///
  /// @param recipe the file that the pins were read from
  public BuildRequirementProvider.Locked fromTrustedRecipe(
      Path recipe, List<PinnedBuildRequirement> pins, List<String> allowedRequirements) {
    return fromRecipe(
        new PinnedBuildInputsFile(recipe, PinnedBuildInputsFile.Kind.RECORD_OR_RECIPE),
        pins,
        allowedRequirements,
        downloader);
  }

  /// Returns a provider that installs exactly the build tools in `pins`. The pins come from a third
  /// party, so the package index must list each pinned file.
  ///
  /// @param recipe the file that the pins were read from
  public BuildRequirementProvider.Locked fromUntrustedRecipe(
      Path recipe, List<PinnedBuildRequirement> pins, List<String> allowedRequirements) {
    PinnedBuildInputsFile pinFile =
        new PinnedBuildInputsFile(recipe, PinnedBuildInputsFile.Kind.RECORD_OR_RECIPE);
    return fromRecipe(
        pinFile,
        pins,
        allowedRequirements,
        downloader.withIndexCheck(distributionVerifier, pinFile));
  }

  private static BuildRequirementProvider.Locked fromRecipe(
      PinnedBuildInputsFile pinFile,
      List<PinnedBuildRequirement> pins,
      List<String> allowedRequirements,
      BuildToolWheelProvider wheelProvider) {
    return new BuildRequirementProvider.Locked(
        ResolvedBuildRequirements.of(pins),
        List.of(),
        allowedRequirements,
        pinFile,
        Optional.empty(),
        wheelProvider);
  }

  private BuildRequirementProvider resolvingProvider(
      SourcePackage source,
      BuildDependencyBuilder.ResolveOptions options,
      BuildToolWheelProvider wheelProvider) {
    return new BuildRequirementProvider.Resolved(
        requirements -> toolBuilder.resolve(source, requirements, options), wheelProvider);
  }

  /// Returns the downloader for a package's build tools. If the tools are pinned, it also checks
  /// that the package index lists each pinned wheel.
  public BuildToolWheelProvider wheelProviderFor(PackageBuildPlan plan) {
    return switch (plan.pins()) {
      case BuildPinSource.Locked pins -> wheelProviderFor(pins.pinFile(), pins.lock());
      case BuildPinSource.Project pins ->
          pins.plan()
              .lock()
              .map(lock -> wheelProviderFor(pins.plan().pinFile(), lock))
              .orElse(downloader);
      case BuildPinSource.Recorded pins ->
          downloader.withIndexCheck(distributionVerifier, pins.file());
      case BuildPinSource.None _ -> downloader;
    };
  }

  private BuildToolWheelProvider wheelProviderFor(PinnedBuildInputsFile pinFile, BuildLock lock) {
    return downloadersByLock
        .get(pinFile.path(), () -> downloader.withLockedFiles(lock::filesFor))
        .withIndexCheck(distributionVerifier, pinFile);
  }

  private ExcludeNewerDateCandidates cutoffCandidates(
      SourcePackage source, Supplier<Optional<Instant>> newestUploadTime) {
    return new ExcludeNewerDateCandidates() {
      @Override
      public ExcludeNewerCutoff first() {
        return settings
            .cutoff()
            .orElseGet(() -> defaultCutoffs(source, Optional.empty()).getFirst());
      }

      @Override
      public List<ExcludeNewerCutoff> all() {
        return settings
            .cutoff()
            .map(List::of)
            .orElseGet(() -> defaultCutoffs(source, newestUploadTime.get()));
      }
    };
  }

  /// Returns the `exclude-newer` dates to try, in order, when resolving a package's build tools.
  /// They are based on the sdist's upload time.
  ///
  /// If a mirror reports no upload time, it is taken from the application's lock file (such as
  /// `uv.lock`). Today's date is then added as a fallback, because the mirror may lack older tool
  /// versions.
  private List<ExcludeNewerCutoff> defaultCutoffs(
      SourcePackage source, Optional<Instant> newestUploadTime) {
    Optional<Instant> uploadTime =
        uploadTimes
            .get(source.sdist(), () -> new Lazy<>(() -> sourceFetcher.findUploadTime(source)))
            .get();
    return Stream.of(uploadTime.or(source::lockedUploadTime), uploadTime)
        .distinct()
        .flatMap(time ->
            ExcludeNewerCutoff.candidates(time, newestUploadTime, system.python(), Instant.now())
                .stream())
        .toList();
  }
}
