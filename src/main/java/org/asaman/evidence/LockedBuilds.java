package org.asaman.evidence;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedBuildRequirement;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.formats.config.AppliedPatch;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.read.WheelFile;

/// Describes how a wheel was built, from the build lock. `verify wheels` proves that lock, but no
/// build record.
public final class LockedBuilds {
  private LockedBuilds() {}

  /// Describes the wheel with this hash. Its file need not be there.
  public static SbomWheelEntry describe(PlannedWheel planned, Hash hash) {
    return describe(planned, hash, Set.of());
  }

  /// Like [#describe(PlannedWheel, Hash)], for a wheel whose patches may not have taken effect.
  ///
  /// @param unconfirmedFixes the IDs of the security advisories that the SBOM must not report as
  ///   fixed
  public static SbomWheelEntry describe(
      PlannedWheel planned, Hash hash, Set<String> unconfirmedFixes) {
    Release release = planned.wheel().map(WheelFile::release).orElseGet(planned::lockedRelease);
    ProjectConfig config = planned.target().input().config();
    SbomPythonPackage wheel =
        new SbomPythonPackage(
            release.name().value(),
            release.version().toString(),
            hash.hex(),
            planned
                .wheel()
                .filter(file -> file.exists() && file.hash().equals(hash))
                .map(WheelFile::file),
            Optional.empty(),
            planned.entry().stream()
                .flatMap(entry -> patches(entry, config).stream())
                .map(patch -> patch.withoutFixes(unconfirmedFixes))
                .toList());
    BuildLock lock = planned.buildLock();
    return planned
        .entry()
        .map(entry ->
            new SbomWheelEntry(
                wheel,
                RebuildRecipe.PublishedFile.describe(entry.sdist()),
                tools(entry, lock, config),
                lock.toolchain()
                    .map(shared -> shared.with(entry.pins()).packages())
                    .orElse(List.of()),
                entry.crates().crates(),
                entry.crates().otherCrates(),
                entry.pins().wraps(),
                List.of(),
                false))
        .orElseGet(() -> SbomWheelEntry.withoutBuildInputs(wheel, Optional.empty(), true));
  }

  private static List<AppliedPatch> patches(LockedPackage entry, ProjectConfig config) {
    return AppliedPatch.listedIn(
        entry.settings(), config.forPackage(entry.release().name(), entry.release().version()));
  }

  /// Returns a package's build tools, and then the tools that built any of them from source.
  private static List<SbomPythonPackage> tools(
      LockedPackage entry, BuildLock lock, ProjectConfig config) {
    return Stream.concat(Stream.of(entry), lock.sourceBuildEntries(entry.release()))
        .flatMap(user -> lock.toolPins(user).stream())
        .map(pin -> tool(pin, lock, config))
        .distinct()
        .toList();
  }

  /// A build tool has patches only if it is built from source. The application may have a patched
  /// copy of a package whose published wheel serves as a build tool.
  private static List<AppliedPatch> toolPatches(
      Release tool, BuildLock lock, ProjectConfig config) {
    LockedBuildRequirement requirement = lock.requirement(tool);
    LockedPackage entry = lock.packages().get(tool);
    boolean isBuilt =
        requirement.isSourceOnly()
            || (lock.fromSource() && requirement.prebuiltWheelReason().isEmpty());
    return isBuilt && entry != null
        ? AppliedPatch.confirmedIn(
            entry.settings(), config.forPackage(tool.name(), tool.version()), _ -> false)
        : List.of();
  }

  /// A build tool gets a hash only if the lock allows a single wheel of it.
  private static SbomPythonPackage tool(
      PinnedBuildRequirement pin, BuildLock lock, ProjectConfig config) {
    List<String> hashes =
        lock.filesFor(pin).orElse(List.of()).stream()
            .filter(DistributionFile::isWheel)
            .map(file -> file.sha256().orElse(""))
            .toList();
    return new SbomPythonPackage(
        pin.name().value(),
        pin.version().toString(),
        hashes.size() == 1 ? hashes.getFirst() : "",
        Optional.empty(),
        Optional.empty(),
        toolPatches(pin.release(), lock, config));
  }
}
