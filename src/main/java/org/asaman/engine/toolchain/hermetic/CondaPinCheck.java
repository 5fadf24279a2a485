package org.asaman.engine.toolchain.hermetic;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.CondaRequirement;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;

/// Validates the pins of one build. Rejects conda packages and environment variables that neither
/// the source nor the user's settings require, and pins that violate the `libraries` setting.
public final class CondaPinCheck {
  private final CacheStore store;
  private final CondaToolchainProvider toolchainProvider;
  private final Map<String, String> markers;

  /// Set after the first failure to reach the channel, so that later checks do not wait for it
  /// again.
  private boolean channelUnreachable;

  public CondaPinCheck(
      CacheStore store, CondaToolchainProvider toolchainProvider, Map<String, String> markers) {
    this.store = store;
    this.toolchainProvider = toolchainProvider;
    this.markers = markers;
  }

  /// Throws if the pins of `source` are not justified. Calls are serialized, because most sources
  /// pin the same packages. Conda packages from a bundle are skipped, since `asaman bundle` has
  /// already checked them.
  ///
  /// @param toolchain all conda packages of the build, including the shared ones
  public synchronized void validate(
      PinFile pinFile, SourcePackage source, PinnedToolchain toolchain, ProgressListener listener) {
    NativeDependencyScanner scanner = new NativeDependencyScanner(source, store);
    for (String name : source.pins().switches()) {
      if (!scanner.findSpeedupFlags().contains(name)) {
        throw pinFile.invalidPin(source.subject() + ": its source has no switch " + name);
      }
    }
    if (pinFile.kind() == PinFile.Kind.BUNDLE) {
      return;
    }
    CondaRequirementCollector collector = new CondaRequirementCollector(source, scanner, markers);
    boolean isLock = pinFile.kind() != PinFile.Kind.RECORD_OR_RECIPE;
    if (isLock && toolchain.spec().isHermetic()) {
      List<String> unsatisfiedRequirements =
          toolchainProvider.findUnsatisfied(toolchain, collector.configuredLibraries());
      if (!unsatisfiedRequirements.isEmpty()) {
        throw pinFile.invalidPin(
            source.subject()
                + ": the setting 'libraries' requires "
                + ProblemFormatter.abbreviateList(unsatisfiedRequirements, 10)
                + ", which no pin meets");
      }
    }
    if (channelUnreachable) {
      return;
    }
    List<CondaPackage> unneededPackages;
    try {
      unneededPackages =
          findUnneeded(pinFile, collector, toolchain, CachePolicy.USE).isEmpty()
              ? List.of()
              : findUnneeded(pinFile, collector, toolchain, CachePolicy.REFRESH);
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
          pinFile.path()
              + ": conda-forge's index does not answer, so nothing confirms that the builds need all pinned packages; to check that, build once with that index");
      return;
    }
    if (!unneededPackages.isEmpty()) {
      throw pinFile.invalidPin(
          source.subject()
              + ": no requirement and no setting leads to conda-forge's "
              + ProblemFormatter.abbreviateList(
                  unneededPackages.stream().map(CondaPackage::displayName).toList(), 10));
    }
  }

  /// Checks the files of the build's rootfs against the version constraints in the `libraries`
  /// setting. Python and the compilers are checked only in strict mode (verification), because
  /// every build would otherwise wait here for their download.
  private void checkVersionConstraints(
      PinFile pinFile, CondaRequirementCollector collector, PinnedToolchain toolchain) {
    ToolchainSpec spec = toolchain.spec();
    List<CondaRequirement> constraints =
        new ArrayList<>(spec.isHermetic() ? collector.configuredLibraries() : List.of());
    if (pinFile.strict()) {
      // Skip the sysroot: the glibc version is checked when the pins are parsed, and another
      // package may legitimately replace glibc's `iconv`.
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
      throw pinFile.invalidPin(
          collector.source().subject()
              + ": conda-forge's "
              + ProblemFormatter.abbreviateList(violations, 3));
    }
  }

  /// Returns the pinned packages that no requirement accounts for. The expensive steps, scanning
  /// the source and querying conda-forge for the project's libraries, run only while such packages
  /// remain.
  private List<CondaPackage> findUnneeded(
      PinFile pinFile,
      CondaRequirementCollector collector,
      PinnedToolchain toolchain,
      CachePolicy cachePolicy) {
    // Always allow git for a build record, which does not say whether its sdist came from a project
    // folder.
    Set<CondaRequirement> requirements =
        new HashSet<>(
            toToolRequirements(
                pinFile.kind() == PinFile.Kind.RECORD_OR_RECIPE && toolchain.spec().isHermetic()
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
    // Follow only the pkg-config files of packages already known to be needed. Otherwise a package
    // could justify its own pin.
    do {
      unneededPackages = toolchainProvider.findUnneeded(toolchain, requirements, CachePolicy.USE);
    } while (!unneededPackages.isEmpty()
        && requirements.addAll(
            collector.findPkgConfigProviders(
                new LibraryCompatibilityCheck(
                        toolchainProvider.readContents(toolchain.without(unneededPackages)))
                    .findRequiredModules(libraries))));
    return unneededPackages;
  }

  static List<CondaRequirement> toToolRequirements(List<String> requirements) {
    return requirements.stream().map(CondaRequirement.Kind.TOOL::of).toList();
  }
}
