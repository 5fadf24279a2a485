package org.asaman.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// What Python makes of the same bytes: one process answers all questions.
public final class PythonReferenceParserClient {
  private static final Path LIBRARIES = Path.of("target/oracle/fuzz").toAbsolutePath();
  private static final Process PYTHON = start();
  private static final BufferedReader ANSWERS = PYTHON.inputReader(UTF_8);

  private PythonReferenceParserClient() {}

  private static Process start() {
    try {
      if (!Files.isDirectory(LIBRARIES.resolve("tomli"))) {
        run(
                "-m",
                "pip",
                "install",
                "-q",
                "--target",
                LIBRARIES.toString(),
                "packaging==26.3",
                "pip==26.3",
                "tomli==2.4.1")
            .waitFor();
      }
      return run("src/test/python/fuzz_oracle.py");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Process run(String... arguments) throws IOException {
    ProcessBuilder python = new ProcessBuilder("python3", "-X", "utf8");
    python.command().addAll(List.of(arguments));
    python.environment().put("PYTHONPATH", LIBRARIES.toString());
    python.environment().put("PYTHONDONTWRITEBYTECODE", "1");
    return python.redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  /// The answer to a question of one kind.
  public static synchronized JsonNode ask(String kind, Object question) throws IOException {
    JsonMapper json = JsonMapper.shared();
    PYTHON
        .outputWriter(UTF_8)
        .append(json.writeValueAsString(List.of(kind, question)))
        .append('\n')
        .flush();
    return json.readTree(ANSWERS.readLine());
  }
}
