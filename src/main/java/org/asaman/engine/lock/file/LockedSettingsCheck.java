package org.asaman.engine.lock.file;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;

/// Refuses a tool, a variable or a config setting that a lock ascribes to the installer, and that
/// the user's settings do not name.
///
/// A setting that the user removed looks like one that a stranger added. So the cache remembers
/// what the settings gave to each lock.
public record LockedSettingsCheck(CacheStore store, PinFile file) {
  /// Takes a lock that was just made from the settings.
  public void remember(BuildLock lock) {
    lock.packages().values().forEach(entry -> require(entry, entry.installer()));
  }

  /// A bundle travels without the settings, and `asaman bundle` has checked it.
  public void require(LockedPackage entry, InstallerSettings now) {
    AsamanException.throwIfAny(
        outdated(file, entry, now).filter(_ -> file.strict()).stream().toList());
    List<String> extra = new ArrayList<>();
    for (InstallerSettings.Setting locked : entry.installer().additions().entries()) {
      Digest key =
          Digest.ofLines(
              "given setting 1",
              file.path().toAbsolutePath().normalize().toString(),
              entry.release().toString(),
              locked.toString());
      if (now.entries().contains(locked)) {
        store.putValue(key, key);
      } else if (now.entries().stream().noneMatch(locked::hasSameName) && store.findValue(key).isEmpty()) {
        extra.add(locked.toString());
      }
    }
    if (!extra.isEmpty() && file.kind() != PinFile.Kind.BUNDLE) {
      throw AsamanException.staleLock(
          file,
          (entry.source().isPresent() ? entry.release().subject() : "the project")
              + " has extra settings that your own do not give: "
              + ProblemFormatter.some(extra, 10));
    }
  }

  /// What fails a verification, and only warns in a build: the lock adds something else than the
  /// settings do, or lacks one of their limits on tools.
  public static Optional<Problem> outdated(
      PinFile file, LockedPackage entry, InstallerSettings now) {
    InstallerSettings locked = entry.installer();
    InstallerSettings limits =
        now.filterByKind(
            InstallerSettings.Kind.BUILD_CONSTRAINT_DEPENDENCIES,
            InstallerSettings.Kind.NO_BINARY_PACKAGE);
    return locked.additions().isEquivalentTo(now.additions()) && locked.containsAll(limits)
        ? Optional.empty()
        : Optional.of(
            new Problem.StaleLock(
                file,
                "it has extra settings, or lacks yours ("
                    + difference(locked.lockLines(), now.lockLines())
                    + ")",
                ""));
  }

  public static String difference(List<String> before, List<String> now) {
    List<String> words =
        Stream.concat(
                now.stream().filter(fact -> !before.contains(fact)).map(fact -> "added " + fact),
                before.stream().filter(fact -> !now.contains(fact)).map(fact -> "removed " + fact))
            .toList();
    return words.isEmpty() ? "in a different order" : ProblemFormatter.some(words, 10);
  }
}
