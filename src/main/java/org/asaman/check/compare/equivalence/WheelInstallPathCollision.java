package org.asaman.check.compare.equivalence;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.formats.archive.FileNameNormalizer;
import org.asaman.formats.wheel.WheelPath;

/// Two members of a wheel that install to the same path. Which file wins depends on the installer
/// and on the order of the members in the archive.
public record WheelInstallPathCollision(String earlierMember, String laterMember) {
  public static List<WheelInstallPathCollision> findAll(WheelFileTree wheel) {
    Map<String, String> membersByInstallPath = new HashMap<>();
    List<WheelInstallPathCollision> collisions = new ArrayList<>();
    for (String member : wheel.pathsInArchiveOrder()) {
      String installPath =
          WheelPath.installLocationKey(
              wheel.isCaseSensitive() ? member : FileNameNormalizer.foldPath(member));
      String earlierMember = membersByInstallPath.put(installPath, member);
      if (earlierMember != null) {
        collisions.add(new WheelInstallPathCollision(earlierMember, member));
      }
    }
    return collisions;
  }
}
