package org.asaman.rebuild.reproducibility;

import java.time.Clock;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.steps.rebuild.VariedConditionsWheelRebuilder.RebuildResult;
import org.asaman.check.compare.diff.BuildDifferenceCause;
import org.asaman.gate.facts.ArchiveDifference;

/// Finds out why a wheel is not reproducible, by searching for the build conditions, such as the
/// locale, that change the wheel.
final class NondeterminismCauseFinder {
  /// A delay long enough to change ZIP timestamps, which have a resolution of two seconds.
  private static final Duration DELAY_BETWEEN_BASELINE_BUILDS = Duration.ofMillis(2100);

  private final ReproducibilityTestRebuilder variationRunner;
  private final RebuiltWheelPairComparer comparer;
  private final boolean freezeClock;
  final RebuildResult baseline;
  private final Map<String, ArchiveDifference> baselineDifferences;

  /// The files in the wheel, typically binaries, that change even between identical builds. Their
  /// differences are ignored, because they cannot be attributed to a build condition.
  private final Set<String> unstableMembers;

  /// Creates a finder, and immediately rebuilds the wheel under unchanged conditions as a baseline
  /// for later comparisons.
  ///
  /// @param freezeClock true to run rebuilds at a fixed time
  NondeterminismCauseFinder(
      ReproducibilityTestRebuilder variationRunner,
      RebuiltWheelPairComparer comparer,
      RebuildResult originalBuild,
      boolean freezeClock)
      throws InterruptedException {
    this.variationRunner = variationRunner;
    this.comparer = comparer;
    this.freezeClock = freezeClock;
    this.baseline =
        variationRunner.rebuildWith(List.of(), ReproducibilityCheckRound.FIRST, freezeClock, 1);
    if (comparer.areIdentical(originalBuild, baseline)) {
      this.baselineDifferences = Map.of();
    } else {
      // Rebuild once more, to detect differences caused by randomness or file timestamps.
      Thread.sleep(DELAY_BETWEEN_BASELINE_BUILDS);
      this.baselineDifferences =
          comparer.findDifferences(
              baseline,
              variationRunner.rebuildWith(
                  List.of(), ReproducibilityCheckRound.FIRST, freezeClock, 2));
    }
    this.unstableMembers =
        baselineDifferences.values().stream()
            .filter(difference -> !hasPreciseLocation(difference))
            .map(ArchiveDifference::member)
            .filter(member -> !member.isEmpty())
            .collect(Collectors.toSet());
  }

  /// Returns a finding for each difference between two rebuilds under identical conditions.
  List<NondeterminismFinding> findBaselineNondeterminism() {
    // The cause is either randomness or file timestamps. The kernel sets file timestamps from the
    // real time, even when the build's clock is frozen.
    return baselineDifferences.values().stream()
        .map(difference ->
            new NondeterminismFinding(
                isTimestampDifference(difference)
                    ? BuildDifferenceCause.TIME
                    : BuildDifferenceCause.RANDOMNESS,
                Set.of(),
                List.of(difference)))
        .toList();
  }

  private static boolean isTimestampDifference(ArchiveDifference difference) {
    return difference.place().equals("times")
        || Stream.of(difference.left(), difference.right())
            .allMatch(NondeterminismCauseFinder::containsRecentTimestamp);
  }

  /// Returns true if the text contains a date or Unix timestamp within about a day of the current
  /// time.
  private static boolean containsRecentTimestamp(String text) {
    LocalDate today = LocalDate.now(Clock.systemUTC());
    return Stream.of(today.minusDays(1), today, today.plusDays(1))
        .anyMatch(day -> {
          // Match only the first five digits of the ten-digit Unix time, which stay the same for
          // about 28 hours.
          String unixTimePrefix = ("" + day.toEpochDay() * 86_400).substring(0, 5);
          String pattern =
              day + "|" + day.toString().replace("-", "") + "|(?<!\\d)" + unixTimePrefix + "\\d{5}";
          return Pattern.compile(pattern).matcher(text).find();
        });
  }

  /// Returns a finding for each of the given build conditions that changes the wheel, alone or in
  /// combination with others.
  List<NondeterminismFinding> findCauses(Set<BuildConditionVariation> variations)
      throws InterruptedException {
    List<NondeterminismFinding> findings = new ArrayList<>();
    Set<BuildConditionVariation> remainingVariations = new TreeSet<>(variations);
    for (ReproducibilityCheckRound round : ReproducibilityCheckRound.values()) {
      while (!remainingVariations.isEmpty()
          && !rebuildAndCompare(remainingVariations, round).isEmpty()) {
        for (Set<BuildConditionVariation> minimalSet :
            findMinimalVariationSets(remainingVariations, round)) {
          Map<String, ArchiveDifference> differences = rebuildAndCompare(minimalSet, round);
          minimalSet.forEach(variation ->
              findings.add(
                  new NondeterminismFinding(
                      variation.toDifferenceCause(), minimalSet, differences.values())));
          remainingVariations.removeAll(minimalSet);
        }
      }
    }
    return findings;
  }

  private Map<String, ArchiveDifference> rebuildAndCompare(
      Collection<BuildConditionVariation> variations, ReproducibilityCheckRound round)
      throws InterruptedException {
    return findNewDifferences(variationRunner.rebuildWith(variations, round, freezeClock, 0));
  }

  /// Returns the differences caused by a build that embeds its environment variables in the wheel.
  ///
  /// @param findings the causes of non-reproducibility found so far
  Map<String, ArchiveDifference> findEnvironmentLeaks(List<NondeterminismFinding> findings)
      throws InterruptedException {
    // The job count is varied through environment variables. A wheel that seems to depend on the
    // job count may therefore just embed its environment.
    return findings.stream()
            .anyMatch(finding -> finding.variations().contains(BuildConditionVariation.JOBS))
        ? findNewDifferences(variationRunner.rebuildWithDummyVariable(freezeClock))
        : Map.of();
  }

  private Map<String, ArchiveDifference> findNewDifferences(RebuildResult rebuildResult) {
    // Compare with the baseline rebuild, in which nothing was varied. Ignore differences that also
    // occur between two baseline rebuilds, which are reported separately.
    Map<String, ArchiveDifference> differences =
        new LinkedHashMap<>(comparer.findDifferences(baseline, rebuildResult));
    differences.keySet().removeAll(baselineDifferences.keySet());
    differences.values().removeIf(difference -> unstableMembers.contains(difference.member()));
    return differences;
  }

  private static boolean hasPreciseLocation(ArchiveDifference difference) {
    return switch (difference.kind()) {
      case METADATA, WHEEL, JSON, RECORD -> true;
      case TEXT -> difference.place().startsWith("line ");
      case ARCHIVE, MEMBER, ELF, BINARY -> false;
    };
  }

  /// Narrows down `variations` by bisection, and returns one or more minimal subsets that still
  /// change the wheel.
  private List<Set<BuildConditionVariation>> findMinimalVariationSets(
      Collection<BuildConditionVariation> variations, ReproducibilityCheckRound round)
      throws InterruptedException {
    List<BuildConditionVariation> candidates = List.copyOf(variations);
    List<Set<BuildConditionVariation>> minimalSets = new ArrayList<>();
    if (candidates.size() > 1) {
      int middle = candidates.size() / 2;
      for (var half :
          List.of(candidates.subList(0, middle), candidates.subList(middle, candidates.size()))) {
        if (!rebuildAndCompare(half, round).isEmpty()) {
          minimalSets.addAll(findMinimalVariationSets(half, round));
        }
      }
    }
    if (minimalSets.isEmpty()) {
      // Neither half changes the wheel by itself. Remove variations one at a time, and keep only
      // those needed to reproduce the difference.
      Set<BuildConditionVariation> requiredVariations = new TreeSet<>(candidates);
      for (BuildConditionVariation variation : candidates) {
        requiredVariations.remove(variation);
        if (requiredVariations.isEmpty()
            || rebuildAndCompare(requiredVariations, round).isEmpty()) {
          requiredVariations.add(variation);
        }
      }
      minimalSets.add(requiredVariations);
    }
    return minimalSets;
  }
}
