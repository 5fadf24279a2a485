package org.asaman.apps.cli;

import static org.asaman.apps.cli.SyncedProjectFixture.ends;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.sync.verified.TestWheels;
import org.asaman.testing.Commands;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `asaman verify wheels` compiles no package that `only-binary` names, unless the user asks for
/// it.
final class OnlyBinaryMachineCodeExemptionTest {
  private static final String WHEEL = "fast-1.0-py3-none-manylinux2014_x86_64.whl";
  private static final String MACHINE_CODE = "\177ELF" + "\0".repeat(100);
  private static final Map<String, String> PACKAGE =
      Map.of(
          "fast_core/__init__.py",
          "VALUE = 1\n",
          "fast_core/api.h",
          "int old;\n",
          "fast_core/roots.pem",
          "trusted\n",
          "fast_core/run",
          "#!python\n");

  @TempDir Path folder;
  private BuildLockFixture world;

  @AfterEach
  void close() {
    world.close();
  }

  /// Syncs a published wheel with these changes. Its sdist does not build, as no index has its
  /// backend.
  private void sync(Map<String, String> changes) throws IOException {
    world = new BuildLockFixture(folder);
    SdistBuilder source =
        new SdistBuilder("fast", "1.0")
            .file("fast.py", "# " + WHEEL + "\n")
            .file(
                "pyproject.toml",
                """
                [build-system]
                requires = ["setuptools"]
                build-backend = "setuptools.build_meta"
                [project]
                name = "fast"
                version = "1.0"
                [tool.setuptools]
                py-modules = ["fast"]
                packages = ["fast_core"]
                package-data = { fast_core = ["*"] }
                """);
    PACKAGE.forEach(source::file);
    Map<String, String> files = new HashMap<>(PACKAGE);
    files.put("fast_core/_speed.so", MACHINE_CODE);
    files.putAll(changes);
    Path sdist = source.write(folder);
    Path wheel = new TestWheels(folder).add(WHEEL, "fast", "1.0", "", files);
    for (Path file : List.of(sdist, wheel)) {
      world.index.add(
          "fast",
          file.getFileName().toString(),
          BuildLockFixture.bytes(file),
          Map.of("upload-time", BuildLockFixture.UPLOADED));
    }
    world.file("app/requirements.txt", SyncedProjectFixture.pin("fast", sdist, wheel));
    world.file(
        "app/asaman.toml",
        "[sync.\"requirements.txt\"]\nhermetic = false\nonly-binary = ['fast']\n");
    ends(0, world.run("sync", folder.resolve("app").toString(), "--no-install"));
  }

  private Commands.Result verify(String option) {
    return world.run("verify", folder.resolve("app/wheels").toString(), "--tries=1", option);
  }

  @Test
  void machineCodeLibrariesAndGeneratedDataPassWithoutABuild() throws IOException {
    sync(
        Map.of(
            "fast.libs/libssl-0123abcd.so.3",
            MACHINE_CODE,
            "fast_ext.abi3.so",
            MACHINE_CODE,
            "fast-1.0.data/scripts/fast",
            MACHINE_CODE,
            "fast_core/api.h",
            "int newer;\n",
            "fast_core/table.npz",
            "data"));
    assertThat(
            ends(0, verify("-v"), "without a build", "not proved, only checked by hash: fast 1.0"))
        .doesNotContain("unexplained");
    Path archive = folder.resolve("evidence.zip");
    ends(
        0,
        world.run("evidence", folder.resolve("app/wheels").toString(), "-o", archive.toString()));
    assertThat(ZipArchive.listFileNames(archive).orElseThrow())
        .contains("wheels/" + WHEEL, "sources/fast-1.0.tar.gz");
    for (String option : List.of("--strict", "--require=compiled", "--machine-code")) {
      ends(1, verify(option), "cannot install its build tools");
    }
  }

  @Test
  void everyOtherDifferenceStillFails() throws IOException {
    Map<String, String> changes = new HashMap<>();
    Stream.of(
            "fast_core/__init__.py",
            "fast_core/added.py",
            "fast_core/text.so",
            "fast_core/roots.pem",
            "certifi/cacert.pem",
            "start.pth")
        .forEach(path -> changes.put(path, "import marker\n"));
    Stream.of(
            "sitecustomize.so",
            "_virtualenv.so",
            "numpy.libs/libopenblas.so",
            "fast_core/binary.py",
            "fast_core/run",
            "other/__init__.so",
            "fast-1.0.data/scripts/pytest")
        .forEach(path -> changes.put(path, MACHINE_CODE));
    sync(changes);
    ends(
        1,
        verify("-v"),
        "(and " + (changes.size() - 1) + " more files)",
        "run asaman verify fast==1.0");
  }
}
