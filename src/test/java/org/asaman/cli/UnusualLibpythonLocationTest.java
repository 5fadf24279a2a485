package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests builds with a Python interpreter whose `libpython` is outside the system's library
/// directories.
final class UnusualLibpythonLocationTest {
  /// A shell script that installs a Python interpreter with its own copy of `libpython`.
  ///
  /// The first argument is the library's version suffix (the system's library uses `1.0`). The
  /// second is an optional rpath for the interpreter.
  private static final String INSTALL_PYTHON_SCRIPT =
      """
      v=$(python3 -c 'import sysconfig; print(sysconfig.get_python_version())')
      library=libpython$v.so.$1
      mkdir -p real/bin real/lib links
      ln -s "$PWD/real" links/absolute
      ln -s ../links/absolute links/python
      ln -s /usr/lib/python$v /usr/lib/python3 real/lib
      sed "s/libpython$v.so.1.0/$library/" "$(gcc -print-file-name=libpython$v.so)" > real/lib/$library
      echo 'int Py_BytesMain(int, char **); int main(int n, char **a) { return Py_BytesMain(n, a); }' |
        gcc -o real/bin/python$v -xc - -xnone real/lib/$library ${2:+-Wl,-rpath,$PWD/$2}
      ln -s python$v real/bin/python3
      export LD_LIBRARY_PATH=$PWD/real/lib
      links/python/bin/python3 -m venv --without-pip --system-site-packages venv
      printf '#!/bin/sh\\nexec %s "$@"\\n' "$PWD/real/bin/python3" > shim
      chmod +x shim
      """;

  @TempDir Path tempDir;

  private void installPython(String librarySuffix, String rpath) throws Exception {
    TestPrerequisites.require(Files.exists(Path.of("/usr/bin/python3-config")), "python3-dev");
    ChildProcess.ProcessResult result =
        new ChildProcess(
                List.of("sh", "-euc", INSTALL_PYTHON_SCRIPT, "sh", librarySuffix, rpath),
                Map.of("PATH", "/usr/bin:/bin"),
                tempDir,
                "",
                Duration.ofMinutes(2))
            .run();
    assertThat(result.exitCode()).as(result.stderr()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "9.9, links/python/lib, links/python/bin/python3, --sandbox=bwrap",
    "9.9, links/python/lib, venv/bin/python, --sandbox=unshare",
    "9.9, real/lib, venv/bin/python, --no-isolation",
    "9.9, '', venv/bin/python, --sandbox=auto",
    "9.9, '', links/python/bin/python3, --no-isolation",
    "1.0, '', real/bin/python3, --sandbox=auto"
  })
  void loadsLibpythonFromNonStandardDirectoryDuringBuild(
      String librarySuffix, String rpath, String python, String option) throws Exception {
    installPython(librarySuffix, rpath);
    String assertionScript =
        """
        import os
        assert '%s/real/lib/libpython' in open('/proc/self/maps').read()
        assert os.environ.get('LD_LIBRARY_PATH', '') == '%s'
        assert not os.path.exists('%1$s/shim')
        """
            .formatted(tempDir, rpath.isEmpty() ? tempDir.resolve("real/lib") : "");
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      fixture.publishWheel("tool", "1.0");
      fixture.writeRequirements(
          fixture.publishSdist(
              new SdistBuilder("demo", "1.0").appendToBackend(assertionScript),
              "demo",
              "1.0",
              "tool"));
      CliTestRunner.Result result =
          fixture.build("--python", tempDir.resolve(python).toString(), option);
      assertThat(result.exitCode()).as(result.err()).isZero();
      assertThat(fixture.readBuildRecord("demo-1.0-py3-none-any.whl"))
          .doesNotContain("LD_LIBRARY_PATH");
    }
  }

  @Test
  void dropsUnrelatedDirectoriesFromLdLibraryPath() throws Exception {
    installPython("9.9", "");
    Path libpythonDir = tempDir.resolve("real/lib");
    PythonInterpreter python =
        PythonInterpreter.probe(
            tempDir.resolve("shim").toString(),
            Map.of("LD_LIBRARY_PATH", ".:/other:" + libpythonDir));
    assertThat(python.libraryPath().folders()).containsExactly(libpythonDir);
  }
}
