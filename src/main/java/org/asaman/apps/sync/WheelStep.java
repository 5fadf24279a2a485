package org.asaman.apps.sync;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.apps.generate.Generator;
import org.asaman.apps.generate.OutputFormat;
import org.asaman.apps.generate.VerifiedFile;
import org.asaman.apps.generate.VerifiedFileCheck;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.output.WheelFolder;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.run.Outcome;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// Builds the wheels that are missing, and lists all in the verified file. Nothing in the project
/// changes until every wheel is there.
final class WheelStep {
  private final BuildService service;
  private final Planner planner;
  private final SyncRequest request;
  private final SyncPythons pythons;
  private final SyncMemory memory;
  private final ListedWheels listed;
  private final PresentWheels present;

  /// By their file names.
  private final Map<String, SyncedWheel> wheels = new TreeMap<>();

  private final List<Problem> problems = new ArrayList<>();

  WheelStep(
      BuildService service,
      Planner planner,
      SyncRequest request,
      SyncPythons pythons,
      SyncMemory memory)
      throws InterruptedException {
    this.service = service;
    this.planner = planner;
    this.request = request;
    this.pythons = pythons;
    this.memory = memory;
    this.listed = ListedWheels.read(request);
    this.present = new PresentWheels(request, listed);
  }

  List<SyncedWheel> run(List<SyncTarget> targets, Optional<LockTargets> before)
      throws InterruptedException {
    Optional<VerifiedFileCheck> check =
        Optional.of(request.verifiedFile())
            .filter(_ -> request.locked())
            .map(file ->
                new VerifiedFileCheck(
                    file, OutputFormat.REQUIREMENTS, "asaman sync without --locked"));
    List<String> unlisted =
        targets.stream()
            .flatMap(target -> target.lock().releases().stream())
            .filter(release -> !listed.has(release))
            .map(release -> release + " is missing")
            .distinct()
            .toList();
    if (request.locked() && !unlisted.isEmpty()) {
      throw SyncRequest.wouldChange(request.verifiedFile(), unlisted);
    }
    for (SyncTarget target : targets) {
      Map<Release, Path> given = keep(target);
      if (!given.keySet().containsAll(target.lock().releases())) {
        build(target, given, before.flatMap(lock -> lock.find(target.lock().python())));
      }
      AsamanException.throwIfAny(problems);
    }
    VerifiedFile verified = generate(targets);
    check.ifPresent(there -> there.check(verified));
    List<SyncedWheel> all = List.copyOf(wheels.values());
    FolderUpdate update = new FolderUpdate(service, request, present, memory);
    List<SyncedWheel> outdated =
        update.noteOutdated(
            all,
            listed,
            Stream.concat(
                    before.stream().flatMap(lock -> lock.all().stream()),
                    targets.stream().map(SyncTarget::lock))
                .toList());
    update.place(all, outdated);
    if (!request.locked() && !verified.withInputs().toText().equals(listed.text())) {
      OutputFormat.REQUIREMENTS.write(verified.withInputs(), request.verifiedFile());
      memory.watch(request.verifiedFile());
      memory.report(new SyncChange.Listed(request.verifiedFile(), listed.changedBy(all)));
    }
    update.remove(outdated);
    update.nameOthers(all);
    return all;
  }

  /// The wheel of an earlier Python comes first, so that every machine lets the same Python build
  /// it.
  private Map<Release, Path> keep(SyncTarget target) {
    Map<Optional<String>, List<SyncedWheel>> earlier =
        wheels.values().stream()
            .filter(wheel -> target.lock().interpreter().installs(wheel.name()))
            .collect(
                Collectors.groupingBy(
                    wheel -> wheel.record().map(record -> record.inputs().sdist().sha256())));
    Map<Release, Path> given = new TreeMap<>();
    for (LockedPackage entry : target.lock().requested()) {
      earlier.getOrDefault(entry.sdist().sha256(), List.of()).stream()
          .filter(wheel -> wheel.name().release().isBuildOf(entry.release()))
          .findFirst()
          .or(() -> present.kept(entry, target))
          .ifPresent(wheel -> given.put(entry.release(), add(wheel)));
    }
    for (DistributionFile file : target.lock().published()) {
      Optional.ofNullable(wheels.get(file.filename()))
          .or(() -> present.kept(file))
          .ifPresent(wheel -> given.put(wheel.name().release(), add(wheel)));
    }
    return given;
  }

  private Path add(SyncedWheel wheel) {
    SyncedWheel other = wheels.putIfAbsent(wheel.name().fileName(), wheel);
    if (other != null && !other.digest().equals(wheel.digest())) {
      problems.add(
          new Problem.BadWheel(
              wheel.name().fileName(),
              "",
              "has another source for each Python; lock one source for all"));
    }
    return wheel.file();
  }

  private void build(SyncTarget target, Map<Release, Path> given, Optional<BuildLock> before)
      throws InterruptedException {
    BuildRequest build = pythons.request(List.of(target.lock().interpreter()));
    for (Outcome outcome :
        service.runWithout(
            planner,
            build.with(
                build.requirements(),
                build.settings().withOutput(service.store().temporaryFolder("wheels"))),
            given)) {
      switch (outcome) {
        case Outcome.Failed(_, Problem.Bug bug, _, _) -> throw bug.cause();
        case Outcome.Failed failed -> problems.add(failed.problem());
        case Outcome.Published wheel ->
            add(
                new SyncedWheel(
                    wheel.file(), wheel.digest(), Optional.empty(), SyncedWheel.How.DOWNLOADED));
        case Outcome.Wheel made -> {
          SyncedWheel wheel =
              new SyncedWheel(
                  made.file(),
                  made.digest(),
                  Optional.of(BuildRecord.read(WheelFolder.record(made.file()))),
                  made.cached() ? SyncedWheel.How.CACHED : SyncedWheel.How.BUILT);
          Release release = new Release(ProjectName.of(made.name()), Version.parse(made.version()));
          boolean samePins =
              before
                  .filter(old ->
                      old.toolchain().equals(target.lock().toolchain())
                          && Objects.equals(
                              old.packages().get(release), target.lock().packages().get(release)))
                  .isPresent();
          if (!listed.has(wheel) && hasListedInputs(wheel, samePins)) {
            problems.add(
                new Problem.BadWheel(
                    wheel.name().fileName(),
                    "",
                    "has the hash %s here, and %s lists another for the same inputs; see who changed that file, or look for the cause with asaman stress %s; to take this wheel, delete the lines of %s there"
                        .formatted(
                            wheel.hash(),
                            request.verifiedFile(),
                            request.input(),
                            release.name())));
          }
          add(wheel);
        }
      }
    }
  }

  /// The verified file says so, or the record of the listed wheel. Without either, only new pins
  /// explain a new hash.
  private boolean hasListedInputs(SyncedWheel wheel, boolean samePins) {
    Release release = wheel.name().release().withoutLocal();
    List<String> known =
        Stream.concat(
                listed.inputs().getOrDefault(release.name().value(), List.of()).stream(),
                present.of(release).filter(listed::has).flatMap(old -> old.inputs().stream()))
            .toList();
    return listed.has(release)
        && (known.isEmpty() ? samePins : known.contains(wheel.inputs().orElseThrow()));
  }

  private VerifiedFile generate(List<SyncTarget> targets) {
    WheelFolder folder = new WheelFolder(request.wheels(), "run asaman sync --upgrade");
    wheels
        .values()
        .forEach(wheel ->
            folder.add(
                wheel.name().release(),
                () ->
                    new WheelFolder.Checked(
                        wheel.file(),
                        wheel.digest().size(),
                        wheel.hash(),
                        wheel.record().isEmpty())));
    return VerifiedFile.join(
        targets.stream()
            .map(target ->
                new Generator(folder, Set.of(), target::markers, _ -> {})
                    .generate(target.input().file(), request.verifiedFile()))
            .toList(),
        index -> targets.get(index).markers(),
        request.build().packages().selection());
  }
}
