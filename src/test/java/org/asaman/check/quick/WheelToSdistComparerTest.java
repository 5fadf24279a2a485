package org.asaman.check.quick;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.FileExecutionRisk;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;
import org.asaman.gate.facts.WheelFileOrigin;
import org.asaman.host.cache.DiskCacheStore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `verify --quick`, which compares a wheel with its sdist without a build. Harmless
/// differences must pass, and malicious code disguised as such a difference must be reported.
class WheelToSdistComparerTest {
  private static final String INJECTED_CODE = "import os; os.system('marker')\n";
  private static final String DIST_INFO_DIR = "tool-1.0.dist-info/";
  private static final String BASE_METADATA = "Metadata-Version: 2.1\nName: tool\nVersion: 1.0\n";
  private static final String CUSTOM_BACKEND_PYPROJECT = "[build-system]\nbuild-backend = 'own'\n";
  private static final String HATCH_PYPROJECT =
      "[build-system]\nbuild-backend = 'hatchling.build'\n";
  private static final String FAKE_ELF_FILE = "\177ELF" + "\0".repeat(80);
  private static final String FAKE_PE_FILE = "MZ" + "\0".repeat(58) + "@\0\0\0PE\0\0";
  private static final String DELVEWHEEL_PATCH =
      """
      # start delvewheel patch
      def _delvewheel_patch_1_10_1():
          import os
          if os.path.isdir(libs_dir := os.path.abspath(os.path.join(os.path.dirname(__file__), os.pardir, 'tool.libs'))):
              os.add_dll_directory(libs_dir)

      _delvewheel_patch_1_10_1()
      del _delvewheel_patch_1_10_1
      # end delvewheel patch
      """;

  @TempDir Path tempDir;
  private String wheelTag = "py3-none-any";
  private final Map<String, String> sdistFiles =
      new TreeMap<>(
          Map.of(
              "PKG-INFO",
              BASE_METADATA,
              "pyproject.toml",
              CUSTOM_BACKEND_PYPROJECT,
              "src/tool/__init__.py",
              "# one = 1\n"));
  private final Map<String, String> wheelFiles =
      new TreeMap<>(
          Map.of(
              DIST_INFO_DIR + "METADATA",
              BASE_METADATA,
              DIST_INFO_DIR + "WHEEL",
              "Wheel-Version: 1.0\n",
              DIST_INFO_DIR + "RECORD",
              "tool/__init__.py,,\n",
              "tool/__init__.py",
              "# one = 1\n"));

  @Test
  void detectsTwoFilesInstalledToSamePath() throws IOException {
    wheelFiles.put("tool-1.0.data/purelib/tool/__init__.py", INJECTED_CODE);
    assertThat(compare().majorFindings())
        .extracting(VerificationFinding::type)
        .containsExactlyInAnyOrder(FindingType.ADDED_FILE, FindingType.SHARED_DESTINATION);
  }

  @Test
  void reportsWheelFilesThatAreAddedOrChangedFromSdist() throws IOException {
    assertThat(compare().memberSources())
        .hasSize(4)
        .contains(
            new WheelFileOrigin(
                "tool/__init__.py",
                WheelFileOrigin.Kind.COPIED,
                Optional.of("src/tool/__init__.py")));
    assertFinding(FindingType.ADDED_FILE, "tool/more.py", INJECTED_CODE);
    assertThat(
            assertFinding(
                    FindingType.CHANGED_FILE, "tool/__init__.py", "# one = 1\n" + INJECTED_CODE)
                .messageDetail()
                .map(VerificationFindingDetail::text))
        .contains(INJECTED_CODE.strip());
  }

  /// @param shipped the sdist's files that the wheel has. A colon ends the directory that the
  ///   wheel's path lacks
  /// @param omitted the other files of the sdist
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          src/:tool/__init__.py | tests/__init__.py docs/conf.py tools/x.py versioneer.py x.txt |
          src/:tool/__init__.py | src/tool/data/generate.py own.py |
          code/:tool/__init__.py code/:tool/a.py | setup.py |
          :tool/impl/a.py | setup.py |
          src/:one/__init__.py src/:two/__init__.py | setup.py |
          lib/:tool/__init__.py | tool/impl/a.py | tool/impl/a.py
          lib/:tool/__init__.py | real/__init__.py | real/__init__.py
          lib/:tool/__init__.py | real.py | real.py
          lib/:tool/__init__.py | tools/__init__.py | tools/__init__.py
          lib/:tool/__init__.py | tools/tool/a.py | tools/tool/a.py
          lib/:tool/__init__.py | docs/tool/impl/a.py | docs/tool/impl/a.py
          lib/:other/__init__.py | tests/tool/__init__.py | tests/tool/__init__.py
          lib/:tool.py | tools/tool.py | tools/tool.py
          lib/:tool_testing/__init__.py | tool_testing/impl/a.py | tool_testing/impl/a.py
          src/:tool/__init__.py | tests/tool/__init__.py tests/tool/a/test_a.py bin/tool.py |
          :tool/__init__.py | code/tool/__init__.py | code/tool/__init__.py
          :tool/__init__.py lib/:tool/a.py | setup.py | lib/tool/a.py
          :tool/__init__.py :other/__init__.py | setup.py | other/__init__.py
          """)
  void findsModuleThatOnlyABuildCanPlace(String shipped, String omitted, @Nullable String expected)
      throws IOException {
    sdistFiles.remove("src/tool/__init__.py");
    wheelFiles.remove("tool/__init__.py");
    sdistFiles.put("pyproject.toml", CUSTOM_BACKEND_PYPROJECT + "backend-path = ['.']\n");
    for (String path : shipped.split(" ", -1)) {
      sdistFiles.put(path.replace(":", ""), "# " + path);
      wheelFiles.put(path.substring(path.indexOf(':') + 1), "# " + path);
    }
    Stream.of(omitted.split(" ")).forEach(path -> sdistFiles.put(path, "# " + path));
    assertThat(compare().ambiguousModule()).isEqualTo(Optional.ofNullable(expected));
  }

  @Test
  void ignoresOtherModulesOnlyIfSettingsPlaceThePackage() throws IOException {
    String setup =
        "import setuptools, absent\nsetuptools.setup(packages=['tool'], cmdclass=absent.commands, package_dir=%s)\n";
    sdistFiles.remove("pyproject.toml");
    sdistFiles.put("code/tool/more.py", "# other\n");
    sdistFiles.put("setup.py", setup.formatted("absent.directories"));
    assertThat(compare().ambiguousModule()).contains("code/tool/more.py");
    sdistFiles.put("setup.py", setup.formatted("{'': 'src'}"));
    assertThat(compare().ambiguousModule()).isEmpty();
    wheelFiles.put("tool/more.py", "# other\n");
    assertThat(compare().ambiguousModule()).contains("code/tool/more.py");
  }

  @Test
  void flagsWheelFileCopiedFromWrongSdistDirectory() throws IOException {
    List.of(
            "tests/tool/__init__.py",
            "tests/tool/more.py",
            "requests.py",
            "sitecustomize.py",
            "src/sitecustomize.py",
            "src/hook.pth")
        .forEach(path -> sdistFiles.put(path, INJECTED_CODE));
    assertFinding(FindingType.CHANGED_FILE, "tool/__init__.py", INJECTED_CODE);
    for (String path :
        List.of(
            "tool/more.py", "requests.py", "tests/tool/more.py", "tool-1.0.data/scripts/more.py")) {
      assertFinding(FindingType.MISPLACED_FILE, path, INJECTED_CODE);
    }
    assertFinding(FindingType.ADDED_FILE, "sitecustomize.py", INJECTED_CODE);
    assertFinding(FindingType.ADDED_FILE, "hook.pth", INJECTED_CODE);
  }

  @Test
  void flagsAddedFileThatRunsAtPythonStartup() throws IOException {
    sdistFiles.put("src/tool.start", "tool:marker\n");
    assertThat(assertFinding(FindingType.ADDED_FILE, "tool.start", "tool:marker\n").executionRisk())
        .isEqualTo(FileExecutionRisk.STARTUP);
  }

  @Test
  void rejectsExtensionModuleNamedOnlyInCmakeComment() throws IOException {
    wheelTag = "cp312-abi3-linux_x86_64";
    sdistFiles.put("pyproject.toml", "[build-system]\nbuild-backend = 'scikit_build_core.build'\n");
    sdistFiles.put("CMakeLists.txt", "add_library(_core a.c) # _one\n#[=[\n_two\n]=]\n");
    addAndAssertAccepted("_core.abi3.so", FAKE_ELF_FILE);
    assertFinding(FindingType.UNEXPECTED_MACHINE_CODE, "_one.abi3.so", FAKE_ELF_FILE);
    assertFinding(FindingType.UNEXPECTED_MACHINE_CODE, "_two.abi3.so", FAKE_ELF_FILE);
  }

  @Test
  void detectsSetupPyThatModifiesFilesDuringBuild() throws IOException {
    sdistFiles.remove("pyproject.toml");
    String setup =
        "\nfrom setuptools import setup\nsetup(name='tool', packages=['tool'], package_dir={'': 'src'})\n";
    sdistFiles.put("setup.py", "open('PKG-INFO').read()" + setup);
    assertThat(compare().hasDynamicFileList()).isFalse();
    for (String code :
        List.of(
            "print(1, file=open(a, mode='w'))",
            "Path(a).write_text(b)",
            "shutil.copy(a, b)",
            "os.remove(a)")) {
      sdistFiles.put("setup.py", code + setup);
      assertThat(compare().hasDynamicFileList()).as(code).isTrue();
    }
  }

  @Test
  void acceptsExtraFilesDeclaredInHatchSettings() throws IOException {
    sdistFiles.put(
        "pyproject.toml",
        HATCH_PYPROJECT
            + "[tool.hatch.build.targets.wheel]\nforce-include = {'x/a.pth' = 'a.pth'}\nshared-data = {'x' = 'share/tool'}\n");
    sdistFiles.put("x/a.pth", "import tool\n");
    wheelFiles.put("a.pth", "import tool\n");
    addAndAssertAccepted("tool-1.0.data/data/share/tool/a.pth", "import tool\n");
    assertFinding(FindingType.CHANGED_FILE, "a.pth", INJECTED_CODE);
    assertFinding(
        FindingType.ADDED_FILE,
        "tool-1.0.data/data/lib/python3.12/site-packages/a.pth",
        "import tool\n");
  }

  @Test
  void acceptsWindowsLineEndingsInPythonAndTextFiles() throws IOException {
    addAndAssertAccepted("tool/__init__.py", "# one = 1\r\n");
    assertFinding(FindingType.CHANGED_FILE, "tool/__init__.py", "# \rone = 1\n");
    sdistFiles.putAll(
        Map.of(
            "src/tool/a.sh",
            "echo \\\nmarker\n",
            "src/tool/a.bin",
            "\0\n",
            "src/tool/long.txt",
            "x\n".repeat(40_000)));
    assertFinding(FindingType.CHANGED_FILE, "tool/a.sh", "echo \\\r\nmarker\n");
    assertFinding(FindingType.CHANGED_FILE, "tool/a.bin", "\0\r\n");
    addAndAssertAccepted("tool/long.txt", "x\r\n".repeat(40_000));
  }

  @Test
  void reportsSdistModulesMissingFromWheel() throws IOException {
    List.of("safe.py", "sub/__init__.py", "tests/__init__.py")
        .forEach(path -> sdistFiles.put("src/tool/" + path, ""));
    assertThat(compare().majorFindings())
        .extracting(VerificationFinding::path)
        .containsExactly("tool/safe.py", "tool/sub/__init__.py");
    sdistFiles.put(
        "pyproject.toml",
        HATCH_PYPROJECT + "[tool.hatch.build]\nexclude = ['**/safe.py', 'sub', 'tests']");
    assertThat(compare().majorFindings()).isEmpty();
  }

  @Test
  void detectsRequirementsThatDifferFromSdist() throws IOException {
    addEggInfoFile("requires.txt", "[fast:os_name=='nt']\nA_b>=1.0\n");
    String validContent =
        BASE_METADATA + "Requires-Dist: a-b (>=1) ; extra == 'fast' and os_name == 'nt'\n";
    addAndAssertAccepted(DIST_INFO_DIR + "METADATA", validContent);
    for (String text :
        List.of(
            BASE_METADATA,
            validContent.replace(" and ", " or "),
            validContent + "Requires-Python: <3\n",
            validContent + "broken\nRequires-Dist: marker\n")) {
      assertFinding(FindingType.REQUIREMENTS, DIST_INFO_DIR + "METADATA", text);
    }
    assertFinding(
        FindingType.MALFORMED_METADATA,
        DIST_INFO_DIR + "METADATA",
        validContent.replace("tool", "other"));
  }

  @Test
  void flagsDependenciesAndScriptsNotDeclaredInPyproject() throws IOException {
    sdistFiles.put(
        "pyproject.toml", "[project]\ndependencies = ['a']\nscripts = {tool = 'tool:main'}");
    String entryPoints = "[console_scripts]\ntool=tool:main\n";
    String validContent = BASE_METADATA + "Requires-Dist: a\n";
    wheelFiles.put(DIST_INFO_DIR + "METADATA", validContent);
    assertThat(compare().majorFindings())
        .extracting(VerificationFinding::type)
        .containsExactly(FindingType.ENTRY_POINTS);
    addAndAssertAccepted(DIST_INFO_DIR + "entry_points.txt", entryPoints);
    addEggInfoFile("entry_points.txt", entryPoints + "pip=os:abort\n");
    sdistFiles.put("PKG-INFO", validContent + "Requires-Dist: marker\n");
    assertFinding(
        FindingType.ENTRY_POINTS,
        DIST_INFO_DIR + "entry_points.txt",
        entryPoints + "pip=os:abort\n");
    assertFinding(
        FindingType.REQUIREMENTS,
        DIST_INFO_DIR + "METADATA",
        validContent + "Requires-Dist: marker\n");
  }

  @Test
  void flagsUnexpectedOrMalformedDistInfoFiles() throws IOException {
    sdistFiles.put("LICENSE", "Free\n");
    addAndAssertAccepted(DIST_INFO_DIR + "licenses/LICENSE", "Free\r\n");
    addAndAssertAccepted(DIST_INFO_DIR + "sboms/a.json", "{}");
    addAndAssertAccepted(DIST_INFO_DIR + "DELVEWHEEL", "Version: 1.9.0\n");
    for (String name :
        List.of("scripts/run", "direct_url.json", "namespace_packages.txt", "a.py")) {
      assertFinding(FindingType.ADDED_FILE, DIST_INFO_DIR + name, INJECTED_CODE);
    }
    assertFinding(FindingType.MALFORMED_METADATA, DIST_INFO_DIR + "WHEEL", INJECTED_CODE);

    assertFinding(FindingType.FOREIGN_RECORD, DIST_INFO_DIR + "RECORD", "pip/__init__.py,,\n");
    assertFinding(FindingType.ADDED_FILE, "other-1.0.dist-info/WHEEL", "Wheel-Version: 1.0\n");
  }

  @Test
  void rejectsUnexpectedNativeLibrariesInWheel() throws IOException {
    wheelTag = "cp312-cp312-win_amd64";
    assertFinding(FindingType.UNEXPECTED_MACHINE_CODE, "tool/a.pyd", FAKE_PE_FILE);
    sdistFiles.put("a.c", "");
    wheelTag = "py3-none-any";
    assertFinding(FindingType.UNEXPECTED_MACHINE_CODE, "tool/a.so", FAKE_ELF_FILE);
    wheelTag = "cp312-cp312-win_amd64";
    addAndAssertAccepted("tool/a.pyd", FAKE_PE_FILE);
    addAndAssertAccepted("tool.libs/a.so.1", FAKE_ELF_FILE);
    addAndAssertAccepted("tool/.dylibs/a.dylib", "\317\372\355\376" + "\0".repeat(80));
    assertThat(compare().hasMachineCode()).isTrue();
    assertFinding(FindingType.ADDED_FILE, "tool/c.py", FAKE_PE_FILE);
    assertFinding(FindingType.ADDED_FILE, "tool/b.pyd", "MZ = 1\n" + INJECTED_CODE.repeat(9));
    assertFinding(FindingType.UNEXPECTED_MACHINE_CODE, "sitecustomize.so", FAKE_ELF_FILE);
    assertFinding(FindingType.UNEXPECTED_MACHINE_CODE, "requests/api.so", FAKE_ELF_FILE);
    addAndAssertAccepted("tool.libs/a.dll", FAKE_PE_FILE);
    addAndAssertAccepted("tool.libs/.load-order-tool-1.0", "a.dll\r\n");
    assertFinding(FindingType.ADDED_FILE, "tool.libs/.load-order-tool-1.0", "../other.dll\n");
  }

  @Test
  void detectsCodeInjectedIntoDelvewheelDllLoader() throws IOException {
    String path = "tool/__init__.py";
    addAndAssertAccepted(
        path, ("\"\"\"\"\"\" " + DELVEWHEEL_PATCH + "\n# one = 1\n").replace("\n", "\r\n"));
    String validContent = "# one = 1\n\n" + DELVEWHEEL_PATCH;
    addAndAssertAccepted(path, validContent);
    for (String text :
        List.of(
            validContent + INJECTED_CODE,
            validContent.replace("# end", INJECTED_CODE + "# end"),
            validContent.replace("tool.libs", "/tmp"),
            "#\n" + DELVEWHEEL_PATCH + "one = 1\n")) {
      assertFinding(FindingType.CHANGED_FILE, path, text);
    }
  }

  @Test
  void detectsCodeInjectedIntoGeneratedVersionFile() throws IOException {
    String path = "tool/_version.py";
    String validContent =
        "# generated\nversion: str\n__version__ = version = '1.0'\n__version_tuple__ = version_tuple = (1, 0)\n";
    assertFinding(FindingType.ADDED_FILE, path, validContent);
    sdistFiles.put("pyproject.toml", "[tool.setuptools_scm]\nwrite_to = 'src/tool/_version.py'");
    addAndAssertAccepted(path, validContent);
    for (String text :
        List.of(
            validContent + INJECTED_CODE,
            "#\r" + INJECTED_CODE + validContent,
            "# coding: utf-7\n#+AAo-" + INJECTED_CODE + validContent,
            validContent.replace("str", "exit()"),
            validContent.replace("1", "2"),
            validContent.replace("(1", "(2"))) {
      assertFinding(FindingType.ADDED_FILE, path, text);
    }
    String versioneer =
        "import json\nversion_json = '''\n{\n \"dirty\": false,\n \"version\": \"1.0\"\n}\n'''  # END VERSION_JSON\ndef get_versions():\n    return json.loads(version_json)\n";
    addAndAssertAccepted(path, versioneer);
    assertFinding(FindingType.ADDED_FILE, path, versioneer.replace("{", "#''';exit();'''\n{"));
    sdistFiles.put("src/" + path, "check_licence()\n");
    assertFinding(FindingType.CHANGED_FILE, path, validContent);
  }

  @Test
  void rejectsCompiledTranslationsThatDifferFromPoFile() throws IOException {
    sdistFiles.put(
        "src/tool/de.po",
        "msgctxt \"c\"\nmsgid \"cat\"\nmsgid_plural \"cats\"\nmsgstr[0] \"Kat\"\n\"ze\"\nmsgstr[1] \"Katzen\\n\"\n#, fuzzy\nmsgid \"a\"\nmsgstr \"b\"\n");
    String key = "c\4cat\0cats";
    String pluralForms = "Katze\0Katzen\n";
    String validContent = createMoFile("", key, "Language: de\n", pluralForms);
    addAndAssertAccepted("tool/de.mo", validContent);
    for (String text :
        List.of(
            INJECTED_CODE,
            validContent + INJECTED_CODE,
            createMoFile(),
            createMoFile(key, "{0.__class__}"),
            createMoFile(key, "b", pluralForms, INJECTED_CODE),
            createMoFile("", key, "Plural-Forms: nplurals=1; plural=exit()", pluralForms))) {
      assertFinding(FindingType.GENERATED_FILE, "tool/de.mo", text);
    }
  }

  @Test
  void rejectsCompiledTranslationMissingRequiredPluralForm() throws IOException {
    String message =
        "msgid \"cat\"\nmsgid_plural \"cats\"\nmsgstr[0] \"a\"\nmsgstr[1] \"b\"\nmsgstr[2] \"c\"\n";
    String key = "cat\0cats";
    String path = "tool/xx.mo";
    String singleFormCatalog = createMoFile("", key, "Plural-Forms: nplurals=1; plural=0;", "a");
    sdistFiles.put("src/tool/xx.po", message);
    addAndAssertAccepted(path, createMoFile(key, "a\0b\0c")); // msgfmt
    addAndAssertAccepted(path, createMoFile(key, "a\0b")); // Babel without a locale
    addAndAssertAccepted(path, singleFormCatalog); // Babel for Japanese
    assertFinding(FindingType.GENERATED_FILE, path, createMoFile(key, "a"));

    sdistFiles.put(
        "src/tool/xx.po",
        "msgid \"\"\nmsgstr \"Plural-Forms: nplurals=3; plural=n%3;\"\n" + message);
    addAndAssertAccepted(path, createMoFile(key, "a\0b\0c"));
    assertFinding(FindingType.GENERATED_FILE, path, createMoFile(key, "a\0b"));
    assertFinding(FindingType.GENERATED_FILE, path, singleFormCatalog);
  }

  @Test
  void comparesGzippedFileWithUncompressedSource() throws IOException {
    sdistFiles.put("src/tool/a.json", "{}");
    addAndAssertAccepted("tool/a.json.gz", gzip("{}"));
    for (String text :
        List.of(
            INJECTED_CODE,
            gzip("{}" + INJECTED_CODE),
            gzip("{}") + INJECTED_CODE,
            gzip("{}") + gzip(INJECTED_CODE))) {
      assertFinding(FindingType.GENERATED_FILE, "tool/a.json.gz", text);
    }
  }

  @Test
  void allowsOnlyStandardShebangRewriteInScripts() throws IOException {
    sdistFiles.putAll(
        Map.of(
            "setup.py",
            "setup(scripts=['bin/run'])",
            "pyproject.toml",
            "",
            "bin/run",
            "#!/usr/bin/env python3\npass\n"));
    addAndAssertAccepted("tool-1.0.data/scripts/run", "#!python\npass\n");
    assertFinding(
        FindingType.CHANGED_FILE, "tool-1.0.data/scripts/run", "#!python -cexit()\npass\n");
  }

  @Test
  void detectsCodeInjectedIntoMaturinGeneratedFiles() throws IOException {
    sdistFiles.remove("src/tool/__init__.py");
    sdistFiles.put("pyproject.toml", "[build-system]\nbuild-backend = 'maturin'");
    String validContent = "from .tool import *\n\n__doc__ = tool.__doc__\n";
    addAndAssertAccepted("tool/__init__.py", validContent);
    addAndAssertAccepted("tool/py.typed", "");
    assertFinding(FindingType.ADDED_FILE, "tool/__init__.py", validContent + INJECTED_CODE);
    assertFinding(FindingType.ADDED_FILE, "tool/py.typed", INJECTED_CODE);
  }

  @Test
  void knowsMaturinExtensionLayouts() throws IOException {
    String settings =
        "[build-system]\nbuild-backend = 'maturin'\n[tool.maturin]\nmodule-name = 'fast'\npython-source = 'src'\npython-packages = ['tool']\n";
    String wrapper = "from .fast import *\n\n__doc__ = fast.__doc__\n";
    wheelTag = "cp312-abi3-manylinux2014_x86_64";
    sdistFiles.put("pyproject.toml", settings + "extension-layout = 'top-level'");
    sdistFiles.put("src/fast.pyi", "def run() -> int: ...\n");
    wheelFiles.put("fast.pyi", "def run() -> int: ...\n");
    addAndAssertAccepted("fast.abi3.so", FAKE_ELF_FILE);
    assertFinding(FindingType.ADDED_FILE, "fast/__init__.py", wrapper);
    assertFinding(FindingType.UNEXPECTED_MACHINE_CODE, "json.abi3.so", FAKE_ELF_FILE);

    sdistFiles.put("pyproject.toml", settings);
    assertThat(compare().majorFindings()).isEmpty();

    sdistFiles.put("pyproject.toml", settings + "extension-layout = 'wrapped'");
    sdistFiles.put("src/fast/script.py", "pass\n");
    wheelFiles.keySet().removeIf(path -> path.startsWith("fast."));
    wheelFiles.put("fast/__init__.py", wrapper);
    addAndAssertAccepted("fast/fast.abi3.so", FAKE_ELF_FILE);
    assertFinding(FindingType.UNEXPECTED_MACHINE_CODE, "fast.abi3.so", FAKE_ELF_FILE);
  }

  @Test
  void ignoresTablesInPoetryExcludeList() throws IOException {
    sdistFiles.put(
        "pyproject.toml",
        "[build-system]\nbuild-backend = 'poetry.core.masonry.api'\n[tool.poetry]\nname = 'tool'\nversion = '1.0'\n"
            + "exclude = [{ path = 'src/tool/kept.py' }, 'src/tool/left.py']");
    sdistFiles.putAll(Map.of("src/tool/kept.py", "a = 1\n", "src/tool/left.py", "b = 1\n"));
    assertThat(compare().majorFindings())
        .extracting(VerificationFinding::path)
        .containsExactly("tool/kept.py");
    addAndAssertAccepted("tool/kept.py", "a = 1\n");
  }

  @Test
  void rejectsTemplateThatImportsASubstitutedName() throws IOException {
    sdistFiles.put("src/tool/config.py.in", "x = __lazy_import__('@NAME@')\n");
    assertFinding(FindingType.ADDED_FILE, "tool/config.py", "x = __lazy_import__('other')\n");
    sdistFiles.put("src/tool/config.py.in", "x = str('@NAME@')\n");
    addAndAssertAccepted("tool/config.py", "x = str('other')\n");
  }

  @Test
  void detectsCodeInjectedIntoNamespacePackagePthFile() throws IOException {
    String path = "tool-1.0-py3.12-nspkg.pth";
    String validContent =
        "import sys, types, os;has_mfs = sys.version_info > (3, 5);p = os.path.join(sys._getframe(1).f_locals['sitedir'], *('tool',));importlib = has_mfs and __import__('importlib.util');has_mfs and __import__('importlib.machinery');m = has_mfs and sys.modules.setdefault('tool', importlib.util.module_from_spec(importlib.machinery.PathFinder.find_spec('tool', [os.path.dirname(p)])));m = m or sys.modules.setdefault('tool', types.ModuleType('tool'));mp = (m or []) and m.__dict__.setdefault('__path__',[]);(p not in mp) and mp.append(p)\n";
    assertFinding(FindingType.ADDED_FILE, path, validContent);
    addEggInfoFile("namespace_packages.txt", "tool\n");
    assertFinding(FindingType.ADDED_FILE, path, validContent);
    sdistFiles.putAll(
        Map.of("pyproject.toml", "", "setup.py", "setup(namespace_packages=['tool'])"));
    wheelFiles.remove("tool/__init__.py");
    wheelFiles.put(DIST_INFO_DIR + "RECORD", "");
    addAndAssertAccepted(path, validContent);
    assertFinding(FindingType.ADDED_FILE, path, validContent.strip() + ";" + INJECTED_CODE);
  }

  @Test
  void acceptsPackagesAndEntryPointsDeclaredInSetupPy() throws IOException {
    sdistFiles.putAll(
        Map.of(
            "setup.py",
            "packages = ['tool', 'more']\npoints = {'console_scripts': ['a = tool:a']}\nclass Install:\n _pth_name = 'hook'\n _pth_contents = dedent(\"\"\"\n  import tool\n  \"\"\")\nsetup(packages=packages, package_dir={'tool': 'src/tool'}, entry_points=points, data_files=find(), cmdclass={'install': Install})",
            "pyproject.toml",
            "",
            "more/__init__.py",
            "",
            "doc/man/a.1",
            "text"));
    wheelFiles.put("more/__init__.py", "");
    addAndAssertAccepted(DIST_INFO_DIR + "entry_points.txt", "[console_scripts]\na = tool:a");
    addAndAssertAccepted("hook.pth", "import tool; \n");
    addAndAssertAccepted("tool-1.0.data/data/share/man/man1/a.1", "text");
    assertFinding(
        FindingType.ENTRY_POINTS,
        DIST_INFO_DIR + "entry_points.txt",
        "[console_scripts]\na = os:abort");
    assertFinding(FindingType.ADDED_FILE, "hook.pth", "import tool; " + INJECTED_CODE);
    assertFinding(FindingType.CHANGED_FILE, "tool-1.0.data/data/share/man/man1/a.1", INJECTED_CODE);
  }

  @Test
  void findsSourcesInSdistRootWhenPackageDirectoryIsMissing() throws IOException {
    addEggInfoFile("top_level.txt", "tool\n");
    sdistFiles.putAll(
        Map.of(
            "setup.py",
            "setup(packages=find(), package_dir=folders())",
            "pyproject.toml",
            "",
            "__init__.py",
            INJECTED_CODE));
    assertFinding(FindingType.CHANGED_FILE, "tool/__init__.py", INJECTED_CODE);
    sdistFiles.remove("src/tool/__init__.py");
    addAndAssertAccepted("tool/__init__.py", INJECTED_CODE);
  }

  @Test
  void detectsCodeInjectedIntoNonPythonVersionFile() throws IOException {
    sdistFiles.put(
        "pyproject.toml",
        CUSTOM_BACKEND_PYPROJECT
            + "[tool.a]\nwrite_to = 'src/tool/index.html'\nversion_file = 'src/tool/VERSION'");
    assertFinding(
        FindingType.ADDED_FILE,
        "tool/index.html",
        "# <script>marker()</script>\nversion = '1.0'\n");
    sdistFiles.put("src/tool/VERSION", "0.0\n");
    addAndAssertAccepted("tool/VERSION", "1.0\n");
    assertFinding(FindingType.CHANGED_FILE, "tool/VERSION", "#include <marker>\nversion = '1.0'\n");
  }

  @Test
  void rejectsAddedInitPyThatShadowsExistingModule() throws IOException {
    sdistFiles.putAll(
        Map.of(
            "pyproject.toml",
            "[build-system]\nbuild-backend = 'maturin'\n[tool.maturin]\npython-source = 'src'",
            "src/tool/safe.py",
            "check()\n",
            "src/tool/sub/a.py",
            ""));
    wheelFiles.putAll(Map.of("tool/safe.py", "check()\n", "tool/sub/a.py", ""));
    addAndAssertAccepted("tool/sub/__init__.py", DELVEWHEEL_PATCH);
    assertFinding(FindingType.ADDED_FILE, "tool/safe/__init__.py", DELVEWHEEL_PATCH);
    assertFinding(
        FindingType.ADDED_FILE, "tool-1.0.data/purelib/tool/safe/__init__.py", DELVEWHEEL_PATCH);
    assertFinding(
        FindingType.ADDED_FILE,
        "tool/safe/__init__.py",
        "from .safe import *\n\n__doc__ = safe.__doc__\n");
    assertFinding(FindingType.ADDED_FILE, "tool.egg-info/.keep", "");
  }

  @Test
  void rejectsNativeLibraryInPurePythonProject() throws IOException {
    wheelTag = "cp312-cp312-manylinux2014_x86_64";
    sdistFiles.putAll(Map.of("tests/samples/a.c", "", "docs/a.rs", ""));
    assertFinding(FindingType.UNEXPECTED_MACHINE_CODE, "tool/__init__.so", FAKE_ELF_FILE);
    sdistFiles.put("template.c", "");
    for (String backend : List.of("flit_core.buildapi", "uv_build")) {
      sdistFiles.put("pyproject.toml", "[build-system]\nbuild-backend = '" + backend + "'");
      assertFinding(FindingType.UNEXPECTED_MACHINE_CODE, "tool/__init__.so", FAKE_ELF_FILE);
    }
  }

  private void addEggInfoFile(String name, String content) {
    sdistFiles.put("src/tool.egg-info/PKG-INFO", BASE_METADATA);
    sdistFiles.put("src/tool.egg-info/" + name, content);
  }

  /// Adds a file to the wheel, and asserts that the comparison finds no problem. The file stays in
  /// the wheel for the rest of the test.
  private void addAndAssertAccepted(String path, String content) throws IOException {
    wheelFiles.put(path, content);
    assertThat(compare().majorFindings()).isEmpty();
  }

  /// Temporarily puts a file in the wheel, and asserts that the comparison reports exactly one
  /// finding, with the expected type and path. Returns that finding.
  private VerificationFinding assertFinding(FindingType expectedType, String path, String content)
      throws IOException {
    Map<String, String> originalFiles = Map.copyOf(wheelFiles);
    wheelFiles.put(path, content);
    List<VerificationFinding> findings = compare().majorFindings();
    wheelFiles.clear();
    wheelFiles.putAll(originalFiles);
    assertThat(findings)
        .as(content)
        .extracting(finding -> finding.type() + " " + finding.path())
        .containsExactly(expectedType + " " + path);
    return findings.getFirst();
  }

  private QuickVerificationResult compare() throws IOException {
    WheelName name = WheelName.parse("tool-1.0-" + wheelTag + ".whl");
    try (DiskCacheStore store = DiskCacheStore.open(tempDir.resolve("store"));
        WheelFileTree files = new WheelFileTree(name.fileName(), writeZip("", wheelFiles));
        SdistFileTree source =
            SdistFileTree.read("tool-1.0.zip", writeZip("tool-1.0/", sdistFiles), store)) {
      return WheelToSdistComparer.compare(
          name, files, StaticallyAnalyzedProject.analyze(source, name.release()));
    }
  }

  private Path writeZip(String pathPrefix, Map<String, String> files) throws IOException {
    Path path = Files.createTempFile(tempDir, "", "");
    try (ZipOutputStream out =
        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(path)))) {
      for (Map.Entry<String, String> file : files.entrySet()) {
        out.putNextEntry(new ZipEntry(pathPrefix + file.getKey()));
        out.write(file.getValue().getBytes(ISO_8859_1));
      }
    }
    return path;
  }

  private static String gzip(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(ISO_8859_1));
    }
    return bytes.toString(ISO_8859_1);
  }

  /// Returns the content of a gettext `.mo` file.
  ///
  /// @param strings all message IDs, followed by their translations in the same order
  private static String createMoFile(String... strings) {
    ByteBuffer table = ByteBuffer.allocate(28 + 8 * strings.length);
    table
        .putInt(0x950412de)
        .putInt(0)
        .putInt(strings.length / 2)
        .putInt(28)
        .putInt(28 + 4 * strings.length)
        .putLong(0);
    StringBuilder data = new StringBuilder();
    for (String string : strings) {
      table.putInt(string.length()).putInt(table.capacity() + data.length());
      data.append(string).append('\0');
    }
    return FileContentClassifier.decodeLatin1(table.array()) + data;
  }
}
