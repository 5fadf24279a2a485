package org.asaman.build.steps.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.asaman.build.steps.frontend.BuildFixAdvisor.BuildToolSource;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.host.platform.DistroPackageLookup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BuildFailureExplanationTest {

  private static final DistroPackageLookup DEBIAN =
      DistroPackageLookup.fromOsRelease("PRETTY_NAME=\"x\"\nID=debian\nVERSION_ID=\"12\"\n");

  private static String diagnose(String log) {
    return diagnosisOf(explain(log, DEBIAN, BuildToolSource.PACKAGE));
  }

  /// Returns the cause and its hints as one line, or an empty string if the cause is unknown.
  private static String diagnosisOf(BuildFailureExplanation explanation) {
    return explanation.hint().diagnosis().map(Message::oneLine).orElse("");
  }

  private static BuildFailureExplanation explain(
      String log, DistroPackageLookup distro, BuildToolSource toolSource) {
    return BuildFailureExplanation.fromLog(
        log,
        new BuildFixAdvisor(
            Release.parse("demo==1.0"),
            PackageBuildConfig.NONE,
            Map.of(),
            List.of(),
            toolSource,
            distro,
            Map.of(),
            PythonVersionName.of("3.15"),
            List.of(),
            InstalledCondaPackages.NONE,
            () -> new CythonSources(Set.of("speedups"), Set.of())));
  }

  @Test
  void blamesOutdatedCargoLockInsteadOfTheNetwork() {
    for (String log :
        List.of(
            "error: no matching package named `cfg-if` found\nlocation searched: directory source `/x`",
            "error: failed to select a version for the requirement `cfg-if = \"^2\"`")) {
      assertThat(diagnosisOf(explain(log, DEBIAN, BuildToolSource.PACKAGE)))
          .contains("its Cargo.lock is out of date", "cfg-if", "--fix")
          .doesNotContain("allow-network");
    }
  }

  @Test
  void reportsLogLineAndHintForMissingHeader() {
    BuildFailureExplanation explanation =
        explain(
            "gcc -c x.c\nx.c:1:10: fatal error: zlib.h: No such file or directory\n",
            DEBIAN,
            BuildToolSource.PACKAGE);
    assertThat(explanation.lines()).last().asString().contains("zlib.h");
    assertThat(diagnosisOf(explanation))
        .isEqualTo(
            "it needs the header zlib.h; to install it, run as root `apt install zlib1g-dev`;"
                + " to use compilers and libraries from conda-forge in the next build,"
                + " run `asaman lock --hermetic`");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ID=debian | apt install libffi-dev
          ID="ubuntu" | apt install libffi-dev
          ID=fedora | dnf install libffi-devel
          ID="almalinux"\\nID_LIKE="rhel centos fedora" | dnf install libffi-devel
          ID=alpine | apk add libffi-dev
          """)
  void suggestsInstallCommandForEachDistro(String osRelease, String installCommand) {
    DistroPackageLookup distro = DistroPackageLookup.fromOsRelease(osRelease.replace("\\n", "\n"));
    assertThat(
            diagnosisOf(
                explain(
                    "fatal error: ffi.h: No such file or directory",
                    distro,
                    BuildToolSource.PACKAGE)))
        .startsWith("it needs the header ffi.h;")
        .contains("`" + installCommand + "`", "`asaman lock --hermetic`");
  }

  @Test
  void givesGenericHintForUnknownDistroOrHeader() {
    assertThat(
            diagnosisOf(
                explain(
                    "fatal error: ffi.h: No such file or directory",
                    DistroPackageLookup.fromOsRelease("ID=nixos"),
                    BuildToolSource.PACKAGE)))
        .startsWith("it needs the header ffi.h; install the system package");
    assertThat(diagnose("fatal error: nobody/has/this.h: No such file or directory"))
        .startsWith("it needs the header nobody/has/this.h; install the system package");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          fatal error: openssl/opensslv.h: No such file or directory | libssl-dev
          fatal error: libavcodec/avcodec.h: No such file or directory | libavcodec-dev
          fatal error: mysql/mysql.h: No such file or directory | default-libmysqlclient-dev
          x.c:1:10: fatal error: 'lber.h' file not found | libldap-dev
          /usr/bin/ld: cannot find -lsnappy: No such file or directory | libsnappy-dev
          ../meson.build:40:12: ERROR: Dependency "cairo" not found, tried pkgconfig and cmake | libcairo2-dev
          ../meson.build:2:4: ERROR: Dependency "OpenBLAS" not found (tried pkg-config and cmake) | libopenblas-dev
          ../meson.build:2:0: ERROR: Program 'swig' not found or not executable | swig
          ../meson.build:1:0: ERROR: Unknown compiler(s): [['gfortran'], ['flang-new']] | gfortran
          Package dbus-1 was not found in the pkg-config search path. | libdbus-1-dev
          No package 'xmlsec1' found | libxmlsec1-dev
          --   Package 'snappy', required by 'virtual:world', not found | libsnappy-dev
          `  Could NOT find GDAL (missing: GDAL_LIBRARY GDAL_INCLUDE_DIR)` | libgdal-dev
            Could not find a package configuration file provided by "fmt" (requested | libfmt-dev
          Error: Please make sure the libxml2 and libxslt development packages are installed. | libxslt1-dev
          Error: pg_config executable not found. | libpq-dev
          The headers or library files could not be found for jpeg, | libjpeg-dev
          Exception: Can not find valid pkg-config name. | default-libmysqlclient-dev
          Could not find directory of OpenSSL installation, and this `-sys` crate cannot | libssl-dev
          FileNotFoundError: [Errno 2] No such file or directory: 'cmake' | cmake
          FileNotFoundError: [Errno 2] No such file or directory: 'krb5-config' | libkrb5-dev
          /bin/sh: 1: protoc: not found | protobuf-compiler
          error: command 'x86_64-linux-gnu-gcc' failed: No such file or directory | build-essential
          error: command 'swig' failed: No such file or directory | swig
          """)
  void mapsMissingDependencyToDebianPackage(String logLine, String debianPackage) {
    assertThat(diagnose("before\n" + logLine + "\nafter\n"))
        .contains("`apt install " + debianPackage + "`");
  }

  @Test
  void matchesErrorWrappedAcrossTwoLines() {
    assertThat(
            diagnose(
                "CMake Error at CMakeLists.txt:3 (find_package):\n"
                    + "  Could not find a package configuration file provided by\n  \"Eigen3\" with"
                    + " any of the following names:\n"))
        .contains("`apt install libeigen3-dev`");
  }

  @Test
  void ignoresCmakeStatusLines() {
    assertThat(diagnose("-- Could NOT find GDAL (missing: GDAL_LIBRARY)\n")).isEmpty();
  }

  @Test
  void suggestsBuildRequirementForMissingNumpyHeader() {
    assertThat(diagnose("fatal error: numpy/arrayobject.h: No such file or directory"))
        .contains("extra-build-requires")
        .doesNotContain("apt");
  }

  @Test
  void suggestsApacheDevPackageIfApxsCommandIsMissing() {
    assertThat(
            diagnosisOf(
                explain(
                    "RuntimeError: The 'apxs' command appears not to be installed or is not executable.",
                    DistroPackageLookup.fromOsRelease("ID=debian"),
                    BuildFixAdvisor.BuildToolSource.PACKAGE)))
        .contains("`apt install apache2-dev`");
  }

  @Test
  void reportsRequiredVersionWhenRustIsTooOld() {
    String log =
        """
        error: rustc 1.63.0 is not supported by the following packages:
          pyo3@0.26.0 requires rustc 1.74
          indexmap@2.12.0 requires rustc 1.82
        """;
    assertThat(diagnose(log))
        .startsWith("it needs Rust 1.82 or newer, but 1.63.0 is installed; ")
        .contains("apt install rustc-web cargo-web");
    assertThat(
            diagnosisOf(
                explain(
                    log, DistroPackageLookup.fromOsRelease("ID=fedora"), BuildToolSource.PACKAGE)))
        .doesNotContain("apt");
    assertThat(
            diagnose(
                "error: package `x v1.0` cannot be built because it requires rustc 1.83 or newer,"
                    + " while the currently active rustc version is 1.63.0"))
        .startsWith("it needs Rust 1.83 or newer, but 1.63.0 is installed");
    assertThat(diagnose("error: lock file version 4 requires `-Znext-lockfile-bump`"))
        .startsWith("it needs Rust 1.85 or newer; ")
        .contains("`--toolchain rust=1.85`");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          error: downloading 'https://example.org/a-1.tar.gz' failed | https://example.org/a-1.tar.gz
          x/meson.build:2:4: ERROR: could not get https://example.org/z.tar.gz; is the internet available? | https://example.org/z.tar.gz
          ERROR: Git command failed: ['/usr/bin/git', 'clone', 'https://example.org/zs.git', 'zs'] | https://example.org/zs.git
          fatal: unable to access 'https://example.org/x.git/': Could not resolve host: example.org | https://example.org/x.git/
          ERROR: Subproject zs is buildable: NO\\nERROR: Automatic wrap-based subproject downloading is disabled | the subproject zs
          status: [6;"Couldn't resolve host name"]\\nfor file: [/tmp/b/a.tar.gz] | the file a.tar.gz
          curl: (6) Could not resolve host: example.org | something from example.org
          urlretrieve("https://example.org/x.tgz", "x")\\nurlopen error [Errno -3] Temporary failure in name resolution | https://example.org/x.tgz
          """)
  void reportsWhatBuildTriedToDownloadWithoutNetwork(String log, String expectedDownload) {
    assertThat(diagnose(log.replace("\\n", "\n")))
        .startsWith("builds have no network access, but it downloads " + expectedDownload + ";")
        .contains("[tool.asaman.packages.demo");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          main.go:3:8: example.org/w@v1.0.0: Get "https://example.org/w.zip": dial tcp: lookup example.org | Go modules
          npm error code EAI_AGAIN | npm packages
          [ERROR] Could not transfer artifact a:b:pom:1 from/to central | Maven or Gradle packages
          ERROR: An error occurred during the fetch of repository 'zlib': | Bazel repositories
          fatal: clone of 'https://example.org/a' into submodule path '/tmp/a' failed | a git submodule
          """)
  void namesBothSettingsForToolThatDownloadsModules(String log, String download) {
    assertThat(diagnose(log))
        .contains("it downloads " + download + ";", "sources = ", "allow-network = true");
  }

  @Test
  void doesNotBlameGitForAnErrorInTheCode() {
    BuildFailureExplanation explanation =
        explain(
            "fatal: not a git repository\na.c:1:16: error: 'x' undeclared\n",
            DEBIAN,
            BuildToolSource.PACKAGE);

    assertThat(diagnosisOf(explanation)).isEmpty();
    assertThat(diagnose("fatal: not a git repository")).contains("asks git for its version");
  }

  @Test
  void leavesOutTracebackFramesOfAsamansScripts() {
    String log =
        """
        Traceback (most recent call last):
          File "/tmp/pip-wheel-build/demo-1.0/hooks.py", line 57, in build_wheel
            return hook(directory, settings)
                   ^^^^^^^^^^^^^^^^^^^^^^^^^
          File "/tmp/pip-wheel-build/demo-1.0/src/hooks.py", line 1, in <module>
        RuntimeError: no
        """;

    assertThat(explain(log, DEBIAN, BuildToolSource.PACKAGE).lines())
        .hasSize(3)
        .anyMatch(line -> line.contains("src/hooks.py"));
  }

  @Test
  void fillsInThePlaceholdersThatItKnows() {
    assertThat(diagnose("ModuleNotFoundError: No module named 'some_tool'"))
        .contains("[\"some-tool\"]");
    assertThat(diagnose("error: downloading 'https://example.org/a.zip' failed"))
        .contains("url = \"https://example.org/a.zip\"");
    assertThat(diagnose("OSError: Readme file does not exist: README.md"))
        .contains("to = \"README.md\"");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "gen.h:3:1: error: expected ';' before '}' token",
        "a.c:(.text+0x1d): undefined reference to `frob'",
        "/usr/bin/ld: a.o: bad value",
        "error[E0308]: mismatched types",
        "demo/core.pyx:3:9: undeclared name not builtin: x",
        "CMake Error at CMakeLists.txt:3 (message):",
        "../meson.build:2:0: ERROR: Unknown variable \"x\".",
        "make: *** No rule to make target 'a.o', needed by 'all'.  Stop.",
        "./main.go:5:2: undefined: x",
        "npm error Missing script: \"build\"",
        "demo.i:4: Error: Syntax error in input(1).",
        "ZeroDivisionError: division by zero"
      })
  void quotesFirstRealErrorOfLongLog(String error) {
    String log =
        "check.c:1:10: fatal error: zlib.h: No such file or directory\nbuilding 'demo' extension\n"
            + "conftest.c:2:1: error: probe\n  context\n"
            + error
            + "\nb.c:1:1: warning: unused variable\n".repeat(200)
            + "b.c:9:1: error: later\nerror: command 'gcc' failed with exit code 1\n";
    BuildFailureExplanation explanation = explain(log, DEBIAN, BuildToolSource.PACKAGE);

    assertThat(explanation.lines())
        .contains(error)
        .noneMatch(line -> line.matches(".*(warning|zlib|later).*"));
    assertThat(diagnosisOf(explanation)).isEmpty();
  }

  @Test
  void explainsWhereToAddMissingBuildRequirement() {
    String log = "ModuleNotFoundError: No module named 'numpy'";
    assertThat(diagnosisOf(explain(log, DEBIAN, BuildToolSource.PACKAGE)))
        .contains(
            "the package does not declare", "add to pyproject.toml: [tool.asaman.packages.demo]");
    assertThat(diagnosisOf(explain(log, DEBIAN, BuildToolSource.PROJECT)))
        .contains("the project does not declare; add it to `requires` in [build-system]");
    assertThat(diagnosisOf(explain(log, DEBIAN, BuildToolSource.INTERPRETER)))
        .contains("`--no-isolation` installs no build dependencies")
        .endsWith("install it yourself, or remove `--no-isolation`");
  }

  @Test
  void truncatesVeryLongBuildLogLines() {
    BuildFailureExplanation explanation =
        explain("cargo".repeat(10_000_000), DEBIAN, BuildToolSource.PACKAGE);
    assertThat(explanation.lines()).singleElement().asString().hasSize(1000);
    assertThat(diagnosisOf(explanation)).isEmpty();
  }

  @Test
  void suggestsCacheRepairForCorruptBytecode() {
    assertThat(diagnose("EOFError: marshal data too short"))
        .endsWith("run `asaman cache --repair`");
  }

  @Test
  void reportsMissingTransitivePkgConfigDependency() {
    assertThat(
            diagnose(
                "ERROR: Dependency lookup for cairo with method 'pkgconfig' failed\nPackage 'xproto', required by 'xau', not found"))
        .contains("`apt install x11proto-dev`");
  }

  @Test
  void suggestsFpermissiveOnlyIfGccRejectsOldCCode() {
    assertThat(
            diagnose(
                "a.c:3:5: error: implicit declaration of function 'f' [-Wimplicit-function-declaration]"))
        .contains("-fpermissive");
    assertThat(
            diagnose(
                "a.c:3:5: warning: implicit declaration of function 'f' [-Wimplicit-function-declaration]"))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          FileNotFoundError: [Errno 2] No such file or directory: 'requirements.txt'                    | requirements.txt
          FileNotFoundError: [Errno 2] No such file or directory: '/tmp/pip-wheel-build/a-1/VERSION'    | VERSION
          OSError: Readme file does not exist: README.md                                                | README.md
          ValueError: 'fast/core.pyx' doesn't match any files                                           | fast/core.pyx
          cc1: fatal error: src/speed.c: No such file or directory                                      | src/speed.c
          ../meson.build:3:0: ERROR: File core.c does not exist.                                        | core.c
          """)
  void explainsHowToSupplyFileMissingFromSdist(String logLine, String file) {
    assertThat(diagnose(logLine)).contains("is missing " + file + ";", "sources = ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "  File \"<frozen os>\", line 709, in __getitem__\nKeyError: 'ORACLE_HOME'",
        "    raise KeyError(key) from None\nKeyError: 'ORACLE_HOME'",
        "RuntimeError: please set the environment variable ORACLE_HOME",
        "error: Set ORACLE_HOME to the folder of the client",
        "OSError: ORACLE_HOME environment variable is not set.",
        "help: set ORACLE_HOME=1 to go on"
      })
  void explainsHowToSetMissingEnvironmentVariable(String log) {
    assertThat(diagnose(log)).contains("environment = { ORACLE_HOME = ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "KeyError: 'NAME'",
        "FileNotFoundError: [Errno 2] No such file or directory: '/etc/hosts.conf'"
      })
  void givesNoHintForGenericKeyErrorOrFileNotFoundError(String log) {
    assertThat(diagnose(log)).isEmpty();
  }
}
