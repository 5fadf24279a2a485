package org.asaman.build.steps.wheel;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.BuildToolDownloader;
import org.asaman.build.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.buildenv.resolver.ExcludeNewerDateProvider;
import org.asaman.build.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.plan.PinnedVersionsOrigin;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildRequirementProvider;
import org.asaman.build.steps.wheel.BuildToolWheelBuilder.OnMissingWheel;
import org.asaman.build.steps.wheel.BuildToolWheelBuilder.ResolveOptions;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.index.LockedDistributionVerifier;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PinnedBuildRequirement;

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
  private final BuildToolWheelBuilder toolBuilder;
  private final BuildToolAgeCheck excludeNewerCheck;
  private final boolean isSandboxed;

  public BuildToolSelector(
      TargetSystem system,
      BuildSettings settings,
      SourceFetcher sourceFetcher,
      BuildToolDownloader downloader,
      LockedDistributionVerifier distributionVerifier,
      BuildToolWheelBuilder toolBuilder,
      BuildToolAgeCheck excludeNewerCheck,
      boolean isSandboxed) {
    this.isSandboxed = isSandboxed;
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

  /// Selects the build tools for a package.
  ///
  /// @param newestUploadTime the upload time of the newest sdist among all packages being built. If
  ///   resolving the tools fails, it is retried with this time as `--exclude-newer`
  /// @param fallbackProvider supplies a tool's wheel if asaman has not built that tool from source
  public BuildRequirementProvider select(
      PackageBuildPlan plan,
      SourcePackage source,
      Supplier<Optional<Instant>> newestUploadTime,
      BuildToolWheelProvider fallbackProvider,
      OnMissingWheel onMissingWheel) {
    BuildToolWheelProvider wheelProvider = toolBuilder.withFallback(fallbackProvider);
    PackageManagerBuildConfig installer = plan.installer();
    if (!isSandboxed && !source.isLocalProject()) {
      installer.protections().requireUnconfinedBuildAllowed(source.name());
    }
    if (!settings.isolation()) {
      return new BuildRequirementProvider.Preinstalled(wheelProvider);
    }
    Function<ExcludeNewerDateProvider, BuildRequirementProvider> resolving =
        cutoffs ->
            resolvingProvider(
                source, new ResolveOptions(cutoffs, installer, onMissingWheel), wheelProvider);
    return switch (plan.pins()) {
      case PinnedVersionsOrigin.Locked pins -> lockedProvider(plan, source, pins, wheelProvider);
      case PinnedVersionsOrigin.Project project when project.plan().lock().isPresent() ->
          lockedProvider(plan, source, project.plan().lockedPins().orElseThrow(), wheelProvider);
      case PinnedVersionsOrigin.Project pins -> resolving.apply(() -> List.of(pins.cutoff()));
      case PinnedVersionsOrigin.Recorded pins when pins.tools().isPresent() ->
          new BuildRequirementProvider.Locked(
              ResolvedBuildRequirements.of(pins.tools().get()),
              pins.dynamicRequires(),
              List.of(),
              pins.file(),
              Optional.of(pins.crates()),
              wheelProvider);
      case PinnedVersionsOrigin.Recorded _, PinnedVersionsOrigin.None _ ->
          resolving.apply(cutoffCandidates(source, newestUploadTime));
    };
  }

  /// Returns a provider of the tools in a build lock. It checks each tool against `exclude-newer`.
  private BuildRequirementProvider lockedProvider(
      PackageBuildPlan plan,
      SourcePackage source,
      PinnedVersionsOrigin.Locked pins,
      BuildToolWheelProvider wheelProvider) {
    PackageManagerBuildConfig installer = plan.installer();
    boolean isProject = plan.pins() instanceof PinnedVersionsOrigin.Project;
    ResolvedBuildRequirements tools =
        isProject
            ? LockedBuildTools.forProject(source, pins, system)
            : LockedBuildTools.forPackage(source, pins, system.toolPython());
    return new BuildRequirementProvider.Locked(
        toolBuilder.buildLockedTools(source, tools, pins, installer),
        pins.entry().dynamicRequires(),
        isProject ? LockedBuildTools.allowedProjectRequirements(source, installer) : List.of(),
        pins.pinFile(),
        isProject ? Optional.empty() : Optional.of(pins.entry().crates()),
        (subject, pin) -> {
          BuildToolWheel tool = wheelProvider.fetch(subject, pin);
          excludeNewerCheck.checkTool(source, pin.release(), tool, pins, installer);
          return tool;
        });
  }

  /// Returns a provider that resolves a package's build tools from scratch, ignoring the versions
  /// pinned in the build lock. If the user passed `--exclude-newer` when locking, the provider uses
  /// the same date.
  BuildRequirementProvider selectIgnoringPins(PackageBuildPlan plan, SourcePackage source) {
    ExcludeNewerDateProvider cutoffs =
        plan.lockedPins()
            .flatMap(pins -> pins.entry().explicitCutoff())
            .<ExcludeNewerDateProvider>map(date -> () -> List.of(date))
            .orElseGet(() -> cutoffCandidates(source, Optional::empty));
    return resolvingProvider(
        source,
        new ResolveOptions(cutoffs, plan.installer(), OnMissingWheel.BUILD),
        toolBuilder.withFallback(downloader));
  }

  /// Returns a provider that resolves build tools to published wheels, and never builds a tool from
  /// source.
  ///
  /// @param dates the `--exclude-newer` dates to try in order, until resolution succeeds
  public BuildRequirementProvider selectAsOf(SourcePackage source, Instant... dates) {
    List<ExcludeNewerCutoff> cutoffs =
        Stream.of(dates)
            .map(date -> new ExcludeNewerCutoff(date, ExcludeNewerCutoff.Reason.ASKED))
            .toList();
    return resolvingProvider(
        source,
        new ResolveOptions(() -> cutoffs, PackageManagerBuildConfig.NONE, OnMissingWheel.FAIL),
        downloader);
  }

  /// Returns a provider that resolves the build tools of the user's own project.
  ///
  /// @param dates the `--exclude-newer` dates to try in order, until resolution succeeds
  public BuildRequirementProvider.Resolved selectForOwnProject(
      SourcePackage source, List<ExcludeNewerCutoff> dates, PackageManagerBuildConfig installer) {
    return resolvingProvider(
        source,
        new ResolveOptions(() -> dates, installer, OnMissingWheel.BUILD),
        toolBuilder.withFallback(downloader));
  }

  /// Returns a provider that installs exactly the build tools in `pins`.
  ///
  /// @param recipe the build instructions that pin these tools
  /// @param isTrusted false for third-party instructions. The provider then accepts only wheels
  ///   that the package index lists
  public BuildRequirementProvider.Locked fromRecipe(
      Path recipe,
      List<PinnedBuildRequirement> pins,
      List<String> allowedRequirements,
      boolean isTrusted) {
    PinnedBuildInputsFile pinFile =
        new PinnedBuildInputsFile(recipe, PinnedBuildInputsFile.Kind.RECORD_OR_RECIPE);
    return new BuildRequirementProvider.Locked(
        ResolvedBuildRequirements.of(pins),
        List.of(),
        allowedRequirements,
        pinFile,
        Optional.empty(),
        isTrusted ? downloader : downloader.withIndexCheck(distributionVerifier, pinFile));
  }

  private BuildRequirementProvider.Resolved resolvingProvider(
      SourcePackage source, ResolveOptions options, BuildToolWheelProvider wheelProvider) {
    return new BuildRequirementProvider.Resolved(
        requirements -> toolBuilder.resolve(source, requirements, options), wheelProvider);
  }

  /// Returns the downloader for a package's build tools. If the tools are pinned, the downloader
  /// also checks that the package index lists each pinned wheel.
  public BuildToolWheelProvider wheelProviderFor(PackageBuildPlan plan) {
    return switch (plan.pins()) {
      case PinnedVersionsOrigin.Locked pins -> lockedDownloader(pins);
      case PinnedVersionsOrigin.Project pins ->
          pins.plan().lockedPins().map(this::lockedDownloader).orElse(downloader);
      case PinnedVersionsOrigin.Recorded pins ->
          downloader.withIndexCheck(distributionVerifier, pins.file());
      case PinnedVersionsOrigin.None _ -> downloader;
    };
  }

  private BuildToolWheelProvider lockedDownloader(PinnedVersionsOrigin.Locked pins) {
    return downloadersByLock
        .get(pins.file(), () -> downloader.withLockedFiles(pins.lock()::filesFor))
        .withIndexCheck(distributionVerifier, pins.pinFile());
  }

  private ExcludeNewerDateProvider cutoffCandidates(
      SourcePackage source, Supplier<Optional<Instant>> newestUploadTime) {
    if (settings.cutoff().isPresent()) {
      return () -> List.of(settings.cutoff().orElseThrow());
    }
    return new ExcludeNewerDateProvider() {
      @Override
      public ExcludeNewerCutoff first() {
        return defaultCutoffs(source, Optional.empty()).getFirst();
      }

      @Override
      public List<ExcludeNewerCutoff> all() {
        return defaultCutoffs(source, newestUploadTime.get());
      }
    };
  }

  /// Returns the `exclude-newer` dates to try, in order, when resolving a package's build tools.
  /// The dates are based on the sdist's upload time.
  ///
  /// If an index mirror reports no upload time, the time comes from the application's lock file
  /// (such as `uv.lock`). Today's date is then added as a last resort, because the mirror may have
  /// only recent build tools.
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
