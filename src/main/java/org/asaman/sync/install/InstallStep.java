package org.asaman.sync.install;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.service.WheelBuildService;
import org.asaman.check.input.venv.GuardFiles;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.venv.InstalledWheelComparer;
import org.asaman.check.venv.VenvDifferences;
import org.asaman.check.venv.WheelFileHashes;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.LocalProjectFolder;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.gate.Gate;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.host.cache.FileFactCache;
import org.asaman.host.cache.TreeSnapshot;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.UvSettings;
import org.asaman.sync.read.WheelFile;

/// Installs and removes packages until the virtual environment matches the sync plan.
public final class InstallStep {
  /// Limits how often the install repeats. One pass may not be enough: an update can leave a
  /// package unused, and uninstalling that package can delete a file that another one shares. If
  /// two wheels have a file at one path, a later pass reinstalls the one that must win.
  private static final int MAX_ROUNDS = 6;

  private final BuildPlanner planner;
  private final SyncProject project;
  private final SyncProject saved;
  private final SyncRequest request;
  private final InstallTarget target;
  private final PythonInterpreter python;
  private final SyncLog log;
  private final InterpreterFilteredRequirements input;
  private final WheelsToInstall wanted;

  /// How many of the wanted wheels the options select. `asaman run` keeps the others.
  private final int selectedCount;

  private final WheelHasher hasher;
  private final ProjectEnvironment venv;
  private final EnvironmentInstaller installer;
  private final OwnProjectInstaller ownProjects;
  private final InstallManifest manifest;
  private final Lazy<UvSettings> uvSettings;
  private final FileFactCache fileFacts;
  private VirtualEnvironment environment;
  private boolean hasRemovedFiles;

  /// The packages that other tools installed in a shared environment. asaman never removes them.
  private final Set<ProjectName> foreign;

  /// The files and `.dist-info` directories that this run has written since it last read the
  /// environment.
  private final Set<Path> touched = new HashSet<>();

  /// The releases that this run has installed or reinstalled.
  private final Set<Release> added = new TreeSet<>();

  /// If this run deleted and recreated the virtual environment, the releases that it had before.
  private final List<Release> deleted = new ArrayList<>();

  /// Selects the wheels for the environment's Python, and then creates the environment if needed.
  ///
  /// @param saved the project without the groups that only this run adds, which the guard ignores
  public InstallStep(
      WheelBuildService engine,
      SyncPlan plan,
      SyncProject saved,
      InstallTarget target,
      WheelHasher hasher,
      SyncLog log) {
    log.onEvent(new ProgressEvent.Stage("installing"));
    this.planner = engine.newPlanner(plan.project().files(), log);
    this.request = plan.request();
    this.target = target;
    this.python = target.python();
    this.hasher = hasher;
    this.log = log;
    this.project = plan.project();
    this.saved = saved;
    target.requireNoConflict(plan);
    this.input = planner.inputFiles().selectAllowingUnhashed(request.input(), python.markers());
    WheelsToInstall selected = target.selectWheels(plan);
    if (target.replacesEnvironment()) {
      Path folder = target.environment().folder();
      VirtualEnvironment old = VirtualEnvironment.of(folder);
      deleted.addAll(old.releases());
      List<Message> edits =
          old.releases().stream()
              .flatMap(release -> new LocalChanges(old, engine.store()).saveEdits(release).stream())
              .toList();
      new OutdatedEnvironment(target.environment(), project.input()).delete();
      edits.forEach(log::warn);
      log.report(new SyncChange.Replaced(folder, old.pythonVersion()));
    }

    this.venv = target.createIfMissing(planner);
    // The snapshot of the whole environment covers its files.
    FileAccessTracker.exclude(PathCanonicalizer.of(venv.folder()));
    this.installer = new EnvironmentInstaller(planner.resources(), venv, python);
    this.ownProjects =
        new OwnProjectInstaller(
            installer, new OwnToolSupply(engine, planner, plan, input, python, log));
    this.uvSettings = new Lazy<>(installer::readUvSettings);
    this.manifest = new InstallManifest(venv.folder(), request.input());
    this.fileFacts = new FileFactCache(planner.resources().store(), "hashes", venv.folder());
    this.environment = readEnvironment(/* fully= */ true);
    this.selectedCount = selected.files().size();
    this.wanted =
        request.isRun() ? target.selectWheelsKeeping(plan, environment.releases()) : selected;
    this.foreign =
        environment.releases().stream()
            .filter(release ->
                venv.isShared()
                    && !manifest.isOurs(environment, release)
                    && !manifest.belongsToOtherInput(environment, release))
            .map(Release::name)
            .collect(Collectors.toSet());
  }

  public EnvironmentReport run() throws InterruptedException {
    DependencyFileReader.ParsedFile parsed = project.input();
    List<Release> before =
        Stream.concat(deleted.stream(), environment.releases().stream()).toList();
    try {
      EnvironmentReport report =
          converge(new ExtraneousPackages(request, target.part(), parsed, python.markers()));
      fileFacts.save();
      UvSettings uv = UvSettings.of(request.input(), planner.resources().environment());
      if (uv.compilesBytecode()) {
        installer.compile(environment.sitePackages());
      }
      log.memory()
          .trackChecked(
              venv.folder(),
              venv.folder().resolve(VirtualEnvironment.MANIFEST_FILE_NAME),
              environment.sitePackages().resolve(GuardFiles.TIMES));
      venv.tool().stream()
          .flatMap(tool -> tool.files(venv.folder()))
          .forEach(log.memory()::trackWrite);
      return report;
    } catch (AsamanException e) {
      environment = readEnvironment(/* fully= */ true);
      throw e;
    } finally {
      reportChanges(before, Set.copyOf(environment.releases()));
    }
  }

  private EnvironmentReport converge(ExtraneousPackages unplanned) throws InterruptedException {
    LocalPackages local =
        target.local().withLegacy(LegacyEditables.find(environment.sitePackages()).projects());
    if (new EnvironmentCleanup(environment, manifest)
        .removeBrokenMetadata(name -> wanted.has(name) || local.hasName(name))) {
      environment = readEnvironment();
    }
    Map<Release, WheelFileHashes> expected = hasher.readAll(wanted.files());
    WheelClaim claim =
        WheelClaim.of(
            environment,
            saved,
            saved.files().selectAllowingUnhashed(request.input(), python.markers()),
            wanted,
            hasher);
    Predicate<Release> isStopped = claim.findStopped();
    Predicate<Release> mustGo =
        request.isRun()
            ? unplanned.findUnwelcome(environment, claim.listCovered(), isStopped)
            : _ -> true;
    List<LocalProjectInputs> projects =
        local.folders().stream()
            .map(folder ->
                new LocalProjectInputs(
                    folder, planner.resources().environment(), manifest, log.memory()))
            .toList();
    for (int round = 0; ; round++) {
      LocalChanges changes = findLocalChanges();
      VenvDifferences found =
          VenvDifferences.compute(environment, expected, request.output(), python);
      Map<Release, List<String>> edited =
          request.isRun() ? changes.findEditedPackages(found, expected) : Map.of();
      VenvDifferences drift = found.without(edited.keySet());
      EnvironmentCleanup cleanup = new EnvironmentCleanup(environment, manifest);
      List<VerificationFinding> strays = cleanup.removeStrays(drift);
      List<Release> others =
          environment.releases().stream()
              .filter(release -> !wanted.has(release.name()) && !local.has(environment, release))
              .toList();
      List<WheelFile> wheels = wanted.toInstall(environment, drift);
      List<LocalProjectFolder> folders =
          round == 0 ? findProjectsToInstall(projects, drift) : List.of();
      List<LocalProjectFolder> undecided =
          round == 0 ? findProjectsForUvToCheck(local, folders) : List.of();
      List<Release> extraneous =
          unplanned.toRemove(environment, others, manifest, venv.isProjectLocal());
      List<Release> obsolete =
          others.stream().filter(isStopped.or(mustGo.and(extraneous::contains))).toList();
      boolean hasWork =
          round < MAX_ROUNDS
              && !(obsolete.isEmpty()
                  && wheels.isEmpty()
                  && folders.isEmpty()
                  && claim.isCurrent(environment));
      if (hasWork || !undecided.isEmpty()) {
        // Fail on an unexpected symlink: uv would follow it and delete the files that it points to.
        failIfAny(
            strays.stream()
                .filter(stray -> stray.type() == FindingType.INSTALLED_LINK)
                .filter(
                    link -> !request.isRun() || changes.isInTheWay(link.path(), expected.values()))
                .map(InstallStep::describe)
                .toList());
      }
      if (hasWork) {
        apply(obsolete, wheels, folders, claim);
      }
      if (installLocal(undecided, OwnProjectInstaller.Rebuild.IF_UV_FINDS_IT_OUTDATED) || hasWork) {
        continue;
      }
      if (round < MAX_ROUNDS && !drift.staleBytecode().isEmpty()) {
        // That bytecode is deleted by now, but its findings are still in `drift`.
        environment = readEnvironment();
        continue;
      }
      List<VerificationFinding> code =
          strays.stream().filter(stray -> !drift.strayDataFiles().contains(stray)).toList();
      List<Message> generated =
          round < MAX_ROUNDS && !request.isRun()
              ? changes.removeGenerated(code, manifest.files())
              : List.of();
      if (!generated.isEmpty()) {
        generated.forEach(log::warn);
        hasRemovedFiles = true;
        environment = readEnvironment();
        continue;
      }
      cleanup.removeEmptyFolders();
      LegacyEditables.find(environment.sitePackages())
          .remove(local.folders().stream().map(LocalProjectFolder::path).toList());
      LegacyEditables legacy = LegacyEditables.find(environment.sitePackages());
      strays.removeIf(stray ->
          legacy.ownsFile(stray)
              || Files.notExists(
                  environment.sitePackages().resolve(stray.path()), LinkOption.NOFOLLOW_LINKS));
      requireClean(
          drift,
          wheels,
          code.stream()
              .filter(strays::contains)
              .filter(stray -> !request.isRun() || stray.type() == FindingType.INSTALLED_PYTHON)
              .toList());
      if (LocalPackages.installed(environment, local.folders()).stream()
          .anyMatch(release -> uvSettings.get().reinstalls(release.name()))) {
        log.memory().markUncacheable();
      }
      for (LocalProjectInputs inputs : projects) {
        inputs.finish(installedFrom(inputs.folder()).anyMatch(added::contains));
      }
      manifest.setUnexplained(
          environment, drift, LocalPackages.installed(environment, local.folders()));
      manifest.finish(environment, this::isOurs);
      claim.guard().saveTimes(claim.state(), environment);
      unplanned.warn(environment, others, planner.listener());
      return report(
          drift,
          legacy.links(),
          strays.stream().filter(drift.strayDataFiles()::contains).toList(),
          unplanned.findMissing(environment, wanted),
          new EnvironmentReport.Kept(
              edited.values().stream().flatMap(List::stream).toList(),
              request.mode() == SyncRequest.Mode.RUN_UNSAVED
                  || !extraneous.isEmpty()
                  || !code.isEmpty()
                  || wanted.files().size() > selectedCount));
    }
  }

  /// Returns the local projects that must be installed or reinstalled, even if uv would consider
  /// them up to date.
  private List<LocalProjectFolder> findProjectsToInstall(
      List<LocalProjectInputs> projects, VenvDifferences drift) {
    return projects.stream()
        .filter(inputs ->
            installedFrom(inputs.folder())
                .allMatch(release ->
                    manifest.isAltered(environment, drift, release)
                        || uvSettings.get().reinstalls(release.name())
                        || inputs.needsReinstall(environment, release)))
        .map(LocalProjectInputs::folder)
        .toList();
  }

  /// Returns the local projects that uv installed earlier, except those in `toInstall`. uv itself
  /// decides from their `cache-keys` whether they need a rebuild.
  private List<LocalProjectFolder> findProjectsForUvToCheck(
      LocalPackages local, List<LocalProjectFolder> toInstall) {
    return local.folders().stream()
        .filter(folder -> !toInstall.contains(folder))
        .filter(folder ->
            installedFrom(folder)
                .anyMatch(release -> LocalProjectInputs.isInstalledByUv(environment, release)))
        .toList();
  }

  private LocalChanges findLocalChanges() {
    return new LocalChanges(environment, planner.resources().store());
  }

  private Stream<Release> installedFrom(LocalProjectFolder folder) {
    return LocalPackages.installed(environment, List.of(folder)).stream();
  }

  private boolean isOurs(Release release) {
    return !foreign.contains(release.name())
        && (added.contains(release)
            || (wanted.has(release.name())
                && (venv.isProjectLocal() || manifest.belongsToOtherInput(environment, release))));
  }

  /// Lists the installed packages and files that asaman could not compare with their source.
  private EnvironmentReport report(
      VenvDifferences drift,
      List<LegacyEditables.EggLink> links,
      List<VerificationFinding> data,
      Set<ProjectName> missing,
      EnvironmentReport.Kept kept) {
    Stream<String> packages =
        environment.releases().stream()
            .filter(release ->
                drift.findingsByRelease().containsKey(release)
                    || !(wanted.has(release.name())
                        || environment.firstPartyReleases().contains(release)))
            .map(release -> release.name().value());
    return new EnvironmentReport(
        venv.folder(),
        Stream.concat(packages, links.stream().map(link -> link.name())).distinct().toList(),
        drift.uncheckedStartupFiles(),
        drift.overwrittenFiles(),
        data.stream().map(stray -> DisplayTextSanitizer.escape(stray.path())).toList(),
        missing.stream()
            .map(ProjectName::value)
            .filter(name ->
                links.stream().noneMatch(link -> ProjectName.normalize(link.name()).equals(name)))
            .sorted()
            .toList(),
        kept);
  }

  private void apply(
      List<Release> obsolete,
      List<WheelFile> wheels,
      List<LocalProjectFolder> folders,
      WheelClaim claim)
      throws InterruptedException {
    // The package manager runs the environment's Python, which executes any installed `.pth` file.
    // So install the wheels afterwards, unless the manager itself lives in this environment.
    boolean withManager =
        ownProjects
            .managerFor(folders)
            .filter(program ->
                !PathCanonicalizer.of(program).startsWith(PathCanonicalizer.of(venv.folder())))
            .isPresent();
    List<Release> incoming = wheels.stream().map(WheelFile::release).toList();
    Set<ProjectName> replaced = incoming.stream().map(Release::name).collect(Collectors.toSet());

    List<Release> removed =
        environment.releases().stream()
            .filter(release ->
                obsolete.contains(release) || (withManager && wanted.has(release.name())))
            .toList();
    List<String> files = new ArrayList<>();
    List<Release> outgoing =
        environment.releases().stream()
            .filter(release -> removed.contains(release) || replaced.contains(release.name()))
            .toList();
    outgoing.forEach(release -> findLocalChanges().saveEdits(release).forEach(log::warn));
    outgoing.forEach(release -> files.addAll(environment.listInstalledFiles(release)));
    wheels.forEach(wheel ->
        files.addAll(InstalledWheelComparer.listFilesToInstall(environment, hasher.read(wheel))));
    manifest.begin(
        incoming.stream().filter(release -> !foreign.contains(release.name())).toList(), files);
    VirtualEnvironment before = environment;
    files.forEach(file ->
        PortablePath.parse(file)
            .ifPresent(path -> touched.add(before.sitePackages().resolve(path).normalize())));
    Set<String> unmarked = claim.listUnmarkedAfter(before, incoming);
    installer.uninstall(removed);
    if (!withManager && !wheels.isEmpty()) {
      installer.install(wheels, hasher);
      added.addAll(incoming);
      wanted.writeDirectUrls(wheels, hasher, before.sitePackages());
    }
    if (!withManager) {
      // The build of a local project may import the wheels, so the guard must know them first.
      claim.write(unmarked, touched::add);
    }
    environment = readEnvironment();
    boolean _ = installLocal(folders, OwnProjectInstaller.Rebuild.ALWAYS);
  }

  /// Installs the user's local projects. If that changes the virtual environment, refreshes the
  /// field `environment` and returns true.
  private boolean installLocal(
      List<LocalProjectFolder> folders, OwnProjectInstaller.Rebuild rebuild)
      throws InterruptedException {
    if (folders.isEmpty()) {
      return false;
    }
    manifest.begin(
        List.of(),
        LocalPackages.installed(environment, folders).stream()
            .flatMap(release -> environment.listInstalledFiles(release).stream())
            .toList());
    Map<Path, List<Message>> edits =
        LocalPackages.installed(environment, folders).stream()
            .collect(
                Collectors.toMap(
                    environment::distInfoDirectory,
                    findLocalChanges()::saveEdits,
                    (first, _) -> first));
    Map<Path, Instant> before = readInstallTimes();
    ownProjects.install(folders, rebuild, planner.indexClients(request.build(), List.of(input)));
    Map<Path, Instant> after = readInstallTimes();
    edits.keySet().removeIf(distInfo -> Objects.equals(before.get(distInfo), after.get(distInfo)));
    edits.values().forEach(warnings -> warnings.forEach(log::warn));
    if (rebuild != OwnProjectInstaller.Rebuild.ALWAYS && after.equals(before)) {
      return false;
    }
    // The project's build has run outside a sandbox, and may have changed any file.
    environment = readEnvironment(/* fully= */ true);
    for (Release release : LocalPackages.installed(environment, folders)) {
      Path distInfo = environment.distInfoDirectory(release);
      if (rebuild == OwnProjectInstaller.Rebuild.ALWAYS
          || !Objects.equals(before.get(distInfo), after.get(distInfo))) {
        added.add(release);
      }
    }
    return true;
  }

  /// Maps each `.dist-info` directory to the time at which its local project was installed.
  /// Comparing two such maps shows which projects uv has reinstalled.
  private Map<Path, Instant> readInstallTimes() {
    Path folder = environment.sitePackages();
    return ExceptionTranslator.read(folder, () -> DirectoryLister.list(folder)).stream()
        .filter(entry -> entry.toString().endsWith(".dist-info"))
        .collect(Collectors.toMap(entry -> entry, LocalProjectInputs::installTime));
  }

  private VirtualEnvironment readEnvironment() {
    return readEnvironment(/* fully= */ false);
  }

  /// Lists the files in the virtual environment. Saves their timestamps first, so that the next
  /// sync notices a file that changes during or after the listing.
  ///
  /// @param fully whether to look again at the files that this run has not written
  private VirtualEnvironment readEnvironment(boolean fully) {
    // The installed files are hard links into uv's cache, so deleting that changes their ctime.
    planner.resources().store().awaitAsyncDeletions();
    Optional<TreeSnapshot> snapshot =
        fully
            ? log.memory().trackWrite(venv.folder())
            : log.memory().trackWrite(venv.folder(), findTouched());
    touched.clear();
    log.memory().trackWrite(venv.folder().resolve(VirtualEnvironment.CONFIG_FILE_NAME));
    return VirtualEnvironment.of(venv.folder(), snapshot, fileFacts);
  }

  private Predicate<Path> findTouched() {
    Path site = environment.sitePackages();
    touched.addAll(
        List.of(
            environment.realRoot().resolve(VirtualEnvironment.MANIFEST_FILE_NAME),
            site.resolve(GuardFiles.STARTUP_FILE),
            site.resolve(GuardFiles.PACKAGE)));
    return path -> touched.contains(path) || touched.contains(path.getParent());
  }

  /// Throws if the environment differs from the wheels, and warns of what the gate tolerates.
  private void requireClean(
      VenvDifferences drift, List<WheelFile> differing, List<VerificationFinding> strays) {
    List<String> errors = new ArrayList<>();
    Path configFile = venv.folder().resolve(VirtualEnvironment.CONFIG_FILE_NAME);
    drift
        .configProblem()
        .map(problem -> problem.withSummary(configFile + " " + problem.summary()))
        .ifPresent(
            drift.hasKnownInterpreter() && Gate.passes(Fact.IS_ALTERED, Fact.HAS_KNOWN_PYTHON)
                ? log::warn
                : problem -> errors.add(problem.summary()));
    drift
        .findingsByRelease()
        .forEach((release, findings) -> {
          String line =
              release.displayName()
                  + ": "
                  + VerificationMessageFormatter.summarizeWorstFinding(findings);
          if (environment.firstPartyReleases().contains(release)
              && Gate.passes(Fact.IS_ALTERED, Fact.IS_OF_OWN_PROJECT)) {
            log.warn(
                Message.of("cannot verify the installed files of your own project")
                    .withCause(line)
                    .withHints(Hint.of("check that your build backend is meant to create them")));
          } else {
            errors.add(line);
          }
        });
    differing.stream()
        .map(WheelFile::release)
        .filter(release -> !drift.findingsByRelease().containsKey(release))
        .forEach(release ->
            errors.add(release.displayName() + ": the installed files differ from its wheel"));
    strays.stream().limit(10).map(InstallStep::describe).forEach(errors::add);
    failIfAny(errors);
  }

  private static String describe(VerificationFinding stray) {
    return VerificationMessageFormatter.summarizeWorstFinding(List.of(stray));
  }

  private void failIfAny(List<String> errors) {
    if (!errors.isEmpty() && !Gate.passes(Fact.IS_ALTERED)) {
      throw AsamanException.outdated(
          venv.folder(),
          "the environment has files that do not match your wheels",
          errors,
          Hint.of("find out who wrote these files"),
          Hint.of("then delete them or the whole environment, and run `asaman sync` again"));
    }
  }

  private void reportChanges(List<Release> before, Set<Release> after) {
    Set<Release> removed =
        before.stream()
            .filter(release -> !after.contains(release) || added.contains(release))
            .collect(Collectors.toSet());
    if (hasRemovedFiles || !removed.isEmpty() || !added.isEmpty()) {
      log.report(new SyncChange.Installed(venv.folder(), removed, added));
    }
  }
}
