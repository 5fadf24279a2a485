package org.asaman.rebuild.service;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.asaman.check.input.InstallableWheelFinder;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelPublicationInfo;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.rules.SuspiciousFileExcerptLoader;
import org.asaman.check.venv.InstalledWheelComparer;
import org.asaman.check.venv.OverwrittenFile;
import org.asaman.check.venv.VenvBaseInterpreter;
import org.asaman.check.venv.VenvFileVerifier;
import org.asaman.check.venv.WheelFileHashes;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.gate.facts.VerificationNotRunResult;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.python.PythonInterpreter;

/// Compares the files installed in a virtual environment with the published wheels of its packages.
///
/// @param comparisonCache the comparisons already made, keyed by wheel path
record VenvToPublishedWheelsComparer(
    VirtualEnvironment environment,
    VenvBaseInterpreter baseInterpreter,
    PublishedDistributionFetcher fetcher,
    PythonInterpreter python,
    ProgressListener listener,
    Map<Path, InstalledWheelComparer> comparisonCache) {
  /// Creates a comparer for one virtual environment.
  ///
  /// @param fallbackInterpreter an interpreter of the environment's Python version, used if
  ///   `baseInterpreter` was not found
  VenvToPublishedWheelsComparer(
      VirtualEnvironment environment,
      VenvBaseInterpreter baseInterpreter,
      PublishedDistributionFetcher fetcher,
      PythonInterpreter fallbackInterpreter,
      ProgressListener listener) {
    this(
        environment,
        baseInterpreter,
        fetcher,
        baseInterpreter.interpreter().orElse(fallbackInterpreter),
        listener,
        new ConcurrentHashMap<>());
  }

  /// Narrows `candidates` to the one wheel that most closely matches the release's installed files.
  InstallableWheelFinder.WheelSelection selectInstalledWheel(
      Release release, InstallableWheelFinder.WheelSelection candidates) {
    return new InstallableWheelFinder.WheelSelection(
        candidates.wheels().stream()
            .filter(wheel -> wheel.release().equals(release))
            .min(
                Comparator.comparingLong(wheel ->
                    compareWithInstalledFiles(release, fetchWheel(wheel)).differenceCount()))
            .stream()
            .toList(),
        List.of(),
        // A wheel variant does not matter if the installed files come from another wheel.
        candidates.missing().stream()
            .filter(file ->
                !file.isVariant()
                    || candidates.wheels().stream()
                        .noneMatch(wheel -> matchesInstalledFiles(release, fetchWheel(wheel))))
            .toList(),
        candidates.yanked());
  }

  Path fetchWheel(WheelToVerify.Published wheel) {
    return fetcher.store().verifiedPath(fetcher.download(wheel));
  }

  InstalledWheelComparer compareWithInstalledFiles(Release release, Path wheel) {
    return comparisonCache.computeIfAbsent(
        wheel,
        _ ->
            new InstalledWheelComparer(environment, release, WheelFileHashes.read(release, wheel)));
  }

  boolean matchesInstalledFiles(Release release, Path wheel) {
    return compareWithInstalledFiles(release, wheel).differenceCount() == 0;
  }

  /// Compares the installed files with their wheels, and returns `wheelResults` with a failure for
  /// each modified package.
  ///
  /// @param seedWheels the wheels of preinstalled packages, such as pip, which get a result only if
  ///   they were modified
  /// @param onSkipped receives each package or file that the report should list as skipped
  List<WheelVerificationResult> verifyInstalledFiles(
      List<WheelVerificationResult> wheelResults,
      Map<Release, Path> seedWheels,
      Consumer<VerificationScope.SkippedItem> onSkipped) {
    Map<Release, Path> wheelsByRelease = new HashMap<>(seedWheels);
    for (WheelVerificationResult wheelResult : wheelResults) {
      DistributionFileId artifact = wheelResult.artifact();
      artifact
          .wheelName()
          .filter(_ -> !wheelResult.isAltered())
          .ifPresent(name ->
              wheelsByRelease.put(
                  name.release(),
                  fetchWheel(
                      new WheelToVerify.Published(
                          name.fileName(), artifact.sha256(), Optional.empty()))));
    }
    VenvFileVerifier fileVerifier = compareAllWheels(wheelsByRelease, Optional.empty());
    fileVerifier.uncheckedFiles().forEach(onSkipped);
    List<VerificationFinding> unownedFileFindings =
        new ArrayList<>(fileVerifier.listFindings(Optional.empty()));
    List<WheelVerificationResult> results = new ArrayList<>();
    for (WheelVerificationResult wheelResult : wheelResults) {
      Optional<Release> release = wheelResult.artifact().release();
      results.add(
          release.filter(wheelsByRelease::containsKey).isPresent() || wheelResult.isAltered()
              ? classifyInstalledChanges(
                  wheelResult, fileVerifier.listFindings(release), unownedFileFindings)
              : wheelResult.withWheelComparison(
                  new VerificationNotRunResult(
                      "has no published wheel to compare its installed files with")));
    }
    for (Release seed : seedWheels.keySet()) {
      List<VerificationFinding> findings = fileVerifier.listFindings(Optional.of(seed));
      if (findings.isEmpty()) {
        onSkipped.accept(
            new VerificationScope.SkippedItem(
                VerificationScope.SkipReason.SEED, seed.displayName()));
      } else {
        results.add(
            failIfModified(
                WheelVerificationResult.unknown(DistributionFileId.of(seed), ""), findings));
      }
    }
    results.addAll(collectEnvironmentFailures(fileVerifier, unownedFileFindings));
    return results;
  }

  VenvFileVerifier compareAllWheels(Map<Release, Path> wheelsByRelease, Optional<Path> wheelhouse) {
    Map<Release, InstalledWheelComparer> comparers = new TreeMap<>();
    wheelsByRelease.forEach(
        (release, file) -> comparers.put(release, compareWithInstalledFiles(release, file)));
    VenvFileVerifier fileVerifier =
        new VenvFileVerifier(
            environment,
            new VenvFileVerifier.ExpectedPackages(comparers, wheelhouse, false),
            baseInterpreter,
            python);
    warnAboutUncheckedFiles(
        fileVerifier,
        VerificationScope.SkipReason.PYTEST_BYTECODE,
        "bytecode from pytest cannot be compared with its source",
        Hint.of("to be safe, delete these .pyc files, which pytest recreates"));
    warnAboutUncheckedFiles(
        fileVerifier,
        VerificationScope.SkipReason.FILE_MANAGER,
        "a file manager left it, and Python does not load it");
    List<String> overwritten =
        fileVerifier.overwrittenFiles().stream().map(OverwrittenFile::describe).toList();
    if (!overwritten.isEmpty()) {
      listener.note(
          "overwritten, as two wheels have the same file: "
              + ProblemFormatter.abbreviateList(overwritten, 3));
    }
    return fileVerifier;
  }

  /// Classifies an installed package as unchanged, modified, or probably built locally.
  ///
  /// @param unownedFileFindings the findings for files of unknown origin; this method removes those
  ///   that turn out to belong to the package
  private WheelVerificationResult classifyInstalledChanges(
      WheelVerificationResult wheelResult,
      List<VerificationFinding> changes,
      List<VerificationFinding> unownedFileFindings) {
    Optional<Set<String>> installedPaths =
        wheelResult
            .artifact()
            .release()
            .filter(_ -> !changes.isEmpty())
            .flatMap(environment::listFilesIfUnmodified);
    if (installedPaths.isEmpty()) {
      return failIfModified(wheelResult, changes);
    }
    // Different metadata, different binaries or missing files suggest a local build. In that case,
    // report that another wheel is installed instead of reporting tampering.
    Predicate<VerificationFinding> isExplainedByLocalBuild =
        finding ->
            finding.type() == FindingType.INSTALLED_REMOVED
                || (installedPaths.get().contains(finding.path())
                    && (WheelPath.isInDistInfo(finding.path())
                        || MachineCode.isExtensionModule(finding.path())
                        || BundledLibrary.fromPath(finding.path()).isPresent()));
    if (changes.stream().noneMatch(isExplainedByLocalBuild)) {
      return failIfModified(wheelResult, changes);
    }
    unownedFileFindings.removeIf(
        isExplainedByLocalBuild.or(finding ->
            finding.path().startsWith("../") && installedPaths.get().contains(finding.path())));
    String changedFileList =
        ProblemFormatter.abbreviateList(
            changes.stream()
                .sorted(VerificationFinding.WORST_FIRST)
                .map(VerificationFinding::path)
                .toList(),
            5);
    return WheelVerificationResult.unknown(
            wheelResult.artifact(),
            Message.of("was not installed from the published wheel")
                .withCause("these files differ: " + changedFileList)
                .withHints(
                    Hint.of("if you built it, pass the wheel's directory with `--wheels`"),
                    Hint.of("otherwise, find out who changed these files, then reinstall it")))
        .withPublicationStatus(WheelPublicationInfo.Status.ALTERED);
  }

  /// Returns the virtual environment's failures that concern no dependency, such as a bad
  /// `pyvenv.cfg` or a stray file in `site-packages`.
  List<WheelVerificationResult> collectEnvironmentFailures(
      VenvFileVerifier fileVerifier, List<VerificationFinding> unownedFileFindings) {
    List<WheelVerificationResult> results = new ArrayList<>();
    for (Release ownProject : environment.firstPartyReleases()) {
      List<VerificationFinding> findings = fileVerifier.listFindings(Optional.of(ownProject));
      if (!findings.isEmpty()) {
        results.add(
            failIfModified(
                WheelVerificationResult.unknown(DistributionFileId.of(ownProject), ""), findings));
      }
    }
    DistributionFileId venvConfigId =
        DistributionFileId.ofName(
            environment.root().resolve(VirtualEnvironment.CONFIG_FILE_NAME).toString());
    baseInterpreter
        .findConfigProblem()
        .ifPresent(explanation ->
            results.add(
                WheelVerificationResult.unknown(venvConfigId, explanation)
                    .withPublicationStatus(WheelPublicationInfo.Status.ALTERED)));
    if (!unownedFileFindings.isEmpty()) {
      results.add(
          failIfModified(
              WheelVerificationResult.unknown(
                  DistributionFileId.ofName(environment.root().toString()), ""),
              unownedFileFindings));
    }
    return results;
  }

  private void warnAboutUncheckedFiles(
      VenvFileVerifier fileVerifier,
      VerificationScope.SkipReason reason,
      String explanation,
      Hint... hints) {
    List<String> uncheckedFiles =
        fileVerifier.uncheckedFiles().stream()
            .filter(skippedItem -> skippedItem.reason() == reason)
            .map(VerificationScope.SkippedItem::name)
            .toList();
    if (!uncheckedFiles.isEmpty()) {
      listener.warn(
          Message.of(
                  uncheckedFiles.getFirst()
                      + VerificationMessageFormatter.formatMoreFilesSuffix(
                          uncheckedFiles.size() - 1)
                      + " was not checked",
                  hints)
              .withCause(explanation));
    }
  }

  /// Returns a failing result if `changes` lists any modified installed files, even if the wheel
  /// itself passed. Otherwise returns `wheelResult` unchanged.
  WheelVerificationResult failIfModified(
      WheelVerificationResult wheelResult, List<VerificationFinding> changes) {
    if (changes.isEmpty()) {
      return wheelResult;
    }
    WheelToSdistComparisonResult previousOutcome = wheelResult.wheelComparison();
    List<VerificationFinding> findings =
        new ArrayList<>(
            SuspiciousFileExcerptLoader.attachExcerptsFromEnvironment(
                changes, environment.sitePackages(), environment.root()));
    String summary = VerificationMessageFormatter.summarizeWorstFinding(findings);
    findings.addAll(
        previousOutcome instanceof QuickVerificationResult
            ? List.of()
            : previousOutcome.findings());
    return wheelResult
        .withWheelComparison(
            WheelToSdistComparisonResult.of(
                WheelMatchLevel.DIFFERS,
                summary,
                previousOutcome.causes(),
                previousOutcome.remarks(),
                findings))
        .withPublicationStatus(WheelPublicationInfo.Status.ALTERED);
  }
}
