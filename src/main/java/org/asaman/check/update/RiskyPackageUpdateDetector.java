package org.asaman.check.update;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.update.RiskyWheelCapabilities.Ability;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.CodedReason;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PublisherAttestation;
import org.asaman.host.index.http.NetworkErrorClassifier;

/// Detects risky capabilities that a package gains in an update, such as running code at Python
/// startup. The findings call for a review, but do not prove an attack.
public record RiskyPackageUpdateDetector(PublishedDistributionFetcher fetcher) {
  private static final int MAX_PREVIOUS_WHEELS = 3;

  /// Returns a finding for each risky capability, such as running code at startup, that `wheel` has
  /// and the previous release lacks.
  ///
  /// @param previousRelease the release that the project used before the update
  /// @param previousWheels supplies the wheels of that release
  /// @throws AsamanException if the index does not answer
  public List<VerificationFinding> findNewCapabilities(
      WheelToVerify.Published wheel,
      Release previousRelease,
      Supplier<List<WheelToVerify.Published>> previousWheels) {
    List<VerificationFinding> findings = new ArrayList<>();
    Release release = wheel.release();
    Version previousVersion = previousRelease.version();
    try {
      List<WheelToVerify.Published> closestWheels =
          previousWheels.get().stream()
              .sorted(
                  Comparator.comparing((WheelToVerify.Published previousWheel) ->
                          isPure(previousWheel) != isPure(wheel))
                      .thenComparing(previousWheel ->
                          Collections.disjoint(previousWheel.name().tags(), wheel.name().tags())))
              .limit(MAX_PREVIOUS_WHEELS)
              .toList();
      if (closestWheels.isEmpty()) {
        findings.add(
            new Ability(
                    ReasonCode.NO_PREVIOUS_WHEEL.with(previousVersion),
                    "could not be compared with "
                        + previousVersion
                        + ", of which the index has no wheel")
                .toFinding(release));
      } else if (closestWheels.stream()
          .noneMatch(previousWheel -> previousWheel.sha256().equals(wheel.sha256()))) {
        scanCapabilities(wheel)
            .findAddedSince(closestWheels.stream().map(this::scanCapabilities).toList())
            .forEach((ability, path) -> findings.add(ability.toFinding(release, path)));
        if (closestWheels.getFirst().source().isPresent() && wheel.source().isEmpty()) {
          findings.add(describeLostSdist(previousVersion).toFinding(release));
        }
        findAttestationChange(
                fetcher.findWheelFile(wheel), fetcher.findWheelFile(closestWheels.getFirst()))
            .ifPresent(change -> findings.add(change.toFinding(release)));
      }
    } catch (AsamanException e) {
      MachineSetupException.throwIfExhausted(e);
      // A mirror may refuse an old release for good, as for a vulnerability. That is a finding.
      if (NetworkErrorClassifier.gotNoAnswer(e)) {
        throw e;
      }
      findings.add(
          new Ability(
                  ReasonCode.FAILED_COMPARISON.with(previousVersion, CodedReason.of(e.problem())),
                  "could not be compared with "
                      + previousVersion
                      + ": "
                      + ProblemFormatter.oneLine(e.problem()))
              .toFinding(release));
    }
    Set<List<?>> seenKeys = new HashSet<>();
    return findings.stream()
        .filter(finding -> seenKeys.add(List.of(finding.path(), finding.messageDetail())))
        .toList();
  }

  static Ability describeLostSdist(Version previousVersion) {
    return new Ability(
        ReasonCode.LOST_SDIST.with(previousVersion),
        "has no source distribution, but " + previousVersion + " had one");
  }

  private static boolean isPure(WheelToVerify.Published wheel) {
    return wheel.name().isForAnyPlatform();
  }

  private RiskyWheelCapabilities scanCapabilities(WheelToVerify.Published wheel) {
    try (WheelFileTree files =
        new WheelFileTree(
            wheel.filename(), fetcher.store().verifiedPath(fetcher.download(wheel)))) {
      return RiskyWheelCapabilities.of(wheel.name(), files);
    }
  }

  private Optional<String> fetchPublisher(DistributionFile file) {
    return fetcher.index().fetchAttestation(file, _ -> {}).map(PublisherAttestation::publisher);
  }

  Optional<Ability> findAttestationChange(
      DistributionFile currentFile, DistributionFile previousFile) {
    String previousPublisher = fetchPublisher(previousFile).orElse(null);
    if (previousPublisher == null) {
      return Optional.empty();
    }
    Optional<String> publisher = fetchPublisher(currentFile);
    return publisher.isEmpty()
        ? Optional.of(
            new Ability(
                ReasonCode.LOST_ATTESTATION.with(previousPublisher),
                "has no attestation that could be read; the release before had one of "
                    + previousPublisher))
        : publisher
            .filter(name -> !name.equals(previousPublisher))
            .map(name ->
                new Ability(
                    ReasonCode.OTHER_PUBLISHER.with(name, previousPublisher),
                    "has an attestation of another publisher: "
                        + name
                        + ", not "
                        + previousPublisher));
  }
}
