package org.asaman.engine.lockfile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.toolchain.BuildRules;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Target;

/// Whether a lock is one of these requirements, settings and interpreter.
///
/// @param found the package of each line that has one
/// @param differences what does not match
public record LockCheck(
    Map<RequirementLine, LockedPackage> found, Set<Release> changed, List<String> differences) {

  /// Compares a lock with the lines that apply.
  ///
  /// @param leftOut the releases that the input has, and that this run does not build
  public static LockCheck of(
      BuildLock lock,
      List<RequirementLine> lines,
      Predicate<Release> leftOut,
      Config config,
      LockedInterpreter here) {
    Map<RequirementLine, LockedPackage> found = new LinkedHashMap<>();
    Set<Release> changed = new TreeSet<>();
    List<String> changes = new ArrayList<>();

    if (!lock.interpreter().fits(here)) {
      changes.add("it is for " + lock.interpreter() + ", and this is " + here);
    }
    List<LockedPackage> requested = lock.requested();
    for (RequirementLine line : lines) {
      List<LockedPackage> named = requested.stream().filter(p -> isAbout(p, line)).toList();
      named.stream()
          .filter(locked -> isMeant(locked, line))
          .findFirst()
          .ifPresentOrElse(
              locked -> {
                found.put(line, locked);
                compare(locked, config, lock.rules(), Optional.of(line), changed, changes);
              },
              () -> changes.add(whyNot(named, line)));
    }
    for (LockedPackage locked : lock.packages().values()) {
      if (!locked.requested()) {
        compare(locked, config, lock.rules(), Optional.empty(), changed, changes);
      } else if (!leftOut.test(locked.release())
          && lines.stream().noneMatch(line -> isAbout(locked, line))) {
        changes.add(locked.release().subject() + " is locked, and no line asks for it");
      }
    }
    return new LockCheck(found, changed, changes);
  }

  public static boolean isAbout(LockedPackage locked, RequirementLine line) {
    Optional<ProjectName> name = line.target().name();
    return name.isPresent()
        ? name.get().equals(locked.release().name())
        : line.target().fileName().equals(Optional.of(locked.sdist().filename()));
  }

  public static boolean isMeant(LockedPackage locked, RequirementLine line) {
    return line.target().allows(locked.release().version())
        && (line.hashes().isEmpty()
            ? isSame(locked.sdist(), line.target())
            : line.hashes().stream().anyMatch(locked.sdist().hashes()::contains));
  }

  /// Whether a target without a hash is what was locked.
  private static boolean isSame(DistributionFile sdist, Target target) {
    return switch (target) {
      case Target.Named _ -> true;
      case Target.NoArchive _ -> false;
      case Target.Git git -> sdist.filename().endsWith(git.source().archiveSuffix());
      case Target.Url url -> PackageIndex.place(url.uri()).equals(sdist.url());
      case Target.ArchivePath path -> {
        try {
          Digest digest = Digest.of(Files.readAllBytes(path.path()));
          yield sdist.hashes().contains(new Hash("sha256", digest.hash()));
        } catch (IOException _) {
          yield true; // that it cannot be read is told when it is built
        }
      }
    };
  }

  private static String whyNot(List<LockedPackage> others, RequirementLine line) {
    if (others.isEmpty()) {
      return line.target() + " is not locked";
    }
    Release release = others.getFirst().release();
    return line.target().allows(release.version())
        ? release.subject() + " is locked with another sdist than the requirements name"
        : release.subject() + " is locked, and " + line.target() + " is asked for";
  }

  /// Notes how the settings of a package differ from those in the lock.
  ///
  /// @param line it may add to the settings file
  private static void compare(
      LockedPackage locked,
      Config config,
      BuildRules rules,
      Optional<RequirementLine> line,
      Set<Release> changed,
      List<String> changes) {
    Release release = locked.release();
    List<String> before = locked.settings();
    PackageConfig named = config.of(release.name(), release.version());
    List<String> now =
        rules
            .defaults()
            .under(line.map(named::withLine).orElse(named), locked.installer(), release)
            .facts();
    if (!before.equals(now)) {
      changed.add(release);
      changes.add(release.subject() + " has different settings: " + difference(before, now));
    }
  }

  static String difference(List<String> before, List<String> now) {
    List<String> words =
        Stream.concat(
                now.stream().filter(fact -> !before.contains(fact)).map(fact -> "added " + fact),
                before.stream().filter(fact -> !now.contains(fact)).map(fact -> "removed " + fact))
            .toList();
    return words.isEmpty() ? "in a different order" : Wording.some(words, 10);
  }

  /// The warning for a package that was locked with other settings of the installer.
  public static Optional<String> otherSettings(
      Path file, LockedPackage locked, InstallerSettings now) {
    return locked.installer().equals(now)
        ? Optional.empty()
        : Optional.of(
            file
                + " decides, though the settings of your installer changed ("
                + difference(locked.installer().facts(), now.facts())
                + "); to apply them, run asaman lock");
  }
}
