package org.asaman.proof.stress;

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
import org.asaman.engine.build.rebuild.VariedConditionsWheelRebuilder.RebuildResult;
import org.asaman.proof.compare.BuildDifferenceCause;
import org.asaman.proof.model.ArchiveDifference;

/// Finds what makes a wheel come out different: the smallest sets of variations that do, and what
/// differs with none.
///
/// All rebuilds of a search have a clock that stands still, as far as it can be stopped; they are
/// held against one of them, in which nothing is varied. What differs between two of those is left
/// out of every other comparison.
final class NondeterminismCauseFinder {
  /// Times in ZIP archives count in steps of two seconds.
  private static final Duration DELAY_BETWEEN_BASELINE_BUILDS = Duration.ofMillis(2100);

  private final BuildConditionVariationRunner variationRunner;
  private final RebuiltWheelPairComparer comparer;
  private final boolean freezeClock;
  final RebuildResult baseline;
  private final Map<String, ArchiveDifference> baselineDifferences;

  /// Members in which what is never the same cannot be told from the rest, such as machine code.
  private final Set<String> unstableMembers;

  /// Rebuilds with nothing varied; once more if that gives another wheel than the build did, as
  /// only then the time of files or chance can matter.
  ///
  /// @param freezeClock whether the clock can stand still
  NondeterminismCauseFinder(
      BuildConditionVariationRunner variationRunner,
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

  /// What differs although nothing is varied and the clock stands still: by chance, or by the time
  /// of files, which comes from the kernel, whose clock nothing can stop.
  List<NondeterminismFinding> findBaselineNondeterminism() {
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

  /// Whether a text holds a date or the seconds since 1970 of about now.
  private static boolean containsRecentTimestamp(String text) {
    LocalDate today = LocalDate.now(Clock.systemUTC());
    return Stream.of(today.minusDays(1), today, today.plusDays(1))
        .anyMatch(day -> {
          // The first five of ten digits last for more than a day.
          String unixTimePrefix = ("" + day.toEpochDay() * 86_400).substring(0, 5);
          String pattern =
              day + "|" + day.toString().replace("-", "") + "|(?<!\\d)" + unixTimePrefix + "\\d{5}";
          return Pattern.compile(pattern).matcher(text).find();
        });
  }

  /// The smallest sets of these variations that make a difference: a finding for each variation
  /// that takes part.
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

  /// What any environment variable changes, where the wheel holds the environment of its build. It
  /// is only asked for if the number of jobs seems to matter, which variables tell.
  Map<String, ArchiveDifference> findEnvironmentLeaks(List<NondeterminismFinding> findings)
      throws InterruptedException {
    return findings.stream()
            .anyMatch(finding -> finding.variations().contains(BuildConditionVariation.JOBS))
        ? findNewDifferences(variationRunner.rebuildWithDummyVariable(freezeClock))
        : Map.of();
  }

  private Map<String, ArchiveDifference> findNewDifferences(RebuildResult rebuildResult) {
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

  /// Of variations that make a difference, at least one smallest set that does.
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
      // They do only together: drops every one that is not needed for it.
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
