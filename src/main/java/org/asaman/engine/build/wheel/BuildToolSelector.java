package org.asaman.engine.build.wheel;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.build.frontend.BuildRequirementProvider;
import org.asaman.engine.build.wheel.SourceToolBuilder.OnMissingWheel;
import org.asaman.engine.buildenv.resolver.BuildToolDownloader;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.engine.buildenv.resolver.ExcludeNewerDateCandidates;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.engine.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.index.PinnedFileCheck;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.problem.PinFile;

/// Selects a package's build tools: the pinned versions if its plan has pins, and otherwise the
/// newest versions as of a cutoff date.
public final class BuildToolSelector {
  private final OnceMap<SourcePackage.SdistFile, Lazy<Optional<Instant>>> uploadTimes =
      new OnceMap<>();
  private final OnceMap<Path, BuildToolDownloader> downloadersByLock = new OnceMap<>();
  private final TargetSystem system;
  private final BuildSettings settings;
  private final SourceFetcher sourceFetcher;
  private final BuildToolDownloader downloader;
  private final PinnedFileCheck pinnedFileCheck;
  private final SourceToolBuilder sourceToolBuilder;
  private final ExcludeNewerCheck excludeNewerCheck;

  public BuildToolSelector(
      TargetSystem system,
      BuildSettings settings,
      SourceFetcher sourceFetcher,
      BuildToolDownloader downloader,
      PinnedFileCheck pinnedFileCheck,
      SourceToolBuilder sourceToolBuilder,
      ExcludeNewerCheck excludeNewerCheck) {
    this.system = system;
    this.settings = settings;
    this.sourceFetcher = sourceFetcher;
    this.downloader = downloader;
    this.pinnedFileCheck = pinnedFileCheck;
    this.sourceToolBuilder = sourceToolBuilder;
    this.excludeNewerCheck = excludeNewerCheck;
  }

  public BuildRequirementProvider select(PackagePlan plan, SourcePackage source) {
    return select(plan, source, Optional::empty, wheelProviderFor(plan), OnMissingWheel.BUILD);
  }

  /// Selects the build tools for one package in a run that builds several.
  ///
  /// @param newestUploadTime the latest upload time among the run's sdists
  /// @param fallbackProvider supplies the wheels that [SourceToolBuilder] has not built
  public BuildRequirementProvider select(
      PackagePlan plan,
      SourcePackage source,
      Supplier<Optional<Instant>> newestUploadTime,
      BuildToolWheelProvider fallbackProvider,
      OnMissingWheel onMissingWheel) {
    BuildToolWheelProvider wheelProvider = sourceToolBuilder.withFallback(fallbackProvider);
    InstallerConfig installer = plan.installer();
    if (!settings.isolation()) {
      return new BuildRequirementProvider.Preinstalled(wheelProvider);
    }
    return switch (plan.pins()) {
      case PinSource.Locked pins ->
          new BuildRequirementProvider.Locked(
              sourceToolBuilder.buildLockedTools(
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
      case PinSource.Project pins when pins.plan().lock().isPresent() -> {
        BuildLock lock = pins.plan().lock().get();
        PinFile pinFile = pins.plan().pinFile();
        yield new BuildRequirementProvider.Locked(
            sourceToolBuilder.buildLockedTools(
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
                new PinSource.Locked(pinFile, lock, lock.projectEntry()),
                installer));
      }
      case PinSource.Project pins ->
          resolvingProvider(
              source,
              new SourceToolBuilder.ResolveOptions(
                  () -> List.of(pins.cutoff()), installer, onMissingWheel),
              wheelProvider);
      case PinSource.Recorded pins when pins.tools().isPresent() ->
          new BuildRequirementProvider.Locked(
              ResolvedBuildRequirements.of(pins.tools().get()),
              pins.dynamicRequires(),
              List.of(),
              pins.file(),
              Optional.of(pins.crates()),
              wheelProvider);
      case PinSource.Recorded _, PinSource.None _ ->
          resolvingProvider(
              source,
              new SourceToolBuilder.ResolveOptions(
                  cutoffCandidates(source, newestUploadTime), installer, onMissingWheel),
              wheelProvider);
    };
  }

  private BuildToolWheelProvider withExcludeNewerCheck(
      BuildToolWheelProvider wheelProvider,
      SourcePackage source,
      PinSource.Locked pins,
      InstallerConfig installer) {
    return (subject, pin) -> {
      BuildToolWheel tool = wheelProvider.fetch(subject, pin);
      excludeNewerCheck.checkTool(source, pin.release(), tool, pins, installer);
      return tool;
    };
  }

  /// Returns a provider that resolves a package's build tools afresh, ignoring its pins but keeping
  /// the `--exclude-newer` date that it was locked with.
  BuildRequirementProvider selectIgnoringPins(PackagePlan plan, SourcePackage source) {
    ExcludeNewerDateCandidates cutoffs =
        plan.lockedPins()
            .flatMap(pins -> pins.entry().explicitCutoff())
            .<ExcludeNewerDateCandidates>map(date -> () -> List.of(date))
            .orElseGet(() -> cutoffCandidates(source, Optional::empty));
    return resolvingProvider(
        source,
        new SourceToolBuilder.ResolveOptions(cutoffs, plan.installer(), OnMissingWheel.BUILD),
        sourceToolBuilder.withFallback(downloader));
  }

  /// Returns a provider that uses only published wheels, as of the first cutoff in `dates` for
  /// which resolution succeeds.
  public BuildRequirementProvider selectAsOf(SourcePackage source, Instant... dates) {
    List<ExcludeNewerCutoff> cutoffs =
        Stream.of(dates)
            .map(date -> new ExcludeNewerCutoff(date, ExcludeNewerCutoff.Reason.ASKED))
            .toList();
    return resolvingProvider(
        source,
        new SourceToolBuilder.ResolveOptions(
            () -> cutoffs, InstallerConfig.NONE, OnMissingWheel.FAIL),
        downloader);
  }

  /// Returns a provider for exactly the tools that a recipe pins, without checking that the index
  /// lists their files.
  public BuildRequirementProvider.Locked fromTrustedRecipe(
      Path recipe, List<PinnedBuildRequirement> pins, List<String> allowedRequirements) {
    return fromRecipe(
        new PinFile(recipe, PinFile.Kind.RECORD_OR_RECIPE), pins, allowedRequirements, downloader);
  }

  /// Returns a provider for exactly the tools that a third party's recipe pins. The index must list
  /// each file.
  public BuildRequirementProvider.Locked fromUntrustedRecipe(
      Path recipe, List<PinnedBuildRequirement> pins, List<String> allowedRequirements) {
    PinFile pinFile = new PinFile(recipe, PinFile.Kind.RECORD_OR_RECIPE);
    return fromRecipe(
        pinFile, pins, allowedRequirements, downloader.withIndexCheck(pinnedFileCheck, pinFile));
  }

  private static BuildRequirementProvider.Locked fromRecipe(
      PinFile pinFile,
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
      SourceToolBuilder.ResolveOptions options,
      BuildToolWheelProvider wheelProvider) {
    return new BuildRequirementProvider.Resolved(
        requirements -> sourceToolBuilder.resolve(source, requirements, options), wheelProvider);
  }

  /// Returns the provider that downloads the wheels of a plan's build tools. Pinned files are
  /// checked against the index.
  public BuildToolWheelProvider wheelProviderFor(PackagePlan plan) {
    return switch (plan.pins()) {
      case PinSource.Locked pins -> wheelProviderFor(pins.pinFile(), pins.lock());
      case PinSource.Project pins ->
          pins.plan()
              .lock()
              .map(lock -> wheelProviderFor(pins.plan().pinFile(), lock))
              .orElse(downloader);
      case PinSource.Recorded pins -> downloader.withIndexCheck(pinnedFileCheck, pins.file());
      case PinSource.None _ -> downloader;
    };
  }

  private BuildToolWheelProvider wheelProviderFor(PinFile pinFile, BuildLock lock) {
    return downloadersByLock
        .get(pinFile.path(), () -> downloader.withLockedFiles(lock::filesFor))
        .withIndexCheck(pinnedFileCheck, pinFile);
  }

  private ExcludeNewerDateCandidates cutoffCandidates(
      SourcePackage source, Supplier<Optional<Instant>> newestUploadTime) {
    return new ExcludeNewerDateCandidates() {
      @Override
      public ExcludeNewerCutoff first() {
        return settings.cutoff().orElseGet(() -> defaultCutoffs(source, Optional.empty()).getFirst());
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

  /// Returns the cutoff dates to try, in order, based on the sdist's upload time. If the index
  /// reports no upload time, the lock's is used. Today then remains the last fallback, because a
  /// mirror may lack the tools from that date.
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
