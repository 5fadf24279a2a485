package org.asaman.proof.check.update;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.FindingFingerprint;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.rules.FindingCollector;
import org.asaman.proof.tree.WheelFileTree;

/// Lists what a release can do that the one before could not. These are signs to look at, and no
/// proof of anything.
public record NewRiskyBehaviorDetector(PublishedDistributionFetcher hosted) {
  private static final int MOST_EARLIER = 3;

  /// What a wheel has that the earlier release lacks.
  ///
  /// @param before the release that the project had
  /// @param earlier gives its wheels
  public List<VerificationFinding> compare(
      WheelToVerify.Published wheel,
      Release before,
      Supplier<List<WheelToVerify.Published>> earlier) {
    List<VerificationFinding> news = new ArrayList<>();
    BiConsumer<String, RiskyWheelBehaviors.Ability> add =
        (member, ability) ->
            news.add(
                VerificationFinding.of(FindingType.NEW_IN_UPDATE, member)
                    .naming(
                        new FindingHeadlineDetail.Ability(FindingCollector.shown(ability.words())))
                    .identified(
                        new FindingFingerprint(
                            member.isEmpty()
                                ? "the release"
                                : member.replaceFirst("^[^/]+(\\.dist-info/)", "$1"),
                            Digest.ofUtf8(wheel.release() + "\n" + ability).hash(),
                            "")));
    Consumer<String> addPlain = words -> add.accept("", new RiskyWheelBehaviors.Ability(words, ""));
    try {
      List<WheelToVerify.Published> nearest =
          earlier.get().stream()
              .sorted(
                  Comparator.comparing(
                          (WheelToVerify.Published old) -> isPure(old) != isPure(wheel))
                      .thenComparing(
                          old -> Collections.disjoint(old.name().tags(), wheel.name().tags())))
              .limit(MOST_EARLIER)
              .toList();
      if (nearest.isEmpty()) {
        addPlain.accept(
            "could not be compared with " + before.version() + ", of which the index has no wheel");
      } else if (nearest.stream().noneMatch(old -> old.sha256().equals(wheel.sha256()))) {
        abilities(wheel)
            .beyond(nearest.stream().map(this::abilities).toList())
            .forEach(one -> add.accept(one.getKey(), one.getValue()));
        if (nearest.getFirst().source().isPresent() && wheel.source().isEmpty()) {
          addPlain.accept("has no source distribution, but " + before.version() + " had one");
        }
        attestation(hosted.file(wheel), hosted.file(nearest.getFirst())).ifPresent(addPlain);
      }
    } catch (AsamanException e) {
      addPlain.accept(
          "could not be compared with "
              + before.version()
              + ": "
              + ProblemFormatter.oneLine(e.problem()));
    }
    Set<List<?>> seen = new HashSet<>();
    return news.stream().filter(one -> seen.add(List.of(one.member(), one.fact()))).toList();
  }

  private static boolean isPure(WheelToVerify.Published wheel) {
    return wheel.name().isForAnyPlatform();
  }

  private RiskyWheelBehaviors abilities(WheelToVerify.Published wheel) {
    try (WheelFileTree files =
        new WheelFileTree(wheel.filename(), hosted.store().verifiedPath(hosted.fetch(wheel)))) {
      return RiskyWheelBehaviors.of(wheel.name(), files);
    }
  }

  private Optional<String> attestation(DistributionFile now, DistributionFile before) {
    return hosted
        .index()
        .fetchPublisher(before)
        .flatMap(old -> {
          Optional<String> publisher = hosted.index().fetchPublisher(now);
          return publisher.isEmpty()
              ? Optional.of(
                  "has no attestation that could be read; the release before had one of " + old)
              : publisher
                  .filter(name -> !name.equals(old))
                  .map(name -> "has an attestation of another publisher: " + name + ", not " + old);
        });
  }
}
