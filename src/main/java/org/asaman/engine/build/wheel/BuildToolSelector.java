package org.asaman.engine.build.wheel;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.build.wheel.SourceToolBuilder.OnMissingWheel;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.engine.buildenv.resolver.BuildToolDownloader;
import org.asaman.engine.buildenv.resolver.CutoffCandidates;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.build.frontend.BuildRequirementProvider;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.index.PinnedFileCheck;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.problem.PinFile;

/// Chooses the build tools of a package: those that its plan pins, or else the newest as of a date.
public final class BuildToolSelector {
  private final OnceMap<SourcePackage.SdistFile, Lazy<Optional<Instant>>> uploads = new OnceMap<>();
  private final OnceMap<Path, BuildToolDownloader> locked = new OnceMap<>();
  private final TargetSystem system;
  private final BuildSettings settings;
  private final SourceFetcher sources;
  private final BuildToolDownloader offered;
  private final PinnedFileCheck listed;
  private final SourceToolBuilder sourceTools;
  private final ExcludeNewerCheck excludeNewer;

  public BuildToolSelector(
      TargetSystem system,
      BuildSettings settings,
      SourceFetcher sources,
      BuildToolDownloader offered,
      PinnedFileCheck listed,
      SourceToolBuilder sourceTools,
      ExcludeNewerCheck excludeNewer) {
    this.system = system;
    this.settings = settings;
    this.sources = sources;
    this.offered = offered;
    this.listed = listed;
    this.sourceTools = sourceTools;
    this.excludeNewer = excludeNewer;
  }

  public BuildRequirementProvider of(PackagePlan plan, SourcePackage source) {
    return of(plan, source, Optional::empty, wheels(plan), OnMissingWheel.BUILD);
  }

  /// The same within a run of many packages.
  ///
  /// @param newest the newest upload time of the run's sdists
  public BuildRequirementProvider of(
      PackagePlan plan,
      SourcePackage source,
      Supplier<Optional<Instant>> newest,
      BuildToolWheelProvider given,
      OnMissingWheel onMissingWheel) {
    BuildToolWheelProvider wheels = sourceTools.or(given);
    InstallerConfig installer = plan.installer();
    if (!settings.isolation()) {
      return new BuildRequirementProvider.Installed(wheels);
    }
    return switch (plan.pins()) {
      case PinSource.Locked pins ->
          new BuildRequirementProvider.Locked(
              sourceTools.locked(
                  source,
                  LockedBuildTools.of(source, pins, system.toolPython()),
                  pins.pinFile(),
                  pins.lock(),
                  installer),
              pins.entry().dynamicRequires(),
              List.of(),
              pins.pinFile(),
              Optional.of(pins.entry().crates()),
              withDateCheck(wheels, source, pins, installer));
      case PinSource.Project pins when pins.plan().lock().isPresent() -> {
        BuildLock lock = pins.plan().lock().get();
        PinFile file = pins.plan().pinFile();
        yield new BuildRequirementProvider.Locked(
            sourceTools.locked(
                source, LockedBuildTools.ofProject(source, lock, file, system), file, lock, installer),
            lock.project().dynamicRequires(),
            LockedBuildTools.ofOtherStep(source, installer),
            file,
            Optional.empty(),
            withDateCheck(wheels, source, new PinSource.Locked(file, lock, lock.project()), installer));
      }
      case PinSource.Project pins ->
          resolved(
              source,
              new SourceToolBuilder.Choice(() -> List.of(pins.date()), installer, onMissingWheel),
              wheels);
      case PinSource.Recorded pins when pins.tools().isPresent() ->
          new BuildRequirementProvider.Locked(
              ResolvedBuildRequirements.of(pins.tools().get()),
              pins.dynamic(),
              List.of(),
              pins.file(),
              Optional.of(pins.crates()),
              wheels);
      case PinSource.Recorded _, PinSource.None _ ->
          resolved(
              source,
              new SourceToolBuilder.Choice(moments(source, newest), installer, onMissingWheel),
              wheels);
    };
  }

  private BuildToolWheelProvider withDateCheck(
      BuildToolWheelProvider wheels, SourcePackage user, PinSource.Locked pins, InstallerConfig installer) {
    return (subject, pin) -> {
      BuildToolWheel tool = wheels.fetch(subject, pin);
      excludeNewer.checkTool(user, pin.release(), tool, pins, installer);
      return tool;
    };
  }

  /// Resolves the tools of a package without its pins, but with the `--exclude-newer` that its lock
  /// was made with.
  BuildRequirementProvider unpinned(PackagePlan plan, SourcePackage source) {
    CutoffCandidates moments =
        plan.locked()
            .flatMap(pins -> pins.entry().namedDate())
            .<CutoffCandidates>map(date -> () -> List.of(date))
            .orElseGet(() -> moments(source, Optional::empty));
    return resolved(
        source,
        new SourceToolBuilder.Choice(moments, plan.installer(), OnMissingWheel.BUILD),
        sourceTools.or(offered));
  }

  /// Wheels of the index, as of the first of these dates at which they fit together.
  public BuildRequirementProvider asOf(SourcePackage source, Instant... dates) {
    List<ResolutionCutoff> asked = Stream.of(dates).map(date -> new ResolutionCutoff(date, ResolutionCutoff.Reason.ASKED)).toList();
    return resolved(
        source,
        new SourceToolBuilder.Choice(() -> asked, InstallerConfig.NONE, OnMissingWheel.FAIL),
        offered);
  }

  /// Exactly the tools of a recipe, without asking the index to confirm their files.
  public BuildRequirementProvider.Locked ofTrustedRecipe(
      Path recipe, List<PinnedBuildRequirement> pins, List<String> allowed) {
    return ofRecipe(new PinFile(recipe, PinFile.Kind.RECORD_OR_RECIPE), pins, allowed, offered);
  }

  /// Exactly the tools of a third party's recipe. The index must confirm each file.
  public BuildRequirementProvider.Locked ofUntrustedRecipe(
      Path recipe, List<PinnedBuildRequirement> pins, List<String> allowed) {
    PinFile file = new PinFile(recipe, PinFile.Kind.RECORD_OR_RECIPE);
    return ofRecipe(file, pins, allowed, offered.withIndexCheck(listed, file));
  }

  private static BuildRequirementProvider.Locked ofRecipe(
      PinFile file, List<PinnedBuildRequirement> pins, List<String> allowed, BuildToolWheelProvider wheels) {
    return new BuildRequirementProvider.Locked(
        ResolvedBuildRequirements.of(pins), List.of(), allowed, file, Optional.empty(), wheels);
  }

  private BuildRequirementProvider resolved(
      SourcePackage source, SourceToolBuilder.Choice choice, BuildToolWheelProvider wheels) {
    return new BuildRequirementProvider.Resolved(
        asked -> sourceTools.resolve(source, asked, choice), wheels);
  }

  /// The wheels of the index that stand for a plan's tools.
  public BuildToolWheelProvider wheels(PackagePlan plan) {
    return switch (plan.pins()) {
      case PinSource.Locked pins -> wheels(pins.pinFile(), pins.lock());
      case PinSource.Project pins ->
          pins.plan().lock().map(lock -> wheels(pins.plan().pinFile(), lock)).orElse(offered);
      case PinSource.Recorded pins -> offered.withIndexCheck(listed, pins.file());
      case PinSource.None _ -> offered;
    };
  }

  private BuildToolWheelProvider wheels(PinFile file, BuildLock lock) {
    return locked.get(file.path(), () -> offered.withLockedFiles(lock::files)).withIndexCheck(listed, file);
  }

  private CutoffCandidates moments(SourcePackage source, Supplier<Optional<Instant>> newest) {
    return new CutoffCandidates() {
      @Override
      public ResolutionCutoff first() {
        return settings.asOf().orElseGet(() -> dates(source, Optional.empty()).getFirst());
      }

      @Override
      public List<ResolutionCutoff> all() {
        return settings.asOf().map(List::of).orElseGet(() -> dates(source, newest.get()));
      }
    };
  }

  /// The lock's date stands in for the index's. A mirror may lack the tools of that day, so today
  /// remains the last choice.
  private List<ResolutionCutoff> dates(SourcePackage source, Optional<Instant> newest) {
    Optional<Instant> uploaded =
        uploads.get(source.sdist(), () -> new Lazy<>(() -> sources.uploadTime(source))).get();
    return Stream.of(uploaded.or(source::lockedTime), uploaded)
        .distinct()
        .flatMap(time -> ResolutionCutoff.candidates(time, newest, system.python(), Instant.now()).stream())
        .toList();
  }
}
