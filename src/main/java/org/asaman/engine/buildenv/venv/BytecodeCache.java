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
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.files.FileTimeNormalizer;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;

/// The bytecode of modules, which only saves time: a run compiles equal modules once, whichever
/// tools have them. No code of a tool or a build runs for it.
final class BytecodeCache {

  /// What setuptools has for other systems and commands, or for type checkers.
  private static final Pattern UNUSED =
      Pattern.compile(
          "/setuptools/(_vendor/(inflect|typeguard|autocommand|wheel/cli/[a-z])|_distutils/(_?msvc9?|bcpp|zosc|cygwinc)compiler"
              + "|(_distutils/)?command/(bdist_(dumb|msi|wininst)|config|register|upload))"
              + "|/(setuptools|pkg_resources)/_vendor/typing_extensions|/wheel/cli/[a-z]");

  private final CacheStore store;
  private final Interpreter interpreter;
  private final BytecodeCompiler compiler;
  private final Map<Digest, Path> compiled = new ConcurrentHashMap<>();

  BytecodeCache(CacheStore store, Interpreter interpreter) {
    this.store = store;
    this.interpreter = interpreter;
    this.compiler = new BytecodeCompiler(interpreter);
  }

  /// Puts bytecode beside the modules of an environment that was laid out in a folder.
  void add(BuildEnvironment environment, AppendOnlyDirectory folder) throws IOException {
    List<BuildEnvironment.Entry.File> missing = new ArrayList<>();
    for (BuildEnvironment.Entry.File module : modules(environment)) {
      Path known = compiled.get(module.content());
      if (known == null || !folder.link(pathOf(module), known)) {
        missing.add(module);
      }
    }
    if (!missing.isEmpty()) {
      compile(folder, missing);
    }
  }

  /// Lets later folders use the bytecode of a finished one.
  void share(BuildEnvironment environment, Path folder) {
    // On a disk that ignores case, a wheel's own file could pass for our bytecode.
    if (environment.entries().stream()
        .anyMatch(entry -> entry.path().toLowerCase(Locale.ROOT).contains("/__pycache__"))) {
      return;
    }
    modules(environment)
        .forEach(module ->
            compiled.computeIfAbsent(module.content(), _ -> folder.resolve(pathOf(module))));
  }

  private List<BuildEnvironment.Entry.File> modules(BuildEnvironment environment) {
    List<BuildEnvironment.Entry.File> modules = new ArrayList<>();
    for (BuildEnvironment.Entry entry : environment.entries()) {
      if (entry instanceof BuildEnvironment.Entry.File file
          && !interpreter.cacheTag().isEmpty()
          && file.path().startsWith(interpreter.sitePackages())
          && file.path().endsWith(".py")
          && isUsed(file.path().substring(interpreter.sitePackages().length()))) {
        modules.add(file);
      }
    }
    return modules;
  }

  private String pathOf(BuildEnvironment.Entry.File module) {
    String path = module.path();
    int name = path.lastIndexOf('/') + 1;
    return path.substring(0, name)
        + "__pycache__/"
        + path.substring(name, path.length() - "py".length())
        + interpreter.cacheTag()
        + ".pyc";
  }

  /// Packages hold files that are no Python of this version: those are left as they are, and tried
  /// again with the next environment.
  private void compile(AppendOnlyDirectory into, List<BuildEnvironment.Entry.File> modules)
      throws IOException {
    try (ScratchFolder made = store.scratchFolder("bytecode")) {
      boolean whole =
          compiler.compile(
              into.path(),
              modules.stream().map(BuildEnvironment.Entry.File::path).toList(),
              made.path());
      for (int i = 0; whole && i < modules.size(); i++) {
        Path file = made.resolve("" + i);
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
          FilePermissions.readable(file);
          FileTimeNormalizer.level(file);
          Files.move(file, into.place(pathOf(modules.get(i))), StandardCopyOption.ATOMIC_MOVE);
        }
      }
    }
  }

  /// Whether builds of wheels are likely to import a module. If they import another, Python
  /// compiles it then.
  private static boolean isUsed(String path) {
    return !path.contains("/test/")
        && !path.contains("/tests/")
        && !path.contains("/Tests/")
        && !UNUSED.matcher(path).lookingAt();
  }
}
