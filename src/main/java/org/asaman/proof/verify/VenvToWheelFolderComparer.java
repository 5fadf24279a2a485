package org.asaman.proof.verify;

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
import org.asaman.engine.build.output.AvailableWheelInventory;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.NormalizedWheelFileList;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.installed.ProjectLockedPackages;
import org.asaman.proof.check.installed.VenvFileVerifier;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.proof.input.InstallableWheelFinder;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelPublicationInfo;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.VerificationPolicy;
import org.asaman.proof.policy.VerificationRunResult;

/// Compares a virtual environment with the user's lock and a folder of wheels, and with no source.
final class VenvToWheelFolderComparer {
  private final VenvToPublishedWheelsComparer check;
  private final VirtualEnvironment environment;
  private final AvailableWheelInventory folder;
  private final Optional<ProjectLockedPackages> lock;

  /// The wheel that each package is compared with, and its result unless a file differs.
  private final Map<Release, Path> wheels = new TreeMap<>();

  private final SortedMap<Release, WheelVerificationResult> results = new TreeMap<>();
  private final List<VerificationCoverage.LeftOut> leftOut = new ArrayList<>();

  VenvToWheelFolderComparer(VenvToPublishedWheelsComparer check, AvailableWheelInventory folder) {
    this.check = check;
    this.environment = check.environment();
    this.folder = folder;
    this.lock = ProjectLockedPackages.of(environment);
  }

  VerificationRunResult run(VerificationPolicy policy) {
    environment.releases().forEach(this::identify);
    if (results.isEmpty()) {
      throw AsamanException.badFile(
          environment.root(),
          "has none of your packages, so there is nothing to compare",
          Hint.of("install the wheels first"));
    }
    warn();
    VenvFileVerifier comparison = check.compareAll(wheels, Optional.of(folder.location()));
    wheels
        .keySet()
        .forEach(release -> {
          List<VerificationFinding> findings = comparison.findings(Optional.of(release));
          if (!findings.isEmpty()) {
            results.put(
                release,
                check.changed(
                    results.getOrDefault(
                        release,
                        WheelVerificationResult.unknown(DistributionFileId.of(release), "")),
                    findings));
          } else if (!results.containsKey(release)) {
            leftOut.add(
                new VerificationCoverage.LeftOut(
                    VerificationCoverage.Reason.SEED, release.displayName()));
          }
        });
    leftOut.addAll(comparison.unchecked());
    if (lock.isEmpty()) {
      leftOut.add(
          new VerificationCoverage.LeftOut(
              VerificationCoverage.Reason.NO_LOCK, environment.root().toString()));
    }
    List<WheelVerificationResult> all = new ArrayList<>(results.values());
    all.addAll(check.ofTheRest(comparison, comparison.findings(Optional.empty())));
    return policy.decide(
        all,
        new VerificationCoverage(
            Optional.of(environment.python()),
            leftOut,
            List.of(),
            false,
            Optional.empty(),
            Optional.of(folder.location()),
            false));
  }

  /// Finds the wheel that a package was installed from.
  private void identify(Release release) {
    boolean built = !folder.versions(release.name()).isEmpty();
    if (environment.ownReleases().contains(release)) {
      leftOut.add(
          new VerificationCoverage.LeftOut(
              VerificationCoverage.Reason.OWN_PROJECT, release.displayName()));
    } else if (new VenvSeedPackageDetector(check).isSeed(release)
        && !(built && lock.map(one -> one.names(release.name())).orElse(true))) {
      identifySeed(release);
    } else if (lock.isPresent()
        && !lock.get().has(release)
        && !isLabelledBuild(release, lock.get())) {
      failAsUnlocked(release, lock.get());
    } else {
      identifyAmongOurs(release);
    }
  }

  /// Whether asaman built it from a locked version, and the build added a local label.
  private boolean isLabelledBuild(Release release, ProjectLockedPackages locked) {
    Version plain = release.version().withoutLocal();
    return locked.has(new Release(release.name(), plain))
        && folder.wheelsOf(release).stream()
            .flatMap(wheel -> wheel.buildRecord().stream())
            .anyMatch(
                record -> Version.tryParse(record.inputs().version()).equals(Optional.of(plain)));
  }

  /// The lock need not have a seed package. If it does, only Python's own may have another version.
  private void identifySeed(Release release) {
    Optional<Path> bundled = new VenvSeedPackageDetector(check).bundled(release);
    if (bundled.isEmpty()
        && lock.isPresent()
        && lock.get().names(release.name())
        && !lock.get().has(release)) {
      failAsUnlocked(release, lock.get());
      return;
    }
    bundled
        .or(() -> published(release))
        .ifPresentOrElse(
            wheel -> wheels.put(release, wheel),
            () ->
                fail(
                    release,
                    WheelMatchLevel.UNKNOWN,
                    "equals no wheel of your Python, and none that your index gave; check the index, or add it to your lock"));
  }

  private void failAsUnlocked(Release release, ProjectLockedPackages locked) {
    String files =
        ProblemFormatter.abbreviateList(locked.files().stream().map(Path::toString).toList(), 3);
    List<String> pins = locked.pins(release.name()).stream().map(String::valueOf).toList();
    fail(
        release,
        WheelMatchLevel.DIFFERS,
        pins.isEmpty()
            ? "is installed, but is not in " + files + "; uninstall it, or add it there"
            : "is installed, but is locked at %s in %s; run asaman sync, or install again as asaman build says"
                .formatted(ProblemFormatter.abbreviateList(pins, 3), files));
  }

  private void identifyAmongOurs(Release release) {
    Optional<AvailableWheelInventory.CheckedWheel> ours =
        folder.wheelsOf(release).stream()
            .min(
                Comparator.comparingLong(wheel -> check.compare(release, wheel.file()).distance()));
    boolean same =
        ours.filter(wheel ->
                check.isInstalled(release, wheel.file()) && !hasMore(release, wheel.file()))
            .isPresent();
    Optional<Path> published = same ? Optional.empty() : published(release);
    published
        .or(() -> ours.map(AvailableWheelInventory.CheckedWheel::file))
        .ifPresent(wheel -> wheels.put(release, wheel));
    String what = published.isPresent() ? "the published wheel is installed" : "is installed";
    if (ours.isEmpty()) {
      fail(
          release,
          WheelMatchLevel.DIFFERS,
          what + ", and " + folder.location() + " has no wheel of it; build it, or uninstall it");
    } else if (published.isPresent()) {
      fail(
          release,
          WheelMatchLevel.DIFFERS,
          what
              + ", not the one in "
              + folder.location()
              + "; run asaman sync, or install again as asaman build says");
    } else {
      results.put(release, equal(ours.get()));
    }
  }

  private void warn() {
    folder.warnings().forEach(text -> check.listener().warn(text));
    Set<ProjectName> installed =
        results.keySet().stream().map(Release::name).collect(Collectors.toSet());
    List<String> unused =
        folder.byRelease().keySet().stream()
            .filter(release -> !installed.contains(release.name()))
            .map(Release::displayName)
            .toList();
    if (!unused.isEmpty()) {
      check
          .listener()
          .note(
              "in "
                  + folder.location()
                  + ", and not installed: "
                  + ProblemFormatter.abbreviateList(unused, 10));
    }
  }

  /// Whether the installer wrote modules for a release that the wheel lacks.
  private boolean hasMore(Release release, Path wheel) {
    NormalizedWheelFileList installed =
        NormalizedWheelFileList.of(
            environment.asInstalled(release).orElse(Set.of()).stream()
                .filter(path -> !path.startsWith("../"))
                .toList());
    return !NormalizedWheelFileList.of(ZipArchive.listFileNames(wheel).orElse(List.of()))
        .findMissingPaths(installed)
        .isEmpty();
  }

  private WheelVerificationResult equal(AvailableWheelInventory.CheckedWheel wheel) {
    DistributionFileId artifact =
        DistributionFileId.of(WheelName.of(wheel.file()), wheel.hash().hex());
    List<MismatchOrFailureCause> causes =
        AvailableWheelInventory.hasRecord(wheel.file())
                || folder.needsNoBuildRecord().test(wheel.file())
            ? List.of()
            : List.of(MismatchOrFailureCause.NO_RECORD);
    return WheelVerificationResult.of(
        artifact,
        WheelToSdistStageResult.of(
            WheelMatchLevel.MATCH,
            "is installed as " + wheel.file() + " has it",
            causes,
            List.of(),
            List.of()));
  }

  private void fail(Release release, WheelMatchLevel result, String why) {
    results.put(
        release,
        WheelVerificationResult.of(
                DistributionFileId.of(release), WheelToSdistStageResult.of(result, why))
            .with(WheelPublicationInfo.Status.ALTERED));
  }

  /// The published wheel, if that is installed.
  private Optional<Path> published(Release release) {
    PublishedDistributionFetcher hosted = check.hosted();
    try {
      return new InstallableWheelFinder(
              hosted.store(),
              hosted.index(),
              check.python(),
              PublishedDistributionFetcher.Kind.BEST)
          .select(DependencyToVerify.of(release)).wheels().stream()
              .map(check::file)
              .filter(wheel -> check.isInstalled(release, wheel))
              .findFirst();
    } catch (AsamanException _) {
      return Optional.empty(); // the package fails all the same
    }
  }
}
