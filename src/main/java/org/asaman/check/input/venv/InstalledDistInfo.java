package org.asaman.check.input.venv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.DiskFileTree;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.project.DirectUrlJson;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.PackageMetadataHeaders;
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
  private static final int MAX_INSTALLER_FILE_BYTES = 1 << 20;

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
    return readInstallerFile("INSTALLER").equals(GuardFiles.INSTALLER);
  }

  /// Returns the text of a small file such as `direct_url.json`, or `""` if there is none.
  public String readInstallerFile(String name) {
    return remember("text", name, MAX_INSTALLER_FILE_BYTES, content -> new String(content, UTF_8));
  }

  /// Returns the `Requires-Dist` values of the package's metadata.
  public List<String> listRequirements() {
    String values =
        remember(
            "requirements",
            "METADATA",
            MAX_RECORD_BYTES,
            content ->
                String.join("\0", PackageMetadataHeaders.parse(content).values("Requires-Dist")));
    return values.isEmpty() ? List.of() : List.of(values.split("\0"));
  }

  /// Returns something that depends only on the text of `RECORD`, and reads that file only if it
  /// has changed since `reader` last ran.
  public String describeRecord(String kind, UnaryOperator<String> reader) {
    return files.isRegularFile(distInfoPath + "RECORD")
        ? remember(
            kind, "RECORD", MAX_RECORD_BYTES, content -> reader.apply(new String(content, UTF_8)))
        : reader.apply("");
  }

  private String remember(String kind, String name, int maxBytes, Function<byte[], String> reader) {
    String path = distInfoPath + name;
    return files.isRegularFile(path)
        ? files.remember(kind, path, () -> files.readBytes(path, maxBytes).map(reader).orElse(""))
        : "";
  }

  public boolean hasDirectUrl() {
    return files.hasFile(distInfoPath + "direct_url.json");
  }

  /// Returns the local directory that the package's `direct_url.json` names as its source. A
  /// malicious package can forge this value.
  Optional<UrlOrPathRequirement> readSourceDirectory() {
    return Optional.of(readInstallerFile("direct_url.json").getBytes(UTF_8))
        .filter(_ -> hasDirectUrl())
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
            !remember(
                    "well-formed",
                    path.substring(distInfoPath.length()),
                    MAX_RECORD_BYTES,
                    content ->
                        (path.endsWith(".json")
                                ? FileContentClassifier.isJson(content)
                                : FileContentClassifier.isPlainText(content))
                            ? "yes"
                            : "")
                .isEmpty());
  }

  /// Returns the paths in the package's `RECORD` that exist as regular files.
  public List<String> listInstalledFiles() {
    String paths =
        remember(
            "paths",
            "RECORD",
            MAX_RECORD_BYTES,
            content ->
                parseRecord(content).stream()
                    .map(WheelRecordFile.Entry::path)
                    .collect(Collectors.joining("\0")));
    return Stream.of(paths.split("\0"))
        .filter(path -> !path.isEmpty())
        .map(this::toEnvironmentPath)
        .filter(files::isRegularFile)
        .distinct()
        .toList();
  }

  /// Returns the installed files that have a hash in the package's `RECORD`, or empty if any of
  /// them was modified or deleted.
  Optional<List<String>> listFilesIfUnmodified() {
    Map<String, WheelRecordFile.Entry> entries = readHashedEntries();
    return Optional.of(List.copyOf(entries.keySet()))
        .filter(paths ->
            !paths.isEmpty()
                && entries.entrySet().stream()
                    .allMatch(entry ->
                        files.isRegularFile(entry.getKey())
                            && entry.getValue().hasSha256(files.sha256(entry.getKey()))));
  }

  /// Returns the entries of `RECORD` that have a hash, by their path in the environment.
  public Map<String, WheelRecordFile.Entry> readHashedEntries() {
    Map<String, WheelRecordFile.Entry> entries = new TreeMap<>();
    files
        .readBytes(distInfoPath + "RECORD", MAX_RECORD_BYTES)
        .map(InstalledDistInfo::parseRecord)
        .orElse(List.of())
        .stream()
        .filter(entry -> !entry.hash().isEmpty())
        .forEach(entry -> entries.put(toEnvironmentPath(entry.path()), entry));
    return entries;
  }

  /// Returns the files outside this directory whose content has changed since they were installed.
  public List<String> listEditedFiles() {
    return readHashedEntries().entrySet().stream()
        .filter(entry ->
            files.isRegularFile(entry.getKey())
                && !entry.getKey().startsWith(distInfoPath)
                && !entry.getValue().hasSha256(files.sha256(entry.getKey())))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static List<WheelRecordFile.Entry> parseRecord(byte[] content) {
    try {
      return WheelRecordFile.parse(content, ArchiveLimits.DEFAULT.maxMembers());
    } catch (IllegalArgumentException _) {
      return List.of();
    }
  }

  /// Returns the path of a `RECORD` entry relative to the virtual environment's root, or an empty
  /// string if the path is invalid.

  private String toEnvironmentPath(String path) {
    if (files.hasFile(sitePackagesPath + path)) {
      return sitePackagesPath + path;
    }
    try {
      Path sitePackages =
          files.toDiskPath(distInfoPath + "RECORD").resolveSibling("..").normalize();
      // The path may be absolute, as when Poetry installs the user's own project.
      Path file = Path.of(path);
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
