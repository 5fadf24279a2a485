package org.asaman.engine.service;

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
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.lock.file.PackageSelection;
import org.asaman.engine.build.output.BuildResult;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.IndexArguments;
import org.asaman.engine.service.request.RemoteServerOptions;
import org.asaman.engine.build.scheduler.PackageOutcome;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.Needed;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs that use the engine without the command line.
final class BuildServiceTest {
  private static final ProgressListener QUIET = _ -> {};

  @TempDir Path folder;

  private BuildService service;

  @BeforeEach
  void open() {
    service = new BuildService(folder.resolve("store"), "a test", Needed.uv(), System.getenv());
  }

  @AfterEach
  void close() {
    service.close();
  }

  @Test
  void buildsARequirementsFile() throws Exception {
    Path requirements = requirements("one", "");
    BuildResult result =
        service.run(BuildRequest.of(requirements, folder.resolve("wheels")), QUIET);
    assertThat(wheel(result)).exists().hasFileName("demo-1.0-py3-none-any.whl");
  }

  @Test
  void aRunInWhichNothingChangedOnlyLooksAtItsWheels() throws Exception {
    Path sdist = new SdistBuilder("demo", "1.0").backend("").write(folder);
    String hash = Digest.of(Files.readAllBytes(sdist)).hash();
    Path requirements =
        Files.writeString(
            folder.resolve("r.txt"), "--no-index\n%s --hash=sha256:%s\n".formatted(sdist, hash));
    BuildRequest request = BuildRequest.of(requirements, folder.resolve("wheels"));
    List<ProgressEvent> first = Collections.synchronizedList(new ArrayList<>());
    Path wheel = wheel(service.run(request, first::add));
    byte[] bytes = Files.readAllBytes(wheel);
    Files.writeString(wheel, "something else");
    List<ProgressEvent> second = Collections.synchronizedList(new ArrayList<>());

    assertThat(wheel(service.run(request, second::add))).isEqualTo(wheel);

    assertThat(wheel).hasBinaryContent(bytes);
    assertThat(second).noneMatch(ProgressEvent.Phase.class::isInstance);
    assertThat(second.stream().filter(ProgressEvent.Warning.class::isInstance))
        .containsExactlyElementsOf(first.stream().filter(ProgressEvent.Warning.class::isInstance).toList());
    Files.writeString(requirements, Files.readString(requirements) + "\n");
    List<ProgressEvent> third = Collections.synchronizedList(new ArrayList<>());
    assertThat(wheel(service.run(request, third::add))).isEqualTo(wheel);
    assertThat(third).anyMatch(ProgressEvent.Phase.class::isInstance);
  }

  @Test
  void aNamedSdistIsRememberedByItsContent() throws Exception {
    Path sdist = demo("first");
    BuildRequest request = named(sdist);
    assertThat(isRemembered(request)).isFalse();
    assertThat(isRemembered(request)).isTrue();

    FileTime time = Files.getLastModifiedTime(sdist);
    Files.setLastModifiedTime(demo("other"), time);
    Files.writeString(folder.resolve("wheels/demo-1.0-py3-none-any.whl"), "another wheel");
    ProgressEvent replaced = new ProgressEvent.Replaced("demo-1.0-py3-none-any.whl");
    assertThat(events(request)).anyMatch(ProgressEvent.Phase.class::isInstance).contains(replaced);
    assertThat(events(request)).noneMatch(ProgressEvent.Phase.class::isInstance).doesNotContain(replaced);
    Files.writeString(folder.resolve("wheels/demo-1.0-py3-none-any.whl"), "another wheel");
    assertThat(events(request)).noneMatch(ProgressEvent.Phase.class::isInstance).contains(replaced);
  }

  @Test
  void aRunIsNotRememberedIfItsSdistChangesMeanwhile() throws Exception {
    Path sdist = demo("first");
    byte[] first = Files.readAllBytes(sdist);
    ProgressListener changing =
        event -> {
          if (event instanceof ProgressEvent.Planned) {
            Path _ = demo("other");
          }
        };
    assertThat(wheel(service.run(named(sdist), changing))).exists();
    Files.write(sdist, first);
    assertThat(isRemembered(named(sdist))).isFalse();
  }

  @Test
  void aFindLinksFolderIsRememberedUntilItsFilesChange() throws Exception {
    Path links = Files.createDirectory(folder.resolve("links"));
    BuildRequest request = named(demo("first"), links.toString());
    assertThat(isRemembered(request)).isFalse();
    assertThat(isRemembered(request)).isTrue();
    for (String content : List.of("added", "other")) {
      Path tool = Files.writeString(links.resolve("tool-1.0.tar.gz"), content);
      Files.setLastModifiedTime(tool, FileTime.fromMillis(0));
      while (HostFileCache.identity(tool).isEmpty()) {
        Thread.sleep(100);
      }
      assertThat(isRemembered(request)).isFalse();
      assertThat(isRemembered(request)).isTrue();
    }
  }

  @Test
  void aFindLinksPageIsNeverRemembered() throws Exception {
    Path page = Files.writeString(folder.resolve("links.html"), "<html></html>");
    BuildRequest request = named(demo("first"), page.toString());
    assertThat(isRemembered(request)).isFalse();
    assertThat(isRemembered(request)).isFalse();
  }

  @Test
  void whatSeveralRunsWantAtOnceIsBuiltOnce() throws Exception {
    Path requirements = requirements("one", "import time; time.sleep(1)");
    List<Future<BuildResult>> runs = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(3)) {
      for (int i = 0; i < 3; i++) {
        BuildRequest request = BuildRequest.of(requirements, folder.resolve("wheels" + i));
        runs.add(threads.submit(() -> service.run(request, QUIET)));
      }
    }
    List<Boolean> cached = new ArrayList<>();
    for (Future<BuildResult> run : runs) {
      PackageOutcome outcome = run.get().outcomes().getFirst();
      cached.add(outcome instanceof PackageOutcome.Wheel wheel && wheel.cached());
    }
    assertThat(cached).containsExactlyInAnyOrder(false, true, true);
  }

  @Test
  void anInterruptedRunEndsAllThatItStartedAndNoOther() throws Exception {
    Path endless = requirements("endless", "import time; time.sleep(600)");
    Path other = requirements("other", "import time; time.sleep(2)");
    CountDownLatch builds = new CountDownLatch(1);
    ProgressListener watching =
        event -> {
          if (event instanceof ProgressEvent.Phase phase && phase.phase().equals("build")) {
            builds.countDown();
          }
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
      Future<BuildResult> ended =
          threads.submit(
              () -> service.run(BuildRequest.of(endless, folder.resolve("wheels")), watching));
      Future<BuildResult> goesOn =
          threads.submit(() -> service.run(BuildRequest.of(other, folder.resolve("more")), QUIET));
      builds.await();
      Thread.sleep(500); // until its sandbox is there, mostly
      assertThat(ended.cancel(true)).isTrue();
      assertThat(wheel(goesOn.get())).exists();
    }
    assertThat(ProcessHandle.current().descendants()).isEmpty();
  }

  @Test
  void twoBuildsOfOneReleaseHaveTheirOwnLogs() throws Exception {
    for (String said : List.of("first", "second")) {
      Path requirements = requirements(said, "print('said " + said + "')");
      assertThat(
              wheel(service.run(BuildRequest.of(requirements, folder.resolve(said + "s")), QUIET)))
          .exists();
    }
    try (Stream<Path> logs = Files.list(folder.resolve("store/logs"))) {
      assertThat(logs.map(BuildServiceTest::text))
          .hasSize(2)
          .anyMatch(text -> text.contains("said first"))
          .anyMatch(text -> text.contains("said second"));
    }
  }

  @Test
  void whatCannotBeReadIsRefusedAndTheServiceGoesOn() throws Exception {
    BuildRequest missing = BuildRequest.of(folder.resolve("none.txt"), folder.resolve("wheels"));
    assertThatThrownBy(() -> service.run(missing, QUIET)).hasMessageContaining("none.txt");
    buildsARequirementsFile();
  }

  private static Path wheel(BuildResult result) {
    if (result.outcomes().getFirst() instanceof PackageOutcome.Wheel wheel) {
      return wheel.file();
    }
    throw new AssertionError(result.outcomes().toString());
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// A requirements file with one sdist, whose backend runs some code.
  private Path requirements(String name, String code) throws Exception {
    Path place = Files.createDirectories(folder.resolve(name));
    Path sdist = new SdistBuilder("demo", "1.0").backend(code).write(place);
    return Files.writeString(
        place.resolve("requirements.txt"),
        "--no-index --find-links %s\ndemo==1.0 --hash=sha256:%s\n"
            .formatted(place, Digest.of(Files.readAllBytes(sdist)).hash()));
  }

  private Path demo(String note) {
    return new SdistBuilder("demo", "1.0").backend("").file("note.txt", note).write(folder);
  }

  private BuildRequest named(Path sdist, String... links) {
    BuildRequest usual = BuildRequest.of(sdist, folder.resolve("wheels"));
    return new BuildRequest(
        /* requirements= */ List.of(),
        List.of(sdist),
        /* projects= */ List.of(),
        /* noHash= */ false,
        /* lockedBy= */ Optional.empty(),
        /* bundle= */ Optional.empty(),
        usual.settings(),
        /* pythons= */ List.of(),
        usual.sandbox(),
        /* root= */ Optional.empty(),
        new IndexArguments(
            /* index= */ Optional.empty(),
            /* extraIndexes= */ List.of(),
            /* buildRequirements= */ Optional.empty(),
            /* trustedHosts= */ List.of(),
            /* findLinks= */ List.of(links),
            /* noIndex= */ true,
            /* ownPort= */ OptionalInt.empty()),
        RemoteServerOptions.NONE,
        PackageSelection.DEFAULT);
  }

  private List<ProgressEvent> events(BuildRequest request) throws InterruptedException {
    List<ProgressEvent> events = Collections.synchronizedList(new ArrayList<>());
    assertThat(wheel(service.run(request, events::add))).exists();
    return events;
  }

  private boolean isRemembered(BuildRequest request) throws InterruptedException {
    return events(request).stream().noneMatch(ProgressEvent.Phase.class::isInstance);
  }
}
