package org.asaman.check.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.FileKind;

/// Accepts a boilerplate file that the build generates, such as setuptools' `*-nspkg.pth` or
/// maturin's `__init__.py`. The file must have the text that the build configuration would produce.
final class AllowGeneratedBoilerplateRule implements HarmlessDifferenceRule {
  private static final String NAMESPACE_PTH_FILE_REGEX = "[^/]+-nspkg\\.pth";

  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    if (path.matches(NAMESPACE_PTH_FILE_REGEX)) {
      // The name of a `*-nspkg.pth` file includes the Python version, so the published file may
      // have a different name than expected.
      return (trees.published.hasFile(path)
              ? Stream.of(path)
              : trees.published.paths().stream()
                  .filter(otherPath -> otherPath.matches(NAMESPACE_PTH_FILE_REGEX))
                  .limit(1))
          .map(trees.published::readText)
          .filter(text -> !text.isBlank())
          .anyMatch(text -> generateNamespacePthLines(trees).containsAll(text.lines().toList()));
    }
    if (!trees.published.hasFile(path)
        || !(FileKind.isPthOrStartFile(path) || path.endsWith("/__init__.py"))) {
      return false;
    }
    // Older maturin versions omit the final `if hasattr` block from `__init__.py`.
    return trees.prediction().findGeneratedText(path).stream()
        .flatMap(text -> Stream.of(text, text.split("\nif hasattr", 2)[0]))
        .anyMatch(text ->
            text.strip().equals(trees.published.readText(path).strip())
                || trees.publishedContentMatches(
                    path,
                    content ->
                        AllowDelvewheelPatchRule.isSourceWithKnownPatch(
                            content, text.getBytes(UTF_8), trees.release().name())));
  }

  @Override
  public Optional<String> findSourcePath(PublishedAndExpectedFileTrees trees, String path) {
    return Optional.empty();
  }

  /// Returns the lines that setuptools may write to a `*-nspkg.pth` file for the project's
  /// namespace packages and their parents.
  private static Set<String> generateNamespacePthLines(PublishedAndExpectedFileTrees trees) {
    Set<String> pthLines = new HashSet<>();
    for (String namespace :
        trees.prediction().legacyNamespacePackages().stream()
            .limit(100)
            .filter(name -> name.matches("[\\w.]+"))
            .flatMap(name ->
                ArchiveMemberPaths.ancestorDirectories(name.replace('.', '/') + "/x").stream())
            .map(directory -> ArchiveMemberPaths.normalize(directory).replace('/', '.'))
            .filter(name -> !name.isEmpty())
            .toList()) {
      int lastDotIndex = namespace.lastIndexOf('.');
      String line =
          ("import sys, types, os;p = os.path.join(sys._getframe(1).f_locals['sitedir'], *(PARTS));importlib = __import__('importlib.util');__import__('importlib.machinery');"
                      + "m = sys.modules.setdefault(@, importlib.util.module_from_spec(importlib.machinery.PathFinder.find_spec(@, [os.path.dirname(p)])));"
                      + "m = m or sys.modules.setdefault(@, types.ModuleType(@));mp = (m or []) and m.__dict__.setdefault('__path__',[]);(p not in mp) and mp.append(p)")
                  .replace(
                      "PARTS",
                      "'" + namespace.replace(".", "', '") + (lastDotIndex < 0 ? "'," : "'"))
                  .replace("@", "'" + namespace + "'")
              + (lastDotIndex < 0
                  ? ""
                  : ";m and setattr(sys.modules['%s'], '%s', m)"
                      .formatted(
                          namespace.substring(0, lastDotIndex),
                          namespace.substring(lastDotIndex + 1)));
      pthLines.add(line);
      pthLines.add(
          line.replace("os;p", "os;has_mfs = sys.version_info > (3, 5);p")
              .replace("__import__", "has_mfs and __import__")
              .replace("m = sys", "m = has_mfs and sys"));
    }
    return pthLines;
  }
}
