package org.asaman.host.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.formats.problem.CommandScope;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.index.settings.PipConfigReader;
import org.asaman.host.process.ExecutableSearchPath;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LastRunCacheTest {
  private static final String SECRET = "made-up-password";
  private final Map<String, String> variables = new HashMap<>();
  @TempDir Path cache;
  @TempDir Path project;
  private DiskCacheStore store;

  /// Simulates a command that reads some files and environment variables, and caches its result.
  /// The reads happen on a worker thread, to check that they are tracked across threads.
  @BeforeEach
  void cacheRun() throws Exception {
    store = DiskCacheStore.open(cache);
    variables.putAll(Map.of("TOKEN", SECRET, "HOME", project.toString(), "PATH", project + "/bin"));
    SharedBuildResources resources = newResources();
    LastRunCache runCache = new LastRunCache(store, resources.environment(), List.of(), _ -> {});
    CommandScope.run(() -> {
      ParallelTasks.runAll(() -> {
        assertThat(resources.environment().get("TOKEN")).isEqualTo(SECRET);
        assertThat(resources.environment().getOrDefault("UNSET", "")).isEmpty();
        assertThat(ExecutableSearchPath.of(resources.environment()).find("python3")).isEmpty();
        assertThat(ProjectDependencyFiles.glob(project, "*.lock")).isEmpty();
        assertThat(ProjectDependencyFiles.readText(project.resolve("settings"))).isEmpty();
        assertThat(ProjectRootFinder.ancestorsInRepository(project)).contains(project);
        PipConfigReader _ = new PipConfigReader(Optional.empty(), resources.environment());
      });
      runCache.inputs().watchReads();
      runCache.save("answer");
      return runCache;
    });
    assertThat(cachedResult()).contains("answer");
  }

  @AfterEach
  void close() {
    store.close();
  }

  private SharedBuildResources newResources() {
    return new SharedBuildResources("asaman", Path.of("uv"), store, variables);
  }

  private Optional<String> cachedResult() {
    return new LastRunCache(store, newResources().environment(), List.of(), _ -> {})
        .find(Optional::of);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TOKEN", "UNSET", "PATH", "PIP_NO_BINARY", "XDG_CONFIG_HOME"})
  void invalidatesWhenUsedEnvVariableChanges(String name) {
    variables.put(name, "");
    assertThat(cachedResult()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"bin/python3", "uv.lock", "settings", ".git", ".config/pip/pip.conf"})
  void invalidatesCacheWhenPreviouslyMissingFileIsCreated(String name) throws IOException {
    Files.createDirectories(project.resolve(name).getParent());
    Files.createFile(project.resolve(name));
    assertThat(cachedResult()).isEmpty();
  }

  @Test
  void reusesResultIfOnlyUnrelatedVariablesAndFilesChange() throws IOException {
    variables.put("GITHUB_RUN_ID", "2");
    Files.createFile(project.resolve("main.py"));
    assertThat(cachedResult()).contains("answer");
  }

  @Test
  void doesNotStoreEnvVariableValues() throws IOException {
    assertThat(DirectoryLister.walk(cache.resolve("ac")))
        .filteredOn(Files::isRegularFile)
        .isNotEmpty()
        .allSatisfy(
            file -> assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain(SECRET));
  }
}
