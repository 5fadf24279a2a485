package org.asaman.engine.environment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.engine.process.ChildProcess;
import org.asaman.engine.process.Site;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.store.NewFolder;
import org.asaman.engine.store.Permissions;
import org.asaman.engine.store.Resource;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;

/// The bytecode of modules, which only saves time: a run compiles equal modules once, whichever
/// tools have them. No code of a tool or a build runs for it.
final class Bytecode {
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /// What builds of wheels do not import: tests, and what setuptools has for other systems and
  /// commands. Python compiles it if one does.
  private static final Pattern UNUSED =
      Pattern.compile(
          "/[Tt]ests?/|/setuptools/(_vendor/(inflect|typeguard|autocommand|wheel/cli)/|msvc\\.py|_distutils/(_?msvc9?|bcpp|zosc)compiler"
              + "|(_distutils/)?command/(bdist_(rpm|dumb|msi|wininst)|config|editable_wheel|register|upload))");

  /// The compiler would otherwise get and return its memory for each module.
  private static final Map<String, String> VARIABLES =
      Map.of("LC_ALL", "C.UTF-8", "MALLOC_TOP_PAD_", "67108864");

  private final Store store;
  private final Interpreter interpreter;
  private final Map<Digest, Path> compiled = new ConcurrentHashMap<>();

  Bytecode(Store store, Interpreter interpreter) {
    this.store = store;
    this.interpreter = interpreter;
  }

  /// Puts bytecode beside the modules of an environment that was laid out in a folder.
  void add(Environment environment, NewFolder folder) throws IOException {
    List<Environment.Entry.File> missing = new ArrayList<>();
    for (Environment.Entry.File module : modules(environment)) {
      if (!link(module, folder)) {
        missing.add(module);
      }
    }
    if (!missing.isEmpty()) {
      compile(folder, missing);
    }
  }

  /// Lets later folders use the bytecode of a finished one.
  void share(Environment environment, Path folder) {
    // On a disk that ignores case, a wheel's own file could pass for our bytecode.
    if (environment.entries().stream()
        .anyMatch(entry -> entry.path().toLowerCase(Locale.ROOT).contains("/__pycache__"))) {
      return;
    }
    modules(environment)
        .forEach(module ->
            compiled.computeIfAbsent(module.content(), _ -> folder.resolve(pathOf(module))));
  }

  private List<Environment.Entry.File> modules(Environment environment) {
    List<Environment.Entry.File> modules = new ArrayList<>();
    for (Environment.Entry entry : environment.entries()) {
      if (entry instanceof Environment.Entry.File file
          && !interpreter.cacheTag().isEmpty()
          && file.path().startsWith(interpreter.sitePackages())
          && file.path().endsWith(".py")
          && !UNUSED.matcher(file.path()).find()) {
        modules.add(file);
      }
    }
    return modules;
  }

  private boolean link(Environment.Entry.File module, NewFolder folder) {
    Path known = compiled.get(module.content());
    if (known == null || !Files.exists(known)) {
      return false;
    }
    try {
      Files.createLink(folder.place(pathOf(module)), known);
      return true;
    } catch (IOException | UnsupportedOperationException _) {
      return false; // it is compiled instead
    }
  }

  private String pathOf(Environment.Entry.File module) {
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
  private void compile(NewFolder into, List<Environment.Entry.File> modules) throws IOException {
    Path folder = into.path();
    Site site = interpreter.site();
    Path made = store.temporaryFolder("bytecode");
    List<String> command =
        List.of(
            interpreter.binary().toString(),
            "-I",
            "-S",
            "-c",
            Resource.text(Bytecode.class, "compile.py"),
            site.inside(folder).toString(),
            site.inside(made).toString());
    String names =
        modules.stream().map(Environment.Entry.File::path).collect(Collectors.joining("\0"));
    try {
      ChildProcess.Ended ended =
          site.run(
              new ChildProcess(
                      command, interpreter.libraryPath().addTo(VARIABLES), folder, names, LIMIT)
                  .limited(),
              List.of(Site.Shown.readOnly(folder), Site.Shown.writable(made)));
      // After a failure, a file may be half written.
      for (int i = 0; ended.exitCode() == 0 && i < modules.size(); i++) {
        Path file = made.resolve("" + i);
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
          Permissions.readable(
              Files.move(file, into.place(pathOf(modules.get(i))), StandardCopyOption.ATOMIC_MOVE));
        }
      }
    } catch (TimeoutException _) {
      // The modules without bytecode are compiled when they are imported.
    } finally {
      store.discard(made);
    }
  }
}
