package org.asaman.build.steps.patch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.asaman.host.pins.RegistryCrate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SinglePatchCheckTest extends PatchCheckFixture {

  @Test
  void needsNoBuildForModulesWithTestsAndChangelog() throws Exception {
    generate(BINARY);
    sdist.put("tests/old.json", "[]");
    sdist.put("old.c", "int a;");
    laterPatch = Map.of("CHANGES.md", "other");
    assertThat(
            check(
                Map.of(
                    CORE,
                    NEW + "#define a\n",
                    "src/demo/README.md",
                    "#include <a.h>\n",
                    "src/demo/a.json",
                    "{}",
                    "tests/test_a.py",
                    "a",
                    "tests/test_a.c",
                    "int main() {}",
                    "tests/old.json",
                    DELETED,
                    "old.c",
                    DELETED,
                    "CHANGES.md",
                    "fixed")))
        .isEmpty();
    assertThat(buildCount).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "src/demo/a.h",
        "src/demo/a.pxd",
        "src/demo/a.y",
        "src/demo/a.def",
        "src/demo/tests/a.h",
        "tests/a.h",
        "src/demo/_fast.py"
      })
  void requiresCompilerInputToChangeMachineCode(String path) throws Exception {
    String text = path.endsWith(".def") ? "#define A 1\n" : "a = 1\n";
    generate(BINARY);
    generate("src/demo/include/all.h", path);
    generate("src/demo-1.0.dist-info/sources.txt", path);
    assertThat(check(Map.of(CORE, NEW, path, text))).containsExactly("UNUSED " + path);
    generate(BINARY, path);
    assertThat(check(Map.of(CORE, NEW, path, text))).isEmpty();
  }

  @Test
  void acceptsHeaderInPureWheel() throws Exception {
    assertThat(check(Map.of("src/demo/a.h", "int a;"))).isEmpty();
    generate("src/demo/all.h", "b.h");
    assertThat(check(Map.of("b.h", "int b;"))).isEmpty();
  }

  @Test
  void acceptsModuleMadeFromHeaderButNotFromCython() throws Exception {
    generate(BINARY);
    generate("src/demo/stubs.py", "a.h", "a.pyx");
    assertThat(check(Map.of("a.h", "a", "a.pyx", "b"))).containsExactly("UNUSED a.pyx");
  }

  @Test
  void refusesLibraryThatIsCompiledButNotLinked() throws Exception {
    failureCondition = files -> files.containsKey("a.c") != files.containsKey("a.h");
    assertThat(check(Map.of("a.c", "a", "a.h", "b"))).containsExactly("UNUSED a.c", "UNUSED a.h");
    generate(BINARY, "a.c");
    assertThat(check(Map.of("a.c", "a", "a.h", "b"))).isEmpty();
  }

  @Test
  void givesNoCreditForEffectOfLaterPatch() throws Exception {
    script = files -> files.put(BINARY, "" + files.getOrDefault("a.c", "").contains("later"));
    laterPatch = Map.of("a.c", "inactive\nlater\n");
    assertThat(check(Map.of("a.c", "inactive\n"))).containsExactly("UNUSED a.c");
  }

  @Test
  void acceptsChangeThatBuildsOnlyWithLaterPatch() throws Exception {
    generate(BINARY, "a.c");
    failureCondition = files -> "first\n".equals(files.get("a.c"));
    laterPatch = Map.of("a.c", "first\nlater\n");
    assertThat(check(Map.of("a.c", "first\n"))).isEmpty();
  }

  @Test
  void reportsUndoneChangeOnce() throws Exception {
    laterPatch = Map.of(CORE, "# CVE\n" + OLD);
    assertThat(check(Map.of(CORE, "# CVE\n" + NEW))).containsExactly("REVERTED " + CORE);
    allowUnused = List.of(CORE);
    assertThat(check(Map.of(CORE, "# CVE\n" + NEW))).containsExactly("ALLOWED_TO_BE_UNUSED");
  }

  @Test
  void letsOnlyBuildScriptDropExtension() throws Exception {
    script =
        files ->
            files.put(
                files.containsKey("a.c") || files.containsKey("setup.py") ? "failed" : BINARY,
                "code");
    assertThat(check(Map.of("a.c", "a"))).containsExactly("BREAKS_EXTENSION a.c");
    assertThat(check(Map.of("setup.py", "a"))).isEmpty();
    isConfined = false;
    assertThat(check(Map.of("setup.py", "a"))).containsExactly("UNSAFE setup.py");
    assertThat(check(Map.of("tests/hook.py", "a"))).containsExactly("NO_CODE");
    assertThat(buildCount).isZero();
  }

  @Test
  void requiresSomeEffectOfFix() throws Exception {
    generate(METADATA, "README.md");
    assertThat(check(Map.of("README.md", "\ntext", "tests/table.txt", "a")))
        .containsExactly("NO_CODE");
    generate(BINARY, "tests/table.txt");
    assertThat(check(Map.of("tests/table.txt", "a"))).isEmpty();
    failureCondition = files -> !files.containsKey("README.md");
    assertThat(check(Map.of("README.md", "\ntext"))).containsExactly("NO_CODE");
    fixes = List.of();
    assertThat(check(Map.of("README.md", "\ntext"))).isEmpty();
  }

  @Test
  void takesNoInstalledTestForAllowedPart() throws Exception {
    allowUnused = List.of("windows.c");
    assertThat(check(Map.of("src/demo/test/client.py", "a"))).isEmpty();
    assertThat(check(Map.of("src/demo/test/client.py", "a", "windows.c", "b")))
        .containsExactly("ALLOWED_TO_BE_UNUSED");
    assertThat(check(Map.of(CORE, NEW, "windows.c", "b"))).isEmpty();
  }

  @Test
  void judgesDeletedFiles() throws Exception {
    sdist.putAll(
        Map.of(
            "src/demo/a.py",
            "a",
            "src/demo/a.c",
            "b",
            "tools/b.py",
            "c",
            "tools/c.py",
            "d",
            "table.json",
            "e"));
    assertThat(check(Map.of("src/demo/a.py", DELETED))).isEmpty();
    assertThat(buildCount).isZero();
    assertThat(check(Map.of("tools/b.py", DELETED))).containsExactly("NO_CODE");
    assertThat(check(Map.of("table.json", DELETED))).containsExactly("UNUSED table.json");
    script = files -> files.remove("src/demo/a.c");
    assertThat(check(Map.of("src/demo/a.c", DELETED))).containsExactly("NO_CODE");
    sdist.put("src/demo/a.so", "compiled");
    assertThat(check(Map.of("src/demo/a.py", DELETED))).containsExactly("OLD_COPY src/demo/a.py");
  }

  @Test
  void refusesTestModuleThatBuildReplaces() throws Exception {
    script = files -> files.put("src/demo/test/client.py", "stale");
    assertThat(check(Map.of(CORE, NEW, "src/demo/test/client.py", "a")))
        .containsExactly("UNUSED src/demo/test/client.py");
  }

  @Test
  void acceptsCopyAtOtherPathOnlyIfItsContentIsUnique() throws Exception {
    script = files -> files.put("src/demo/b.py", files.getOrDefault("a.py", ""));
    assertThat(check(Map.of("a.py", "a"))).isEmpty();
    assertThat(buildCount).isZero();
    assertThat(check(Map.of("a.py", "a", "twin.py", "a"))).containsExactly("UNUSED twin.py");
    assertThat(check(Map.of("empty.py", ""))).containsExactly("UNUSED empty.py");
  }

  @Test
  void ignoresCommentsAndDevelopmentSettings() throws Exception {
    assertThat(
            check(
                Map.of(
                    CORE,
                    NEW,
                    "a.c",
                    "// a\n\nint f(void);\n",
                    "a.rs",
                    "#[cfg(test)]\nmod tests {\n}\n",
                    "setup.cfg",
                    "[flake8]\na = 1\n")))
        .isEmpty();
    assertThat(check(Map.of("a.txt", "// a\n", "setup.cfg", "[options]\n")))
        .containsExactly("UNUSED a.txt", "UNUSED setup.cfg");
  }

  @Test
  void limitsNumberOfBuilds() throws Exception {
    Map<String, String> changes =
        IntStream.rangeClosed(0, SinglePatchCheck.MAX_COMPARED_FILES)
            .boxed()
            .collect(Collectors.toMap(number -> number + ".c", _ -> "a"));
    assertThat(check(changes)).contains("TOO_MANY 0.c");
    assertThat(buildCount).isZero();
  }

  @Test
  void acceptsCargoLockOnlyIfBuildLacksRemovedCrate() throws Exception {
    RegistryCrate oldCrate = new RegistryCrate("a", "1", "1".repeat(64));
    RegistryCrate newCrate = new RegistryCrate("a", "2", "2".repeat(64));
    RegistryCrate keptCrate = new RegistryCrate("b", "1", "3".repeat(64));
    String lock = newCrate + "\n" + keptCrate;
    sdist.put("Cargo.toml", "");
    sdist.put("Cargo.lock", oldCrate + "\n" + keptCrate);
    assertThat(check(Map.of("Cargo.lock", lock))).containsExactly("UNUSED Cargo.lock");
    crates = List.of(oldCrate, newCrate);
    assertThat(check(Map.of("Cargo.lock", lock))).containsExactly("UNUSED Cargo.lock");
    crates = List.of(newCrate, keptCrate, new RegistryCrate("c", "1", "4".repeat(64)));
    assertThat(check(Map.of("Cargo.lock", lock, "other/Cargo.lock", lock)))
        .containsExactly("UNUSED other/Cargo.lock");
  }

  @Test
  void acceptsCythonSourceWithCurrentOutput() throws Exception {
    String oldOutput =
        "/* Generated by Cython 3.1.4 */\n/* \"a.pyx\":1\n * a = 1 # <<<<<<<<<<<<<<\n */\nint a = 1;\n";
    String output = oldOutput.replace("a = 1", "a = 2");
    sdist.put("a.pyx", "a = 1\n");
    sdist.put("a.c", oldOutput);
    assertThat(check(Map.of("a.pyx", "a = 2\n", "a.c", output)))
        .containsExactly("UNUSED a.c", "UNUSED a.pyx");
    generate(BINARY, "a.c");
    assertThat(check(Map.of("a.pyx", "a = 2\n", "a.pxd", "b", "a.c", output))).isEmpty();
    assertThat(check(Map.of("a.pyx", "a = 3\n", "a.c", output))).containsExactly("UNUSED a.pyx");
    assertThat(check(Map.of("a.pyx", "a = 2\n", "part.pyx", "b", "a.c", output + "\"part.pyx\"")))
        .containsExactly("UNUSED part.pyx");
    sdist.put("b.pyx", "include 'a.pyx'\n");
    sdist.put("b.c", oldOutput);
    assertThat(check(Map.of("a.pyx", "a = 2\n", "a.c", output))).containsExactly("UNUSED a.pyx");
  }

  @Test
  void acceptsSharedLibraryBehindModuleStub() throws Exception {
    generate(BINARY);
    generate("src/shared__mypyc.so", "src/demo/_fast.py");
    assertThat(check(Map.of("src/demo/_fast.py", NEW))).isEmpty();
  }

  @Test
  void checksTestThatBuildInstallsUnderOtherName() throws Exception {
    script = files -> files.put("src/demo/client.py", files.getOrDefault("tests/a.py", ""));
    sdist.put("tests/a.py", "a = 1\n");
    laterPatch = Map.of("tests/a.py", "a = 1 # again\n");
    assertThat(check(Map.of(CORE, NEW, "tests/a.py", "a = 2\n")))
        .containsExactly("REVERTED tests/a.py");
  }

  @Test
  void refusesDeletionOfModuleThatBuildRestores() throws Exception {
    sdist.put("src/demo/a.py", "a");
    script = files -> files.put("src/demo/a.py", "restored");
    assertThat(check(Map.of("src/demo/a.py", DELETED))).containsExactly("UNUSED src/demo/a.py");
  }

  @Test
  void takesOnlyInstalledModuleForSibling() throws Exception {
    sdist.putAll(
        Map.of(
            "a.py", "a", "LICENSE", "text", "src/demo/test/a.py", "b", "src/demo/test/b.py", "c"));
    script = files -> files.put("src/demo-1.0.dist-info/LICENSE", "text");
    assertThat(check(Map.of("a.py", DELETED))).containsExactly("NO_CODE");
    assertThat(check(Map.of("src/demo/test/a.py", DELETED))).isEmpty();
    assertThat(buildCount).isZero();
  }

  @Test
  void acceptsReplacedBinary() throws Exception {
    assertThat(check(Map.of(BINARY, "fixed"))).isEmpty();
  }

  @Test
  void refusesChangeInInactiveBlockBesideCompiledOne() throws Exception {
    String source =
        "#ifndef GUARD\n#if OFF\na = 1;\n#else\nb = 1;\n#endif\nc = 1;\n#endif\nd = 1;\n";
    sdist.put("a.c", source);
    script = files -> files.put(BINARY, files.getOrDefault("a.c", "").replaceAll("a = .*", ""));
    Map<String, String> inactiveFix = Map.of("a.c", source.replaceAll("([ac]) = 1", "$1 = 2"));
    assertThat(check(inactiveFix)).containsExactly("UNUSED a.c");
    assertThat(check(Map.of("a.c", source.replace("1", "2")))).isEmpty();
    assertThat(
            check(
                Map.of(
                    "a.c", source.replace("a = 1;", "a = 1; // Why.").replace("d = 1", "d = 2"))))
        .isEmpty();
    assertThat(buildCount).isEqualTo(2);
    allowUnused = List.of("a.c");
    assertThat(check(inactiveFix)).isEmpty();
  }

  @Test
  void refusesUndoneChangeAmongTestsOnlyIfBuildUsesFile() throws Exception {
    sdist.put("tests/limits.txt", "1\n");
    laterPatch = Map.of("tests/limits.txt", "1\n");
    Map<String, String> fix = Map.of(CORE, NEW, "tests/limits.txt", "2\n");
    assertThat(check(fix)).isEmpty();
    generate("src/demo/table.py", "tests/limits.txt");
    assertThat(check(fix)).containsExactly("REVERTED tests/limits.txt");
  }
}
