package org.asaman.engine.buildenv.venv;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.ExecutionContext;
import org.asaman.engine.host.process.WorkerProcessPool;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.resource.Resource;

/// Lets an interpreter compile modules. It runs none of them.
final class BytecodeCompiler {
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /// The compiler would otherwise get and return its memory for each module.
  private static final Map<String, String> VARIABLES =
      Map.of("LC_ALL", "C.UTF-8", "MALLOC_TOP_PAD_", "67108864");

  private final Interpreter interpreter;
  private final Lazy<WorkerProcessPool> workers;

  BytecodeCompiler(Interpreter interpreter) {
    this.interpreter = interpreter;
    this.workers = new Lazy<>(() -> new WorkerProcessPool(program("")));
  }

  /// Writes the bytecode of the first module as the file `0` of `made`, and so on. An invalid
  /// module gets no file.
  ///
  /// @return false after a failure, when a file may be half written
  boolean compile(Path folder, List<String> modules, Path made) throws IOException {
    ExecutionContext site = interpreter.site();
    String batch =
        site.inside(folder) + "\0" + site.inside(made) + "\0" + String.join("\0", modules) + "\0\0";
    if (site.isHost()) {
      return workers.get().run(batch);
    }
    try {
      return site.run(
                  program(batch), List.of(ExecutionContext.Shown.readOnly(folder), ExecutionContext.Shown.writable(made)))
              .exitCode()
          == 0;
    } catch (TimeoutException _) {
      return false;
    }
  }

  private ChildProcess program(String input) {
    List<String> command =
        List.of(
            interpreter.binary().toString(),
            "-I",
            "-S",
            "-c",
            Resource.text("engine/environment/compile.py"));
    return new ChildProcess(
            command, interpreter.libraryPath().addTo(VARIABLES), Path.of("/"), input, LIMIT)
        .limited();
  }
}
