package org.asaman.check.update;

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
import org.asaman.check.commit.ReleaseToCommitComparer;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.tripwire.ModuleNames;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.python.PickleReader;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;

/// The generated files of a release, such as lookup tables, JavaScript bundles and type stubs. Such
/// files change in every release, so an update may add or change files of the same kinds.
///
/// This class's heuristics catch only careless attacks, so a file that they allow is `unchecked`,
/// not `passed`.
///
/// @param installed all files of the release
/// @param kinds the kind of each generated file, by path. A file counts as generated if the
///   release's commit lacks it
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

  /// Matches a line that only loads a script or a style sheet from the same server.
  private static final Pattern ASSET_LINE_PATTERN =
      Pattern.compile(
          "(?m)^[ \\t]*+<(script|link)(?: [\\w-]++(?:=\"/?[\\w.@-][\\w./@-]*+\")?){1,9} ?/?>(?:</script>)?\\r?\\n");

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

  /// Whether a generated file has gained no ability since the old release. A module must use no new
  /// import, builtin or attribute. Any other file must be of the same kind or a weaker one, and a
  /// pickle must load no new class or function.
  static boolean canDoNothingNew(FileTree update, FileTree old, String path) {
    if (path.endsWith(".html") && loadsOnlyOtherAssets(update, old, path)) {
      return true;
    }
    return FileKind.of(path) == FileKind.MODULE
        ? ModuleNames.usesOnlyOldNames(update, old, path)
        : findKind(old, path)
            .flatMap(oldKind -> findKind(update, path).filter(oldKind::covers))
            .filter(kind ->
                kind != AssetKind.PICKLE
                    || listGlobals(old, path).containsAll(listGlobals(update, path)))
            .isPresent();
  }

  /// Whether a page differs only in the files that it loads, and loaded a script before too. Even
  /// if it is a template, no code in it has then changed.
  private static boolean loadsOnlyOtherAssets(FileTree update, FileTree old, String path) {
    String before = old.readText(path);
    return ASSET_LINE_PATTERN
            .matcher(before)
            .results()
            .anyMatch(line -> line.group(1).equals("script"))
        && ASSET_LINE_PATTERN
            .matcher(before)
            .replaceAll("")
            .equals(ASSET_LINE_PATTERN.matcher(update.readText(path)).replaceAll(""));
  }

  private static Set<String> listGlobals(FileTree files, String pickle) {
    return files.readBytes(pickle).flatMap(PickleReader::listGlobals).orElseThrow();
  }

  /// Classifies a generated file. Returns empty if its name or its content shows that it is neither
  /// a web asset, a type stub nor data.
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
            && !ReleaseToCommitComparer.isMetadata(path);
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

  /// Whether the old release had generated files of the same kind as `path` in the same directory.
  /// A data file must also have the same extension. For a file in a new directory, such as
  /// `static/3f9a1c/`, this looks in the nearest parent directory that the old release had.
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
