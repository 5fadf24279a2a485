package org.asaman.proof.verify;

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
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.formats.wheel.NormalizedWheelFileList;
import org.asaman.proof.check.installed.InstalledWheelComparer;
import org.asaman.proof.check.installed.VenvBaseInterpreter;
import org.asaman.proof.check.installed.VenvFileVerifier;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.proof.check.installed.WheelFileHashes;
import org.asaman.proof.input.InstallableWheelFinder;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.CheckNotRunResult;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelPublicationInfo;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.rules.FindingExcerptLoader;

/// Compares a virtual environment with the published wheels of its packages.
///
/// @param compared remembers the comparison with each wheel file
record VenvToPublishedWheelsComparer(
    VirtualEnvironment environment,
    VenvBaseInterpreter base,
    PublishedDistributionFetcher hosted,
    PythonInterpreter python,
    ProgressListener listener,
    Map<Path, InstalledWheelComparer> compared) {
  /// @param sameVersion stands in where the environment's own Python is not known
  VenvToPublishedWheelsComparer(
      VirtualEnvironment environment,
      VenvBaseInterpreter base,
      PublishedDistributionFetcher hosted,
      PythonInterpreter sameVersion,
      ProgressListener listener) {
    this(
        environment,
        base,
        hosted,
        base.interpreter().orElse(sameVersion),
        listener,
        new ConcurrentHashMap<>());
  }

  /// Keeps the one wheel that was installed: the nearest to the files that are there.
  InstallableWheelFinder.Selected installed(
      Release release, InstallableWheelFinder.Selected selected) {
    return new InstallableWheelFinder.Selected(
        selected.wheels().stream()
            .filter(wheel -> wheel.release().equals(release))
            .min(Comparator.comparingLong(wheel -> compare(release, file(wheel)).distance()))
            .stream()
            .toList(),
        List.of(),
        selected.missing(),
        selected.yanked());
  }

  Path file(WheelToVerify.Published wheel) {
    return hosted.store().verifiedPath(hosted.fetch(wheel));
  }

  InstalledWheelComparer compare(Release release, Path wheel) {
    return compared.computeIfAbsent(
        wheel,
        _ ->
            new InstalledWheelComparer(environment, release, WheelFileHashes.read(release, wheel)));
  }

  boolean isInstalled(Release release, Path wheel) {
    return compare(release, wheel).distance() == 0;
  }

  /// Adds what was changed after installation to the results of the environment's wheels.
  ///
  /// @param seeds the wheels that came with its Python, which get a result only if something was
  ///   changed
  /// @param leftOut takes the other seeds, and the files that were not checked
  List<WheelVerificationResult> check(
      List<WheelVerificationResult> wheels,
      Map<Release, Path> seeds,
      Consumer<VerificationCoverage.LeftOut> leftOut) {
    Map<Release, Path> files = new HashMap<>(seeds);
    for (WheelVerificationResult wheel : wheels) {
      DistributionFileId artifact = wheel.artifact();
      artifact
          .wheel()
          .filter(_ -> !wheel.isAltered())
          .ifPresent(name ->
              files.put(
                  name.release(),
                  file(
                      new WheelToVerify.Published(
                          name.fileName(), artifact.sha256(), Optional.empty()))));
    }
    VenvFileVerifier comparison = compareAll(files, Optional.empty());
    comparison.unchecked().forEach(leftOut);
    List<VerificationFinding> stray = new ArrayList<>(comparison.findings(Optional.empty()));
    List<WheelVerificationResult> results = new ArrayList<>();
    for (WheelVerificationResult wheel : wheels) {
      Optional<Release> release = wheel.artifact().release();
      results.add(
          release.filter(files::containsKey).isPresent() || wheel.isAltered()
              ? ofAnyWheel(wheel, comparison.findings(release), stray)
              : wheel.with(
                  new CheckNotRunResult(
                      "has no published wheel to compare its installed files with")));
    }
    for (Release seed : seeds.keySet()) {
      List<VerificationFinding> findings = comparison.findings(Optional.of(seed));
      if (findings.isEmpty()) {
        leftOut.accept(
            new VerificationCoverage.LeftOut(VerificationCoverage.Reason.SEED, seed.displayName()));
      } else {
        results.add(
            changed(WheelVerificationResult.unknown(DistributionFileId.of(seed), ""), findings));
      }
    }
    results.addAll(ofTheRest(comparison, stray));
    return results;
  }

  VenvFileVerifier compareAll(Map<Release, Path> files, Optional<Path> wheelFolder) {
    Map<Release, InstalledWheelComparer> wheels = new TreeMap<>();
    files.forEach((release, file) -> wheels.put(release, compare(release, file)));
    VenvFileVerifier comparison =
        new VenvFileVerifier(
            environment, new VenvFileVerifier.Expected(wheels, wheelFolder, false), base, python);
    warnUnchecked(
        comparison,
        VerificationCoverage.Reason.PYTEST_BYTECODE,
        "it is bytecode from pytest; delete it to be safe");
    warnUnchecked(
        comparison,
        VerificationCoverage.Reason.FILE_MANAGER,
        "a file manager left it, and Python does not load it");
    return comparison;
  }

  /// The user's own build has other metadata and machine code, and may lack files. That fails too,
  /// but nobody changed it after installation.
  ///
  /// @param stray loses the files that such a build explains
  private WheelVerificationResult ofAnyWheel(
      WheelVerificationResult wheel,
      List<VerificationFinding> changes,
      List<VerificationFinding> stray) {
    Optional<Set<String>> installed =
        wheel
            .artifact()
            .release()
            .filter(_ -> !changes.isEmpty())
            .flatMap(environment::asInstalled);
    if (installed.isEmpty()) {
      return changed(wheel, changes);
    }
    Predicate<VerificationFinding> ofBuild =
        one ->
            one.rule() == FindingType.INSTALLED_REMOVED
                || (installed.get().contains(one.member())
                    && (VerificationFinding.isInfo(one.member())
                        || NormalizedWheelFileList.isExtensionModule(one.member())
                        || BundledLibrary.fromPath(one.member()).isPresent()));
    if (changes.stream().noneMatch(ofBuild)) {
      return changed(wheel, changes);
    }
    stray.removeIf(
        ofBuild.or(
            one -> one.member().startsWith("../") && installed.get().contains(one.member())));
    String files =
        ProblemFormatter.abbreviateList(
            changes.stream()
                .sorted(VerificationFinding.WORST_FIRST)
                .map(VerificationFinding::member)
                .toList(),
            5);
    return WheelVerificationResult.unknown(
            wheel.artifact(),
            "is installed from another wheel than the published one (see "
                + files
                + "); if you built it, add --wheels DIR")
        .with(WheelPublicationInfo.Status.ALTERED);
  }

  /// The failures of the user's own projects, of `pyvenv.cfg`, and of files that belong to no
  /// package.
  List<WheelVerificationResult> ofTheRest(
      VenvFileVerifier comparison, List<VerificationFinding> stray) {
    List<WheelVerificationResult> results = new ArrayList<>();
    for (Release own : environment.ownReleases()) {
      List<VerificationFinding> findings = comparison.findings(Optional.of(own));
      if (!findings.isEmpty()) {
        results.add(
            changed(WheelVerificationResult.unknown(DistributionFileId.of(own), ""), findings));
      }
    }
    DistributionFileId config =
        DistributionFileId.named(environment.root().resolve(VirtualEnvironment.CONFIG).toString());
    base.obstacle()
        .ifPresent(why ->
            results.add(
                WheelVerificationResult.unknown(config, why)
                    .with(WheelPublicationInfo.Status.ALTERED)));
    if (!stray.isEmpty()) {
      results.add(
          changed(
              WheelVerificationResult.unknown(
                  DistributionFileId.named(environment.root().toString()), ""),
              stray));
    }
    return results;
  }

  private void warnUnchecked(
      VenvFileVerifier comparison, VerificationCoverage.Reason reason, String why) {
    List<String> files =
        comparison.unchecked().stream()
            .filter(one -> one.reason() == reason)
            .map(VerificationCoverage.LeftOut::name)
            .toList();
    if (!files.isEmpty()) {
      listener.warn(
          files.getFirst()
              + ResultAndFindingFormatter.andMore(files.size() - 1)
              + " was not checked: "
              + why);
    }
  }

  /// A changed installation differs, whatever its wheel gave.
  WheelVerificationResult changed(
      WheelVerificationResult wheel, List<VerificationFinding> changes) {
    if (changes.isEmpty()) {
      return wheel;
    }
    WheelToSdistStageResult old = wheel.outcome();
    List<VerificationFinding> all =
        new ArrayList<>(
            FindingExcerptLoader.attachInstalled(
                changes, environment.sitePackages(), environment.root()));
    String summary = ResultAndFindingFormatter.worst(all);
    all.addAll(old instanceof QuickCheckResult ? List.of() : old.findings());
    return wheel
        .with(
            WheelToSdistStageResult.of(
                WheelMatchLevel.DIFFERS, summary, old.causes(), old.remarks(), all))
        .with(WheelPublicationInfo.Status.ALTERED);
  }
}
