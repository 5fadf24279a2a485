package org.asaman.proof.check.installed;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.proof.tree.DiskFileTree;

/// Compares the `.pyc` files of an environment with their sources. No module is run.
record PycToSourceComparer(VirtualEnvironment environment) {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private static final String CACHED = "(.*/|)__pycache__/([^/]+)\\.cpython-3\\d+";
  private static final Pattern OF_PYTHON = Pattern.compile(CACHED + "(?:\\.opt-\\d)?\\.pyc");
  private static final Pattern OF_PYTEST = Pattern.compile(CACHED + "-pytest-[0-9.]+\\.pyc");

  /// The module that Python would load a file for.
  Optional<String> source(String path) {
    return source(OF_PYTHON, path);
  }

  private Optional<String> source(Pattern form, String path) {
    DiskFileTree files = environment.files();
    return Optional.of(path)
        .filter(_ -> path.endsWith(".pyc") && files.isRegular(path))
        .map(form::matcher)
        .filter(Matcher::matches)
        .map(name -> name.group(1) + name.group(2) + ".py")
        .filter(files::isRegular);
  }

  /// pytest rewrites the assertions of a module, so nobody else can make the same bytecode.
  boolean isOfPytest(String path) {
    return source(OF_PYTEST, path).isPresent();
  }

  /// Those of the files that are not what their source compiles to.
  List<String> differing(List<String> compiled, PythonInterpreter python) {
    if (compiled.isEmpty()) {
      return List.of();
    }
    String pairs =
        compiled.stream()
            .map(path -> path + "\0" + source(path).orElseThrow() + "\0")
            .collect(Collectors.joining());
    String script = ClasspathResources.text("proof/check/installed/other_bytecode.py");
    List<String> command =
        List.of(python.binary().toString(), "-I", "-S", "-Wignore", "-c", script);
    try {
      ChildProcess.ProcessResult ended =
          new ChildProcess(
                  command,
                  python.hostLibraryPath().addTo(Map.of("LC_ALL", "C.UTF-8")),
                  environment.realRoot(),
                  pairs,
                  LIMIT)
              .withResourceLimits()
              .run();
      if (ended.exitCode() != 0) {
        return compiled; // what breaks the reader is no honest bytecode
      }
      return Stream.of(ended.stdout().split("\0")).filter(path -> !path.isEmpty()).toList();
    } catch (TimeoutException _) {
      return compiled;
    } catch (IOException e) {
      throw AsamanException.unreadable(environment.root(), e);
    }
  }
}
