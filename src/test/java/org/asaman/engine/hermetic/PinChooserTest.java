package org.asaman.engine.hermetic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.fetch.Sources;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.plan.Indexes;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.store.Owners;
import org.asaman.engine.store.Store;
import org.asaman.engine.system.BuildHost;
import org.asaman.engine.toolchain.CondaForge;
import org.asaman.engine.toolchain.CondaPackage;
import org.asaman.engine.toolchain.Rattler;
import org.asaman.engine.toolchain.ToolchainSpec;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.requirements.Version;
import org.asaman.testing.Needed;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/// Runs conda's solver on a small channel that lists packages and holds none.
final class PinChooserTest {
  private static final Interpreter PYTHON = Interpreter.probe("python3", System.getenv());
  private static final String WITH_COMPILER =
      "binutils_impl_linux-64 diffutils gawk gxx_impl_linux-64 gzip make patch pkg-config which zlib";

  @TempDir static Path scratch;
  @TempDir Path folder;

  @BeforeAll
  static void writeChannel() throws IOException {
    Map<String, Object> packages = new TreeMap<>();
    Map<String, String> versions =
        Map.of("python", "3.11", "gxx_impl_linux-64", "14.2", "sysroot_linux-64", "2.28");
    Map<String, List<String>> depends =
        Map.of("bound", List.of("python", "libone"), "dated", List.of("python", "libone <1"));
    for (String name :
        (WITH_COMPILER
                + " python python_abi sysroot_linux-64 bash coreutils findutils grep libfaketime sed tar gfortran_impl_linux-64 libone libtwo bound dated")
            .split(" ", -1)) {
      String version = versions.getOrDefault(name, "1.0");
      packages.put(
          name + "-" + version + "-0_cp311.conda",
          Map.of(
              "name",
              name,
              "version",
              version,
              "build",
              "0_cp311",
              "build_number",
              0,
              "subdir",
              "linux-64",
              "size",
              1,
              "sha256",
              Digest.ofUtf8(name).hash(),
              "depends",
              depends.getOrDefault(name, List.of())));
    }
    for (String part : List.of("linux-64", "noarch")) {
      JsonMapper.shared()
          .writeValue(
              Files.createDirectories(scratch.resolve("channel/" + part)).resolve("repodata.json"),
              Map.of("packages.conda", part.equals("noarch") ? Map.of() : packages));
    }
  }

  /// What a source with one more file gets, if its release has a wheel for this platform.
  private List<String> pins(String name, String file, String platform, String settings)
      throws IOException {
    Path sdist = new SdistBuilder(name, "1.0").file(file, "").write(folder);
    if (!platform.isEmpty()) {
      Files.createFile(folder.resolve(name + "-1.0-py3-none-" + platform + ".whl"));
    }
    Files.writeString(
        folder.resolve("pyproject.toml"), "[tool.asaman.packages." + name + "]\n" + settings);
    try (Store store = Store.open(scratch.resolve("store"))) {
      CondaForge channel =
          new CondaForge(
              store,
              new Rattler(
                  store,
                  index(store, ""),
                  PYTHON,
                  TreeMap::new,
                  Optional.of(scratch.resolve("channel").toString())),
              Optional.empty(),
              _ -> {});
      PackageIndex index = index(store, "--no-index --find-links " + folder);
      SourcePackage source =
          new Sources(store, index, _ -> false, Version.parse("3.11"))
              .get(new SdistRequest.File(sdist, Owners.settings(folder.resolve("r.txt"))));
      return new PinChooser(
              store,
              channel,
              channel.resolve(ToolchainSpec.parse("python=3.11")),
              index,
              PYTHON.markers(),
              false)
          .of(source).packages().stream().map(CondaPackage::name).toList();
    }
  }

  private PackageIndex index(Store store, String options) throws IOException {
    BuildHost host = new BuildHost("asaman", Needed.uv(), store, System.getenv());
    BuildRequest request =
        BuildRequest.of(Files.writeString(folder.resolve("r.txt"), options), folder);
    return Indexes.of(
            new Planner(host, Selection.TO_BUILD, _ -> {}).withoutPackages(request), host, _ -> {})
        .sdists();
  }

  @ParameterizedTest
  @CsvSource({"a.py, ''", "tests/a.c, ''", "a.c, any"})
  void aPurePackageGetsNothing(String file, String platform) throws IOException {
    assertThat(pins("bound", file, platform, "")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          plain | a.c   | ''           | ''                      | ''
          plain | a.py  | linux_x86_64 | ''                      | ''
          plain | a.f90 | ''           | ''                      | gfortran_impl_linux-64
          bound | a.c   | ''           | ''                      | libone
          dated | a.c   | ''           | ''                      | libone
          bound | a.c   | ''           | libraries = ["libtwo"]  | libone libtwo
          bound | a.c   | ''           | libraries = ["!libone"] | ''
          bound | a.c   | ''           | libraries = []          | ''
          """)
  void machineCodeGetsCompilersAndItsOwnLibraries(
      String name, String file, String platform, String settings, String more) throws IOException {
    assertThat(pins(name, file, platform, settings))
        .containsExactlyInAnyOrder((WITH_COMPILER + " " + more).strip().split(" ", -1));
  }

  @Test
  void anUnknownLibraryNamesTheSetting() {
    assertThatThrownBy(() -> pins("plain", "a.c", "", "libraries = ['none']"))
        .hasMessageContaining("correct the setting 'libraries'");
  }
}
