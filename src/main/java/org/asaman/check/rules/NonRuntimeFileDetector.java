package org.asaman.check.rules;

import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.PredictedWheelContents;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.archive.FileNameNormalizer;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.gate.facts.FileExecutionRisk;

/// Detects files that are never executed or loaded at run time, such as type stubs and `.DS_Store`.
/// Findings about these files are only informational.
public final class NonRuntimeFileDetector {
  private static final Pattern STUB_OR_COMPILER_INPUT_PATTERN =
      Pattern.compile(
          "(?s).*(\\.(pyi|pxd|pc|cmake|c|cc|cpp|cxx|h|hh|hpp|hxx|cuh|inl|ipp)|/CMakeLists\\.txt)");
  private static final String[] DEVELOPMENT_DIRECTORIES = {
    "include", "share", "lib/cmake", "lib/pkgconfig", "lib64/cmake", "lib64/pkgconfig"
  };

  private static final Map<String, String> OS_METADATA_MAGIC_BY_NAME_REGEX =
      Map.of(
          "\\.DS_Store", "\0\0\0\1Bud1", "\\._.*", "\0\5\26\7", "Thumbs\\.db", "\320\317\21\340");

  private NonRuntimeFileDetector() {}

  public static boolean isNeverLoaded(PublishedAndExpectedFileTrees trees, String path) {
    if (!trees.published.hasFile(path) || trees.isAddedWithAmbiguousPath(path)) {
      return false;
    }
    if (trees.isAdded(path) && isHarmlessOsMetadataFile(trees, path)) {
      return true;
    }
    if (trees.isSdist() && !trees.isAdded(path)) {
      // A release workflow may rewrite the links in the README so that they work on PyPI.
      return path.matches("README\\.(md|rst)")
          && isNonExecutableText(trees, path)
          && !trees.isInstalled(path)
          && !trees.buildScripts().mentionsInCodeOrDocs(path)
          && trees.project().pyproject().tableAt("project").isString("readme");
    }
    String metadataFileName = AllowGeneratedMetadataRules.toMetadataFileName(trees, path);
    if (!trees.isSdist() && !metadataFileName.isEmpty()) {
      // Exclude `.dist-info/scripts/`, because pkg_resources can run the files there.
      return !AllowGeneratedMetadataRules.isReadByInstallers(metadataFileName)
          && !FileNameNormalizer.fold(metadataFileName).startsWith("scripts/")
          && isNonExecutableText(trees, path);
    }
    return trees.isAdded(path)
        && isInSafeLocation(trees, path)
        && ((isStubOrCompilerInput(path) && isNonExecutableText(trees, path))
            || isEmptyInitInHeaderDirectory(trees, path));
  }

  /// Returns true if the file is harmless metadata left by macOS or Windows, such as `.DS_Store` or
  /// `Thumbs.db`.
  private static boolean isHarmlessOsMetadataFile(
      PublishedAndExpectedFileTrees trees, String path) {
    String fileName = ArchiveMemberPaths.fileName(path);
    // Reject installed files like `._a.txt`, because code that loads `*.txt` would load them
    // too. Also reject a file in a new directory, which Python could import as a namespace package.
    return !(fileName.startsWith("._") && !fileName.endsWith(".py") && trees.isInstalled(path))
        && !FileKind.runsAtPythonStartup(fileName)
        && !path.startsWith(InstalledLayout.DATA)
        && trees.expected.hasDirectory(ArchiveMemberPaths.parentDirectory(path))
        && isOsMetadataFileName(fileName)
        && trees.publishedContentMatches(path, content -> hasOsMetadataContent(fileName, content));
  }

  /// Returns true if the path names a type stub, a C or C++ file, or a related build file such as
  /// `CMakeLists.txt`.
  public static boolean isStubOrCompilerInput(String path) {
    return STUB_OR_COMPILER_INPUT_PATTERN.matcher(path).matches();
  }

  public static boolean isOsMetadataFileName(String fileName) {
    return OS_METADATA_MAGIC_BY_NAME_REGEX.keySet().stream().anyMatch(fileName::matches);
  }

  public static boolean hasOsMetadataContent(String fileName, byte[] content) {
    // The magic number makes other parsers reject the file. ZIP readers start from the end instead,
    // so rule out an embedded archive, which Python could import.
    String text = FileContentClassifier.decodeLatin1(content);
    return !text.contains("PK\5\6")
        && OS_METADATA_MAGIC_BY_NAME_REGEX.entrySet().stream()
            .anyMatch(
                entry -> fileName.matches(entry.getKey()) && text.startsWith(entry.getValue()));
  }

  /// Returns true if adding a type stub or C header at `path` can neither affect the build nor
  /// overwrite another project's files.
  private static boolean isInSafeLocation(PublishedAndExpectedFileTrees trees, String path) {
    if (trees.isSdist()) {
      // A build could compile a file that was added to the sdist. Type stubs matter only if the
      // build uses mypyc.
      PredictedWheelContents predictedContents = trees.prediction();
      return predictedContents.isSourcePathInPackage(path)
          && (path.endsWith(".pyi")
              ? !predictedContents.nativeBinaries().usesMypyc()
              : !predictedContents.isIncomplete()
                  && !predictedContents.nativeBinaries().mayHaveBinaries());
    }
    String topLevelName = ArchiveMemberPaths.topLevelName(path).replaceFirst("-stubs$", "");
    return trees.isInProjectPackage(path)
        || path.startsWith(InstalledLayout.HEADERS)
        || (path.endsWith(".pyi")
            && (trees.expected.hasFile(topLevelName + ".py")
                || trees.expected.hasFile(topLevelName + "/__init__.py")
                || trees.isProjectName(topLevelName)))
        || (InstalledLayout.isInEnvironmentDirectory(path, DEVELOPMENT_DIRECTORIES)
            && Stream.of(path.split("[/.]")).anyMatch(trees::isProjectName));
  }

  /// Returns true if the published wheel adds a directory of C headers, and `path` is an empty
  /// `__init__.py` in that directory.
  private static boolean isEmptyInitInHeaderDirectory(
      PublishedAndExpectedFileTrees trees, String path) {
    String directory = ArchiveMemberPaths.parentDirectory(path);
    return !trees.isSdist()
        && path.endsWith("/__init__.py")
        && trees.published.fingerprint(path).size() == 0
        && !trees.expected.hasDirectory(directory)
        && !trees.shadowsModuleOrPackage(path)
        && trees.published.pathsUnder(directory).stream()
            .limit(100)
            .anyMatch(otherPath -> otherPath.endsWith(".h"));
  }

  private static boolean isNonExecutableText(PublishedAndExpectedFileTrees trees, String path) {
    return FileExecutionRisk.of(path) == FileExecutionRisk.DATA
        && trees.published.fingerprint(path).isText()
        && !FileContentClassifier.isProgram(trees.published.readFirstBytes(path, 4));
  }
}
