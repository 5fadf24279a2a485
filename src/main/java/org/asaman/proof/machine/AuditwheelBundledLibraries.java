package org.asaman.proof.machine;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// The libraries that auditwheel added to a wheel, as one module reaches them. They are not proven:
/// the caller must report each.
///
/// auditwheel has patchelf rename them in the module and add their folder to its search path. The
/// proof repeats both on what it has read of the rebuilt module.
///
/// @param folder as the module's search path names it, such as `$ORIGIN/../demo.libs`
/// @param names of the files in it
public record AuditwheelBundledLibraries(String folder, Set<String> names) {
  public static final AuditwheelBundledLibraries NONE =
      new AuditwheelBundledLibraries("", Set.of());

  /// auditwheel puts all libraries into one folder at the top of the wheel. If that has any other
  /// file, there is no bundle: the module could load a file that no finding names.
  ///
  /// @param installed the paths of all files of the wheel, as they are installed
  public static AuditwheelBundledLibraries of(
      String module, List<String> libraries, List<String> installed) {
    if (libraries.isEmpty()) {
      return NONE;
    }
    String folder = ArchiveMemberPaths.top(libraries.getFirst());
    List<String> files = installed.stream().filter(path -> path.startsWith(folder)).toList();
    return Set.copyOf(libraries).containsAll(files)
        ? new AuditwheelBundledLibraries(
            "$ORIGIN/" + "../".repeat(module.split("/", -1).length - 1) + folder.replace("/", ""),
            files.stream().map(ArchiveMemberPaths::name).collect(Collectors.toSet()))
        : NONE;
  }

  boolean isEmpty() {
    return names.isEmpty();
  }

  /// Whether the published file's name means the library that the rebuilt file needs. The rebuild
  /// links to this machine's copy, which can have another version.
  boolean isRenamed(String ours, String theirs) {
    return names.contains(theirs) && beforeFirstDot(ours).equals(beforeFirstDot(theirs));
  }

  private static String beforeFirstDot(String name) {
    return BundledLibrary.originalName(name).replaceFirst("\\..*", "");
  }
}
