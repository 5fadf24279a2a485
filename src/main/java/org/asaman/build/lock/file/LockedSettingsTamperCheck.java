package org.asaman.build.lock.file;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.cache.DiskCacheStore;

/// Detects tampering with the uv and pip settings that are saved in the build lock. For example, an
/// attacker could add a build tool or an environment variable there.
///
/// A saved setting is trusted if it also appears in the user's own configuration. asaman remembers
/// trusted settings in its cache. This avoids a false alarm if the user later removes a setting
/// from the configuration.
public record LockedSettingsTamperCheck(DiskCacheStore store, PinnedBuildInputsFile file) {
  /// Stores in the cache that the uv or pip settings saved in a build lock file are trusted. Call
  /// this only if that file was just created from the user's own configuration.
  public void markTrusted(BuildLock lock) {
    lock.packages().values().forEach(entry -> requireTrusted(entry, entry.installer()));
  }

  /// Throws if an entry in the build lock adds a build tool, environment variable or config setting
  /// that the user never configured. Normally only the names must match the user's settings. In
  /// strict mode, which `asaman verify` uses, the values must match too.
  ///
  /// An offline bundle may contain unknown names, because it is used without the user's settings.
  /// `asaman bundle` ran this check when it created the bundle.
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
        untrustedSettings.add(hideValue(setting.toString()));
      }
    }
    if (!untrustedSettings.isEmpty() && file.kind() != PinnedBuildInputsFile.Kind.BUNDLE) {
      throw AsamanException.staleLock(
          file,
          (entry.source().isPresent() ? entry.release().displayName() : "the project")
              + " is locked with extra settings that you have not configured: "
              + ProblemFormatter.abbreviateList(untrustedSettings, 10));
    }
  }

  /// Returns a problem if the uv and pip settings saved in the build lock file differ from the
  /// user's current settings. asaman treats such a difference as an error when verifying wheels,
  /// and as a warning when building them.
  ///
  /// The file may have more build constraints and `no-binary` entries than the user's settings,
  /// because these only restrict the build.
  public static Optional<Problem> findMismatch(
      PinnedBuildInputsFile file, LockedPackage entry, InstallerBuildSettings currentSettings) {
    InstallerBuildSettings lockedSettings = entry.installer();
    InstallerBuildSettings restrictions =
        currentSettings.filterByKind(
            InstallerBuildSettings.Kind.BUILD_CONSTRAINT_DEPENDENCIES,
            InstallerBuildSettings.Kind.NO_BINARY_PACKAGE);
    if (lockedSettings.addedBuildInputs().isEquivalentTo(currentSettings.addedBuildInputs())
        && lockedSettings.containsAll(restrictions)) {
      return Optional.empty();
    }
    String changes = describeChanges(lockedSettings.lockLines(), currentSettings.lockLines());
    String message = "its pip or uv build settings differ from yours (" + changes + ")";
    return Optional.of(new Problem.StaleLock(file, message, ""));
  }

  /// Hides the value of a config setting that only the build lock has. asaman 1.2.0 or older may
  /// have copied it there from a user's own configuration.
  static String hideValue(String line) {
    return line.replaceFirst("(?s)^(config-settings-package [^=]*=).*", "$1...");
  }

  public static String describeChanges(List<String> lockedSettings, List<String> currentSettings) {
    List<String> changes = new ArrayList<>();
    currentSettings.stream()
        .filter(setting -> !lockedSettings.contains(setting))
        .forEach(setting -> changes.add("added " + setting));
    lockedSettings.stream()
        .filter(setting -> !currentSettings.contains(setting))
        .forEach(setting -> changes.add("removed " + hideValue(setting)));
    return changes.isEmpty()
        ? "in a different order"
        : ProblemFormatter.abbreviateList(changes, 10);
  }
}
