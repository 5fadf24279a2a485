package org.asaman.engine.toolchain.python;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.process.ExecutableSearchPath;
import org.asaman.engine.host.process.ExecutionContext;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.PrintableText;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.resource.Resource;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.snapshot.TrackedEnvironment;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Starts an interpreter once, isolated, and reads what it says of itself.
record InterpreterProbe(String asked, Map<String, String> environment, ExecutionContext site, PythonLibraryPath libraryPath) {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String HINT = "pass a Python 3.8 or newer with --python";
  private static final int NO_PROGRAM = 127;
  private static final int LONGEST_SAYING = 200;
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final List<String> VERSION_FILES =
      List.of(
          ".python-version",
          ".tool-versions",
          "mise.toml",
          ".mise.toml",
          "mise.local.toml",
          ".config/mise/config.toml");

  InterpreterProbe {
    environment = site.environment(environment);
  }

  Interpreter run(HostFileCache files) {
    Path program = locate();
    String question =
        String.join(
            "\n",
            Resource.text("engine/python/describe.py"),
            site.fingerprint(),
            program.toString(),
            Path.of("").toAbsolutePath().toString(),
            environment.getOrDefault("PYENV_VERSION", ""),
            System.getProperty("os.version"));
    JsonNode answer =
        JSON.readTree(
            files.getOrRun(
                question,
                () -> {
                  JsonNode described = describe(program);
                  return new HostFileCache.ProgramOutput(described.toString(), decisive(program, described));
                }));
    if (site.isHost()) {
      decisive(program, answer)
          .orElseGet(() -> shimFiles(program, answer))
          .forEach(FileSnapshot::track);
    }
    int major = answer.at("/version/0").asInt(0);
    int minor = answer.at("/version/1").asInt(0);
    if (major != 3 || minor < 8) {
      throw bad("is Python " + major + "." + minor + ", and 3.8 is the oldest that can be used");
    }
    try {
      return new InterpreterInfoParser(answer, site, files).interpreter();
    } catch (IOException e) {
      throw bad("its files cannot be read (" + ProblemFormatter.why(e) + ")");
    } catch (IllegalArgumentException e) {
      throw bad("gives impossible facts about itself (" + e.getMessage() + ")");
    }
  }

  /// Adds the interpreter's own library folders only if it needs them: builds get them too.
  private JsonNode describe(Path program) {
    PythonLibraryFinder search = new PythonLibraryFinder(site);
    ChildProcess.ProcessResult ended = start(program, "describe.py");
    if (ended.exitCode() != 0) {
      // Behind a shim or a copy, only the running interpreter knows where its binary is.
      PythonLibraryPath caller = PythonLibraryFinder.ofCaller(environment);
      ChildProcess.ProcessResult helped = caller.folders().isEmpty() ? ended : start(program, caller);
      return describe(
          program,
          search.beside(helped.exitCode() == 0 ? path(answer(helped).path("binary")) : program));
    }
    JsonNode plain = answer(ended);
    Path binary = path(plain.path("binary"));
    return plain
            .path("libraries")
            .valueStream()
            .anyMatch(one -> search.isForeign(path(one), binary))
        ? describe(program, search.beside(binary))
        : plain;
  }

  private JsonNode describe(Path program, PythonLibraryPath own) {
    ObjectNode answer = (ObjectNode) answer(start(program, own));
    own.folders().stream().map(Path::toString).forEach(answer.putArray("library_path")::add);
    return answer;
  }

  private Path path(JsonNode text) {
    try {
      return Path.of(text.asString(""));
    } catch (InvalidPathException e) {
      throw bad("gives impossible facts about itself (" + e.getReason() + ")");
    }
  }

  /// The files that decide what an interpreter is; empty for one in a root, and for one behind a
  /// program that may stand for another tomorrow.
  private Optional<List<Path>> decisive(Path program, JsonNode described) {
    Path binary = Path.of(described.path("binary").asString(""));
    Path folder = program.resolveSibling("");
    List<Path> files = new ArrayList<>(List.of(program, binary));
    described
        .path("libraries")
        .valueStream()
        .forEach(path -> files.add(Path.of(path.asString(""))));
    files.add(folder.resolve("pyvenv.cfg"));
    files.add(folder.resolveSibling("pyvenv.cfg"));
    if (folder.endsWith("shims") && Files.isDirectory(folder.resolveSibling("versions"))) {
      files.add(folder.resolveSibling("version")); // of pyenv, as the files of projects are
      for (Path here = Path.of("").toAbsolutePath(); here != null; here = here.getParent()) {
        files.add(here.resolve(".python-version"));
      }
    } else if (!isSameFile(program, binary)) {
      return Optional.empty();
    }
    return site.isHost() ? Optional.of(files) : Optional.empty();
  }

  /// Returns a shim, its current interpreter, and the files in which asdf and mise choose that.
  private List<Path> shimFiles(Path shim, JsonNode description) {
    List<Path> files = new ArrayList<>(List.of(shim, path(description.path("binary"))));
    Stream.concat(
            Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent),
            OperatingSystem.current().home(environment).stream())
        .flatMap(folder -> VERSION_FILES.stream().map(folder::resolve))
        .forEach(files::add);
    files.removeIf(Files::isDirectory);
    return files;
  }

  private static boolean isSameFile(Path one, Path other) {
    return ExceptionTranslator.orEmpty(() -> Files.isSameFile(one, other)).orElse(false);
  }

  String installed() {
    ChildProcess.ProcessResult ended = start(locate(), "installed.py");
    if (ended.exitCode() != 0) {
      throw bad("cannot list its packages (" + lastLine(ended.stderr()) + ")");
    }
    return ended.stdout();
  }

  private Path locate() {
    if (!isName(asked)) {
      throw bad("is not the name of an interpreter");
    }
    if (asked.contains("/") || asked.contains(File.separator)) {
      Path path = Path.of(asked).toAbsolutePath();
      if (!Files.exists(site.toHostPath(path))) {
        throw bad("not found");
      }
      if (!isProgram(path)) {
        throw bad("is not an executable file");
      }
      return path;
    }
    return ExecutableSearchPath.of(environment)
        .candidates(asked)
        .map(Path::toAbsolutePath)
        .filter(this::isProgram)
        .findFirst()
        .orElseThrow(() -> bad("not found on PATH"));
  }

  private static boolean isName(String text) {
    return ExceptionTranslator.parse(() -> !Path.of(text).toString().isEmpty()).orElse(false);
  }

  private boolean isProgram(Path seen) {
    return ExecutableSearchPath.isExecutableFile(site.toHostPath(seen));
  }

  private ChildProcess.ProcessResult start(Path program, PythonLibraryPath tried) {
    return new InterpreterProbe(asked, environment, site, tried).start(program, "describe.py");
  }

  private ChildProcess.ProcessResult start(Path program, String script) {
    // -S keeps the .pth files of installed packages from running.
    String flags = script.equals("describe.py") ? "-IS" : "-I";
    // A shim on Windows is a batch file, whose arguments cannot hold a script.
    List<String> command = List.of(program.toString(), flags, "-");
    try {
      return site.run(
          new ChildProcess(
              command,
              cleanEnvironment(),
              Path.of(""),
              Resource.text("engine/python/" + script),
              LIMIT),
          List.of());
    } catch (IOException e) {
      throw bad("cannot be started (" + e.getMessage() + ")");
    } catch (TimeoutException e) {
      throw bad("gives no answer (" + e.getMessage() + ")");
    }
  }

  /// What a shim (pyenv, asdf, mise) needs to find the interpreter it stands for, and no more.
  private Map<String, String> cleanEnvironment() {
    Map<String, String> clean =
        TrackedEnvironment.of(environment)
            .matching(
                "PATH|HOME|USERPROFILE|(LOCAL)?APPDATA|XDG_(CONFIG|DATA)_HOME|(PYENV|ASDF|MISE)_.*");
    clean.put("LC_ALL", "C.UTF-8");
    return libraryPath.addTo(clean);
  }

  /// The last line is the answer: a shim or a `.pth` file may print before it.
  private JsonNode answer(ChildProcess.ProcessResult ended) {
    String line = lastLine(ended.stdout());
    if (ended.exitCode() == 0) {
      try {
        JsonNode answer = JSON.readTree(line);
        if (answer.path("version").isArray()) {
          return answer;
        }
      } catch (JacksonException _) {
        // Worded below, with what the program says itself.
      }
    }
    String said = said(ended);
    String end = ended.exitCode() + (said.isEmpty() ? "" : ": " + said);
    throw bad("is not a working Python 3 (exit code " + end + ")");
  }

  /// The last line that a program says, as an exception's own is; the first of one that found no
  /// program to stand for. Some repeat the whole script in it.
  private static String said(ChildProcess.ProcessResult ended) {
    String text = (ended.stderr().isBlank() ? ended.stdout() : ended.stderr()).strip();
    String line =
        ended.exitCode() == NO_PROGRAM ? text.lines().findFirst().orElse("") : lastLine(text);
    return PrintableText.cut(line, LONGEST_SAYING);
  }

  private static String lastLine(String text) {
    String[] lines = text.strip().split("\n", -1);
    String last = lines[lines.length - 1].strip();
    return last.length() > 65_536 ? "" : last;
  }

  private AsamanException bad(String what) {
    return new AsamanException(new Problem.BadInterpreter(asked, what, HINT));
  }
}
