package org.asaman.check.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.formats.applock.DirectDependencies;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsReader;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexOptionsFixture;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// In each test, the project already had `demo` and `kept`. Only `kept` is no update.
final class HiddenRequirementFinderTest {
  private static final String NO_CHAIN =
      ": is in your lock file, but neither your project nor a wheel that it needs requires it";
  private static final String HIDDEN =
      "demo: requires helper in its published metadata, but not in its wheel";
  private static final String PURE = "py3-none-any";

  @TempDir Path directory;
  private final FakeIndex index = new FakeIndex();
  private final Map<String, HiddenRequirementFinder.Dependency> dependencies = new TreeMap<>();
  private Set<ProjectName> previousNames = Set.of(ProjectName.of("demo"), ProjectName.of("kept"));
  private Instant uploadTime = Instant.parse("2024-01-01T00:00:00Z");

  @AfterEach
  void tearDown() {
    index.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "helper",
        "helper>=1.*",
        "helper; os_name == 'nt'",
        "helper; python_version < '3.10'",
        "helper; os_name ~= 'a'",
        "helper; invalid",
        "kept[Big_Extra]",
        "helper; extra == 'asked'"
      })
  void passesChainFromProject(String requirement) throws Exception {
    install("demo", requirement);
    publish("demo", PURE, requirement);
    install("kept", "helper; extra == 'big-extra'");
    install("helper", "leaf");
    install("leaf", "helper");
    assertThat(findWithManifest()).isEmpty();
    assertThat(findWithoutManifest()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"kept", "helper; extra == 'dev'", "helper; python_version < '0'"})
  void stopsCycleThatNothingRequires(String requirement) throws Exception {
    install("demo", requirement);
    install("helper", "helper", "leaf");
    install("leaf", "helper");
    assertThat(findWithManifest()).containsExactly("helper" + NO_CHAIN, "leaf" + NO_CHAIN);
    assertThat(findWithoutManifest()).isEmpty();

    publish("demo", PURE, "helper");
    assertThat(findWithManifest()).containsExactly(HIDDEN);
    assertThat(findWithoutManifest()).containsExactly(HIDDEN);
  }

  @ParameterizedTest
  @ValueSource(strings = {"kept[big]", "helper; os_name > 'a'"})
  void stopsHiddenExtraOrMarkerInAnyOfManyWheels(String requirement) throws Exception {
    install("demo", "kept");
    install("kept", "helper; extra == 'big'");
    install("helper");
    publish("demo", "py3-none-win32", requirement);
    for (int i = 0; i < 51; i++) {
      publish("demo", "py3-none-linux_" + i, "kept");
    }
    assertThat(findWithoutManifest()).containsExactly(HIDDEN);
  }

  @Test
  void stopsRequirementMovedToAnotherExtra() throws Exception {
    install("demo", "helper; extra == 'dev'");
    install("helper");
    publish("demo", PURE, "helper; extra == 'asked'");
    assertThat(findWithoutManifest()).containsExactly(HIDDEN);
  }

  @Test
  void readsMetadataOfUpdatedSdist() throws Exception {
    install("demo");
    install("helper");
    upload(
        "demo",
        new SdistBuilder("demo", "1.0")
            .file(
                "PKG-INFO",
                "Metadata-Version: 2.2\nName: demo\nVersion: 1.0\nRequires-Dist: helper\n")
            .write(directory));
    publish("demo", "py3-none-win32");
    assertThat(findWithoutManifest()).containsExactly(HIDDEN);
  }

  @Test
  void passesHiddenRequirementThatAHandwrittenLineNeedsToo() throws Exception {
    install("demo");
    publish("demo", PURE, "helper");
    install("helper");
    install("added", "helper");
    assertThat(findWithoutManifest()).isEmpty();
  }

  @Test
  void followsEveryExtraIfTheRequestedOnesAreUnknown() throws Exception {
    install("demo", "helper; extra == 'dev'");
    install("helper");
    install("stray");
    assertThat(find(new DirectDependencies(List.of(), Set.of(), false)))
        .containsExactly("stray" + NO_CHAIN);
  }

  @Test
  void stopsIfALockedFileOfAnUpdateWasDeleted() throws Exception {
    Path wheel = publish("demo", PURE);
    String hash = " --hash=sha256:" + FakeIndex.sha256(Files.readAllBytes(wheel));
    lock("demo", hash, Optional.of(wheel));
    lock("helper", hash, Optional.of(writeWheel("helper", PURE)));
    lock("kept", " --hash=sha256:" + "0".repeat(64), Optional.of(writeWheel("kept", PURE)));
    assertThat(findWithoutManifest()).isEmpty();
    FakeIndex _ = index.remove("demo");
    assertThat(findWithoutManifest())
        .containsExactly(
            "demo: may require helper in a locked file that the index no longer lists");
    assertThat(findWithManifest()).containsExactly("helper" + NO_CHAIN);
    lock("kept", "", Optional.empty());
    assertThat(findWithManifest()).isEqualTo(findWithoutManifest()).isNotEmpty();
  }

  @Test
  void stopsLateWheelOfKeptReleaseUnlessProjectIsNew() throws Exception {
    install("demo");
    install("kept");
    install("helper");
    publish("kept", PURE, "helper");
    assertThat(findWithoutManifest()).isEmpty();
    publish("kept", "py2-none-any");
    assertThat(findWithoutManifest())
        .containsExactly(
            "helper: is required by the published metadata of kept 1.0, but not by its wheel");
    previousNames = Set.of();
    assertThat(findWithoutManifest()).isEmpty();
  }

  @Test
  void letsLockedFileSpeakForAbsentWheel() throws Exception {
    lock("kept", "", Optional.empty());
    install("helper");
    install("stray");
    publish("kept", PURE, "helper");
    uploadTime = uploadTime.plus(Duration.ofDays(1));
    publish("kept", "py3-none-win32", "helper", "stray");
    assertThat(findWithManifest())
        .containsExactly(
            "stray: is required by the published metadata of kept 1.0, but not by its wheel");
  }

  @Test
  void readsFirstWheelIfOnlyTheSdistOfAnAbsentWheelIsLocked() throws Exception {
    lock("kept", "", Optional.empty(), ".tar.gz");
    upload("kept", new SdistBuilder("kept", "1.0").write(directory));
    install("helper");
    Instant releaseTime = uploadTime;
    uploadTime = releaseTime.plus(Duration.ofDays(2));
    publish("kept", "py3-none-win32", "helper; extra == 'dev'");
    assertThat(findWithoutManifest()).hasSize(1);
    uploadTime = releaseTime;
    publish("kept", PURE, "helper; extra == 'dev'");
    assertThat(findWithoutManifest()).isEmpty();
  }

  @Test
  void stopsHiddenPackageThatItsOwnExtraRequires() throws Exception {
    install("demo");
    publish("demo", PURE, "helper[big]; os_name == 'nt'");
    install("helper", "leaf; extra == 'big'");
    install("leaf", "helper");
    assertThat(findWithoutManifest()).containsExactly(HIDDEN);
  }

  @Test
  void asksIndexNothingIfWheelsExplainEveryPackage() throws Exception {
    install("demo", "helper");
    install("helper");
    assertThat(findWithManifest()).isEmpty();
    assertThat(index.requests()).isEmpty();
  }

  @Test
  void opensNoWheelIfNoPackageIsNew() throws Exception {
    lock("demo", "", Optional.of(directory.resolve("missing.whl")));
    assertThat(findWithManifest()).isEmpty();
  }

  @Test
  void ignoresNamesakeOfPackageFromUrl() throws Exception {
    install("helper");
    publish("demo", PURE, "helper");
    Path wheel = writeWheel("demo", PURE);
    RequirementLine line =
        new RequirementsReader(Map.of(), directory)
            .parseLines(directory.resolve("requirements.txt"), "demo @ " + wheel.toUri())
            .getFirst();
    dependencies.put(
        "demo",
        new HiddenRequirementFinder.Dependency(
            Release.parse("demo==1.0"),
            line,
            Optional.of(DistributionFile.of(wheel.toUri())),
            Optional.of(wheel),
            false));
    assertThat(findWithoutManifest()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {PURE, "py3-none-win32"})
  void readsLongMetadataOfPureOrNewestWheel(String tag) throws Exception {
    install("demo");
    install("helper");
    publish("demo", tag, "kept\nSummary: " + "x".repeat(1 << 20), "helper");
    if (tag.equals(PURE)) {
      publish("demo", "py3-none-win32");
    }
    assertThat(findWithoutManifest()).containsExactly(HIDDEN);
  }

  @Test
  void readsEachDistinctMetadataFileOnce() throws Exception {
    install("demo");
    install("helper");
    String metadata = "Requires-Dist: helper\n";
    for (String name : List.of("demo-1.0-py3-none-win32.whl", "demo-1.0-py3-none-win_amd64.whl")) {
      FakeIndex _ =
          index
              .add(
                  "demo",
                  name,
                  new byte[1],
                  Map.of("core-metadata", Map.of("sha256", Digest.ofUtf8(metadata).hash())))
              .addPage("/files/" + name + ".metadata", "text/plain", metadata);
    }
    assertThat(findWithoutManifest()).containsExactly(HIDDEN);
    assertThat(index.requests())
        .filteredOn(request -> request.path().startsWith("/files/"))
        .hasSize(1);
  }

  private Path writeWheel(String name, String tag, String... requirements) throws IOException {
    return new TestWheelWriter(Files.createTempDirectory(directory, ""))
        .add(
            name + "-1.0-" + tag + ".whl",
            name,
            "1.0",
            Stream.of(requirements)
                .map(text -> "Requires-Dist: " + text + "\n")
                .collect(Collectors.joining()),
            Map.of());
  }

  private Path publish(String name, String tag, String... requirements) throws IOException {
    Path wheel = writeWheel(name, tag, requirements);
    upload(name, wheel);
    return wheel;
  }

  private void upload(String name, Path file) throws IOException {
    uploadTime = uploadTime.plusSeconds(1);
    FakeIndex _ =
        index.add(
            name,
            String.valueOf(file.getFileName()),
            Files.readAllBytes(file),
            Map.of("core-metadata", false, "upload-time", uploadTime.toString()));
  }

  private void install(String name, String... requirements) throws IOException {
    lock(name, "", Optional.of(writeWheel(name, PURE, requirements)));
  }

  private void lock(String name, String hashes, Optional<Path> wheel) {
    lock(name, hashes, wheel, "-" + PURE + ".whl");
  }

  private void lock(String name, String hashes, Optional<Path> wheel, String fileSuffix) {
    RequirementLine line =
        new RequirementsReader(Map.of(), directory)
            .parseLines(directory.resolve("requirements.txt"), name + "==1.0" + hashes)
            .getFirst();
    dependencies.put(
        name,
        new HiddenRequirementFinder.Dependency(
            Release.parse(name + "==1.0"),
            line,
            Optional.of(DistributionFile.of(index.url("/files/" + name + "-1.0" + fileSuffix))),
            wheel,
            name.equals("kept")));
  }

  private List<String> findWithManifest() throws Exception {
    return find(
        new DirectDependencies(
            List.of(
                new DirectDependencies.Request(ProjectName.of("demo"), Set.of("asked"), _ -> true)),
            Set.of(),
            true));
  }

  private List<String> findWithoutManifest() throws Exception {
    return find(
        new DirectDependencies(
            List.of(),
            dependencies.keySet().stream().map(ProjectName::of).collect(Collectors.toSet()),
            false));
  }

  private List<String> find(DirectDependencies direct) throws Exception {
    HiddenRequirementFinder finder =
        new HiddenRequirementFinder(
            List.copyOf(dependencies.values()),
            previousNames,
            direct,
            List.of(Map.of("os_name", "posix", "python_version", "3.12")));
    List<String> findings = new ArrayList<>();
    try (DiskCacheStore store = DiskCacheStore.open(directory.resolve("cache"))) {
      PublishedDistributionFetcher fetcher =
          new PublishedDistributionFetcher(
              store,
              new PackageIndexClient(
                  IndexOptionsFixture.DEFAULT,
                  () -> IndexConfiguration.of(index.indexUrl()),
                  Map.of()));
      for (HiddenRequirementFinder.Dependency dependency : dependencies.values()) {
        if (!dependency.isKnown()) {
          finder
              .find(dependency.release(), fetcher)
              .forEach(finding ->
                  findings.add(
                      dependency.name() + ": " + finding.messageDetail().orElseThrow().text()));
        }
      }
    }
    return findings;
  }
}
