package org.asaman.engine.service;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.build.BuildDeps;
import org.asaman.engine.build.LockRun;
import org.asaman.engine.build.PublishedWheels;
import org.asaman.engine.environment.AsOf;
import org.asaman.engine.environment.ToolWheel;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockCheck;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.LockMaker;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.engine.toolchain.ToolchainChoice;
import org.asaman.formats.config.Config;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// What the user says about a new lock; the rest is as in the lock that is there.
///
/// @param seeds break cycles of a chain from source
/// @param binaries are taken as wheels in a chain from source
/// @param upgrades what is locked anew, with all that needs it
public record LockChoice(
    Optional<BuildDeps> from,
    Set<ProjectName> seeds,
    Set<ProjectName> binaries,
    boolean anew,
    Set<ProjectName> upgrades) {

  /// What `asaman lock` does without options.
  static final LockChoice USUAL =
      new LockChoice(Optional.empty(), Set.of(), Set.of(), false, Set.of());

  boolean isUpgrade() {
    return anew || !upgrades.isEmpty();
  }

  /// What is to be locked, and what of the old lock still holds. Where nothing is said, a lock from
  /// source stays one, also if it is made anew.
  ///
  /// @param asOf a moment that was asked for: what was resolved as of another is locked anew
  /// @param hermetic what all builds get, if the new lock is hermetic
  LockRun.Order order(
      RequirementsInput input,
      PackageChoice packages,
      Interpreter interpreter,
      Optional<AsOf> asOf,
      Optional<PinnedToolchain> hermetic) {
    Path file = LockFile.of(input.path());
    PinFile pinFile = new PinFile(file, PinFile.Kind.REQUIREMENTS_LOCK);
    Optional<BuildLock> there =
        anew ? readable(() -> LockFile.read(input.path())) : LockFile.read(input.path());
    boolean fromSource =
        from.map(BuildDeps.SOURCE::equals)
            .or(() -> there.map(BuildLock::fromSource))
            .orElseGet(() -> LockFile.saysFromSource(input.path()));
    Optional<BuildLock> old = there.filter(_ -> !anew);
    Config config = input.config().with(seeds, binaries);
    Map<RequirementLine, LockedPackage> found = Map.of();
    SortedMap<Release, LockedPackage> kept = new TreeMap<>();
    if (old.isPresent()) {
      BuildLock lock = old.get();
      config =
          config.with(
              lock.binaries(ToolWheel.Origin.SEED), lock.binaries(ToolWheel.Origin.ALLOWED));
      LockCheck check =
          LockCheck.of(pinFile, lock, input.lines(), _ -> false, input.config(), interpreter);
      if (lock.hermetic().equals(hermetic)) {
        kept.putAll(LockMaker.kept(lock, check, interpreter, upgrades));
      }
      asOf.ifPresent(moment ->
          kept.values()
              .removeIf(
                  locked -> locked.asOf().filter(other -> !other.equals(moment)).isPresent()));
      InstallerConfig installer = input.installer();
      kept.values()
          .removeIf(locked ->
              !locked.installer().equals(installer.of(locked.release().name()))
                  || locked.buildRequirements().stream()
                      .map(Release::name)
                      .anyMatch(installer.elsewhere().keySet()::contains));
      found = check.found();
    }
    List<SdistRequest> lines = new ArrayList<>();
    List<LockedPackage> requested = new ArrayList<>();
    List<PublishedWheels.Request> published = new ArrayList<>();
    for (RequirementLine line : input.lines()) {
      Optional<LockedPackage> before =
          Optional.ofNullable(found.get(line)).map(locked -> kept.get(locked.release()));
      if (packages.isBinary(line, config)) {
        published.add(
            new PublishedWheels.Request(
                line,
                old.filter(lock ->
                        lock.isFor(interpreter)
                            && lock.hermetic().equals(hermetic)
                            && !upgrades.contains(line.project().orElseThrow()))
                    .flatMap(lock -> lock.published(line))
                    .filter(wheel -> wheel.mayHave(line.wheelHashes())),
                Optional.of(pinFile)));
      } else if (before.isPresent()) {
        requested.add(before.get());
      } else {
        lines.add(new SdistRequest.Line(line, config, Optional.empty()));
      }
    }
    return new LockRun.Order(
        file.toAbsolutePath().resolveSibling(""),
        fromSource,
        lines,
        requested,
        config,
        input.installer(),
        published,
        kept,
        old.map(BuildLock::requirements).orElseGet(TreeMap::new));
  }

  /// Keeps the toolchain of the old lock, unless another is asked for. A full upgrade keeps only
  /// its spec.
  ToolchainChoice toolchain(Supplier<Optional<BuildLock>> there, ToolchainChoice asked) {
    return readable(there)
        .flatMap(BuildLock::toolchain)
        .filter(old -> asked.allows(Optional.of(old)))
        .map(old -> anew ? asked.with(old.spec()) : asked.with(old))
        .orElse(asked);
  }

  /// The toolchain of the old lock, unless an upgrade names one of its packages. A name that is
  /// also a project of the lock, such as tzdata, means that project.
  Optional<PinnedToolchain> keptToolchain(Supplier<Optional<BuildLock>> there) {
    return readable(there)
        .filter(_ -> !anew)
        .flatMap(lock -> {
          Set<ProjectName> libraries = new HashSet<>(upgrades);
          Stream.concat(lock.packages().keySet().stream(), lock.requirements().keySet().stream())
              .map(Release::name)
              .forEach(libraries::remove);
          return lock.toolchain()
              .filter(old -> old.packages().stream().noneMatch(one -> one.isAmong(libraries)));
        });
  }

  /// A lock that is replaced need not be sound.
  private static Optional<BuildLock> readable(Supplier<Optional<BuildLock>> lock) {
    try {
      return lock.get();
    } catch (AsamanException _) {
      return Optional.empty();
    }
  }

  /// The lock of a project, unless it is to be renewed.
  Optional<BuildLock> kept(Path project) {
    refuseIf(
        from.equals(Optional.of(BuildDeps.SOURCE)),
        "--build-deps=source is for requirements files",
        "leave it out for a project");
    return isUpgrade() ? Optional.empty() : LockFile.readProject(project);
  }
}
