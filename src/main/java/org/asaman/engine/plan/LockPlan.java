package org.asaman.engine.plan;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.environment.ToolWheel;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockCheck;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.LockMaker;
import org.asaman.engine.lockfile.LockedInterpreter;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.lockfile.LockedRequirement;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.request.BuildDeps;
import org.asaman.engine.request.LockChoice;
import org.asaman.formats.config.Config;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// What `asaman lock` has to find out, and what it keeps of the old lock.
///
/// @param unlocked the packages that the old lock does not cover, or the project with its old lock
/// @param fromSource whether build tools are to be built from source
/// @param requested the entries of the old lock that hold for the other lines
/// @param kept all entries of the old lock that still hold
/// @param old the files of their build tools
public record LockPlan(
    BuildPlan unlocked,
    PinFile file,
    boolean fromSource,
    Config config,
    List<LockedPackage> requested,
    SortedMap<Release, LockedPackage> kept,
    SortedMap<Release, LockedRequirement> old) {
  static LockPlan ofProject(
      BuildPlan plan,
      Path folder,
      InstallerConfig installer,
      InputFiles.Lock before,
      LockChoice choice) {
    refuseIf(
        choice.from().equals(Optional.of(BuildDeps.SOURCE)),
        "--build-deps=source is for requirements files",
        "leave it out for a project");
    Optional<BuildLock> old =
        choice.isUpgrade()
            ? Optional.empty()
            : before
                .toRenew()
                .get()
                .map(lock -> lock.nearest(plan.python().minorVersion()))
                .filter(lock -> !lock.packages().isEmpty());
    ProjectPlan project = new ProjectPlan(folder, installer, old, Optional.empty(), false);
    return new LockPlan(
        plan.withPackages(List.of(), List.of(), List.of(project)),
        before.file(),
        false,
        Config.NONE,
        List.of(),
        new TreeMap<>(),
        new TreeMap<>());
  }

  /// Unless the user says otherwise, a lock with tools from source stays one, also after an
  /// upgrade.
  static LockPlan ofRequirements(BuildPlan plan, InputFiles.Lock beside, LockChoice choice) {
    RequirementsInput input = plan.inputs().getFirst();
    Interpreter interpreter = plan.python();
    Optional<BuildLock> there =
        (choice.upgradeAll() ? beside.readable() : beside.toRenew().get())
            .map(lock -> lock.nearest(interpreter.minorVersion()));
    boolean fromSource =
        choice
            .from()
            .map(BuildDeps.SOURCE::equals)
            .or(() -> there.map(BuildLock::fromSource))
            .orElseGet(() -> LockFile.saysFromSource(input.path()));
    Optional<BuildLock> old = there.filter(_ -> !choice.upgradeAll());
    Config config = input.config().with(choice.seeds(), choice.binaries());
    Map<RequirementLine, LockedPackage> found = Map.of();
    SortedMap<Release, LockedPackage> kept = new TreeMap<>();
    if (old.isPresent()) {
      BuildLock lock = old.get();
      config =
          config.with(
              lock.binaries(ToolWheel.Origin.SEED), lock.binaries(ToolWheel.Origin.ALLOWED));
      LockCheck check =
          LockCheck.of(
              lock, input.lines(), _ -> false, input.config(), LockedInterpreter.of(interpreter));
      if (lock.holdsWith(plan.system().toolchain())) {
        kept.putAll(LockMaker.kept(lock, check, interpreter, choice.upgrades()));
      }

      InstallerConfig installer = input.installer();
      kept.values()
          .removeIf(locked ->
              !locked.holdsWith(
                      installer.of(locked.release().name()), plan.request().settings().asOf())
                  || locked.buildRequirements().stream()
                      .map(Release::name)
                      .anyMatch(installer.elsewhere().keySet()::contains));
      found = check.found();
    }
    List<PackagePlan> lines = new ArrayList<>();
    List<LockedPackage> requested = new ArrayList<>();
    List<PublishedPlan> published = new ArrayList<>();
    for (RequirementLine line : input.lines()) {
      Optional<LockedPackage> before =
          Optional.ofNullable(found.get(line)).map(locked -> kept.get(locked.release()));
      if (plan.request().packages().isBinary(line, config)) {
        published.add(
            new PublishedPlan(
                line,
                old.filter(lock ->
                        lock.isFor(interpreter)
                            && lock.holdsWith(plan.system().toolchain())
                            && !choice.upgrades().contains(line.project().orElseThrow()))
                    .flatMap(lock -> lock.published(line))
                    .filter(wheel -> wheel.mayHave(line.wheelHashes())),
                Optional.of(beside.file())));
      } else if (before.isPresent()) {
        requested.add(before.get());
      } else {
        lines.add(
            new PackagePlan(
                new SdistRequest.Line(line, config, Optional.empty()),
                new Pins.None(),
                input.installer()));
      }
    }
    return new LockPlan(
        plan.withPackages(lines, published, List.of()),
        beside.file(),
        fromSource,
        config,
        requested,
        kept,
        old.filter(lock -> lock.rules().isFirst() || lock.isFor(interpreter))
            .map(BuildLock::requirements)
            .orElseGet(TreeMap::new));
  }
}
