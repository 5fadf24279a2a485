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
/// @param searchPathEntry as the module's search path names it, such as `$ORIGIN/../demo.libs`
/// @param fileNames of the files in it
public record AuditwheelBundledLibraries(String searchPathEntry, Set<String> fileNames) {
  public static final AuditwheelBundledLibraries NONE =
      new AuditwheelBundledLibraries("", Set.of());

  /// auditwheel puts all libraries into one folder at the top of the wheel. If that has any other
  /// file, there is no bundle: the module could load a file that no finding names.
  ///
  /// @param installedPaths the paths of all files of the wheel, as they are installed
  public static AuditwheelBundledLibraries of(
      String modulePath, List<String> libraryPaths, List<String> installedPaths) {
    if (libraryPaths.isEmpty()) {
      return NONE;
    }
    String directory = ArchiveMemberPaths.topLevelDirectory(libraryPaths.getFirst());
    List<String> files =
        installedPaths.stream().filter(path -> path.startsWith(directory)).toList();
    return Set.copyOf(libraryPaths).containsAll(files)
        ? new AuditwheelBundledLibraries(
            "$ORIGIN/"
                + "../".repeat(modulePath.split("/", -1).length - 1)
                + directory.replace("/", ""),
            files.stream().map(ArchiveMemberPaths::fileName).collect(Collectors.toSet()))
        : NONE;
  }

  boolean isEmpty() {
    return fileNames.isEmpty();
  }

  /// Whether the published file's name means the library that the rebuilt file needs. The rebuild
  /// links to this machine's copy, which can have another version.
  boolean isBundledCopy(String rebuiltName, String publishedName) {
    return fileNames.contains(publishedName)
        && baseLibraryName(rebuiltName).equals(baseLibraryName(publishedName));
  }

  private static String baseLibraryName(String name) {
    return BundledLibrary.originalName(name).replaceFirst("\\..*", "");
  }
}
