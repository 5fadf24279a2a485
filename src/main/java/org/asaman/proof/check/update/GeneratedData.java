package org.asaman.proof.check.update;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.formats.python.PickleReader;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.proof.check.commit.GeneratedSourceFileVerifier;
import org.asaman.proof.check.tripwire.ModuleNames;
import org.asaman.proof.compare.filetree.FileTree;

/// The generated files of a release, such as lookup tables, JavaScript bundles and type stubs. Such
/// files change in every release, so an update may change one, as long as it stays of the same
/// kind.
///
/// This class's heuristics catch only careless attacks, so a file that they allow is `unchecked`,
/// not `passed`.
final class GeneratedData {
  private static final Pattern WEB_FILE_PATTERN =
      Pattern.compile(
          "(?is).*\\.(([cm]?js|css|svg|html)(\\.(map|gz|br|LICENSE\\.txt))?|png|jpe?g|gif|ico|webp|avif|woff2?|[ot]tf|eot|wasm|webmanifest)");

  /// Matches `.pyi` stubs, and the `py.typed` and `METADATA.toml` of a stub-only package.
  private static final Pattern STUB_PATTERN =
      Pattern.compile("(?s).*\\.pyi|[^/]+-stubs/(.*/)?(py\\.typed|METADATA\\.toml)");

  /// Matches the start of a template tag, whose content a template engine may run as Python code.
  private static final Pattern TEMPLATE_PATTERN = Pattern.compile("\\{[{%]|<%|\\$\\{");

  private GeneratedData() {}

  /// Whether a generated file has gained no ability since the old release. A module must use no new
  /// import, builtin or attribute. Any other file must be of the same kind or a weaker one, and a
  /// pickle must load no new class or function.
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
}
