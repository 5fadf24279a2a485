package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.testing.Commands;
import org.asaman.testing.NativeSdist;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/// Real wheels that load, fail or cannot be tried. They are built on this machine, so a failure
/// only warns.
final class BuiltWheelImportTest {
  @TempDir Path folder;

  private Path module(String name, String code, String python, String requires) {
    String before =
        "more[name + '_py.py'] = b'%s'\nmore[info + '/METADATA'] = ('Metadata-Version: 2.1\\nName: %%s\\nVersion: 1.0\\n%s' %% name).encode()"
            .formatted(python, requires.isEmpty() ? "" : "Requires-Dist: " + requires);
    return new NativeSdist(name, code, "1", before, "").write(folder);
  }

  @Test
  void aWheelFailsOnlyForItsOwnFaults() throws IOException {
    String crash = "__attribute__((constructor)) static void start(void) { abort(); }";
    String symbol = "int nowhere(void); int use(void) { return nowhere(); }";
    Map<Path, String> expected = new LinkedHashMap<>();
    expected.put(module("user", "", "import good", "good"), "loads ");
    expected.put(module("good", "", "", ""), "loads ");
    expected.put(module("crash", crash, "", ""), "fails import crash crashes with SIGABRT");
    expected.put(
        module("victim", "", "import crash", "crash"),
        "not-tried .*its dependencies crash without it: crash");
    expected.put(
        module("unlinked", symbol, "", ""), "fails unlinked.*so has the undefined symbol nowhere");
    expected.put(module("plugin", symbol, "", "host"), "not-tried .*this run has no host.");
    expected.put(module("alone", "", "import absent", "absent"), "not-tried .*the module absent.*");
    expected.put(
        module("driver", "", "import ctypes; ctypes.CDLL(\"libnvidia-none.so.1\")", ""),
        "not-tried .*libnvidia-none.so.1 from your system");
    expected.put(
        module("unset", "", "raise ValueError(chr(27))", ""), "not-tried .*ValueError: .u001b");
    expected.put(
        module("late", crash.replace("constructor", "destructor"), "", ""), "fails .*SIGABRT");
    expected.put(
        module(
            "probes",
            "",
            "import ctypes.util; ctypes.util.find_library(\"gone\"); raise OSError(1)",
            ""),
        "not-tried .*OSError: 1");
    expected.put(module("psycopg_c", "", "import sys; sys.modules[\"psycopg\"]", ""), "loads ");
    expected.put(module("psycopg", "", "", ""), "loads ");
    expected.put(module("chosen", crash, "", ""), "loads ");
    expected.put(module("skipped", crash, "", ""), "not-tried .*names no module");
    expected.put(
        new NativeSdist(
                "linked",
                "",
                "1",
                "os.system('cc -shared -o libgone.so -xc /dev/null')",
                "-Wl,--no-as-needed -L. -lgone")
            .write(folder),
        "fails .*missing library libgone.so");
    try (BuildLockFixture world = new BuildLockFixture(folder)) {
      world.file(
          "requirements.txt",
          expected.keySet().stream().map(Path::toString).collect(Collectors.joining("\n")));
      world.file(
          "asaman.toml", "packages.chosen.imports = ['chosen_py']\npackages.skipped.imports = []");
      for (String how : List.of("built", "cached")) {
        Commands.Result run =
            world.build("--no-hash", "--json", folder.resolve("out.json").toString());
        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.err()).contains("warning: crash 1.0: does not load");
        assertThat(run.out()).contains(how + ", does not load", how + ", not tried");
        assertThat(
                JsonMapper.shared()
                    .readTree(folder.resolve("out.json"))
                    .path("wheels")
                    .valueStream()
                    .map(wheel ->
                        wheel.at("/load/status").asString()
                            + " "
                            + wheel.at("/load/reason").asString()))
            .zipSatisfy(expected.values(), (found, pattern) -> assertThat(found).matches(pattern));
      }
    }
  }

  @Test
  void aBuildTagNamesAnotherWheelAndCopiedMachineCodeIsNamed() {
    try (BuildLockFixture world = new BuildLockFixture(folder)) {
      SdistBuilder sdist = new SdistBuilder("demo", "1.0");
      sdist.file(
          "backend/own.py",
          sdist.files().get("backend/own.py").replace("NAME + \".py\"", "\"libcore.so\""));
      world.requirements(world.sdist(sdist, "demo", "1.0"));
      world.file("asaman.toml", "packages.demo.build-tag = '2_ssl'");
      assertThat(world.build().err()).contains("nobody here compiled it: libcore.so");
      try (ValidatedWheel wheel =
          ValidatedWheel.open(
              folder.resolve("wheels/demo-1.0-2_ssl-py3-none-any.whl"), ArchiveLimits.DEFAULT)) {
        assertThat(wheel.readDistInfoFile("WHEEL")).asString(UTF_8).endsWith("any\nBuild: 2_ssl\n");
      }
    }
  }
}
