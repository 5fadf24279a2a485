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
  private static final Duration APART = Duration.ofMillis(2100);

  private final BuildConditionVariationRunner rebuilds;
  private final RebuiltWheelPairComparer comparer;
  private final boolean stopped;
  final RebuildResult plain;
  private final Map<String, ArchiveDifference> noise;

  /// Members in which what is never the same cannot be told from the rest, such as machine code.
  private final Set<String> blurred;

  /// Rebuilds with nothing varied; once more if that gives another wheel than the build did, as
  /// only then the time of files or chance can matter.
  ///
  /// @param stopped whether the clock can stand still
  NondeterminismCauseFinder(
      BuildConditionVariationRunner rebuilds,
      RebuiltWheelPairComparer comparer,
      RebuildResult build,
      boolean stopped)
      throws InterruptedException {
    this.rebuilds = rebuilds;
    this.comparer = comparer;
    this.stopped = stopped;
    this.plain = rebuilds.of(List.of(), ReproducibilityCheckRound.FIRST, stopped, 1);
    if (comparer.same(build, plain)) {
      this.noise = Map.of();
    } else {
      Thread.sleep(APART);
      this.noise =
          comparer.differences(
              plain, rebuilds.of(List.of(), ReproducibilityCheckRound.FIRST, stopped, 2));
    }
    this.blurred =
        noise.values().stream()
            .filter(difference -> !isPrecise(difference))
            .map(ArchiveDifference::member)
            .filter(member -> !member.isEmpty())
            .collect(Collectors.toSet());
  }

  /// What differs although nothing is varied and the clock stands still: by chance, or by the time
  /// of files, which comes from the kernel, whose clock nothing can stop.
  List<NondeterminismFinding> noise() {
    return noise.values().stream()
        .map(one ->
            new NondeterminismFinding(
                isTime(one) ? BuildDifferenceCause.TIME : BuildDifferenceCause.RANDOMNESS,
                Set.of(),
                List.of(one)))
        .toList();
  }

  private static boolean isTime(ArchiveDifference difference) {
    return difference.place().equals("times")
        || Stream.of(difference.left(), difference.right())
            .allMatch(NondeterminismCauseFinder::holdsThePresent);
  }

  /// Whether a text holds a date or the seconds since 1970 of about now.
  private static boolean holdsThePresent(String text) {
    LocalDate today = LocalDate.now(Clock.systemUTC());
    return Stream.of(today.minusDays(1), today, today.plusDays(1))
        .anyMatch(day -> {
          // The first five of ten digits last for more than a day.
          String seconds = ("" + day.toEpochDay() * 86_400).substring(0, 5);
          String pattern =
              day + "|" + day.toString().replace("-", "") + "|(?<!\\d)" + seconds + "\\d{5}";
          return Pattern.compile(pattern).matcher(text).find();
        });
  }

  /// The smallest sets of these variations that make a difference: a finding for each variation
  /// that takes part.
  List<NondeterminismFinding> find(Set<BuildConditionVariation> variations)
      throws InterruptedException {
    List<NondeterminismFinding> found = new ArrayList<>();
    Set<BuildConditionVariation> rest = new TreeSet<>(variations);
    for (ReproducibilityCheckRound round : ReproducibilityCheckRound.values()) {
      while (!rest.isEmpty() && !differences(rest, round).isEmpty()) {
        for (Set<BuildConditionVariation> smallest : smallest(rest, round)) {
          Map<String, ArchiveDifference> differences = differences(smallest, round);
          smallest.forEach(one ->
              found.add(
                  new NondeterminismFinding(one.influence(), smallest, differences.values())));
          rest.removeAll(smallest);
        }
      }
    }
    return found;
  }

  private Map<String, ArchiveDifference> differences(
      Collection<BuildConditionVariation> variations, ReproducibilityCheckRound round)
      throws InterruptedException {
    return beyondNoise(rebuilds.of(variations, round, stopped, 0));
  }

  /// What any environment variable changes, where the wheel holds the environment of its build. It
  /// is only asked for if the number of jobs seems to matter, which variables tell.
  Map<String, ArchiveDifference> environment(List<NondeterminismFinding> found)
      throws InterruptedException {
    return found.stream().anyMatch(one -> one.variations().contains(BuildConditionVariation.JOBS))
        ? beyondNoise(rebuilds.withAnyVariable(stopped))
        : Map.of();
  }

  private Map<String, ArchiveDifference> beyondNoise(RebuildResult rebuilt) {
    Map<String, ArchiveDifference> differences =
        new LinkedHashMap<>(comparer.differences(plain, rebuilt));
    differences.keySet().removeAll(noise.keySet());
    differences.values().removeIf(difference -> blurred.contains(difference.member()));
    return differences;
  }

  private static boolean isPrecise(ArchiveDifference difference) {
    return switch (difference.kind()) {
      case METADATA, WHEEL, JSON, RECORD -> true;
      case TEXT -> difference.place().startsWith("line ");
      case ARCHIVE, MEMBER, ELF, BINARY -> false;
    };
  }

  /// Of variations that make a difference, at least one smallest set that does.
  private List<Set<BuildConditionVariation>> smallest(
      Collection<BuildConditionVariation> variations, ReproducibilityCheckRound round)
      throws InterruptedException {
    List<BuildConditionVariation> all = List.copyOf(variations);
    List<Set<BuildConditionVariation>> found = new ArrayList<>();
    if (all.size() > 1) {
      int middle = all.size() / 2;
      for (var half : List.of(all.subList(0, middle), all.subList(middle, all.size()))) {
        if (!differences(half, round).isEmpty()) {
          found.addAll(smallest(half, round));
        }
      }
    }
    if (found.isEmpty()) {
      // They do only together: drops every one that is not needed for it.
      Set<BuildConditionVariation> needed = new TreeSet<>(all);
      for (BuildConditionVariation one : all) {
        needed.remove(one);
        if (needed.isEmpty() || differences(needed, round).isEmpty()) {
          needed.add(one);
        }
      }
      found.add(needed);
    }
    return found;
  }
}
