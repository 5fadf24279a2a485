package org.asaman.proof.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// A file whose text follows from the settings: maturin's `__init__.py`, the loader of a namespace
/// package, or a `.pth` file that `setup.py` spells out.
final class GeneratedBoilerplateFileRule implements HarmlessDifferenceRule {
  private static final String LOADER = "[^/]+-nspkg\\.pth";

  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    if (path.matches(LOADER)) {
      // Its name holds the version of Python.
      return (sides.found.has(path)
              ? Stream.of(path)
              : sides.found.paths().stream().filter(other -> other.matches(LOADER)).limit(1))
          .map(sides.found::text)
          .anyMatch(text ->
              !text.isBlank()
                  && text.lines().allMatch(loaders(sides.project().plan().namespaces())::contains));
    }
    if (!sides.found.has(path)
        || !(FileExecutionRisk.isSiteFile(path) || path.endsWith("/__init__.py"))) {
      return false;
    }
    // Older versions of maturin write only the first lines.
    return sides.project().plan().written(path).stream()
        .flatMap(text -> Stream.of(text, text.split("\nif hasattr", 2)[0]))
        .anyMatch(text ->
            text.strip().equals(sides.found.text(path).strip())
                || sides.foundIs(
                    path,
                    content ->
                        DelvewheelPatchRule.explains(
                            content, text.getBytes(UTF_8), sides.release().name())));
  }

  @Override
  public Optional<String> source(PublishedAndExpectedFileTrees sides, String path) {
    return Optional.empty();
  }

  /// setuptools writes one line for each namespace package, and for each that holds one.
  private static Set<String> loaders(Set<String> namespaces) {
    Set<String> known = new HashSet<>();
    for (String namespace :
        namespaces.stream()
            .limit(100)
            .filter(name -> name.matches("[\\w.]+"))
            .flatMap(name -> ArchiveMemberPaths.above(name.replace('.', '/') + "/x").stream())
            .map(folder -> ArchiveMemberPaths.normal(folder).replace('/', '.'))
            .filter(name -> !name.isEmpty())
            .toList()) {
      int dot = namespace.lastIndexOf('.');
      String line =
          ("import sys, types, os;p = os.path.join(sys._getframe(1).f_locals['sitedir'], *(PARTS));importlib = __import__('importlib.util');__import__('importlib.machinery');"
                      + "m = sys.modules.setdefault(@, importlib.util.module_from_spec(importlib.machinery.PathFinder.find_spec(@, [os.path.dirname(p)])));"
                      + "m = m or sys.modules.setdefault(@, types.ModuleType(@));mp = (m or []) and m.__dict__.setdefault('__path__',[]);(p not in mp) and mp.append(p)")
                  .replace("PARTS", "'" + namespace.replace(".", "', '") + (dot < 0 ? "'," : "'"))
                  .replace("@", "'" + namespace + "'")
              + (dot < 0
                  ? ""
                  : ";m and setattr(sys.modules['%s'], '%s', m)"
                      .formatted(namespace.substring(0, dot), namespace.substring(dot + 1)));
      known.add(line);
      known.add(
          line.replace("os;p", "os;has_mfs = sys.version_info > (3, 5);p")
              .replace("__import__", "has_mfs and __import__")
              .replace("m = sys", "m = has_mfs and sys"));
    }
    return known;
  }
}
