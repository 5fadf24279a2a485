package org.asaman.proof.same;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.formats.archive.FileNameNormalizer;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.WheelFileTree;

/// Two members of a wheel that get installed at one path. The installer and their order in the
/// archive decide which one stays.
public record WheelInstallPathCollision(String earlierMember, String laterMember) {
  public static List<WheelInstallPathCollision> findAll(WheelFileTree wheel) {
    Map<String, String> membersByInstallPath = new HashMap<>();
    List<WheelInstallPathCollision> collisions = new ArrayList<>();
    for (String member : wheel.pathsInArchiveOrder()) {
      String installPath =
          resolveInstallPath(
              wheel.isCaseSensitive() ? member : FileNameNormalizer.foldPath(member));
      String earlierMember = membersByInstallPath.put(installPath, member);
      if (earlierMember != null) {
        collisions.add(new WheelInstallPathCollision(earlierMember, member));
      }
    }
    return collisions;
  }

  /// pip unpacks a `.data` folder of any name. Its `data` is the environment, which holds the other
  /// places, and where `lib64` is a link to `lib`.
  private static String resolveInstallPath(String member) {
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
