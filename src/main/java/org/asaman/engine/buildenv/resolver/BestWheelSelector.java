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
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.BuildTag;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.formats.wheel.WheelName;

/// Chooses among the wheels of one version as pip does: the best tag of the interpreter's, then the
/// highest build number.
public final class BestWheelSelector {
  /// Lower than every build number.
  private static final BuildTag NO_BUILD = new BuildTag(BigInteger.ONE.negate(), "");

  private static final Comparator<Candidate> BEST_FIRST =
      Comparator.comparingInt(Candidate::rank)
          .thenComparing(Candidate::build, Comparator.reverseOrder())
          .thenComparing(c -> c.name().fileName());

  private final Lazy<Map<WheelTag, Integer>> ranks;

  /// @param tags the tags that the interpreter supports, best first; asked for when needed
  public BestWheelSelector(Supplier<List<WheelTag>> tags) {
    this.ranks = new Lazy<>(() -> ranks(tags.get()));
  }

  private record Candidate(DistributionFile file, WheelName name, int rank) {
    BuildTag build() {
      return name.build().orElse(NO_BUILD);
    }
  }

  /// The best of the files that are wheels of this release and can be installed.
  public Optional<DistributionFile> best(Release release, List<DistributionFile> files) {
    return files.stream()
        .flatMap(this::candidate)
        .filter(c -> release.equals(new Release(c.name().name(), c.name().version())))
        .min(BEST_FIRST)
        .map(Candidate::file);
  }

  /// The one with the best tag among those that can be installed.
  public <T> Optional<T> best(List<T> wheels, Function<T, WheelName> name) {
    return wheels.stream()
        .filter(wheel -> rank(name.apply(wheel)).isPresent())
        .min(Comparator.comparing(wheel -> rank(name.apply(wheel)).orElseThrow()));
  }

  /// Whether the file is a wheel that the interpreter can install.
  public boolean fits(DistributionFile file) {
    return file.isWheel() && candidate(file).findAny().isPresent();
  }

  private Stream<Candidate> candidate(DistributionFile file) {
    // What is no wheel's name cannot be installed.
    return WheelName.tryParse(file.filename())
        .flatMap(name -> rank(name).map(rank -> new Candidate(file, name, rank)))
        .stream();
  }

  private Optional<Integer> rank(WheelName name) {
    return name.tags().stream()
        .flatMap(tag -> Optional.ofNullable(ranks.get().get(tag)).stream())
        .min(Comparator.naturalOrder());
  }

  private static Map<WheelTag, Integer> ranks(List<WheelTag> tags) {
    Map<WheelTag, Integer> ranks = new HashMap<>();
    tags.forEach(tag -> ranks.putIfAbsent(tag, ranks.size()));
    return ranks;
  }
}
