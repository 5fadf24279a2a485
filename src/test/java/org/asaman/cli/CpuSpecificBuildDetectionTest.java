package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.cli.terminal.Console;
import org.asaman.testing.PreparedCache;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the warning about wheels compiled with `-march=native`, using real GCC builds.
final class CpuSpecificBuildDetectionTest {
  /// Python code for a build backend that compiles a library with `-march=native`. Replace `%s`
  /// with `True` to reveal that flag in the build log, or with `False` to reveal it in the debug
  /// information.
  private static final String MARCH_NATIVE_BACKEND_TEMPLATE =
      """
      import subprocess
      LOUD = %s

      def build_wheel(folder, config_settings=None, metadata_directory=None):
          command = ["gcc", "-g", "-O2", "-march=native", "-shared", "-fPIC", "a.c", "-o", "demo.so"]
          if LOUD:
              print(" ".join(command), flush=True)
              command.remove("-g")
          subprocess.run(command, check=True)
          info = "demo-1.0.dist-info"
          tag = "cp39-abi3-linux_x86_64"
          files = {
              "demo.so": open("demo.so", "rb").read(),
              info + "/METADATA": b"Metadata-Version: 2.1\\nName: demo\\nVersion: 1.0\\n",
              info + "/WHEEL": b"Wheel-Version: 1.0\\nGenerator: own\\nRoot-Is-Purelib: false\\nTag: %%s\\n" %% tag.encode(),
          }
          record = ""
          for path, data in files.items():
              digest = base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()
              record += "%%s,sha256=%%s,%%d\\n" %% (path, digest, len(data))
          files[info + "/RECORD"] = (record + info + "/RECORD,,\\n").encode()
          wheel = "demo-1.0-%%s.whl" %% tag
          with zipfile.ZipFile(os.path.join(folder, wheel), "w") as archive:
              for path, data in files.items():
                  archive.writestr(path, data)
          return wheel
      """;

  @TempDir Path tempDir;

  @BeforeAll
  static void requireGcc() {
    TestPrerequisites.require(Files.isExecutable(Path.of("/usr/bin/gcc")), "gcc");
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
  }

  private String build(boolean logsCompilerCommand, String... subcommand) throws IOException {
    Path sdist =
        new SdistBuilder("demo", "1.0")
            .file("a.c", "int f(int x) { return x + 1; }\n")
            .appendToBackend(
                MARCH_NATIVE_BACKEND_TEMPLATE.formatted(logsCompilerCommand ? "True" : "False"))
            .write(tempDir);
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(output, true, UTF_8);
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.put("TERM", "dumb");
    PreparedCache.populateNewCache(tempDir.resolve("store"), environment);
    List<String> arguments = new ArrayList<>(List.of(subcommand));
    arguments.addAll(
        List.of("-s", sdist.toString(), "--cache-dir", tempDir.resolve("store").toString()));
    if (subcommand.length == 0) {
      arguments.addAll(List.of("-o", tempDir.resolve("wheels").toString()));
    }
    int exitCode =
        new CommandLineRunner("asaman", new Console(environment, out, out))
            .run(arguments.toArray(String[]::new));
    assertThat(exitCode).as(output.toString(UTF_8)).isZero();
    return output.toString(UTF_8);
  }

  @Test
  void detectsCpuSpecificBuildFromDebugInfo() throws IOException {
    assertThat(build(false))
        .contains(
            "warning: demo 1.0: the built wheel may not work everywhere",
            "demo.so was compiled for the processor of this machine")
        .doesNotContain("-march=native");
    assertThat(
            Files.readString(
                tempDir.resolve("wheels/demo-1.0-cp39-abi3-linux_x86_64.whl.build.json")))
        .contains("demo.so was compiled for the processor");
  }

  @Test
  void detectsCpuSpecificBuildFromBuildLog() throws IOException {
    assertThat(build(true))
        .contains("the wheel is compiled for this machine's CPU")
        .contains("-march=native")
        .doesNotContain("demo.so was compiled");
  }

  @Test
  void mentionsCpuSpecificBuildInReproducibilityReport() throws IOException {
    assertThat(build(false, "stress"))
        .contains("reproducible", "note: demo.so was compiled for the processor");
  }
}
