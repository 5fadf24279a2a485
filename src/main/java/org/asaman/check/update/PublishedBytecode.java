package org.asaman.check.update;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.FileUtils;
import org.asaman.check.compare.BytecodeComparer;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.host.python.PythonInterpreter;

/// Compares the bytecode that a release job has left in `__pycache__` with the module beside it.
/// That needs an installed Python of the bytecode's version.
final class PublishedBytecode {
  static final String RULE_NAME = "own-bytecode";

  private static final Pattern PATH_PATTERN =
      Pattern.compile("(.*/|)__pycache__/([^/]+)\\.cpython-3(\\d+)((?:\\.opt-\\d)?\\.pyc)");

  private PublishedBytecode() {}

  /// Returns `demo/a.py` for `demo/__pycache__/a.cpython-315.pyc`.
  static Optional<String> findModule(String path) {
    return match(path).map(name -> name.group(1) + name.group(2) + ".py");
  }

  private static Optional<Matcher> match(String path) {
    return Optional.of(path)
        .filter(_ -> path.endsWith(".pyc"))
        .map(PATH_PATTERN::matcher)
        .filter(Matcher::matches);
  }

  /// Returns the paths of the bytecode that equals its module.
  static Set<String> findEqualToModules(FileTree files, Supplier<List<PythonInterpreter>> pythons) {
    Set<String> equal = new HashSet<>();
    for (PythonInterpreter python : pythons.get()) {
      List<String> paths =
          files.paths().stream()
              .filter(path ->
                  !equal.contains(path) && findModule(path).filter(files::hasFile).isPresent())
              .filter(
                  path -> python.minorVersion().equals("3." + match(path).orElseThrow().group(3)))
              .toList();
      if (!paths.isEmpty()) {
        equal.addAll(compare(files, paths, python));
      }
    }
    return equal;
  }

  private static Set<String> compare(FileTree files, List<String> paths, PythonInterpreter python) {
    try {
      Path folder = Files.createTempDirectory("asaman-");
      try {
        // The copies are numbered, because the archive's own paths are untrusted.
        Map<String, String> originals = new HashMap<>();
        Map<String, String> sources = new HashMap<>();
        for (String path : paths) {
          Optional<byte[]> module = files.readBytes(findModule(path).orElseThrow());
          Optional<byte[]> bytecode = files.readBytes(path);
          String copy = originals.size() + match(path).orElseThrow().group(4);
          if (module.isPresent() && bytecode.isPresent()) {
            Files.write(folder.resolve(copy), bytecode.get());
            Files.write(folder.resolve(copy + ".py"), module.get());
            originals.put(copy, path);
            sources.put(copy, copy + ".py");
          }
        }
        BytecodeComparer.findMismatches(folder, sources, python).forEach(originals::remove);
        return Set.copyOf(originals.values());
      } finally {
        FileUtils.deleteQuietly(folder.toFile());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
