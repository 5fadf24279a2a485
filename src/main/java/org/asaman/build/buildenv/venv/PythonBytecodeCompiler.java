package org.asaman.build.buildenv.venv;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.ProgramRunner;
import org.asaman.host.process.RequestResponseProcessPool;
import org.asaman.host.python.PythonInterpreter;

/// Compiles Python modules to bytecode in a subprocess, without executing them.
final class PythonBytecodeCompiler {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(3);

  /// The environment variables of the Python subprocess. `MALLOC_TOP_PAD_` makes glibc keep 64 MiB
  /// of spare heap, which avoids resizing the heap for every module.
  private static final Map<String, String> ENVIRONMENT =
      Map.of("LC_ALL", "C.UTF-8", "MALLOC_TOP_PAD_", "67108864");

  private final PythonInterpreter interpreter;
  private final RequestResponseProcessPool workers;

  PythonBytecodeCompiler(PythonInterpreter interpreter) {
    this.interpreter = interpreter;
    this.workers =
        new RequestResponseProcessPool(
            Integer.MAX_VALUE,
            IDLE_TIMEOUT,
            () -> new RequestResponseProcessPool.WorkerSpec(compilerProcess("")));
  }

  /// Compiles Python modules to bytecode. Each output file is named after its module's position in
  /// the list: `0`, `1`, and so on. An invalid module produces no file.
  ///
  /// @return false if the Python process failed, in which case output files may be incomplete
  boolean compile(Path folder, List<String> modules, Path outputFolder) throws IOException {
    ProgramRunner programRunner = interpreter.programRunner();
    String batch =
        programRunner.toGuestPath(folder)
            + "\0"
            + programRunner.toGuestPath(outputFolder)
            + "\0"
            + String.join("\0", modules)
            + "\0\0";
    try {
      if (programRunner.isHost()) {
        return workers.send(batch, () -> {}).isEmpty();
      }
      List<ProgramRunner.Mount> mounts =
          List.of(ProgramRunner.Mount.readOnly(folder), ProgramRunner.Mount.writable(outputFolder));
      return programRunner.run(compilerProcess(batch), mounts).exitCode() == 0;
    } catch (EOFException | TimeoutException _) {
      return false;
    } catch (InterruptedException _) {
      throw ParallelTasks.cancelled("interrupted while compiling Python modules");
    }
  }

  private ChildProcess compilerProcess(String input) {
    String script = ClasspathResources.text("engine/environment/compile.py");
    List<String> command = List.of(interpreter.binary().toString(), "-I", "-S", "-c", script);
    return new ChildProcess(
            command, interpreter.libraryPath().addTo(ENVIRONMENT), Path.of("/"), input, TIMEOUT)
        .withResourceLimits();
  }
}
