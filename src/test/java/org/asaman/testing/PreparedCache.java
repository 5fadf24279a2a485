package org.asaman.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.DefaultIndexUrlSupplier;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.build.plan.PythonDiscoveryTestHelper;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.files.RecursiveDeleter;
import org.asaman.host.process.ProgramRunner;
import org.asaman.host.python.PythonInterpreter;

/// Gives each test a cache that already describes this machine: its Python interpreters, its
/// compilers and uv. Probing those in every test would take about a third of the tests' run time.
public final class PreparedCache {
  private static final String ACTION_CACHE_FOLDER = "ac";
  private static final Map<Map<String, String>, Map<Path, byte[]>> CACHE_FILES_BY_ENVIRONMENT =
      new ConcurrentHashMap<>();

  private PreparedCache() {}

  /// Creates an asaman cache directory, and fills it with the descriptions of this machine. Does
  /// nothing if `cacheDirectory` exists.
  public static void populateNewCache(Path cacheDirectory, Map<String, String> environment) {
    if (Files.exists(cacheDirectory)) {
      return;
    }
    // Leave the index URL out of the cache key. It differs between tests, but does not affect what
    // asaman finds out about this machine.
    Map<String, String> environmentWithoutIndex = new HashMap<>(environment);
    environmentWithoutIndex.remove("PIP_INDEX_URL");
    Map<Path, byte[]> files =
        CACHE_FILES_BY_ENVIRONMENT.computeIfAbsent(
            environmentWithoutIndex, PreparedCache::probeMachine);
    DiskCacheStore.open(cacheDirectory).close();
    files.forEach((relativePath, content) -> {
      try {
        Path file = cacheDirectory.resolve(ACTION_CACHE_FOLDER).resolve(relativePath);
        Files.createDirectories(file.getParent());
        Files.write(file, content);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  private static Map<Path, byte[]> probeMachine(Map<String, String> environment) {
    try {
      Path folder = Files.createTempDirectory("answers");
      try {
        try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
          FileDependentResultCache resultCache = FileDependentResultCache.backedBy(store);
          var _ =
              PythonInterpreter.probe("python3", environment, ProgramRunner.HOST, resultCache)
                  .fingerprint();
          PythonDiscoveryTestHelper.probeAll(environment, resultCache);
          var _ = SystemToolchain.detect(environment, resultCache);
          var _ = new DefaultIndexUrlSupplier(TestPrerequisites.findUv(), resultCache).get();
        }
        return readFilesRecursively(folder.resolve("store").resolve(ACTION_CACHE_FOLDER));
      } finally {
        RecursiveDeleter.delete(folder);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<Path, byte[]> readFilesRecursively(Path folder) throws IOException {
    Map<Path, byte[]> files = new HashMap<>();
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path file : (Iterable<Path>) paths.filter(Files::isRegularFile)::iterator) {
        files.put(folder.relativize(file), Files.readAllBytes(file));
      }
    }
    return files;
  }
}
