package org.asaman.check.compare.diff;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.BundledLibrary;

/// The shared libraries that auditwheel copied into a wheel for an extension module to load.
/// auditwheel runs patchelf to rename them in the module and to add their directory to its RPATH.
/// The proof applies both changes to what it reads from the rebuilt module.
///
/// @param searchPathEntry the libraries' directory as written in the module's RPATH, such as
///   `$ORIGIN/../demo.libs`
/// @param fileNames the libraries' file names
public record AuditwheelBundledLibraries(String searchPathEntry, Set<String> fileNames) {
  public static final AuditwheelBundledLibraries NONE =
      new AuditwheelBundledLibraries("", Set.of());

  /// Returns the bundled libraries that the extension module at `modulePath` may load.
  ///
  /// @param libraryPaths the paths of the libraries that auditwheel added to the wheel
  /// @param installedPaths the paths of all the wheel's files after installation
  public static AuditwheelBundledLibraries of(
      String modulePath, List<String> libraryPaths, List<String> installedPaths) {
    if (libraryPaths.isEmpty()) {
      return NONE;
    }
    // Bundled libraries are not rebuilt, so the caller must report each one as unverified.
    // auditwheel puts them all into one top-level directory. Return `NONE` if that directory holds
    // any other file, which the module could load without it being reported.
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

  public boolean isEmpty() {
    return fileNames.isEmpty();
  }

  /// Returns true if `publishedName` is auditwheel's renamed copy of the library `rebuiltName`, as
  /// `libz-1a2b3c4d.so.1.3` is for `libz.so.1`.
  public boolean isBundledCopy(String rebuiltName, String publishedName) {
    // Ignore version suffixes, because the rebuild links to this machine's version of the library.
    return fileNames.contains(publishedName)
        && stripHashAndVersion(rebuiltName).equals(stripHashAndVersion(publishedName));
  }

  private static String stripHashAndVersion(String name) {
    return BundledLibrary.originalName(name).replaceFirst("\\..*", "");
  }
}
