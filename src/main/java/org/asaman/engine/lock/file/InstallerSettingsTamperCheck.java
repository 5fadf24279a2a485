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
/// A setting in the build lock is trusted if the user's own configuration has it now, or had it
/// earlier. The local cache remembers the earlier settings.
public record InstallerSettingsTamperCheck(CacheStore store, PinnedBuildInputsFile file) {
  /// Marks the uv or pip settings in a build lock as trusted. Call this only if the lock was just
  /// created from the user's own configuration.
  ///
  /// This works because [#requireTrusted] remembers the settings that it is given.
  public void markTrusted(BuildLock lock) {
    lock.packages().values().forEach(entry -> requireTrusted(entry, entry.installer()));
  }

  /// Throws if an entry of the build lock has uv or pip settings that the user never configured.
  ///
  /// Offline bundles are exempt, because they do not include the user's configuration. They were
  /// already checked by `asaman bundle`.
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

  /// Returns a problem if the uv or pip settings saved in the build lock differ from the user's
  /// current settings. The problem fails a verification, but is only a warning in a build.
  ///
  /// The build lock is allowed to be stricter: it may have additional build constraints and
  /// `no-binary` entries.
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
