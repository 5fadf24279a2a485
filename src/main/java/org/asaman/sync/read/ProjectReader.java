package org.asaman.sync.read;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.asaman.build.lock.file.BuildLockFile;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.plan.BuildLockStalenessReport;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.ParsedProjectFileCache;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.BuildSettings;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.GitLfsPointerDetector;
import org.asaman.formats.requirements.Release;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.sync.verifiedfile.WheelSeal;

/// Reads a project into a [SyncProject]. Every command that works on a synced project starts here.
/// It downloads nothing.
public final class ProjectReader {
  private ProjectReader() {}

  public static SyncProject read(ProjectOptions options) throws InterruptedException {
    ProjectLayout layout = options.request().layout();
    layout.requireOwnFiles();
    ParsedProjectFileCache files = options.files();
    files.preload(
        layout.input(),
        layout.root(),
        options.request().addsAutoBuildTag()
            ? layout.settings().withAutoBuildTag(true)
            : layout.settings());
    ProjectOptions.BuildMatrix matrix = options.resolve();
    SyncRequest request = matrix.request();
    VerifiedFileIndex listed = verifiedFile(request);
    Map<Release, List<WheelFile>> wheels = wheels(options, request, listed);
    hideStaleRecords(wheels, listed, new ProjectGit(request.root(), files.environment()));
    ParsedProjectFileCache.LazyLock lock = files.lockOf(request.input());
    boolean describes = request.mode() == SyncRequest.Mode.DESCRIBE;
    // Only a sync follows this machine's Python, and its settings of pip and uv.
    boolean ignoresMachine = describes || request.verifies();
    return new SyncProject(
        request,
        files,
        matrix.targets(),
        lock.tryRead(),
        Optional.empty(),
        lockDifferences(request, files, matrix.targets(), lock).stream()
            .filter(difference -> !ignoresMachine || !difference.mayDependOnMachine(request.kind()))
            .toList(),
        describes || request.sources().hasWheelhouse()
            ? listed.withAssumedSeals(assumedSeals(request, matrix.targets(), listed, wheels))
            : listed,
        wheels);
  }

  /// Reads the output folder. `affected`, `sbom` and `asaman-generate` see only what `verify
  /// wheels` proves: the listed wheels, without their build records.
  private static Map<Release, List<WheelFile>> wheels(
      ProjectOptions options, SyncRequest request, VerifiedFileIndex listed)
      throws InterruptedException {
    Map<Release, List<WheelFile>> wheels =
        new TreeMap<>(
            options instanceof CommandLineOptions(_, var planner, _) && !request.verifies()
                ? WheelFile.readAll(request.output(), planner.resources().store())
                : WheelFile.readAll(request.output()));
    if (request.mode() == SyncRequest.Mode.DESCRIBE) {
      wheels.replaceAll((_, candidates) ->
          candidates.stream()
              // A pointer of Git LFS stays, so that an error can name it as the cause.
              .filter(wheel -> listed.has(wheel) || GitLfsPointerDetector.isPointer(wheel.file()))
              .map(WheelFile::withoutRecordFile)
              .toList());
    }
    return wheels;
  }

  /// Treats a listed wheel as having no build record if git ignores that record, and the verified
  /// file contradicts it. That is what a pull leaves behind when a colleague has rebuilt the wheel.
  private static void hideStaleRecords(
      Map<Release, List<WheelFile>> wheels, VerifiedFileIndex listed, ProjectGit git) {
    Set<Path> stale =
        git.ignored(
                wheels.values().stream()
                    .flatMap(List::stream)
                    .filter(listed::contradictsRecordOf)
                    .map(wheel -> AvailableWheelInventory.recordPath(wheel.file()))
                    .toList())
            .keySet();
    wheels.replaceAll((_, candidates) ->
        candidates.stream()
            .map(wheel ->
                stale.contains(AvailableWheelInventory.recordPath(wheel.file()))
                    ? wheel.withoutRecordFile()
                    : wheel)
            .toList());
  }

  /// For `verify wheels`, a damaged file lists nothing. That fails the check, and is no error of
  /// the run.
  static VerifiedFileIndex verifiedFile(SyncRequest request) {
    Supplier<VerifiedFileIndex> file =
        () -> VerifiedFileIndex.read(request.verifiedFile(), request.input());
    return request.verifies()
        ? ExceptionTranslator.tryGet(file).orElse(VerifiedFileIndex.NONE)
        : file.get();
  }

  /// Returns a copy of the project that uses an updated lock, which is not written to disk yet.
  public static SyncProject withLock(
      SyncProject project, PythonFinder pythons, MultiTargetBuildLock lock) {
    SyncRequest request = pythons.request();
    Optional<MultiTargetBuildLock> newLock =
        Optional.of(BuildLockFile.roundTrip(lock, request.build().packages(), request.lockFile()));
    List<SyncTarget> targets =
        new RequirementSelector(project.files(), lock.first()::interpreter, pythons::defaultPython)
            .select(request, newLock);
    PinnedBuildInputsFile file = project.files().lockOf(request.input()).file();
    targets.forEach(target -> target.status().orElseThrow().requireUsable(file));
    return new SyncProject(
        request,
        project.files(),
        targets,
        project.committedLock(),
        Optional.of(lock),
        project.outdated(),
        project
            .committedLock()
            .map(oldLock -> project.listed().withUpgradedSeals(oldLock, lock))
            .orElse(project.listed()),
        project.wheels());
  }

  /// Returns the edits that save the options of `asaman lock` in the settings, for later syncs.
  public static SettingsUpdate settingsFor(
      BuildRequest options, MultiTargetBuildLock lock, BuildPlanner planner) {
    ProjectLayout layout = ProjectLayout.of(options.requirements().getFirst());
    planner.inputFiles().preload(layout.input(), layout.root(), layout.settings());
    DependencySelectionOptions.SyncSettings saved = options.packages().syncSettings().orElseThrow();
    BuildSettings settings =
        options
            .settings()
            .withConfig(layout.settings())
            .withOutput(saved.output())
            .withEpoch(options.settings().epoch());
    BuildLockOptions kind = lock.options();
    BuildLockOptions stated = saved.lockOptions();
    BuildRequest build = options.withRequirementsAndSettings(options.requirements(), settings);
    SyncRequest request =
        SyncRequest.of(layout, build, SyncRequest.Mode.DEFAULT)
            .with(kind.withPythons(stated.withMinorVersions(kind.minorVersions()).pythons()));
    return SettingsUpdate.of(
        new PythonFinder(request, planner).selector().withFullVersions(request, lock),
        Optional.of(lock));
  }

  private static List<BuildLockStalenessReport.Difference> lockDifferences(
      SyncRequest request,
      ParsedProjectFileCache files,
      List<SyncTarget> targets,
      ParsedProjectFileCache.LazyLock lock) {
    try {
      if (lock.content().get().isEmpty()) {
        return List.of(
            new BuildLockStalenessReport.Difference(
                BuildLockStalenessReport.Reason.UNREADABLE, "it is missing"));
      }
    } catch (AsamanException e) {
      if (request.locked() || (lock.tryRead().isEmpty() && !request.upgrade().upgradeAll())) {
        throw e;
      }
      return List.of(
          new BuildLockStalenessReport.Difference(
              BuildLockStalenessReport.Reason.UNREADABLE,
              ProblemFormatter.message(e.problem()).withoutHints().oneLine()));
    }
    Set<BuildLockStalenessReport.Difference> differences = new LinkedHashSet<>();
    DependencySelectionOptions inLock = lock.header().get().selection();
    // Compare the groups and extras only if the lock stores them, which the oldest locks do not.
    if ((inLock.isSynced() || !inLock.options().isEmpty())
        && !inLock.selection().equals(request.build().packages().selection())) {
      String options =
          inLock.options().isEmpty() ? "no options" : String.join(" ", inLock.options());
      differences.add(
          new BuildLockStalenessReport.Difference(
              BuildLockStalenessReport.Reason.LOCK_OPTIONS,
              "it was created for another selection of packages (" + options + ")"));
    }
    for (SyncTarget target : targets) {
      differences.addAll(target.status().orElseThrow().differences());
      differences.addAll(
          OwnProjects.findOutdated(
              request, files.parse(request.input()), target, lock.tryRead().orElseThrow()));
    }
    return List.copyOf(differences);
  }

  /// A seal is a digest of a wheel's hash and its pins. Old verified files have none, so this
  /// computes them on the assumption that the wheels were built with the current pins.
  private static Set<WheelSeal> assumedSeals(
      SyncRequest request,
      List<SyncTarget> targets,
      VerifiedFileIndex listed,
      Map<Release, List<WheelFile>> wheels) {
    Set<WheelSeal> seals = new HashSet<>();
    for (SyncTarget target : targets) {
      target
          .status()
          .map(BuildLockStalenessReport::entries)
          .orElse(Map.of())
          .forEach((line, entry) -> {
            Release release = entry.release();
            if (listed.wheelCommentsOf(release).isEmpty()
                && wheels.getOrDefault(release.withoutLocal(), List.of()).stream()
                    .noneMatch(wheel ->
                        listed.has(wheel)
                            && wheel.record().isPresent()
                            && target.python().canInstall(wheel.name()))) {
              listed.hashesOf(release).stream()
                  .filter(
                      hash -> !line.hashes().contains(hash) && !line.wheelHashes().contains(hash))
                  .forEach(hash -> seals.add(target.seal(release, hash, request)));
            }
          });
    }
    return seals;
  }
}
