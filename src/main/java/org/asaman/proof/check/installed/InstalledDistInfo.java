package org.asaman.proof.check.installed;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.project.DirectUrlJson;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.UrlOrPathRequirement;
import org.asaman.formats.wheel.WheelRecordFile;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.DiskFileTree;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.WheelFileTree;

/// A `.dist-info` folder of an environment. All that it says is only a claim.
///
/// @param site the `site-packages` that holds it
/// @param info its own path
record InstalledDistInfo(Release release, DiskFileTree files, String site, String info) {
  private static final int MOST_RECORD = 64 << 20;

  private static final Pattern INSTALLER_NOTE =
      Pattern.compile("INSTALLER|REQUESTED|RECORD|direct_url\\.json|uv_(cache|build)\\.json");

  /// Empty for a folder such as `~ip-24.0.dist-info`: its files then belong to no package.
  static Optional<InstalledDistInfo> at(DiskFileTree files, String site, String folder) {
    try {
      return Optional.of(folder)
          .filter(name -> name.endsWith(WheelFileTree.INFO) && name.contains("-"))
          .map(name -> Release.parse(name.replace(WheelFileTree.INFO, "").replaceFirst("-", "==")))
          .map(release -> new InstalledDistInfo(release, files, site, site + folder));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  boolean hasDirectUrl() {
    return files.has(info + "direct_url.json");
  }

  /// The folder that it claims to be installed from.
  Optional<UrlOrPathRequirement> origin() {
    return files
        .content(info + "direct_url.json")
        .flatMap(note -> DirectUrlJson.parseSourceFolder(note, release.name()));
  }

  /// Whether an installer writes this file itself, whatever the wheel has there.
  boolean isInstallerNote(String path) {
    return path.startsWith(info) && INSTALLER_NOTE.matcher(path.substring(info.length())).matches();
  }

  /// Those notes that hold nothing but text.
  Stream<String> installerNotes() {
    return files.below(info).stream()
        .filter(this::isInstallerNote)
        .filter(path ->
            files
                .content(path, MOST_RECORD)
                .filter(
                    path.endsWith(".json")
                        ? FileContentClassifier::isJson
                        : FileContentClassifier::isPlainText)
                .isPresent());
  }

  /// The regular files that its `RECORD` lists.
  List<String> recorded() {
    return entries().stream().map(this::path).filter(files::isRegular).distinct().toList();
  }

  /// The files that its `RECORD` lists with a hash, if all still have that hash.
  Optional<List<String>> unchanged() {
    List<WheelRecordFile.Entry> hashed =
        entries().stream().filter(entry -> !entry.hash().isEmpty()).toList();
    return !hashed.isEmpty()
            && hashed.stream()
                .allMatch(entry ->
                    files.isRegular(path(entry))
                        && entry.hasSha256(files.fingerprint(path(entry)).sha256()))
        ? Optional.of(hashed.stream().map(this::path).toList())
        : Optional.empty();
  }

  private List<WheelRecordFile.Entry> entries() {
    try {
      return files
          .content(info + "RECORD", MOST_RECORD)
          .map(list -> WheelRecordFile.parse(list, ArchiveLimits.DEFAULT.maxMembers()))
          .orElse(List.of());
    } catch (IllegalArgumentException _) {
      return List.of();
    }
  }

  /// A `RECORD` may give absolute paths, as Poetry's does for the project itself.
  private String path(WheelRecordFile.Entry entry) {
    try {
      Path folder = files.file(info + "RECORD").resolveSibling("..").normalize();
      Path file = Path.of(entry.path());
      return ArchiveMemberPaths.join(
          site,
          PortablePath.relativize(
              folder, file.isAbsolute() ? PathCanonicalizer.of(file) : folder.resolve(file)));
    } catch (IllegalArgumentException _) {
      return "";
    }
  }
}
