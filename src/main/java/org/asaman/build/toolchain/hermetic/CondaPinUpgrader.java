package org.asaman.build.toolchain.hermetic;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.build.conda.CondaRequirement;
import org.asaman.build.conda.CondaSolverResult;
import org.asaman.build.conda.CondaToolchainProvider;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedToolchain;

/// Upgrades selected conda packages, such as OpenSSL, in the pinned build environment of one Python
/// package.
///
/// Changes as few other conda packages as possible. If a selected package cannot be upgraded to its
/// newest version, tells the user why.
public record CondaPinUpgrader(
    DiskCacheStore store,
    CondaToolchainProvider toolchainProvider,
    Map<String, String> markers,
    CondaPackageUpgradeFilter upgradeFilter,
    LockedPackage lockedPackage,
    SourcePackage source,
    ProgressListener listener) {
  /// Upgrades the conda packages named with `--upgrade NAME`, and returns the build's new pins.
  public PackagePins upgrade() {
    List<CondaRequirement> requirements = collectRequirements();
    Optional<Set<String>> linkedLibraries =
        upgradeFilter
            .librariesBundledBy(lockedPackage)
            .or(() ->
                Optional.of(
                    toolchainProvider.findLinkablePackages(currentToolchain(), requirements)));
    List<List<CondaPackage>> libraries =
        upgradeFilter.names().stream()
            .map(name -> upgradeFilter.packagesToUpgrade(name, lockedPackage, linkedLibraries))
            .toList();
    CondaSolverResult solution =
        toolchainProvider.upgrade(currentToolchain(), requirements, flatten(libraries));
    PinnedToolchain upgradedToolchain =
        currentToolchain().with(new PackagePins(solution.packages(), List.of()));
    report(solution.heldBack(), upgradedToolchain, libraries, requirements);
    solution.withdrawnNames().stream().distinct().forEach(this::warnOfWithdrawnPin);
    return new PackagePins(
        upgradedToolchain.packages().stream()
            .filter(pin -> !upgradeFilter.sharedToolchain().packages().contains(pin))
            .toList(),
        lockedPackage.pins().switches(),
        lockedPackage.pins().wraps());
  }

  /// Tells the user which libraries in the wheel are still not at their newest version. Call this
  /// after an upgrade.
  public void reportHeldBack() {
    List<List<CondaPackage>> libraries =
        upgradeFilter.librariesBundledBy(lockedPackage).orElse(Set.of()).stream()
            .sorted()
            .flatMap(name -> ExceptionTranslator.tryParse(() -> ProjectName.of(name)).stream())
            .map(name -> upgradeFilter.packagesOf(name, lockedPackage))
            .distinct()
            .toList();
    if (!libraries.isEmpty()) {
      List<CondaRequirement> requirements = collectRequirements();
      report(
          toolchainProvider.findHeldBack(currentToolchain(), requirements, flatten(libraries)),
          currentToolchain(),
          libraries,
          requirements);
    }
  }

  private void warnOfWithdrawnPin(String name) {
    String version = pinnedVersion(name, currentToolchain());
    listener.warn(
        Message.of("conda-forge has withdrawn the locked build of " + name + " " + version)
            .at(source.subject())
            .withCause("no newer build fits, so it stays in the build lock")
            .withHints(
                source.settingsHint(
                    "to use another version",
                    Map.of(PackageSettings.LIBRARIES.key(), List.of(name + "!=" + version)))));
  }

  private PinnedToolchain currentToolchain() {
    return upgradeFilter.sharedToolchain().with(lockedPackage.pins());
  }

  private static List<CondaPackage> flatten(List<List<CondaPackage>> libraries) {
    return libraries.stream().flatMap(List::stream).distinct().toList();
  }

  private List<CondaRequirement> collectRequirements() {
    CondaRequirementCollector collector =
        new CondaRequirementCollector(source, new NativeDependencyScanner(source, store), markers);
    return Stream.concat(
            collector.configuredLibraries().stream(),
            collector.detectLibraries(toolchainProvider::findLibraries).stream())
        .toList();
  }

  /// Tells the user which conda package blocks the upgrade of each library.
  ///
  /// If several packages block an upgrade, prefers one that is not part of the library itself. For
  /// example, `libxml2-devel` always requires the matching version of `libxml2`, so it is not the
  /// real cause.
  private void report(
      List<CondaSolverResult.HeldBackPackage> heldBack,
      PinnedToolchain toolchain,
      List<List<CondaPackage>> libraries,
      List<CondaRequirement> requirements) {
    for (List<CondaPackage> library : libraries) {
      List<String> names = library.stream().map(CondaPackage::name).toList();
      heldBack.stream()
          .filter(pkg -> names.contains(pkg.name()))
          .min(
              Comparator.comparing(
                  (CondaSolverResult.HeldBackPackage pkg) -> names.contains(pkg.requiredBy())))
          .ifPresent(pkg ->
              listener.note(
                  Message.of(
                          "cannot upgrade the library %s to %s, so it is locked at %s"
                              .formatted(
                                  pkg.name(),
                                  pkg.newestVersion(),
                                  pinnedVersion(pkg.name(), toolchain)))
                      .at(source.subject())
                      .withCause(pkg.describeCause(requirements))));
    }
  }

  private static String pinnedVersion(String name, PinnedToolchain toolchain) {
    return toolchain.packagesFor(toolchain.spec().platform()).stream()
        .filter(pin -> pin.name().equals(name))
        .flatMap(pin -> pin.version().stream())
        .findFirst()
        .orElse("");
  }
}
