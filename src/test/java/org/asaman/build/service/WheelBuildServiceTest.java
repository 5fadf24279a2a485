package org.asaman.build.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.CommandLineIndexOptions;
import org.asaman.build.request.RemoteServerOptions;
import org.asaman.build.steps.output.BuildResult;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.cluster.RemoteBuildClient;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.CommandScope;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.sync.check.WheelChecks;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the build engine through its Java API, without the command line.
final class WheelBuildServiceTest {
  private static final ProgressListener NO_OP_LISTENER = _ -> {};

  @TempDir Path folder;

  private WheelBuildService service;

  @BeforeEach
  void openService() {
    service =
        new WheelBuildService(
            folder.resolve("store"),
            "a test",
            TestPrerequisites.findUv(),
            System.getenv(),
            WheelChecks.ALL,
            RemoteBuildClient::connect);
  }

  @AfterEach
  void closeService() {
    service.close();
  }

  @Test
  void buildsWheelFromRequirementsFile() throws Exception {
    Path requirements = writeRequirements("one", "");
    BuildResult result =
        service.run(BuildRequest.of(requirements, folder.resolve("wheels")), NO_OP_LISTENER);
    assertThat(firstWheel(result)).exists().hasFileName("demo-1.0-py3-none-any.whl");
  }

  @Test
  void restoresWheelFromCacheWhenInputsAreUnchanged() throws Exception {
    Path sdist = new SdistBuilder("demo", "1.0").appendToBackend("").write(folder);
    String hash = Digest.of(Files.readAllBytes(sdist)).hash();
    Path requirements =
        Files.writeString(
            folder.resolve("r.txt"), "--no-index\n%s --hash=sha256:%s\n".formatted(sdist, hash));
    BuildRequest request = BuildRequest.of(requirements, folder.resolve("wheels"));
    List<ProgressEvent> firstEvents = Collections.synchronizedList(new ArrayList<>());
    Path wheel = firstWheel(CommandScope.run(() -> service.run(request, firstEvents::add)));
    byte[] originalBytes = Files.readAllBytes(wheel);
    Files.writeString(wheel, "something else");
    List<ProgressEvent> secondEvents = Collections.synchronizedList(new ArrayList<>());

    assertThat(firstWheel(CommandScope.run(() -> service.run(request, secondEvents::add))))
        .isEqualTo(wheel);

    assertThat(wheel).hasBinaryContent(originalBytes);
    assertThat(secondEvents).noneMatch(ProgressEvent.Phase.class::isInstance);
    assertThat(secondEvents.stream().filter(ProgressEvent.Warning.class::isInstance))
        .containsExactlyElementsOf(
            firstEvents.stream().filter(ProgressEvent.Warning.class::isInstance).toList());
    Files.writeString(requirements, Files.readString(requirements) + "\n");
    List<ProgressEvent> thirdEvents = Collections.synchronizedList(new ArrayList<>());
    assertThat(firstWheel(CommandScope.run(() -> service.run(request, thirdEvents::add))))
        .isEqualTo(wheel);
    assertThat(thirdEvents).anyMatch(ProgressEvent.Phase.class::isInstance);
  }

  @Test
  void rebuildsWhenSdistContentChanges() throws Exception {
    Path sdist = writeSdist("first");
    BuildRequest request = sdistRequest(sdist);
    assertThat(runHitsCache(request)).isFalse();
    assertThat(runHitsCache(request)).isTrue();

    FileTime originalModifiedTime = Files.getLastModifiedTime(sdist);
    Files.setLastModifiedTime(writeSdist("other"), originalModifiedTime);
    Files.writeString(folder.resolve("wheels/demo-1.0-py3-none-any.whl"), "another wheel");
    ProgressEvent replacedEvent = new ProgressEvent.WheelReplaced("demo-1.0-py3-none-any.whl");
    assertThat(runAndCollectEvents(request))
        .anyMatch(ProgressEvent.Phase.class::isInstance)
        .contains(replacedEvent);
    assertThat(runAndCollectEvents(request))
        .noneMatch(ProgressEvent.Phase.class::isInstance)
        .doesNotContain(replacedEvent);
    Files.writeString(folder.resolve("wheels/demo-1.0-py3-none-any.whl"), "another wheel");
    assertThat(runAndCollectEvents(request))
        .noneMatch(ProgressEvent.Phase.class::isInstance)
        .contains(replacedEvent);
  }

  @Test
  void doesNotCacheResultIfSdistChangesDuringBuild() throws Exception {
    Path sdist = writeSdist("first");
    byte[] originalBytes = Files.readAllBytes(sdist);
    ProgressListener sdistModifier =
        event -> {
          if (event instanceof ProgressEvent.WorkPlanned) {
            Path _ = writeSdist("other");
          }
        };
    assertThat(firstWheel(service.run(sdistRequest(sdist), sdistModifier))).exists();
    Files.write(sdist, originalBytes);
    assertThat(runHitsCache(sdistRequest(sdist))).isFalse();
  }

  @Test
  void invalidatesCacheWhenFindLinksFolderChanges() throws Exception {
    Path findLinks = Files.createDirectory(folder.resolve("links"));
    BuildRequest request = sdistRequest(writeSdist("first"), findLinks.toString());
    assertThat(runHitsCache(request)).isFalse();
    assertThat(runHitsCache(request)).isTrue();
    for (String content : List.of("added", "other")) {
      Path tool = Files.writeString(findLinks.resolve("tool-1.0.tar.gz"), content);
      Files.setLastModifiedTime(tool, FileTime.fromMillis(0));
      while (FileDependentResultCache.fingerprint(tool).isEmpty()) {
        Thread.sleep(100);
      }
      assertThat(runHitsCache(request)).isFalse();
      assertThat(runHitsCache(request)).isTrue();
    }
  }

  @Test
  void doesNotCacheBuildResultIfFindLinksPointsToHtmlFile() throws Exception {
    Path page = Files.writeString(folder.resolve("links.html"), "<html></html>");
    BuildRequest request = sdistRequest(writeSdist("first"), page.toString());
    assertThat(runHitsCache(request)).isFalse();
    assertThat(runHitsCache(request)).isFalse();
  }

  @Test
  void concurrentRequestsForSamePackageBuildItOnlyOnce() throws Exception {
    Path requirements = writeRequirements("one", "import time; time.sleep(1)");
    List<Future<BuildResult>> runs = new ArrayList<>();
    try (ExecutorService executor = Executors.newFixedThreadPool(3)) {
      for (int i = 0; i < 3; i++) {
        BuildRequest request = BuildRequest.of(requirements, folder.resolve("wheels" + i));
        runs.add(executor.submit(() -> service.run(request, NO_OP_LISTENER)));
      }
    }
    List<Boolean> cacheHits = new ArrayList<>();
    for (Future<BuildResult> run : runs) {
      PackageBuildOutcome outcome = run.get().outcomes().getFirst();
      cacheHits.add(outcome instanceof PackageBuildOutcome.Wheel wheel && wheel.cached());
    }
    assertThat(cacheHits).containsExactlyInAnyOrder(false, true, true);
  }

  @Test
  void interruptedRunKillsOnlyItsOwnProcesses() throws Exception {
    // Other test classes share this JVM, and their processes say nothing about this run.
    List<ProcessHandle> earlierProcesses = ProcessHandle.current().descendants().toList();
    Path slowRequirements = writeRequirements("endless", "import time; time.sleep(600)");
    Path fastRequirements = writeRequirements("other", "import time; time.sleep(2)");
    CountDownLatch buildStarted = new CountDownLatch(1);
    ProgressListener listener =
        event -> {
          if (event instanceof ProgressEvent.Phase phase && phase.phase().equals("build")) {
            buildStarted.countDown();
          }
        };
    try (ExecutorService executor = Executors.newFixedThreadPool(2)) {
      Future<BuildResult> cancelledRun =
          executor.submit(() ->
              service.run(BuildRequest.of(slowRequirements, folder.resolve("wheels")), listener));
      Future<BuildResult> survivingRun =
          executor.submit(() ->
              service.run(
                  BuildRequest.of(fastRequirements, folder.resolve("more")), NO_OP_LISTENER));
      buildStarted.await();
      // Give the build's sandbox time to start before cancelling the run.
      Thread.sleep(500);
      assertThat(cancelledRun.cancel(true)).isTrue();
      assertThat(firstWheel(survivingRun.get())).exists();
    }
    assertThat(ProcessHandle.current().descendants()).isSubsetOf(earlierProcesses);
  }

  @Test
  void writesSeparateLogsForBuildsOfSameRelease() throws Exception {
    for (String label : List.of("first", "second")) {
      Path requirements = writeRequirements(label, "print('said " + label + "')");
      assertThat(
              firstWheel(
                  service.run(
                      BuildRequest.of(requirements, folder.resolve(label + "s")), NO_OP_LISTENER)))
          .exists();
    }
    try (Stream<Path> logs = Files.list(folder.resolve("store/logs"))) {
      assertThat(logs.map(WheelBuildServiceTest::readString))
          .hasSize(2)
          .anyMatch(text -> text.contains("said first"))
          .anyMatch(text -> text.contains("said second"));
    }
  }

  @Test
  void staysUsableAfterMissingRequirementsFile() throws Exception {
    BuildRequest missingFileRequest =
        BuildRequest.of(folder.resolve("none.txt"), folder.resolve("wheels"));
    assertThatThrownBy(() -> service.run(missingFileRequest, NO_OP_LISTENER))
        .hasMessageContaining("none.txt");
    buildsWheelFromRequirementsFile();
  }

  private static Path firstWheel(BuildResult result) {
    if (result.outcomes().getFirst() instanceof PackageBuildOutcome.Wheel wheel) {
      return wheel.file();
    }
    throw new AssertionError(result.outcomes().toString());
  }

  private static String readString(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Writes an sdist whose build backend runs `backendCode`, and returns a requirements file that
  /// pins it.
  private Path writeRequirements(String name, String backendCode) throws Exception {
    Path projectFolder = Files.createDirectories(folder.resolve(name));
    Path sdist = new SdistBuilder("demo", "1.0").appendToBackend(backendCode).write(projectFolder);
    return Files.writeString(
        projectFolder.resolve("requirements.txt"),
        "--no-index --find-links %s\ndemo==1.0 --hash=sha256:%s\n"
            .formatted(projectFolder, Digest.of(Files.readAllBytes(sdist)).hash()));
  }

  private Path writeSdist(String content) {
    return new SdistBuilder("demo", "1.0")
        .appendToBackend("")
        .file("note.txt", content)
        .write(folder);
  }

  private BuildRequest sdistRequest(Path sdist, String... findLinks) {
    BuildRequest defaults = BuildRequest.of(sdist, folder.resolve("wheels"));
    return new BuildRequest(
        /* requirements= */ List.of(),
        List.of(sdist),
        /* projects= */ List.of(),
        /* noHash= */ false,
        /* lockRequiredBy= */ Optional.empty(),
        /* bundle= */ Optional.empty(),
        defaults.settings(),
        /* pythons= */ List.of(),
        defaults.sandbox(),
        /* rootfs= */ Optional.empty(),
        new CommandLineIndexOptions(
            /* indexUrl= */ Optional.empty(),
            /* extraIndexes= */ List.of(),
            /* buildRequirementsIndexUrl= */ Optional.empty(),
            /* trustedHosts= */ List.of(),
            /* findLinks= */ List.of(findLinks),
            /* noIndex= */ true,
            /* servePort= */ OptionalInt.empty()),
        RemoteServerOptions.NONE,
        DependencySelectionOptions.DEFAULT);
  }

  private List<ProgressEvent> runAndCollectEvents(BuildRequest request)
      throws InterruptedException {
    List<ProgressEvent> events = Collections.synchronizedList(new ArrayList<>());
    assertThat(firstWheel(service.run(request, events::add))).exists();
    return events;
  }

  private boolean runHitsCache(BuildRequest request) throws InterruptedException {
    return runAndCollectEvents(request).stream().noneMatch(ProgressEvent.Phase.class::isInstance);
  }
}
