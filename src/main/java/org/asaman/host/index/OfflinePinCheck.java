package org.asaman.host.index;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.host.cache.DiskCacheStore;

/// Stands in for the index when a run with `--bundle` checks a locked wheel or sdist.
///
/// One person may have written both the build lock and the bundle, so their agreement shows
/// nothing. Only a hash in a reviewed file confirms a pin.
///
/// @param requirements the lines of the application's lock
/// @param constraints the user's build constraints, and not their copy in the build lock
public record OfflinePinCheck(
    DiskCacheStore store,
    Supplier<List<RequirementLine>> requirements,
    Supplier<List<InstallerBuildSettings.Constraint>> constraints) {

  /// Returns true if a reviewed file has the pin's hash. Throws if such a file, or the wheel's own
  /// metadata, contradicts the pin.
  boolean isConfirmed(LockedDistributionVerifier.Pin pin) {
    Path file = store.verifiedPath(pin.digest());
    List<RequirementLine> lines =
        requirements.get().stream().filter(line -> line.allows(pin.release())).toList();
    if (lines.stream().anyMatch(line -> FileHasher.matchesAny(file, line.hashesOf(pin.filename())))
        || constraints.get().stream()
            .anyMatch(constraint ->
                constraint.requirement().name().equals(pin.release().name())
                    && FileHasher.matchesAny(file, constraint.hashes()))) {
      return true;
    }
    for (RequirementLine line : lines) {
      // Hashes without file names need not cover every file of a release.
      if (!line.files().isEmpty() && !line.hashesOf(pin.filename()).isEmpty()) {
        throw invalidPin(pin, line.origin() + " has another hash for this file");
      }
    }
    // Each sdist is compared with its PKG-INFO when it is read.
    if (pin.isWheel() && !isWheelOf(pin.release(), file)) {
      throw invalidPin(pin, "its METADATA does not name " + pin.release().displayName());
    }
    return false;
  }

  private static boolean isWheelOf(Release release, Path wheel) {
    PackageMetadataHeaders headers = WheelMetadataReader.readHeaders(wheel);
    return headers.values("Name").stream()
            .findFirst()
            .flatMap(ProjectName::tryParse)
            .equals(Optional.of(release.name()))
        && headers.values("Version").stream()
            .findFirst()
            .flatMap(Version::tryParse)
            .map(Version::withoutLocal)
            .equals(Optional.of(release.version().withoutLocal()));
  }

  private static AsamanException invalidPin(LockedDistributionVerifier.Pin pin, String cause) {
    return pin.pinFile()
        .invalidPin(
            Message.of("the locked file " + pin.filename() + " is not the published one")
                .withCause(cause));
  }
}
