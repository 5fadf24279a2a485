package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.List;
import org.asaman.check.venv.OverwrittenFile;

/// Lists what an environment lacks, and the packages and files in it that asaman could not verify.
///
/// @param packages the packages that asaman did not install, or whose layout it does not know
/// @param startup the files of these packages that run when Python starts
/// @param overwritten the files that two wheels have with different content
/// @param dataFiles the data files that belong to no package
/// @param missingDependencies the packages that an installed one requires, but that are not
///   installed
public record EnvironmentReport(
    Path folder,
    List<String> packages,
    List<String> startup,
    List<OverwrittenFile> overwritten,
    List<String> dataFiles,
    List<String> missingDependencies,
    Kept kept) {
  /// What `asaman run` has left as it is, and a sync would not.
  ///
  /// @param editedFiles their paths from `site-packages`
  public record Kept(List<String> editedFiles, boolean hasAdditions) {
    public boolean isExact() {
      return editedFiles.isEmpty() && !hasAdditions;
    }
  }
}
