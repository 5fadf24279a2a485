package org.asaman.engine.build.wheel;

import java.nio.file.Path;
import java.util.Optional;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.toolchain.hermetic.MesonWrapFetcher;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.index.PinnedFileCheck;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.lock.file.LockedSettingsCheck;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.plan.ProjectPlan;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.LockOrderSorter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;

/// Fetches the source of a package, and gives it its settings and its own compilers and libraries.
///
/// @param listedSdists confirms the sdists of packages, and `listedTools` those of build tools
/// @param cachePolicy whether earlier answers of conda-forge are ignored
public record SourcePreparer(
    SourceFetcher sources,
    GitDependencyArchiver commits,
    TargetSystem system,
    PinnedFileCheck listedSdists,
    PinnedFileCheck listedTools,
    ExcludeNewerCheck excludeNewer,
    CachePolicy cachePolicy,
    ProgressListener listener) {
  public SourcePackage fetch(PackagePlan plan) throws InterruptedException {
    return withPins(plan, readFitting(plan));
  }

  /// The first half of [#fetch], which does not wait for conda-forge.
  public SourcePackage readFitting(PackagePlan plan) throws InterruptedException {
    // A verifier may have another Python than the builder, unless the lock pins it.
    boolean verifies =
        plan.pins() instanceof PinSource.Recorded
            || plan.locked()
                .filter(pins -> pins.pinFile().strict() && !pins.pinsPython())
                .isPresent();
    return verifies ? read(plan) : fitting(read(plan));
  }

  /// The source without its compilers and libraries.
  public SourcePackage read(PackagePlan plan) throws InterruptedException {

    SourcePackage source =
        plan.wanted() instanceof SdistRequest.Line line
                && line.line().target() instanceof RequirementTarget.Git git
            ? commits.source(line, git, plan, cachePolicy)
            : sources.get(plan.wanted());
    InstallerSettings settings = plan.settings(source.name());
    if (plan.wanted() instanceof SdistRequest.ForBuild) {
      requireAllowed(source, settings);
    }
    return source.with(settings);
  }

  /// Build constraints limit the sdist of a build tool as they limit its wheels.
  private void requireAllowed(SourcePackage tool, InstallerSettings settings) {
    Path sdist = sources.store().path(tool.sdist().digest());
    for (InstallerSettings.Constraint limit : settings.constraints(system.toolPython().markers())) {
      if (!limit.hashes().isEmpty()
          && !limit.allows(tool.release(), hashes -> FileHasher.hasAny(sdist, hashes))) {
        throw new AsamanException(
            new Problem.HashMismatch(
                tool.sdist().fileName() + " and your build constraint " + limit.requirement(),
                limit.hashes().stream().map(Hash::toString).toList(),
                "sha256:" + tool.sdist().digest().hash()));
      }
    }
  }

  public SourcePackage withPins(PackagePlan plan, SourcePackage source) {
    return switch (plan.pins()) {
      case PinSource.None _ -> withNewPins(source);
      case PinSource.Project project -> pinned(project.plan().pinFile(), source, project.own());
      case PinSource.Recorded record ->
          checked(record.file(), listed(record.file(), plan.wanted(), source), record.own());
      case PinSource.Locked pins -> {
        PinFile file = pins.pinFile();
        pins.requirePython(system.python());
        excludeNewer.checkCondaPackages(source, pins, plan.installer());
        yield locked(
            file,
            pins.entry(),
            plan.installer().forPackage(source.name()),
            listed(file, plan.wanted(), source));
      }
    };
  }

  /// The same for the files of a project folder.
  public SourcePackage withPins(ProjectPlan plan, SourcePackage folder) {
    SourcePackage source = folder.with(plan.settings());
    return plan.lock()
        .map(lock -> locked(plan.pinFile(), lock.project(), plan.currentSettings(), source))
        .orElseGet(() -> withNewPins(source));
  }

  private SourcePackage locked(
      PinFile file, LockedPackage entry, InstallerSettings now, SourcePackage source) {
    new LockedSettingsCheck(sources.store(), file).require(entry, now);
    SourcePackage pinned = checked(file, source, entry.pins());
    return pinned.with(new LockOrderSorter(entry.settings()).applyTo(pinned.config()));
  }

  private SourcePackage checked(PinFile file, SourcePackage source, PackagePins pins) {
    SourcePackage pinned = pinned(file, source, pins);
    system.checkPins(file, pinned, listener);
    return pinned;
  }

  private SourcePackage pinned(PinFile file, SourcePackage source, PackagePins pins) {
    SourcePackage pinned =
        system.withPins(source, Optional.of(pins), sources.index(), cachePolicy, listener);
    return new MesonWrapFetcher(sources, pinned, MesonWrapFetcher.AllowedHosts.ANY).fetchPinned(file, pins.wraps());
  }

  private SourcePackage withNewPins(SourcePackage source) {
    SourcePackage pinned =
        system.withPins(source, Optional.empty(), sources.index(), cachePolicy, listener);
    return system.rules().pinsMesonWraps()
        ? new MesonWrapFetcher(sources, pinned, MesonWrapFetcher.AllowedHosts.ANY).fetchAndPin(listener)
        : pinned;
  }

  /// Checks a pinned sdist with the index, unless the user's own line identifies it.
  private SourcePackage listed(PinFile from, SdistRequest wanted, SourcePackage source) {
    switch (wanted) {
      case SdistRequest.Line one ->
          one.known()
              .filter(_ -> !one.line().pinsSdist())
              .ifPresent(file -> listedSdists.require(source.pinnedAs(from, file)));
      case SdistRequest.ForBuild tool ->
          tool.known().ifPresent(file -> listedTools.require(source.pinnedAs(from, file)));
      case SdistRequest.File _ -> {}
    }
    return source;
  }

  /// Refuses a source that says it is for other interpreters, as pip does.
  public SourcePackage fitting(SourcePackage source) {
    String python = system.python().version();
    source
        .requiresPython()
        .filter(text -> !SdistFinder.allows(text, Version.parse(python)))
        .ifPresent(text -> {
          throw system
              .python()
              .refusal(
                  "is Python " + python + ", but " + source.subject() + " requires " + text,
                  "pass another one with --python");
        });
    return source;
  }
}
