package org.asaman.engine.environment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

/// The bytecode of modules, which only saves time: each module is compiled once for an interpreter,
/// however many environments have it.
record Bytecode(Store store, Interpreter interpreter) {
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /// A fifth of setuptools and half of numpy, which no build imports.
  private static final Pattern TESTS = Pattern.compile("/tests?/", Pattern.CASE_INSENSITIVE);

  /// Puts bytecode beside the modules of an environment that was laid out in a folder.
  void add(Environment environment, NewFolder folder) throws IOException {
    if (interpreter.cacheTag().isEmpty()) {
      return; // it has no use for bytecode
    }
    List<Environment.Entry.File> missing = new ArrayList<>();
    for (Environment.Entry entry : environment.entries()) {
      if (entry instanceof Environment.Entry.File file
          && file.path().startsWith(interpreter.sitePackages())
          && file.path().endsWith(".py")
          && !TESTS.matcher(file.path()).find()
          && !place(file, folder)) {
        missing.add(file);
      }
    }
    if (!missing.isEmpty()) {
      compile(folder.path(), missing);
      for (Environment.Entry.File file : missing) {
        boolean _ = place(file, folder);
      }
    }
  }

  private boolean place(Environment.Entry.File module, NewFolder folder) throws IOException {
    Optional<Digest> content = store.cachedDigest(key(module)).filter(store::has);
    if (content.isPresent()) {
      int name = module.path().lastIndexOf('/') + 1;
      String stem = module.path().substring(name, module.path().length() - "py".length());
      String beside = module.path().substring(0, name) + "__pycache__/";
      Path target = folder.place(beside + stem + interpreter.cacheTag() + ".pyc");
      Files.copy(store.path(content.get()), target, StandardCopyOption.REPLACE_EXISTING);
      Permissions.readable(target);
    }
    return content.isPresent();
  }

  private Digest key(Environment.Entry.File module) {
    return Digest.ofUtf8(
        String.join(
            "\n",
            "bytecode 2",
            interpreter.site().identity(),
            interpreter.fingerprint(),
            module.path(),
            module.content().toString()));
  }

  /// Packages hold files that are no Python of this version: those are left as they are, and tried
  /// again with the next environment.
  private void compile(Path folder, List<Environment.Entry.File> modules) throws IOException {
    Site site = interpreter.site();
    Path made = store.temporaryFolder("bytecode");
    List<String> command =
        List.of(
            interpreter.binary().toString(),
            "-I",
            "-W",
            "ignore",
            "-c",
            Resource.text(Bytecode.class, "compile.py"),
            site.inside(folder).toString(),
            site.inside(made).toString());
    String names =
        modules.stream().map(Environment.Entry.File::path).collect(Collectors.joining("\0"));
    try {
      ChildProcess.Ended _ =
          site.run(
              new ChildProcess(
                      command,
                      interpreter.libraryPath().addTo(Map.of("LC_ALL", "C.UTF-8")),
                      folder,
                      names,
                      LIMIT)
                  .limited(),
              List.of(Site.Shown.readOnly(folder), Site.Shown.writable(made)));
      for (int i = 0; i < modules.size(); i++) {
        Path file = made.resolve("" + i);
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
          store.cache(key(modules.get(i)), store.putFile(file));
        }
      }
    } catch (TimeoutException _) {
      // The modules without bytecode are compiled when they are imported.
    } finally {
      store.discard(made);
    }
  }
}
