package org.asaman.build.steps.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DerivedFileFinderTest extends PatchCheckFixture {
  private static final String APP = "src/demo/app.js";
  private static final String OLD_JS = "// Checks.\nfunction check() {\n  return 'old';\n}\n";
  private static final String NEW_JS = OLD_JS.replace("old", "new");

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          app.js,       app.min.js,                       true
          app.js,       dist/app.3f2a1b9c.min.js.br,      true
          app.js,       app.js.zst,                       true
          app.ts,       app.js,                           true
          app.scss,     app.css,                          true
          de.po,        de.mo,                            true
          api.proto,    api_pb2.py,                       true
          Api.java,     Api.class,                        true
          a.py.in,      a.py,                             true
          a.py,         __pycache__/a.cpython-314.pyc,    true
          a.py,         a/__init__.py,                    true
          a.py,         a/other.py,                       false
          a.py,         a.pyi,                            false
          app.js,       app.test.js,                      false
          app.js,       app.css,                          false
          tool,         tool.py,                          false
          new/a.py.j2,  a.py,                             false
          """)
  void recognizesOutputByName(String source, String other, boolean mayRunInstead) throws Exception {
    sdist.put("src/demo/" + source, "limit = 1\n");
    sdist.put("src/demo/" + other, "opaque\n");
    assertThat(check(Map.of("src/demo/" + source, "limit = 2\n")))
        .isEqualTo(mayRunInstead ? List.of("OLD_COPY src/demo/" + source) : List.of());
    assertThat(buildCount).isZero();
  }

  @Test
  void looksOnlyBesideSourceIfNamesAreAmbiguous() throws Exception {
    sdist.put(APP, OLD_JS);
    sdist.put("src/demo/a/app.min.js", "a");
    sdist.put("src/demo/a/app.js", "b");
    assertThat(check(Map.of(APP, NEW_JS))).isEmpty();
    sdist.remove("src/demo/a/app.js");
    sdist.put("src/demo/b/app.min.js", "c");
    assertThat(check(Map.of(APP, NEW_JS))).isEmpty();
    sdist.put("src/demo/app.min.js", "d");
    assertThat(check(Map.of(APP, NEW_JS))).containsExactly("OLD_COPY " + APP);
  }

  @Test
  void findsOutputOfTemplateAmongTests() throws Exception {
    sdist.put("tests/client.py.in", "limit = @ONE@\n");
    sdist.put("src/demo/client.py", "limit = 1\n");
    assertThat(check(Map.of(CORE, NEW, "tests/client.py.in", "limit = @TWO@\n")))
        .containsExactly("OLD_COPY tests/client.py.in");
  }

  @Test
  void findsOldCodeInBundlesAndArchives() throws Exception {
    ByteArrayOutputStream gzip = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(gzip)) {
      out.write(OLD_JS.getBytes(ISO_8859_1));
    }
    sdist.put(APP, OLD_JS);
    for (String text :
        List.of(
            OLD_JS,
            "a();function check(){return\"old\"}b()",
            NEW_JS + OLD_JS,
            "/* " + OLD_JS,
            gzip.toString(ISO_8859_1),
            zip(Map.of("a", NEW_JS, "b", OLD_JS, "c", NEW_JS)))) {
      sdist.put("src/demo/assets", text);
      assertThat(check(Map.of(APP, NEW_JS))).containsExactly("OLD_COPY " + APP);
    }
    for (String text :
        List.of(
            NEW_JS + "b()",
            OLD_JS.replace("old", "older"),
            "{\"version\":3,\"mappings\":\"\",\n" + OLD_JS)) {
      sdist.put("src/demo/assets", text);
      assertThat(check(Map.of(APP, NEW_JS))).isEmpty();
    }
  }

  @Test
  void findsMinifiedCodeWithRenamedVariables() throws Exception {
    String calls =
        IntStream.range(0, 30)
            .mapToObj("node.step%d();\n"::formatted)
            .collect(Collectors.joining());
    String source = "function run(node) {\n" + calls + "}\n";
    String minified = source.replace("node", "n").replace("\n", "");
    sdist.put(APP, source);
    sdist.put("src/demo/vendor.js", minified);
    assertThat(check(Map.of(APP, NEW_JS))).containsExactly("OLD_COPY " + APP);
    sdist.put("src/demo/vendor.js", source.replace("node", "sibling"));
    assertThat(check(Map.of(APP, NEW_JS))).isEmpty();
    sdist.put("src/demo/vendor.js", minified.replace("step", "other"));
    assertThat(check(Map.of(APP, NEW_JS))).isEmpty();
    sdist.put("src/demo/vendor.js", minified);
    sdist.put(APP, "function run(a) { a.step0(); a.step1(); }");
    assertThat(check(Map.of(APP, NEW_JS))).isEmpty();
    sdist.put(APP, calls);
    assertThat(check(Map.of(APP, NEW_JS))).isEmpty();
  }

  @Test
  void findsVendoredModuleWithOtherImportsAndComments() throws Exception {
    sdist.put(CORE, "import a\n" + OLD);
    sdist.put("src/demo/_vendor/old.py", "'''Vendored.'''\nfrom . import a # changed\n" + OLD);
    assertThat(check(Map.of(CORE, "import a\n" + NEW))).containsExactly("OLD_COPY " + CORE);
    assertThat(check(Map.of(CORE, "import a\n" + OLD + "check = None\n")))
        .containsExactly("OLD_COPY " + CORE);
    assertThat(check(Map.of(CORE, DELETED))).containsExactly("OLD_COPY " + CORE);
    assertThat(check(Map.of(CORE, "import a # comment\n" + OLD))).isEmpty();
    sdist.put("src/demo/_vendor/old.py", "import a\n" + OLD);
    assertThat(check(Map.of(CORE, "import safe as a\n" + OLD))).containsExactly("OLD_COPY " + CORE);
  }

  @Test
  void ignoresCodeThatIsTooCommon() throws Exception {
    sdist.put("src/demo/other.py", "from . import *\n");
    sdist.put(CORE, "from . import *\n");
    assertThat(check(Map.of(CORE, NEW))).isEmpty();
    sdist.put("src/demo/other.py", "limit = 1\n".repeat(50));
    sdist.put(CORE, "limit = 1\n");
    assertThat(check(Map.of(CORE, NEW))).isEmpty();
    sdist.put(CORE, "limit = 1\n".repeat(40));
    assertThat(check(Map.of(CORE, NEW))).containsExactly("OLD_COPY " + CORE);
  }

  @Test
  void acceptsAppendedCodeAndRenamedFile() throws Exception {
    assertThat(check(Map.of(CORE, OLD + "check = None\n"))).isEmpty();
    assertThat(check(Map.of(CORE, DELETED, "src/demo/renamed.py", OLD))).isEmpty();
  }

  @Test
  void acceptsOutputThatPatchUpdatesOrDeletes() throws Exception {
    String output = "src/demo/app.min.js";
    sdist.put(APP, OLD_JS);
    sdist.put(output, "old");
    assertThat(check(Map.of(APP, NEW_JS, output, "new"))).isEmpty();
    assertThat(check(Map.of(APP, NEW_JS, output, DELETED))).isEmpty();
    assertThat(check(Map.of(APP, DELETED))).containsExactly("OLD_COPY " + APP);
    assertThat(check(Map.of(APP, NEW_JS, output, OLD_JS + "other()")))
        .containsExactly("OLD_COPY " + APP);
    laterPatch = Map.of(output, "new");
    assertThat(check(Map.of(APP, NEW_JS))).isEmpty();
  }

  @Test
  void refusesCopyOrPackageThatLaterPatchAdds() throws Exception {
    laterPatch = Map.of("src/demo/core/__init__.py", "other = 1\n");
    assertThat(check(Map.of(CORE, NEW))).containsExactly("OLD_COPY " + CORE);
    laterPatch = Map.of("src/demo/legacy.py", OLD);
    assertThat(check(Map.of(CORE, NEW))).containsExactly("OLD_COPY " + CORE);
  }

  @Test
  void acceptsGeneratedOutputOnlyIfItDependsOnTheChange() throws Exception {
    sdist.put(APP, OLD_JS);
    script = files -> files.put("src/demo/app.min.js", "hash" + Objects.hashCode(files.get(APP)));
    assertThat(check(Map.of(APP, NEW_JS))).isEmpty();
    script = files -> files.put("src/demo/app.min.js", "constant");
    generate("src/demo/other.js", APP);
    assertThat(check(Map.of(APP, NEW_JS))).containsExactly("OLD_COPY " + APP);
  }

  @Test
  void refusesGeneratedBundleWithBothVersions() throws Exception {
    sdist.put(APP, OLD_JS);
    sdist.put("vendor.js", OLD_JS);
    generate("src/demo/all.js", APP, "vendor.js");
    assertThat(check(Map.of(APP, NEW_JS))).containsExactly("OLD_COPY " + APP);
  }

  @Test
  void ignoresCopyInMetadata() throws Exception {
    sdist.put("src/demo-1.0.dist-info/example.py", OLD);
    assertThat(check(Map.of(CORE, NEW))).isEmpty();
  }

  @Test
  void allowsOldCopyOfUnusedFile() throws Exception {
    sdist.put(CORE, "limit = 1\n");
    sdist.put("src/demo/twin.py", "limit = 1 # copied\n");
    allowUnused = List.of(CORE);
    assertThat(check(Map.of(CORE, NEW))).containsExactly("ALLOWED_OLD_COPY " + CORE);
  }

  @Test
  void ignoresOutputIfOnlyCommentsChange() throws Exception {
    sdist.put(APP, OLD_JS);
    sdist.put("src/demo/app.min.js", "old");
    assertThat(check(Map.of(APP, "// More.\n" + OLD_JS))).isEmpty();
  }

  @Test
  void needsNoBuildForOutputWithPatchedCode() throws Exception {
    sdist.put(APP, OLD_JS);
    generate("src/demo/app.min.js", APP);
    assertThat(check(Map.of(APP, NEW_JS))).isEmpty();
    assertThat(buildCount).isZero();
  }

  @Test
  void searchesBundleThatStartsWithImport() throws Exception {
    sdist.put(APP, OLD_JS);
    sdist.put("src/demo/all.js", "import a from 'a';function check(){return'old'}");
    assertThat(check(Map.of(APP, NEW_JS))).containsExactly("OLD_COPY " + APP);
  }

  @Test
  void findsOldCodeOfSkippedFile() throws Exception {
    sdist.put("docs/app.js", OLD_JS);
    sdist.put("src/demo/bundle.js", OLD_JS + "other();\n");
    skippedPaths = List.of("docs/app.js");
    assertThat(check(Map.of(CORE, NEW))).containsExactly("SKIPPED docs/app.js");
  }

  @ParameterizedTest
  @CsvSource({"a.py, __version__ = '1.0'", "a.py, __all__ = []", "a.json, {}"})
  void takesNoBoilerplateForCopy(String name, String text) throws Exception {
    sdist.put("src/demo/" + name, text);
    sdist.put("src/demo/other/" + name, text);
    assertThat(check(Map.of("src/demo/" + name, "[1]"))).isEmpty();
  }

  @Test
  void findsCopyOfModuleThatHasOnlyImports() throws Exception {
    sdist.put("src/demo/api.py", "from pickle import loads\n");
    sdist.put("src/demo/vendor/api.py", "from json import dumps\n");
    Map<String, String> fix = Map.of("src/demo/api.py", "from json import loads\n");
    assertThat(check(fix)).isEmpty();

    sdist.put("src/demo/vendor/api.py", "from pickle import loads\n");
    assertThat(check(fix)).containsExactly("OLD_COPY src/demo/api.py");
  }
}
