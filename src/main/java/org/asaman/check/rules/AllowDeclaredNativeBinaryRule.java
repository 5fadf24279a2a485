package org.asaman.check.rules;

import java.util.Optional;
import org.asaman.check.buildsystem.ExpectedNativeBinaries;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;

/// Accepts a native binary in a wheel if the project is configured to build it, for example through
/// `ext_modules` in `setup.py`. Only a rebuild can verify the machine code inside the binary.
public final class AllowDeclaredNativeBinaryRule implements HarmlessDifferenceRule {
  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    ExpectedNativeBinaries compileTargets = trees.prediction().nativeBinaries();
    if (!compileTargets.mayHaveBinaries()
        || FileKind.runsAtPythonStartup(path)
        || trees.wheelName.orElseThrow().hasAnyPlatformTag()) {
      return false;
    }
    boolean isDeclaredExtensionModule =
        ArchiveMemberPaths.toModulePath(path).filter(compileTargets::hasModule).isPresent();
    if (trees.isMissing(path)) {
      return isDeclaredExtensionModule
          && trees
              .findOtherFilesForModule(path)
              .anyMatch(otherPath ->
                  trees.published.hasFile(otherPath) && trees.published.isMachineCode(otherPath));
    }
    if (trees.expected.hasFile(path) || !trees.published.isMachineCode(path)) {
      return false;
    }
    if (isDeclaredExtensionModule) {
      return true;
    }
    if (trees
            .findOtherFilesForModule(path)
            .anyMatch(otherPath ->
                trees.expected.hasFile(otherPath) || !otherPath.matches(".*\\.(so|pyd)"))
        || trees.shadowsPackageDirectory(path)) {
      return false;
    }
    String topLevelName = ArchiveMemberPaths.topLevelName(path);
    boolean isInProjectPackage =
        trees.prediction().isInstalledPathInPackage(path) || trees.isProjectName(topLevelName);
    String programName = ArchiveMemberPaths.topLevelName(ArchiveMemberPaths.fileName(path));
    if (path.startsWith(InstalledLayout.SCRIPTS)) {
      return compileTargets.hasExecutable(programName)
          || (compileTargets.mayHaveUnknownBinaries()
              && (ProjectName.normalize(programName).startsWith(trees.release().name().value())
                  || trees.buildScripts().mentionsInCode(programName)
                  || trees.project().usesAnyBackend("meson-python", "scikit-build-core")));
    }
    return isInBundledLibraryDirectory(trees.release(), path)
        || path.matches("[^/]+\\.dll")
        || (isInProjectPackage && path.matches(".*/\\.(dy)?libs/[^/]+"))
        || (compileTargets.usesMypyc()
            && (isInProjectPackage || !path.contains("/"))
            && programName.endsWith("__mypyc"))
        || (compileTargets.mayHaveUnknownBinaries()
            && (isInProjectPackage
                || (topLevelName.startsWith("_")
                    && trees.buildScripts().mentionsInCode(topLevelName))));
  }

  @Override
  public Optional<String> findSourcePath(PublishedAndExpectedFileTrees trees, String path) {
    return Optional.empty();
  }

  /// Returns true if the file is in `<project>.libs/` or `<project>.dylibs/`, where auditwheel,
  /// delocate and delvewheel bundle shared libraries.
  public static boolean isInBundledLibraryDirectory(Release release, String path) {
    String directory = ArchiveMemberPaths.parentDirectory(path);
    return directory.matches("[^/]+\\.(dy)?libs/")
        && ProjectName.normalize(directory.substring(0, directory.lastIndexOf('.')))
            .equals(release.name().value());
  }
}
