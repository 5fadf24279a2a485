package org.asaman.apps.sync;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.apps.generate.OutputFormat;
import org.asaman.apps.generate.VerifiedFile;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.output.WheelFolder;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.run.Outcome;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// Builds the wheels that are missing, and lists all in the verified file. Nothing in the project
/// changes until every wheel is there.
///
/// @param before the lock as it was when the run began
record WheelStep(
    BuildService service,
    Planner planner,
    SyncRequest request,
    Optional<LockTargets> before,
    ListedWheels listed,
    PresentWheels present,
    SyncLog log) {

  List<SyncedWheel> run(SyncPlan first, Ownership owner) throws InterruptedException {
    SyncPlan plan = first;
    Map<String, List<SyncedWheel>> made = new HashMap<>();
    for (SyncTarget target : first.targets()) {
      List<PlannedWheel> own =
          plan.wheels().stream()
              .filter(wheel -> wheel.target().python().equals(target.python()))
              .toList();
      if (own.stream().anyMatch(PlannedWheel::isMissing)) {
        made.put(target.python().minor(), build(target, own));
        // Only now is it known which of these wheels fit the later Pythons too.
        plan =
            SyncPlan.of(
                request,
                first.targets(),
                planner.files().lockOf(request.input()),
                listed,
                present,
                made);
      }
    }
    List<SyncedWheel> all = plan.files();
    requireOneOfEachName(all);
    VerifiedFile verified = plan.verified(request.verifiedFile()).withInputs();
    if (request.locked()) {
      plan.requireListed();
    }
    FolderUpdate update = new FolderUpdate(service, request, present, owner, log);
    List<SyncedWheel> outdated = owner.outdated(plan, present);
    update.place(plan, outdated);
    owner.remember(Stream.concat(all.stream(), outdated.stream()));
    if (!request.locked() && !listed.says(verified, request.verifiedFile())) {
      OutputFormat.REQUIREMENTS.write(verified, request.verifiedFile());
      log.memory().wrote(request.verifiedFile());
      log.report(new SyncChange.Listed(request.verifiedFile(), listed.changedBy(all)));
    }
    update.remove(outdated);
    update.nameOthers(all, planner.files().buildable(request.input()));
    return all;
  }

  private static void requireOneOfEachName(List<SyncedWheel> wheels) {
    Map<String, Digest> byName = new HashMap<>();
    for (SyncedWheel wheel : wheels) {
      if (!byName
          .computeIfAbsent(wheel.name().fileName(), _ -> wheel.digest())
          .equals(wheel.digest())) {
        throw new AsamanException(
            new Problem.BadWheel(
                wheel.name().fileName(),
                "",
                "has another source for each Python; lock one source for all"));
      }
    }
  }

  private List<SyncedWheel> build(SyncTarget target, List<PlannedWheel> planned)
      throws InterruptedException {
    Map<Release, Path> given = new TreeMap<>();
    planned.stream()
        .filter(one -> !one.isMissing())
        .forEach(one -> given.put(one.release().orElseThrow(), one.wheel().orElseThrow().file()));
    Set<Release> withOwnTools =
        planned.stream()
            .filter(PlannedWheel::usesOwnTool)
            .flatMap(one -> one.release().stream())
            .collect(Collectors.toSet());
    BuildRequest build = new SyncPythons(request, planner).request(List.of(target.python()));
    List<SyncedWheel> wheels = new ArrayList<>();
    List<Problem> problems = new ArrayList<>();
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
            wheels.add(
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
          if (!listed.has(wheel)
              && !withOwnTools.contains(release)
              && hasListedInputs(wheel, hasSamePins(release, target.lock()))) {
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
          wheels.add(wheel);
        }
      }
    }
    AsamanException.throwIfAny(problems);
    return wheels;
  }

  private boolean hasSamePins(Release release, BuildLock now) {
    return before
        .flatMap(lock -> lock.find(now.python()))
        .filter(old -> old.pinsAlike(release, now))
        .isPresent();
  }

  /// The verified file says so, or the record of the listed wheel. Without either, only new pins
  /// explain a new hash.
  private boolean hasListedInputs(SyncedWheel wheel, boolean samePins) {
    Release release = wheel.name().release().withoutLocal();
    List<String> known =
        Stream.concat(
                listed.inputsOf(wheel).stream(),
                present.of(release).filter(listed::has).flatMap(old -> old.inputs().stream()))
            .toList();
    return listed.has(release)
        && (known.isEmpty() ? samePins : known.contains(wheel.inputs().orElseThrow()));
  }
}
