package org.asaman.check.input.venv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.DiskFileTree;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.project.DirectUrlJson;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.UrlOrPathRequirement;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.formats.wheel.WheelRecordFile;

/// A `.dist-info` directory in a virtual environment. Its content is untrusted, because any
/// installed package could have written it.
///
/// @param files all files of the environment
/// @param sitePackagesPath the path of `site-packages`, relative to the environment's root
/// @param distInfoPath the path of this directory, relative to the environment's root
public record InstalledDistInfo(
    Release release, DiskFileTree files, String sitePackagesPath, String distInfoPath) {
  private static final int MAX_RECORD_BYTES = 64 << 20;

  private static final Pattern INSTALLER_METADATA_PATTERN =
      Pattern.compile("INSTALLER|REQUESTED|RECORD|direct_url\\.json|uv_(cache|build)\\.json");

  /// Reads the package name and version from a `.dist-info` directory name. Returns empty for an
  /// invalid name, such as pip's leftover `~ip-24.0.dist-info`. The files of such a directory
  /// belong to no package.
  static Optional<InstalledDistInfo> fromDirectory(
      DiskFileTree files, String sitePackagesPath, String directoryName) {
    try {
      return Optional.of(directoryName)
          .filter(name -> name.endsWith(InstalledLayout.DIST_INFO) && name.contains("-"))
          .map(name ->
              Release.parse(name.replace(InstalledLayout.DIST_INFO, "").replaceFirst("-", "==")))
          .map(release ->
              new InstalledDistInfo(
                  release, files, sitePackagesPath, sitePackagesPath + directoryName));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  public boolean isInstalledByAsaman() {
    return files
        .readBytes(distInfoPath + "INSTALLER")
        .filter(content -> new String(content, UTF_8).equals(GuardFiles.INSTALLER))
        .isPresent();
  }

  public boolean hasDirectUrl() {
    return files.hasFile(distInfoPath + "direct_url.json");
  }

  /// Returns the local directory that the package's `direct_url.json` names as its source. A
  /// malicious package can forge this value.
  Optional<UrlOrPathRequirement> readSourceDirectory() {
    return files
        .readBytes(distInfoPath + "direct_url.json")
        .flatMap(directUrlJson -> DirectUrlJson.parseSourceFolder(directUrlJson, release.name()));
  }

  /// Returns true for a `.dist-info` file that the installer writes itself, such as `INSTALLER` or
  /// `RECORD`.
  public boolean isInstallerMetadata(String path) {
    return path.startsWith(distInfoPath)
        && INSTALLER_METADATA_PATTERN.matcher(path.substring(distInfoPath.length())).matches();
  }

  /// Returns the paths of the well-formed `.dist-info` files that the installer wrote, such as
  /// `INSTALLER`.
  public Stream<String> listInstallerMetadata() {
    return files.pathsUnder(distInfoPath).stream()
        .filter(this::isInstallerMetadata)
        .filter(path ->
            files
                .readBytes(path, MAX_RECORD_BYTES)
                .filter(
                    path.endsWith(".json")
                        ? FileContentClassifier::isJson
                        : FileContentClassifier::isPlainText)
                .isPresent());
  }

  /// Returns the paths in the package's `RECORD` that exist as regular files.
  public List<String> listInstalledFiles() {
    return readRecordEntries().stream()
        .map(this::toEnvironmentPath)
        .filter(files::isRegularFile)
        .distinct()
        .toList();
  }

  /// Returns the installed files that have a hash in the package's `RECORD`, or empty if any of
  /// them was modified or deleted.
  Optional<List<String>> listFilesIfUnmodified() {
    List<WheelRecordFile.Entry> hashedEntries =
        readRecordEntries().stream().filter(entry -> !entry.hash().isEmpty()).toList();
    return !hashedEntries.isEmpty()
            && hashedEntries.stream()
                .allMatch(entry ->
                    files.isRegularFile(toEnvironmentPath(entry))
                        && entry.hasSha256(files.sha256(toEnvironmentPath(entry))))
        ? Optional.of(hashedEntries.stream().map(this::toEnvironmentPath).toList())
        : Optional.empty();
  }

  private List<WheelRecordFile.Entry> readRecordEntries() {
    try {
      return files
          .readBytes(distInfoPath + "RECORD", MAX_RECORD_BYTES)
          .map(content -> WheelRecordFile.parse(content, ArchiveLimits.DEFAULT.maxMembers()))
          .orElse(List.of());
    } catch (IllegalArgumentException _) {
      return List.of();
    }
  }

  /// Returns the path of a `RECORD` entry relative to the virtual environment's root, or an empty
  /// string if the path is invalid.
  private String toEnvironmentPath(WheelRecordFile.Entry entry) {
    if (files.hasFile(sitePackagesPath + entry.path())) {
      return sitePackagesPath + entry.path();
    }
    try {
      Path sitePackages =
          files.toDiskPath(distInfoPath + "RECORD").resolveSibling("..").normalize();
      // The path may be absolute, as when Poetry installs the user's own project.
      Path file = Path.of(entry.path());
      return ArchiveMemberPaths.join(
          sitePackagesPath,
          PortablePath.relativize(
              sitePackages,
              file.isAbsolute() ? PathCanonicalizer.of(file) : sitePackages.resolve(file)));
    } catch (IllegalArgumentException _) {
      return "";
    }
  }
}
