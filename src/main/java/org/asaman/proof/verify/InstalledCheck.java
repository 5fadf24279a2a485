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
import org.asaman.proof.check.installed.BasePython;
import org.asaman.proof.check.installed.EnvironmentComparison;
import org.asaman.proof.check.installed.HashedWheel;
import org.asaman.proof.check.installed.InstalledWheel;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.proof.input.HostedWheels;
import org.asaman.proof.input.Original;
import org.asaman.proof.input.WheelSelector;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.NotRun;
import org.asaman.proof.model.Publication;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.rules.Excerpts;

/// Compares a virtual environment with the published wheels of its packages.
///
/// @param compared remembers the comparison with each wheel file
record InstalledCheck(
    VirtualEnvironment environment,
    BasePython base,
    HostedWheels hosted,
    PythonInterpreter python,
    ProgressListener listener,
    Map<Path, InstalledWheel> compared) {
  /// @param sameVersion stands in where the environment's own Python is not known
  InstalledCheck(
      VirtualEnvironment environment,
      BasePython base,
      HostedWheels hosted,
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
  WheelSelector.Selected installed(Release release, WheelSelector.Selected selected) {
    return new WheelSelector.Selected(
        selected.wheels().stream()
            .filter(wheel -> wheel.release().equals(release))
            .min(Comparator.comparingLong(wheel -> compare(release, file(wheel)).distance()))
            .stream()
            .toList(),
        List.of(),
        selected.missing(),
        selected.yanked());
  }

  Path file(Original.Published wheel) {
    return hosted.store().verifiedPath(hosted.fetch(wheel));
  }

  InstalledWheel compare(Release release, Path wheel) {
    return compared.computeIfAbsent(
        wheel, _ -> new InstalledWheel(environment, release, HashedWheel.read(release, wheel)));
  }

  boolean isInstalled(Release release, Path wheel) {
    return compare(release, wheel).distance() == 0;
  }

  /// Adds what was changed after installation to the results of the environment's wheels.
  ///
  /// @param seeds the wheels that came with its Python, which get a result only if something was
  ///   changed
  /// @param leftOut takes the other seeds, and the files that were not checked
  List<VerificationResult> check(
      List<VerificationResult> wheels,
      Map<Release, Path> seeds,
      Consumer<Coverage.LeftOut> leftOut) {
    Map<Release, Path> files = new HashMap<>(seeds);
    for (VerificationResult wheel : wheels) {
      Artifact artifact = wheel.artifact();
      artifact
          .wheel()
          .filter(_ -> !wheel.isAltered())
          .ifPresent(name ->
              files.put(
                  name.release(),
                  file(
                      new Original.Published(
                          name.fileName(), artifact.sha256(), Optional.empty()))));
    }
    EnvironmentComparison comparison = compareAll(files, Optional.empty());
    comparison.unchecked().forEach(leftOut);
    List<Finding> stray = new ArrayList<>(comparison.findings(Optional.empty()));
    List<VerificationResult> results = new ArrayList<>();
    for (VerificationResult wheel : wheels) {
      Optional<Release> release = wheel.artifact().release();
      results.add(
          release.filter(files::containsKey).isPresent() || wheel.isAltered()
              ? ofAnyWheel(wheel, comparison.findings(release), stray)
              : wheel.with(
                  new NotRun("has no published wheel to compare its installed files with")));
    }
    for (Release seed : seeds.keySet()) {
      List<Finding> findings = comparison.findings(Optional.of(seed));
      if (findings.isEmpty()) {
        leftOut.accept(new Coverage.LeftOut(Coverage.Reason.SEED, seed.displayName()));
      } else {
        results.add(changed(VerificationResult.unknown(Artifact.of(seed), ""), findings));
      }
    }
    results.addAll(ofTheRest(comparison, stray));
    return results;
  }

  EnvironmentComparison compareAll(Map<Release, Path> files, Optional<Path> wheelFolder) {
    Map<Release, InstalledWheel> wheels = new TreeMap<>();
    files.forEach((release, file) -> wheels.put(release, compare(release, file)));
    EnvironmentComparison comparison =
        new EnvironmentComparison(
            environment,
            new EnvironmentComparison.Expected(wheels, wheelFolder, false),
            base,
            python);
    warnUnchecked(
        comparison,
        Coverage.Reason.PYTEST_BYTECODE,
        "it is bytecode from pytest; delete it to be safe");
    warnUnchecked(
        comparison,
        Coverage.Reason.FILE_MANAGER,
        "a file manager left it, and Python does not load it");
    return comparison;
  }

  /// The user's own build has other metadata and machine code, and may lack files. That fails too,
  /// but nobody changed it after installation.
  ///
  /// @param stray loses the files that such a build explains
  private VerificationResult ofAnyWheel(
      VerificationResult wheel, List<Finding> changes, List<Finding> stray) {
    Optional<Set<String>> installed =
        wheel
            .artifact()
            .release()
            .filter(_ -> !changes.isEmpty())
            .flatMap(environment::asInstalled);
    if (installed.isEmpty()) {
      return changed(wheel, changes);
    }
    Predicate<Finding> ofBuild =
        one ->
            one.rule() == Rule.INSTALLED_REMOVED
                || (installed.get().contains(one.member())
                    && (Finding.isInfo(one.member())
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
            changes.stream().sorted(Finding.WORST_FIRST).map(Finding::member).toList(), 5);
    return VerificationResult.unknown(
            wheel.artifact(),
            "is installed from another wheel than the published one (see "
                + files
                + "); if you built it, add --wheels DIR")
        .with(Publication.Status.ALTERED);
  }

  /// The failures of the user's own projects, of `pyvenv.cfg`, and of files that belong to no
  /// package.
  List<VerificationResult> ofTheRest(EnvironmentComparison comparison, List<Finding> stray) {
    List<VerificationResult> results = new ArrayList<>();
    for (Release own : environment.ownReleases()) {
      List<Finding> findings = comparison.findings(Optional.of(own));
      if (!findings.isEmpty()) {
        results.add(changed(VerificationResult.unknown(Artifact.of(own), ""), findings));
      }
    }
    Artifact config =
        Artifact.named(environment.root().resolve(VirtualEnvironment.CONFIG).toString());
    base.obstacle()
        .ifPresent(why ->
            results.add(VerificationResult.unknown(config, why).with(Publication.Status.ALTERED)));
    if (!stray.isEmpty()) {
      results.add(
          changed(
              VerificationResult.unknown(Artifact.named(environment.root().toString()), ""),
              stray));
    }
    return results;
  }

  private void warnUnchecked(EnvironmentComparison comparison, Coverage.Reason reason, String why) {
    List<String> files =
        comparison.unchecked().stream()
            .filter(one -> one.reason() == reason)
            .map(Coverage.LeftOut::name)
            .toList();
    if (!files.isEmpty()) {
      listener.warn(
          files.getFirst() + ResultText.andMore(files.size() - 1) + " was not checked: " + why);
    }
  }

  /// A changed installation differs, whatever its wheel gave.
  VerificationResult changed(VerificationResult wheel, List<Finding> changes) {
    if (changes.isEmpty()) {
      return wheel;
    }
    WheelOutcome old = wheel.outcome();
    List<Finding> all =
        new ArrayList<>(
            Excerpts.attachInstalled(changes, environment.sitePackages(), environment.root()));
    String summary = ResultText.worst(all);
    all.addAll(old instanceof Screening ? List.of() : old.findings());
    return wheel
        .with(WheelOutcome.of(Result.DIFFERS, summary, old.causes(), old.remarks(), all))
        .with(Publication.Status.ALTERED);
  }
}
