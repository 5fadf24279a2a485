package org.asaman.build.toolchain.hermetic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.conda.CondaRequirement;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.sdist.SourceTree;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NativeDependencyScannerTest {
  @TempDir Path folder;

  private NativeDependencyScanner createScanner(DiskCacheStore store, Map<String, String> files) {
    SortedMap<String, SourceTree.Entry> entries = new TreeMap<>();
    files.forEach((path, text) ->
        entries.put(path, new SourceTree.Entry.File(store.put(text.getBytes(UTF_8)))));
    SourceFetcher sourceFetcher =
        new SourceFetcher(
            store,
            PackageIndexClient.offline("here"),
            _ -> PrereleaseMode.IF_NEEDED,
            Version.parse("3.11"));
    return new NativeDependencyScanner(
        sourceFetcher.readFolder(new SourceTree(entries), folder, PackageBuildConfig.NONE), store);
  }

  @Test
  void ignoresNativeCodeInTestsAndExamples() {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      assertThat(
              createScanner(store, Map.of("tests/a.c", "", "pkg/examples/b.f90", ""))
                  .hasNativeCode())
          .isFalse();
      assertThat(createScanner(store, Map.of("pkg/a.pyx", "")).hasNativeCode()).isTrue();
      assertThat(createScanner(store, Map.of("pkg/a.F90", "")).hasFortran()).isTrue();
    }
  }

  @Test
  void ignoresInvalidLockFileUnlessItPinsPythonOrIsTooLarge() {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      assertThat(createScanner(store, Map.of("pyproject.build.toml", "wrong")).readProjectLock())
          .isEmpty();
      for (String hermeticLock :
          List.of(
              "spec = 'python=3.11'",
              "toolchain = {spec = 'python=3.11,later=1'}",
              "targets = 1\n[toolchain]\nspec = 'python=3.11'",
              "wrong\n[[targets]]\ntoolchain.spec = 'python=3.11'")) {
        assertThatThrownBy(
                createScanner(store, Map.of("pyproject.build.toml", hermeticLock))::readProjectLock)
            .as(hermeticLock)
            .isInstanceOf(AsamanException.class);
      }
      NativeDependencyScanner oversizedLockScanner =
          createScanner(store, Map.of("pyproject.build.toml", "#".repeat(5 << 20)));
      assertThatThrownBy(oversizedLockScanner::readProjectLock)
          .hasMessageContaining("larger than 4 MiB");
    }
  }

  @Test
  void findsEnvironmentVariablesThatEnableCythonOrMypyc() {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      String script = "'A_USE_MYPYC', 'A_NO_EXTENSIONS', 'A_CYTHON_TRACE', 'WITH_CYTHON'";
      assertThat(createScanner(store, Map.of("setup.py", script)).findSpeedupFlags())
          .containsExactly("A_USE_MYPYC", "WITH_CYTHON");
    }
  }

  @Test
  void readsPep725DependenciesForCurrentPlatform() {
    String table =
        """
        [external]
        build-requires = ["dep:virtual/compiler/fortran", "virtual:compiler/c"]
        host-requires = ["dep:generic/libffi@>=3", "pkg:generic/other; sys_platform == 'win32'", "dep:github/a/b"]
        """;
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      assertThat(
              createScanner(store, Map.of("pyproject.toml", table))
                  .readExternalRequirements(Map.of("sys_platform", "linux")))
          .contains(List.of("fortran", "c", "libffi >=3", "b"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          a.c            ; #include <yaml.h>                                    ; yaml
          a.c            ; #ifndef A_H~# include "openssl/ssl.h"~#endif         ; openssl
          a.c            ; #ifdef WITH_YAML~#include <yaml.h>~#endif            ; ``
          a.c            ; #if A~#endif~#include <gmp.h>~#include <lz4.h>       ; gmp
          a.pyx          ; cdef extern from "leveldb/db.h":                     ; leveldb
          vendor/x/a.c   ; #include <yaml.h>                                    ; ``
          setup.py       ; libraries=["snappy", "m", "lz4", "foo"]              ; snappy libfoo|foo
          setup.py       ; run(["pg_config"]), run("foo-config --libs")         ; libpq libfoo|foo
          setup.py       ; os.popen("pkg-config --libs libfoo-1.0")             ; libfoo|foo
          setup.py       ; NAME = "libsodium"~pkgconfig.parse(NAME)             ; libsodium
          x/ffi_build.py ; set_source("x", "#include <zbar.h>")                 ; zbar
          meson.build    ; dependency('cairo')~dependency('gsl', required: no)  ; cairo
          meson.build    ; dependency('threads')~dependency('xsimd')            ; ``
          CMakeLists.txt ; find_package(ZLIB REQUIRED)~find_package(MPI)        ; zlib
          CMakeLists.txt ; pkg_check_modules(UV REQUIRED libuv>=1)              ; libuv
          """)
  void detectsRequiredLibrariesUnlessVendored(String path, String lines, String expectedPackages) {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      NativeDependencyScanResult scan =
          createScanner(
                  store,
                  Map.of(
                      path,
                      lines.replace('~', '\n'),
                      "src/lz4.h",
                      "",
                      "subprojects/xsimd-14/a.hpp",
                      ""))
              .scan();
      assertThat(
              Stream.concat(scan.byHeaders().stream(), scan.byScripts().stream())
                  .map(CondaRequirement::requirement)
                  .collect(Collectors.joining(" ")))
          .isEqualTo(expectedPackages);
    }
  }
}
