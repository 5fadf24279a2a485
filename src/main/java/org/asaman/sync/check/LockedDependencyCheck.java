package org.asaman.sync.check;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.asaman.build.steps.check.WheelCheck;
import org.asaman.build.steps.loadtest.PackagingTools;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.sync.build.PlannedWheelChecker;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Checks that the application's lock satisfies the requirements of each built wheel. The lock was
/// resolved from the published metadata, but a wheel built from source can declare different
/// requirements.
///
/// An unmet requirement fails the sync if the release is new to the project. It is only a warning
/// if an earlier sync accepted the release, or if the user may have overridden the requirement on
/// purpose.
final class LockedDependencyCheck implements WheelCheck<PlannedWheel> {
  private static final Hint LOCK_HINT =
      Hint.of("if your application can use what the wheel requires, add that and lock again");

  private final SyncPlan plan;
  private final Supplier<Map<Path, List<String>>> declared;
  private final Map<Digest, List<Requirement>> publishedRequirements = new HashMap<>();
  private final Map<PythonBuildTarget, TargetPackages> packagesByTarget = new HashMap<>();
  private final Set<String> warnings = new TreeSet<>();

  private enum Severity {
    NONE,
    WARNING,
    ERROR
  }

  /// Whether the application's lock satisfies the published wheel's requirement on a dependency.
  private enum PublishedRequirement {
    MET,
    UNMET,
    /// The release has no published wheel, or this run has not read its metadata.
    UNKNOWN
  }

  LockedDependencyCheck(PlannedWheelChecker checker) {
    this.plan = checker.plan();
    this.declared =
        new Lazy<>(() ->
            PerWheelCache.read(
                plan,
                checker.engine().resources(),
                "requirements",
                LockedDependencyCheck::readRequirements));
    for (PackageBuildOutcome.Wheel wheel :
        PackageBuildOutcome.builtWheels(checker.results().outcomes())) {
      wheel
          .checks()
          .publishedMetadata()
          .ifPresent(metadata ->
              publishedRequirements.put(
                  wheel.digest(),
                  metadata.requirements().stream()
                      .flatMap(text -> Requirement.tryParse(text).stream())
                      .toList()));
    }
  }

  /// Omits a value with a NUL, which is no valid requirement.
  private static Optional<List<String>> readRequirements(Path wheel) {
    return Optional.of(
        WheelMetadataReader.readHeaders(wheel).values("Requires-Dist").stream()
            .filter(value -> !value.contains("\0"))
            .toList());
  }

  @Override
  public Optional<Problem> check(PlannedWheel planned) {
    // Skip the check if any build has failed, because that package's version may then be unknown.
    if (planned.entry().isEmpty() || !plan.hasAllWheels()) {
      return Optional.empty();
    }
    List<String> errors = new ArrayList<>();
    TargetPackages packages = packagesOf(planned);
    ProjectName name = planned.lockedRelease().name();
    for (Requirement requirement : packages.findUnmet(name, packages.requirementsOf(name))) {
      switch (judge(planned, requirement)) {
        case ERROR -> errors.add(describe(planned, requirement));
        case WARNING -> warnings.add(describe(planned, requirement));
        case NONE -> {}
      }
    }
    return errors.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Problem.BuildFailed(
                planned.lockedRelease().displayName(),
                Message.of("the lock does not meet the requirements of its built wheel", LOCK_HINT)
                    .withAbbreviatedDetails(errors)));
  }

  private Severity judge(PlannedWheel planned, Requirement unmet) {
    DependencyFileReader.ParsedFile input = plan.project().input();
    TargetPackages packages = packagesOf(planned);
    boolean isNew = !plan.project().listed().has(planned.lockedRelease());
    PublishedRequirement published = comparePublished(planned, unmet.name());
    if (published == PublishedRequirement.MET) {
      return isNew && !input.mayOverride(unmet.name()) ? Severity.ERROR : Severity.WARNING;
    }
    boolean isExcused =
        input.mayOverride(unmet.name())
            || (packages.versionOf(unmet.name()).isEmpty()
                ? published == PublishedRequirement.UNMET || mayBeLeftOut(planned, unmet)
                : input.hasConflicts() && !packages.isUnconditional(unmet));
    if (isExcused) {
      return Severity.NONE;
    }
    // If the lock violates the published wheel's requirement too, the user has overridden it on
    // purpose, so only warn.
    return isNew && published == PublishedRequirement.UNKNOWN && input.showsOverrides()
        ? Severity.ERROR
        : Severity.WARNING;
  }

  private PublishedRequirement comparePublished(PlannedWheel planned, ProjectName dependency) {
    List<Requirement> requirements = publishedRequirements.get(planned.chosenWheel().digest());
    if (requirements == null) {
      return PublishedRequirement.UNKNOWN;
    }
    return packagesOf(planned).findUnmet(planned.lockedRelease().name(), requirements).stream()
            .anyMatch(unmet -> unmet.name().equals(dependency))
        ? PublishedRequirement.UNMET
        : PublishedRequirement.MET;
  }

  /// Returns true if the lock may omit a required package for a reason unrelated to the built
  /// wheel. The user may have deselected its group, and several tools never lock pip and
  /// setuptools. For a requirements file, `WriteStep` already warns about omitted dependencies.
  private boolean mayBeLeftOut(PlannedWheel planned, Requirement requirement) {
    DependencyFileReader.ParsedFile input = plan.project().input();
    return PackagingTools.contains(requirement.name())
        || input.allEntries().stream()
            .anyMatch(line -> line.project().equals(Optional.of(requirement.name())))
        || (input.lock().isEmpty()
            && packagesOf(planned).isUnconditional(requirement)
            && !(planned.usesBuildPython() && planned.chosenWheel().isNewlyBuilt()));
  }

  private TargetPackages packagesOf(PlannedWheel planned) {
    return packagesByTarget.computeIfAbsent(
        planned.target().key(), _ -> new TargetPackages(plan, planned.target(), declared.get()));
  }

  private String describe(PlannedWheel planned, Requirement requirement) {
    return "%s requires %s%s, but %s %s%s"
        .formatted(
            planned.lockedRelease().displayName(),
            requirement.name(),
            requirement.specifier(),
            plan.request().input(),
            packagesOf(planned)
                .versionOf(requirement.name())
                .map(version -> "has " + version)
                .orElse("lacks it"),
            planned.usesBuildPython() ? "; a newer `build-python` may change that" : "");
  }

  @Override
  public void finish(ProgressListener listener) {
    if (!warnings.isEmpty()) {
      listener.warn(
          Message.of("the lock does not meet the requirements of a built wheel", LOCK_HINT)
              .withAbbreviatedDetails(List.copyOf(warnings)));
    }
  }
}
