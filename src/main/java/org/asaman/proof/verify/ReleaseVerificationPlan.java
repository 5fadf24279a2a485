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
import org.asaman.proof.input.BaselineLockFileDiff;
import org.asaman.proof.input.InstallableWheelFinder;
import org.asaman.proof.input.UnavailableDistributionFile;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.VerificationErrorClassification;
import org.asaman.proof.model.WheelVerificationResult;

/// The work for one dependency: wheels that share their builds, and results that need no check.
record ReleaseVerificationPlan(
    DependencyToVerify dependency,
    List<WheelToVerify> wheels,
    Optional<WheelRebuildRequest> recorded,
    List<WheelVerificationResult> settled,
    List<VerificationCoverage.LeftOut> leftOut,
    Map<String, String> yanked) {
  static ReleaseVerificationPlan of(WheelToVerify wheel) {
    DependencyToVerify any = DependencyToVerify.of(wheel.release());
    return new ReleaseVerificationPlan(
        any, List.of(wheel), Optional.empty(), List.of(), List.of(), Map.of());
  }

  static ReleaseVerificationPlan of(WheelRebuildRequest build) {
    WheelWithBuildRecord wheel = build.wheel();
    DependencyToVerify sdist =
        DependencyToVerify.of(wheel.release(), wheel.record().inputs().sdist().sha256());
    return new ReleaseVerificationPlan(
        sdist, List.of(), Optional.of(build), List.of(), List.of(), Map.of());
  }

  static ReleaseVerificationPlan of(
      DependencyToVerify dependency,
      Function<DependencyToVerify, InstallableWheelFinder.Selected> selector) {
    Release release = dependency.release();
    try {
      InstallableWheelFinder.Selected selected = selector.apply(dependency);
      List<WheelVerificationResult> settled =
          selected.wheels().isEmpty() && selected.missing().isEmpty()
              ? ofSdist(dependency).settled()
              : missing(selected).map(file -> file.resultOf(release)).toList();
      List<WheelToVerify> wheels = List.copyOf(selected.wheels());
      return new ReleaseVerificationPlan(
          dependency, wheels, Optional.empty(), settled, selected.leftOut(), selected.yanked());
    } catch (AsamanException e) {
      return settledBy(
          dependency,
          VerificationErrorClassification.of(e.problem())
              .resultOf(release, ProblemFormatter.lines(e.problem())));
    }
  }

  static ReleaseVerificationPlan ofSdist(DependencyToVerify dependency) {
    return settledBy(
        dependency,
        new VerificationErrorClassification(MismatchOrFailureCause.NO_WHEEL, false)
            .resultOf(dependency.release(), List.of()));
  }

  static ReleaseVerificationPlan settledBy(
      DependencyToVerify dependency, WheelVerificationResult result) {
    List<WheelVerificationResult> settled = List.of(result);
    return new ReleaseVerificationPlan(
        dependency, List.of(), Optional.empty(), settled, List.of(), Map.of());
  }

  Release release() {
    return dependency.release();
  }

  /// A source distribution needs no result of its own beside a wheel that is missing too.
  private static Stream<UnavailableDistributionFile> missing(
      InstallableWheelFinder.Selected selected) {
    boolean lacksWheel =
        selected.missing().stream().anyMatch(file -> file.filename().endsWith(".whl"));
    return selected.missing().stream()
        .filter(file -> !lacksWheel || !DistributionFileId.isSdist(file.filename()));
  }

  /// Leaves out the wheels that an earlier state of the dependency had too.
  ReleaseVerificationPlan onlyNew(Optional<BaselineLockFileDiff> diff) {
    List<WheelToVerify> fresh = new ArrayList<>();
    List<VerificationCoverage.LeftOut> skipped = new ArrayList<>(leftOut);
    for (WheelToVerify wheel : wheels) {
      if (diff.isPresent()
          && wheel instanceof WheelToVerify.Published published
          && diff.get().isUnchanged(dependency, published)) {
        skipped.add(
            new VerificationCoverage.LeftOut(
                VerificationCoverage.Reason.UNCHANGED_WHEEL, published.filename()));
      } else {
        fresh.add(wheel);
      }
    }
    return new ReleaseVerificationPlan(dependency, fresh, recorded, settled, skipped, yanked);
  }

  boolean isEmpty() {
    return wheels.isEmpty() && settled.isEmpty();
  }

  /// Adds where the release is listed, and whether the wheel is yanked.
  WheelVerificationResult describe(WheelVerificationResult wheel) {
    Optional<String> reason = Optional.ofNullable(yanked.get(wheel.artifact().filename()));
    return wheel.at(dependency.listedAt()).with(wheel.publication().with(reason, List.of()));
  }
}
