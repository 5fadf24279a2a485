package org.asaman.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.cache.FileDependentResultCache;
import org.asaman.engine.host.files.RecursiveDeleter;
import org.asaman.engine.host.process.ProgramRunner;
import org.asaman.engine.plan.PythonDiscoveryTestHelper;
import org.asaman.engine.toolchain.python.PythonInterpreter;

/// What this machine's Pythons say of themselves. Tests share the answers: asking again took a
/// third of their time.
public final class Answers {
  private static final String PART = "ac";
  private static final Map<Map<String, String>, Map<Path, byte[]>> KNOWN =
      new ConcurrentHashMap<>();

  private Answers() {}

  /// Makes a store that knows them, unless there is one.
  public static void putInto(Path store, Map<String, String> environment) {
    if (Files.exists(store)) {
      return;
    }
    // Each test has its own index, which changes no answer.
    Map<String, String> common = new HashMap<>(environment);
    common.remove("PIP_INDEX_URL");
    Map<Path, byte[]> files = KNOWN.computeIfAbsent(common, Answers::ask);
    DiskCacheStore.open(store).close();
    files.forEach((name, content) -> {
      try {
        Path file = store.resolve(PART).resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, content);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  private static Map<Path, byte[]> ask(Map<String, String> environment) {
    try {
      Path folder = Files.createTempDirectory("answers");
      try {
        try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
          FileDependentResultCache files = FileDependentResultCache.backedBy(store);
          var _ = PythonInterpreter.probe("python3", environment, ProgramRunner.HOST, files);
          PythonDiscoveryTestHelper.probeAll(environment, files);
        }
        return read(folder.resolve("store").resolve(PART));
      } finally {
        RecursiveDeleter.delete(folder);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<Path, byte[]> read(Path folder) throws IOException {
    Map<Path, byte[]> files = new HashMap<>();
    try (Stream<Path> walk = Files.walk(folder)) {
      for (Path file : (Iterable<Path>) walk.filter(Files::isRegularFile)::iterator) {
        files.put(folder.relativize(file), Files.readAllBytes(file));
      }
    }
    return files;
  }
}
