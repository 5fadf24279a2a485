package org.asaman.build.steps.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.config.ConfigReader;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.SuggestedBuildSettings;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlEdit;
import org.asaman.host.platform.DistroPackageLookup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which settings `asaman sync --fix` would write, given the log of a failed build.
final class BuildFixAdvisorTest {
  private static final Path SETTINGS_FILE = Path.of("asaman.toml");
  private static final Release DEMO_RELEASE = Release.parse("demo==1.0");

  private static Optional<SuggestedBuildSettings> suggestFix(
      String log, String settings, String... declaredRequirements) {
    return suggestFix(log, settings, List.of(), declaredRequirements);
  }

  private static Optional<SuggestedBuildSettings> suggestFix(
      String log, String settings, List<String> olderPythons, String... declaredRequirements) {
    PackageBuildConfig config =
        ConfigReader.parse(SETTINGS_FILE, settings)
            .forPackage(DEMO_RELEASE.name(), DEMO_RELEASE.version());
    Map<ProjectName, VersionSpecifierSet> applicationPackages =
        Map.of(
            DEMO_RELEASE.name(),
            VersionSpecifierSet.ANY,
            ProjectName.of("django"),
            VersionSpecifierSet.parse("==5.2"),
            ProjectName.of("python-slugify"),
            VersionSpecifierSet.ANY);
    BuildFailureHint hint =
        BuildFailureExplanation.fromLog(
                log,
                new BuildFixAdvisor(
                    DEMO_RELEASE,
                    config,
                    config.environment(),
                    List.of(declaredRequirements),
                    BuildFixAdvisor.BuildToolSource.PACKAGE,
                    DistroPackageLookup.CONDA_FORGE,
                    applicationPackages,
                    PythonVersionName.of("3.15"),
                    olderPythons,
                    InstalledCondaPackages.NONE,
                    () -> new CythonSources(Set.of("speedups"), Set.of())))
            .hint();
    assertThat(hint.diagnosis().map(Message::oneLine).orElse("")).doesNotContain("...");
    return hint.suggestedSettings();
  }

  private static String applyFix(String log, String settings, String... declaredRequirements) {
    return TomlEdit.applyAll(
        PackageSettingsFile.withTable(SETTINGS_FILE.toString())
            .toEdits(suggestFix(log, settings, declaredRequirements).orElseThrow(), settings),
        SETTINGS_FILE,
        settings);
  }

  @Test
  void suggestsAnOlderPythonIfADeclaredToolLacksItsModule() {
    String log = "ModuleNotFoundError: No module named 'some_tool.backend'";
    assertThat(
            suggestFix(log, "", List.of("3.11"), "some-tool")
                .flatMap(SuggestedBuildSettings::buildPython))
        .contains("3.11");
    assertThat(suggestFix(log, "", List.of("3.11"), "other-tool")).isEmpty();
  }

  @Test
  void addsAnOlderPythonIfTheOlderSetuptoolsIsNotEnough() {
    String settings = applyFix("error in demo setup command: use_2to3 is invalid.", "");

    assertThat(
            suggestFix(
                    "ModuleNotFoundError: No module named 'distutils'", settings, List.of("3.11"))
                .flatMap(SuggestedBuildSettings::buildPython))
        .contains("3.11");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "src/%s.c:215:12: fatal error: longintrepr.h: No such file or directory",
        "%s.cpp:90:3: error: too few arguments to function '_PyLong_AsByteArray'",
        "a/%s.c:7:20: error: 'PyThreadState' {aka 'struct _ts'} has no member named 'curexc_type'"
      })
  void suggestsNewerCythonOnlyForCodeThatCythonWrote(String error) {
    assertThat(applyFix(error.formatted("speedups"), "")).contains("cython>=3.1");
    assertThat(suggestFix(error.formatted("handwritten"), "")).isEmpty();
  }

  @Test
  void doesNotSuggestThePlaceholderAsTheVersionOfAnArchive() {
    BuildFixAdvisor advisor =
        new BuildFixAdvisor(
            Release.parse("demo==0"),
            PackageBuildConfig.NONE,
            Map.of(),
            List.of(),
            BuildFixAdvisor.BuildToolSource.PACKAGE,
            DistroPackageLookup.CONDA_FORGE,
            Map.of(DEMO_RELEASE.name(), VersionSpecifierSet.ANY),
            PythonVersionName.of("3.15"),
            List.of("3.11"),
            InstalledCondaPackages.NONE,
            () -> new CythonSources(Set.of("speedups"), Set.of()));

    assertThat(advisor.suggestVersionOverride().suggestedSettings()).isEmpty();
    assertThat(
            advisor
                .pythons()
                .suggestOlderPython()
                .suggestedSettings()
                .map(SuggestedBuildSettings::packages))
        .contains("demo");
    assertThat(
            advisor
                .systemPackages()
                .suggestOlderProgram("swig<4.4")
                .suggestedSettings()
                .map(SuggestedBuildSettings::packages))
        .contains("demo");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          AttributeError: module 'ast' has no attribute 'Str' | 3.10 3.11 3.12 3.13 | 3.11
          AttributeError: module 'ast' has no attribute 'Str' | 3.12 3.13 | 3.12
          ImportError: cannot import name 'Str' from 'ast' | 3.14 |
          ModuleNotFoundError: No module named 'imp' | 3.10 3.11 3.12 | 3.11
          ModuleNotFoundError: No module named 'imp' | 3.12 |
          AttributeError: 'ConfigParser' object has no attribute 'readfp' | 3.10 3.11 | 3.11
          ValueError: invalid mode: 'rU' | 3.10 3.11 3.12 | 3.10
          AttributeError: module 'inspect' has no attribute 'getargspec' | 3.10 | 3.10
          KeyError: '__version__' | 3.10 3.11 3.12 | 3.11
          KeyError: '__version__' | 3.10 |
          flit_core.config.ConfigError: unknown key | 3.10 3.11 | 3.11
          Sorry, only Python 3.7 - 3.13 are supported at this time. | 3.10 3.11 | 3.11
          could not import xdrlib: No module named 'xdrlib' | 3.10 3.11 |
          RuntimeError: this package is discontinued | 3.10 3.11 |
          ModuleNotFoundError: No module named 'django' | 3.10 3.11 |
          """)
  void suggestsAnOlderPythonThatCanRunTheBuildScript(
      String log, String olderPythons, String expected) {
    assertThat(
            suggestFix(log, "", List.of(olderPythons.split(" ")))
                .flatMap(SuggestedBuildSettings::buildPython))
        .isEqualTo(Optional.ofNullable(expected));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          a.c:1:10: fatal error: sasl/sasl.h: No such file or directory | libraries = ["cyrus-sasl"]
          a.c:1:10: fatal error: libxml/parser.h: No such file or directory | CPPFLAGS = "-I/usr/include/libxml2"
          Package 'libzstd', required by 'virtual:world', not found | libraries = ["zstd"]
          The system library `libsodium` required by crate `sodium-sys` was not found. | libraries = ["libsodium"]
          /bin/sh: line 1: curl-config: command not found | libraries = ["libcurl"]
          FileNotFoundError: [Errno 2] No such file or directory: 'gsl-config' | libraries = ["gsl"]
          Exception: Could not find icu-config | libraries = ["icu"]
          ld: cannot find -lsnappy: No such file or directory | libraries = ["snappy"]
          a.c:(.text+0x1d): undefined reference to `libiconv_open' | -liconv
          demo.so has the undefined symbol libiconv | -liconv
          a.c:3:5: error: implicit declaration of function 'f' [-Wimplicit-function-declaration] | CFLAGS = "-O3 -fwrapv -DNDEBUG -fpermissive"
          ld: b.o:(.bss+0x0): multiple definition of `x'; a.o:(.bss+0x0): first defined here | -fcommon
          ModuleNotFoundError: No module named 'django' | extra-build-requires = [{ requirement = "django", match-runtime = true }]
          FileNotFoundError: [Errno 2] No such file or directory: 'npm' | libraries = ["nodejs"]
          /bin/sh: line 1: gperf: command not found | libraries = ["gperf"]
          make[1]: re2c: No such file or directory | libraries = ["re2c"]
          /usr/bin/env: 'ruby': No such file or directory | libraries = ["ruby"]
          Can't exec "aclocal": No such file or directory at FileUtils.pm line 326. | libraries = ["automake"]
          configure: error: bison is required | libraries = ["bison"]
          RuntimeError: CMake must be installed to build the following extensions | libraries = ["cmake"]
          RuntimeError: Cannot find the pandoc executable | libraries = ["pandoc"]
          ~  Could NOT find Doxygen (missing: DOXYGEN_EXECUTABLE)~ | libraries = ["doxygen"]
          meson.build:2:0: ERROR: Program 'flex win_flex' not found or not executable | libraries = ["flex"]
          error: can't find Rust compiler | libraries = ["rust"]
          ModuleNotFoundError: No module named 'slugify' | extra-build-requires = ["python-slugify"]
          ModuleNotFoundError: No module named 'Cython.Build' | extra-build-requires = ["cython"]
          ModuleNotFoundError: No module named 'pkg_resources' | extra-build-requires = ["setuptools<81"]
          flit_core.config.ConfigError: The [tool.flit.metadata] table is no longer supported. | extra-build-requires = ["flit-core<4"]
          Could not find the compiler specified in the environment variable CXX: | libraries = ["gxx"]
          Could not find compiler set in environment variable CC: | libraries = ["gxx"]
          /env/mypyc/lib-rt/misc_ops.c:926:13: error: implicit declaration of function '_PyErr_FormatFromCause' | extra-build-requires = ["mypy>=1.19"]
          error in demo setup command: use_2to3 is invalid. | [packages."demo==1.0"]
          AttributeError: module 'pkgutil' has no attribute 'ImpImporter'. | extra-build-requires = ["setuptools>=66.1"]
          wrap.c:4468:5: error: unknown type name '$function'; did you mean 'PyCFunction'? | libraries = ["swig<4.4"]
          AttributeError: cython_sources | extra-build-requires = ["cython<3"]
          Compatibility with CMake < 3.5 has been removed from CMake. | CMAKE_POLICY_VERSION_MINIMUM = "3.5"
          LookupError: setuptools-scm was unable to detect version for /tmp | SETUPTOOLS_SCM_PRETEND_VERSION = "1.0"
          """)
  void suggestsMatchingSettingForEachKnownBuildError(String logLine, String expectedSetting) {
    String settings = applyFix(logLine, "");

    assertThat(settings).contains(expectedSetting).containsPattern("(?m)^# [A-Z].*\\.$");
    assertThat(suggestFix(logLine, settings)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ModuleNotFoundError: No module named 'marker'",
        "ERROR: No matching distribution found for marker",
        "fatal error: marker.h: No such file or directory",
        "ld: cannot find -lmarker",
        "No package 'marker' found",
        "sh: marker-config: not found",
        "curl: (6) Could not resolve host: example.org",
        "undefined symbol: marker"
      })
  void suggestsNoFixForUnknownModuleOrLibrary(String logLine) {
    assertThat(suggestFix(logLine, "")).isEmpty();
  }

  @Test
  void suggestedSettingsNeverContainUntrustedBuildLogText() {
    assertThat(applyFix("fatal error: openssl/marker.h: No such file or directory", ""))
        .contains("openssl")
        .doesNotContain("marker");
    BuildFailurePattern.ALL.stream()
        .filter(pattern ->
            Set.of("bound", "older", "link", "folder", "flag", "cflag").contains(pattern.kind()))
        .forEach(pattern -> assertThat(pattern.argument()).doesNotContain("$"));
  }

  @Test
  void applyingFixKeepsExistingTomlSettingsAndComments() {
    String settings =
        """
        [packages.demo]
        # Ours.
        libraries = ["zlib"]  # stays
        environment = { CFLAGS = "-O3" }
        """;

    assertThat(
            applyFix(
                "a.c: error: x [-Wint-conversion]", applyFix("ld: cannot find -lsnappy", settings)))
        .isEqualTo(
            """
            [packages.demo]
            # Ours.
            # The build needs the library of snappy.
            libraries = ["zlib", "snappy"]  # stays
            # Since version 14, GCC refuses this old C code.
            environment = { CFLAGS = "-O3 -fpermissive" }
            """);
  }

  @Test
  void replacesCopyOfLockedVersionAndKeepsOtherRequirements() {
    String settings =
        "[packages.demo]\nextra-build-requires = ['six', 'numpy==1.0', { requirement = 'torch', match-runtime = true }]\n";
    SuggestedBuildSettings suggestion =
        new SuggestedBuildSettings(
            "demo",
            "why",
            Map.of(SuggestedBuildSettings.Setting.MATCH_RUNTIME, List.of("numpy")),
            Map.of());
    String edited =
        TomlEdit.applyAll(
            PackageSettingsFile.withTable(SETTINGS_FILE.toString()).toEdits(suggestion, settings),
            SETTINGS_FILE,
            settings);

    ProjectConfig.PackageEntry entry =
        ConfigReader.parse(SETTINGS_FILE, edited).packageEntries().getFirst();
    assertThat(entry.settings().extraBuildRequires()).containsExactly("six", "torch", "numpy");
    assertThat(entry.runtimeMatches()).map(Object::toString).containsExactly("torch", "numpy");
  }

  @Test
  void doesNotSuggestLibraryThatUserExcluded() {
    assertThat(suggestFix("ld: cannot find -lsnappy", "packages.demo.libraries = ['!snappy']"))
        .isEmpty();
  }

  @Test
  void overridesDeclaredBuildRequirementsOnlyIfTheyConflictWithSuggestedVersion() {
    String log = "AttributeError: module 'pkgutil' has no attribute 'ImpImporter'.";

    assertThat(applyFix(log, "", "setuptools>60")).contains("extra-build-requires");
    assertThat(applyFix(log, "", "setuptools==58.*", "Cython<3"))
        .contains("\nbuild-requires = [\"cython<3\", \"setuptools>=66.1\"]");
    assertThat(suggestFix(log, "", "setuptools<60", "marker")).isEmpty();
  }

  @Test
  void suggestsNextFixOnceFirstIsApplied() {
    String log =
        "undefined reference to `libiconv_open'\nModuleNotFoundError: No module named 'six'";

    assertThat(applyFix(log, applyFix(log, ""))).contains("[\"six\"]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[packages]\ndemo = { environment = { A = '1' } }\n",
        "[packages.demo]\nenvironment.A = '1'\n",
        "[packages.demo.environment]\nA = '1'\n"
      })
  void addsSettingToInlineDottedAndStandardTomlTables(String settings) {
    String updatedSettings = applyFix("undefined reference to `libiconv_open'", settings);

    assertThat(updatedSettings)
        .contains("A = '1'", "# The build calls libiconv")
        .contains(settings.lines().findFirst().orElseThrow());
    assertThat(
            ConfigReader.parse(SETTINGS_FILE, updatedSettings)
                .forPackage(DEMO_RELEASE.name(), DEMO_RELEASE.version())
                .environment())
        .containsOnlyKeys("A", "LDFLAGS");
  }
}
