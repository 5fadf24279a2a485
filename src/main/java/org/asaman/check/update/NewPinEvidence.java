package org.asaman.check.update;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.rules.FindingCollector;
import org.asaman.check.tripwire.Tripwire;
import org.asaman.check.update.PackageHistory.NewPin;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.VerificationFindingDetail;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.YankedRelease;

/// Collects what the index says about the files that a project newly pins: whether one is yanked,
/// or younger than the project's cooldown. A file that the project has had before does not count.
final class NewPinEvidence {
  private final PackageUpdate update;
  private final PackageIndexClient index;
  private final List<DistributionFile> files;
  private Optional<String> newAbility = Optional.empty();

  /// @param wheels the archives of one release
  NewPinEvidence(List<PackageUpdate> wheels, PackageIndexClient index) {
    this.update =
        wheels.stream()
            .filter(wheel -> wheel.history().newPin().isPresent())
            .findFirst()
            .orElse(wheels.getFirst());
    this.index = index;
    List<Hash> oldHashes =
        update.history().replaced().map(PackageHistory.Replaced::allHashes).orElse(List.of());
    this.files =
        wheels.stream()
            .filter(wheel -> wheel.history().newPin().isPresent())
            .flatMap(this::listInstallable)
            .filter(file -> Collections.disjoint(file.hashes(), oldHashes))
            .toList();
  }

  private Stream<DistributionFile> listInstallable(PackageUpdate wheel) {
    List<String> unread = wheel.otherFiles().unreadWheels();
    return Stream.concat(
        Stream.of(wheel.findOnIndex(index)),
        unread.isEmpty()
            ? Stream.empty()
            : index.listFilesFromAllIndexes(update.name().name()).stream()
                .filter(file -> unread.contains(file.filename())));
  }

  /// Returns the latest upload time of the files, if that is within the cooldown.
  private Optional<Instant> findYoungUpload() {
    return files.stream()
        .flatMap(file -> file.uploadTime().stream())
        .max(Comparator.naturalOrder())
        .filter(this::isYoung);
  }

  private boolean isYoung(Instant uploadTime) {
    return update
        .history()
        .newPin()
        .filter(pin ->
            pin.cooldown().isPositive() && uploadTime.plus(pin.cooldown()).isAfter(Instant.now()))
        .isPresent();
  }

  /// Searches one archive for a new ability. Only a young release needs that, and it takes time.
  void search(Tripwire tripwire) {
    if (newAbility.isEmpty()
        && update.history().replaced().isPresent()
        && findYoungUpload().isPresent()) {
      newAbility = tripwire.findNewAbility();
    }
  }

  /// Collects the facts, once [#search] has seen each archive.
  List<Observation> collect(UpdateCheckResult result) {
    List<Observation> observations = new ArrayList<>();
    YankedRelease.find(update.release(), files.stream())
        .map(yanked ->
            new RiskyWheelCapabilities.Ability(
                ReasonCode.YANKED.with(),
                String.join(
                    ", for this ",
                    Stream.concat(Stream.of("is yanked"), yanked.details().stream()).toList())))
        .ifPresent(ability ->
            observations.add(
                Observation.of(ability.toFinding(update.release()), Set.of(Fact.IS_YANKED))));
    findYoungUpload().ifPresent(time -> observations.add(describeYouth(time, result)));
    return observations;
  }

  private Observation describeYouth(Instant uploadTime, UpdateCheckResult result) {
    Optional<String> novelty =
        update.history().replaced().isEmpty()
            ? Optional.of("the package is new to your project")
            : newAbility.or(() ->
                result.description().remarks().stream()
                    .filter(remark -> remark.kind().isFirstUse())
                    .findFirst()
                    .map(remark -> "it makes its " + remark.describe()));
    Set<Fact> facts = EnumSet.of(Fact.IS_YOUNG);
    Fact.CAN_DO_NOTHING_NEW.addIf(novelty.isEmpty(), facts);
    NewPin pin = update.history().newPin().orElseThrow();
    return Observation.of(
        new RiskyWheelCapabilities.Ability(ReasonCode.YOUNG.with(), "")
            .toFinding(update.release())
            .withMessageDetail(
                new VerificationFindingDetail.Wait(
                    uploadTime,
                    pin.cooldown(),
                    FindingCollector.sanitizeDetail(
                        novelty.orElse("asaman cannot check all of it")),
                    pin.lock(),
                    findOlderVersion())),
        facts);
  }

  /// Returns the newest earlier version that the project has, or that has no young or yanked file.
  private Optional<Version> findOlderVersion() {
    Release release = update.release();
    Set<Version> versions = new HashSet<>();
    Set<Version> unfit = new HashSet<>();
    for (DistributionFile file : index.listFilesUnfiltered(release.name())) {
      boolean isFit = file.yanked().isEmpty() && file.uploadTime().filter(this::isYoung).isEmpty();
      file.version(release.name()).ifPresent((isFit ? versions : unfit)::add);
    }
    versions.removeAll(unfit);
    update.history().replaced().ifPresent(old -> versions.add(old.release().version()));
    return versions.stream()
        .filter(version -> version.compareTo(release.version()) < 0)
        .filter(version -> release.version().isPrerelease() || !version.isPrerelease())
        .max(Comparator.naturalOrder());
  }
}
