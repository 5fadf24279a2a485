package org.asaman.proof.check.update;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.FilenameUtils;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.python.PickleReader;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.proof.check.commit.GeneratedSourceFileVerifier;
import org.asaman.proof.check.tripwire.ModuleNames;
import org.asaman.proof.compare.filetree.FileTree;

/// The data and assets that a release has generated, such as tables, JavaScript bundles and type
/// stubs. They differ in every release, so an update may have others of the same kind.
///
/// These tests guard against careless attacks, so such a file is at best `unchecked`.
///
/// @param installed all files of the release
/// @param kinds the kind of each generated file, which the release's commit lacks, by path
/// @param pickleGlobals the classes and functions that the generated pickles load
record GeneratedData(
    FileTree installed, SortedMap<String, Optional<AssetKind>> kinds, Set<String> pickleGlobals) {
  private static final Pattern WEB_FILE_PATTERN =
      Pattern.compile(
          "(?is).*\\.(([cm]?js|css|svg|html)(\\.(map|gz|br|LICENSE\\.txt))?|png|jpe?g|gif|ico|webp|avif|woff2?|[ot]tf|eot|wasm|webmanifest)");

  /// Matches `.pyi` stubs, and the `py.typed` and `METADATA.toml` of a stub-only package.
  private static final Pattern STUB_PATTERN =
      Pattern.compile("(?s).*\\.pyi|[^/]+-stubs/(.*/)?(py\\.typed|METADATA\\.toml)");

  /// Matches the start of a template tag, whose content a template engine may run as Python code.
  private static final Pattern TEMPLATE_PATTERN = Pattern.compile("\\{[{%]|<%|\\$\\{");

  static GeneratedData of(FileTree installed, Stream<String> generatedPaths) {
    SortedMap<String, Optional<AssetKind>> kinds = new TreeMap<>();
    generatedPaths.forEach(path -> kinds.put(path, findKind(installed, path)));
    return new GeneratedData(
        installed,
        kinds,
        kinds.entrySet().stream()
            .filter(file -> file.getValue().equals(Optional.of(AssetKind.PICKLE)))
            .flatMap(file -> listGlobals(installed, file.getKey()).stream())
            .collect(Collectors.toSet()));
  }

  /// Whether a generated file can do no more than the old release's file at that path.
  static boolean canDoNothingNew(FileTree update, FileTree old, String path) {
    return FileKind.of(path) == FileKind.MODULE
        ? ModuleNames.usesOnlyOldNames(update, old, path)
        : findKind(old, path)
            .flatMap(oldKind -> findKind(update, path).filter(oldKind::covers))
            .filter(kind ->
                kind != AssetKind.PICKLE
                    || listGlobals(old, path).containsAll(listGlobals(update, path)))
            .isPresent();
  }

  private static Set<String> listGlobals(FileTree files, String pickle) {
    return files.readBytes(pickle).flatMap(PickleReader::listGlobals).orElseThrow();
  }

  /// Returns empty for a file that is neither an asset nor data, by its name or by its content.
  private static Optional<AssetKind> findKind(FileTree files, String path) {
    if (isAsset(files, path)) {
      return AssetKind.of(files, path);
    }
    boolean isData =
        FileKind.of(path) == FileKind.DATA
            && !FileKind.mayRunAtPythonStartup(path)
            && !isScript(path)
            && !path.startsWith(InstalledLayout.DIST_INFO)
            && !WEB_FILE_PATTERN.matcher(path).matches()
            && !SdistBuildInputs.isSourceOrSettings(path)
            && !GeneratedSourceFileVerifier.isMetadata(path);
    if (isData && files.readBytes(path).flatMap(PickleReader::listGlobals).isPresent()) {
      return Optional.of(AssetKind.PICKLE);
    }
    return isData
        ? AssetKind.of(files, path)
            .map(
                _ -> files.fingerprint(path).isText() ? AssetKind.TEXT_DATA : AssetKind.BINARY_DATA)
        : Optional.empty();
  }

  /// Returns true if the file may be a type stub or a web asset that Python does not run.
  ///
  /// @param path the file's installed path
  static boolean isAsset(FileTree files, String path) {
    if (FileKind.mayRunAtPythonStartup(path) || isScript(path)) {
      return false;
    }
    return STUB_PATTERN.matcher(path).matches()
        || (WEB_FILE_PATTERN.matcher(path).matches()
            && !(path.toLowerCase(Locale.ROOT).endsWith(".html")
                && (files.readBytes(path).isEmpty()
                    || TEMPLATE_PATTERN.matcher(files.readText(path)).find())));
  }

  private static boolean isScript(String path) {
    return path.startsWith(InstalledLayout.SCRIPTS)
        || InstalledLayout.isInEnvironmentDirectory(path, "bin");
  }

  /// Whether the old release had generated files of the same kind as this file, in the same
  /// directory. Data must have the same extension too. A new directory, such as one named after a
  /// hash, counts as part of its nearest ancestor that the release had.
  boolean covers(FileTree update, String path) {
    Optional<AssetKind> kind =
        findKind(update, path)
            .filter(found ->
                found != AssetKind.PICKLE || pickleGlobals.containsAll(listGlobals(update, path)));
    boolean isAsset = isAsset(update, path);
    String directory = ArchiveMemberPaths.parentDirectory(path);
    String place =
        ArchiveMemberPaths.ancestorDirectories(path).stream()
            .filter(installed::hasDirectory)
            .max(Comparator.comparingInt(String::length))
            .orElse("");
    List<String> similarPaths =
        kinds.subMap(place, place + Character.MAX_VALUE).entrySet().stream()
            .filter(old ->
                isAsset
                    || FilenameUtils.isExtension(old.getKey(), FilenameUtils.getExtension(path)))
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
