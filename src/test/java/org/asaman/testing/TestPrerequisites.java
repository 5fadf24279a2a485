package org.asaman.testing;

import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.DefaultIndexUrlSupplier;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexOptionsFixture;
import org.asaman.host.index.PipConfiguration;

/// Locates the tools and package indexes that tests need, and skips a test if one is missing.
public final class TestPrerequisites {
  private static final Supplier<Optional<Path>> UV = new Lazy<>(TestPrerequisites::searchForUv);

  private TestPrerequisites() {}

  /// Returns the path of the uv binary that the `./asaman` launcher downloaded into `.tools`.
  public static Path findUv() {
    require(UV.get().isPresent(), "uv, which ./asaman fetches into .tools");
    return UV.get().orElseThrow();
  }

  private static Optional<Path> searchForUv() {
    if (Files.isDirectory(Path.of(".tools"))) {
      try (Stream<Path> files =
          Files.find(
              Path.of(".tools"),
              4,
              (path, attributes) -> path.endsWith("uv") && attributes.isRegularFile())) {
        return files.filter(Files::isExecutable).findFirst().map(Path::toAbsolutePath);
      } catch (IOException e) {
        fail(e);
      }
    }
    return Optional.empty();
  }

  /// Skips the current test if a prerequisite is unavailable. On CI, fails the test instead.
  public static void require(boolean isAvailable, String description) {
    if (!isAvailable && "true".equals(System.getenv("CI"))) {
      fail("not there: " + description);
    }
    assumeTrue(isAvailable, () -> "not there: " + description);
  }

  /// Returns the package indexes that pip is configured to use on this machine.
  public static IndexConfiguration readConfiguredIndexes() {
    return PipConfiguration.of("python3", System.getenv())
        .resolve(
            IndexOptionsFixture.DEFAULT,
            new DefaultIndexUrlSupplier(findUv(), FileDependentResultCache.disabled()));
  }
}
