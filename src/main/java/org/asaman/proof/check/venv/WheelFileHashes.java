package org.asaman.proof.check.venv;

import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.proof.compare.filetree.WheelFileTree;
import org.asaman.proof.input.venv.VirtualEnvironment;

/// The SHA-256 hash of each file in a wheel.
///
/// @param file the path of the wheel
/// @param entryPointsText the content of `entry_points.txt`, or an empty string if the wheel has
///   none
public record WheelFileHashes(
    Path file, SortedMap<String, String> sha256ByPath, String entryPointsText) {
  public static WheelFileHashes read(Release release, Path file) {
    try (WheelFileTree wheel = open(file)) {
      SortedMap<String, String> sha256ByPath = new TreeMap<>();
      // Hash the actual content, because the hashes in `RECORD` could be forged.
      wheel.paths().forEach(member -> sha256ByPath.put(member, wheel.fingerprint(member).sha256()));
      return new WheelFileHashes(
          file,
          sha256ByPath,
          wheel.readText(wheel.findDistInfoDirectory(release) + "entry_points.txt"));
    }
  }

  static WheelFileTree open(Path file) {
    return new WheelFileTree(String.valueOf(file.getFileName()), file);
  }

  List<EntryPointScript> listEntryPointScripts(VirtualEnvironment environment) {
    return EntryPointScript.fromEntryPoints(
        EntryPoints.parseLeniently(entryPointsText), environment.pythonVersion());
  }
}
