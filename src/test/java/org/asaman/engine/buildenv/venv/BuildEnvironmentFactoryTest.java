package org.asaman.engine.buildenv.venv;

import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.LockFixture;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.UvRunner;
import static org.asaman.engine.buildenv.resolver.LockFixture.NEW;
import static org.asaman.engine.buildenv.resolver.LockFixture.NOW;
import static org.asaman.engine.buildenv.resolver.LockFixture.PYTHON;
import static org.asaman.engine.buildenv.resolver.LockFixture.requirements;
import static org.asaman.engine.buildenv.resolver.LockFixture.wheel;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildEnvironmentFactoryTest {
  @TempDir Path folder;
  private Path links;

  @BeforeEach
  void offerWheels() throws IOException {
    links = folder.resolve("my links");
    wheel(links, "back", "1.0", "Requires-Dist: low");
    wheel(links, "low", "2.0");
  }

  @AfterEach
  void deleteLinks() throws IOException {
    LockFixture.deleteLinks(folder);
  }

  private List<PinnedBuildRequirement> pins(CacheStore store) {
    IndexConfiguration indexes = LockFixture.folder(links);
    return LockFixture.resolver(LockFixture.uv(store, () -> indexes), InstantSource.fixed(NOW))
        .resolve("foo 1.0", requirements("back"), () -> NEW, LockFixture.NO_LIMITS)
        .pins();
  }

  private List<BuildToolWheel> wheels(CacheStore store) {
    return LockFixture.wheels(store, LockFixture.folder(links), pins(store));
  }

  private static Path laidOut(BuildEnvironmentFactory environments, List<BuildToolWheel> wheels) {
    return environments.onDisk("foo 1.0", environments.create("foo 1.0", wheels), wheels).folder();
  }

  private BuildEnvironmentFactory environments(CacheStore store) {
    IndexConfiguration indexes = LockFixture.folder(links);
    return new BuildEnvironmentFactory(LockFixture.uv(store, () -> indexes), PYTHON);
  }

  private static BuildEnvironmentFactory withoutUv(CacheStore store) {
    UvRunner none =
        LockFixture.noUv(
            store,
            () -> {
              throw new AssertionError("asked for");
            });
    return new BuildEnvironmentFactory(none, PYTHON);
  }

  private static String run(Path program, String... arguments) throws Exception {
    List<String> command =
        Stream.concat(Stream.of(program.toString()), Stream.of(arguments)).toList();
    var ended =
        new ChildProcess(
                command, Map.of("PATH", "/usr/bin:/bin"), Path.of("/"), "", Duration.ofMinutes(1))
            .run();
    assertThat(ended.errors()).isEmpty();
    return ended.output();
  }

  @Test
  void equalPinsGiveEqualTreesInStoresAtDifferentPlaces() {
    BuildEnvironment one;
    BuildEnvironment two;
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      one = environments(store).create("foo 1.0", wheels(store));
    }
    try (CacheStore store = CacheStore.open(folder.resolve("quite another/place"))) {
      two = environments(store).create("bar 1.0", wheels(store));
    }

    assertThat(two.entries()).isEqualTo(one.entries());
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void nothingInTheTreeNamesTheFolderItWasMadeIn() throws IOException {
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      BuildEnvironment environment = environments(store).create("foo 1.0", wheels(store));

      BuildEnvironmentFactory environments = environments(store);
      environments.input("foo 1.0", environments.of("foo 1.0", wheels(store))).storeFiles();
      assertThat(environment.entries())
          .extracting(BuildEnvironment.Entry::path)
          .isSorted()
          .contains(
              "bin/back",
              "bin/python",
              "bin/run-low",
              "pyvenv.cfg",
              PYTHON.sitePackages() + "/back.py")
          .noneMatch(
              path -> path.endsWith("/INSTALLER") || path.endsWith(".pyc") || path.equals(".lock"));
      for (BuildEnvironment.Entry entry : environment.entries()) {
        String content =
            switch (entry) {
              case BuildEnvironment.Entry.File file ->
                  new String(store.read(file.content()), StandardCharsets.UTF_8);
              case BuildEnvironment.Entry.Link link -> link.target();
            };
        assertThat(content).as(entry.path()).doesNotContain(folder.toString());
      }
    }
  }

  @Test
  void theFolderWorksWhereverItIs() throws Exception {
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      Path made = laidOut(environments(store), wheels(store));
      Path moved = folder.resolve("moved");
      run(Path.of("/bin/cp"), "-a", made.toString(), moved.toString());

      assertThat(run(moved.resolve("bin/back"))).isEqualTo("back 1.0\n");
      assertThat(run(moved.resolve("bin/run-low"))).isEqualTo("low 2.0\n");
      assertThat(
              run(
                  moved.resolve("bin/python"),
                  "-c",
                  "import sys, low; print(sys.prefix, low.__loader__.get_code('low').co_filename)"))
          .isEqualTo(moved + " " + moved + "/" + PYTHON.sitePackages() + "/low.py\n");
    }
  }

  @Test
  void aNameWithALineEndNamesNoOtherModule() throws Exception {
    Path other = Files.writeString(folder.resolve("other.py"), "answer = 42\n");
    Path tree = Files.createDirectory(folder.resolve("tree"));
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      Digest content = store.put(new byte[0]);
      String path = PYTHON.sitePackages() + "/a\n" + other;
      BuildEnvironment environment =
          new BuildEnvironment(
              content, List.of(new BuildEnvironment.Entry.File(path, /* executable= */ false, content)));
      new BytecodeCache(store, PYTHON).add(environment, new AppendOnlyDirectory(tree));
    }
    assertThat(folder.resolve("__pycache__")).doesNotExist();
  }

  @Test
  void theFolderIsReadableByEveryoneOfOneTimeAndHasBytecode() throws Exception {
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      Path tree = laidOut(environments(store), wheels(store));

      try (Stream<Path> paths = Files.walk(tree)) {
        assertThat(paths.filter(path -> !Files.isSymbolicLink(path)))
            .allSatisfy(path -> {
              assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                  .isIn(
                      Files.isDirectory(path)
                          ? List.of("rwxr-xr-x")
                          : List.of("rw-r--r--", "rwxr-xr-x"));
              assertThat(Files.getLastModifiedTime(path, LinkOption.NOFOLLOW_LINKS).toInstant())
                  .isEqualTo("2011-06-29T20:23:37Z");
            });
      }
      assertThat(Files.getPosixFilePermissions(tree.resolve("bin/back")))
          .isEqualTo(PosixFilePermissions.fromString("rwxr-xr-x"));
      try (Stream<Path> compiled =
          Files.list(tree.resolve(PYTHON.sitePackages() + "/__pycache__"))) {
        assertThat(compiled.filter(path -> path.getFileName().toString().startsWith("back.")))
            .singleElement()
            .satisfies(pyc -> {
              byte[] bytes = Files.readAllBytes(pyc);
              assertThat(bytes[4]).as("hash-based, unchecked").isEqualTo((byte) 1);
              assertThat(new String(bytes, StandardCharsets.ISO_8859_1))
                  .contains("back 1.0")
                  .doesNotContain(folder.toString());
            });
      }
    }
  }

  @Test
  void whatWasMadeBeforeNeedsNeitherUvNorAnIndex() throws IOException {
    BuildEnvironment first;
    List<BuildToolWheel> wheels;
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      wheels = wheels(store);
      first = environments(store).create("foo 1.0", wheels);
    }
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      BuildEnvironmentFactory environments = withoutUv(store);

      BuildEnvironment second = environments.create("bar 1.0", wheels.reversed());

      assertThat(second).isEqualTo(first);
      assertThat(laidOut(environments, wheels).resolve("bin/back")).isExecutable();
    }
  }

  @Test
  void anEmptyEnvironmentIsMadeWithoutUvAndIsAVirtualEnvironment() throws Exception {
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      BuildEnvironmentFactory environments = withoutUv(store);
      BuildEnvironment empty = environments.create("foo 1.0", List.of());
      Path made = laidOut(environments, List.of());

      assertThat(
              run(
                  made.resolve("bin/python3"),
                  "-I",
                  "-c",
                  "import sys; print(sys.prefix, sys.base_prefix)"))
          .isEqualTo(made + " " + PYTHON.basePrefix() + "\n");
      assertThat(empty.entries())
          .extracting(BuildEnvironment.Entry::path)
          .contains("pyvenv.cfg", "bin/python")
          .noneMatch(path -> path.contains("site-packages"));
    }
  }

  @Test
  void aFileWithOtherBytesThanResolvedIsRefused() throws IOException {
    List<PinnedBuildRequirement> pins;
    try (CacheStore store = CacheStore.open(folder.resolve("resolved"))) {
      pins = pins(store);
    }
    wheel(links, "low", "2.0", "Requires-Dist: evil");
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      AsamanException e =
          catchThrowableOfType(
              AsamanException.class,
              () -> LockFixture.wheels(store, LockFixture.folder(links), pins));

      assertThat(e.problem())
          .isInstanceOfSatisfying(
              Problem.Unresolved.class,
              p -> {
                assertThat(p.subject()).isEqualTo("foo 1.0");
                assertThat(p.detail())
                    .containsExactly("low 2.0: no file has a hash that was resolved");
                assertThat(p.hint()).contains("not the one that was resolved");
              });
    }
  }

  @Test
  void aWheelThatExpandsBeyondReasonIsNotUnpacked() throws IOException {
    Path bomb = folder.resolve("bomb-1.0-py3-none-any.whl");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(bomb))) {
      zip.putNextEntry(new ZipEntry("bomb.py"));
      for (int i = 0; i < 100; i++) {
        zip.write(new byte[1 << 20]);
      }
    }
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      BuildToolWheel low = wheels(store).getFirst();
      BuildToolWheel wheel =
          new BuildToolWheel(
              low.name(),
              low.version(),
              bomb.getFileName().toString(),
              store.putFile(bomb),
              BuildToolWheel.Origin.INDEX);
      assertThatThrownBy(() -> environments(store).create("foo 1.0", List.of(wheel)))
          .isInstanceOf(AsamanException.class)
          .hasMessageContaining("expands past the limit");
      try (Stream<Path> left = Files.walk(folder.resolve("store/tmp"))) {
        assertThat(left).noneMatch(path -> path.toString().contains("/wheels"));
      }
    }
  }

  @Test
  void aWheelThatWasAlteredInTheStoreIsNotInstalled() throws IOException {
    List<BuildToolWheel> wheels;
    Path content;
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      wheels = wheels(store);
      content = store.path(wheels.getFirst().digest());
    }
    Files.setPosixFilePermissions(content, PosixFilePermissions.fromString("rw-r--r--"));
    byte[] bytes = Files.readAllBytes(content);
    bytes[bytes.length / 2] ^= 1;
    Files.write(content, bytes);
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      AsamanException e =
          catchThrowableOfType(
              AsamanException.class, () -> environments(store).create("foo 1.0", wheels));

      assertThat(e.problem())
          .isInstanceOfSatisfying(
              Problem.BadFile.class, p -> assertThat(p.what()).contains("was changed"));
    }
  }

  @Test
  void twoProcessesMayMakeTheSameEnvironmentAtOnce() throws Exception {
    try (CacheStore one = CacheStore.open(folder.resolve("store"));
        CacheStore two = CacheStore.open(folder.resolve("store"));
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<BuildToolWheel> wheels = wheels(one);
      var first = threads.submit(() -> laidOut(environments(one), wheels));
      var second = threads.submit(() -> laidOut(environments(two), wheels));

      assertThat(first.get()).isEqualTo(second.get());
      assertThat(run(first.get().resolve("bin/back"))).isEqualTo("back 1.0\n");
    }
  }

  @Test
  void noLinkTakesThePlaceOfTheFolderForBytecode() throws IOException {
    Path tree = Files.createDirectory(folder.resolve("tree"));
    Files.writeString(tree.resolve("module.py"), "");
    Files.createSymbolicLink(tree.resolve("__pycache__"), folder);
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      assertThat(BuildEnvironment.take(tree, store).entries())
          .extracting(BuildEnvironment.Entry::path)
          .containsExactly("module.py");
    }
  }

  @Test
  void nothingIsWrittenThroughLinksOfAnEnvironment() throws IOException {
    Path elsewhere = Files.createDirectory(folder.resolve("elsewhere"));
    String packages = PYTHON.sitePackages();
    for (String link : List.of(packages + "/__pycache__", packages + "/package")) {
      try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
        Digest content = store.put(link.getBytes(StandardCharsets.UTF_8));
        Digest module = store.put("answer = 42\n".getBytes(StandardCharsets.UTF_8));
        BuildEnvironment environment =
            new BuildEnvironment(
                content,
                List.of(
                    new BuildEnvironment.Entry.Link(link, elsewhere.toString()),
                    new BuildEnvironment.Entry.File(
                        packages + "/module.py", /* executable= */ false, module),
                    new BuildEnvironment.Entry.File(
                        packages + "/package/module.py", /* executable= */ false, module)));
        assertThatThrownBy(() -> withoutUv(store).onDisk("foo 1.0", environment, List.of()))
            .hasMessageContaining("cannot create a build environment there");
      }
      assertThat(elsewhere).isEmptyDirectory();
    }
  }

  @Test
  void aFileWhereAnotherToolHasAFolderIsRefused() throws IOException {
    try (var low = FileSystems.newFileSystem(links.resolve("low-2.0-py3-none-any.whl"))) {
      Files.writeString(Files.createDirectory(low.getPath("back.py")).resolve("inner.py"), "");
    }
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      List<BuildToolWheel> wheels = wheels(store);
      assertThatThrownBy(() -> environments(store).create("foo 1.0", wheels))
          .hasMessage("foo 1.0: cannot install its build tools");
    }
  }

  @Test
  void bytecodeThatAToolBringsIsNotShared() throws IOException {
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      String pyc = PYTHON.sitePackages() + "/__pycache__/a." + PYTHON.cacheTag() + ".pyc";
      var module =
          new BuildEnvironment.Entry.File(
              PYTHON.sitePackages() + "/a.py", /* executable= */ false, store.put(new byte[0]));
      var planted =
          new BuildEnvironment.Entry.File(
              pyc.replace("pycache", "PYCACHE"), /* executable= */ false, module.content());
      AppendOnlyDirectory hostile = new AppendOnlyDirectory(store.temporaryFolder("hostile"));
      AppendOnlyDirectory other = new AppendOnlyDirectory(store.temporaryFolder("other"));
      Files.createFile(hostile.place(pyc));
      Files.createFile(other.place(module.path()));
      BytecodeCache bytecode = new BytecodeCache(store, PYTHON);
      bytecode.share(BuildEnvironment.part(List.of(module, planted)), hostile.path());
      bytecode.add(BuildEnvironment.part(List.of(module)), other);
      assertThat(other.path().resolve(pyc)).isNotEmptyFile();
    }
  }
}
