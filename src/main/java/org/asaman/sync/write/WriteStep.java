package org.asaman.sync.write;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.lock.file.BuildLockFile;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.steps.output.MissingRuntimeDependencyCheck;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PipCompileCommand;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.files.StaleTempFileCleaner;
import org.asaman.host.index.WheelhouseClient;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.ProjectGit;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.render.GeneratedFile;
import org.asaman.sync.render.GeneratedFiles;
import org.asaman.sync.render.ProductionFile;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.sync.verifiedfile.VerifiedComments;
import org.asaman.sync.verifiedfile.VerifiedFileConverter;
import org.asaman.sync.verifiedfile.WheelComment;

/// Writes the generated files of a sync: the build lock, the wheels and the verified file.
public record WriteStep(WheelBuildService engine, SyncLog log) {
  /// Writes the build lock if every package is pinned, and the file on disk is out of date.
  public void writeLock(SyncPlan plan) {
    SyncProject project = plan.project();
    if (!project.request().savesFiles() || project.needsNewLock()) {
      return;
    }
    Path file = project.request().lockFile();
    if (project.newLock().isPresent()
        ? !BuildLockFile.isCurrent(
            project.newLock().get(), project.request().build().packages(), file)
        : GeneratedFiles.checkLockComments(project).isPresent()) {
      String text = GeneratedFiles.lock(project);
      new WheelOwnership(project, engine.resources()).rememberDownloads();
      if (project.committedLock().isPresent() && project.newLock().isPresent()) {
        boolean _ =
            VerifiedFileConverter.upgradeSeals(
                project.request().verifiedFile(),
                project.committedLock().get(),
                project.newLock().get());
      }
      OutputFormat.write(file, text);
      log.wrote(file, new SyncChange.Locked(file, plan.lockChanges()));
    }
  }

  /// Writes the plan's wheels and the verified file, and removes outdated wheels.
  public void run(SyncPlan plan, GeneratedFile verified) throws InterruptedException {
    SyncRequest request = plan.request();
    VerifiedFileIndex listed = plan.project().listed();
    List<WheelFile> wheels = plan.files();
    log.onEvent(new ProgressEvent.Stage("writing " + request.output()));
    requireUniqueNames(wheels);
    boolean rewrites = needsRewrite(plan, verified, log);
    Optional<ProductionFileUpdate> production =
        ProductionFile.of(plan).map(ProductionFileUpdate::new);
    boolean changesProduction = production.filter(ProductionFileUpdate::isNeeded).isPresent();
    WheelOwnership ownership = new WheelOwnership(plan.project(), engine.resources());
    TrackedFiles tracked = new TrackedFiles(request.output(), engine.environment());
    WheelFolderUpdate folder =
        new WheelFolderUpdate(engine.store(), tracked, plan.project(), ownership, log);
    UntrackedBuildRecords records =
        new UntrackedBuildRecords(
            plan, tracked, new ProjectGit(request.root(), engine.environment()), log);
    List<WheelFile> outdated = ownership.outdated(plan);
    removeLeftovers(request);
    records.writeIgnoreFile(engine.store());
    folder.addWheels(plan, outdated);
    // The old verified file shows that asaman wrote the outdated wheels, so it is replaced last.
    folder.remove(outdated);
    records.removeStale();
    if (rewrites) {
      OutputFormat.write(verified.path(), verified.text());
      log.wrote(verified.path(), new SyncChange.Listed(verified.path(), listed.changedBy(wheels)));
      warnOfMissingDependencies(plan);
      plan.warnOfSharedHashes(log);
      warnOfUploads(plan, wheels.stream().filter(wheel -> !listed.has(wheel)).toList());
    }
    if (changesProduction) {
      production.get().write(log);
    }
    production.filter(_ -> !request.locked()).ifPresent(update -> update.warnIfMissing(log));
    new PatchedPackageBlocker(plan, engine.newPlanner(plan.project().files(), log), log)
        .findChanges()
        .forEach(block -> SettingsWriter.save(block, log));
    folder.warnOfStrays(wheels);
    if (!request.locked() && !log.isQuiet()) {
      OwnPackageCheck.of(request.output(), engine.environment())
          .ifPresent(check -> check.warnAfterSync(rewrites, engine.store(), log));
    }
    new FilesToCommit(plan, engine.environment())
        .find(log.writtenFiles(), outdated)
        .ifPresent(log::report);
  }

  /// Throws what [#run] would throw before it writes a wheel. The plan must have all its wheels.
  public static void requireWritable(SyncPlan plan, WheelBuildService engine) {
    requireUniqueNames(plan.files());
    WheelOwnership ownership = new WheelOwnership(plan.project(), engine.resources());
    WheelFolderUpdate.requireRemovable(
        plan.request(),
        new TrackedFiles(plan.request().output(), engine.environment()),
        ownership.outdated(plan).stream().map(WheelFile::file).toList());
  }

  /// Throws if a wheel that has yet to be built would overwrite a file that asaman did not write.
  /// Before the build, the wheel's file name is known only if the verified file lists it.
  public static void requireFreeNames(SyncPlan plan, WheelBuildService engine) {
    WheelOwnership ownership = new WheelOwnership(plan.project(), engine.resources());
    Set<Problem> refusals = new LinkedHashSet<>();
    for (PlannedWheel planned : plan.wheels()) {
      if (planned.isMissing() && planned.wheel().isPresent() && !plan.changesBuildTag(planned)) {
        WheelFile old = planned.chosenWheel();
        if (isInTheWay(old, plan.fetchable(planned)) && ownership.isForeign(old, planned)) {
          refusals.add(
              WheelFolderUpdate.refuseOverwrite(
                  plan.request(), old.file(), ownership.otherVerifiedFile(old)));
        }
      }
    }
    AsamanException.throwIfAny(List.copyOf(refusals));
  }

  /// Returns true if a sync would overwrite the existing wheel `old`, because the verified file
  /// lists a different hash for its file name. Returns false if `old` has a matching build record,
  /// because the listed hash may then be the wrong one, and only a real sync can find out.
  private static boolean isInTheWay(WheelFile old, List<WheelhouseClient.WheelRequest> listed) {
    return old.record().isEmpty()
        && listed.stream()
            .anyMatch(wheel ->
                wheel.fileName().equals(Optional.of(old.fileName()))
                    && !wheel.hash().equals(old.hash()));
  }

  /// Removes the temporary files of a killed sync, from each folder that a sync writes to.
  private void removeLeftovers(SyncRequest request) throws InterruptedException {
    Path settings = PathCanonicalizer.of(Path.of(request.layout().rootSettings().file()));
    for (Path file : List.of(settings, request.lockFile())) {
      boolean _ = StaleTempFileCleaner.removeAll(file.toAbsolutePath().resolveSibling(""));
    }
    if (StaleTempFileCleaner.removeAll(request.output())) {
      log.memory().trackWrite(request.output());
    }
  }

  /// Whether the verified file must be rewritten. With `--locked`, this instead throws if its
  /// requirements or hashes are out of date.
  public static boolean needsRewrite(
      SyncPlan plan, GeneratedFile verified, ProgressListener listener) {
    SyncRequest request = plan.request();
    VerifiedFileIndex listed = plan.project().listed();
    List<WheelComment> comments = VerifiedComments.wheels(verified.text());
    if (!request.locked()) {
      // Add `# wheel:` comments to an old file only if `--wheels-from` needs them to find wheels.
      boolean needsComments =
          request.sources().hasWheelhouse() || !listed.wheelComments().isEmpty();
      return InputFile.of(verified.path()).isSymlink()
          || !verified.isCurrent(listed.text())
          || listed.text().isEmpty()
          || !OutputFormat.REQUIREMENTS.means(listed.text(), verified.text())
          || (needsComments && !comments.equals(VerifiedComments.wheels(listed.text())));
    }
    String _ = verified.requireSameMeaning("asaman sync", listener);
    List<String> wrongComments =
        listed.wheelComments().entrySet().stream()
            .filter(entry ->
                !entry.getValue().stream()
                    .allMatch(comment -> comments.stream().anyMatch(comment::isSameWheel)))
            .map(entry -> entry.getKey() + " has a `# wheel:` comment for a different wheel")
            .sorted()
            .toList();
    if (request.sources().hasWheelhouse() && !wrongComments.isEmpty()) {
      throw request.wouldChange(verified.path(), wrongComments);
    }
    return false;
  }

  private static void requireUniqueNames(List<WheelFile> wheels) {
    Map<String, Digest> byName = new HashMap<>();
    for (WheelFile wheel : wheels) {
      if (!byName.computeIfAbsent(wheel.fileName(), _ -> wheel.digest()).equals(wheel.digest())) {
        throw AsamanException.outdated(
            wheel.fileName(),
            "different sources produce wheels with this same name",
            List.of(),
            Hint.of("lock the same source of the package for every Python version"));
      }
    }
  }

  /// Warns of new wheels that are too large for git, or whose file name is taken in
  /// `--wheels-from`.
  private void warnOfUploads(SyncPlan plan, List<WheelFile> added) {
    SyncRequest request = plan.request();
    PackageSettingsFile settings = request.settingsFile();
    if (!request.sources().hasWheelhouse()) {
      List<Path> files =
          added.stream()
              .map(WheelFile::fileName)
              .distinct()
              .map(request.output()::resolve)
              .toList();
      ProjectGit git = new ProjectGit(request.root(), engine.environment());
      new LargeWheelCheck(git, settings).findWarning(files).ifPresent(log::warn);
      return;
    }
    List<String> names =
        added.stream()
            .filter(plan.project().listed()::hasName)
            .map(wheel -> wheel.name().name().value())
            .distinct()
            .toList();
    if (!names.isEmpty()) {
      log.warn(
          Message.of(
                  "a new wheel has the name of an old one: "
                      + ProblemFormatter.abbreviateList(names, 8))
              .withDetail("your `wheels-from` location can hold only one file of each name")
              .withHints(
                  settings.globalHint("to give each wheel a unique name", "build-tag", "auto")));
    }
  }

  /// Warns if a requirements file omits transitive dependencies, for the first Python that lacks
  /// any.
  private void warnOfMissingDependencies(SyncPlan plan) {
    Path input = plan.request().input();
    if (DependencyFileReader.isLock(input)) {
      return;
    }
    for (SyncTarget target : plan.project().targets()) {
      List<Path> wheels =
          plan.wheels(target).stream().map(planned -> planned.chosenWheel().file()).toList();
      List<ProjectName> missing =
          MissingRuntimeDependencyCheck.findMissing(wheels, target.markers()).values().stream()
              .flatMap(List::stream)
              .distinct()
              .sorted()
              .toList();
      if (!missing.isEmpty()) {
        log.warn(
            Message.of("your application may not start, because dependencies are missing")
                .withCause(input + " does not list " + ProblemFormatter.abbreviateList(missing, 8))
                .withHints(
                    new PipCompileCommand(input).hintsToAdd(missing, target.languageVersion())));
        return;
      }
    }
  }
}
