package org.asaman.rebuild.service;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.check.input.InstallableWheelFinder;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.venv.LockedProjectDependencies;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelPublicationInfo;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.venv.VenvFileVerifier;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.formats.wheel.WheelContentsComparison;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;

/// Checks that a virtual environment matches the project's lock file and a directory of wheels.
/// Does not compare the wheels with their source.
final class VenvToWheelhouseComparer {
  private final VenvToPublishedWheelsComparer venvComparer;
  private final VirtualEnvironment environment;
  private final AvailableWheelInventory wheelhouse;
  private final Optional<LockedProjectDependencies> projectLock;

  /// The wheel that each installed package is compared with.
  private final Map<Release, Path> wheelsByRelease = new TreeMap<>();

  private final SortedMap<Release, WheelVerificationResult> results = new TreeMap<>();
  private final List<VerificationScope.SkippedItem> skippedItems = new ArrayList<>();

  VenvToWheelhouseComparer(
      VenvToPublishedWheelsComparer venvComparer, AvailableWheelInventory wheelhouse) {
    this.venvComparer = venvComparer;
    this.environment = venvComparer.environment();
    this.wheelhouse = wheelhouse;
    this.projectLock = LockedProjectDependencies.findForEnvironment(environment);
  }

  VerificationRunResult run(VerificationPolicy policy) {
    environment.releases().forEach(this::identifyInstalledWheel);
    if (results.isEmpty()) {
      throw AsamanException.badFile(
          environment.root(),
          "the virtual environment has none of your packages, so there is nothing to compare",
          Hint.of("install the wheels first, for example with `asaman sync`"));
    }
    reportWheelhouseWarnings();
    VenvFileVerifier fileVerifier =
        venvComparer.compareAllWheels(wheelsByRelease, Optional.of(wheelhouse.location()));
    for (Release release : wheelsByRelease.keySet()) {
      List<VerificationFinding> findings = fileVerifier.listFindings(Optional.of(release));
      if (!findings.isEmpty()) {
        WheelVerificationResult result =
            results.getOrDefault(
                release, WheelVerificationResult.unknown(DistributionFileId.of(release), ""));
        results.put(release, venvComparer.failIfModified(result, findings));
      } else if (!results.containsKey(release)) {
        skip(VerificationScope.SkipReason.SEED, release.displayName());
      }
    }
    skippedItems.addAll(fileVerifier.uncheckedFiles());
    if (projectLock.isEmpty()) {
      skip(VerificationScope.SkipReason.NO_LOCK, environment.root().toString());
    }
    List<WheelVerificationResult> allResults = new ArrayList<>(results.values());
    allResults.addAll(
        venvComparer.collectEnvironmentFailures(
            fileVerifier, fileVerifier.listFindings(Optional.empty())));
    return policy.evaluate(
        allResults,
        new VerificationScope(
            Optional.of(environment.pythonVersion()),
            skippedItems,
            List.of(),
            false,
            Optional.empty(),
            Optional.of(wheelhouse.location()),
            false,
            Optional.empty(),
            List.of(),
            Set.of(),
            /* changes= */ List.of()));
  }

  /// Determines which wheel a package was installed from, and stores either that wheel or a
  /// failure.
  private void identifyInstalledWheel(Release release) {
    boolean isInWheelhouse = !wheelhouse.versions(release.name()).isEmpty();
    if (environment.firstPartyReleases().contains(release)) {
      skip(VerificationScope.SkipReason.OWN_PROJECT, release.displayName());
    } else if (new VenvSeedPackageDetector(venvComparer).isSeedPackage(release)
        && !(isInWheelhouse
            && projectLock
                .map(lockedPackages -> lockedPackages.containsPackage(release.name()))
                .orElse(true))) {
      identifySeedWheel(release);
    } else if (projectLock.isPresent()
        && !projectLock.get().allowsRelease(release)
        && !isLockedBuildWithLocalVersion(release, projectLock.get())) {
      addNotLockedFailure(release, projectLock.get());
    } else {
      matchAgainstWheelhouse(release);
    }
  }

  /// Returns true if the installed version is the locked version plus a label that the build added,
  /// such as `1.0+cpu` for a locked `1.0`.
  private boolean isLockedBuildWithLocalVersion(
      Release release, LockedProjectDependencies lockedPackages) {
    Version publicVersion = release.version().withoutLocal();
    return lockedPackages.allowsRelease(new Release(release.name(), publicVersion))
        && wheelhouse.wheelsOf(release).stream()
            .anyMatch(wheel ->
                wheel
                    .buildRecord()
                    .map(record ->
                        Version.tryParse(record.inputs().version())
                            .equals(Optional.of(publicVersion)))
                    .orElseGet(() -> wheelhouse.needsNoBuildRecord().test(wheel.file())));
  }

  /// Determines which wheel a preinstalled package such as pip came from, and stores either that
  /// wheel or a failure.
  private void identifySeedWheel(Release release) {
    // A preinstalled package need not be locked. If it is, the installed version must be the locked
    // one or the one bundled with Python.
    Optional<Path> bundledWheel =
        new VenvSeedPackageDetector(venvComparer).findMatchingBundledWheel(release);
    if (bundledWheel.isEmpty()
        && projectLock.isPresent()
        && projectLock.get().containsPackage(release.name())
        && !projectLock.get().allowsRelease(release)) {
      addNotLockedFailure(release, projectLock.get());
      return;
    }
    bundledWheel
        .or(() -> findMatchingPublishedWheel(release))
        .ifPresentOrElse(
            wheel -> wheelsByRelease.put(release, wheel),
            () ->
                addFailure(
                    release,
                    WheelMatchLevel.UNKNOWN,
                    Message.of("the installed files match no known wheel")
                        .withCause("neither your Python nor your index provided a matching one")
                        .withHints(
                            Hint.of("check your index, or add the package to your lock file"))));
  }

  private void addNotLockedFailure(Release release, LockedProjectDependencies lockedPackages) {
    String lockFileList =
        ProblemFormatter.abbreviateList(
            lockedPackages.lockFiles().stream().map(Path::toString).toList(), 3);
    List<String> lockedVersions =
        lockedPackages.findLockedVersions(release.name()).stream().map(String::valueOf).toList();
    addFailure(
        release,
        WheelMatchLevel.DIFFERS,
        lockedVersions.isEmpty()
            ? Message.of(
                "is installed, but is not in " + lockFileList,
                Hint.of("uninstall it, or add it to your dependencies"))
            : Message.of(
                "is installed, but is locked at %s in %s"
                    .formatted(ProblemFormatter.abbreviateList(lockedVersions, 3), lockFileList),
                suggestReinstall()));
  }

  private void skip(VerificationScope.SkipReason reason, String name) {
    skippedItems.add(new VerificationScope.SkippedItem(reason, name));
  }

  private Hint suggestReinstall() {
    return Hint.of(
        "reinstall it from " + wheelhouse.location() + ", for example with `asaman sync`");
  }

  private void matchAgainstWheelhouse(Release release) {
    Optional<AvailableWheelInventory.CheckedWheel> closestWheel =
        wheelhouse.wheelsOf(release).stream()
            .min(
                Comparator.comparingLong(wheel ->
                    venvComparer
                        .compareWithInstalledFiles(release, wheel.file())
                        .differenceCount()));
    boolean isExactMatch =
        closestWheel
            .filter(wheel ->
                venvComparer.matchesInstalledFiles(release, wheel.file())
                    && !hasExtraInstalledFiles(release, wheel.file()))
            .isPresent();
    Optional<Path> publishedWheel =
        isExactMatch ? Optional.empty() : findMatchingPublishedWheel(release);
    publishedWheel
        .or(() -> closestWheel.map(AvailableWheelInventory.CheckedWheel::file))
        .ifPresent(wheel -> wheelsByRelease.put(release, wheel));
    String messagePrefix =
        publishedWheel.isPresent() ? "the published wheel is installed" : "is installed";
    if (closestWheel.isEmpty()) {
      addFailure(
          release,
          WheelMatchLevel.DIFFERS,
          Message.of(
              messagePrefix + ", and " + wheelhouse.location() + " has no wheel of it",
              Hint.of("build its wheel with `asaman sync`, or uninstall it"),
              Hint.of(
                  "if it is in a group or extra, first add that to the `groups` or `extras` setting")));
    } else if (publishedWheel.isPresent()) {
      addFailure(
          release,
          WheelMatchLevel.DIFFERS,
          Message.of(
              messagePrefix + ", not the one in " + wheelhouse.location(), suggestReinstall()));
    } else {
      results.put(release, createMatchResult(closestWheel.get()));
    }
  }

  private void reportWheelhouseWarnings() {
    wheelhouse.warnings().forEach(text -> venvComparer.listener().warn(text));
    Set<ProjectName> installedProjects =
        results.keySet().stream().map(Release::name).collect(Collectors.toSet());
    List<String> uninstalledReleases =
        wheelhouse.byRelease().keySet().stream()
            .filter(release -> !installedProjects.contains(release.name()))
            .map(Release::displayName)
            .toList();
    if (!uninstalledReleases.isEmpty()) {
      venvComparer
          .listener()
          .note(
              "some wheels in "
                  + wheelhouse.location()
                  + " are not installed: "
                  + ProblemFormatter.abbreviateList(uninstalledReleases, 10));
    }
  }

  /// Returns true if the release has files installed in `site-packages` that `wheel` does not
  /// contain.
  private boolean hasExtraInstalledFiles(Release release, Path wheel) {
    WheelContents installedFiles =
        WheelContents.ofPaths(
            environment.listFilesIfUnmodified(release).orElse(Set.of()).stream()
                .filter(path -> !path.startsWith("../"))
                .toList());
    WheelContents wheelFiles = WheelContents.read(wheel).orElse(WheelContents.UNKNOWN);
    return !new WheelContentsComparison(wheelFiles, installedFiles).missingFiles().isEmpty();
  }

  private WheelVerificationResult createMatchResult(AvailableWheelInventory.CheckedWheel wheel) {
    DistributionFileId artifact =
        DistributionFileId.of(WheelName.of(wheel.file()), wheel.hash().hex());
    List<VerificationResultCause> causes =
        AvailableWheelInventory.hasRecord(wheel.file())
                || wheelhouse.needsNoBuildRecord().test(wheel.file())
            ? List.of()
            : List.of(VerificationResultCause.NO_RECORD);
    return WheelVerificationResult.of(
        artifact,
        WheelToSdistComparisonResult.of(
            WheelMatchLevel.MATCH,
            "the installed files match " + wheel.file(),
            causes,
            List.of(),
            List.of()));
  }

  private void addFailure(Release release, WheelMatchLevel matchLevel, Message message) {
    results.put(
        release,
        WheelVerificationResult.ofFailure(DistributionFileId.of(release), matchLevel, message)
            .withPublicationStatus(WheelPublicationInfo.Status.ALTERED));
  }

  /// Returns the wheel from the package index that matches the release's installed files, if any.
  private Optional<Path> findMatchingPublishedWheel(Release release) {
    PublishedDistributionFetcher fetcher = venvComparer.fetcher();
    try {
      return new InstallableWheelFinder(
              fetcher.store(),
              fetcher.index(),
              venvComparer.python(),
              PublishedDistributionFetcher.WheelFilter.BEST)
          .select(DependencyToVerify.of(release)).wheels().stream()
              .map(venvComparer::fetchWheel)
              .filter(wheel -> venvComparer.matchesInstalledFiles(release, wheel))
              .findFirst();
    } catch (AsamanException _) {
      // Ignoring an index error is safe, because the package then fails verification.
      return Optional.empty();
    }
  }
}
