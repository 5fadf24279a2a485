package org.asaman.host.python;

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
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.TrackedEnvironmentVariables;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.ExecutableSearchPath;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.process.ProgramRunner;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Locates a Python interpreter and runs it in isolated mode (`-I`) to collect its properties.
record PythonInterpreterInspector(
    String pathOrName, Map<String, String> environment, ProgramRunner programRunner) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Hint HINT = Hint.of("select a working Python 3.8 or newer with `--python`");
  private static final String INVALID_INFO_MESSAGE =
      "the Python interpreter reported an invalid configuration";
  private static final int EXIT_COMMAND_NOT_FOUND = 127;
  private static final int MAX_MESSAGE_LENGTH = 200;
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final List<String> VERSION_FILES =
      List.of(
          ".python-version",
          ".tool-versions",
          "mise.toml",
          ".mise.toml",
          "mise.local.toml",
          ".config/mise/config.toml");

  PythonInterpreterInspector {
    environment = programRunner.environment(environment);
  }

  PythonInterpreter run(FileDependentResultCache fileCache) {
    Path program = locate();
    String cacheKey =
        String.join(
            "\n",
            ClasspathResources.text("engine/python/describe.py"),
            programRunner.fingerprint(),
            program.toString(),
            // A pyenv shim starts a different Python depending on the working directory, so that
            // directory must be part of the cache key.
            isPyenvShim(program) ? Path.of("").toAbsolutePath().toString() : "",
            environment.getOrDefault("PYENV_VERSION", ""),
            System.getProperty("os.version"));
    JsonNode info =
        JSON.readTree(
            fileCache.getOrRun(
                cacheKey,
                () -> {
                  JsonNode freshInfo = describe(program);
                  return new FileDependentResultCache.ProgramOutput(
                      freshInfo.toString(), cacheDependencies(program, freshInfo));
                }));
    if (programRunner.isHost()) {
      cacheDependencies(program, info)
          .orElseGet(() -> shimFiles(program, info))
          .forEach(FileAccessTracker::track);
    }
    int major = info.at("/version/0").asInt(0);
    int minor = info.at("/version/1").asInt(0);
    if (major != 3 || minor < 8) {
      throw interpreterError("Python " + major + "." + minor + " is not supported");
    }
    try {
      return new InterpreterInfoParser(info, programRunner, fileCache).parse();
    } catch (IllegalArgumentException e) {
      throw interpreterError(INVALID_INFO_MESSAGE, String.valueOf(e.getMessage()));
    }
  }

  /// Runs `describe.py`, which prints the interpreter's properties as JSON.
  ///
  /// If Python fails to start or loads the wrong libpython, retries with Python's `lib` folders on
  /// `LD_LIBRARY_PATH`. This is a last resort, because every build with this Python then gets the
  /// same `LD_LIBRARY_PATH`.
  private JsonNode describe(Path program) {
    LibpythonFinder libraryFinder = new LibpythonFinder(programRunner);
    ChildProcess.ProcessResult result = runScript(program, "describe.py", PythonLdLibraryPath.NONE);
    if (result.exitCode() != 0) {
      // Python may have failed to find libpython. To locate libpython, asaman needs the path of the
      // real Python binary, but `program` may be a wrapper. So start Python with the user's
      // LD_LIBRARY_PATH, and let it report the path of its binary.
      PythonLdLibraryPath callerLibraryPath = LibpythonFinder.fromEnvironment(environment);
      ChildProcess.ProcessResult retryResult =
          callerLibraryPath.folders().isEmpty()
              ? result
              : runScript(program, "describe.py", callerLibraryPath);
      return describe(
          program,
          libraryFinder.findLibraryPath(
              retryResult.exitCode() == 0
                  ? parsePath(parseOutput(retryResult).path("binary"))
                  : program));
    }
    JsonNode info = parseOutput(result);
    Path binary = parsePath(info.path("binary"));
    return info.path("libraries")
            .valueStream()
            .anyMatch(library -> libraryFinder.isFromOtherInstallation(parsePath(library), binary))
        ? describe(program, libraryFinder.findLibraryPath(binary))
        : info;
  }

  private JsonNode describe(Path program, PythonLdLibraryPath ownLibraryPath) {
    ObjectNode info = (ObjectNode) parseOutput(runScript(program, "describe.py", ownLibraryPath));
    ownLibraryPath.folders().stream()
        .map(Path::toString)
        .forEach(info.putArray("library_path")::add);
    return info;
  }

  private Path parsePath(JsonNode node) {
    try {
      return Path.of(node.asString(""));
    } catch (InvalidPathException e) {
      throw interpreterError(INVALID_INFO_MESSAGE, e.getReason());
    }
  }

  /// Returns the files that the cached interpreter information depends on, such as the Python
  /// binary and `pyvenv.cfg`.
  ///
  /// Returns empty, which disables caching, for:
  /// - a Python in a `--root` image
  /// - a wrapper script (except a pyenv shim), because it could start a different Python next time
  private Optional<List<Path>> cacheDependencies(Path program, JsonNode info) {
    Path binary = Path.of(info.path("binary").asString(""));
    Path folder = program.resolveSibling("");
    List<Path> files = new ArrayList<>(List.of(program, binary));
    info.path("libraries").valueStream().forEach(path -> files.add(Path.of(path.asString(""))));
    files.add(folder.resolve("pyvenv.cfg"));
    files.add(folder.resolveSibling("pyvenv.cfg"));
    if (isPyenvShim(program)) {
      // pyenv selects a Python by its global version file and by .python-version files.
      files.add(folder.resolveSibling("version"));
      Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
          .forEach(ancestor -> files.add(ancestor.resolve(".python-version")));
    } else if (!isSameFile(program, binary)) {
      return Optional.empty();
    }
    return programRunner.isHost() ? Optional.of(files) : Optional.empty();
  }

  private static boolean isPyenvShim(Path program) {
    Path folder = program.resolveSibling("");
    return folder.endsWith("shims") && Files.isDirectory(folder.resolveSibling("versions"));
  }

  /// Returns the files that determine which Python an asdf or mise shim starts. These are the shim,
  /// the current Python binary, and version files such as `.tool-versions`.
  private List<Path> shimFiles(Path shim, JsonNode info) {
    List<Path> files = new ArrayList<>(List.of(shim, parsePath(info.path("binary"))));
    Stream.concat(
            Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent),
            OperatingSystem.current().home(environment).stream())
        .flatMap(folder -> VERSION_FILES.stream().map(folder::resolve))
        .forEach(files::add);
    files.removeIf(Files::isDirectory);
    return files;
  }

  private static boolean isSameFile(Path first, Path second) {
    return ExceptionTranslator.tryRead(() -> Files.isSameFile(first, second)).orElse(false);
  }

  String listInstalledPackages(PythonLdLibraryPath libraryPath) {
    ChildProcess.ProcessResult result = runScript(locate(), "installed.py", libraryPath);
    if (result.exitCode() != 0) {
      throw interpreterError("failed to list the installed packages", lastLine(result.stderr()));
    }
    return result.stdout();
  }

  private Path locate() {
    if (!isValidPath(pathOrName)) {
      throw interpreterError("invalid name or path for a Python interpreter");
    }
    if (pathOrName.contains("/") || pathOrName.contains(File.separator)) {
      Path path = Path.of(pathOrName).toAbsolutePath();
      if (!Files.exists(programRunner.toHostPath(path))) {
        throw interpreterError("Python interpreter not found");
      }
      if (!isExecutable(path)) {
        throw interpreterError("the Python interpreter is not an executable file");
      }
      return path;
    }
    return ExecutableSearchPath.of(environment)
        .candidates(pathOrName)
        .map(Path::toAbsolutePath)
        .filter(this::isExecutable)
        .findFirst()
        .orElseThrow(() -> interpreterError("Python interpreter not found on PATH"));
  }

  private static boolean isValidPath(String text) {
    return ExceptionTranslator.tryParse(() -> !Path.of(text).toString().isEmpty()).orElse(false);
  }

  private boolean isExecutable(Path path) {
    return ExecutableSearchPath.isExecutableFile(programRunner.toHostPath(path));
  }

  private ChildProcess.ProcessResult runScript(
      Path program, String script, PythonLdLibraryPath libraryPath) {
    // -S keeps the .pth files of installed packages from running.
    String flags = script.equals("describe.py") ? "-IS" : "-I";
    // Pass the script on stdin. On Windows, `program` may be a batch file, which cannot take a
    // multi-line argument.
    List<String> command = List.of(program.toString(), flags, "-");
    try {
      return programRunner.run(
          new ChildProcess(
              command,
              libraryPath.addTo(minimalEnvironment()),
              Path.of(""),
              ClasspathResources.text("engine/python/" + script),
              TIMEOUT),
          List.of());
    } catch (IOException e) {
      throw interpreterError(
          "failed to start the Python interpreter", ProblemFormatter.describe(e));
    } catch (TimeoutException e) {
      throw interpreterError(
          "the Python interpreter did not respond", String.valueOf(e.getMessage()));
    }
  }

  /// Returns the environment variables for running Python. Of the user's variables, keeps only
  /// those that pyenv, asdf and mise need to find an interpreter.
  private Map<String, String> minimalEnvironment() {
    Map<String, String> variables =
        TrackedEnvironmentVariables.of(environment)
            .matching(
                "PATH|HOME|USERPROFILE|(LOCAL)?APPDATA|XDG_(CONFIG|DATA)_HOME|(PYENV|ASDF|MISE)_.*");
    variables.put("LC_ALL", "C.UTF-8");
    return variables;
  }

  /// Parses the last line of stdout as JSON. A wrapper such as a pyenv shim may print other lines
  /// first.
  private JsonNode parseOutput(ChildProcess.ProcessResult result) {
    String line = lastLine(result.stdout());
    if (result.exitCode() == 0) {
      try {
        JsonNode info = JSON.readTree(line);
        if (info.path("version").isArray()) {
          return info;
        }
      } catch (JacksonException _) {
        // Invalid JSON is reported below, with the program's own error message.
      }
    }
    String errorLine = extractErrorLine(result);
    String details = result.exitCode() + (errorLine.isEmpty() ? "" : ": " + errorLine);
    throw interpreterError(
        "the program is not a working Python 3 interpreter", "exit code " + details);
  }

  /// Picks the line of a failed program's output to show to the user. This is normally the last
  /// line, as in a traceback. For "command not found", it is the first.
  ///
  /// The line is truncated, because some programs echo their whole input.
  private static String extractErrorLine(ChildProcess.ProcessResult result) {
    String text = (result.stderr().isBlank() ? result.stdout() : result.stderr()).strip();
    String line =
        result.exitCode() == EXIT_COMMAND_NOT_FOUND
            ? text.lines().findFirst().orElse("")
            : lastLine(text);
    return DisplayTextSanitizer.truncate(line, MAX_MESSAGE_LENGTH);
  }

  private static String lastLine(String text) {
    String[] lines = text.strip().split("\n", -1);
    String last = lines[lines.length - 1].strip();
    return last.length() > 65_536 ? "" : last;
  }

  private AsamanException interpreterError(String message) {
    return interpreterError(message, "");
  }

  private AsamanException interpreterError(String summary, String cause) {
    Message message = Message.of(summary, HINT);
    if (!programRunner.isHost()) {
      message = message.withDetail("asaman looks for it inside the build's root file system");
    }
    return new AsamanException(
        new Problem.BadInterpreter(
            pathOrName, cause.isEmpty() ? message : message.withCause(cause)));
  }
}
