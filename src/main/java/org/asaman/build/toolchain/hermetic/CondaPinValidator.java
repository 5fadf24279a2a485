package org.asaman.build.toolchain.hermetic;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.asaman.build.conda.CondaRequirement;
import org.asaman.build.conda.CondaToolchainProvider;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.ToolchainSpec;

/// Rejects unneeded conda packages and environment variables in a build lock file. Each one must be
/// required by the source code being built, or by the user's settings.
///
/// Also checks that the pinned library versions satisfy the user's `libraries` setting.
public final class CondaPinValidator {
  private final DiskCacheStore store;
  private final CondaToolchainProvider toolchainProvider;
  private final Map<String, String> markers;

  /// True once a request to the conda channel has failed. Later checks then skip the channel
  /// instead of waiting for another timeout.
  private boolean channelUnreachable;

  public CondaPinValidator(
      DiskCacheStore store, CondaToolchainProvider toolchainProvider, Map<String, String> markers) {
    this.store = store;
    this.toolchainProvider = toolchainProvider;
    this.markers = markers;
  }

  /// Throws if `pinFile` lists a conda package or environment variable that the build does not
  /// need.
  ///
  /// Concurrent builds usually pin the same packages. This method is synchronized so that only the
  /// first thread checks those packages, and the others reuse the cached result.
  public synchronized void validate(
      PinnedBuildInputsFile pinFile,
      SourcePackage source,
      PinnedToolchain toolchain,
      ProgressListener listener) {
    NativeDependencyScanner scanner = new NativeDependencyScanner(source, store);
    for (String name : source.pins().switches()) {
      if (!scanner.findSpeedupFlags().contains(name)) {
        throw invalidToolchain(
            pinFile,
            source,
            "the lock sets the variable " + name + ", but the source has no such build option");
      }
    }
    // Skip the conda package checks for an offline bundle. `asaman bundle` already ran them when it
    // created the bundle.
    if (pinFile.kind() == PinnedBuildInputsFile.Kind.BUNDLE) {
      return;
    }
    CondaRequirementCollector collector = new CondaRequirementCollector(source, scanner, markers);
    boolean isLock = pinFile.kind() != PinnedBuildInputsFile.Kind.RECORD_OR_RECIPE;
    if (isLock && toolchain.spec().isHermetic()) {
      List<String> unsatisfiedRequirements =
          toolchainProvider.findUnsatisfied(toolchain, collector.configuredLibraries());
      if (!unsatisfiedRequirements.isEmpty()) {
        throw invalidToolchain(
            pinFile,
            source,
            "the `libraries` setting requires "
                + ProblemFormatter.abbreviateList(unsatisfiedRequirements, 10)
                + ", which no locked package satisfies");
      }
    }
    if (toolchainProvider.isOffline()) {
      checkVersionConstraints(pinFile, collector, toolchain);
      listener.skippedOffline(
          OnlineCheck.CONDA_PACKAGES,
          toolchain.packages().stream().map(CondaPackage::displayName).toArray(String[]::new));
      return;
    }
    if (channelUnreachable) {
      return;
    }
    List<CondaPackage> unneededPackages;
    try {
      unneededPackages =
          findUnneeded(pinFile, collector, toolchain, CachePolicy.USE, listener).isEmpty()
              ? List.of()
              : findUnneeded(pinFile, collector, toolchain, CachePolicy.REFRESH, listener);
      if (unneededPackages.isEmpty() && isLock) {
        checkVersionConstraints(pinFile, collector, toolchain);
      }
    } catch (AsamanException e) {
      if (pinFile.strict() || !(e.problem() instanceof Problem.IndexFailed)) {
        throw e;
      }
      channelUnreachable = true;
      listener.onEvent(new ProgressEvent.UncacheableRun());
      listener.warn(
          Message.of("cannot check that the builds need all locked conda packages")
              .at(pinFile.path())
              .withCause("conda-forge, which provides compilers and libraries, is unreachable")
              .withHints(Hint.of("to run this check, build again when conda-forge is reachable")));
      return;
    }
    if (!unneededPackages.isEmpty()) {
      throw invalidToolchain(
          pinFile,
          source,
          "no requirement or setting needs conda-forge's "
              + ProblemFormatter.abbreviateList(
                  unneededPackages.stream().map(CondaPackage::displayName).toList(), 10));
    }
  }

  /// Throws if the pinned conda packages violate a version constraint in the `libraries` setting.
  ///
  /// When verifying wheels (strict mode), also checks the versions of Python and the compilers.
  /// Ordinary builds skip this extra check, because it would have to wait until Python and the
  /// compilers are downloaded.
  private void checkVersionConstraints(
      PinnedBuildInputsFile pinFile,
      CondaRequirementCollector collector,
      PinnedToolchain toolchain) {
    ToolchainSpec spec = toolchain.spec();
    List<CondaRequirement> constraints =
        new ArrayList<>(spec.isHermetic() ? collector.configuredLibraries() : List.of());
    if (pinFile.strict()) {
      // Skip glibc (SYSROOT). Its version was already checked when the build lock file was parsed.
      // Also, `findViolations` could report a false conflict, because glibc and other packages each
      // ship a file named `iconv`.
      spec.versions().keySet().stream()
          .filter(component -> component != ToolchainSpec.Component.SYSROOT)
          .filter(component -> component != ToolchainSpec.Component.RUST || collector.needsRust())
          .map(spec::requirement)
          .map(CondaRequirement.Kind.TOOL::of)
          .forEach(constraints::add);
    }
    constraints.removeIf(requirement -> requirement.versionConstraint().isBlank());
    List<String> violations =
        constraints.isEmpty()
            ? List.of()
            : toolchainProvider.findViolations(toolchain, constraints);
    if (!violations.isEmpty()) {
      throw invalidToolchain(
          pinFile,
          collector.source(),
          "conda-forge's " + ProblemFormatter.abbreviateList(violations, 3));
    }
  }

  private static AsamanException invalidToolchain(
      PinnedBuildInputsFile pinFile, SourcePackage source, String cause) {
    return pinFile.invalidPin(
        Message.of("the locked build environment of " + source.subject() + " is invalid")
            .withCause(cause));
  }

  /// Returns the pinned conda packages that the build does not need.
  ///
  /// Detecting the needed libraries is slow, because it scans the source and queries conda-forge.
  /// Detection is therefore skipped if every pin is already needed for a compiler, or for a library
  /// that the user configured.
  private List<CondaPackage> findUnneeded(
      PinnedBuildInputsFile pinFile,
      CondaRequirementCollector collector,
      PinnedToolchain toolchain,
      CachePolicy cachePolicy,
      ProgressListener listener) {
    // Count `git` as needed if the pins come from a `.build.json` file or a recipe (a file of build
    // instructions). The wheel may have been built from a local project, which needs git, and
    // `.build.json` does not say whether it was.
    Set<CondaRequirement> requirements =
        new HashSet<>(
            toToolRequirements(
                pinFile.kind() == PinnedBuildInputsFile.Kind.RECORD_OR_RECIPE
                        && toolchain.spec().isHermetic()
                    ? List.of("git")
                    : collector.gitRequirements()));
    List<CondaPackage> unneededPackages =
        toolchainProvider.findUnneeded(toolchain, requirements, cachePolicy);
    if (unneededPackages.isEmpty() || !toolchain.spec().isHermetic()) {
      return unneededPackages;
    }
    requirements.addAll(toToolRequirements(collector.compilerRequirements(toolchain.spec())));
    List<CondaRequirement> libraries = new ArrayList<>(collector.configuredLibraries());
    requirements.addAll(libraries);
    if (!toolchainProvider.findUnneeded(toolchain, requirements, CachePolicy.USE).isEmpty()) {
      Function<Release, List<String>> condaForgeLibraries =
          release -> toolchainProvider.findLibrariesOfAnyRelease(release.name(), cachePolicy);
      libraries.addAll(collector.detectAllCandidates(condaForgeLibraries));
      requirements.addAll(libraries);
      if (toolchain.spec().rules().allowsUnmappedLibraries()) {
        requirements.addAll(collector.detectUnmappedLibraries(condaForgeLibraries));
      }
    }
    collector.reportReasons(libraries, toolchain.packages(), listener);
    // A conda package can require further packages in its pkg-config (.pc) files. Add those
    // requirements until no new ones appear. Ignore the .pc files of `unneededPackages`, or a
    // package that an attacker pinned could declare itself as required.
    do {
      unneededPackages = toolchainProvider.findUnneeded(toolchain, requirements, CachePolicy.USE);
    } while (!unneededPackages.isEmpty()
        && requirements.addAll(
            collector.findPkgConfigProviders(
                new CondaLibraryConsistencyCheck(
                        toolchainProvider.readContents(toolchain.without(unneededPackages)))
                    .findRequiredModules(libraries))));
    return unneededPackages;
  }

  static List<CondaRequirement> toToolRequirements(List<String> requirements) {
    return requirements.stream().map(CondaRequirement.Kind.TOOL::of).toList();
  }
}
