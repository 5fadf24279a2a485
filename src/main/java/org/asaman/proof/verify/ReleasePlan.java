package org.asaman.proof.verify;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Origin;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.input.LockDiff;
import org.asaman.proof.input.MissingFile;
import org.asaman.proof.input.WheelSelector;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Dependency;
import org.asaman.proof.model.Failure;
import org.asaman.proof.model.Original;
import org.asaman.proof.model.VerificationResult;

/// The work for one dependency: wheels that share their builds, and results that need no check.
record ReleasePlan(
    Release release,
    List<Original> wheels,
    List<VerificationResult> settled,
    List<Coverage.LeftOut> leftOut,
    Optional<Origin> listedAt,
    List<Hash> hashes,
    Map<String, String> yanked) {
  static ReleasePlan of(Original wheel) {
    return new ReleasePlan(
        wheel.release(),
        List.of(wheel),
        List.of(),
        List.of(),
        Optional.empty(),
        List.of(),
        Map.of());
  }

  static ReleasePlan of(
      Dependency dependency, Function<Dependency, WheelSelector.Selected> selector) {
    Release release = dependency.release();
    try {
      WheelSelector.Selected selected = selector.apply(dependency);
      List<VerificationResult> settled =
          selected.wheels().isEmpty() && selected.missing().isEmpty()
              ? List.of(new Failure(Cause.NO_WHEEL, false).resultOf(release, List.of()))
              : missing(selected).map(file -> file.resultOf(release)).toList();
      return new ReleasePlan(
          release,
          List.copyOf(selected.wheels()),
          settled,
          selected.leftOut(),
          dependency.listedAt(),
          dependency.hashes(),
          selected.yanked());
    } catch (AsamanException e) {
      return new ReleasePlan(
          release,
          List.of(),
          List.of(Failure.of(e.problem()).resultOf(release, Wording.lines(e.problem()))),
          List.of(),
          dependency.listedAt(),
          dependency.hashes(),
          Map.of());
    }
  }

  /// A source distribution needs no result of its own beside a wheel that is missing too.
  private static Stream<MissingFile> missing(WheelSelector.Selected selected) {
    boolean lacksWheel =
        selected.missing().stream().anyMatch(file -> file.filename().endsWith(".whl"));
    return selected.missing().stream()
        .filter(file -> !lacksWheel || !Artifact.isSdist(file.filename()));
  }

  /// Leaves out the wheels that an earlier state of the dependency had too.
  ReleasePlan onlyNew(Dependency dependency, Optional<LockDiff> diff) {
    List<Original> fresh = new ArrayList<>();
    List<Coverage.LeftOut> skipped = new ArrayList<>(leftOut);
    for (Original wheel : wheels) {
      if (diff.isPresent()
          && wheel instanceof Original.Published published
          && diff.get().isUnchanged(dependency, published)) {
        skipped.add(new Coverage.LeftOut(Coverage.Reason.UNCHANGED_WHEEL, published.filename()));
      } else {
        fresh.add(wheel);
      }
    }
    return new ReleasePlan(release, fresh, settled, skipped, listedAt, hashes, yanked);
  }

  boolean isEmpty() {
    return wheels.isEmpty() && settled.isEmpty();
  }

  ReleasePlan only(Predicate<Original> wanted) {
    return new ReleasePlan(
        release,
        wheels.stream().filter(wanted).toList(),
        settled,
        leftOut,
        listedAt,
        hashes,
        yanked);
  }
}
