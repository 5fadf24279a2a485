package org.asaman.engine.lock.file;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;

/// Rejects installer settings in a build lock (extra build tools, environment variables and config
/// settings) that the user's own uv or pip settings do not contain.
///
/// A setting that the user has since removed looks the same as one that an attacker added. To tell
/// them apart, the cache records which locked settings once came from the user.
public record LockedSettingsCheck(CacheStore store, PinFile file) {
  /// Records the installer settings of a lock as trusted. The lock must have just been created from
  /// the user's settings.
  public void markTrusted(BuildLock lock) {
    lock.packages().values().forEach(entry -> requireTrusted(entry, entry.installer()));
  }

  /// Throws if the entry has installer settings that did not come from the user. Offline bundles
  /// are exempt: they ship without the user's settings, and `asaman bundle` has already checked
  /// them.
  public void requireTrusted(LockedPackage entry, InstallerBuildSettings currentSettings) {
    AsamanException.throwIfAny(
        findMismatch(file, entry, currentSettings).filter(_ -> file.strict()).stream().toList());
    List<String> untrustedSettings = new ArrayList<>();
    for (InstallerBuildSettings.Setting setting : entry.installer().addedBuildInputs().entries()) {
      Digest key =
          Digest.ofLines(
              "given setting 1",
              file.path().toAbsolutePath().normalize().toString(),
              entry.release().toString(),
              setting.toString());
      if (currentSettings.entries().contains(setting)) {
        store.putValue(key, key);
      } else if (currentSettings.entries().stream().noneMatch(setting::hasSameName)
          && store.findValue(key).isEmpty()) {
        untrustedSettings.add(setting.toString());
      }
    }
    if (!untrustedSettings.isEmpty() && file.kind() != PinFile.Kind.BUNDLE) {
      throw AsamanException.staleLock(
          file,
          (entry.source().isPresent() ? entry.release().displayName() : "the project")
              + " has extra settings that your own do not give: "
              + ProblemFormatter.abbreviateList(untrustedSettings, 10));
    }
  }

  /// Returns a problem if the locked installer settings add different build inputs than the current
  /// ones, or lack one of their build constraints or `no-binary` entries. This fails a
  /// verification, but is only a warning in a build.
  public static Optional<Problem> findMismatch(
      PinFile file, LockedPackage entry, InstallerBuildSettings currentSettings) {
    InstallerBuildSettings lockedSettings = entry.installer();
    InstallerBuildSettings restrictions =
        currentSettings.filterByKind(
            InstallerBuildSettings.Kind.BUILD_CONSTRAINT_DEPENDENCIES,
            InstallerBuildSettings.Kind.NO_BINARY_PACKAGE);
    return lockedSettings.addedBuildInputs().isEquivalentTo(currentSettings.addedBuildInputs())
            && lockedSettings.containsAll(restrictions)
        ? Optional.empty()
        : Optional.of(
            new Problem.StaleLock(
                file,
                "it has extra settings, or lacks yours ("
                    + describeChanges(lockedSettings.lockLines(), currentSettings.lockLines())
                    + ")",
                ""));
  }

  public static String describeChanges(List<String> lockedSettings, List<String> currentSettings) {
    List<String> changes =
        Stream.concat(
                currentSettings.stream()
                    .filter(setting -> !lockedSettings.contains(setting))
                    .map(setting -> "added " + setting),
                lockedSettings.stream()
                    .filter(setting -> !currentSettings.contains(setting))
                    .map(setting -> "removed " + setting))
            .toList();
    return changes.isEmpty()
        ? "in a different order"
        : ProblemFormatter.abbreviateList(changes, 10);
  }
}
