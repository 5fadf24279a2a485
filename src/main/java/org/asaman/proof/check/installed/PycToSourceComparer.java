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
  private static final Duration COMPILE_TIMEOUT = Duration.ofMinutes(5);

  private static final String PYCACHE_PREFIX_REGEX = "(.*/|)__pycache__/([^/]+)\\.cpython-3\\d+";
  private static final Pattern CPYTHON_PYC_PATTERN =
      Pattern.compile(PYCACHE_PREFIX_REGEX + "(?:\\.opt-\\d)?\\.pyc");
  private static final Pattern PYTEST_PYC_PATTERN =
      Pattern.compile(PYCACHE_PREFIX_REGEX + "-pytest-[0-9.]+\\.pyc");

  /// The module that Python would load a file for.
  Optional<String> findSourceFile(String path) {
    return findSourceFile(CPYTHON_PYC_PATTERN, path);
  }

  private Optional<String> findSourceFile(Pattern pycPattern, String path) {
    DiskFileTree files = environment.files();
    return Optional.of(path)
        .filter(_ -> path.endsWith(".pyc") && files.isRegularFile(path))
        .map(pycPattern::matcher)
        .filter(Matcher::matches)
        .map(match -> match.group(1) + match.group(2) + ".py")
        .filter(files::isRegularFile);
  }

  /// pytest rewrites the assertions of a module, so nobody else can make the same bytecode.
  boolean isPytestBytecode(String path) {
    return findSourceFile(PYTEST_PYC_PATTERN, path).isPresent();
  }

  /// Those of the files that are not what their source compiles to.
  List<String> findMismatches(List<String> pycPaths, PythonInterpreter python) {
    if (pycPaths.isEmpty()) {
      return List.of();
    }
    String pycAndSourcePaths =
        pycPaths.stream()
            .map(path -> path + "\0" + findSourceFile(path).orElseThrow() + "\0")
            .collect(Collectors.joining());
    String script = ClasspathResources.text("proof/check/installed/other_bytecode.py");
    List<String> command =
        List.of(python.binary().toString(), "-I", "-S", "-Wignore", "-c", script);
    try {
      ChildProcess.ProcessResult processResult =
          new ChildProcess(
                  command,
                  python.hostLibraryPath().addTo(Map.of("LC_ALL", "C.UTF-8")),
                  environment.realRoot(),
                  pycAndSourcePaths,
                  COMPILE_TIMEOUT)
              .withResourceLimits()
              .run();
      if (processResult.exitCode() != 0) {
        return pycPaths; // what breaks the reader is no honest bytecode
      }
      return Stream.of(processResult.stdout().split("\0")).filter(path -> !path.isEmpty()).toList();
    } catch (TimeoutException _) {
      return pycPaths;
    } catch (IOException e) {
      throw AsamanException.unreadable(environment.root(), e);
    }
  }
}
