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
  public enum Aspect {
    /// The bytes, or whether the file is there at all.
    CONTENT,
    LINK,
    EXECUTABLE_BIT,
    /// uv installs it, and Python can import it.
    EMPTY_FOLDER
  }

  /// One thing that the two wheels install differently.
  public record Mismatch(String path, Aspect aspect) {}

  /// Whether the archives have the same bytes, once the built one has the published timestamps.
  ///
  /// @param copy where the built wheel with those timestamps is written
  public static boolean isSameButForTimes(Path published, Path built, Path copy)
      throws IOException {
    if (Files.size(built) != Files.size(published)) {
      return false;
    }
    ZipTimestampCopier.copy(built, published, copy);
    return Files.mismatch(copy, published) < 0;
  }

  /// Empty if the two install the same.
  public static Set<Mismatch> mismatches(
      Release release, WheelFileTree published, WheelFileTree built) {
    DistInfoEquivalenceCheck info =
        new DistInfoEquivalenceCheck(built.infoFolder(release), published, built);
    Set<Mismatch> found = new LinkedHashSet<>();
    for (String path : union(published.paths(), built.paths())) {
      boolean inBoth = published.has(path) && built.has(path);
      boolean equal = inBoth && published.fingerprint(path).equals(built.fingerprint(path));
      if (published.isLink(path) != built.isLink(path)) {
        found.add(new Mismatch(path, Aspect.LINK));
      } else if (!equal && !info.meansTheSame(path)) {
        found.add(new Mismatch(path, Aspect.CONTENT));
      }
      if (inBoth && !hasSameMode(published.member(path), built.member(path))) {
        found.add(new Mismatch(path, Aspect.EXECUTABLE_BIT));
      }
    }
    Set<String> ofPublished = published.emptyFolders();
    Set<String> ofBuilt = built.emptyFolders();
    for (String folder : union(ofPublished, ofBuilt)) {
      if (ofPublished.contains(folder) != ofBuilt.contains(folder)) {
        found.add(new Mismatch(folder, Aspect.EMPTY_FOLDER));
      }
    }
    return found;
  }

  /// Whether two texts of METADATA or PKG-INFO differ only in how they describe the package.
  public static boolean isSameMetadata(byte[] one, byte[] other) {
    return DistInfoEquivalenceCheck.metadata(one).equals(DistInfoEquivalenceCheck.metadata(other));
  }

  private static boolean hasSameMode(ZipMember one, ZipMember other) {
    return one.isExecutableForPip() == other.isExecutableForPip()
        && one.isExecutableForUv() == other.isExecutableForUv()
        && one.isExecutable() == other.isExecutable();
  }

  private static Set<String> union(Set<String> one, Set<String> other) {
    Set<String> both = new TreeSet<>(one);
    both.addAll(other);
    return both;
  }
}
