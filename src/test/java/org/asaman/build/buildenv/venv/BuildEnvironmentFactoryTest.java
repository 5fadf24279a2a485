package org.asaman.build.buildenv.venv;

import static org.asaman.build.buildenv.resolver.RequirementResolverFixture.CUTOFF_NOW;
import static org.asaman.build.buildenv.resolver.RequirementResolverFixture.NOW;
import static org.asaman.build.buildenv.resolver.RequirementResolverFixture.PYTHON;
import static org.asaman.build.buildenv.resolver.RequirementResolverFixture.requirements;
import static org.asaman.build.buildenv.resolver.RequirementResolverFixture.writeWheel;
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
import org.asaman.build.buildenv.resolver.RequirementResolverFixture;
import org.asaman.build.buildenv.resolver.UvRunner;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.files.ExtractionDirectory;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.process.ChildProcess;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildEnvironmentFactoryTest {
  @TempDir Path folder;
  private Path findLinks;

  @BeforeEach
  void writeWheels() throws IOException {
    findLinks = folder.resolve("my links");
    writeWheel(findLinks, "back", "1.0", "Requires-Dist: low");
    writeWheel(findLinks, "low", "2.0");
  }

  @AfterEach
  void deleteSymlinks() throws IOException {
    RequirementResolverFixture.deleteSymlinks(folder);
  }

  private List<PinnedBuildRequirement> resolvePins(DiskCacheStore store) {
    IndexConfiguration indexes = RequirementResolverFixture.findLinksConfig(findLinks);
    return RequirementResolverFixture.resolver(
            RequirementResolverFixture.uv(store, () -> indexes), InstantSource.fixed(NOW))
        .resolve(
            "foo 1.0",
            requirements("back"),
            () -> CUTOFF_NOW,
            RequirementResolverFixture.NO_CONSTRAINTS)
        .pins();
  }

  private List<BuildToolWheel> downloadWheels(DiskCacheStore store) {
    return RequirementResolverFixture.downloadWheels(
        store, RequirementResolverFixture.findLinksConfig(findLinks), resolvePins(store));
  }

  private static Path materialize(BuildEnvironmentFactory factory, List<BuildToolWheel> wheels) {
    return factory.materialize("foo 1.0", factory.create("foo 1.0", wheels), wheels).folder();
  }

  private BuildEnvironmentFactory newFactory(DiskCacheStore store) {
    IndexConfiguration indexes = RequirementResolverFixture.findLinksConfig(findLinks);
    return new BuildEnvironmentFactory(RequirementResolverFixture.uv(store, () -> indexes), PYTHON);
  }

  private static BuildEnvironmentFactory newFactoryWithoutUv(DiskCacheStore store) {
    UvRunner missingUv =
        RequirementResolverFixture.missingUv(
            store,
            () -> {
              throw new AssertionError("asked for");
            });
    return new BuildEnvironmentFactory(missingUv, PYTHON);
  }

  private static String run(Path program, String... arguments) throws Exception {
    List<String> command =
        Stream.concat(Stream.of(program.toString()), Stream.of(arguments)).toList();
    var result =
        new ChildProcess(
                command, Map.of("PATH", "/usr/bin:/bin"), Path.of("/"), "", Duration.ofMinutes(1))
            .run();
    assertThat(result.stderr()).isEmpty();
    return result.stdout();
  }

  @Test
  void installsToolWhoseRequirementsAreInvalid() throws Exception {
    Path file = writeWheel(findLinks, "old", "1.0", "Requires-Dist: pytz (>dev)");
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      BuildToolWheel wheel =
          new BuildToolWheel(
              ProjectName.of("old"),
              Version.parse("1.0"),
              String.valueOf(file.getFileName()),
              store.putFile(file),
              BuildToolWheel.Origin.INDEX);

      Path environment = materialize(newFactory(store), List.of(wheel));

      assertThat(run(environment.resolve("bin/run-old"))).contains("old 1.0");
    }
  }

  @Test
  void createsSameEnvironmentInDifferentCacheFolders() {
    BuildEnvironment first;
    BuildEnvironment second;
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      first = newFactory(store).create("foo 1.0", downloadWheels(store));
    }
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("quite another/place"))) {
      second = newFactory(store).create("bar 1.0", downloadWheels(store));
    }

    assertThat(second.entries()).isEqualTo(first.entries());
    assertThat(second.digest()).isEqualTo(first.digest());
  }

  @Test
  void doesNotEmbedInstallPathInFiles() throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      BuildEnvironment environment = newFactory(store).create("foo 1.0", downloadWheels(store));

      BuildEnvironmentFactory factory = newFactory(store);
      factory
          .asActionInput("foo 1.0", factory.prepare("foo 1.0", downloadWheels(store)))
          .storeFiles();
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
              case BuildEnvironment.Entry.Symlink link -> link.target();
            };
        assertThat(content).as(entry.path()).doesNotContain(folder.toString());
      }
    }
  }

  @Test
  void createsRelocatableVenv() throws Exception {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      Path venv = materialize(newFactory(store), downloadWheels(store));
      Path movedVenv = folder.resolve("moved");
      run(Path.of("/bin/cp"), "-a", venv.toString(), movedVenv.toString());

      assertThat(run(movedVenv.resolve("bin/back"))).isEqualTo("back 1.0\n");
      assertThat(run(movedVenv.resolve("bin/run-low"))).isEqualTo("low 2.0\n");
      assertThat(
              run(
                  movedVenv.resolve("bin/python"),
                  "-c",
                  "import sys, low; print(sys.prefix, low.__loader__.get_code('low').co_filename)"))
          .isEqualTo(movedVenv + " " + movedVenv + "/" + PYTHON.sitePackages() + "/low.py\n");
    }
  }

  @Test
  void newlineInFileNameCannotCreatePycFileOutsideVenv() throws Exception {
    Path outsideModule = Files.writeString(folder.resolve("other.py"), "answer = 42\n");
    Path venv = Files.createDirectory(folder.resolve("tree"));
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      Digest content = store.put(new byte[0]);
      String path = PYTHON.sitePackages() + "/a\n" + outsideModule;
      BuildEnvironment environment =
          new BuildEnvironment(
              content,
              List.of(new BuildEnvironment.Entry.File(path, /* executable= */ false, content)));
      new PythonBytecodeCache(store, PYTHON)
          .writeBytecode(environment, new ExtractionDirectory(venv));
    }
    assertThat(folder.resolve("__pycache__")).doesNotExist();
  }

  @Test
  void normalizesPermissionsTimestampsAndBytecode() throws Exception {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      Path venv = materialize(newFactory(store), downloadWheels(store));

      try (Stream<Path> paths = Files.walk(venv)) {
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
      assertThat(Files.getPosixFilePermissions(venv.resolve("bin/back")))
          .isEqualTo(PosixFilePermissions.fromString("rwxr-xr-x"));
      try (Stream<Path> pycFiles =
          Files.list(venv.resolve(PYTHON.sitePackages() + "/__pycache__"))) {
        assertThat(pycFiles.filter(path -> path.getFileName().toString().startsWith("back.")))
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
  void reusesCachedVenvWithoutRunningUv() throws IOException {
    BuildEnvironment first;
    List<BuildToolWheel> wheels;
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      wheels = downloadWheels(store);
      first = newFactory(store).create("foo 1.0", wheels);
    }
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      BuildEnvironmentFactory factory = newFactoryWithoutUv(store);

      BuildEnvironment second = factory.create("bar 1.0", wheels.reversed());

      assertThat(second).isEqualTo(first);
      assertThat(materialize(factory, wheels).resolve("bin/back")).isExecutable();
    }
  }

  @Test
  void createsEmptyVenvWithoutUv() throws Exception {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      BuildEnvironmentFactory factory = newFactoryWithoutUv(store);
      BuildEnvironment environment = factory.create("foo 1.0", List.of());
      Path venv = materialize(factory, List.of());

      assertThat(
              run(
                  venv.resolve("bin/python3"),
                  "-I",
                  "-c",
                  "import sys; print(sys.prefix, sys.base_prefix)"))
          .isEqualTo(venv + " " + PYTHON.basePrefix().toRealPath() + "\n");
      assertThat(environment.entries())
          .extracting(BuildEnvironment.Entry::path)
          .contains("pyvenv.cfg", "bin/python")
          .noneMatch(path -> path.contains("site-packages"));
    }
  }

  @Test
  void takesAPinnedToolFromALaterIndex() throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"));
        FakeIndex first = new FakeIndex();
        FakeIndex second = new FakeIndex()) {
      List<PinnedBuildRequirement> pins =
          resolvePins(store).stream().filter(pin -> pin.name().value().equals("low")).toList();
      String name = "low-2.0-py3-none-any.whl";
      FakeIndex _ = first.add("low", "low-1.0-py3-none-any.whl", new byte[1], Map.of());
      FakeIndex _ = second.add("low", name, Files.readAllBytes(findLinks.resolve(name)), Map.of());

      assertThat(
              RequirementResolverFixture.downloadWheels(
                  store,
                  RequirementResolverFixture.indexConfig(
                      first.url("/simple/").toString(), second.url("/simple/").toString()),
                  pins))
          .extracting(BuildToolWheel::fileName)
          .containsExactly(name);
    }
  }

  @Test
  void rejectsWheelChangedSinceResolution() throws IOException {
    List<PinnedBuildRequirement> pins;
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("resolved"))) {
      pins = resolvePins(store);
    }
    writeWheel(findLinks, "low", "2.0", "Requires-Dist: evil");
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      AsamanException e =
          catchThrowableOfType(
              AsamanException.class,
              () ->
                  RequirementResolverFixture.downloadWheels(
                      store, RequirementResolverFixture.findLinksConfig(findLinks), pins));

      assertThat(e.problem())
          .isInstanceOfSatisfying(
              Problem.UnresolvedBuildRequirements.class,
              problem -> {
                assertThat(problem.subject()).isEqualTo("foo 1.0");
                assertThat(problem.resolverOutput())
                    .containsExactly("low 2.0: no file on the index has the expected hash");
                assertThat(Hint.join(problem.hints()))
                    .contains("do not use the file", "may have been replaced");
              });
    }
  }

  @Test
  void rejectsZipBomb() throws IOException {
    Path bomb = folder.resolve("bomb-1.0-py3-none-any.whl");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(bomb))) {
      zip.putNextEntry(new ZipEntry("bomb.py"));
      for (int i = 0; i < 100; i++) {
        zip.write(new byte[1 << 20]);
      }
    }
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      BuildToolWheel template = downloadWheels(store).getFirst();
      BuildToolWheel wheel =
          new BuildToolWheel(
              template.name(),
              template.version(),
              bomb.getFileName().toString(),
              store.putFile(bomb),
              BuildToolWheel.Origin.INDEX);
      assertThatThrownBy(() -> newFactory(store).create("foo 1.0", List.of(wheel)))
          .isInstanceOf(AsamanException.class)
          .hasMessageContaining("expands past the limit");
      try (Stream<Path> tempFiles = Files.walk(folder.resolve("store/tmp"))) {
        assertThat(tempFiles).noneMatch(path -> path.toString().contains("/wheels"));
      }
    }
  }

  @Test
  void rejectsWheelCorruptedInCache() throws IOException {
    List<BuildToolWheel> wheels;
    Path cachedWheel;
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      wheels = downloadWheels(store);
      cachedWheel = store.verifiedPath(wheels.getFirst().digest());
    }
    Files.setPosixFilePermissions(cachedWheel, PosixFilePermissions.fromString("rw-r--r--"));
    byte[] bytes = Files.readAllBytes(cachedWheel);
    bytes[bytes.length / 2] ^= 1;
    Files.write(cachedWheel, bytes);
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      AsamanException e =
          catchThrowableOfType(
              AsamanException.class, () -> newFactory(store).create("foo 1.0", wheels));

      assertThat(e.problem())
          .isInstanceOfSatisfying(
              Problem.BadFile.class,
              problem -> assertThat(problem.message().summary()).contains("was changed"));
    }
  }

  @Test
  void twoThreadsCanCreateSameVenvAtOnce() throws Exception {
    try (DiskCacheStore firstStore = DiskCacheStore.open(folder.resolve("store"));
        DiskCacheStore secondStore = DiskCacheStore.open(folder.resolve("store"));
        var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      List<BuildToolWheel> wheels = downloadWheels(firstStore);
      var first = executor.submit(() -> materialize(newFactory(firstStore), wheels));
      var second = executor.submit(() -> materialize(newFactory(secondStore), wheels));

      assertThat(first.get()).isEqualTo(second.get());
      assertThat(run(first.get().resolve("bin/back"))).isEqualTo("back 1.0\n");
    }
  }

  @Test
  void venvSnapshotSkipsPycacheEvenIfItIsSymlink() throws IOException {
    Path venv = Files.createDirectory(folder.resolve("tree"));
    Files.writeString(venv.resolve("module.py"), "");
    Files.createSymbolicLink(venv.resolve("__pycache__"), folder);
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      assertThat(BuildEnvironment.snapshot(venv, store).entries())
          .extracting(BuildEnvironment.Entry::path)
          .containsExactly("module.py");
    }
  }

  @Test
  void doesNotWriteThroughSymlinks() throws IOException {
    Path outsideFolder = Files.createDirectory(folder.resolve("elsewhere"));
    String sitePackages = PYTHON.sitePackages();
    for (String link : List.of(sitePackages + "/__pycache__", sitePackages + "/package")) {
      try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
        Digest content = store.put(link.getBytes(StandardCharsets.UTF_8));
        Digest module = store.put("answer = 42\n".getBytes(StandardCharsets.UTF_8));
        BuildEnvironment environment =
            new BuildEnvironment(
                content,
                List.of(
                    new BuildEnvironment.Entry.Symlink(link, outsideFolder.toString()),
                    new BuildEnvironment.Entry.File(
                        sitePackages + "/module.py", /* executable= */ false, module),
                    new BuildEnvironment.Entry.File(
                        sitePackages + "/package/module.py", /* executable= */ false, module)));
        assertThatThrownBy(
                () -> newFactoryWithoutUv(store).materialize("foo 1.0", environment, List.of()))
            .hasMessageContaining("failed to create a build environment in the cache");
      }
      assertThat(outsideFolder).isEmptyDirectory();
    }
  }

  @Test
  void rejectsWheelsThatUseSamePathAsFileAndFolder() throws IOException {
    try (var wheelZip = FileSystems.newFileSystem(findLinks.resolve("low-2.0-py3-none-any.whl"))) {
      Files.writeString(Files.createDirectory(wheelZip.getPath("back.py")).resolve("inner.py"), "");
    }
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      List<BuildToolWheel> wheels = downloadWheels(store);
      assertThatThrownBy(() -> newFactory(store).create("foo 1.0", wheels))
          .hasMessage("failed to install the build dependencies of foo 1.0");
    }
  }

  @Test
  void doesNotReuseBytecodeShippedInWheel() throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      String pyc = PYTHON.sitePackages() + "/__pycache__/a." + PYTHON.cacheTag() + ".pyc";
      var module =
          new BuildEnvironment.Entry.File(
              PYTHON.sitePackages() + "/a.py", /* executable= */ false, store.put(new byte[0]));
      var plantedPyc =
          new BuildEnvironment.Entry.File(
              pyc.replace("pycache", "PYCACHE"), /* executable= */ false, module.content());
      ExtractionDirectory maliciousFolder =
          new ExtractionDirectory(store.createTempFolder("hostile"));
      ExtractionDirectory cleanFolder = new ExtractionDirectory(store.createTempFolder("other"));
      Files.createFile(maliciousFolder.prepareFile(pyc));
      Files.createFile(cleanFolder.prepareFile(module.path()));
      PythonBytecodeCache bytecodeCache = new PythonBytecodeCache(store, PYTHON);
      bytecodeCache.registerForReuse(
          BuildEnvironment.ofSubset(List.of(module, plantedPyc)), maliciousFolder.path());
      bytecodeCache.writeBytecode(BuildEnvironment.ofSubset(List.of(module)), cleanFolder);
      assertThat(cleanFolder.path().resolve(pyc)).isNotEmptyFile();
    }
  }
}
