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

/// Sends fuzzer inputs to Python's reference parsers, such as `packaging`, pip and `tomli`, for
/// comparison with asaman's parsers. One long-running Python process handles all requests.
public final class PythonReferenceParserClient {
  private static final Path PYTHON_LIBRARIES_DIR = Path.of("target/oracle/fuzz").toAbsolutePath();
  private static final Process PYTHON_PROCESS = startReferenceParser();
  private static final BufferedReader RESPONSE_READER = PYTHON_PROCESS.inputReader(UTF_8);

  private PythonReferenceParserClient() {}

  private static Process startReferenceParser() {
    try {
      if (!Files.isDirectory(PYTHON_LIBRARIES_DIR.resolve("tomli"))) {
        startPython(
                "-m",
                "pip",
                "install",
                "-q",
                "--target",
                PYTHON_LIBRARIES_DIR.toString(),
                "packaging==26.3",
                "pip==26.3.1",
                "tomli==2.5.0")
            .waitFor();
      }
      return startPython("src/test/python/fuzz_oracle.py");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Process startPython(String... arguments) throws IOException {
    ProcessBuilder processBuilder = new ProcessBuilder("python3", "-X", "utf8");
    processBuilder.command().addAll(List.of(arguments));
    processBuilder.environment().put("PYTHONPATH", PYTHON_LIBRARIES_DIR.toString());
    processBuilder.environment().put("PYTHONDONTWRITEBYTECODE", "1");
    return processBuilder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  /// Sends the input to the named Python parser, such as `toml`, and returns the JSON response.
  public static synchronized JsonNode parse(String parserName, Object input) throws IOException {
    JsonMapper json = JsonMapper.shared();
    PYTHON_PROCESS
        .outputWriter(UTF_8)
        .append(json.writeValueAsString(List.of(parserName, input)))
        .append('\n')
        .flush();
    return json.readTree(RESPONSE_READER.readLine());
  }
}
