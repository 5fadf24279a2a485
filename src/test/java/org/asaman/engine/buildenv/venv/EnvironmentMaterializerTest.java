package org.asaman.engine.buildenv.venv;

import org.asaman.engine.buildenv.resolver.LockFixture;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.engine.host.cache.CacheStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EnvironmentMaterializerTest {
  private static final String PACKAGES = LockFixture.PYTHON.sitePackages();
  private static final String SHARED = PACKAGES + "/shared.py";
  private static final String TWIN = PACKAGES + "/twin.py";
  private static final String OWN = PACKAGES + "/version.py";
  private static final String BYTECODE =
      PACKAGES + "/__pycache__/shared." + LockFixture.PYTHON.cacheTag() + ".pyc";
  private static final String CODE = "answer = 42";

  @TempDir Path folder;
  private CacheStore store;

  @BeforeEach
  void openStore() {
    store = CacheStore.open(folder.resolve("store"));
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  private EnvironmentMaterializer newRun() {
    return new EnvironmentMaterializer(store, LockFixture.PYTHON);
  }

  private BuildEnvironment.Entry file(String path, String text) {
    return new BuildEnvironment.Entry.File(
        path, /* executable= */ false, store.put(text.getBytes(UTF_8)));
  }

  private Path layOut(EnvironmentMaterializer run, int version) {
    BuildEnvironment tool =
        BuildEnvironment.part(
            List.of(file(SHARED, CODE), file(TWIN, CODE), file(OWN, "v = " + version)));
    try (EnvironmentFileReader files = new EnvironmentFileReader(store, PACKAGES, List.of(), () -> {})) {
      return run.of(tool, files).folder();
    }
  }

  @Test
  void versionsShareEqualFilesAtEqualPaths() throws IOException {
    EnvironmentMaterializer run = newRun();
    Path one = layOut(run, 1);
    Path two = layOut(run, 2);

    assertThat(Files.isSameFile(one.resolve(SHARED), two.resolve(SHARED))).isTrue();
    assertThat(Files.isSameFile(one.resolve(BYTECODE), two.resolve(BYTECODE))).isTrue();
    assertThat(Files.isSameFile(two.resolve(SHARED), two.resolve(TWIN))).isFalse();
    assertThat(one.resolve(OWN)).hasContent("v = 1");
    assertThat(two.resolve(OWN)).hasContent("v = 2");
  }

  @Test
  void theNextRunRepairsEachFolderThatSharesATruncatedFile() throws IOException {
    EnvironmentMaterializer run = newRun();
    Path one = layOut(run, 1);
    Files.writeString(layOut(run, 2).resolve(SHARED), "");
    assertThat(one.resolve(SHARED)).isEmptyFile();

    EnvironmentMaterializer next = newRun();
    for (int version : List.of(3, 1, 2)) {
      assertThat(layOut(next, version).resolve(SHARED)).hasContent(CODE);
    }
  }

  @Test
  void theNextRunRepairsChangedModulesAndBytecodeAndRemovesAddedFiles() throws IOException {
    Path tools = layOut(newRun(), 1);
    Files.writeString(tools.resolve(OWN), "v = 2");
    assertThat(layOut(newRun(), 1).resolve(OWN)).hasContent("v = 1");
    Files.writeString(tools.resolve(BYTECODE), "");
    assertThat(layOut(newRun(), 1).resolve(BYTECODE)).isNotEmptyFile();
    Files.createFile(tools.resolve(PACKAGES + "/added.pth"));
    assertThat(layOut(newRun(), 1).resolve(PACKAGES + "/added.pth")).doesNotExist();
  }

  @Test
  void aFolderThatWasRemovedMeanwhileIsNotNeeded() {
    EnvironmentMaterializer run = newRun();
    store.removeFolder(layOut(run, 1));

    Path two = layOut(run, 2);

    assertThat(two.resolve(SHARED)).hasContent(CODE);
    assertThat(two.resolve(BYTECODE)).isNotEmptyFile();
  }
}
