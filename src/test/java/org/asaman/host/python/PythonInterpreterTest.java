package org.asaman.host.python;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.TreeMap;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PythonInterpreterTest {
  @TempDir Path folder;

  private static PythonInterpreter probeSystemPython() {
    return PythonInterpreter.probe("python3", System.getenv());
  }

  private Path writeScript(String name, String text) throws IOException {
    Path script = Files.writeString(folder.resolve(name), text);
    return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static void assertRejected(
      String name, Map<String, String> environment, String expectedMessage) {
    assertThatThrownBy(() -> PythonInterpreter.probe(name, environment))
        .isInstanceOfSatisfying(
            AsamanException.class,
            e ->
                assertThat(e.problem())
                    .isInstanceOfSatisfying(
                        Problem.BadInterpreter.class,
                        problem ->
                            assertThat(problem.message().oneLine()).contains(expectedMessage)));
  }

  @Test
  void resolvesPythonCommandToNativeExecutable() throws IOException {
    PythonInterpreter python = probeSystemPython();

    assertThat(python.binary()).isExecutable().isEqualTo(python.binary().toRealPath());
    assertThat(Files.newInputStream(python.binary()).readNBytes(4))
        .isEqualTo(new byte[] {0x7f, 'E', 'L', 'F'});
  }

  @Test
  void reportsAllEnvironmentMarkers() {
    PythonInterpreter python = probeSystemPython();

    assertThat(python.markers()).hasSize(11).doesNotContainValue("");
    assertThat(python.version()).startsWith(python.minorVersion() + ".");
    assertThat(python.sitePackages())
        .isEqualTo("lib/python" + python.minorVersion() + "/site-packages");
  }

  @Test
  void sameInterpreterAlwaysHasSameFingerprint() {
    String fingerprint = probeSystemPython().fingerprint();

    assertThat(fingerprint.lines()).isSorted().anyMatch(line -> line.startsWith("binary.sha256="));
    assertThat(fingerprint)
        .doesNotContain("platform_release")
        .isEqualTo(probeSystemPython().fingerprint());
  }

  @Test
  void findsInterpreterBehindWrapperScript() throws IOException {
    PythonInterpreter python = probeSystemPython();
    Path shim =
        writeScript(
            "python3", "#!/bin/sh\necho some notice\nexec '" + python.executable() + "' \"$@\"\n");

    assertThat(PythonInterpreter.probe(shim.toString(), System.getenv())).isEqualTo(python);
    assertThat(PythonInterpreter.probe("python3", Map.of("PATH", folder.toString())))
        .isEqualTo(python);
  }

  @Test
  void virtualEnvironmentHasSameFingerprintAsBasePython() throws IOException {
    PythonInterpreter python = probeSystemPython();
    Path venv = folder.resolve("env");
    Files.createDirectories(venv.resolve("bin"));
    Files.writeString(venv.resolve("pyvenv.cfg"), "home = " + python.binary().getParent() + "\n");
    Files.createSymbolicLink(venv.resolve("bin/python"), python.binary());

    PythonInterpreter venvPython =
        PythonInterpreter.probe(venv.resolve("bin/python").toString(), Map.of());

    assertThat(venvPython.prefix()).isEqualTo(venv);
    assertThat(venvPython.executable()).isEqualTo(venv.resolve("bin/python"));
    assertThat(venvPython.binary()).isEqualTo(python.binary());
    assertThat(venvPython.basePrefix()).isEqualTo(python.basePrefix().toRealPath());
    assertThat(venvPython.fingerprint()).isEqualTo(python.fingerprint());
    Files.delete(venv.resolve("bin/python"));
  }

  @Test
  void doesNotLeakEnvironmentVariablesToInterpreter() throws IOException {
    Path script = writeScript("python3", "#!/bin/sh\nenv >&2\nexit 1\n");
    Map<String, String> environment =
        new TreeMap<>(Map.of("PATH", "/usr/bin:/bin", "ZZ", "secret"));

    assertThatThrownBy(() -> PythonInterpreter.probe(script.toString(), environment))
        .hasMessageNotContaining("secret");
  }

  @Test
  void rejectsMissingOrUnusableInterpreters() throws IOException {
    Files.writeString(folder.resolve("plain"), "text");
    String python2 = writeScript("old", "#!/bin/sh\necho '{\"version\": [2, 7]}'\n").toString();
    String silentScript = writeScript("silent", "#!/bin/sh\n").toString();
    String failingScript =
        writeScript("failing", "#!/bin/sh\necho no way >&2; exit 7\n").toString();
    String echoScript =
        writeScript("wordy", "#!/bin/sh\necho \"no $*\" | tr '\\n' ' ' >&2; exit 2\n").toString();
    String shim =
        writeScript("shim", "#!/bin/sh\necho 'not here\nbut there' >&2; exit 127\n").toString();
    String badShebangScript = writeScript("broken", "#!/no/such/shell\n").toString();

    assertRejected("/no/such/python", Map.of(), "not found");
    assertRejected("python3", Map.of("PATH", folder.toString()), "not found on PATH");
    assertRejected("", Map.of(), "invalid name or path");
    assertRejected(folder.resolve("plain").toString(), Map.of(), "not an executable file");
    assertRejected(folder.toString(), Map.of(), "not an executable file");
    assertRejected(
        python2, Map.of(), "Python 2.7 is not supported; select a working Python 3.8 or newer");
    assertRejected(silentScript, Map.of(), "exit code 0");
    assertRejected(failingScript, Map.of("PATH", "/usr/bin:/bin"), "exit code 7: no way");
    assertRejected(shim, Map.of("PATH", "/usr/bin:/bin"), "exit code 127: not here;");
    assertThatThrownBy(() -> PythonInterpreter.probe(echoScript, Map.of("PATH", "/usr/bin:/bin")))
        .satisfies(e -> assertThat(e.getMessage()).contains("no -I").hasSizeLessThan(500));
    assertRejected(badShebangScript, Map.of(), "failed to start");
  }
}
