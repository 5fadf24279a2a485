package org.asaman.proof.check.installed;

import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.proof.tree.WheelTree;

/// A wheel as one pass over its archive shows it. Its `RECORD` is only a claim, and is not used.
///
/// @param sha256 the hash of each file, by its path in the wheel
/// @param entryPoints the text of `entry_points.txt`, if it has one
public record HashedWheel(Path file, SortedMap<String, String> sha256, String entryPoints) {
  public static HashedWheel read(Release release, Path file) {
    try (WheelTree wheel = open(file)) {
      SortedMap<String, String> sha256 = new TreeMap<>();
      wheel.paths().forEach(member -> sha256.put(member, wheel.fingerprint(member).sha256()));
      return new HashedWheel(
          file, sha256, wheel.text(wheel.infoFolder(release) + "entry_points.txt"));
    }
  }

  static WheelTree open(Path file) {
    return new WheelTree(String.valueOf(file.getFileName()), file);
  }

  List<Launcher> launchers(VirtualEnvironment environment) {
    return Launcher.of(EntryPoints.parseLeniently(entryPoints), environment.python());
  }
}
