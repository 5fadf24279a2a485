package org.asaman.proof.check.rules;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.proof.buildsystem.ExpectedNativeBinaries;
import org.asaman.proof.buildsystem.PredictedWheelContents;
import org.asaman.proof.compare.filetree.FileContentClassifier;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.result.FileExecutionRisk;

/// Accepts a native binary in a wheel if the project is configured to build it, for example through
/// `ext_modules` in `setup.py`. Only a rebuild can verify the machine code inside the binary.
public final class AllowDeclaredNativeBinaryRule implements HarmlessDifferenceRule {
  private static final Pattern BINARY_PATH_PATTERN =
      Pattern.compile(
          "(?is).*\\.(so(\\.\\d[\\w.+-]*)?|pyd|dll|dylib|exe|a|lib)|(.*/)?[^./]+|[^/]+\\.(dy)?libs/[^/]+");
  private static final Pattern PYTHON_FILE_PATTERN =
      Pattern.compile("(?is).*\\.(py[cwz]?|pth|start)");
  private static final List<String> BINARY_MAGIC_NUMBERS_HEX =
      List.of(
          "7f454c46",
          "cffaedfe",
          "cefaedfe",
          "cafebabe",
          "cafebabf",
          "0061736d",
          "213c617263683e0a");
  private static final int PE_HEADER_POINTER_OFFSET = 0x3c;

  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    PredictedWheelContents predictedContents = trees.project().predictedContents();
    ExpectedNativeBinaries compileTargets = predictedContents.nativeBinaries();
    if (!compileTargets.mayHaveBinaries()
        || FileExecutionRisk.runsAtPythonStartup(path)
        || trees.wheelName.orElseThrow().tags().stream().anyMatch(WheelTag::isAnyPlatform)) {
      return false;
    }
    boolean isDeclaredExtensionModule =
        ArchiveMemberPaths.toModulePath(path).filter(compileTargets::hasModule).isPresent();
    if (trees.isMissing(path)) {
      return isDeclaredExtensionModule
          && trees
              .findOtherFilesForModule(path)
              .anyMatch(otherPath ->
                  trees.published.hasFile(otherPath) && isMachineCode(trees.published, otherPath));
    }
    if (trees.expected.hasFile(path) || !isMachineCode(trees.published, path)) {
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
        predictedContents.isInstalledPathInPackage(path) || trees.isProjectName(topLevelName);
    if (path.startsWith(".data/scripts/")) {
      String programName = ArchiveMemberPaths.topLevelName(ArchiveMemberPaths.fileName(path));
      return compileTargets.hasExecutable(programName)
          || (compileTargets.mayHaveUnknownBinaries()
              && (ProjectName.normalize(programName).startsWith(trees.release().name().value())
                  || trees.project().buildScripts().mentionsInCode(programName)
                  || trees.project().usesAnyBackend("meson-python", "scikit-build-core")));
    }
    return isInBundledLibraryDirectory(trees.release(), path)
        || path.matches("[^/]+\\.dll")
        || (isInProjectPackage && path.matches(".*/\\.(dy)?libs/[^/]+"))
        || (compileTargets.usesMypyc()
            && (isInProjectPackage || !path.contains("/"))
            && ArchiveMemberPaths.topLevelName(ArchiveMemberPaths.fileName(path))
                .endsWith("__mypyc"))
        || (compileTargets.mayHaveUnknownBinaries()
            && (isInProjectPackage
                || (topLevelName.startsWith("_")
                    && trees.project().buildScripts().mentionsInCode(topLevelName))));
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

  /// Returns true if the file's name and header identify a Linux, macOS, Windows or WebAssembly
  /// binary.
  public static boolean isMachineCode(FileTree tree, String path) {
    // The header alone is not enough: a Python module that starts with `MZ = 1` has the magic
    // number of a Windows binary.
    if (!BINARY_PATH_PATTERN.matcher(path).matches()
        || PYTHON_FILE_PATTERN.matcher(path).matches()) {
      return false;
    }
    byte[] headerBytes = tree.readFirstBytes(path, 4096);
    String headerText = FileContentClassifier.decodeLatin1(headerBytes);
    if (headerBytes.length < PE_HEADER_POINTER_OFFSET + 4 || headerText.indexOf(0) < 0) {
      return false;
    }
    return headerText.startsWith("MZ")
        ? headerText.startsWith(
            "PE\0\0",
            ByteBuffer.wrap(headerBytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .getInt(PE_HEADER_POINTER_OFFSET))
        : BINARY_MAGIC_NUMBERS_HEX.stream()
            .anyMatch(HexFormat.of().formatHex(headerBytes, 0, 8)::startsWith);
  }
}
