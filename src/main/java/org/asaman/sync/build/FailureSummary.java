package org.asaman.sync.build;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.FailedBuildDirectory;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.SdistFinder;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.sync.plan.SyncPlan;

/// The error of a failed sync: each failure once, and one suggested command for all.
///
/// @param failedOn the first target for which each package failed
record FailureSummary(
    SyncPlan plan,
    List<String> commandLine,
    PublishedWheelFinder publishedWheels,
    DiskCacheStore store,
    Map<ProjectName, PythonBuildTarget> failedOn) {
  private static final int MAX_NAMED_PACKAGES = 4;
  private static final String FIX = "--fix";
  static final Hint OTHER_VERSION_HINT =
      Hint.of("lock another version of the package, or use another Python version");

  /// Returns one error that describes all failed packages, or empty if none has failed.
  static Optional<AsamanException> of(
      BuildResults results,
      List<String> command,
      PublishedWheelFinder wheels,
      DiskCacheStore store) {
    FailureSummary summary =
        new FailureSummary(results.plan(), command, wheels, store, results.failedOn());
    return Optional.of(results.failures()).filter(all -> !all.isEmpty()).map(summary::of);
  }

  AsamanException of(List<PackageBuildOutcome.Failed> all) {
    List<PackageBuildOutcome.Failed> failures =
        all.stream().sorted(Comparator.comparing(PackageBuildOutcome.Failed::subject)).toList();
    // Packages can share one problem, such as a build dependency that fails.
    Map<Problem, List<PackageBuildOutcome.Failed>> failuresByProblem =
        failures.stream()
            .collect(
                Collectors.groupingBy(
                    PackageBuildOutcome.Failed::problem, LinkedHashMap::new, Collectors.toList()));
    List<Message> errors = new ArrayList<>();
    failuresByProblem.forEach((problem, affected) ->
        ProblemFormatter.messages(problem)
            .forEach(error -> errors.add(adaptHints(error, affected))));
    List<String> subjects =
        failures.stream().map(PackageBuildOutcome.Failed::subject).distinct().toList();
    if (subjects.size() > 1) {
      errors.add(
          Message.of(
              subjects.size()
                  + " packages failed: "
                  + ProblemFormatter.abbreviateList(subjects, MAX_NAMED_PACKAGES)));
    }
    errors.add(errors.removeLast().withHints(nextSteps(failures)));
    return new AsamanException(
        new Problem.PackagesFailed(List.copyOf(failuresByProblem.keySet()), errors));
  }

  /// Adjusts the hints of one package's error. Removes the hints that the single command from
  /// [#nextSteps] makes redundant. Also removes the `--only-binary` hint if the package has no
  /// compatible published wheel.
  private Message adaptHints(Message error, List<PackageBuildOutcome.Failed> affected) {
    List<Hint> hints = new ArrayList<>(error.hints());
    Set<String> details = new TreeSet<>();
    OtherPythonHintAdapter pythons =
        new OtherPythonHintAdapter(
            plan.request().kind().pythons(),
            plan.project().input().requiresPython().orElse(VersionSpecifierSet.ANY),
            new SyncCommandLine(commandLine));
    for (PackageBuildOutcome.Failed failure : affected) {
      hints.replaceAll(hint -> pythons.adapt(hint, failedTarget(failure).python()));
      if (isFixable(failure)) {
        hints.removeIf(Hint.Snippet.class::isInstance);
      }
      onlyBinaryEntry(failure)
          .ifPresent(entry -> {
            boolean lacksWheel = publishedWheels.lacksWheel(entry) && !isAvailable(entry);
            if (lacksWheel || isAvailable(entry)) {
              hints.remove(SdistFinder.onlyBinaryHint(entry.name().value()));
              hints.remove(SdistFinder.onlyBinaryHint(entry.toString()));
            }
            if (lacksWheel) {
              details.add(failure.subject() + " has no compatible published wheel to use instead");
            }
          });
    }
    if (hints.stream().allMatch(FailedBuildDirectory.KEEP_HINT::equals) && !details.isEmpty()) {
      hints.add(OTHER_VERSION_HINT);
    }
    RepositoryHintFinder repositories = new RepositoryHintFinder(plan, publishedWheels, store);
    affected.forEach(failure ->
        failure
            .project()
            .flatMap(name -> repositories.forFailure(name, failure.problem()))
            .ifPresent(hints::add));
    if (hints.contains(PublishedWheelFinder.MARKER_HINT)) {
      hints.remove(OTHER_VERSION_HINT);
    }
    return error.withoutHints().withHints(hints).withDetails(List.copyOf(details));
  }

  /// Returns a hint with one `asaman sync` command that avoids as many failures as possible. Hints
  /// for any steps that the user must take first come before it.
  private List<Hint> nextSteps(List<PackageBuildOutcome.Failed> failures) {
    boolean hasFix = failures.stream().anyMatch(this::isFixable);
    List<OnlyBinaryOptionValue> onlyBinary =
        failures.stream()
            .flatMap(failure -> onlyBinaryEntry(failure).stream())
            .filter(this::isAvailable)
            .distinct()
            .sorted()
            .toList();
    if (!hasFix && onlyBinary.isEmpty()) {
      boolean hasServerFailure =
          failures.stream()
              .map(failure -> failure.problem().rootCause())
              .anyMatch(cause ->
                  cause instanceof Problem.IndexFailed || cause instanceof Problem.RemoteFailed);
      return hasServerFailure ? List.of(Hint.command("to try again, run", commandLine)) : List.of();
    }
    List<String> purposes = new ArrayList<>();
    if (hasFix) {
      purposes.add("let asaman fix the build settings");
    }
    if (!onlyBinary.isEmpty()) {
      purposes.add(
          "use the published wheel"
              + (onlyBinary.size() == 1 ? "" : "s")
              + (hasFix ? "" : " instead"));
    }
    SyncCommandLine command =
        new SyncCommandLine(commandLine)
            .unlocked()
            .without(FIX)
            .with(hasFix ? List.of(FIX) : List.of())
            .withOnlyBinary(onlyBinary);
    List<Hint> steps = new ArrayList<>();
    onlyBinary.forEach(entry -> steps.addAll(publishedWheels.lockWheelHints(entry)));
    steps.add(Hint.command("to " + String.join(" and ", purposes) + ", run", command.arguments()));
    return steps;
  }

  /// Whether the index has a compatible wheel, even if the application's lock does not list it.
  private boolean isAvailable(OnlyBinaryOptionValue entry) {
    return publishedWheels.fits(entry) || !publishedWheels.lockWheelHints(entry).isEmpty();
  }

  private boolean isFixable(PackageBuildOutcome.Failed failure) {
    return !plan.request().fixesBuilds() && FailedBuildFixer.adviceFor(failure).isPresent();
  }

  /// Returns the `only-binary` entry that avoids the failed build, unless `--fix` may repair it.
  private Optional<OnlyBinaryOptionValue> onlyBinaryEntry(PackageBuildOutcome.Failed failure) {
    return failure
        .project()
        .filter(_ -> !isFixable(failure) && isBuildProblem(failure.problem()))
        // Do not suggest the published wheel of a patched package, as it would lack the patches.
        .filter(name ->
            plan.request().layout().settings().packageEntries().stream()
                .noneMatch(
                    entry -> entry.name().equals(name) && !entry.settings().patches().isEmpty()))
        .map(name -> publishedWheels.toAvoid(name, failedTarget(failure)))
        .filter(publishedWheels::isBuilt);
  }

  private PythonBuildTarget failedTarget(PackageBuildOutcome.Failed failure) {
    return failure
        .project()
        .map(failedOn::get)
        .orElseGet(() -> plan.request().kind().targets().getFirst());
  }

  /// Whether `--only-binary` is a safe suggestion for this error. It never is after a hash
  /// mismatch.
  private static boolean isBuildProblem(Problem problem) {
    return switch (problem.rootCause()) {
      case Problem.BuildFailed _, Problem.BadArchive _, Problem.BadWheel _ -> true;
      // Of missing files, only a missing sdist counts: its error points to a line in the user's
      // lock.
      case Problem.NotFound _ -> problem instanceof Problem.AtLine;
      // This matches a file that only the build needs, such as a Rust crate that cannot be fetched.
      case Problem.BadFile _ -> problem instanceof Problem.BuildDependencyFailed;
      case Problem.UnresolvedBuildRequirements tools -> !tools.indexUnreachable();
      default -> false;
    };
  }
}
