package org.asaman.sync.build;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.build.conda.cross.NativeOrCrossBuildStrategy;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.SdistFinder;
import org.asaman.host.index.YankedRelease;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.python.LinuxPlatformTag;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Finds the published wheels of the packages that a plan builds, for hints such as
/// `--only-binary`. It asks the index only if the application's lock names no files.
final class PublishedWheelFinder {
  static final Hint MARKER_HINT =
      Hint.of(
          "the package is only for other systems, so limit its requirement with a marker such as `; sys_platform == \"win32\"`");

  private final SyncPlan plan;
  private final Map<Optional<ProjectName>, List<PlannedWheel>> wheelsByName;
  private final Lazy<SdistFinder> finder;
  private final ComputeOnceMap<RequirementLine, Optional<List<WheelName>>> wheels =
      new ComputeOnceMap<>();
  private volatile boolean indexFailed;

  PublishedWheelFinder(SyncPlan plan, BuildPlanner planner) {
    this.plan = plan;
    this.wheelsByName =
        plan.wheels().stream().collect(Collectors.groupingBy(planned -> planned.line().project()));
    this.finder =
        new Lazy<>(() -> new SdistFinder(plan.project().indexesOfBuilds(planner).sdistIndex()));
  }

  /// Returns the client that has the index pages which this finder has read.
  PackageIndexClient index() {
    return finder.get().index();
  }

  /// Lists all files of a project; empty if the index does not answer, now or earlier.
  List<DistributionFile> listFiles(ProjectName name) {
    try {
      return indexFailed ? List.of() : index().listFiles(name);
    } catch (AsamanException | MachineSetupException _) {
      indexFailed = true;
      return List.of();
    }
  }

  /// Prints one warning for each yanked release among the wheels that must be built or downloaded.
  void warnOfYanked(List<PlannedWheel> missing, ProgressListener listener)
      throws InterruptedException {
    ParallelTasks.mapIo(missing, this::findYanked).stream()
        .flatMap(Optional::stream)
        .distinct()
        .forEach(yanked -> listener.warn(yanked.asDependency()));
  }

  /// Returns the yanked release, if the sdist to build or the wheel to download is yanked on the
  /// index.
  private Optional<YankedRelease> findYanked(PlannedWheel planned) {
    Predicate<DistributionFile> isUsed =
        file ->
            planned.action() == PlannedWheel.Action.BUILD
                ? !file.isWheel()
                : WheelName.tryParse(file.filename())
                    .filter(planned.target().python()::canInstall)
                    .isPresent();
    Release release = planned.expectedRelease().orElse(null);
    if (release == null || !planned.isFromIndex()) {
      return Optional.empty();
    }
    return YankedRelease.find(
        release,
        listFiles(release.name()).stream()
            .filter(file -> file.belongsTo(release) && file.isPermittedBy(planned.line()))
            .filter(isUsed));
  }

  private List<PlannedWheel> wheelsOf(OnlyBinaryOptionValue name) {
    return wheelsByName.getOrDefault(Optional.of(name.name()), List.of()).stream()
        .filter(planned -> planned.target().key().isCoveredBy(name))
        .toList();
  }

  /// Whether this package is a dependency that asaman builds from source.
  boolean isBuilt(OnlyBinaryOptionValue name) {
    return wheelsOf(name).stream()
        .anyMatch(planned -> !planned.target().takesPublished(planned.line(), plan.request()));
  }

  /// Whether the package has a published wheel for each locked Python, so `--only-binary` works.
  boolean fits(OnlyBinaryOptionValue name) {
    return isBuilt(name)
        && wheelsOf(name).stream()
            .allMatch(planned ->
                !planned.target().input().isPatched(planned.line())
                    && !findInstallable(planned).orElse(List.of()).isEmpty());
  }

  /// Makes an entry for one platform or Python apply everywhere, if its wheel fits other targets
  /// too.
  OnlyBinaryOptionValue widened(OnlyBinaryOptionValue name) {
    List<WheelName> fitting =
        wheelsOf(name).stream()
            .flatMap(planned -> findInstallable(planned).orElse(List.of()).stream())
            .toList();
    Predicate<WheelName> fitsOthers =
        wheel ->
            wheel.isForAnyPlatform()
                || plan.project().targets().stream()
                    .anyMatch(target ->
                        !target.key().isCoveredBy(name)
                            && target.python().matchesAbiAndPlatform(wheel));
    return !fitting.isEmpty() && fitting.stream().allMatch(fitsOthers)
        ? OnlyBinaryOptionValue.of(name.name())
        : name;
  }

  /// Returns the narrowest entry of `only-binary` that avoids a build that failed for this target.
  OnlyBinaryOptionValue toAvoid(ProjectName name, PythonBuildTarget failed) {
    List<PlannedWheel> planned = wheelsOf(OnlyBinaryOptionValue.of(name));
    boolean builtElsewhere =
        !planned.isEmpty() && !planned.getFirst().target().key().equals(failed);
    return widened(
        builtElsewhere && failed.platform() == LinuxTargetPlatform.BUILD_HOST
            ? new OnlyBinaryOptionValue(name, Optional.of(failed.python()))
            : NativeOrCrossBuildStrategy.of(failed.platform()).onlyBinary(name));
  }

  /// Whether the package is known to have no published wheel for one of the locked Pythons.
  boolean lacksWheel(OnlyBinaryOptionValue name) {
    return wheelsOf(name).stream()
        .anyMatch(planned -> findInstallable(planned).filter(List::isEmpty).isPresent());
  }

  /// Returns hints on how to add a package's published wheels to the application's lock, if that
  /// lock omits them. For example, a requirements file may have only the sdist's hash. Returns an
  /// empty list if `--only-binary` would fail even then.
  List<Hint> lockWheelHints(OnlyBinaryOptionValue name) {
    if (!lacksWheel(name)) {
      return List.of();
    }
    Map<RequirementLine, Set<DistributionFile>> omitted = new LinkedHashMap<>();
    for (PlannedWheel planned : wheelsOf(name)) {
      List<DistributionFile> fitting =
          planned.isFromIndex() && !planned.target().input().isPatched(planned.line())
              ? listFiles(name.name()).stream().filter(file -> isWheelFor(planned, file)).toList()
              : List.of();
      if (fitting.isEmpty()) {
        return List.of();
      }
      if (fitting.stream().noneMatch(file -> file.isPermittedBy(planned.line()))) {
        omitted.computeIfAbsent(planned.line(), _ -> new LinkedHashSet<>()).addAll(fitting);
      }
    }
    return omitted.entrySet().stream()
        .map(entry -> lockWheelHint(name.name(), entry.getKey(), entry.getValue()))
        .toList();
  }

  private boolean isWheelFor(PlannedWheel planned, DistributionFile file) {
    return WheelName.tryParse(file.filename())
        .filter(wheel -> planned.line().allows(wheel.release()))
        .filter(planned.target().python()::canInstall)
        .filter(this::fitsPlatform)
        .isPresent();
  }

  private Hint lockWheelHint(ProjectName name, RequirementLine line, Set<DistributionFile> files) {
    String purpose = "to use the published wheel of " + name + ", first ";
    List<String> hashes =
        files.stream()
            .flatMap(file -> file.sha256().stream())
            .map("--hash=sha256:"::concat)
            .toList();
    boolean isRequirementsFile =
        line.files().isEmpty() && plan.request().installer() == PackageManager.PIP;
    if (isRequirementsFile && hashes.size() == files.size()) {
      return Hint.snippet(
          purpose + "add to its requirement at " + line.origin(),
          List.of(String.join(" ", hashes)));
    }
    String names = files.stream().map(DistributionFile::filename).collect(Collectors.joining(", "));
    return Hint.of(
        purpose + "lock it again, so that " + plan.request().input() + " lists " + names);
  }

  /// Throws if an `only-binary` package has no compatible published wheel. Call this before
  /// anything is built or saved.
  void requireOnlyBinaryWheels() {
    Set<OnlyBinaryOptionValue> stored = plan.request().layout().storedChoice().onlyBinary();
    for (OnlyBinaryOptionValue name :
        new TreeSet<>(plan.request().build().packages().onlyBinary())) {
      throwUsageIf(
          !stored.contains(name) && !widened(name).equals(name),
          "cannot limit `--only-binary` to '%s', as the wheel also matches other %s"
              .formatted(name, name.python().isPresent() ? "Pythons" : "platforms"),
          Hint.of(
              "to use the published wheel everywhere, pass `--only-binary " + name.name() + "`"));
      for (PlannedWheel planned : wheelsOf(name)) {
        if (planned.action() == PlannedWheel.Action.DOWNLOAD
            && planned.published().isEmpty()
            && fittingPlatform(planned.line())
                .filter(
                    all -> all.stream().noneMatch(planned.target().python()::matchesAbiAndPlatform))
                .isPresent()) {
          throw noWheelError(
              planned,
              name,
              stored.contains(name)
                  ? plan.request().noBinaryHint("to build it from source, run", name.name())
                  : Hint.of("to build it from source, remove " + name + " from `--only-binary`"));
        }
      }
    }
  }

  private AsamanException noWheelError(
      PlannedWheel planned, OnlyBinaryOptionValue name, Hint buildHint) {
    Optional<LinuxPlatformTag> platform = plan.request().repair().platformTag();
    List<Hint> hints = new ArrayList<>(lockWheelHints(name));
    if (!lacksSdist(planned)) {
      hints.add(buildHint);
    } else if (isOnlyForOtherSystems(planned.line())) {
      hints.add(MARKER_HINT);
    } else if (hints.isEmpty()) {
      hints.add(FailureSummary.OTHER_VERSION_HINT);
    }
    platform.ifPresent(tag -> hints.add(tag.noWheelHint(planned.target().python().platform())));
    Hint[] all = hints.toArray(Hint[]::new);
    return AsamanException.notFound(
        "a published wheel of %s for Python %s".formatted(planned.subject(), planned.target().key())
            + platform.map(tag -> " that fits " + tag).orElse(""),
        "among the files that " + plan.request().input() + " allows",
        indexFailed || !planned.isFromIndex()
            ? all
            : index().withIndexHint(name.name(), planned.line().allHashes(), all));
  }

  /// Whether neither the application's lock nor the index offers an sdist for a requirement.
  boolean lacksSdist(PlannedWheel planned) {
    RequirementLine line = planned.line();
    return line.listsOnlyWheels()
        || (planned.entry().isEmpty()
            && line.files().isEmpty()
            && planned.isFromIndex()
            && publishedFor(line).isPresent()
            && !ExceptionTranslator.tryGet(
                    () -> finder.get().hasSdistCandidate(line.project().orElseThrow(), line))
                .orElse(true));
  }

  /// Whether the requirement has published wheels, and none is for an operating system that this
  /// sync builds for. Without an sdist, that shows that the package cannot run there.
  boolean isOnlyForOtherSystems(RequirementLine line) {
    List<WheelName> published = publishedFor(line).orElse(List.of());
    String system =
        plan.request().kind().hermetic()
            ? "linux"
            : switch (OperatingSystem.current()) {
              case LINUX -> "linux";
              case MACOS -> "macosx";
              case WINDOWS -> "win";
            };
    return !published.isEmpty()
        && published.stream()
            .flatMap(wheel -> wheel.tags().stream())
            .noneMatch(tag -> tag.isAnyPlatform() || tag.platform().contains(system));
  }

  /// Whether a package has an extension module, judging by its compilers or published wheels.
  boolean compiles(PlannedWheel wheel) {
    if (wheel.entry().isPresent() && plan.request().kind().hermetic()) {
      return wheel.entry().get().pins().hasCompiler();
    }
    return publishedFor(wheel.line()).orElse(List.of()).stream()
        .anyMatch(name -> !name.isForAnyPlatform());
  }

  /// Like [#publishedFor], but leaves out the wheels that do not fit `--plat`.
  private Optional<List<WheelName>> fittingPlatform(RequirementLine line) {
    return publishedFor(line).map(names -> names.stream().filter(this::fitsPlatform).toList());
  }

  /// Like [#fittingPlatform], but also leaves out the wheels for other Pythons.
  private Optional<List<WheelName>> findInstallable(PlannedWheel planned) {
    return fittingPlatform(planned.line())
        .map(names -> names.stream().filter(planned.target().python()::canInstall).toList());
  }

  private boolean fitsPlatform(WheelName wheel) {
    return plan.request().repair().platformTag().map(tag -> tag.canInstall(wheel)).orElse(true);
  }

  /// Lists a requirement's published wheels; empty if the index does not answer. After one failure,
  /// the index is not asked again, and the build reports the error.
  Optional<List<WheelName>> publishedFor(RequirementLine line) {
    return wheels.get(
        line,
        () -> {
          try {
            return indexFailed && line.files().isEmpty()
                ? Optional.empty()
                : Optional.of(
                    finder.get().findWheelNames(line).stream()
                        .flatMap(name -> WheelName.tryParse(name).stream())
                        .toList());
          } catch (AsamanException | MachineSetupException _) {
            indexFailed = true;
            return Optional.empty();
          }
        });
  }
}
