package org.asaman.build.buildenv.venv;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.wheel.TestFiles;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.files.ExtractionDirectory;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.files.FileTimeNormalizer;
import org.asaman.host.python.PythonInterpreter;

/// Creates `.pyc` files for the build tools in a virtual environment, so that builds start faster.
/// Modules with identical source are compiled only once per run. The modules are never executed.
final class PythonBytecodeCache {

  /// Matches modules of setuptools and wheel that are not worth precompiling, because builds rarely
  /// import them. Examples are the MSVC compiler support and the `upload` command.
  private static final Pattern RARELY_IMPORTED_PATTERN =
      Pattern.compile(
          "/setuptools/(_vendor/(inflect|typeguard|autocommand|wheel/cli/[a-z])|_distutils/(_?msvc9?|bcpp|zosc|cygwinc)compiler"
              + "|(_distutils/)?command/(bdist_(dumb|msi|wininst)|config|register|upload))"
              + "|/(setuptools|pkg_resources)/_vendor/typing_extensions|/wheel/cli/[a-z]");

  private final DiskCacheStore store;
  private final PythonInterpreter interpreter;
  private final PythonBytecodeCompiler compiler;
  private final Map<Digest, Path> pycBySourceDigest = new ConcurrentHashMap<>();

  PythonBytecodeCache(DiskCacheStore store, PythonInterpreter interpreter) {
    this.store = store;
    this.interpreter = interpreter;
    this.compiler = new PythonBytecodeCompiler(interpreter);
  }

  /// Adds `.pyc` files to the virtual environment in `folder`. If an identical module was compiled
  /// earlier, hard-links its `.pyc` file instead of compiling again.
  void writeBytecode(BuildEnvironment environment, ExtractionDirectory folder) throws IOException {
    List<BuildEnvironment.Entry.File> uncompiledModules = new ArrayList<>();
    for (BuildEnvironment.Entry.File module : modulesToCompile(environment)) {
      Path cachedPyc = pycBySourceDigest.get(module.content());
      if (cachedPyc == null || !folder.tryHardLink(pycPath(module), cachedPyc)) {
        uncompiledModules.add(module);
      }
    }
    if (!uncompiledModules.isEmpty()) {
      compile(folder, uncompiledModules);
    }
  }

  /// Remembers the locations of the `.pyc` files in `folder`, so that later virtual environments
  /// can hard-link them instead of compiling.
  void registerForReuse(BuildEnvironment environment, Path folder) {
    // Do not reuse bytecode if a wheel installed its own `__pycache__` folder, because the files in
    // it could be forged. Ignore case, because `__PYCACHE__` is the same folder on some file
    // systems.
    if (environment.entries().stream()
        .anyMatch(entry -> entry.path().toLowerCase(Locale.ROOT).contains("/__pycache__"))) {
      return;
    }
    modulesToCompile(environment)
        .forEach(module ->
            pycBySourceDigest.computeIfAbsent(
                module.content(), _ -> folder.resolve(pycPath(module))));
  }

  private List<BuildEnvironment.Entry.File> modulesToCompile(BuildEnvironment environment) {
    List<BuildEnvironment.Entry.File> modules = new ArrayList<>();
    for (BuildEnvironment.Entry entry : environment.entries()) {
      if (entry instanceof BuildEnvironment.Entry.File file
          && !interpreter.cacheTag().isEmpty()
          && file.path().startsWith(interpreter.sitePackages())
          && file.path().endsWith(".py")
          && isLikelyImported(file.path().substring(interpreter.sitePackages().length()))) {
        modules.add(file);
      }
    }
    return modules;
  }

  private String pycPath(BuildEnvironment.Entry.File module) {
    String path = module.path();
    int nameStart = path.lastIndexOf('/') + 1;
    return path.substring(0, nameStart)
        + "__pycache__/"
        + path.substring(nameStart, path.length() - "py".length())
        + interpreter.cacheTag()
        + ".pyc";
  }

  /// Compiles the modules to `.pyc` files in `folder`. Skips modules that this Python version
  /// cannot compile, such as Python 2 code.
  private void compile(ExtractionDirectory folder, List<BuildEnvironment.Entry.File> modules)
      throws IOException {
    try (ScratchFolder outputFolder = store.createScratchFolder("bytecode")) {
      boolean succeeded =
          compiler.compile(
              folder.path(),
              modules.stream().map(BuildEnvironment.Entry.File::path).toList(),
              outputFolder.path());
      for (int i = 0; succeeded && i < modules.size(); i++) {
        Path file = outputFolder.resolve("" + i);
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
          FilePermissions.makeWorldReadable(file);
          FileTimeNormalizer.setFixedMtime(file);
          Files.move(
              file, folder.prepareFile(pycPath(modules.get(i))), StandardCopyOption.ATOMIC_MOVE);
        }
      }
    }
  }

  /// Returns true if a build is likely to import the module, so that precompiling it pays off. A
  /// wrong guess is harmless, because Python compiles modules on import.
  private static boolean isLikelyImported(String path) {
    return !TestFiles.isInTestSubdirectory(path)
        && !RARELY_IMPORTED_PATTERN.matcher(path).lookingAt();
  }
}
