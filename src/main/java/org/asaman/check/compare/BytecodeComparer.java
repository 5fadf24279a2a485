package org.asaman.check.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.python.PythonInterpreter;

/// Compares `.pyc` files with what their sources compile to, without running any of the modules.
public final class BytecodeComparer {
  private static final Duration COMPILE_TIMEOUT = Duration.ofMinutes(5);

  private BytecodeComparer() {}

  /// Returns the `.pyc` files that do not match.
  ///
  /// @param sources the source of each `.pyc` file. All paths are relative to `folder`
  public static List<String> findMismatches(
      Path folder, Map<String, String> sources, PythonInterpreter python) {
    if (sources.isEmpty()) {
      return List.of();
    }
    String pycAndSourcePaths =
        sources.entrySet().stream()
            .map(pair -> pair.getKey() + "\0" + pair.getValue() + "\0")
            .collect(Collectors.joining());
    String script = ClasspathResources.text("proof/check/installed/other_bytecode.py");
    List<String> command =
        List.of(python.binary().toString(), "-I", "-S", "-Wignore", "-c", script);
    try {
      ChildProcess.ProcessResult processResult =
          new ChildProcess(
                  command,
                  python.hostLibraryPath().addTo(Map.of("LC_ALL", "C.UTF-8")),
                  folder,
                  pycAndSourcePaths,
                  COMPILE_TIMEOUT)
              .withResourceLimits()
              .run();
      // Valid bytecode would not crash the script, so a crash confirms no file.
      return processResult.exitCode() != 0
          ? List.copyOf(sources.keySet())
          : Stream.of(processResult.stdout().split("\0")).filter(path -> !path.isEmpty()).toList();
    } catch (TimeoutException _) {
      return List.copyOf(sources.keySet());
    } catch (IOException e) {
      throw AsamanException.unreadable(folder, e);
    }
  }
}
