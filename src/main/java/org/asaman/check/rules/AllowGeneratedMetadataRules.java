package org.asaman.check.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.Pattern;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.formats.wheel.WheelPath;

/// Accepts the files that build tools generate in `.dist-info` and `.egg-info` directories, if each
/// file has its expected format.
final class AllowGeneratedMetadataRules {
  private static final Pattern INSTALLER_METADATA_FILE_PATTERN =
      Pattern.compile(
          "(?i)METADATA|PKG-INFO|WHEEL|RECORD|(direct_url|variant|uv_\\w+)\\.json|(entry_points|requires|depends|namespace_packages|installed-files)\\.txt");
  private static final Pattern WHEEL_FIELD_PATTERN =
      Pattern.compile(
          "Wheel-Version: 1\\.\\d+|Root-Is-Purelib: (?i:true|false)|(Tag|Build|Generator): .*|");
  private static final Pattern EGG_INFO_FILE_PATTERN = Pattern.compile(".*\\.egg-info/[^/]+");

  private AllowGeneratedMetadataRules() {}

  /// Returns the short name of a metadata file, such as `RECORD` for `.dist-info/RECORD`. Returns
  /// an empty string if `path` is not a metadata file.
  static String toMetadataFileName(PublishedAndExpectedFileTrees trees, String path) {
    if (!trees.isSdist()) {
      return path.startsWith(InstalledLayout.DIST_INFO)
          ? path.substring(InstalledLayout.DIST_INFO.length())
          : "";
    }
    return (path.equals("PKG-INFO") || EGG_INFO_FILE_PATTERN.matcher(path).matches())
            && !trees.isInstalled(path)
            && !trees.prediction().isSourcePathInPackage(path)
        ? ArchiveMemberPaths.fileName(path)
        : "";
  }

  static boolean isReadByInstallers(String fileName) {
    return INSTALLER_METADATA_FILE_PATTERN.matcher(fileName).matches();
  }

  /// Returns true if `path` is a RECORD file that lists nothing outside the wheel's own files and
  /// directories. This matters because uninstalling deletes every listed path.
  static boolean isRecordConfinedToWheel(PublishedAndExpectedFileTrees trees, String path) {
    return toMetadataFileName(trees, path).equals("RECORD")
        && trees.published instanceof FileTreeWithRenamedPaths(FileTree wheel, _)
        && trees
            .published
            .readBytes(path, FileTree.MAX_METADATA_BYTES)
            .flatMap(WheelMetadataReader::parseRecordPaths)
            .filter(listedPaths ->
                listedPaths.stream()
                    .allMatch(listedPath -> belongsToWheel(wheel, listedPath.replace('\\', '/'))))
            .isPresent();
  }

  private static boolean belongsToWheel(FileTree wheel, String listedPath) {
    String directory =
        ArchiveMemberPaths.parentDirectory(listedPath).replaceFirst("/__pycache__/$", "/");
    return wheel.hasFile(listedPath)
        || (!directory.isEmpty() && !listedPath.endsWith("/..") && wheel.hasDirectory(directory));
  }

  /// Returns true if `path` is a `WHEEL` file that has only standard fields and does not split the
  /// modules differently between `purelib` and `platlib`.
  static boolean isStandardWheelMetadata(PublishedAndExpectedFileTrees trees, String path) {
    if (!toMetadataFileName(trees, path).equals("WHEEL")) {
      return false;
    }
    // `Root-Is-Purelib` may differ if all modules move together, that is, if the wheel has no files
    // under `.data/purelib` or `.data/platlib`.
    boolean mustCompareRootIsPurelib =
        trees.comparisonKind == FileTreeComparisonKind.REBUILD
            && trees.published instanceof FileTreeWithRenamedPaths(FileTree wheel, _)
            && wheel.paths().stream().map(WheelPath::of).anyMatch(WheelPath::isInPurelibOrPlatlib);
    return trees.publishedTextMatches(
            path, text -> text.lines().allMatch(WHEEL_FIELD_PATTERN.asMatchPredicate()))
        && (!mustCompareRootIsPurelib
            || trees.testPublishedAndExpected(path, AllowGeneratedMetadataRules::haveSameRoot));
  }

  private static boolean haveSameRoot(byte[] publishedContent, byte[] expectedContent) {
    return PackageMetadataHeaders.parse(publishedContent)
        .values("Root-Is-Purelib")
        .equals(PackageMetadataHeaders.parse(expectedContent).values("Root-Is-Purelib"));
  }

  static boolean isSbom(PublishedAndExpectedFileTrees trees, String path) {
    return toMetadataFileName(trees, path).matches("sboms/.+\\.json")
        && trees.published.readMetadataFile(path).filter(FileContentClassifier::isJson).isPresent();
  }

  static boolean isHarmlessBuildMetadata(PublishedAndExpectedFileTrees trees, String path) {
    String fileName = toMetadataFileName(trees, path);
    return !fileName.isEmpty()
        && trees
            .published
            .readMetadataFile(path)
            .filter(content -> hasExpectedFormat(trees, fileName, content))
            .isPresent();
  }

  private static boolean hasExpectedFormat(
      PublishedAndExpectedFileTrees trees, String fileName, byte[] content) {
    String text = FileContentClassifier.decodeLatin1(content);
    return switch (fileName) {
      case "zip-safe", "not-zip-safe", "dependency_links.txt" -> text.isBlank();
      case "top_level.txt" -> text.matches("[\\w./\r\n-]*");
      // pkg_resources imports every package listed in this file, so each must belong to the
      // project.
      case "namespace_packages.txt" ->
          text.lines()
              .allMatch(line ->
                  line.isBlank()
                      || trees.prediction().legacyNamespacePackages().contains(line)
                      || (!trees.isSdist()
                          && trees.expected.hasDirectory(line.replace('.', '/') + "/")));
      case "DESCRIPTION.rst" -> !trees.isSdist() && FileContentClassifier.isPlainText(content);
      case "DELVEWHEEL" -> text.matches("Version: [\\w.]+\\s*(Arguments: \\[.*]\\s*)?");
      case "RECORD.p7s" ->
          text.matches(
              // PKCS #7 signature header
              "(?s)0.{1,4}\\x06\\x09\\x2a\\x86\\x48\\x86\\xf7\\x0d\\x01\\x07.*");
      default ->
          fileName.matches("RECORD\\.jws|(pbr|metadata|scm_\\w+)\\.json")
              && FileContentClassifier.isJson(content);
    };
  }

  /// Returns true if `path` is a generated file in an sdist's `.egg-info` directory and has the
  /// expected format.
  static boolean isHarmlessEggInfoFile(PublishedAndExpectedFileTrees trees, String path) {
    if (!toMetadataFileName(trees, path).equals("SOURCES.txt")) {
      return isHarmlessBuildMetadata(trees, path);
    }
    // setuptools may install the files listed in `SOURCES.txt`, so reject disguised paths such as
    // `pkg/../other`.
    byte[] content = trees.published.readBytes(path).orElse(null);
    return content != null
        && new String(content, UTF_8)
            .lines()
            .map(line -> line.replaceFirst("^(\\.\\.?/)++", ""))
            .allMatch(line ->
                line.equals(ArchiveMemberPaths.normalize(line))
                    && (trees.published.hasFile(line) || line.matches("[\\w./ +@-]*")));
  }
}
