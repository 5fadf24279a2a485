package org.asaman.sync.check;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.TestFiles;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.formats.wheel.WheelContentsComparison;
import org.asaman.host.sdist.AuxiliaryFiles;

/// Decides which files of the published wheel a user would miss in the built wheel: its modules and
/// data, apart from tests, documents and optional compiled speed-ups.
record MissedFiles(WheelContentsComparison listings) {
  /// Returns the sorted paths of those files, as they would be installed.
  List<String> list() {
    boolean isPure = !listings.built().hasMachineCode();
    Set<String> builtPaths = installedPaths(listings.built());
    return listings.missingFiles().stream()
        .map(WheelDifference::displayPath)
        .filter(path ->
            !isTest(path)
                && !isDocument(path)
                && !isForOtherTools(path)
                && !isSpeedUp(path, isPure, builtPaths))
        .sorted()
        .toList();
  }

  static Set<String> installedPaths(WheelContents wheel) {
    return wheel.files().keySet().stream()
        .map(WheelDifference::displayPath)
        .collect(Collectors.toSet());
  }

  /// A package named `test` inside another one counts only if it has test files, because it may be
  /// public API, as `django.test` is.
  private boolean isTest(String path) {
    int start = path.indexOf("/test/");
    if (start < 0 || !AuxiliaryFiles.isPython(path)) {
      return TestFiles.hasTestSuiteName(path) || TestFiles.isInTestSuiteDirectory(path);
    }
    String directory = path.substring(0, start) + "/test/";
    return listings.published().files().keySet().stream()
        .anyMatch(other -> other.contains(directory) && TestFiles.hasTestSuiteName(other));
  }

  /// Inside a package, a Markdown file may be data, such as a template. So it needs a name in
  /// capitals, as `README.md` has, or a directory such as `docs`.
  private static boolean isDocument(String path) {
    return (AuxiliaryFiles.isDocument(path) && path.matches("[^/]*|.*/[A-Z_-]+(\\.\\w+)?"))
        || (AuxiliaryFiles.isInAuxiliaryDirectory(path) && !TestFiles.isInTestSuiteDirectory(path))
        || path.matches("[^/]+/data/(share/)?man/.*");
  }

  /// Returns true for a file that only type checkers and compilers read, unless the package exists
  /// to provide such files.
  private static boolean isForOtherTools(String path) {
    return !path.contains("-stubs/") && (path.endsWith(".pyi") || AuxiliaryFiles.isCython(path));
  }

  /// Returns true for an extension module that the package can do without. A build that succeeds
  /// without any machine code has a fallback in Python, which the import test has tried.
  private static boolean isSpeedUp(String path, boolean isPure, Set<String> builtPaths) {
    String plainPath = MachineCode.withoutAbiTag(path);
    // A file without an ABI tag may be a library that the package loads with ctypes.
    return !plainPath.equals(path)
        && (isPure
            || plainPath.contains("speedup")
            || builtPaths.contains(plainPath.replaceFirst("\\.so$", ".py")));
  }
}
