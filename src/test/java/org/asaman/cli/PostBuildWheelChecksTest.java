package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.testing.CExtensionSdist;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/// Tests the checks that asaman runs on a newly built wheel, such as importing its modules.
final class PostBuildWheelChecksTest {
  @TempDir Path tempDir;

  private Path writeExtensionSdist(
      String name, String cSource, String pythonSource, String dependency) {
    String backendSetupCode =
        "more[name + '_py.py'] = b'%s'\nmore[info + '/METADATA'] = ('Metadata-Version: 2.1\\nName: %%s\\nVersion: 1.0\\n%s' %% name).encode()"
            .formatted(pythonSource, dependency.isEmpty() ? "" : "Requires-Dist: " + dependency);
    return new CExtensionSdist(name, cSource, "1", backendSetupCode, "").write(tempDir);
  }

  @Test
  void reportsWhetherEachBuiltWheelCanBeImported() throws IOException {
    String crashingCode = "__attribute__((constructor)) static void start(void) { abort(); }";
    String undefinedSymbolCode = "int nowhere(void); int use(void) { return nowhere(); }";
    Map<Path, String> expectedStatusBySdist = new LinkedHashMap<>();
    expectedStatusBySdist.put(writeExtensionSdist("user", "", "import good", "good"), "loads ");
    // These three import packages that are built later, and that nobody declares.
    expectedStatusBySdist.put(writeExtensionSdist("silent", "", "import quiet_py", ""), "loads ");
    expectedStatusBySdist.put(
        writeExtensionSdist(
            "curious", "", "import importlib.metadata as m; m.version(\"good\")", ""),
        "loads ");
    expectedStatusBySdist.put(writeExtensionSdist("quiet", "", "import good", ""), "loads ");
    expectedStatusBySdist.put(
        writeExtensionSdist("lonely", "", "import nobody", ""), "not-tried .*the module nobody");
    expectedStatusBySdist.put(writeExtensionSdist("good", "", "", ""), "loads ");
    expectedStatusBySdist.put(
        writeExtensionSdist("crash", crashingCode, "", ""),
        "fails import crash crashes with SIGABRT");
    expectedStatusBySdist.put(
        writeExtensionSdist("victim", "", "import crash", "crash"),
        "not-tried .*its dependencies crash without it: crash");
    expectedStatusBySdist.put(
        writeExtensionSdist("unlinked", undefinedSymbolCode, "", ""),
        "fails unlinked.*so has the undefined symbol nowhere");
    expectedStatusBySdist.put(
        writeExtensionSdist("plugin", undefinedSymbolCode, "", "host"),
        "not-tried .*tested without host.");
    expectedStatusBySdist.put(
        writeExtensionSdist("alone", "", "import absent", "absent"),
        "not-tried .*the module absent.*");
    expectedStatusBySdist.put(
        writeExtensionSdist(
            "driver", "", "import ctypes; ctypes.CDLL(\"libnvidia-none.so.1\")", ""),
        "not-tried .*libnvidia-none.so.1 from your system");
    expectedStatusBySdist.put(
        writeExtensionSdist("unset", "", "raise ValueError(chr(27))", ""),
        "not-tried .*ValueError: .u001b");
    expectedStatusBySdist.put(
        writeExtensionSdist("late", crashingCode.replace("constructor", "destructor"), "", ""),
        "fails .*SIGABRT");
    expectedStatusBySdist.put(
        writeExtensionSdist(
            "probes",
            "",
            "import ctypes.util; ctypes.util.find_library(\"gone\"); raise OSError(1)",
            ""),
        "not-tried .*OSError: 1");
    expectedStatusBySdist.put(
        writeExtensionSdist("psycopg_c", "", "import sys; sys.modules[\"psycopg\"]", ""), "loads ");
    expectedStatusBySdist.put(writeExtensionSdist("psycopg", "", "", ""), "loads ");
    expectedStatusBySdist.put(writeExtensionSdist("chosen", crashingCode, "", ""), "loads ");
    expectedStatusBySdist.put(
        writeExtensionSdist("skipped", crashingCode, "", ""),
        "not-tried .*turns the import test off");
    expectedStatusBySdist.put(
        new CExtensionSdist(
                "linked",
                "",
                "1",
                "os.system('cc -shared -o libgone.so -xc /dev/null')",
                "-Wl,--no-as-needed -L. -lgone")
            .write(tempDir),
        "fails .*missing library libgone.so");
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      fixture.writeFile(
          "requirements.txt",
          expectedStatusBySdist.keySet().stream()
              .map(Path::toString)
              .collect(Collectors.joining("\n")));
      fixture.writeFile(
          "asaman.toml",
          Stream.of("chosen", "silent", "curious", "quiet", "lonely")
              .map(name -> "packages.%1$s.imports = ['%1$s_py']\n".formatted(name))
              .collect(Collectors.joining("", "", "packages.skipped.imports = []")));
      for (String buildStatus : List.of("built", "cached")) {
        // These wheels are built with the host's compilers, for which asaman reports a failed
        // import only as a warning.
        CliTestRunner.Result result =
            fixture.build("--no-hash", "--json", tempDir.resolve("out.json").toString());
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).contains("warning: crash 1.0: the built wheel does not load");
        assertThat(result.out())
            .contains(buildStatus + ", does not load", buildStatus + ", not tried");
        assertThat(
                JsonMapper.shared()
                    .readTree(tempDir.resolve("out.json"))
                    .path("wheels")
                    .valueStream()
                    .map(wheel ->
                        wheel.at("/load/status").asString()
                            + " "
                            + wheel.at("/load/reason").asString()))
            .zipSatisfy(
                expectedStatusBySdist.values(),
                (actualStatus, pattern) -> assertThat(actualStatus).matches(pattern));
      }
    }
  }

  @Test
  void warnsAboutPrecompiledLibraryInBuiltWheel() {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      SdistBuilder sdist = new SdistBuilder("demo", "1.0");
      sdist.file(
          "backend/own.py",
          sdist.files().get("backend/own.py").replace("NAME + \".py\"", "\"libcore.so\""));
      fixture.writeRequirements(fixture.publishSdist(sdist, "demo", "1.0"));
      fixture.writeFile("asaman.toml", "packages.demo.build-tag = '2_ssl'");
      assertThat(fixture.build().err()).contains("not compiled here\n  libcore.so");
      try (ValidatedWheel wheel =
          ValidatedWheel.open(
              tempDir.resolve("wheels/demo-1.0-2_ssl-py3-none-any.whl"), ArchiveLimits.DEFAULT)) {
        assertThat(wheel.readDistInfoFile("WHEEL")).asString(UTF_8).endsWith("any\nBuild: 2_ssl\n");
      }
    }
  }
}
