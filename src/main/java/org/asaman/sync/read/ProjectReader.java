package org.asaman.sync.read;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.LockKind;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.lockfile.LockedInterpreter;
import org.asaman.engine.lockfile.PackageChoice;
import org.asaman.engine.plan.InputFiles;
import org.asaman.engine.plan.LockStatus;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.records.RecordedWheel;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.request.Settings;
import org.asaman.engine.system.Repair;
import org.asaman.formats.config.PythonName;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Attempt;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.Release;

/// Reads a project into a [SyncProject], for `sync`, `verify wheels`, `lock` and `asaman-generate`.
///
/// It converts the projects of older asaman versions, so later steps see one kind. It downloads
/// nothing.
public final class ProjectReader {
  private ProjectReader() {}

  /// Reads the project with the options of `asaman sync` applied.
  ///
  /// @param environment finds the virtual environment, whose Python is the default
  public static SyncProject read(
      SyncRequest options, Planner planner, Supplier<Optional<Path>> environment)
      throws InterruptedException {
    ProjectLayout layout = options.layout();
    layout.requireOwnFiles();
    InputFiles files = planner.files();
    files.open(
        layout.input(),
        layout.root(),
        options.addsAutoBuildTag() ? layout.settings().withAutoBuildTag(true) : layout.settings());
    SyncRequest request;
    List<SyncTarget> targets;
    try {
      PythonFinder pythons = new PythonFinder(options, planner);
      request = new BuildMatrixResolver(options, planner, pythons, environment).resolve();
      targets = pythons.selector().select(request, files.lockOf(layout.input()).readable());
    } catch (AsamanException e) {
      Selection stored = layout.storedChoice().selection();
      if (stored.hasNames()) {
        planner
            .listener()
            .note(
                "you chose "
                    + String.join(" ", stored.options())
                    + " earlier; to change that, name others, or use --group :none: or --extra :none:");
      }
      throw e;
    }
    VerifiedFileIndex listed = VerifiedFileIndex.read(layout.verifiedFile(), layout.input());
    SyncProject project =
        project(request, files, targets, listed, WheelFile.readAll(request.output()));
    new OutdatedInputCheck(
            project,
            UvSettings.of(layout.input(), planner.host().environment()),
            planner.listener())
        .run();
    return project;
  }

  /// Reads the project for `verify wheels`: command-line options cannot override its settings, and
  /// a damaged verified file is reported later.
  ///
  /// @param base general options, such as the output folder and the index
  /// @param machine this machine's Python, used unless asaman's lock pins one to download
  /// @param host supplies the markers of a system other than Linux
  /// @return empty if neither the settings nor asaman's lock name a Python
  public static Optional<SyncProject> readCommitted(
      ProjectLayout layout,
      BuildRequest base,
      Map<String, String> variables,
      Supplier<LockedInterpreter> machine,
      Supplier<Interpreter> host)
      throws InterruptedException {
    PackageChoice choice = layout.storedChoice();
    InputFiles files = new InputFiles(variables, choice.selection());
    files.open(layout.input(), layout.root(), layout.settings());
    Optional<LockTargets> lock = files.lockOf(layout.input()).content().get();
    LockKind kind =
        choice
            .stated()
            .map(PackageChoice.Stated::kind)
            .or(() -> lock.map(LockKind::of))
            .orElse(LockKind.PLAIN);
    if (layout.source() == ProjectLayout.ChoiceSource.DELETED_TABLE
        || kind.pythons().isEmpty()
        || !kind.pythons().stream().allMatch(PythonName::isValid)) {
      return Optional.empty();
    }
    VerifiedFileIndex listed =
        Attempt.get(() -> VerifiedFileIndex.read(layout.verifiedFile(), layout.input()))
            .orElse(VerifiedFileIndex.NONE);
    Map<Release, List<WheelFile>> wheels = WheelFile.readAll(base.settings().output());
    Settings settings = base.settings().with(layout.settings());
    BuildRequest build =
        base.with(
                List.of(layout.input()),
                layout.hasTable() ? settings : withRecordedOptions(settings, listed, wheels))
            .with(
                choice,
                !layout.hasTable()
                    || base.noHash()
                    || layout.settings().option("--no-hash").isPresent());
    SyncRequest request =
        SyncRequest.of(layout, build, SyncRequest.Mode.VERIFY)
            .with(kind, choice.onlyBinary(), true);
    RequirementSelector selector = new RequirementSelector(files, machine, host);
    if (!layout.hasTable()) {
      request = selector.withFullVersions(request, lock.orElseThrow());
    }
    return Optional.of(project(request, files, selector.select(request, lock), listed, wheels));
  }

  /// Recovers `--source-date-epoch` and `--repair`, which older versions saved only with each
  /// wheel.
  private static Settings withRecordedOptions(
      Settings settings, VerifiedFileIndex listed, Map<Release, List<WheelFile>> wheels) {
    List<RecordedWheel> recorded =
        wheels.values().stream()
            .flatMap(List::stream)
            .filter(listed::has)
            .flatMap(wheel -> wheel.recorded().stream())
            .toList();
    return recorded.isEmpty()
        ? settings
        : settings.toRebuild(
            settings.output(),
            recorded.getFirst().record().inputs().sourceDateEpoch(),
            settings.buildDeps(),
            recorded.stream()
                .map(RecordedWheel::repair)
                .filter(repair -> !repair.isNone())
                .findFirst()
                .orElse(Repair.NONE));
  }

  /// Returns a copy of the project that uses an updated lock, which is not written to disk yet.
  public static SyncProject withLock(SyncProject project, PythonFinder pythons, LockTargets lock) {
    SyncRequest request = pythons.request();
    Optional<LockTargets> newLock =
        Optional.of(LockFile.asWritten(lock, request.build().packages(), request.lockFile()));
    List<SyncTarget> targets =
        new RequirementSelector(project.files(), lock.first()::interpreter, pythons::defaultPython)
            .select(request, newLock);
    PinFile file = project.files().lockOf(request.input()).file();
    targets.forEach(target -> target.status().orElseThrow().requireUsable(file));
    return new SyncProject(
        request,
        project.files(),
        targets,
        project.committedLock(),
        Optional.of(lock),
        project.outdated(),
        project.listed(),
        project.wheels());
  }

  /// Returns the edits that save the options of `asaman lock` in the settings, for later syncs.
  public static SettingsUpdate settingsFor(
      BuildRequest options, LockTargets lock, Planner planner) {
    ProjectLayout layout = ProjectLayout.of(options.requirements().getFirst());
    planner.files().open(layout.input(), layout.root(), layout.settings());
    Settings settings =
        options
            .settings()
            .with(layout.settings())
            .withOutput(layout.output())
            .withEpoch(options.settings().epoch());
    LockKind kind = LockKind.of(lock);
    LockKind stated = options.packages().stated().orElseThrow().kind();
    BuildRequest build = options.with(options.requirements(), settings);
    SyncRequest request =
        SyncRequest.of(layout, build, SyncRequest.Mode.DEFAULT)
            .with(kind.withPythons(stated.forMinors(kind.minors()).pythons()));
    return SettingsUpdate.of(
        new PythonFinder(request, planner).selector().withFullVersions(request, lock),
        Optional.of(lock));
  }

  private static SyncProject project(
      SyncRequest request,
      InputFiles files,
      List<SyncTarget> targets,
      VerifiedFileIndex listed,
      Map<Release, List<WheelFile>> wheels) {
    InputFiles.Lock lock = files.lockOf(request.input());
    return new SyncProject(
        request,
        files,
        targets,
        lock.readable(),
        Optional.empty(),
        lockDifferences(request, targets, lock),
        request.sources().hasWheelhouse()
            ? listed.withAssumedSeals(assumedSeals(request, targets, listed, wheels))
            : listed,
        wheels);
  }

  private static List<LockStatus.Difference> lockDifferences(
      SyncRequest request, List<SyncTarget> targets, InputFiles.Lock lock) {
    try {
      if (lock.content().get().isEmpty()) {
        return List.of(new LockStatus.Difference(LockStatus.Reason.UNREADABLE, "it is missing"));
      }
    } catch (AsamanException e) {
      if (request.locked() || (lock.readable().isEmpty() && !request.upgrade().upgradeAll())) {
        throw e;
      }
      return List.of(
          new LockStatus.Difference(LockStatus.Reason.UNREADABLE, Wording.oneLine(e.problem())));
    }
    Set<LockStatus.Difference> differences = new LinkedHashSet<>();
    PackageChoice recorded = lock.summary().get().recorded();
    PackageChoice chosen = request.build().packages();
    // Compare the groups and extras only if the lock records them, which the oldest locks do not.
    if ((recorded.synced() || !recorded.options().isEmpty())
        && (!recorded.selection().equals(chosen.selection())
            || (!request.usesTable()
                && recorded.synced()
                && !recorded.onlyBinary().equals(chosen.onlyBinary())))) {
      String options =
          recorded.options().isEmpty() ? "no options" : String.join(" ", recorded.options());
      differences.add(
          new LockStatus.Difference(LockStatus.Reason.CHOICES, "it records " + options));
    }
    targets.forEach(target -> differences.addAll(target.status().orElseThrow().differences()));
    return List.copyOf(differences);
  }

  /// A seal is a digest of a wheel's hash and its pins. Old verified files have none, so this
  /// computes them on the assumption that the wheels were built with the current pins.
  private static Set<String> assumedSeals(
      SyncRequest request,
      List<SyncTarget> targets,
      VerifiedFileIndex listed,
      Map<Release, List<WheelFile>> wheels) {
    Set<String> seals = new HashSet<>();
    for (SyncTarget target : targets) {
      target
          .status()
          .map(LockStatus::entries)
          .orElse(Map.of())
          .forEach((line, entry) -> {
            Release release = entry.release();
            if (listed.notesOf(release).isEmpty()
                && wheels.getOrDefault(release.withoutLocal(), List.of()).stream()
                    .noneMatch(wheel ->
                        listed.has(wheel)
                            && wheel.record().isPresent()
                            && target.python().installs(wheel.name()))) {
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
