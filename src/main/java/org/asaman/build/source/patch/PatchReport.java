package org.asaman.build.source.patch;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.digest.Digest;
import org.asaman.host.sdist.SourceTree;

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
  /// Returns a copy in which the digests of the skipped files are taken from `tree`.
  public PatchReport withContentsOf(SourceTree tree) {
    List<SkippedFile> files = new ArrayList<>();
    for (SkippedFile file : skippedFiles) {
      SortedMap<String, Digest> sourceFiles = new TreeMap<>(file.sourceFiles());
      sourceFiles.replaceAll((path, content) -> tree.findFile(path).orElse(content));
      // A later commit may have created the file.
      tree.findFile(file.path()).ifPresent(content -> sourceFiles.put(file.path(), content));
      files.add(new SkippedFile(file.path(), sourceFiles, file.conflict()));
    }
    return new PatchReport(patch, files, movedFiles, inexactHunks, doubts);
  }

  /// A changelog, a document or a test whose change did not fit.
  ///
  /// @param path the file's path in the patch
  /// @param sourceFiles the files of the sdist that this path may stand for; empty if the sdist
  ///   lacks it
  /// @param conflict the hunk that did not match, and the source at its place
  public record SkippedFile(
      String path, SortedMap<String, Digest> sourceFiles, List<String> conflict) {}
}
