package org.asaman.check.result.policy;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFinding.Check;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.Waiver;
import org.asaman.gate.WaiverKey;
import org.asaman.gate.facts.RebuildCheckResult;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;

/// Determines how `--accept` updates `asaman-accepted.toml`, the file of findings that the user has
/// reviewed: which entries to add and which to remove.
public record AcceptedFindingsUpdatePlanner(VerificationPolicy policy, VerificationRunResult run) {
  /// Returns the run's results, plus the failures that `verify --quick` would report on a machine
  /// with an empty cache.
  public VerificationRunResult evaluateAsIfUncached() {
    // A cached rebuild can replace a failed file comparison, so add the replaced comparisons back.
    // The user needs to accept their findings too, or a machine with an empty cache would fail.
    return policy.evaluate(
        run.results().stream()
            .flatMap(wheel ->
                run.coverage().isQuickCheck()
                        && wheel.wheelComparison() instanceof RebuildCheckResult
                        && wheel.builderResults().isEmpty()
                        && !wheel.isAltered()
                    ? includeQuickCheckResult(wheel)
                    : Stream.of(wheel))
            .toList(),
        VerificationScope.NONE);
  }

  /// Returns the stops that `--accept` can offer to the user, without duplicates.
  public static List<WaiverKey> findAcceptable(List<WheelVerificationVerdict> wheels) {
    Set<List<?>> seenKeys = new HashSet<>();
    return wheels.stream()
        .flatMap(WheelVerificationVerdict::decisions)
        .flatMap(decision -> decision.acceptable().stream())
        .filter(key ->
            seenKeys.add(
                List.of(
                    key.subject(),
                    key.release(),
                    key.check().appliesTo(Check.QUICK) ? Check.QUICK : key.check())))
        .toList();
  }

  /// Creates the `asaman-accepted.toml` entries that accept the stops. All stops of a dependency
  /// update share a single entry for the release.
  public static List<AcceptedFinding> acceptAll(
      ProjectName name, List<WaiverKey> stops, String reason) {
    return stops.stream()
        .map(key ->
            key.release().isPresent()
                ? new AcceptedFinding(name, Check.UPDATE, key.release().get(), "", reason)
                : new AcceptedFinding(
                    name, key.check(), key.subject(), key.distributionFilename(), reason))
        .distinct()
        .toList();
  }

  /// Creates `asaman-accepted.toml` entries that accept all files matching `pattern`. An entry
  /// applies to one kind of check, so one is created for each kind that occurs in `stops`.
  public static List<AcceptedFinding> acceptByPattern(
      ProjectName name, PathGlob pattern, List<WaiverKey> stops, String reason) {
    return stops.stream()
        .map(WaiverKey::check)
        .distinct()
        .map(check ->
            new AcceptedFinding(name, check, new AcceptedFinding.Paths(pattern), "", reason))
        .toList();
  }

  /// Returns the entries of `asaman-accepted.toml` that can be removed because the accepted
  /// difference no longer occurs.
  ///
  /// @param mayBeRequiredElsewhere selects the packages whose entries must be kept, because another
  ///   lock or requirements file may need them
  public Set<AcceptedFinding> findObsoleteAcceptedFindings(
      Predicate<ProjectName> mayBeRequiredElsewhere) {
    Map<String, List<WheelVerificationResult>> wheelsByPackage =
        run.results().stream()
            .collect(Collectors.groupingBy(wheel -> wheel.artifact().normalizedName()));
    // Keep the entries of packages with a skipped wheel, which could still have the finding.
    Set<String> skippedPackages =
        run.coverage().skippedItems().stream()
            .map(VerificationScope.SkippedItem::normalizedName)
            .collect(Collectors.toSet());
    Set<AcceptedFinding> usedFindings =
        run.results().stream()
            .flatMap(this::findAcceptedFindingsStillPresent)
            .collect(Collectors.toSet());
    return policy.config().acceptedFindings().stream()
        .filter(acceptedFinding ->
            !usedFindings.contains(acceptedFinding)
                && !skippedPackages.contains(acceptedFinding.name().value())
                && !mayBeRequiredElsewhere.test(acceptedFinding.name()))
        .filter(acceptedFinding ->
            wheelsByPackage.getOrDefault(acceptedFinding.name().value(), List.of()).stream()
                .allMatch(wheel -> hasRelevantCheckRun(acceptedFinding, wheel)))
        .collect(Collectors.toSet());
  }

  /// Returns the findings that the user accepted earlier and that still occur in this wheel.
  private Stream<AcceptedFinding> findAcceptedFindingsStillPresent(WheelVerificationResult result) {
    // Use the strictest settings, with and without a rebuild, to keep every entry that some run may
    // need.
    VerificationConfig strictest =
        policy
            .config()
            .withFlagIf(BooleanVerificationSetting.STRICT, true)
            .withFlagIf(BooleanVerificationSetting.REPOSITORY, true);
    return Stream.of(WheelMatchLevel.MATCH, WheelMatchLevel.COMPILED)
        .flatMap(level ->
            includeQuickCheckResult(result).map(new VerificationPolicy(level, strictest)::evaluate))
        .flatMap(WheelVerificationVerdict::verdicts)
        .flatMap(verdict -> verdict.waiver().flatMap(Waiver::accepted).stream());
  }

  private static Stream<WheelVerificationResult> includeQuickCheckResult(
      WheelVerificationResult wheel) {
    return Stream.concat(
        Stream.of(wheel), wheel.quickCheck().map(wheel::withWheelComparison).stream());
  }

  private boolean hasRelevantCheckRun(
      AcceptedFinding acceptedFinding, WheelVerificationResult wheel) {
    return !wheel.isAltered()
        && switch (acceptedFinding.check()) {
          case QUICK ->
              wheel.quickCheck().isPresent()
                  || (acceptedFinding.subject() instanceof AcceptedFinding.Cause
                      && Stream.of(
                              VerificationResultCause.NO_SDIST,
                              VerificationResultCause.DIRECT_REFERENCE)
                          .anyMatch(wheel::hasCause));
          case REBUILD ->
              !run.coverage().isQuickCheck()
                  && wheel.matchLevel() != WheelMatchLevel.UNKNOWN
                  && wheel
                      .builderResults()
                      .map(TrustedBuilderResults::includesLocalRebuild)
                      .orElse(true);
          // Only a `--quick` run can show that the entry is obsolete. A full run builds the commit,
          // which may resolve findings that `--quick` still reports.
          case REPOSITORY ->
              run.coverage().isQuickCheck()
                  && wheel
                      .repositoryCheck()
                      .filter(repositoryResult -> repositoryResult.problems().isEmpty())
                      .isPresent();
          case UPDATE ->
              acceptedFinding.subject() instanceof AcceptedFinding.LockedRelease(Version version, _)
                  ? wheel
                      .artifact()
                      .release()
                      .filter(release -> !release.withoutLocal().version().equals(version))
                      .isPresent()
                  : !WheelName.tryParse(acceptedFinding.seenIn())
                      .map(WheelName::release)
                      .equals(wheel.artifact().release());
        };
  }
}
