package org.asaman.formats.wheel;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.formats.archive.ZipMember;

/// Validates the layout of a wheel: exactly one `.dist-info` folder, no `.data` folder of another
/// release, and no symlinks.
record WheelLayoutValidator(
    WheelName wheelName, List<ZipMember> members, WheelErrorCollector errors) {
  private static final String DIST_INFO_SUFFIX = ".dist-info";
  private static final String DATA_SUFFIX = ".data";

  private static final Set<String> SCHEME_KEYS =
      Set.of("purelib", "platlib", "scripts", "headers", "data");

  /// Adds layout errors to `errors`, and returns the name of the `.dist-info` folder. Throws
  /// immediately if the wheel has no such folder or several, because the other checks depend on it.
  String validate() {
    Set<String> distInfoFolders = new TreeSet<>();
    for (ZipMember member : members) {
      String topFolder = splitPath(member).getFirst();
      if (endsWithIgnoreCase(topFolder, DIST_INFO_SUFFIX)) {
        distInfoFolders.add(topFolder);
      }
    }
    errors.addIf(distInfoFolders.isEmpty(), "", "has no .dist-info folder");
    errors.addIf(
        distInfoFolders.size() > 1,
        "",
        "has more than one .dist-info folder: " + String.join(", ", distInfoFolders));
    errors.throwIfAny();
    String distInfo = distInfoFolders.iterator().next();
    errors.addIf(
        !matchesWheelName(distInfo, DIST_INFO_SUFFIX),
        distInfo,
        "is not the .dist-info of " + wheelName.name() + " " + wheelName.version());
    for (ZipMember member : members) {
      errors.addIf(member.isSymlink(), member.name(), "is a symbolic link; a wheel holds none");
      List<String> parts = splitPath(member);
      if (endsWithIgnoreCase(parts.getFirst(), DATA_SUFFIX)) {
        checkDataMember(member, parts);
      }
    }
    return distInfo;
  }

  private void checkDataMember(ZipMember member, List<String> parts) {
    if (!matchesWheelName(parts.getFirst(), DATA_SUFFIX)) {
      errors.add(member.name(), "lies in a .data folder that is not this wheel's");
    } else if (parts.size() > 1 && !SCHEME_KEYS.contains(parts.get(1))) {
      errors.add(member.name(), "lies in no known part of .data: " + new TreeSet<>(SCHEME_KEYS));
    } else if (!member.isDirectory() && parts.size() < 3) {
      errors.add(member.name(), "takes the place of a folder of .data");
    } else if (parts.size() > 2
        && parts.get(1).matches("purelib|platlib")
        && endsWithIgnoreCase(parts.get(2), DIST_INFO_SUFFIX)) {
      errors.add(member.name(), "would be installed as a second .dist-info");
    }
  }

  private boolean matchesWheelName(String folder, String suffix) {
    String stem = folder.substring(0, folder.length() - suffix.length());
    return folder.endsWith(suffix) && wheelName.release().hasNameAndVersion(stem);
  }

  /// Ignores case, because a case-insensitive file system treats `.DIST-INFO` as `.dist-info`.
  private static boolean endsWithIgnoreCase(String part, String suffix) {
    return part.toLowerCase(Locale.ROOT).endsWith(suffix);
  }

  private static List<String> splitPath(ZipMember member) {
    return List.of(member.name().split("/"));
  }
}
