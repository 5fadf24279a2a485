package org.asaman.engine.build.wheel;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.build.wheel.SourceTools.OnMissingWheel;
import org.asaman.engine.buildenv.resolver.AsOf;
import org.asaman.engine.buildenv.resolver.BuildPin;
import org.asaman.engine.buildenv.resolver.BuildRequirements;
import org.asaman.engine.buildenv.resolver.IndexWheels;
import org.asaman.engine.buildenv.resolver.Moments;
import org.asaman.engine.buildenv.resolver.ToolWheel;
import org.asaman.engine.buildenv.resolver.ToolWheels;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.Sources;
import org.asaman.engine.build.frontend.RequirementSource;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.concurrent.Once;
import org.asaman.engine.index.PinnedFiles;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.Pins;
import org.asaman.engine.service.request.Settings;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.problem.PinFile;

/// Chooses the build tools of a package: those that its plan pins, or else the newest as of a date.
public final class BuildTools {
  private final Once<SourcePackage.SdistFile, Lazy<Optional<Instant>>> uploads = new Once<>();
  private final Once<Path, IndexWheels> locked = new Once<>();
  private final TargetSystem system;
  private final Settings settings;
  private final Sources sources;
  private final IndexWheels offered;
  private final PinnedFiles listed;
  private final SourceTools sourceTools;
  private final ExcludeNewerCheck excludeNewer;

  public BuildTools(
      TargetSystem system,
      Settings settings,
      Sources sources,
      IndexWheels offered,
      PinnedFiles listed,
      SourceTools sourceTools,
      ExcludeNewerCheck excludeNewer) {
    this.system = system;
    this.settings = settings;
    this.sources = sources;
    this.offered = offered;
    this.listed = listed;
    this.sourceTools = sourceTools;
    this.excludeNewer = excludeNewer;
  }

  public RequirementSource of(PackagePlan plan, SourcePackage source) {
    return of(plan, source, Optional::empty, wheels(plan), OnMissingWheel.BUILD);
  }

  /// The same within a run of many packages.
  ///
  /// @param newest the newest upload time of the run's sdists
  public RequirementSource of(
      PackagePlan plan,
      SourcePackage source,
      Supplier<Optional<Instant>> newest,
      ToolWheels given,
      OnMissingWheel onMissingWheel) {
    ToolWheels wheels = sourceTools.or(given);
    InstallerConfig installer = plan.installer();
    if (!settings.isolation()) {
      return new RequirementSource.Installed(wheels);
    }
    return switch (plan.pins()) {
      case Pins.Locked pins ->
          new RequirementSource.Locked(
              sourceTools.locked(
                  source,
                  LockedTools.of(source, pins, system.toolPython()),
                  pins.pinFile(),
                  pins.lock(),
                  installer),
              pins.entry().dynamicRequires(),
              List.of(),
              pins.pinFile(),
              Optional.of(pins.entry().crates()),
              withDateCheck(wheels, source, pins, installer));
      case Pins.Project pins when pins.plan().lock().isPresent() -> {
        BuildLock lock = pins.plan().lock().get();
        PinFile file = pins.plan().pinFile();
        yield new RequirementSource.Locked(
            sourceTools.locked(
                source, LockedTools.ofProject(source, lock, file, system), file, lock, installer),
            lock.project().dynamicRequires(),
            LockedTools.ofOtherStep(source, installer),
            file,
            Optional.empty(),
            withDateCheck(wheels, source, new Pins.Locked(file, lock, lock.project()), installer));
      }
      case Pins.Project pins ->
          resolved(
              source,
              new SourceTools.Choice(() -> List.of(pins.date()), installer, onMissingWheel),
              wheels);
      case Pins.Recorded pins when pins.tools().isPresent() ->
          new RequirementSource.Locked(
              BuildRequirements.of(pins.tools().get()),
              pins.dynamic(),
              List.of(),
              pins.file(),
              Optional.of(pins.crates()),
              wheels);
      case Pins.Recorded _, Pins.None _ ->
          resolved(
              source,
              new SourceTools.Choice(moments(source, newest), installer, onMissingWheel),
              wheels);
    };
  }

  private ToolWheels withDateCheck(
      ToolWheels wheels, SourcePackage user, Pins.Locked pins, InstallerConfig installer) {
    return (subject, pin) -> {
      ToolWheel tool = wheels.of(subject, pin);
      excludeNewer.checkTool(user, pin.release(), tool, pins, installer);
      return tool;
    };
  }

  /// Resolves the tools of a package without its pins, but with the `--exclude-newer` that its lock
  /// was made with.
  RequirementSource unpinned(PackagePlan plan, SourcePackage source) {
    Moments moments =
        plan.locked()
            .flatMap(pins -> pins.entry().namedDate())
            .<Moments>map(date -> () -> List.of(date))
            .orElseGet(() -> moments(source, Optional::empty));
    return resolved(
        source,
        new SourceTools.Choice(moments, plan.installer(), OnMissingWheel.BUILD),
        sourceTools.or(offered));
  }

  /// Wheels of the index, as of the first of these dates at which they fit together.
  public RequirementSource asOf(SourcePackage source, Instant... dates) {
    List<AsOf> asked = Stream.of(dates).map(date -> new AsOf(date, AsOf.Reason.ASKED)).toList();
    return resolved(
        source,
        new SourceTools.Choice(() -> asked, InstallerConfig.NONE, OnMissingWheel.FAIL),
        offered);
  }

  /// Exactly the tools of a recipe, without asking the index to confirm their files.
  public RequirementSource.Locked ofTrustedRecipe(
      Path recipe, List<BuildPin> pins, List<String> allowed) {
    return ofRecipe(new PinFile(recipe, PinFile.Kind.RECORD_OR_RECIPE), pins, allowed, offered);
  }

  /// Exactly the tools of a third party's recipe. The index must confirm each file.
  public RequirementSource.Locked ofUntrustedRecipe(
      Path recipe, List<BuildPin> pins, List<String> allowed) {
    PinFile file = new PinFile(recipe, PinFile.Kind.RECORD_OR_RECIPE);
    return ofRecipe(file, pins, allowed, offered.checkedBy(listed, file));
  }

  private static RequirementSource.Locked ofRecipe(
      PinFile file, List<BuildPin> pins, List<String> allowed, ToolWheels wheels) {
    return new RequirementSource.Locked(
        BuildRequirements.of(pins), List.of(), allowed, file, Optional.empty(), wheels);
  }

  private RequirementSource resolved(
      SourcePackage source, SourceTools.Choice choice, ToolWheels wheels) {
    return new RequirementSource.Resolved(
        asked -> sourceTools.resolve(source, asked, choice), wheels);
  }

  /// The wheels of the index that stand for a plan's tools.
  public ToolWheels wheels(PackagePlan plan) {
    return switch (plan.pins()) {
      case Pins.Locked pins -> wheels(pins.pinFile(), pins.lock());
      case Pins.Project pins ->
          pins.plan().lock().map(lock -> wheels(pins.plan().pinFile(), lock)).orElse(offered);
      case Pins.Recorded pins -> offered.checkedBy(listed, pins.file());
      case Pins.None _ -> offered;
    };
  }

  private ToolWheels wheels(PinFile file, BuildLock lock) {
    return locked.get(file.path(), () -> offered.knowing(lock::files)).checkedBy(listed, file);
  }

  private Moments moments(SourcePackage source, Supplier<Optional<Instant>> newest) {
    return new Moments() {
      @Override
      public AsOf first() {
        return settings.asOf().orElseGet(() -> dates(source, Optional.empty()).getFirst());
      }

      @Override
      public List<AsOf> all() {
        return settings.asOf().map(List::of).orElseGet(() -> dates(source, newest.get()));
      }
    };
  }

  /// The lock's date stands in for the index's. A mirror may lack the tools of that day, so today
  /// remains the last choice.
  private List<AsOf> dates(SourcePackage source, Optional<Instant> newest) {
    Optional<Instant> uploaded =
        uploads.get(source.sdist(), () -> new Lazy<>(() -> sources.uploadTime(source))).get();
    return Stream.of(uploaded.or(source::lockedTime), uploaded)
        .distinct()
        .flatMap(time -> AsOf.choices(time, newest, system.python(), Instant.now()).stream())
        .toList();
  }
}
