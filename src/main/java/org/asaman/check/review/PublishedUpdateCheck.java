package org.asaman.check.review;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.asaman.check.input.InstallableWheelFinder;
import org.asaman.check.input.ProjectDifference;
import org.asaman.check.input.UpdateFileSelector;
import org.asaman.check.input.UpdateFileSelector.OtherWheels;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.VerificationErrorClassification;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.update.PackageHistory;
import org.asaman.check.update.PackageUpdate;
import org.asaman.check.update.PackageUpdate.OtherFiles;
import org.asaman.check.update.ReleaseArchives;
import org.asaman.check.update.UpdateCheck;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.FileTable;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;

/// Checks dependency updates that come from one package index. For each update, checks the wheels
/// and sdists that the lock file allows an installer to use.
public record PublishedUpdateCheck(
    UpdateFileSelector selector,
    ProjectDifference changes,
    Function<DependencyToVerify, Optional<PackageHistory.NewPin>> newPins,
    WheelToSdistQuickCheck quickCheck,
    UpdateCheck updateCheck,
    ProgressListener listener) {
  private static final int MAX_CONCURRENT_DOWNLOADS = 8;

  /// The results for one updated release.
  ///
  /// @param results for each wheel or sdist, the result of the comparison with the sdist, or an
  ///   error
  /// @param updates the wheels and sdists to pass to [UpdateCheck]
  public record CheckedRelease(
      DependencyToVerify dependency,
      List<WheelVerificationResult> results,
      List<PackageUpdate> updates,
      List<VerificationScope.SkippedItem> skippedFiles) {
    static CheckedRelease ofFailure(
        DependencyToVerify dependency, Optional<DependencyToVerify> replaced, Problem problem) {
      WheelVerificationResult failure =
          VerificationErrorClassification.classify(problem)
              .toVerificationResult(dependency.release(), problem)
              .withRequirementLocation(dependency.listedAt());
      return new CheckedRelease(
          dependency, List.of(markUnread(failure, replaced)), List.of(), List.of());
    }

    CheckedRelease mapResults(UnaryOperator<WheelVerificationResult> mapper) {
      return new CheckedRelease(
          dependency, results.stream().map(mapper).toList(), updates, skippedFiles);
    }

    /// Returns true if the release's skipped wheels for other platforms must be checked too. If a
    /// checked wheel contains unverified machine code, more wheels cannot make the update pass.
    private boolean needsMoreWheels() {
      return results.stream()
          .flatMap(result -> result.update().stream())
          .anyMatch(update ->
              !FileTable.hasMachineCode(update.files())
                  && update.release().stream().anyMatch(aspect -> aspect.has(Fact.UNREAD_WHEEL)));
    }
  }

  /// Checks each updated dependency. Versions such as `1.0` and `1.0+cpu` share one result.
  List<CheckedRelease> run(List<DependencyToVerify> dependencies) throws InterruptedException {
    Map<Release, List<DependencyToVerify>> byRelease =
        dependencies.stream()
            .collect(
                Collectors.groupingBy(
                    dependency -> dependency.release().withoutLocal(),
                    LinkedHashMap::new,
                    Collectors.toList()));
    return ParallelTasks.map(
            MAX_CONCURRENT_DOWNLOADS, List.copyOf(byRelease.values()), this::checkRelease)
        .stream()
        .flatMap(List::stream)
        .toList();
  }

  /// Starts with a sample of a release's wheels, and checks those for other platforms only if
  /// needed. All rounds share the open files, and their comparison with the commit.
  private List<CheckedRelease> checkRelease(List<DependencyToVerify> dependencies)
      throws InterruptedException {
    try (ReleaseArchives archives = updateCheck.open(dependencies.getFirst().release().name())) {
      List<CheckedRelease> releases =
          new ArrayList<>(check(dependencies, OtherWheels.SAMPLE, archives));
      for (OtherWheels more : List.of(OtherWheels.SECOND_PLATFORM, OtherWheels.ALL)) {
        List<DependencyToVerify> incomplete =
            releases.stream()
                .filter(CheckedRelease::needsMoreWheels)
                .map(CheckedRelease::dependency)
                .toList();
        releases.removeIf(CheckedRelease::needsMoreWheels);
        releases.addAll(check(incomplete, more, archives));
      }
      return releases;
    }
  }

  private List<CheckedRelease> check(
      List<DependencyToVerify> dependencies, OtherWheels otherWheels, ReleaseArchives archives)
      throws InterruptedException {
    List<CheckedRelease> releases = new ArrayList<>();
    for (DependencyToVerify dependency : dependencies) {
      releases.add(screen(dependency, otherWheels, archives));
    }
    List<PackageUpdate> updates =
        releases.stream().flatMap(release -> release.updates().stream()).toList();
    if (!updates.isEmpty()) {
      Map<Release, UpdateCheckResult> results =
          Map.of(
              updates.getFirst().release().withoutLocal(),
              updateCheck.checkRelease(updates, archives, listener));
      releases.replaceAll(release -> release.mapResults(result -> result.withUpdateFrom(results)));
    }
    return releases;
  }

  private CheckedRelease screen(
      DependencyToVerify dependency, OtherWheels otherWheels, ReleaseArchives archives)
      throws InterruptedException {
    Optional<DependencyToVerify> replaced = changes.findReplacedDependency(dependency);
    try {
      UpdateFileSelector.Selection files = selector.select(dependency, replaced, otherWheels);
      InstallableWheelFinder.WheelSelection selection = files.wheels();
      List<WheelVerificationResult> results =
          new ArrayList<>(selection.describeMissingFiles(dependency.release()));
      results.removeIf(result -> result.hasCause(VerificationResultCause.NO_WHEEL));
      Map<WheelToVerify, WheelVerificationResult> wheels =
          quickCheck.check(List.copyOf(selection.wheels()), archives.files());
      results.addAll(wheels.values());
      if (!files.sdists().isEmpty()) {
        results.add(WheelVerificationResult.ofNoWheel(dependency.release()));
      }
      return new CheckedRelease(
          dependency,
          results.stream()
              .map(result -> result.withListing(dependency, selection.yanked()))
              .map(result -> markUnread(result, replaced))
              .toList(),
          listUpdates(
              dependency,
              files,
              otherWheels,
              wheel -> Objects.requireNonNull(wheels.get(wheel)).isScreened()),
          selection.leftOut());
    } catch (AsamanException e) {
      return CheckedRelease.ofFailure(dependency, replaced, e.problem());
    }
  }

  /// Returns a [PackageUpdate] for each wheel and sdist to check. The first one also lists the
  /// locked files that were not selected, such as the wheels for other platforms.
  ///
  /// Platform-specific wheels come first. Their machine code makes the update `unchecked` anyway,
  /// so the unselected wheels then need not be read.
  private List<PackageUpdate> listUpdates(
      DependencyToVerify dependency,
      UpdateFileSelector.Selection files,
      OtherWheels otherWheels,
      Predicate<WheelToVerify> isReadable) {
    InstallableWheelFinder finder = selector.finder();
    Optional<DependencyToVerify> replaced = changes.findReplacedDependency(dependency);
    PublishedUpdateFactory factory =
        new PublishedUpdateFactory(finder, dependency, replaced, newPins.apply(dependency));
    OtherFiles otherFiles =
        new OtherFiles(
            files.sdistUse(),
            files.wheels().listLeftOut(VerificationScope.SkipReason.PLATFORM),
            files.wheels().listLeftOut(VerificationScope.SkipReason.HASH));
    Comparator<WheelToVerify.Published> order =
        Comparator.comparing(wheel -> wheel.name().isForAnyPlatform());
    if (otherWheels == OtherWheels.SECOND_PLATFORM) {
      // `checkRelease` has already checked a sample of the wheels, found no unverified machine
      // code, and is now retrying with one more wheel, for another platform. Put that wheel first,
      // because only it can still have such code.
      order =
          order
              .thenComparing(wheel -> !finder.isForOtherPlatform(wheel))
              .thenComparing(WheelToVerify.Published::filename, Comparator.reverseOrder());
    }
    List<PackageUpdate> updates = new ArrayList<>();
    files.wheels().wheels().stream()
        .filter(isReadable)
        .sorted(order)
        .forEachOrdered(wheel ->
            updates.add(factory.ofWheel(wheel, updates.isEmpty() ? otherFiles : OtherFiles.NONE)));
    for (DistributionFile sdist : files.sdists()) {
      updates.add(
          factory.ofSdist(
              sdist,
              replaced.stream().allMatch(old -> selector.buildsSdist(old, dependency)),
              updates.isEmpty() ? otherFiles : OtherFiles.NONE));
    }
    return updates;
  }

  /// Attaches a placeholder update result, so that reports show the previous version even if none
  /// of the update's files can be read.
  private static WheelVerificationResult markUnread(
      WheelVerificationResult result, Optional<DependencyToVerify> replaced) {
    return result.withUpdate(
        UpdateCheckResult.ofUnread(replaced.map(old -> old.release().version())));
  }
}
