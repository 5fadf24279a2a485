package org.asaman.proof.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.PathMappedFileTree;
import org.asaman.proof.tree.WheelFileTree;

/// The files in `.dist-info` and egg-info that a build tool writes, each in its own format.
final class DistInfoAndEggInfoFileRules {
  private static final Pattern READ_BY_INSTALLERS =
      Pattern.compile(
          "(?i)METADATA|PKG-INFO|WHEEL|RECORD|(direct_url|variant|uv_\\w+)\\.json|(entry_points|requires|depends|namespace_packages|installed-files)\\.txt");
  private static final Pattern WHEEL_FIELD =
      Pattern.compile(
          "Wheel-Version: 1\\.\\d+|Root-Is-Purelib: (?i:true|false)|(Tag|Build|Generator): .*|");
  private static final Pattern EGG = Pattern.compile(".*\\.egg-info/[^/]+");

  private DistInfoAndEggInfoFileRules() {}

  /// The path within the metadata's folder; empty for any other file.
  static String name(PublishedAndExpectedFileTrees sides, String path) {
    if (sides.link != FileTreeComparisonKind.SOURCE) {
      return path.startsWith(WheelFileTree.INFO) ? path.substring(WheelFileTree.INFO.length()) : "";
    }
    return (path.equals("PKG-INFO") || EGG.matcher(path).matches()) && !sides.isInstalled(path)
        ? ArchiveMemberPaths.name(path)
        : "";
  }

  static boolean isReadByInstallers(String name) {
    return READ_BY_INSTALLERS.matcher(name).matches();
  }

  /// RECORD lists nothing outside the wheel's folders. Uninstalling deletes whatever it lists.
  static boolean isOwnRecord(PublishedAndExpectedFileTrees sides, String path) {
    return name(sides, path).equals("RECORD")
        && sides.found instanceof PathMappedFileTree(FileTree wheel, _)
        && sides
            .found
            .content(path, FileTree.MOST_METADATA)
            .flatMap(WheelMetadataReader::parseRecordPaths)
            .filter(rows -> rows.stream().allMatch(row -> isOwn(wheel, row.replace('\\', '/'))))
            .isPresent();
  }

  private static boolean isOwn(FileTree wheel, String row) {
    String folder = ArchiveMemberPaths.folder(row).replaceFirst("/__pycache__/$", "/");
    return wheel.has(row) || (!folder.isEmpty() && !row.endsWith("/..") && wheel.hasFolder(folder));
  }

  /// WHEEL has only the usual fields. `Root-Is-Purelib` may differ if all modules move together.
  static boolean isWheelFile(PublishedAndExpectedFileTrees sides, String path) {
    if (!name(sides, path).equals("WHEEL")) {
      return false;
    }
    boolean split =
        sides.link == FileTreeComparisonKind.REBUILD
            && sides.found instanceof PathMappedFileTree(FileTree wheel, _)
            && wheel.paths().stream()
                .anyMatch(file -> file.matches("(?s)[^/]+\\.data/(pure|plat)lib/.*"));
    Function<byte[], List<String>> root =
        content -> PackageMetadataHeaders.parse(content).values("Root-Is-Purelib");
    return sides.foundIs(
            path,
            content ->
                FileContentClassifier.text(content)
                    .lines()
                    .allMatch(WHEEL_FIELD.asMatchPredicate()))
        && (!split
            || sides.both(path, (left, right) -> root.apply(left).equals(root.apply(right))));
  }

  static boolean isSbom(PublishedAndExpectedFileTrees sides, String path) {
    return name(sides, path).matches("sboms/.+\\.json")
        && sides.found.metadata(path).filter(FileContentClassifier::isJson).isPresent();
  }

  static boolean isBuildNote(PublishedAndExpectedFileTrees sides, String path) {
    String name = name(sides, path);
    return !name.isEmpty()
        && sides.found.metadata(path).filter(content -> isNote(sides, name, content)).isPresent();
  }

  private static boolean isNote(PublishedAndExpectedFileTrees sides, String name, byte[] content) {
    String text = FileContentClassifier.text(content);
    return switch (name) {
      case "zip-safe", "not-zip-safe", "dependency_links.txt" -> text.isBlank();
      case "top_level.txt" -> text.matches("[\\w./\r\n-]*");
      // pkg_resources imports these.
      case "namespace_packages.txt" ->
          text.lines()
              .allMatch(line ->
                  line.isBlank()
                      || sides.project().plan().namespaces().contains(line)
                      || (sides.link != FileTreeComparisonKind.SOURCE
                          && sides.expected.hasFolder(line.replace('.', '/') + "/")));
      case "DESCRIPTION.rst" ->
          sides.link != FileTreeComparisonKind.SOURCE && FileContentClassifier.isPlainText(content);
      case "DELVEWHEEL" -> text.matches("Version: [\\w.]+\\s*(Arguments: \\[.*]\\s*)?");
      case "RECORD.p7s" ->
          text.matches(
              "(?s)0.{1,4}\\x06\\x09\\x2a\\x86\\x48\\x86\\xf7\\x0d\\x01\\x07.*"); // PKCS #7
      default ->
          name.matches("RECORD\\.jws|(pbr|metadata|scm_\\w+)\\.json")
              && FileContentClassifier.isJson(content);
    };
  }

  /// setuptools installs what `SOURCES.txt` lists, so each line must name its file plainly.
  static boolean isEggNote(PublishedAndExpectedFileTrees sides, String path) {
    return name(sides, path).equals("SOURCES.txt")
        ? sides.foundIs(
            path,
            content ->
                new String(content, UTF_8)
                    .lines()
                    .map(line -> line.replaceFirst("^(\\.\\.?/)++", ""))
                    .allMatch(line ->
                        line.equals(ArchiveMemberPaths.normal(line))
                            && (sides.found.has(line) || line.matches("[\\w./ +@-]*"))))
        : isBuildNote(sides, path);
  }
}
