package org.asaman.engine.source.patch;

import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.Digest;

/// What the user should know about a patch that was applied.
///
/// Do not rename these fields: they are the JSON keys in the cache.
///
/// @param patch its path, as written in the settings
/// @param movedFiles the path in the sdist, by the path in the patch, where they differ
/// @param inexactHunks the file and line of each hunk whose outer context lines did not match
/// @param doubts why the patch may not do what its author meant
public record PatchReport(
    String patch,
    List<SkippedFile> skippedFiles,
    SortedMap<String, String> movedFiles,
    List<String> inexactHunks,
    List<String> doubts) {
  /// A changelog, a document or a test whose change did not fit.
  ///
  /// @param path the file's path in the patch
  /// @param sourceFiles the files of the sdist that this path may stand for; empty if the sdist
  ///   lacks it
  /// @param conflict the hunk that did not match, and the source at its place
  public record SkippedFile(
      String path, SortedMap<String, Digest> sourceFiles, List<String> conflict) {
    /// Whether a wheel's file is the skipped one, or lies in the directory that it belongs in.
    ///
    /// @param installedPath the path below `site-packages`
    /// @param content gives the digest of the wheel's file
    public boolean isInstalledAs(String installedPath, Supplier<Digest> content) {
      if (sourceFiles.isEmpty()) {
        return AuxiliaryFiles.isPython(path)
            && installedPath.contains("/")
            && endsWith(
                path,
                ArchiveMemberPaths.parent(installedPath) + "/" + ArchiveMemberPaths.fileName(path));
      }
      // A backend may compile a module, which changes its extension, or install it in another
      // directory.
      return sourceFiles.entrySet().stream()
          .anyMatch(file ->
              endsWith(withoutExtension(file.getKey()), withoutExtension(installedPath))
                  || (ArchiveMemberPaths.fileName(file.getKey())
                          .equals(ArchiveMemberPaths.fileName(installedPath))
                      && file.getValue().size() > 0
                      && file.getValue().equals(content.get())));
    }

    /// Whether `path` is `installedPath` below a directory such as `src`. One such as `tests` does
    /// not count.
    private static boolean endsWith(String path, String installedPath) {
      return ("/" + path).endsWith("/" + installedPath)
          && !AuxiliaryFiles.isInAuxiliaryDirectory(
              path.substring(0, path.length() - installedPath.length()));
    }

    private static String withoutExtension(String path) {
      return path.replaceFirst("\\.(py|pyc|pyd|so|[^./]+\\.(so|pyd))$", "");
    }
  }
}
