package org.asaman.proof.rules;

import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.archive.FileNameNormalizer;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.project.PredictedWheelContents;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.WheelFileTree;

/// A file that nothing runs or loads. If no rule explains it, it is a note and no finding.
public final class NeverLoadedFileDetector {
  private static final Pattern STUB_OR_COMPILER_INPUT_PATTERN =
      Pattern.compile(
          "(?s).*(\\.(pyi|pxd|pc|cmake|c|cc|cpp|cxx|h|hh|hpp|hxx|cuh|inl|ipp)|/CMakeLists\\.txt)");
  private static final Pattern DEVELOPMENT_DATA_PATH_PATTERN =
      Pattern.compile("(?s)\\.data/data/(include|share|lib(64)?/(cmake|pkgconfig))/.*");

  private static final Map<String, String> OS_METADATA_MAGIC_BY_NAME_REGEX =
      Map.of(
          "\\.DS_Store", "\0\0\0\1Bud1", "\\._.*", "\0\5\26\7", "Thumbs\\.db", "\320\317\21\340");

  private NeverLoadedFileDetector() {}

  public static boolean isNeverLoaded(PublishedAndExpectedFileTrees trees, String path) {
    if (!trees.published.hasFile(path) || trees.isAddedWithAmbiguousPath(path)) {
      return false;
    }
    if (trees.isAdded(path) && isHarmlessOsMetadataFile(trees, path)) {
      return true;
    }
    if (trees.comparisonKind == FileTreeComparisonKind.SOURCE && !trees.isAdded(path)) {
      // A release job may adapt the description's links for the index.
      return path.matches("README\\.(md|rst)")
          && isNonExecutableText(trees, path)
          && !trees.isInstalled(path)
          && !trees.project().buildScripts().mayReferTo(path)
          && trees.project().pyproject().tableAt("project").isString("readme");
    }
    String metadataFileName = DistInfoAndEggInfoFileRules.metadataFileName(trees, path);
    if (trees.comparisonKind != FileTreeComparisonKind.SOURCE && !metadataFileName.isEmpty()) {
      // pkg_resources runs what is in `scripts`.
      return !DistInfoAndEggInfoFileRules.isReadByInstallers(metadataFileName)
          && !FileNameNormalizer.fold(metadataFileName).startsWith("scripts/")
          && isNonExecutableText(trees, path);
    }
    return trees.isAdded(path)
        && isInSafeLocation(trees, path)
        && ((isStubOrCompilerInput(path) && isNonExecutableText(trees, path))
            || isEmptyInitInHeaderDirectory(trees, path));
  }

  /// What a file manager leaves beside other files. No parser takes such a start for its own
  /// format, but Python finds a zip file by its end, and imports any folder.
  private static boolean isHarmlessOsMetadataFile(
      PublishedAndExpectedFileTrees trees, String path) {
    String fileName = ArchiveMemberPaths.fileName(path);
    // Whatever reads all files with one suffix reads `._a.txt` too.
    return !(fileName.startsWith("._") && !fileName.endsWith(".py") && trees.isInstalled(path))
        && !FileExecutionRisk.runsAtPythonStartup(fileName)
        && !path.startsWith(WheelFileTree.DATA_DIRECTORY)
        && trees.expected.hasDirectory(ArchiveMemberPaths.parentDirectory(path))
        && isOsMetadataFileName(fileName)
        && trees.publishedContentMatches(path, content -> hasOsMetadataContent(fileName, content));
  }

  /// Whether a file is named like a type stub, a header or another input of a compiler.
  public static boolean isStubOrCompilerInput(String path) {
    return STUB_OR_COMPILER_INPUT_PATTERN.matcher(path).matches();
  }

  public static boolean isOsMetadataFileName(String fileName) {
    return OS_METADATA_MAGIC_BY_NAME_REGEX.keySet().stream().anyMatch(fileName::matches);
  }

  public static boolean hasOsMetadataContent(String fileName, byte[] content) {
    String text = FileContentClassifier.decodeLatin1(content);
    return !text.contains("PK\5\6")
        && OS_METADATA_MAGIC_BY_NAME_REGEX.entrySet().stream()
            .anyMatch(
                entry -> fileName.matches(entry.getKey()) && text.startsWith(entry.getValue()));
  }

  /// A header in the folder of another project could replace one of that project's.
  private static boolean isInSafeLocation(PublishedAndExpectedFileTrees trees, String path) {
    if (trees.comparisonKind == FileTreeComparisonKind.SOURCE) {
      // A build can read what an sdist adds. Only mypyc reads stubs.
      PredictedWheelContents predictedContents = trees.project().predictedContents();
      return predictedContents.isSourcePathInPackage(path)
          && (path.endsWith(".pyi")
              ? !predictedContents.compileTargets().usesMypyc()
              : !predictedContents.isIncomplete()
                  && !predictedContents.compileTargets().hasAnyTarget());
    }
    String topLevelName = ArchiveMemberPaths.topLevelName(path).replaceFirst("-stubs$", "");
    return trees.isInProjectPackage(path)
        || path.startsWith(".data/headers/")
        || (path.endsWith(".pyi")
            && (trees.expected.hasFile(topLevelName + ".py")
                || trees.expected.hasFile(topLevelName + "/__init__.py")
                || trees.isProjectName(topLevelName)))
        || (DEVELOPMENT_DATA_PATH_PATTERN.matcher(path).matches()
            && Stream.of(path.split("[/.]")).anyMatch(trees::isProjectName));
  }

  /// An empty `__init__.py`, in a new folder of headers.
  private static boolean isEmptyInitInHeaderDirectory(
      PublishedAndExpectedFileTrees trees, String path) {
    String directory = ArchiveMemberPaths.parentDirectory(path);
    return trees.comparisonKind != FileTreeComparisonKind.SOURCE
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
