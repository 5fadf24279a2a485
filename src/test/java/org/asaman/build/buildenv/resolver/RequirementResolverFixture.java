package org.asaman.build.buildenv.resolver;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.requirements.Requirement;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexOptionsFixture;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.auth.Keyring;
import org.asaman.host.index.http.CaCertificates;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.host.index.settings.PackageIndexSelector;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.testing.TestPrerequisites;

/// Helpers for tests that resolve and install build requirements with the real python3 and uv,
/// using tiny generated wheels.
public final class RequirementResolverFixture {
  public static final PythonInterpreter PYTHON =
      PythonInterpreter.probe("python3", System.getenv());
  public static final Instant NOW = Instant.parse("2030-06-15T13:14:15Z");
  public static final List<ExcludeNewerCutoff> CUTOFF_NOW =
      List.of(new ExcludeNewerCutoff(NOW, ExcludeNewerCutoff.Reason.ASKED));

  private RequirementResolverFixture() {}

  static Path uvBinary() {
    return TestPrerequisites.findUv();
  }

  public static void requireAvailable(boolean available, String description) {
    TestPrerequisites.require(available, description);
  }

  public static UvRunner uv(DiskCacheStore store, Supplier<IndexConfiguration> indexes) {
    return new UvRunner(uvBinary(), "test", store, indexes, System.getenv());
  }

  /// Returns a runner whose uv binary does not exist, so any attempt to run uv fails.
  public static UvRunner missingUv(DiskCacheStore store, Supplier<IndexConfiguration> indexes) {
    return new UvRunner(Path.of("/no/such/uv"), "test", store, indexes, Map.of());
  }

  public static IndexConfiguration findLinksConfig(Path folder) {
    return configuration(List.of(), List.of(folder.toUri()));
  }

  public static IndexConfiguration indexConfig(String... urls) {
    return configuration(Stream.of(urls).map(URI::create).map(IndexUrl::new).toList(), List.of());
  }

  private static IndexConfiguration configuration(List<IndexUrl> indexes, List<URI> findLinks) {
    return new IndexConfiguration(
        indexes,
        CaCertificates.DEFAULT,
        Optional.empty(),
        Optional.empty(),
        List.of(),
        Duration.ofSeconds(10),
        0,
        indexes.isEmpty(),
        findLinks,
        List.of(),
        PackageIndexSelector.NONE,
        Keyring.NONE);
  }

  /// Downloads the wheel of each pinned requirement into the cache.
  public static List<BuildToolWheel> downloadWheels(
      DiskCacheStore store, IndexConfiguration indexes, List<PinnedBuildRequirement> pins) {
    PackageIndexOptions options =
        new PackageIndexOptions(
            Optional.empty(),
            List.of(),
            List.of(),
            indexes.noIndex(),
            indexes.findLinks(),
            List.of());
    PackageIndexClient index = new PackageIndexClient(options, () -> indexes, System.getenv());
    return new BuildToolDownloader(store, index, PYTHON).fetchAll("foo 1.0", pins);
  }

  public static List<Requirement> requirements(String... texts) {
    return Stream.of(texts).map(Requirement::parse).toList();
  }

  /// Deletes all symlinks below `folder`. JUnit would otherwise warn about them when it cleans up a
  /// `@TempDir`.
  public static void deleteSymlinks(Path folder) throws IOException {
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path link : paths.filter(Files::isSymbolicLink).toList()) {
        Files.delete(link);
      }
    }
  }

  /// Writes a wheel with a valid module, a Python 2 module, a console script and a script in
  /// `.data/scripts`.
  public static Path writeWheel(Path folder, String name, String version, String... metadataLines)
      throws IOException {
    Files.createDirectories(folder);
    Path file = folder.resolve(name + "-" + version + "-py3-none-any.whl");
    String distInfo = name + "-" + version + ".dist-info/";
    StringBuilder metadata =
        new StringBuilder("Metadata-Version: 2.1\nName: " + name + "\nVersion: " + version + "\n");
    for (String line : metadataLines) {
      metadata.append(line).append('\n');
    }
    try (OutputStream out = Files.newOutputStream(file);
        ZipOutputStream zip = new ZipOutputStream(out)) {
      addEntry(zip, name + ".py", "def main():\n    print('" + name + " " + version + "')\n");
      addEntry(zip, name + "_old.py", "print 'no Python 3'\n");
      addEntry(
          zip,
          name + "-" + version + ".data/scripts/run-" + name,
          "#!python\nimport " + name + "\n" + name + ".main()\n");
      addEntry(zip, distInfo + "METADATA", metadata.toString());
      addEntry(
          zip,
          distInfo + "WHEEL",
          "Wheel-Version: 1.0\nGenerator: t\nRoot-Is-Purelib: true\nTag: py3-none-any\n");
      addEntry(
          zip,
          distInfo + "entry_points.txt",
          "[console_scripts]\n" + name + " = " + name + ":main\n");
      addEntry(zip, distInfo + "RECORD", "");
    }
    return file;
  }

  private static void addEntry(ZipOutputStream zip, String name, String text) throws IOException {
    ZipEntry entry = new ZipEntry(name);
    entry.setTimeLocal(LocalDateTime.of(2020, 1, 1, 0, 0));
    zip.putNextEntry(entry);
    zip.write(text.getBytes(StandardCharsets.UTF_8));
    zip.closeEntry();
  }

  public static BuildRequirementResolver resolver(UvRunner uv, InstantSource clock) {
    PackageIndexClient index =
        new PackageIndexClient(IndexOptionsFixture.DEFAULT, uv.indexes(), uv.environment());
    return new BuildRequirementResolver(uv, index, PYTHON, clock, CachePolicy.USE);
  }

  public static final BuildToolConstraints NO_CONSTRAINTS =
      new BuildToolConstraints(InstallerBuildSettings.NONE, List.of(), List.of(), List.of());
}
