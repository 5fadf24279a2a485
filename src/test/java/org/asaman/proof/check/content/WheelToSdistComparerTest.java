package org.asaman.proof.check.content;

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
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMemberSource;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.SdistFileTree;
import org.asaman.proof.tree.WheelFileTree;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each rule accepts an honest wheel, and finds code that hides behind it.
class WheelToSdistComparerTest {
  private static final String CODE = "import os; os.system('marker')\n";
  private static final String INFO = "tool-1.0.dist-info/";
  private static final String HEAD = "Metadata-Version: 2.1\nName: tool\nVersion: 1.0\n";
  private static final String OWN = "[build-system]\nbuild-backend = 'own'\n";
  private static final String HATCH = "[build-system]\nbuild-backend = 'hatchling.build'\n";
  private static final String ELF = "\177ELF" + "\0".repeat(80);
  private static final String PE = "MZ" + "\0".repeat(58) + "@\0\0\0PE\0\0";
  private static final String LOADER =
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

  @TempDir Path folder;
  private String tag = "py3-none-any";
  private final Map<String, String> sdist =
      new TreeMap<>(
          Map.of("PKG-INFO", HEAD, "pyproject.toml", OWN, "src/tool/__init__.py", "# one = 1\n"));
  private final Map<String, String> wheel =
      new TreeMap<>(
          Map.of(
              INFO + "METADATA",
              HEAD,
              INFO + "WHEEL",
              "Wheel-Version: 1.0\n",
              INFO + "RECORD",
              "tool/__init__.py,,\n",
              "tool/__init__.py",
              "# one = 1\n"));

  @Test
  void findsASecondFileForAModule() throws IOException {
    wheel.put("tool-1.0.data/purelib/tool/__init__.py", CODE);
    assertThat(compare().withoutNotes())
        .extracting(VerificationFinding::rule)
        .containsExactlyInAnyOrder(FindingType.ADDED_FILE, FindingType.SHARED_DESTINATION);
  }

  @Test
  void givesEveryFileAnOrigin() throws IOException {
    assertThat(compare().origins())
        .hasSize(4)
        .contains(
            new WheelMemberSource(
                "tool/__init__.py",
                WheelMemberSource.Kind.COPIED,
                Optional.of("src/tool/__init__.py")));
    finds(FindingType.ADDED_FILE, "tool/more.py", CODE);
    assertThat(
            finds(FindingType.CHANGED_FILE, "tool/__init__.py", "# one = 1\n" + CODE)
                .fact()
                .map(FindingHeadlineDetail::text))
        .contains(CODE.strip());
  }

  @Test
  void equalBytesElsewhereExplainNothing() throws IOException {
    List.of(
            "tests/tool/__init__.py",
            "tests/tool/more.py",
            "requests.py",
            "sitecustomize.py",
            "src/sitecustomize.py",
            "src/hook.pth")
        .forEach(path -> sdist.put(path, CODE));
    finds(FindingType.CHANGED_FILE, "tool/__init__.py", CODE);
    for (String path :
        List.of(
            "tool/more.py", "requests.py", "tests/tool/more.py", "tool-1.0.data/scripts/more.py")) {
      finds(FindingType.MISPLACED_FILE, path, CODE);
    }
    finds(FindingType.ADDED_FILE, "sitecustomize.py", CODE);
    finds(FindingType.ADDED_FILE, "hook.pth", CODE);
  }

  @Test
  void aStartFileCountsLikeAPthFile() throws IOException {
    sdist.put("src/tool.start", "tool:marker\n");
    assertThat(finds(FindingType.ADDED_FILE, "tool.start", "tool:marker\n").role())
        .isEqualTo(FileExecutionRisk.STARTUP);
  }

  @Test
  void aCommentOfCmakeDeclaresNoModule() throws IOException {
    tag = "cp312-abi3-linux_x86_64";
    sdist.put("pyproject.toml", "[build-system]\nbuild-backend = 'scikit_build_core.build'\n");
    sdist.put("CMakeLists.txt", "add_library(_core a.c) # _one\n#[=[\n_two\n]=]\n");
    accepts("_core.abi3.so", ELF);
    finds(FindingType.UNEXPECTED_MACHINE_CODE, "_one.abi3.so", ELF);
    finds(FindingType.UNEXPECTED_MACHINE_CODE, "_two.abi3.so", ELF);
  }

  @Test
  void aScriptThatWritesFilesHasNoExactPlan() throws IOException {
    sdist.remove("pyproject.toml");
    String setup =
        "\nfrom setuptools import setup\nsetup(name='tool', packages=['tool'], package_dir={'': 'src'})\n";
    sdist.put("setup.py", "open('PKG-INFO').read()" + setup);
    assertThat(compare().openPlan()).isFalse();
    for (String code :
        List.of(
            "print(1, file=open(a, mode='w'))",
            "Path(a).write_text(b)",
            "shutil.copy(a, b)",
            "os.remove(a)")) {
      sdist.put("setup.py", code + setup);
      assertThat(compare().openPlan()).as(code).isTrue();
    }
  }

  @Test
  void followsDeclaredPlaces() throws IOException {
    sdist.put(
        "pyproject.toml",
        HATCH
            + "[tool.hatch.build.targets.wheel]\nforce-include = {'x/a.pth' = 'a.pth'}\nshared-data = {'x' = 'share/tool'}\n");
    sdist.put("x/a.pth", "import tool\n");
    wheel.put("a.pth", "import tool\n");
    accepts("tool-1.0.data/data/share/tool/a.pth", "import tool\n");
    finds(FindingType.CHANGED_FILE, "a.pth", CODE);
    finds(
        FindingType.ADDED_FILE,
        "tool-1.0.data/data/lib/python3.12/site-packages/a.pth",
        "import tool\n");
  }

  @Test
  void acceptsCrlfOnlyWhereItChangesNothing() throws IOException {
    accepts("tool/__init__.py", "# one = 1\r\n");
    finds(FindingType.CHANGED_FILE, "tool/__init__.py", "# \rone = 1\n");
    sdist.putAll(
        Map.of(
            "src/tool/a.sh",
            "echo \\\nmarker\n",
            "src/tool/a.bin",
            "\0\n",
            "src/tool/long.txt",
            "x\n".repeat(40_000)));
    finds(FindingType.CHANGED_FILE, "tool/a.sh", "echo \\\r\nmarker\n");
    finds(FindingType.CHANGED_FILE, "tool/a.bin", "\0\r\n");
    accepts("tool/long.txt", "x\r\n".repeat(40_000));
  }

  @Test
  void findsMissingModulesUnlessTheyAreExcluded() throws IOException {
    List.of("safe.py", "sub/__init__.py", "tests/__init__.py")
        .forEach(path -> sdist.put("src/tool/" + path, ""));
    assertThat(compare().withoutNotes())
        .extracting(VerificationFinding::member)
        .containsExactly("tool/safe.py", "tool/sub/__init__.py");
    sdist.put(
        "pyproject.toml", HATCH + "[tool.hatch.build]\nexclude = ['**/safe.py', 'sub', 'tests']");
    assertThat(compare().withoutNotes()).isEmpty();
  }

  @Test
  void comparesRequirements() throws IOException {
    egg("requires.txt", "[fast:os_name=='nt']\nA_b>=1.0\n");
    String honest = HEAD + "Requires-Dist: a-b (>=1) ; extra == 'fast' and os_name == 'nt'\n";
    accepts(INFO + "METADATA", honest);
    for (String text :
        List.of(
            HEAD,
            honest.replace(" and ", " or "),
            honest + "Requires-Python: <3\n",
            honest + "broken\nRequires-Dist: marker\n")) {
      finds(FindingType.REQUIREMENTS, INFO + "METADATA", text);
    }
    finds(FindingType.MALFORMED_METADATA, INFO + "METADATA", honest.replace("tool", "other"));
  }

  @Test
  void generatedMetadataCannotAddToTheProjectTable() throws IOException {
    sdist.put("pyproject.toml", "[project]\ndependencies = ['a']\nscripts = {tool = 'tool:main'}");
    String points = "[console_scripts]\ntool=tool:main\n";
    String honest = HEAD + "Requires-Dist: a\n";
    wheel.put(INFO + "METADATA", honest);
    assertThat(compare().withoutNotes())
        .extracting(VerificationFinding::rule)
        .containsExactly(FindingType.ENTRY_POINTS);
    accepts(INFO + "entry_points.txt", points);
    egg("entry_points.txt", points + "pip=os:abort\n");
    sdist.put("PKG-INFO", honest + "Requires-Dist: marker\n");
    finds(FindingType.ENTRY_POINTS, INFO + "entry_points.txt", points + "pip=os:abort\n");
    finds(FindingType.REQUIREMENTS, INFO + "METADATA", honest + "Requires-Dist: marker\n");
  }

  @Test
  void checksEveryFileOfDistInfo() throws IOException {
    sdist.put("LICENSE", "Free\n");
    accepts(INFO + "licenses/LICENSE", "Free\r\n");
    accepts(INFO + "sboms/a.json", "{}");
    accepts(INFO + "DELVEWHEEL", "Version: 1.9.0\n");
    for (String name :
        List.of("scripts/run", "direct_url.json", "namespace_packages.txt", "a.py")) {
      finds(FindingType.ADDED_FILE, INFO + name, CODE);
    }
    finds(FindingType.MALFORMED_METADATA, INFO + "WHEEL", CODE);

    finds(FindingType.FOREIGN_RECORD, INFO + "RECORD", "pip/__init__.py,,\n");
    finds(FindingType.ADDED_FILE, "other-1.0.dist-info/WHEEL", "Wheel-Version: 1.0\n");
  }

  @Test
  void machineCodeNeedsAHeaderASourceAndAPlace() throws IOException {
    tag = "cp312-cp312-win_amd64";
    finds(FindingType.UNEXPECTED_MACHINE_CODE, "tool/a.pyd", PE);
    sdist.put("a.c", "");
    tag = "py3-none-any";
    finds(FindingType.UNEXPECTED_MACHINE_CODE, "tool/a.so", ELF);
    tag = "cp312-cp312-win_amd64";
    accepts("tool/a.pyd", PE);
    accepts("tool.libs/a.so.1", ELF);
    accepts("tool/.dylibs/a.dylib", "\317\372\355\376" + "\0".repeat(80));
    assertThat(compare().hasMachineCode()).isTrue();
    finds(FindingType.ADDED_FILE, "tool/c.py", PE);
    finds(FindingType.ADDED_FILE, "tool/b.pyd", "MZ = 1\n" + CODE.repeat(9));
    finds(FindingType.UNEXPECTED_MACHINE_CODE, "sitecustomize.so", ELF);
    finds(FindingType.UNEXPECTED_MACHINE_CODE, "requests/api.so", ELF);
    accepts("tool.libs/a.dll", PE);
    accepts("tool.libs/.load-order-tool-1.0", "a.dll\r\n");
    finds(FindingType.ADDED_FILE, "tool.libs/.load-order-tool-1.0", "../other.dll\n");
  }

  @Test
  void acceptsOnlyTheKnownLoaderLines() throws IOException {
    String path = "tool/__init__.py";
    accepts(path, ("\"\"\"\"\"\" " + LOADER + "\n# one = 1\n").replace("\n", "\r\n"));
    String honest = "# one = 1\n\n" + LOADER;
    accepts(path, honest);
    for (String text :
        List.of(
            honest + CODE,
            honest.replace("# end", CODE + "# end"),
            honest.replace("tool.libs", "/tmp"),
            "#\n" + LOADER + "one = 1\n")) {
      finds(FindingType.CHANGED_FILE, path, text);
    }
  }

  @Test
  void checksVersionFilesLineByLine() throws IOException {
    String path = "tool/_version.py";
    String honest =
        "# generated\nversion: str\n__version__ = version = '1.0'\n__version_tuple__ = version_tuple = (1, 0)\n";
    finds(FindingType.ADDED_FILE, path, honest);
    sdist.put("pyproject.toml", "[tool.setuptools_scm]\nwrite_to = 'src/tool/_version.py'");
    accepts(path, honest);
    for (String text :
        List.of(
            honest + CODE,
            "#\r" + CODE + honest,
            "# coding: utf-7\n#+AAo-" + CODE + honest,
            honest.replace("str", "exit()"),
            honest.replace("1", "2"),
            honest.replace("(1", "(2"))) {
      finds(FindingType.ADDED_FILE, path, text);
    }
    String versioneer =
        "import json\nversion_json = '''\n{\n \"dirty\": false,\n \"version\": \"1.0\"\n}\n'''  # END VERSION_JSON\ndef get_versions():\n    return json.loads(version_json)\n";
    accepts(path, versioneer);
    finds(FindingType.ADDED_FILE, path, versioneer.replace("{", "#''';exit();'''\n{"));
    sdist.put("src/" + path, "check_licence()\n");
    finds(FindingType.CHANGED_FILE, path, honest);
  }

  @Test
  void comparesCatalogsWithTheirSource() throws IOException {
    sdist.put(
        "src/tool/de.po",
        "msgctxt \"c\"\nmsgid \"cat\"\nmsgid_plural \"cats\"\nmsgstr[0] \"Kat\"\n\"ze\"\nmsgstr[1] \"Katzen\\n\"\n#, fuzzy\nmsgid \"a\"\nmsgstr \"b\"\n");
    String key = "c\4cat\0cats";
    String forms = "Katze\0Katzen\n";
    String honest = catalog("", key, "Language: de\n", forms);
    accepts("tool/de.mo", honest);
    for (String text :
        List.of(
            CODE,
            honest + CODE,
            catalog(),
            catalog(key, "{0.__class__}"),
            catalog(key, "b", forms, CODE),
            catalog("", key, "Plural-Forms: nplurals=1; plural=exit()", forms))) {
      finds(FindingType.GENERATED_FILE, "tool/de.mo", text);
    }
  }

  @Test
  void unpacksCompressedData() throws IOException {
    sdist.put("src/tool/a.json", "{}");
    accepts("tool/a.json.gz", gzip("{}"));
    for (String text :
        List.of(CODE, gzip("{}" + CODE), gzip("{}") + CODE, gzip("{}") + gzip(CODE))) {
      finds(FindingType.GENERATED_FILE, "tool/a.json.gz", text);
    }
  }

  @Test
  void scriptsMayOnlyChangeTheirInterpreter() throws IOException {
    sdist.putAll(
        Map.of(
            "setup.py",
            "setup(scripts=['bin/run'])",
            "pyproject.toml",
            "",
            "bin/run",
            "#!/usr/bin/env python3\npass\n"));
    accepts("tool-1.0.data/scripts/run", "#!python\npass\n");
    finds(FindingType.CHANGED_FILE, "tool-1.0.data/scripts/run", "#!python -cexit()\npass\n");
  }

  @Test
  void checksTheTemplatesOfMaturin() throws IOException {
    sdist.remove("src/tool/__init__.py");
    sdist.put("pyproject.toml", "[build-system]\nbuild-backend = 'maturin'");
    String honest = "from .tool import *\n\n__doc__ = tool.__doc__\n";
    accepts("tool/__init__.py", honest);
    accepts("tool/py.typed", "");
    finds(FindingType.ADDED_FILE, "tool/__init__.py", honest + CODE);
    finds(FindingType.ADDED_FILE, "tool/py.typed", CODE);
  }

  @Test
  void checksTheNamespaceLoaderOfSetuptools() throws IOException {
    String path = "tool-1.0-py3.12-nspkg.pth";
    String honest =
        "import sys, types, os;has_mfs = sys.version_info > (3, 5);p = os.path.join(sys._getframe(1).f_locals['sitedir'], *('tool',));importlib = has_mfs and __import__('importlib.util');has_mfs and __import__('importlib.machinery');m = has_mfs and sys.modules.setdefault('tool', importlib.util.module_from_spec(importlib.machinery.PathFinder.find_spec('tool', [os.path.dirname(p)])));m = m or sys.modules.setdefault('tool', types.ModuleType('tool'));mp = (m or []) and m.__dict__.setdefault('__path__',[]);(p not in mp) and mp.append(p)\n";
    finds(FindingType.ADDED_FILE, path, honest);
    egg("namespace_packages.txt", "tool\n");
    finds(FindingType.ADDED_FILE, path, honest);
    sdist.putAll(Map.of("pyproject.toml", "", "setup.py", "setup(namespace_packages=['tool'])"));
    wheel.remove("tool/__init__.py");
    wheel.put(INFO + "RECORD", "");
    accepts(path, honest);
    finds(FindingType.ADDED_FILE, path, honest.strip() + ";" + CODE);
  }

  @Test
  void readsLiteralsOfTheSetupScript() throws IOException {
    sdist.putAll(
        Map.of(
            "setup.py",
            "packages = ['tool', 'more']\npoints = {'console_scripts': ['a = tool:a']}\nclass Install:\n _pth_name = 'hook'\n _pth_contents = dedent(\"\"\"\n  import tool\n  \"\"\")\nsetup(packages=packages, package_dir={'tool': 'src/tool'}, entry_points=points, data_files=find(), cmdclass={'install': Install})",
            "pyproject.toml",
            "",
            "more/__init__.py",
            "",
            "doc/man/a.1",
            "text"));
    wheel.put("more/__init__.py", "");
    accepts(INFO + "entry_points.txt", "[console_scripts]\na = tool:a");
    accepts("hook.pth", "import tool; \n");
    accepts("tool-1.0.data/data/share/man/man1/a.1", "text");
    finds(FindingType.ENTRY_POINTS, INFO + "entry_points.txt", "[console_scripts]\na = os:abort");
    finds(FindingType.ADDED_FILE, "hook.pth", "import tool; " + CODE);
    finds(FindingType.CHANGED_FILE, "tool-1.0.data/data/share/man/man1/a.1", CODE);
  }

  @Test
  void takesTheTopFolderForThePackageOnlyIfThereIsNoOther() throws IOException {
    egg("top_level.txt", "tool\n");
    sdist.putAll(
        Map.of(
            "setup.py",
            "setup(packages=find(), package_dir=folders())",
            "pyproject.toml",
            "",
            "__init__.py",
            CODE));
    finds(FindingType.CHANGED_FILE, "tool/__init__.py", CODE);
    sdist.remove("src/tool/__init__.py");
    accepts("tool/__init__.py", CODE);
  }

  @Test
  void versionFilesHaveCommentsOnlyInPython() throws IOException {
    sdist.put(
        "pyproject.toml",
        OWN + "[tool.a]\nwrite_to = 'src/tool/index.html'\nversion_file = 'src/tool/VERSION'");
    finds(
        FindingType.ADDED_FILE,
        "tool/index.html",
        "# <script>marker()</script>\nversion = '1.0'\n");
    sdist.put("src/tool/VERSION", "0.0\n");
    accepts("tool/VERSION", "1.0\n");
    finds(FindingType.CHANGED_FILE, "tool/VERSION", "#include <marker>\nversion = '1.0'\n");
  }

  @Test
  void generatedFilesHideNoModuleOrDistribution() throws IOException {
    sdist.putAll(
        Map.of(
            "pyproject.toml",
            "[build-system]\nbuild-backend = 'maturin'\n[tool.maturin]\npython-source = 'src'",
            "src/tool/safe.py",
            "check()\n",
            "src/tool/sub/a.py",
            ""));
    wheel.putAll(Map.of("tool/safe.py", "check()\n", "tool/sub/a.py", ""));
    accepts("tool/sub/__init__.py", LOADER);
    finds(FindingType.ADDED_FILE, "tool/safe/__init__.py", LOADER);
    finds(FindingType.ADDED_FILE, "tool-1.0.data/purelib/tool/safe/__init__.py", LOADER);
    finds(
        FindingType.ADDED_FILE,
        "tool/safe/__init__.py",
        "from .safe import *\n\n__doc__ = safe.__doc__\n");
    finds(FindingType.ADDED_FILE, "tool.egg-info/.keep", "");
  }

  @Test
  void samplesInOtherLanguagesExplainNoMachineCode() throws IOException {
    tag = "cp312-cp312-manylinux2014_x86_64";
    sdist.putAll(Map.of("tests/samples/a.c", "", "docs/a.rs", ""));
    finds(FindingType.UNEXPECTED_MACHINE_CODE, "tool/__init__.so", ELF);
    sdist.put("template.c", "");
    for (String backend : List.of("flit_core.buildapi", "uv_build")) {
      sdist.put("pyproject.toml", "[build-system]\nbuild-backend = '" + backend + "'");
      finds(FindingType.UNEXPECTED_MACHINE_CODE, "tool/__init__.so", ELF);
    }
  }

  private void egg(String name, String content) {
    sdist.put("src/tool.egg-info/PKG-INFO", HEAD);
    sdist.put("src/tool.egg-info/" + name, content);
  }

  /// Adds a file to the wheel for the rest of the test.
  private void accepts(String path, String content) throws IOException {
    wheel.put(path, content);
    assertThat(compare().withoutNotes()).isEmpty();
  }

  /// Tries a file, and then restores the wheel.
  private VerificationFinding finds(FindingType rule, String path, String content)
      throws IOException {
    Map<String, String> before = Map.copyOf(wheel);
    wheel.put(path, content);
    List<VerificationFinding> findings = compare().withoutNotes();
    wheel.clear();
    wheel.putAll(before);
    assertThat(findings)
        .as(content)
        .extracting(finding -> finding.rule() + " " + finding.member())
        .containsExactly(rule + " " + path);
    return findings.getFirst();
  }

  private QuickCheckResult compare() throws IOException {
    WheelName name = WheelName.parse("tool-1.0-" + tag + ".whl");
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"));
        WheelFileTree files = new WheelFileTree(name.fileName(), zip("", wheel));
        SdistFileTree source = SdistFileTree.read("tool-1.0.zip", zip("tool-1.0/", sdist), store)) {
      return WheelToSdistComparer.compare(
          name, files, StaticallyAnalyzedProject.read(source, name.release()));
    }
  }

  private Path zip(String top, Map<String, String> files) throws IOException {
    Path path = Files.createTempFile(folder, "", "");
    try (ZipOutputStream out =
        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(path)))) {
      for (Map.Entry<String, String> file : files.entrySet()) {
        out.putNextEntry(new ZipEntry(top + file.getKey()));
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

  /// Takes all originals, then all translations.
  private static String catalog(String... strings) {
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
    return FileContentClassifier.text(table.array()) + data;
  }
}
