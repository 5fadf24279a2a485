package org.asaman.proof.compare.machinecode;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.proof.compare.filetree.ArchiveMemberPaths;

/// The shared libraries that auditwheel bundled into a wheel for an extension module to load. Their
/// code is not verified, so the caller must report each library.
///
/// auditwheel renames the libraries and adds their directory to the module's RPATH. The comparison
/// with the rebuilt module allows for both changes.
///
/// @param searchPathEntry the libraries' directory as the module's RPATH names it, such as
///   `$ORIGIN/../demo.libs`
/// @param fileNames the names of the files in that directory
public record AuditwheelBundledLibraries(String searchPathEntry, Set<String> fileNames) {
  public static final AuditwheelBundledLibraries NONE =
      new AuditwheelBundledLibraries("", Set.of());

  /// Describes the bundled libraries relative to the module at `modulePath`. auditwheel puts all
  /// libraries into one top-level directory. Returns [#NONE] if that directory also holds other
  /// files, because the module could then load an unreported file.
  ///
  /// @param installedPaths the paths of all the wheel's files after installation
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

  /// Returns true if `publishedName` is auditwheel's renamed copy of the library `rebuiltName`.
  /// Ignores version suffixes, because the rebuild links to this machine's version of the library.
  boolean isBundledCopy(String rebuiltName, String publishedName) {
    return fileNames.contains(publishedName)
        && stripHashAndVersion(rebuiltName).equals(stripHashAndVersion(publishedName));
  }

  private static String stripHashAndVersion(String name) {
    return BundledLibrary.originalName(name).replaceFirst("\\..*", "");
  }
}
