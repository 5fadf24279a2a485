package org.asaman.engine.lock.file;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;

/// Detects uv or pip settings that an attacker added to a build lock, such as an extra build tool
/// or environment variable.
///
/// The lock holds a copy of the user's settings, so a setting found only in the lock is suspicious.
/// But the user may just have removed that setting after locking. To allow that case, the local
/// cache remembers which settings the user once had.
public record InstallerSettingsTamperCheck(CacheStore store, PinnedBuildInputsFile file) {
  /// Records in the local cache that the uv or pip settings in `lock` came from the user. Call this
  /// only for a lock that was just created from the user's configuration.
  public void markTrusted(BuildLock lock) {
    lock.packages().values().forEach(entry -> requireTrusted(entry, entry.installer()));
  }

  /// Throws if a lock entry has uv or pip settings that did not come from the user's configuration.
  ///
  /// The lock in an offline bundle is exempt. A bundle does not include the configuration, and
  /// `asaman bundle` ran this check when creating it.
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
    if (!untrustedSettings.isEmpty() && file.kind() != PinnedBuildInputsFile.Kind.BUNDLE) {
      throw AsamanException.staleLock(
          file,
          (entry.source().isPresent() ? entry.release().displayName() : "the project")
              + " has extra settings that your own do not give: "
              + ProblemFormatter.abbreviateList(untrustedSettings, 10));
    }
  }

  /// Compares the uv or pip settings in a lock entry with the user's current ones, and returns any
  /// mismatch. A mismatch is an error when verifying, and a warning when building.
  ///
  /// Extra build tools, environment variables and config settings must be the same. The lock must
  /// also contain all of the user's build constraints and `no-binary` entries.
  public static Optional<Problem> findMismatch(
      PinnedBuildInputsFile file, LockedPackage entry, InstallerBuildSettings currentSettings) {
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
