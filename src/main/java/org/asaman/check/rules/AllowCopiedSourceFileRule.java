package org.asaman.check.rules;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.io.FilenameUtils;
import org.asaman.check.buildsystem.ProjectBuildScripts;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.formats.wheel.TestFiles;

/// Accepts an unexpected file in a wheel if a build script, such as `setup.py`, could have copied
/// the file from the project's source. The copy must be in the project's own packages, scripts or
/// data directories, and must not replace or shadow another file.
final class AllowCopiedSourceFileRule implements HarmlessDifferenceRule {
  private static final Pattern PACKAGING_FILE_PATTERN =
      Pattern.compile("(?i)-info/|^(\\.|(build|dist)/)|(^|/)(PKG-INFO|setup\\.(py|cfg))$");

  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    return findSourcePath(trees, path).isPresent();
  }

  @Override
  public Optional<String> findSourcePath(PublishedAndExpectedFileTrees trees, String path) {
    if (!trees.prediction().isIncomplete()
        || !trees.isAdded(path)
        || FileKind.runsAtPythonStartup(path)
        || path.startsWith(InstalledLayout.DIST_INFO)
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

  /// Returns true if renaming `sourcePath` to `path` keeps the file's purpose. For example,
  /// renaming `notes.txt` to `notes.py` is unsafe, because it turns text into code.
  private static boolean isSafeRename(String sourcePath, String path) {
    return path.startsWith(InstalledLayout.SCRIPTS)
        ? ArchiveMemberPaths.topLevelName(ArchiveMemberPaths.fileName(sourcePath))
            .equals(ArchiveMemberPaths.fileName(path))
        : !path.startsWith(InstalledLayout.DATA)
            && FilenameUtils.getExtension(sourcePath).equals(FilenameUtils.getExtension(path));
  }

  /// Returns true unless the path is a test, an example or a packaging file such as `PKG-INFO`.
  static boolean isProductionSourceFile(String sourcePath) {
    // Packaging files are excluded because the publisher may have generated them.
    return !TestFiles.mayBeTestOrSample(sourcePath)
        && !PACKAGING_FILE_PATTERN.matcher(sourcePath).find();
  }

  /// Returns true if a build could plausibly copy the source file into the wheel. Tests and
  /// examples, for instance, do not qualify.
  private static boolean isInstallableSourceFile(
      PublishedAndExpectedFileTrees trees, String sourcePath) {
    // If the build configuration leaves out a file that is inside a package, assume that this is
    // deliberate.
    return isProductionSourceFile(sourcePath)
        && (trees.isPredictedToBeInstalled(sourcePath)
            || !trees.prediction().isSourcePathInPackage(sourcePath));
  }

  private static boolean isAllowedDestination(
      PublishedAndExpectedFileTrees trees, String sourcePath, String path) {
    ProjectBuildScripts buildScripts = trees.buildScripts();
    if (path.startsWith(InstalledLayout.SCRIPTS)) {
      return sourcePath.matches("(bin|scripts)/[^/]+")
          || buildScripts.referencesPathSegment(ArchiveMemberPaths.fileName(sourcePath));
    }
    // An extra top-level package must keep its source name and be named in a build script. This
    // does not apply to setuptools, where `setup.py` may name a package only to exclude it.
    return trees.isInProjectPackage(path)
        || path.startsWith(InstalledLayout.HEADERS)
        || InstalledLayout.isInEnvironmentDirectory(path, "share", "etc", "include", "man")
        || (sourcePath.replaceFirst("^(src|lib|python)/", "").equals(path)
            && !trees.project().usesAnyBackend("setuptools")
            && buildScripts.referencesPathSegment(path.split("/", 2)[0]));
  }

  /// Checks that a Python module was copied into the wheel together with the rest of its package,
  /// unmodified.
  ///
  /// @param sourcePath the module's path in the project's source
  /// @param wheelPath the module's path in the wheel
  private static boolean isCompletePackageCopy(
      PublishedAndExpectedFileTrees trees, String sourcePath, String wheelPath) {
    // A partial copy is unsafe: if a module is missing, a failed import may make the package fall
    // back to less secure code.
    String sourceDirectory = ArchiveMemberPaths.parentDirectory(sourcePath);
    String wheelDirectory = ArchiveMemberPaths.parentDirectory(wheelPath);
    FileTree sourceFiles = trees.project().files();
    if (!wheelPath.endsWith(".py")
        || !sourceFiles.hasFile(sourceDirectory + "__init__.py")
        || (trees.expected.hasDirectory(wheelDirectory) && !wheelPath.endsWith("/__init__.py"))) {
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
