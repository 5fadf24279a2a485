package org.asaman.proof.check.content;

import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.asaman.formats.wheel.WheelMetadata;

/// What harmless files in `.dist-info` look like. Names are relative to that folder.
public final class InfoFormats {
  private static final Pattern READ_BY_INSTALLERS =
      Pattern.compile(
          "(?i)METADATA|PKG-INFO|WHEEL|RECORD|(direct_url|uv_\\w+)\\.json"
              + "|(entry_points|requires|depends|namespace_packages|installed-files)\\.txt");

  private InfoFormats() {}

  public static boolean isReadByInstallers(String name) {
    return READ_BY_INSTALLERS.matcher(name).matches();
  }

  /// Whether a RECORD lists nothing outside the wheel's folders.
  public static boolean isOwnRecord(WheelFiles wheel, byte[] content) {
    return WheelMetadata.recordedPaths(content)
        .filter(rows -> rows.stream().allMatch(row -> isOwn(wheel, row.replace('\\', '/'))))
        .isPresent();
  }

  private static boolean isOwn(WheelFiles wheel, String row) {
    String folder = row.substring(0, row.lastIndexOf('/') + 1).replaceFirst("/__pycache__/$", "/");
    return wheel.has(row) || (!folder.isEmpty() && !row.endsWith("/..") && wheel.hasFolder(folder));
  }

  /// Whether a file is a note of a build tool, in that tool's format.
  public static boolean isBuildNote(String name, byte[] content, Predicate<String> isOwnFolder) {
    return switch (name) {
      case "zip-safe", "not-zip-safe", "dependency_links.txt" -> Content.text(content).isBlank();
      case "top_level.txt" -> Content.text(content).matches("[\\w./\r\n-]*");
      // pkg_resources imports these.
      case "namespace_packages.txt" ->
          Content.text(content)
              .lines()
              .allMatch(line -> line.isBlank() || isOwnFolder.test(line.replace('.', '/') + "/"));
      case "DESCRIPTION.rst" -> Content.isPlainText(content);
      case "RECORD.p7s" ->
          Content.text(content)
              .matches(
                  "(?s)0.{1,4}\\x06\\x09\\x2a\\x86\\x48\\x86\\xf7\\x0d\\x01\\x07.*"); // PKCS #7
      default ->
          name.matches("RECORD\\.jws|(pbr|metadata|scm_\\w+)\\.json") && Content.isJson(content);
    };
  }
}
