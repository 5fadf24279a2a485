package org.asaman.engine.buildenv.venv;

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
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.files.FileTimeNormalizer;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.digest.Digest;

/// Precompiles the modules of build environments, purely for speed. Identical modules are compiled
/// once per run, even across tools. No code from a build tool or a build is executed.
final class BytecodeCache {

  /// Matches modules of setuptools and wheel that serve only other platforms, other commands or
  /// type checkers.
  private static final Pattern RARELY_IMPORTED_PATTERN =
      Pattern.compile(
          "/setuptools/(_vendor/(inflect|typeguard|autocommand|wheel/cli/[a-z])|_distutils/(_?msvc9?|bcpp|zosc|cygwinc)compiler"
              + "|(_distutils/)?command/(bdist_(dumb|msi|wininst)|config|register|upload))"
              + "|/(setuptools|pkg_resources)/_vendor/typing_extensions|/wheel/cli/[a-z]");

  private final CacheStore store;
  private final Interpreter interpreter;
  private final BytecodeCompiler compiler;
  private final Map<Digest, Path> pycBySourceDigest = new ConcurrentHashMap<>();

  BytecodeCache(CacheStore store, Interpreter interpreter) {
    this.store = store;
    this.interpreter = interpreter;
    this.compiler = new BytecodeCompiler(interpreter);
  }

  /// Adds `.pyc` files to an environment materialized in `folder`, hard-linking those that were
  /// already compiled.
  void writeBytecode(BuildEnvironment environment, AppendOnlyDirectory folder) throws IOException {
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

  /// Registers the `.pyc` files in a completed environment folder, so that later environments can
  /// hard-link them.
  void registerForReuse(BuildEnvironment environment, Path folder) {
    // On a case-insensitive file system, a file that a wheel ships in `__PYCACHE__` could be
    // mistaken for bytecode that we compiled.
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

  /// Compiles the modules into `folder`. Files that are invalid for this Python version get no
  /// bytecode, and are tried again for the next environment.
  private void compile(AppendOnlyDirectory folder, List<BuildEnvironment.Entry.File> modules)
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

  /// Returns true if a wheel build is likely to import the module. Python compiles any other module
  /// on demand.
  private static boolean isLikelyImported(String path) {
    return !path.contains("/test/")
        && !path.contains("/tests/")
        && !path.contains("/Tests/")
        && !RARELY_IMPORTED_PATTERN.matcher(path).lookingAt();
  }
}
