package org.asaman.proof.check.update;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.proof.check.commit.ReleaseToCommitComparer;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.proof.result.VerificationFinding;

/// The generated files of a release that Python cannot load, such as JavaScript bundles and type
/// stubs. They differ in every release, so an update that has new ones of the same [AssetKind] in
/// the same directory gets only a note.
///
/// @param installed all files of the release
/// @param kinds the kind of each generated file, which the release's commit lacks, by path
record GeneratedAssets(FileTree installed, Map<String, Optional<AssetKind>> kinds) {
  private static final Pattern WEB_FILE_PATTERN =
      Pattern.compile(
          "(?is).*\\.(([cm]?js|css|svg|html)(\\.(map|gz|br|LICENSE\\.txt))?|png|jpe?g|gif|ico|webp|avif|woff2?|[ot]tf|eot|wasm|webmanifest)");

  /// Matches `.pyi` stubs, and the `py.typed` and `METADATA.toml` of a stub-only package.
  private static final Pattern STUB_PATTERN =
      Pattern.compile("(?s).*\\.pyi|[^/]+-stubs/(.*/)?(py\\.typed|METADATA\\.toml)");

  /// Matches the start of a template tag, whose content a template engine may run as Python code.
  private static final Pattern TEMPLATE_PATTERN = Pattern.compile("\\{[{%]|<%|\\$\\{");

  /// @param differences how the release's wheel differs from its commit
  static GeneratedAssets of(
      FileTreeWithRenamedPaths installed, ReleaseToCommitComparer.ComparisonResult differences) {
    Set<String> addedMembers =
        differences
            .allFindings()
            .filter(finding -> !finding.existsInReference())
            .map(VerificationFinding::path)
            .collect(Collectors.toSet());
    return new GeneratedAssets(
        installed,
        installed.paths().stream()
            .filter(path ->
                addedMembers.contains(installed.originalPath(path)) && isAsset(installed, path))
            .collect(Collectors.toMap(path -> path, path -> AssetKind.of(installed, path))));
  }

  /// Returns true if the file may be a type stub or a web asset that Python does not run.
  ///
  /// @param path the file's installed path
  static boolean isAsset(FileTree files, String path) {
    if (FileKind.mayRunAtPythonStartup(path)
        || path.startsWith(InstalledLayout.SCRIPTS)
        || InstalledLayout.isInEnvironmentDirectory(path, "bin")) {
      return false;
    }
    return STUB_PATTERN.matcher(path).matches()
        || (WEB_FILE_PATTERN.matcher(path).matches()
            && !(path.toLowerCase(Locale.ROOT).endsWith(".html")
                && (files.readBytes(path).isEmpty()
                    || TEMPLATE_PATTERN.matcher(files.readText(path)).find())));
  }

  /// Whether the release had generated files with the kind of content of an update's file, in the
  /// same directory. A new directory, such as one named after a hash, counts as part of its nearest
  /// ancestor that the release had.
  boolean covers(FileTree update, String path) {
    Optional<AssetKind> kind = AssetKind.of(update, path);
    String directory = ArchiveMemberPaths.parentDirectory(path);
    String place =
        ArchiveMemberPaths.ancestorDirectories(path).stream()
            .filter(installed::hasDirectory)
            .max(Comparator.comparingInt(String::length))
            .orElse("");
    List<String> similarPaths =
        kinds.entrySet().stream()
            .filter(old -> old.getKey().startsWith(place))
            .filter(
                old -> old.getValue().flatMap(oldKind -> kind.filter(oldKind::covers)).isPresent())
            .map(Map.Entry::getKey)
            .toList();
    return (!place.isEmpty() || directory.isEmpty())
        && (similarPaths.stream().map(ArchiveMemberPaths::parentDirectory).anyMatch(place::equals)
            || (!similarPaths.isEmpty()
                && kinds.keySet().containsAll(installed.pathsUnder(place))));
  }
}
