package org.asaman.check.venv;

import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.EntryPoints;

/// The SHA-256 hash of each file in a wheel.
///
/// @param file the path of the wheel
/// @param entryPointsText the content of `entry_points.txt`, or an empty string if the wheel has
///   none
public record WheelFileHashes(
    Path file, SortedMap<String, String> sha256ByPath, String entryPointsText) {
  public static WheelFileHashes read(Release release, Path file) {
    return read(release, file, open(file));
  }

  /// Hashes the files of `archive`, which has the content of `file`, and closes it.
  public static WheelFileHashes read(Release release, Path file, WheelFileTree archive) {
    try (WheelFileTree wheel = archive) {
      SortedMap<String, String> sha256ByPath = new TreeMap<>();
      // Hash the actual content, because the hashes in `RECORD` could be forged.
      wheel.paths().forEach(member -> sha256ByPath.put(member, wheel.fingerprint(member).sha256()));
      return new WheelFileHashes(
          file,
          sha256ByPath,
          wheel.readText(wheel.findDistInfoDirectory(release) + "entry_points.txt"));
    }
  }

  /// Returns the number of files, each path and its hash, and the entry points, separated by NULs.
  /// asaman rejects an archive that has a NUL in a path.
  public String serialize() {
    StringBuilder text = new StringBuilder(sha256ByPath.size() + "\0");
    sha256ByPath.forEach((path, sha256) -> text.append(path + "\0" + sha256 + "\0"));
    return text + entryPointsText;
  }

  /// Reads what [#serialize] has returned for the wheel `file`.
  public static WheelFileHashes parse(Path file, String text) {
    int count = Integer.parseInt(text.substring(0, text.indexOf('\0')));
    String[] fields = text.split("\0", 2 * count + 2);
    SortedMap<String, String> sha256ByPath = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      sha256ByPath.put(fields[2 * i + 1], fields[2 * i + 2]);
    }
    return new WheelFileHashes(file, sha256ByPath, fields[2 * count + 1]);
  }

  static WheelFileTree open(Path file) {
    return new WheelFileTree(String.valueOf(file.getFileName()), file);
  }

  List<EntryPointScript> listEntryPointScripts(VirtualEnvironment environment) {
    return EntryPointScript.fromEntryPoints(
        EntryPoints.parseLeniently(entryPointsText), environment.pythonVersion());
  }
}
