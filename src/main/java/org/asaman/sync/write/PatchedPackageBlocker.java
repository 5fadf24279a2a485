package org.asaman.sync.write;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.formats.applock.PackageInstallFilter;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.UvInstallBlock;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.packagemanager.UvConfigFiles;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SettingsUpdate;

/// Decides which packages get a [UvInstallBlock], so that `uv run` in a fresh clone fails instead
/// of running a package without its patches.
///
/// If a patched package cannot be blocked, another dependency is blocked in its place. That stops a
/// fresh clone too, because uv installs nothing unless it can build every package.
public record PatchedPackageBlocker(
    SyncPlan plan, BuildPlanner planner, ProgressListener listener) {
  /// The packages to block.
  ///
  /// @param standIn the one of `names` that has no patch itself, if any
  private record Choice(Set<ProjectName> names, Optional<ProjectName> standIn) {
    static final Choice NONE = new Choice(Set.of(), Optional.empty());
  }

  /// Returns the changes that uv's settings need, and warns of patches that stay unprotected.
  public List<SyncChange.Blocked> findChanges() {
    return findChanges(/* mayResolve= */ true);
  }

  /// Like [#findChanges()], but assumes that the project's own build needs no blocked package.
  public List<SyncChange.Blocked> findChangesOffline() {
    return findChanges(/* mayResolve= */ false);
  }

  private List<SyncChange.Blocked> findChanges(boolean mayResolve) {
    Path lock = plan.request().input();
    Path pyproject = lock.resolveSibling("pyproject.toml");
    if (plan.request().locked()
        || !PackageManager.UV.isProjectLock(lock)
        || !FileAccessTracker.exists(pyproject)) {
      return List.of();
    }
    UvInstallBlock inPyproject =
        new UvInstallBlock(PackageManagerConfigReader.readToolTable(lock.resolveSibling(""), "uv"));
    Path uvToml = lock.resolveSibling("uv.toml");
    // uv ignores these settings in `[tool.uv]` if there is a `uv.toml`, so they move to that file.
    return PackageManagerConfigReader.readTomlIfExists(uvToml)
        .map(UvInstallBlock::new)
        .map(block ->
            Stream.concat(
                compare(pyproject, inPyproject, Choice.NONE).stream(),
                compare(uvToml, block, choose(block, mayResolve)).stream()))
        .orElseGet(() -> compare(pyproject, inPyproject, choose(inPyproject, mayResolve)).stream())
        .toList();
  }

  private static Optional<SyncChange.Blocked> compare(
      Path file, UvInstallBlock block, Choice choice) {
    return block.blocksExactly(choice.names())
        ? Optional.empty()
        : Optional.of(
            new SyncChange.Blocked(
                file,
                block.edit(SettingsUpdate.edited(file, List.of()), choice.names()),
                new TreeSet<>(choice.names()),
                choice.standIn()));
  }

  /// Chooses the packages to block. With [Choice#NONE], a sync removes all its entries.
  private Choice choose(UvInstallBlock block, boolean mayResolve) {
    NavigableSet<ProjectName> patched = findNames(this::isPatched);
    if (patched.isEmpty() || !plan.request().usesGuard()) {
      return Choice.NONE;
    }
    if (inheritsSettings()) {
      warn(patched, "settings in your project would hide those of a parent directory from uv");
      return Choice.NONE;
    }
    NavigableSet<ProjectName> blockable = findNames(_ -> true);
    blockable.removeAll(findNames(planned -> !canBlock(planned)));
    blockable.removeIf(name -> !block.canBlock(name));
    try {
      if (mayResolve) {
        blockable.removeAll(new UvBuildDependencyFinder(plan, planner).find());
      } else if (!block.packages().isEmpty()) {
        blockable.retainAll(block.packages());
      }
    } catch (AsamanException _) {
      // A sync that installs nothing must work without the index of the project's build backend.
      blockable.retainAll(block.packages());
      if (blockable.isEmpty()) {
        warn(patched, "the build dependencies of your own project could not be resolved");
        return Choice.NONE;
      }
    }
    NavigableSet<ProjectName> names = new TreeSet<>(patched);
    names.retainAll(blockable);
    if (names.equals(patched)) {
      return new Choice(names, Optional.empty());
    }
    Optional<ProjectName> standIn = findStandIn(blockable, names, block.packages());
    if (standIn.isEmpty()) {
      patched.removeAll(names);
      warn(patched, "uv's settings can block neither these packages nor any other dependency");
    }
    standIn.ifPresent(names::add);
    return new Choice(names, standIn.filter(name -> !patched.contains(name)));
  }

  /// Returns a package that a plain `uv run` installs. It prefers one that is blocked anyway, and
  /// then the earlier choice, so that the settings seldom change.
  private Optional<ProjectName> findStandIn(
      Set<ProjectName> blockable, Set<ProjectName> blocked, Set<ProjectName> blockedBefore) {
    return PackageInstallFilter.uvSyncRequirements(
            plan.project().input(), plan.project().targets().getFirst().markers())
        .stream()
        .flatMap(line -> line.project().stream())
        .filter(blockable::contains)
        .min(
            Comparator.comparing((ProjectName name) -> !blocked.contains(name))
                .thenComparing(name -> !blockedBefore.contains(name))
                .thenComparing(Comparator.naturalOrder()));
  }

  /// Returns true if the settings patch the package. In a dry run, the build lock may still lack
  /// it.
  private boolean isPatched(PlannedWheel planned) {
    return !planned.target().takesPublished(planned.line(), plan.request())
        && planned
            .release()
            .or(() -> DependencyToVerify.of(planned.line()).map(DependencyToVerify::release))
            .filter(release -> !planned.target().configOf(release).patches().isEmpty())
            .isPresent();
  }

  private boolean canBlock(PlannedWheel planned) {
    // uv runs its own backend in its own process, and then ignores all build dependencies.
    return !planned.target().takesPublished(planned.line(), plan.request())
        && !UvBuildDependencyFinder.isBuiltByUv(planned)
        && planned.entry().filter(entry -> entry.backend().equals("uv_build")).isEmpty();
  }

  /// Returns true if uv takes the project's settings from a parent directory.
  private boolean inheritsSettings() {
    UvConfigFiles files =
        new UvConfigFiles(
            PackageManagerConfigReader.forInputFile(plan.request().input(), Map.of(), Map.of()));
    return !files.readInheritedSettings().file().equals(files.readProjectSettings().file());
  }

  private NavigableSet<ProjectName> findNames(Predicate<PlannedWheel> filter) {
    NavigableSet<ProjectName> names = new TreeSet<>();
    plan.wheels().stream()
        .filter(filter)
        .forEach(planned -> planned.line().project().ifPresent(names::add));
    return names;
  }

  private void warn(Set<ProjectName> names, String cause) {
    listener.warn(
        Message.of(
                "in a fresh clone, `uv run` would install these without your patches: "
                    + ProblemFormatter.abbreviateList(names, 3))
            .withCause(cause)
            .withHints(Hint.of("in a fresh clone, run `asaman sync` before any uv command")));
  }
}
