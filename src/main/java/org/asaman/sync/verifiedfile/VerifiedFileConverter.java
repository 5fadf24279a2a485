package org.asaman.sync.verifiedfile;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;

/// Knows the two old forms of a [VerifiedFile]:
///
/// - A package has one line with the hashes of all Pythons and platforms, without a marker for
///   each.
/// - A [WheelSeal] lacks the digest of the build tools' files.
public final class VerifiedFileConverter {
  private VerifiedFileConverter() {}

  /// Gives each target the wheels of all targets, so that joining them yields the form without
  /// markers.
  ///
  /// @param targets the verified file of each Python and platform
  public static List<VerifiedFile> withoutMarkers(List<VerifiedFile> targets) {
    Map<Release, List<VerifiedFile.Line>> byRelease =
        targets.stream()
            .flatMap(file -> file.lines().stream())
            .collect(Collectors.groupingBy(VerifiedFile.Line::release));
    return targets.stream()
        .map(file ->
            file.mapLines(line -> merge(line, byRelease.getOrDefault(line.release(), List.of()))))
        .toList();
  }

  private static VerifiedFile.Line merge(VerifiedFile.Line line, List<VerifiedFile.Line> all) {
    Map<Hash, AvailableWheelInventory.CheckedWheel> wheels = new TreeMap<>();
    all.forEach(other -> other.wheels().forEach(wheel -> wheels.put(wheel.hash(), wheel)));
    return new VerifiedFile.Line(
        line.release(),
        line.extras(),
        line.marker(),
        List.copyOf(wheels.values()),
        all.stream().anyMatch(VerifiedFile.Line::published),
        line.exact());
  }

  /// Whether a verified file has the form without markers. A free-threaded Python shares its line
  /// with the standard one even today, but no file of that form had one.
  public static boolean lacksMarkers(Path file, String text, MultiTargetBuildLock lock) {
    return lock.locks().stream().noneMatch(target -> target.interpreter().freeThreaded())
        && OutputFormat.REQUIREMENTS.listed(file, text).stream()
            .anyMatch(entry -> entry.hashes().size() > 1);
  }

  /// Upgrades the seals in a verified file, and returns true if the file changed. Call this before
  /// the new build lock is written, because afterwards the old tool files are no longer listed
  /// anywhere.
  public static boolean upgradeSeals(
      Path file, MultiTargetBuildLock oldLock, MultiTargetBuildLock newLock) {
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    String text = ProjectDependencyFiles.readText(file);
    String updated = withUpgradedSeals(text, oldLock, newLock);
    if (updated.equals(text)) {
      return false;
    }
    OutputFormat.write(file, updated);
    return true;
  }

  /// An old seal is assumed to match the tool files in the old lock. If the new lock changes those
  /// files, this adds their old digest to the seal. The wheel is then detected as outdated, even if
  /// a later lock returns to the old tool versions with different files.
  public static String withUpgradedSeals(
      String text, MultiTargetBuildLock oldLock, MultiTargetBuildLock newLock) {
    return VerifiedComments.WHEEL_PATTERN
        .matcher(text)
        .replaceAll(comment ->
            WheelName.tryParse(comment.group(1))
                .filter(_ -> comment.group(4) == null)
                .flatMap(wheel -> findReplacedToolFiles(wheel, oldLock, newLock))
                .map(digest -> "$0-" + digest)
                .orElse("$0"));
  }

  private static Optional<String> findReplacedToolFiles(
      WheelName wheel, MultiTargetBuildLock oldLock, MultiTargetBuildLock newLock) {
    for (BuildLock before : oldLock.locks()) {
      Optional<BuildLock> after =
          newLock.find(before.target()).filter(_ -> before.interpreter().canInstall(wheel));
      for (Release release : before.releases()) {
        if (after.isPresent()
            && wheel.release().isBuildOf(release)
            && !before.toolFilesDigest(release).equals(after.get().toolFilesDigest(release))) {
          return Optional.of(before.toolFilesDigest(release));
        }
      }
    }
    return Optional.empty();
  }
}
