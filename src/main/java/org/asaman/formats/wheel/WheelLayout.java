package org.asaman.formats.wheel;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;

/// Where the files of a wheel lie: one `.dist-info` folder, at most one `.data` folder, the rest.
record WheelLayout(WheelName name, List<ZipMember> members, WheelErrorCollector faults) {
  private static final String DIST_INFO = ".dist-info";
  private static final String DATA = ".data";

  private static final Set<String> SCHEME_KEYS =
      Set.of("purelib", "platlib", "scripts", "headers", "data");

  /// Checks what may lie where.
  ///
  /// @return the name of the one `.dist-info` folder; without it nothing else can be said
  String check() {
    Set<String> found = new TreeSet<>();
    for (ZipMember member : members) {
      String top = parts(member).getFirst();
      if (endsWith(top, DIST_INFO)) {
        found.add(top);
      }
    }
    faults.addIf(found.isEmpty(), "", "has no .dist-info folder");
    faults.addIf(
        found.size() > 1, "", "has more than one .dist-info folder: " + String.join(", ", found));
    faults.throwIfAny();
    String distInfo = found.iterator().next();
    faults.addIf(
        !isOfThisWheel(distInfo, DIST_INFO),
        distInfo,
        "is not the .dist-info of " + name.name() + " " + name.version());
    for (ZipMember member : members) {
      faults.addIf(member.isSymlink(), member.name(), "is a symbolic link; a wheel holds none");
      List<String> parts = parts(member);
      if (endsWith(parts.getFirst(), DATA)) {
        checkData(member, parts);
      }
    }
    return distInfo;
  }

  private void checkData(ZipMember member, List<String> parts) {
    if (!isOfThisWheel(parts.getFirst(), DATA)) {
      faults.add(member.name(), "lies in a .data folder that is not this wheel's");
    } else if (parts.size() > 1 && !SCHEME_KEYS.contains(parts.get(1))) {
      faults.add(member.name(), "lies in no known part of .data: " + new TreeSet<>(SCHEME_KEYS));
    } else if (!member.isDirectory() && parts.size() < 3) {
      faults.add(member.name(), "takes the place of a folder of .data");
    } else if (parts.size() > 2
        && parts.get(1).matches("purelib|platlib")
        && endsWith(parts.get(2), DIST_INFO)) {
      faults.add(member.name(), "would be installed as a second .dist-info");
    }
  }

  private boolean isOfThisWheel(String folder, String suffix) {
    String stem = folder.substring(0, folder.length() - suffix.length());
    int dash = stem.lastIndexOf('-');
    return folder.endsWith(suffix)
        && dash > 0
        && ProjectName.normalize(stem.substring(0, dash)).equals(name.name().value())
        && Version.tryParse(stem.substring(dash + 1)).equals(Optional.of(name.version()));
  }

  /// Case does not matter: on some file systems the folder would be the same.
  private static boolean endsWith(String part, String suffix) {
    return part.toLowerCase(Locale.ROOT).endsWith(suffix);
  }

  private static List<String> parts(ZipMember member) {
    return List.of(member.name().split("/"));
  }
}
