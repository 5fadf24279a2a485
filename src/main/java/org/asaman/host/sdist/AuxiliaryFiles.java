package org.asaman.host.sdist;

import java.util.List;
import java.util.regex.Pattern;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.TestFiles;

/// Recognizes changelogs, documentation and tests by their paths. If a patch's change to such a
/// file does not apply, asaman may skip the change. It never skips changes to other files.
///
/// A path can mislead: `django/test/client.py` is library code. So asaman also checks whether the
/// built wheel depends on any of the skipped files.
public final class AuxiliaryFiles {
  private static final Pattern DOCUMENT_PATTERN =
      Pattern.compile(
          "(?i).*\\.(md|rst|adoc)|(change(s|log)|history|news|release[-_]?notes|readme|authors|contributors|credits|thanks)([-_.][\\d.]+)?(\\.txt)?");

  /// Inside a package, these are also ordinary names for code, as in `botocore/docs`.
  private static final Pattern OTHER_DIRECTORY_PATTERN =
      Pattern.compile(
          "(?i)docs?|documentation|examples|change(s|logs?)(\\.d)?|\\.change(s|set)|news(\\.d|fragments)?|release[-_]?notes|testing|t");

  private static final Pattern PYTHON_PATTERN = Pattern.compile(".*\\.pyi?");
  private static final Pattern COMPILED_PATTERN =
      Pattern.compile(
          "(?i).*\\.([ch](pp|xx)?|cc|cu|hh|inc|s|asm|pyx|px[di]|rs|go|zig|f(90)?)(\\.in)?");

  private static final Pattern CYTHON_PATTERN = Pattern.compile(".*\\.(pyx|px[di])");

  /// Files that only the package's own developers use: the settings of CI and test runners,
  /// benchmarks, fuzzers and type stubs.
  private static final Pattern DEVELOPMENT_PATTERN =
      Pattern.compile(
          "(?i)(\\.github|\\.circleci|\\.?ci|bench(es|marks?)?|fuzz(ers?|ing)?)/.*|(.*/)?(\\.git\\w+|\\.coveragerc|\\.[\\w-]+\\.ya?ml|(tox|pytest|mypy)\\.ini|(noxfile|runtests)\\.py|licen[cs]e[\\w.-]*(?<!\\.py)|[\\w/-]*requirements[\\w/-]*\\.(txt|in)|MANIFEST\\.in|tests?\\.(py|rs)|[^/]*\\.pyi)");

  private AuxiliaryFiles() {}

  /// Returns true if this file usually has no effect on the wheel. These are changelogs,
  /// documentation and tests, and also development files such as CI settings and lock files.
  public static boolean isOutsideWheels(String path) {
    String name = ArchiveMemberPaths.fileName(path);
    return contains(path)
        || DEVELOPMENT_PATTERN.matcher(path).matches()
        || PackageManager.lockAdapters().anyMatch(adapter -> adapter.lockName().equals(name));
  }

  public static boolean isCython(String path) {
    return CYTHON_PATTERN.matcher(path).matches();
  }

  public static boolean isDocument(String path) {
    return DOCUMENT_PATTERN.matcher(ArchiveMemberPaths.fileName(path)).matches();
  }

  public static boolean contains(String path) {
    return isDocument(path) || TestFiles.hasTestSuiteName(path) || isInAuxiliaryDirectory(path);
  }

  /// Whether a file must be treated as code until the wheel is built: it is not auxiliary, or it is
  /// a module in a directory such as `django/test`.
  public static boolean mayBeCode(String path) {
    return !contains(path)
        || (isPython(path)
            && path.contains("/")
            && !isInAuxiliaryDirectory(path.substring(0, path.indexOf('/') + 1)));
  }

  public static boolean isInAuxiliaryDirectory(String path) {
    List<String> directories = List.of(ArchiveMemberPaths.parent(path).split("/", -1));
    return TestFiles.isInTestSuiteDirectory(path)
        || directories.stream()
            .limit(isPython(path) || isCompiled(path) ? 1 : directories.size())
            .anyMatch(OTHER_DIRECTORY_PATTERN.asMatchPredicate());
  }

  public static boolean isPython(String path) {
    return PYTHON_PATTERN.matcher(path).matches();
  }

  /// Whether a compiler reads such a file. A wheel does not show which files its machine code came
  /// from.
  public static boolean isCompiled(String path) {
    return COMPILED_PATTERN.matcher(path).matches();
  }
}
