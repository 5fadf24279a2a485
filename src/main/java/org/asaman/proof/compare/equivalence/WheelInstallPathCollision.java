package org.asaman.proof.compare.equivalence;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.archive.FileNameNormalizer;
import org.asaman.proof.compare.filetree.WheelFileTree;

/// Two members of a wheel that install to the same path. Which file wins depends on the installer
/// and on the order of the members in the archive.
public record WheelInstallPathCollision(String earlierMember, String laterMember) {
  public static List<WheelInstallPathCollision> findAll(WheelFileTree wheel) {
    Map<String, String> membersByInstallPath = new HashMap<>();
    List<WheelInstallPathCollision> collisions = new ArrayList<>();
    for (String member : wheel.pathsInArchiveOrder()) {
      String installPath =
          toInstallLocationKey(
              wheel.isCaseSensitive() ? member : FileNameNormalizer.foldPath(member));
      String earlierMember = membersByInstallPath.put(installPath, member);
      if (earlierMember != null) {
        collisions.add(new WheelInstallPathCollision(earlierMember, member));
      }
    }
    return collisions;
  }

  /// Returns a key that is equal for wheel members that install to the same location, such as
  /// `x.data/data/bin/tool` and `x.data/scripts/tool`.
  private static String toInstallLocationKey(String member) {
    // Like pip, accept any directory name that ends in `.data`. Treat `lib64` as `lib`, because
    // virtual environments link the two.
    String topLevelDirectory = ArchiveMemberPaths.topLevelDirectory(member);
    if (!topLevelDirectory.endsWith(WheelFileTree.DATA_DIRECTORY)) {
      return "purelib/" + member;
    }
    return member
        .substring(topLevelDirectory.length())
        .replaceFirst("^data/lib64/", "data/lib/")
        .replaceFirst("^(platlib|data/lib/(([^/]+/)?(site|dist)-packages|python))/", "purelib/")
        .replaceFirst("^data/(bin|scripts)/", "scripts/")
        .replaceFirst("^data/include/(site/)?(python|pypy)[^/]*/[^/]+/", "headers/");
  }
}
