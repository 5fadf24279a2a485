package org.asaman.check.rules;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.python.PythonToken;
import org.asaman.formats.python.PythonTokenizer;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.TestFiles;

/// Allows a published wheel or sdist to omit source files that the installed package never uses.
final class AllowOmittingUnusedFilesRules {
  private static final Pattern NAMESPACE_DECLARATION_PATTERN =
      Pattern.compile(
          "(try : |except ImportError : |pass |from pkgutil import extend_path |import (pkgutil|pkg_resources) "
              + "|__path__ = ((pkgutil|__import__ \\( 'pkgutil' \\)) \\. )?extend_path \\( __path__ , __name__ \\) "
              + "|(pkg_resources|__import__ \\( 'pkg_resources' \\)) \\. declare_namespace \\( __name__ \\) ){1,12}");

  private AllowOmittingUnusedFilesRules() {}

  /// Returns true if the missing file is an `__init__.py` that only declares a namespace package.
  /// Python treats a directory without `__init__.py` as a namespace package anyway.
  static boolean isMissingNamespaceInit(PublishedAndExpectedFileTrees trees, String path) {
    String directory = ArchiveMemberPaths.parentDirectory(path);
    if (!path.endsWith("/__init__.py")
        || !trees.isMissing(path)
        || !trees.published.hasDirectory(directory)
        || trees.findOtherFilesForModule(path).findAny().isPresent()
        || trees.expected.readBytes(path).isEmpty()) {
      return false;
    }
    try {
      List<String> tokenTexts =
          PythonTokenizer.tokenize(trees.expected.readText(path)).stream()
              .dropWhile(token -> token.kind() == PythonToken.Kind.STRING)
              .map(token ->
                  token.kind() == PythonToken.Kind.STRING ? "'" + token.text() + "'" : token.text())
              .filter(tokenText -> !tokenText.isEmpty())
              .toList();
      return tokenTexts.isEmpty()
          ? path.equals(ArchiveMemberPaths.topLevelDirectory(path) + "__init__.py")
              && !trees.isProjectName(ArchiveMemberPaths.topLevelName(path))
              && trees.expected.pathsUnder(directory).stream()
                  .filter(
                      otherPath -> ArchiveMemberPaths.parentDirectory(otherPath).equals(directory))
                  .allMatch(path::equals)
          : NAMESPACE_DECLARATION_PATTERN.matcher(String.join(" ", tokenTexts) + " ").matches();
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// Returns true if `path` is a test or build helper that the wheel can safely omit, because no
  /// other module imports it.
  static boolean isMissingTestOrBuildHelper(PublishedAndExpectedFileTrees trees, String path) {
    if (!trees.isMissing(path) || path.startsWith(".") || FileKind.runsAtPythonStartup(path)) {
      return false;
    }
    Optional<String> testName = TestFiles.findTestModuleName(path);
    if (testName.isPresent()) {
      PythonImportScanner importScanner = trees.expectedImports.get();
      String moduleName =
          ArchiveMemberPaths.fileName(ArchiveMemberPaths.toModulePath(path).orElse(""));
      // Tests that remain in the wheel must not import the missing module either, because the
      // package may use those tests at run time.
      return !importScanner.mayImportFromNonTestFile(testName.get())
          && (moduleName.isEmpty()
              || !trees.publishedImports.get().mayImport(moduleName, "", _ -> false));
    }
    String directory = ArchiveMemberPaths.parentDirectory(path);
    String packageName = ArchiveMemberPaths.fileName(ArchiveMemberPaths.normalize(directory));
    return packageName.matches("_+(setup|build)\\w*")
        && !trees.published.hasDirectory(directory)
        && trees.buildScripts().referencesPathSegment(packageName)
        && !trees
            .expectedImports
            .get()
            .mayImport(packageName, packageName, otherPath -> otherPath.startsWith(directory));
  }
}
