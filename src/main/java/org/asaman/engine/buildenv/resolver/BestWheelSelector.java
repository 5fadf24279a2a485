package org.asaman.engine.buildenv.resolver;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.BuildTag;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;

/// Selects among the wheels of one release as pip does: first by the interpreter's tag preference,
/// then by the highest build tag.
public final class BestWheelSelector {
  /// Stands in for a missing build tag, and sorts below every real one.
  private static final BuildTag NO_BUILD_TAG = new BuildTag(BigInteger.ONE.negate(), "");

  private static final Comparator<Candidate> BEST_FIRST =
      Comparator.comparingInt(Candidate::rank)
          .thenComparing(Candidate::buildTag, Comparator.reverseOrder())
          .thenComparing(candidate -> candidate.name().fileName());

  private final Lazy<Map<WheelTag, Integer>> tagRanks;

  /// @param tags the wheel tags that the interpreter supports, most preferred first; evaluated
  ///   lazily
  public BestWheelSelector(Supplier<List<WheelTag>> tags) {
    this.tagRanks = new Lazy<>(() -> rankTags(tags.get()));
  }

  private record Candidate(DistributionFile file, WheelName name, int rank) {
    BuildTag buildTag() {
      return name.build().orElse(NO_BUILD_TAG);
    }
  }

  /// Returns the best compatible wheel of `release`, ignoring sdists and files of other releases.
  public Optional<DistributionFile> select(Release release, List<DistributionFile> files) {
    return files.stream()
        .flatMap(this::toCandidate)
        .filter(candidate ->
            release.equals(new Release(candidate.name().name(), candidate.name().version())))
        .min(BEST_FIRST)
        .map(Candidate::file);
  }

  /// Returns the compatible wheel with the most preferred tag. Build tags are ignored.
  public <T> Optional<T> select(List<T> wheels, Function<T, WheelName> nameOf) {
    return wheels.stream()
        .filter(wheel -> bestTagRank(nameOf.apply(wheel)).isPresent())
        .min(Comparator.comparing(wheel -> bestTagRank(nameOf.apply(wheel)).orElseThrow()));
  }

  /// Returns true if the file is a wheel that the interpreter can install.
  public boolean isCompatible(DistributionFile file) {
    return file.isWheel() && toCandidate(file).findAny().isPresent();
  }

  private Stream<Candidate> toCandidate(DistributionFile file) {
    // Skip files without a valid wheel name, since they cannot be installed.
    return WheelName.tryParse(file.filename())
        .flatMap(name -> bestTagRank(name).map(rank -> new Candidate(file, name, rank)))
        .stream();
  }

  private Optional<Integer> bestTagRank(WheelName name) {
    return name.tags().stream()
        .flatMap(tag -> Optional.ofNullable(tagRanks.get().get(tag)).stream())
        .min(Comparator.naturalOrder());
  }

  private static Map<WheelTag, Integer> rankTags(List<WheelTag> tags) {
    Map<WheelTag, Integer> ranks = new HashMap<>();
    tags.forEach(tag -> ranks.putIfAbsent(tag, ranks.size()));
    return ranks;
  }
}
