package org.asaman.build.buildenv.venv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.build.buildenv.resolver.RequirementResolverFixture;
import org.asaman.host.cache.DiskCacheStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VenvWriterTest {
  private static final String SITE_PACKAGES = RequirementResolverFixture.PYTHON.sitePackages();
  private static final String SHARED_MODULE = SITE_PACKAGES + "/shared.py";
  private static final String DUPLICATE_MODULE = SITE_PACKAGES + "/twin.py";
  private static final String VERSION_MODULE = SITE_PACKAGES + "/version.py";
  private static final String SHARED_PYC =
      SITE_PACKAGES
          + "/__pycache__/shared."
          + RequirementResolverFixture.PYTHON.cacheTag()
          + ".pyc";
  private static final String SHARED_SOURCE = "answer = 42";

  @TempDir Path folder;
  private DiskCacheStore store;

  @BeforeEach
  void openStore() {
    store = DiskCacheStore.open(folder.resolve("store"));
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  private VenvWriter newVenvWriter() {
    return new VenvWriter(store, RequirementResolverFixture.PYTHON);
  }

  private BuildEnvironment.Entry file(String path, String text) {
    return new BuildEnvironment.Entry.File(
        path, /* executable= */ false, store.put(text.getBytes(UTF_8)));
  }

  private Path materialize(VenvWriter venvWriter, int version) {
    BuildEnvironment environment =
        BuildEnvironment.ofSubset(
            List.of(
                file(SHARED_MODULE, SHARED_SOURCE),
                file(DUPLICATE_MODULE, SHARED_SOURCE),
                file(VERSION_MODULE, "v = " + version)));
    try (VenvFileReader reader = new VenvFileReader(store, SITE_PACKAGES, List.of(), () -> {})) {
      return venvWriter.materialize(environment, reader).folder();
    }
  }

  @Test
  void hardLinksIdenticalFilesBetweenVenvs() throws IOException {
    VenvWriter venvWriter = newVenvWriter();
    Path firstFolder = materialize(venvWriter, 1);
    Path secondFolder = materialize(venvWriter, 2);

    assertThat(
            Files.isSameFile(
                firstFolder.resolve(SHARED_MODULE), secondFolder.resolve(SHARED_MODULE)))
        .isTrue();
    assertThat(Files.isSameFile(firstFolder.resolve(SHARED_PYC), secondFolder.resolve(SHARED_PYC)))
        .isTrue();
    assertThat(
            Files.isSameFile(
                secondFolder.resolve(SHARED_MODULE), secondFolder.resolve(DUPLICATE_MODULE)))
        .isFalse();
    assertThat(firstFolder.resolve(VERSION_MODULE)).hasContent("v = 1");
    assertThat(secondFolder.resolve(VERSION_MODULE)).hasContent("v = 2");
  }

  @Test
  void repairsCorruptFileSharedBySeveralVenvs() throws IOException {
    VenvWriter venvWriter = newVenvWriter();
    Path firstFolder = materialize(venvWriter, 1);
    Files.writeString(materialize(venvWriter, 2).resolve(SHARED_MODULE), "");
    assertThat(firstFolder.resolve(SHARED_MODULE)).isEmptyFile();

    VenvWriter nextRunWriter = newVenvWriter();
    for (int version : List.of(3, 1, 2)) {
      assertThat(materialize(nextRunWriter, version).resolve(SHARED_MODULE))
          .hasContent(SHARED_SOURCE);
    }
  }

  @Test
  void revertsChangesMadeToCachedVenv() throws IOException {
    Path venv = materialize(newVenvWriter(), 1);
    Files.writeString(venv.resolve(VERSION_MODULE), "v = 2");
    assertThat(materialize(newVenvWriter(), 1).resolve(VERSION_MODULE)).hasContent("v = 1");
    Files.writeString(venv.resolve(SHARED_PYC), "");
    assertThat(materialize(newVenvWriter(), 1).resolve(SHARED_PYC)).isNotEmptyFile();
    Files.createFile(venv.resolve(SITE_PACKAGES + "/added.pth"));
    assertThat(materialize(newVenvWriter(), 1).resolve(SITE_PACKAGES + "/added.pth"))
        .doesNotExist();
  }

  @Test
  void createsCompleteVenvAfterEarlierVenvWasDeleted() {
    VenvWriter venvWriter = newVenvWriter();
    store.removeFolder(materialize(venvWriter, 1));

    Path secondFolder = materialize(venvWriter, 2);

    assertThat(secondFolder.resolve(SHARED_MODULE)).hasContent(SHARED_SOURCE);
    assertThat(secondFolder.resolve(SHARED_PYC)).isNotEmptyFile();
  }
}
