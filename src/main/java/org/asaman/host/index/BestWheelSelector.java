package org.asaman.host.index;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelBuildTag;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.python.LinuxPlatformTag;
import org.asaman.host.python.SupportedWheelTags;

/// Selects one of a release's wheels, as pip does. Wheels are ranked by their compatibility tags,
/// in the interpreter's order of preference. In a tie, the highest build number wins.
public final class BestWheelSelector {
  /// The sort key for a wheel without a build number. It is lower than any valid build number.
  private static final WheelBuildTag NO_BUILD_TAG = new WheelBuildTag(BigInteger.ONE.negate(), "");

  private static final Comparator<Candidate> BEST_FIRST =
      Comparator.comparingInt(Candidate::rank)
          .thenComparing(Candidate::buildTag, Comparator.reverseOrder())
          .thenComparing(candidate -> candidate.name().fileName());

  private final Lazy<Map<WheelTag, Integer>> tagRanks;
  private final Optional<LinuxPlatformTag> platform;

  /// Creates a selector for one interpreter.
  ///
  /// @param tags the wheel tags that the interpreter supports, most preferred first; evaluated
  ///   lazily
  public BestWheelSelector(Supplier<List<WheelTag>> tags) {
    this(tags, Optional.empty());
  }

  private BestWheelSelector(Supplier<List<WheelTag>> tags, Optional<LinuxPlatformTag> platform) {
    this.tagRanks = new Lazy<>(() -> rankTags(tags.get()));
    this.platform = platform;
  }

  /// Creates a selector that takes only wheels which the systems of `--plat` can install.
  ///
  /// A wheel that is too new for the build's own system comes last, because asaman cannot test it
  /// there. So `--plat` changes the choice only if the usual wheel does not fit.
  public static BestWheelSelector forPlatform(
      SupportedWheelTags system, Optional<LinuxPlatformTag> platform) {
    return new BestWheelSelector(
        () ->
            Stream.concat(Stream.of(system), platform.map(system::withLibcOf).stream())
                .flatMap(tags -> tags.all().stream())
                .toList(),
        platform);
  }

  private record Candidate(DistributionFile file, WheelName name, int rank) {
    WheelBuildTag buildTag() {
      return name.build().orElse(NO_BUILD_TAG);
    }
  }

  /// Returns the best compatible wheel of `release`, ignoring sdists and files of other releases.
  public Optional<DistributionFile> select(Release release, List<DistributionFile> files) {
    return files.stream()
        .flatMap(this::toCandidate)
        .filter(candidate -> release.equals(candidate.name().release()))
        .min(BEST_FIRST)
        .map(Candidate::file);
  }

  /// Returns the wheel whose compatibility tag, such as `py3-none-any`, the interpreter prefers.
  /// Build numbers are ignored.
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
    if (platform.isPresent() && !platform.get().canInstall(name)) {
      return Optional.empty();
    }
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
