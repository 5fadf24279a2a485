package org.asaman.check.compare.equivalence;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.archive.ZipTimestampCopier;
import org.asaman.formats.requirements.Release;

/// Checks whether two wheels install the same files and directories, with the same bytes and
/// executable bits. Only the archive format and the files that [DistInfoFileComparer] allows may
/// differ.
///
/// This check assumes that each file in a wheel installs to a different path. Callers must confirm
/// that with [WheelInstallPathCollision#findAll].
public final class WheelEquivalenceCheck {
  private WheelEquivalenceCheck() {}

  /// The way in which two wheels differ at one path.
  public enum MismatchKind {
    /// The file has different bytes, or exists in only one wheel.
    CONTENT,
    /// The path is a symlink in only one of the two wheels.
    LINK,
    /// The file's executable permission differs between the two wheels.
    EXECUTABLE_BIT,
    /// An empty directory exists in only one of the two wheels.
    EMPTY_FOLDER
  }

  /// A file or directory that two wheels install differently.
  public record InstallMismatch(String path, MismatchKind kind) {}

  /// Returns true if two wheels are byte-identical except for their ZIP timestamps.
  ///
  /// @param scratchFile a path where this method may write a working copy of the rebuilt wheel
  public static boolean isIdenticalExceptForTimestamps(
      Path published, Path rebuilt, Path scratchFile) throws IOException {
    if (Files.size(rebuilt) != Files.size(published)) {
      return false;
    }
    ZipTimestampCopier.copy(rebuilt, published, scratchFile);
    return Files.mismatch(scratchFile, published) < 0;
  }

  /// Returns the differences in what the two wheels install, or an empty set if the wheels are
  /// equivalent.
  public static Set<InstallMismatch> findMismatches(
      Release release, WheelFileTree published, WheelFileTree rebuilt) {
    // Strict verification and signed results rely on this comparison alone, so keep it free of
    // backend-specific heuristics.
    DistInfoFileComparer distInfoComparer =
        new DistInfoFileComparer(rebuilt.findDistInfoDirectory(release), published, rebuilt);
    Set<InstallMismatch> mismatches = new LinkedHashSet<>();
    // Member order is ignored. It matters only if two members install to the same path.
    for (String path : union(published.paths(), rebuilt.paths())) {
      boolean isInBothWheels = published.hasFile(path) && rebuilt.hasFile(path);
      boolean hasSameContent =
          isInBothWheels && published.fingerprint(path).equals(rebuilt.fingerprint(path));
      if (published.isSymlink(path) != rebuilt.isSymlink(path)) {
        mismatches.add(new InstallMismatch(path, MismatchKind.LINK));
      } else if (!hasSameContent && !distInfoComparer.isEquivalentInBothWheels(path)) {
        mismatches.add(new InstallMismatch(path, MismatchKind.CONTENT));
      }
      if (isInBothWheels && !hasSameExecutableBits(published.member(path), rebuilt.member(path))) {
        mismatches.add(new InstallMismatch(path, MismatchKind.EXECUTABLE_BIT));
      }
    }
    // Empty directories matter, because uv installs them and Python can import them as namespace
    // packages.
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

  /// Returns true if two METADATA or PKG-INFO files are equal apart from descriptive content, such
  /// as `Summary` or the README text.
  public static boolean isEquivalentMetadata(byte[] first, byte[] second) {
    return DistInfoFileComparer.extractSignificantHeaders(first)
        .equals(DistInfoFileComparer.extractSignificantHeaders(second));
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
