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
public record WheelInstallPathCollision(String earlier, String later) {
  public static List<WheelInstallPathCollision> in(WheelFileTree wheel) {
    Map<String, String> byDestination = new HashMap<>();
    List<WheelInstallPathCollision> found = new ArrayList<>();
    for (String member : wheel.pathsInArchiveOrder()) {
      String path =
          destination(wheel.isCaseSensitive() ? member : FileNameNormalizer.foldPath(member));
      String earlier = byDestination.put(path, member);
      if (earlier != null) {
        found.add(new WheelInstallPathCollision(earlier, member));
      }
    }
    return found;
  }

  /// pip unpacks a `.data` folder of any name. Its `data` is the environment, which holds the other
  /// places, and where `lib64` is a link to `lib`.
  private static String destination(String member) {
    String top = ArchiveMemberPaths.top(member);
    if (!top.endsWith(WheelFileTree.DATA)) {
      return "purelib/" + member;
    }
    return member
        .substring(top.length())
        .replaceFirst("^data/lib64/", "data/lib/")
        .replaceFirst("^(platlib|data/lib/(([^/]+/)?(site|dist)-packages|python))/", "purelib/")
        .replaceFirst("^data/(bin|scripts)/", "scripts/")
        .replaceFirst("^data/include/(site/)?(python|pypy)[^/]*/[^/]+/", "headers/");
  }
}
