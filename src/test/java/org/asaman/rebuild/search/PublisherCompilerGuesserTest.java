package org.asaman.rebuild.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.compare.diff.ElfCompilerInfo;
import org.asaman.check.result.recipe.RebuildCompilerSettings;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.RegistryCrate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PublisherCompilerGuesserTest {
  private static final List<Version> AVAILABLE_VERSIONS =
      Stream.of("9.5.0", "10.3.0", "10.4.0", "14.2.0", "14.3.0").map(Version::parse).toList();
  private static final PinnedToolchain PINNED_TOOLCHAIN =
      PinnedToolchain.parse(
          "gcc=14.2",
          Stream.of("gxx_impl_linux-64-14.2.0", "sysroot_linux-64-2.28")
              .map(name -> "linux-64/" + name + "-0.conda 1 sha256:" + "0".repeat(64))
              .toList());

  private static PublisherCompilerGuesser createGuesser(
      String gccVersion, String buildDirectory, String... options) {
    return new PublisherCompilerGuesser(
        WheelName.parse("a-1-cp311-cp311-manylinux2014_x86_64.whl"),
        List.of(
            new ElfCompilerInfo(
                Optional.of(gccVersion),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(options),
                Optional.of(buildDirectory),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of(),
                Optional.empty(),
                List.of(),
                List.of(),
                Set.of(ElfCompilerInfo.BuildMarker.RED_HAT))));
  }

  @Test
  void selectsGccClosestToVersionRecordedInBinary() {
    assertThat(createGuesser("14.2.1", "").guessToolchains(_ -> AVAILABLE_VERSIONS))
        .map(Object::toString)
        .containsExactly("gcc=14.2.0,sysroot=2.28", "gcc=14.3.0,sysroot=2.28");
    assertThat(createGuesser("10.2.1", "").guessToolchains(_ -> AVAILABLE_VERSIONS))
        .map(Object::toString)
        .containsExactly("gcc=10.3.0,sysroot=2.17");
    assertThat(createGuesser("14.2.0", "").guessToolchains(_ -> AVAILABLE_VERSIONS)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-fplugin=x.so",
        "-includex.h",
        "-Dcheck(x)=1",
        "-Itests",
        "-B.",
        "-specs=x",
        "@x",
        "-Wl,-init,x",
        "-Wa,x.s",
        "-lx",
        "-fprofile-use",
        "-march=native",
        "-O2 -lx",
        "-O2\n"
      })
  void dropsCompilerOptionsThatCouldInjectCode(String option) {
    RebuildCompilerSettings settings =
        createGuesser("14.2.1", "/a " + option, "-O2", option)
            .guessSettingsForToolchain(PINNED_TOOLCHAIN, "3.11")
            .getFirst();
    assertThat(settings.options()).containsExactly("-O2", "-DNDEBUG");
    assertThat(settings.source()).isEmpty();
    Optional<String> none = Optional.empty();
    assertThatThrownBy(() ->
            new RebuildCompilerSettings(
                settings.toolchain(),
                settings.packages(),
                List.of(option),
                none,
                none,
                none,
                List.of(),
                List.of(),
                none,
                List.of(),
                List.of()))
        .hasMessageContaining("not allowed");
  }

  private static PublisherCompilerGuesser compileAndCreateGuesser(
      Path tempDir, String source, String... options) throws Exception {
    Files.writeString(tempDir.resolve("a.c"), source);
    List<String> command = new ArrayList<>(List.of("gcc", "-shared", "-fPIC", "a.c", "-o", "a.so"));
    command.addAll(List.of(options));
    assertThat(new ProcessBuilder(command).directory(tempDir.toFile()).start().waitFor()).isZero();
    return new PublisherCompilerGuesser(
        createGuesser("14.2.1", "").wheelName(),
        List.of(ElfCompilerInfo.of(Files.readAllBytes(tempDir.resolve("a.so"))).orElseThrow()));
  }

  @Test
  void infersCompilerOptionsFromSymbolsInBinary(@TempDir Path tempDir) throws Exception {
    String inlineFunctionSource =
        "static inline int Py_TYPE(int *o) { return *o; } int f(int *o) { return Py_TYPE(o); }";
    assertThat(compileAndCreateGuesser(tempDir, inlineFunctionSource).guessCompilerOptions("3.11"))
        .containsExactly("-DNDEBUG");
    assertThat(
            compileAndCreateGuesser(tempDir, inlineFunctionSource, "-O3")
                .guessCompilerOptions("3.11"))
        .contains("-O3");
    assertThat(
            compileAndCreateGuesser(
                    tempDir,
                    "int Py_TYPE(void), _ZNSs4swapERSs(void); int f(void) { return Py_TYPE() + _ZNSs4swapERSs(); }")
                .guessCompilerOptions("3.14"))
        .contains("-O3", "-D_GLIBCXX_USE_CXX11_ABI=0");
  }

  @Test
  void readsObjectFileLinkOrderFromBinary(@TempDir Path tempDir) throws Exception {
    Files.writeString(tempDir.resolve("z.c"), "static int z; int *last = &z;");
    Files.writeString(tempDir.resolve("m.c"), "static int m; int *middle = &m;");
    assertThat(
            compileAndCreateGuesser(tempDir, "static int a; int *first = &a;", "z.c", "m.c")
                .linkOrders())
        .containsExactly(List.of("a", "z", "m"));
  }

  @Test
  void selectsClangClosestToVersionRecordedInBinary(@TempDir Path tempDir) throws Exception {
    PublisherCompilerGuesser guesser =
        compileAndCreateGuesser(tempDir, "asm(\".ident \\\"clang version 14.2.9 (Any)\\\"\");");

    assertThat(guesser.guessToolchains(_ -> AVAILABLE_VERSIONS))
        .singleElement()
        .asString()
        .endsWith(",clang=14.2.0");
  }

  @Test
  void infersLayoutOfCRuntimeStartupCodeFromBinary(@TempDir Path tempDir) throws Exception {
    assertThat(
            compileAndCreateGuesser(tempDir, "int a;")
                .guessSettingsForToolchain(PINNED_TOOLCHAIN, "3.11")
                .getFirst()
                .adjustments())
        .singleElement()
        .isIn(
            RebuildCompilerSettings.CompilerAdjustment.PADDED_START_UP,
            RebuildCompilerSettings.CompilerAdjustment.LONG_START_UP);
  }

  @Test
  void readsCrateVersionsFromPathsInBinary(@TempDir Path tempDir) throws Exception {
    PublisherCompilerGuesser guesser =
        compileAndCreateGuesser(
            tempDir,
            Stream.of(
                    "utf-8-0.7.6",
                    "toml-0.9.5+spec-1.1.0",
                    "a-1.0.0-rc.1",
                    "no-version",
                    "b c-1.0.0")
                .map(crate -> "\"/root/.cargo/registry/src/any-1234/" + crate + "/src/lib.rs\"")
                .collect(Collectors.joining("", "const char paths[] = ", ";")));

    assertThat(guesser.crateVersions())
        .map(crate -> crate.replaceFirst(RegistryCrate.FOLDER_REGEX, "$1 $2"))
        .containsExactly("a 1.0.0-rc.1", "toml 0.9.5", "utf-8 0.7.6");
  }

  @Test
  void readsMypycModuleOrderFromBinary(@TempDir Path tempDir) throws Exception {
    PublisherCompilerGuesser guesser =
        compileAndCreateGuesser(
            tempDir,
            "const char names[] = \"1__mypyc.init_a____z\\0 1__mypyc.init_a\\0 1__mypyc.init_absent\";");

    assertThat(guesser.findMypycSources(Set.of("a/__init__.py", "a/_z.py", "a/plain.py")))
        .containsExactly("a/_z.py", "a/__init__.py");
  }

  @Test
  void pinsCythonToVersionRecordedInBinary(@TempDir Path tempDir) throws Exception {
    PublisherCompilerGuesser guesser =
        compileAndCreateGuesser(tempDir, "const char name[] = \"_cython_3_1_1.generator\";");
    RebuildRecipe.BuildDependencyWheel wheelDependency =
        new RebuildRecipe.BuildDependencyWheel("wheel", "1", "", "0".repeat(64));
    assertThat(guesser.pinPublisherCython(List.of(wheelDependency))).isEmpty();
    assertThat(
            guesser.pinPublisherCython(
                List.of(
                    new RebuildRecipe.BuildDependencyWheel("cython", "3.1.2", "", "0".repeat(64)),
                    wheelDependency)))
        .contains(List.of("cython==3.1.1", "wheel==1"));
  }

  @Test
  void infersManylinuxImageFromGccVersion() {
    assertThat(createGuesser("10.2.1", "").guessManylinuxImage()).contains("manylinux2014");
    assertThat(createGuesser("14.2.1", "").guessManylinuxImage()).contains("manylinux_2_28");
  }

  @Test
  void reportsNightlyRustCompilerAsUnavailable(@TempDir Path tempDir) throws Exception {
    PublisherCompilerGuesser guesser =
        compileAndCreateGuesser(
            tempDir, "#ident \"rustc version 1.93.0-nightly (0123abcde 2025-11-01)\"\nint a;");
    assertThat(guesser.describeUnstableRust().orElseThrow()).contains("1.93.0-nightly");
    assertThat(guesser.guessManylinuxImage()).isEmpty();
  }
}
