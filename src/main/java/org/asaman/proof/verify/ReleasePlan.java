package org.asaman.proof.verify;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.plan.buildrecord.WheelRebuildRequest;
import org.asaman.engine.plan.buildrecord.WheelWithBuildRecord;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.input.LockDiff;
import org.asaman.proof.input.MissingFile;
import org.asaman.proof.input.Original;
import org.asaman.proof.input.WheelSelector;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Dependency;
import org.asaman.proof.model.Failure;
import org.asaman.proof.model.VerificationResult;

/// The work for one dependency: wheels that share their builds, and results that need no check.
record ReleasePlan(
    Dependency dependency,
    List<Original> wheels,
    Optional<WheelRebuildRequest> recorded,
    List<VerificationResult> settled,
    List<Coverage.LeftOut> leftOut,
    Map<String, String> yanked) {
  static ReleasePlan of(Original wheel) {
    Dependency any = Dependency.of(wheel.release());
    return new ReleasePlan(any, List.of(wheel), Optional.empty(), List.of(), List.of(), Map.of());
  }

  static ReleasePlan of(WheelRebuildRequest build) {
    WheelWithBuildRecord wheel = build.wheel();
    Dependency sdist = Dependency.of(wheel.release(), wheel.record().inputs().sdist().sha256());
    return new ReleasePlan(sdist, List.of(), Optional.of(build), List.of(), List.of(), Map.of());
  }

  static ReleasePlan of(
      Dependency dependency, Function<Dependency, WheelSelector.Selected> selector) {
    Release release = dependency.release();
    try {
      WheelSelector.Selected selected = selector.apply(dependency);
      List<VerificationResult> settled =
          selected.wheels().isEmpty() && selected.missing().isEmpty()
              ? ofSdist(dependency).settled()
              : missing(selected).map(file -> file.resultOf(release)).toList();
      List<Original> wheels = List.copyOf(selected.wheels());
      return new ReleasePlan(
          dependency, wheels, Optional.empty(), settled, selected.leftOut(), selected.yanked());
    } catch (AsamanException e) {
      return settledBy(
          dependency,
          Failure.of(e.problem()).resultOf(release, ProblemFormatter.lines(e.problem())));
    }
  }

  static ReleasePlan ofSdist(Dependency dependency) {
    return settledBy(
        dependency, new Failure(Cause.NO_WHEEL, false).resultOf(dependency.release(), List.of()));
  }

  static ReleasePlan settledBy(Dependency dependency, VerificationResult result) {
    List<VerificationResult> settled = List.of(result);
    return new ReleasePlan(dependency, List.of(), Optional.empty(), settled, List.of(), Map.of());
  }

  Release release() {
    return dependency.release();
  }

  /// A source distribution needs no result of its own beside a wheel that is missing too.
  private static Stream<MissingFile> missing(WheelSelector.Selected selected) {
    boolean lacksWheel =
        selected.missing().stream().anyMatch(file -> file.filename().endsWith(".whl"));
    return selected.missing().stream()
        .filter(file -> !lacksWheel || !Artifact.isSdist(file.filename()));
  }

  /// Leaves out the wheels that an earlier state of the dependency had too.
  ReleasePlan onlyNew(Optional<LockDiff> diff) {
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
    return new ReleasePlan(dependency, fresh, recorded, settled, skipped, yanked);
  }

  boolean isEmpty() {
    return wheels.isEmpty() && settled.isEmpty();
  }

  /// Adds where the release is listed, and whether the wheel is yanked.
  VerificationResult describe(VerificationResult wheel) {
    Optional<String> reason = Optional.ofNullable(yanked.get(wheel.artifact().filename()));
    return wheel.at(dependency.listedAt()).with(wheel.publication().with(reason, List.of()));
  }
}
