package org.asaman.sync.install;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.event.Event;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.python.Interpreter;
import org.asaman.formats.otherlocks.InputReader;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Printable;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.LocalFolder;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.installed.EnvironmentDrift;
import org.asaman.proof.check.installed.InstalledWheel;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// Compares an environment with the plan, and changes it until both agree.
public final class InstallStep {
  /// An update can make a package needless, and its removal can take away a file that another
  /// shares.
  private static final int ROUNDS = 4;

  private final Planner planner;
  private final SyncProject project;
  private final SyncRequest request;
  private final InstallTarget target;
  private final Interpreter python;
  private final SyncLog log;
  private final RequirementsInput input;
  private final List<WheelFile> planned;
  private final WantedWheels wanted;
  private final ProjectEnvironment place;
  private final EnvironmentInstaller installer;
  private final InstallManifest manifest;
  private VirtualEnvironment environment;

  /// What others put into a shared environment. It stays theirs, even if this run replaces it.
  private final Set<ProjectName> foreign;

  /// The releases that this run installed, also where they were there before.
  private final Set<Release> added = new TreeSet<>();

  /// Makes a missing environment, if the wheels fit it.
  public InstallStep(Planner planner, SyncPlan plan, InstallTarget target, SyncLog log) {
    log.on(new Event.Stage("installing"));
    this.planner = planner;
    this.request = plan.request();
    this.target = target;
    this.python = target.python();
    this.log = log;
    this.planned = plan.files();
    this.project = plan.project();
    this.input =
        planner.files().select(List.of(request.input()), true, python.markers()).getFirst();
    this.wanted =
        WantedWheels.of(
            target.select(input.lines()),
            new LockTargets(project.targets().stream().map(SyncTarget::lock).toList())
                .nearest(python.target()),
            planned,
            python,
            request.installer());
    this.place = target.open(planner);
    this.installer = new EnvironmentInstaller(planner.host(), place, python);
    this.manifest = new InstallManifest(place.folder(), request.input());
    this.environment = read();
    this.foreign =
        environment.releases().stream()
            .filter(one ->
                place.isShared()
                    && !manifest.isOurs(environment, one)
                    && !manifest.isOfOtherInput(environment, one))
            .map(Release::name)
            .collect(Collectors.toSet());
  }

  public EnvironmentReport run() throws InterruptedException {
    // Older releases left no list of what they installed, so the old lock stands in for it.
    Set<ProjectName> former =
        project.committedLock().stream()
            .flatMap(lock -> lock.all().stream())
            .flatMap(lock -> lock.releases().stream())
            .map(Release::name)
            .collect(Collectors.toSet());
    target.own().allSettings().forEach(log.memory()::watch);

    InputReader.Parsed parsed = project.input();
    List<Release> before = environment.releases();
    try {
      EnvironmentReport report =
          converge(new OtherPackages(request, target.part(), parsed, former, python.markers()));
      UvSettings uv = UvSettings.of(request, planner.host().environment());
      if (uv.compilesBytecode()) {
        installer.compile(environment.sitePackages());
      }
      if (!log.isQuiet()) {
        new UvAdvice(uv, planned, wanted)
            .once(parsed, python.markers(), manifest)
            .ifPresent(log::on);
      }
      log.memory().wrote(place.folder());
      log.memory().wrote(place.folder().resolve(VirtualEnvironment.CONFIG));
      place.tool().stream()
          .flatMap(tool -> tool.files(place.folder()))
          .forEach(log.memory()::wrote);
      return report;
    } catch (AsamanException e) {
      environment = read();
      throw e;
    } finally {
      reportChanges(before, Set.copyOf(environment.releases()));
    }
  }

  private EnvironmentReport converge(OtherPackages rest) throws InterruptedException {
    OwnFolders own =
        target.own().keeping(DevelopInstalls.in(environment.sitePackages()).projects());
    if (new EnvironmentCleanup(environment, manifest)
        .removeBroken(name -> wanted.has(name) || own.names(name))) {
      environment = read();
    }
    for (int round = 0; ; round++) {
      EnvironmentDrift drift =
          EnvironmentDrift.of(environment, wanted.files(), request.output(), python);
      EnvironmentCleanup cleanup = new EnvironmentCleanup(environment, manifest);
      List<Finding> strays = cleanup.removeStrays(drift);
      List<Release> others =
          environment.releases().stream()
              .filter(one -> !wanted.has(one.name()) && !own.has(environment, one))
              .toList();
      List<WheelFile> wheels = wanted.toInstall(environment, drift);
      List<LocalFolder> folders = round == 0 ? own.toInstall(environment, drift) : List.of();
      List<Release> going = rest.toRemove(environment, others, manifest, place.isOwn());
      if (round < ROUNDS && !(going.isEmpty() && wheels.isEmpty() && folders.isEmpty())) {
        // uv would follow a link, and delete the files behind it.
        failIfAny(
            strays.stream()
                .filter(one -> one.rule() == Rule.INSTALLED_LINK)
                .map(InstallStep::text)
                .toList());
        apply(going, wheels, folders);
        continue;
      }
      cleanup.removeEmptyFolders();
      DevelopInstalls.in(environment.sitePackages())
          .remove(own.all().stream().map(LocalFolder::path).toList());
      DevelopInstalls linked = DevelopInstalls.in(environment.sitePackages());
      strays.removeIf(one ->
          linked.have(one)
              || Files.notExists(
                  environment.sitePackages().resolve(one.member()), LinkOption.NOFOLLOW_LINKS));
      requireClean(
          drift, wheels, strays.stream().filter(one -> !drift.data().contains(one)).toList());
      manifest.finish(environment, this::isOurs);
      rest.warnings(environment, others).forEach(planner.listener()::on);
      return report(drift, linked.links(), strays);
    }
  }

  private boolean isOurs(Release release) {
    return !foreign.contains(release.name())
        && (added.contains(release)
            || (wanted.has(release.name())
                && (place.isOwn() || manifest.isOfOtherInput(environment, release))));
  }

  /// Names all that was not compared with a wheel or with the user's own project.
  private EnvironmentReport report(
      EnvironmentDrift drift, List<DevelopInstalls.Link> links, List<Finding> data) {
    Stream<String> packages =
        environment.releases().stream()
            .filter(one ->
                drift.changed().containsKey(one)
                    || !(wanted.has(one.name()) || environment.ownReleases().contains(one)))
            .map(one -> one.name().value());
    return new EnvironmentReport(
        place.folder(),
        Stream.concat(packages, links.stream().map(DevelopInstalls.Link::name)).distinct().toList(),
        drift.uncheckedAtStart(),
        data.stream().map(one -> Printable.of(one.member())).toList());
  }

  private void apply(List<Release> going, List<WheelFile> wheels, List<LocalFolder> folders) {
    // Poetry starts the environment's Python, so no wheel may be there until the next round. But a
    // Poetry that lives there may need them.
    boolean withPoetry =
        installer
            .poetry(folders)
            .filter(program -> !RealPath.of(program).startsWith(RealPath.of(place.folder())))
            .isPresent();
    List<Release> coming = wheels.stream().map(wheel -> wheel.release()).toList();
    Set<ProjectName> replaced = coming.stream().map(Release::name).collect(Collectors.toSet());

    List<Release> removed =
        environment.releases().stream()
            .filter(one -> going.contains(one) || (withPoetry && wanted.has(one.name())))
            .toList();
    List<Release> ownBefore = OwnFolders.installed(environment, folders);
    List<String> files = new ArrayList<>();
    environment.releases().stream()
        .filter(one ->
            removed.contains(one) || replaced.contains(one.name()) || ownBefore.contains(one))
        .forEach(one -> files.addAll(environment.recorded(one)));
    wheels.forEach(
        wheel -> files.addAll(InstalledWheel.members(environment, wheel.release(), wheel.file())));
    manifest.expect(coming.stream().filter(one -> !foreign.contains(one.name())).toList(), files);
    installer.uninstall(removed);
    if (!withPoetry && !wheels.isEmpty()) {
      installer.install(wheels);
      added.addAll(coming);
      wanted.noteOrigins(wheels, new Lazy<>(this::read));
    }
    if (!folders.isEmpty()) {
      installer.installOwn(folders, planner.indexes(request.build(), List.of(input)));
    }
    environment = read();
    added.addAll(OwnFolders.installed(environment, folders));
  }

  private VirtualEnvironment read() {
    return VirtualEnvironment.of(place.folder());
  }

  /// A backend may install a project in a way that asaman does not know, so that only warns.
  private void requireClean(
      EnvironmentDrift drift, List<WheelFile> differing, List<Finding> strays) {
    List<String> faults = new ArrayList<>();
    drift
        .obstacle()
        .map(why -> place.folder().resolve(VirtualEnvironment.CONFIG) + " " + why)
        .ifPresent(
            drift.knownPython()
                ? line -> planner.listener().on(new Event.Warning(line))
                : faults::add);
    drift
        .changed()
        .forEach((release, findings) -> {
          String line = release.subject() + ": " + ResultText.worst(findings);
          if (environment.ownReleases().contains(release)) {
            planner.listener().on(new Event.Warning(line));
          } else {
            faults.add(line);
          }
        });
    differing.stream()
        .map(wheel -> wheel.release())
        .filter(one -> !drift.changed().containsKey(one))
        .forEach(one -> faults.add(one.subject() + ": is not installed as its wheel has it"));
    strays.stream().limit(10).map(InstallStep::text).forEach(faults::add);
    failIfAny(faults);
  }

  private static String text(Finding stray) {
    return ResultText.worst(List.of(stray));
  }

  private void failIfAny(List<String> faults) {
    if (!faults.isEmpty()) {
      throw new AsamanException(
          new Problem.Outdated(
              place.folder().toString(),
              "has files that your wheels do not explain",
              faults,
              "find out who wrote them, delete them or the environment, and run asaman sync again"));
    }
  }

  private void reportChanges(List<Release> before, Set<Release> now) {
    Set<Release> removed =
        before.stream()
            .filter(one -> !now.contains(one) || added.contains(one))
            .collect(Collectors.toSet());
    if (!removed.isEmpty() || !added.isEmpty()) {
      log.report(new SyncChange.Installed(place.folder(), removed, added));
    }
  }
}
