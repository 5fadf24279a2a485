package org.asaman.check.rules;

import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.formats.applock.LockFileAdapter;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.TestFiles;
import org.asaman.gate.facts.FileExecutionRisk;

/// Accepts an added or changed sdist file that affects neither the build nor the installed package,
/// such as a leftover file in `docs/`.
final class AllowUnusedSdistFileRule implements HarmlessDifferenceRule {
  private static final Pattern DEV_TOOL_DIRECTORY_PATTERN =
      Pattern.compile("\\.(\\w+_cache|idea|vscode|tox|nox|github|hypothesis)");

  /// Matches files that could influence a build or an installation, such as top-level `.toml` and
  /// `.cfg` files.
  private static final Pattern BUILD_CONFIG_PATH_PATTERN =
      Pattern.compile(
          "(?is)[^/]*\\.(toml|cfg|conf|ini|in)(\\..*)?|(.*/)?(\\.(git|hg).*|PKG-INFO|\\.\\w*ignore)|build/.*");

  /// Matches paths that build backends and their plugins load automatically, such as `.egg-info`
  /// and `.cargo`. Matching ignores case.
  private static final Pattern BACKEND_LOADED_PATH_PATTERN =
      Pattern.compile(
          "(?iu)(-info|\\.eggs?|\\.egg-link)(/|$)|^\\.(pdm-build|cargo|(git|hg)(ignore|attributes|modules|_archival\\.txt)?)(/|$)");

  private static final Set<String> LOCK_FILE_NAMES =
      PackageManager.lockAdapters()
          .filter(LockFileAdapter::isLockIgnoredByBuilds)
          .map(LockFileAdapter::lockName)
          .collect(Collectors.toUnmodifiableSet());

  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    StaticallyAnalyzedProject project = trees.project();
    String topLevelName = path.split("/", 2)[0];
    if (!trees.published.hasFile(path)
        || trees.isInstalled(path)
        || FileKind.isPthOrStartFile(path)
        || BACKEND_LOADED_PATH_PATTERN.matcher(path).find()
        || project.buildScripts().mentionsInCodeOrDocs(topLevelName)) {
      return false;
    }
    boolean isPlainText = trees.publishedContentMatches(path, FileContentClassifier::isPlainText);
    boolean isProjectReadme =
        project.pyproject().tableAt("project").isString("readme")
            && ArchiveMemberPaths.normalize(project.pyproject().tableAt("project").string("readme"))
                .equals(path);
    // Among committed files, only documentation and lock files may change. Changed code is never
    // accepted, even in tests.
    if (!trees.isAdded(path)
        && (isProjectReadme
            || !isPlainText
            || !(LOCK_FILE_NAMES.contains(path)
                || path.endsWith(".md")
                || path.endsWith(".rst")))) {
      return false;
    }
    if (ArchiveMemberPaths.isDocumentName(path)) {
      return isPlainText;
    }
    if (project.settingsPaths().contains(path)
        || project.predictedContents().isSourcePathInPackage(path)) {
      return false;
    }
    // Only custom build code or a plugin would read a lock file or another tool's configuration.
    // Any plugin would appear among the build requirements.
    boolean isDeclarativeBuild =
        !project.predictedContents().isIncomplete()
            && project.buildScripts().entryScripts().isEmpty()
            && project.hasOnlyKnownBuildTools();
    if (LOCK_FILE_NAMES.contains(path)) {
      return isPlainText
          && isDeclarativeBuild
          && !project.metadata().requirements().mayHaveUnknownItems();
    }
    return ((TestFiles.isTestOrSample(topLevelName + "/")
                || DEV_TOOL_DIRECTORY_PATTERN.matcher(topLevelName).matches())
            && !topLevelName.equals(path))
        || (isDeclarativeBuild
            && ArchiveMemberPaths.fileName(path).contains(".")
            && FileExecutionRisk.of(path) == FileExecutionRisk.DATA
            && !project.predictedContents().nativeBinaries().mayHaveBinaries()
            && !BUILD_CONFIG_PATH_PATTERN.matcher(path).matches())
        || (isDeclarativeBuild && topLevelName.startsWith("."));
  }
}
