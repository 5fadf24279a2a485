package org.asaman.proof.check.rules;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.io.FilenameUtils;
import org.asaman.proof.buildsystem.ProjectBuildScripts;
import org.asaman.proof.compare.filetree.ArchiveMemberPaths;
import org.asaman.proof.compare.filetree.FileContentFingerprint;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.compare.filetree.WheelFileTree;
import org.asaman.proof.result.FileExecutionRisk;

/// Accepts an extra file in a wheel that is a copy of a source file, if a build script such as
/// `setup.py` chooses which files to install. The copy must be in one of the project's own
/// directories, and must not replace or shadow another file.
final class AllowCopiedSourceFileRule implements HarmlessDifferenceRule {
  private static final Pattern PACKAGING_FILE_PATTERN =
      Pattern.compile("(?i)-info/|^(\\.|(build|dist)/)|(^|/)(PKG-INFO|setup\\.(py|cfg))$");
  private static final Pattern ALLOWED_DATA_PATH_PATTERN =
      Pattern.compile("(?s)\\.data/(headers|data/(share|etc|include|man))/.*");

  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    return findSourcePath(trees, path).isPresent();
  }

  @Override
  public Optional<String> findSourcePath(PublishedAndExpectedFileTrees trees, String path) {
    if (!trees.project().predictedContents().isIncomplete()
        || !trees.isAdded(path)
        || FileExecutionRisk.runsAtPythonStartup(path)
        || path.startsWith(WheelFileTree.DIST_INFO_DIRECTORY)
        || trees.shadowsModuleOrPackage(path)) {
      return Optional.empty();
    }
    String fileName = ArchiveMemberPaths.fileName(path);
    FileTree sourceFiles = trees.project().files();
    FileContentFingerprint fingerprint = trees.published.fingerprint(path);
    return Stream.concat(
            trees.findSourcesByNameAndContent(fileName, fingerprint),
            trees
                .findReferencedSourcesByContent(fingerprint)
                .filter(sourcePath -> isSafeRename(sourcePath, path)))
        .filter(sourcePath ->
            isInstallableSourceFile(trees, sourcePath)
                && isAllowedDestination(trees, sourcePath, path))
        .filter(sourcePath ->
            sourceFiles.fingerprint(sourcePath).equals(fingerprint)
                || AllowLineEndingChangeRule.isLineEndingInsensitive(path))
        .filter(sourcePath -> isCompletePackageCopy(trees, sourcePath, path))
        .findFirst();
  }

  /// Returns true if copying `sourcePath` to `path` cannot turn a text file into code. A script
  /// must keep its base name, and any other file must keep its extension.
  private static boolean isSafeRename(String sourcePath, String path) {
    return path.startsWith(".data/scripts/")
        ? ArchiveMemberPaths.topLevelName(ArchiveMemberPaths.fileName(sourcePath))
            .equals(ArchiveMemberPaths.fileName(path))
        : !path.startsWith(WheelFileTree.DATA_DIRECTORY)
            && FilenameUtils.getExtension(sourcePath).equals(FilenameUtils.getExtension(path));
  }

  /// Returns true unless the file is a test, a sample, or a packaging file that the publisher may
  /// have generated, such as `PKG-INFO`.
  static boolean isEligibleSourceFile(String sourcePath) {
    return !FileExecutionRisk.mayBeTestOrSample(sourcePath)
        && !PACKAGING_FILE_PATTERN.matcher(sourcePath).find();
  }

  /// Returns true if a build script could plausibly install the source file. A file inside a
  /// package that the build settings do not select counts as deliberately excluded.
  private static boolean isInstallableSourceFile(
      PublishedAndExpectedFileTrees trees, String sourcePath) {
    return isEligibleSourceFile(sourcePath)
        && (trees.isPredictedToBeInstalled(sourcePath)
            || !trees.project().predictedContents().isSourcePathInPackage(sourcePath));
  }

  private static boolean isAllowedDestination(
      PublishedAndExpectedFileTrees trees, String sourcePath, String path) {
    ProjectBuildScripts buildScripts = trees.project().buildScripts();
    if (path.startsWith(".data/scripts/")) {
      return sourcePath.matches("(bin|scripts)/[^/]+")
          || buildScripts.referencesPathSegment(ArchiveMemberPaths.fileName(sourcePath));
    }
    // An extra top-level package must keep its source name and be named in a build script. This
    // does not apply to setuptools, where `setup.py` may name a package only to exclude it.
    return trees.isInProjectPackage(path)
        || ALLOWED_DATA_PATH_PATTERN.matcher(path).matches()
        || (sourcePath.replaceFirst("^(src|lib|python)/", "").equals(path)
            && !trees.project().usesAnyBackend("setuptools")
            && buildScripts.referencesPathSegment(path.split("/", 2)[0]));
  }

  /// Returns false if `path` belongs to a copied package in which a module is missing or changed. A
  /// missing module could make an import fall back to less secure code.
  private static boolean isCompletePackageCopy(
      PublishedAndExpectedFileTrees trees, String sourcePath, String path) {
    String sourceDirectory = ArchiveMemberPaths.parentDirectory(sourcePath);
    String wheelDirectory = ArchiveMemberPaths.parentDirectory(path);
    FileTree sourceFiles = trees.project().files();
    if (!path.endsWith(".py")
        || !sourceFiles.hasFile(sourceDirectory + "__init__.py")
        || (trees.expected.hasDirectory(wheelDirectory) && !path.endsWith("/__init__.py"))) {
      return true;
    }
    return trees.completePackageCopyCache.computeIfAbsent(
        List.of(sourceDirectory, wheelDirectory),
        _ ->
            sourceFiles.pathsUnder(sourceDirectory).stream()
                .filter(module -> module.endsWith(".py") && isInstallableSourceFile(trees, module))
                .map(module -> module.substring(sourceDirectory.length()))
                .filter(relativePath -> relativePath.matches("[^/]+(/__init__\\.py)?"))
                .allMatch(relativePath ->
                    trees.published.hasFile(wheelDirectory + relativePath)
                        && trees
                            .published
                            .fingerprint(wheelDirectory + relativePath)
                            .equalsIgnoringLineEndings(
                                sourceFiles.fingerprint(sourceDirectory + relativePath))));
  }
}
