package org.asaman.proof.same;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.archive.ZipTimestampCopier;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.tree.WheelFileTree;

/// Decides whether two wheels install the same: paths, bytes, executable bits and folders. A strict
/// `match` or `repacked`, and all that is signed, rest on this package alone. It knows no backend
/// and no rule.
///
/// Only the form of the archive and the files that [DistInfoEquivalenceCheck] lists may differ. The
/// order of the members is only form if the wheel has no [WheelInstallPathCollision].
public final class WheelEquivalenceCheck {
  private WheelEquivalenceCheck() {}

  /// What differs at a path.
  public enum MismatchKind {
    /// The bytes, or whether the file is there at all.
    CONTENT,
    LINK,
    EXECUTABLE_BIT,
    /// uv installs it, and Python can import it.
    EMPTY_FOLDER
  }

  /// One thing that the two wheels install differently.
  public record InstallMismatch(String path, MismatchKind kind) {}

  /// Whether the archives have the same bytes, once the built one has the published timestamps.
  ///
  /// @param adjustedCopy where the built wheel with those timestamps is written
  public static boolean isIdenticalExceptForTimestamps(
      Path published, Path rebuilt, Path adjustedCopy) throws IOException {
    if (Files.size(rebuilt) != Files.size(published)) {
      return false;
    }
    ZipTimestampCopier.copy(rebuilt, published, adjustedCopy);
    return Files.mismatch(adjustedCopy, published) < 0;
  }

  /// Empty if the two install the same.
  public static Set<InstallMismatch> findMismatches(
      Release release, WheelFileTree published, WheelFileTree rebuilt) {
    DistInfoEquivalenceCheck distInfoCheck =
        new DistInfoEquivalenceCheck(rebuilt.findDistInfoDirectory(release), published, rebuilt);
    Set<InstallMismatch> mismatches = new LinkedHashSet<>();
    for (String path : union(published.paths(), rebuilt.paths())) {
      boolean isInBothWheels = published.hasFile(path) && rebuilt.hasFile(path);
      boolean hasSameContent =
          isInBothWheels && published.fingerprint(path).equals(rebuilt.fingerprint(path));
      if (published.isSymlink(path) != rebuilt.isSymlink(path)) {
        mismatches.add(new InstallMismatch(path, MismatchKind.LINK));
      } else if (!hasSameContent && !distInfoCheck.isEquivalent(path)) {
        mismatches.add(new InstallMismatch(path, MismatchKind.CONTENT));
      }
      if (isInBothWheels && !hasSameExecutableBits(published.member(path), rebuilt.member(path))) {
        mismatches.add(new InstallMismatch(path, MismatchKind.EXECUTABLE_BIT));
      }
    }
    Set<String> publishedEmptyDirectories = published.emptyDirectories();
    Set<String> rebuiltEmptyDirectories = rebuilt.emptyDirectories();
    for (String directory : union(publishedEmptyDirectories, rebuiltEmptyDirectories)) {
      if (publishedEmptyDirectories.contains(directory)
          != rebuiltEmptyDirectories.contains(directory)) {
        mismatches.add(new InstallMismatch(directory, MismatchKind.EMPTY_FOLDER));
      }
    }
    return mismatches;
  }

  /// Whether two texts of METADATA or PKG-INFO differ only in how they describe the package.
  public static boolean isEquivalentMetadata(byte[] first, byte[] second) {
    return DistInfoEquivalenceCheck.extractSignificantHeaders(first)
        .equals(DistInfoEquivalenceCheck.extractSignificantHeaders(second));
  }

  private static boolean hasSameExecutableBits(ZipMember first, ZipMember second) {
    return first.isExecutableForPip() == second.isExecutableForPip()
        && first.isExecutableForUv() == second.isExecutableForUv()
        && first.isExecutable() == second.isExecutable();
  }

  private static Set<String> union(Set<String> first, Set<String> second) {
    Set<String> allPaths = new TreeSet<>(first);
    allPaths.addAll(second);
    return allPaths;
  }
}
