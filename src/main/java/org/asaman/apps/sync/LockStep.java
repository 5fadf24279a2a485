package org.asaman.apps.sync;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.event.Event;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockCheck;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.lockfile.LockedInterpreter;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.lockfile.PackageChoice;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.process.Parallel;
import org.asaman.engine.request.BuildDeps;
import org.asaman.engine.request.Settings;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.config.Config;
import org.asaman.formats.otherlocks.DeclaredProject;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// Renews asaman's lock if it is out of date. Seeing that it is not needs no sandbox and no
/// network.
record LockStep(
    BuildService service,
    Planner planner,
    SyncRequest request,
    SyncPythons pythons,
    SyncMemory memory) {
  List<SyncTarget> run(List<LockedInterpreter> wanted) throws InterruptedException {
    PackageChoice recorded = LockFile.choice(request.lockFile());
    List<RequirementsInput> inputs = wanted.stream().map(this::select).toList();
    inputs.forEach(input -> input.read().forEach(memory::watchOnce));
    if (Stream.of("uv.lock", "poetry.lock", "pdm.lock").anyMatch(request.input()::endsWith)) {
      warnOfStaleInput(wanted.getFirst());
    }
    PackageChoice choice = withoutUnusedNames(inputs.getFirst().config());
    boolean otherOptions =
        recorded.synced()
            ? !recorded.equals(choice)
            : !request.locked() && !recorded.selection().equals(choice.selection());
    List<String> stale =
        otherOptions
            ? List.of(
                "it records "
                    + (recorded.options().isEmpty()
                        ? "no options"
                        : String.join(" ", recorded.options())))
            : differences(wanted, inputs);
    if (stale.isEmpty() && !request.choice().isUpgrade()) {
      LockTargets lock = pythons.before().orElseThrow();
      planner.warnOfUnusedSettings(request.build(), lock);
      return targets(lock, inputs);
    }
    if (request.locked()) {
      throw SyncRequest.wouldChange(
          request.lockFile(), Files.exists(request.lockFile()) ? stale : List.of());
    }
    if (!recorded.synced() && !otherOptions && recorded.selection().options().isEmpty()) {
      requireKnownSelection(inputs.getFirst());
    }
    requireSdists(inputs);
    if (!recorded.synced() || otherOptions) {
      inputs
          .getFirst()
          .omissions()
          .groupsAndExtras(request.input())
          .forEach(text -> planner.listener().on(new Event.Note(text)));
    }
    BuildService.Locked locked =
        service.lock(planner, pythons.request(wanted).with(choice), request.choice());
    memory.watch(request.lockFile());
    if (locked.written()) {
      memory.report(new SyncChange.Locked(request.lockFile(), locked.changes()));
    }
    return targets(
        locked.lock(), locked.lock().all().stream().map(one -> select(one.interpreter())).toList());
  }

  private void warnOfStaleInput(LockedInterpreter python) {
    List<String> unmet =
        DeclaredProject.unmetBy(
            request.input(),
            planner.files().parsed(request.input()).all(),
            pythons.markers(python));
    if (!unmet.isEmpty()) {
      planner
          .listener()
          .on(
              new Event.Warning(
                  "%s lacks what pyproject.toml requires of %s; run %s lock"
                      .formatted(
                          request.input(),
                          Wording.some(unmet, 3),
                          request.installer().name().toLowerCase(Locale.ROOT))));
    }
  }

  private List<SyncTarget> targets(LockTargets lock, List<RequirementsInput> inputs) {
    return IntStream.range(0, inputs.size())
        .mapToObj(i ->
            new SyncTarget(
                lock.all().get(i), inputs.get(i), pythons.markers(lock.all().get(i).interpreter())))
        .toList();
  }

  private RequirementsInput select(LockedInterpreter python) {
    try {
      return planner
          .files()
          .select(List.of(request.input()), request.build().noHash(), pythons.markers(python))
          .getFirst();
    } catch (AsamanException e) {
      Selection recorded = LockFile.choice(request.lockFile()).selection();
      if (recorded.hasNames()) {
        planner
            .listener()
            .on(
                new Event.Note(
                    request.lockFile()
                        + " records "
                        + String.join(" ", recorded.options())
                        + "; to change that, name others, or use --group :none: or --extra :none:"));
      }
      throw e;
    }
  }

  /// The lock forgets a package that is gone, so that its return needs a new decision.
  private PackageChoice withoutUnusedNames(Config config) {
    PackageChoice choice = request.build().packages();
    Set<ProjectName> names = new TreeSet<>(choice.onlyBinary());
    names.removeAll(config.onlyBinary());
    for (ProjectName name : List.copyOf(names)) {
      if (planner.files().parsed(request.input()).all().stream()
          .noneMatch(line -> line.project().equals(Optional.of(name)))) {
        planner
            .listener()
            .on(
                new Event.Warning(
                    "--only-binary "
                        + name
                        + " is dropped: "
                        + request.input()
                        + " has no such package"));
        names.remove(name);
      }
    }
    return new PackageChoice(choice.selection(), names, true);
  }

  private List<String> differences(List<LockedInterpreter> wanted, List<RequirementsInput> inputs) {
    List<BuildLock> locks;
    try {
      locks =
          planner
              .files()
              .lockOf(request.input())
              .content()
              .get()
              .map(LockTargets::all)
              .orElse(List.of());
    } catch (AsamanException e) {
      if (request.locked() || (pythons.before().isEmpty() && !request.choice().upgradeAll())) {
        throw e;
      }
      return Wording.lines(e.problem());
    }
    return locks.size() != wanted.size()
        ? List.of(
            "it is for Python "
                + String.join(" and ", locks.stream().map(BuildLock::python).toList()))
        : IntStream.range(0, locks.size())
            .boxed()
            .flatMap(i -> differences(locks.get(i), wanted.get(i), inputs.get(i)).stream())
            .distinct()
            .toList();
  }

  private List<String> differences(
      BuildLock lock, LockedInterpreter python, RequirementsInput input) {
    Settings settings = request.build().settings();
    List<RequirementLine> built =
        input.lines().stream().filter(line -> !isBinary(line, input)).toList();
    List<String> found =
        new ArrayList<>(
            LockCheck.of(lock, built, _ -> false, input.config(), python).differences());
    Set<Optional<DistributionFile>> published =
        input.lines().stream()
            .filter(line -> isBinary(line, input))
            .map(line -> lock.published(line).filter(wheel -> wheel.mayHave(line.wheelHashes())))
            .collect(Collectors.toSet());
    if (!published.equals(
        lock.published().stream().map(Optional::of).collect(Collectors.toSet()))) {
      found.add("it has other published wheels");
    }
    if (!lock.packages().values().stream()
        .allMatch(entry ->
            entry.holdsWith(input.installer().of(entry.release().name()), settings.asOf()))) {
      found.add("the settings of your installer changed, or the date of build tools");
    }
    if (!settings.toolchain().allows(lock.toolchain())
        || request
            .choice()
            .from()
            .filter(from -> lock.fromSource() != (from == BuildDeps.SOURCE))
            .isPresent()) {
      found.add("it has another --toolchain or --build-deps");
    }
    return found;
  }

  private boolean isBinary(RequirementLine line, RequirementsInput input) {
    return request.build().packages().isBinary(line, input.config());
  }

  /// Earlier versions of asaman did not record their groups and extras.
  private void requireKnownSelection(RequirementsInput input) {
    List<String> unexplained =
        pythons.before().stream()
            .flatMap(lock -> lock.first().releases().stream())
            .filter(input.omissions()::has)
            .map(Release::subject)
            .toList();
    if (!unexplained.isEmpty()) {
      throw AsamanException.badFile(
          request.lockFile(),
          "pins " + Wording.some(unexplained, 3) + " for a group or an extra that it does not name",
          "name it once with --group or --extra, or drop these pins with asaman lock "
              + request.input());
    }
  }

  /// Names all releases without an sdist before anything is downloaded.
  private void requireSdists(List<RequirementsInput> inputs) throws InterruptedException {
    List<LockedPackage> locked =
        pythons.before().stream()
            .flatMap(lock -> lock.all().stream())
            .flatMap(lock -> lock.requested().stream())
            .toList();
    List<RequirementLine> lines =
        inputs.stream()
            .flatMap(input -> input.lines().stream().filter(line -> !isBinary(line, input)))
            .filter(line ->
                locked.stream()
                    .noneMatch(
                        entry -> LockCheck.isAbout(entry, line) && LockCheck.isMeant(entry, line)))
            .toList();
    SdistFinder finder = new SdistFinder(planner.indexes(request.build(), inputs).sdists());
    List<String> names =
        Parallel.fetch(lines, line -> line.project().filter(_ -> finder.hasOnlyWheels(line)))
            .stream()
            .flatMap(Optional::stream)
            .map(ProjectName::value)
            .distinct()
            .sorted()
            .toList();
    if (!names.isEmpty()) {
      throw new AsamanException(
          new Problem.NotFound(
              "source distribution of " + String.join(", ", names),
              "for " + request.input(),
              "to take "
                  + (names.size() == 1 ? "its published wheel" : "their published wheels")
                  + ", run "
                  + request.command()
                  + " --only-binary "
                  + String.join(",", names)));
    }
  }
}
