package org.asaman.build.toolchain.hermetic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorOutputStream;
import org.asaman.build.conda.CondaRequirement;
import org.asaman.build.conda.CondaSolverResult;
import org.asaman.build.conda.CondaToolchainProvider;
import org.asaman.build.conda.RattlerCondaClient;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.PackageIndexClients;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.registry.CondaChannelClient;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/// Tests pin resolution with the real conda solver against a local channel of tiny packages.
final class CondaDependencyResolverTest {
  private static final PythonInterpreter PYTHON =
      PythonInterpreter.probe("python3", System.getenv());
  private static final String COMPILER_PACKAGES =
      "binutils_impl_linux-64 diffutils gawk gxx_impl_linux-64 gzip make patch pkg-config which zlib";

  @TempDir static Path scratch;
  @TempDir Path folder;

  private final List<String> messages = new ArrayList<>();
  private String version = "1.0";
  private Optional<Instant> cutoff = Optional.empty();

  /// The conda packages of the test channel, one per row: `name|version|dependencies|path=content`.
  ///
  /// An optional fifth column sets conda's `constrains` field, which limits the versions of other
  /// packages. Such a row gets the build string `lean` to keep its file name unique, as in
  /// `libtext-1.0-lean.tar.bz2`.
  private static final String CHANNEL_PACKAGES =
      """
      python|3.11||
      gxx_impl_linux-64|14.2||
      sysroot_linux-64|2.28||
      bound|1.0|python;libone|
      dated|1.0|python;libone <1;libxml <2|
      libxml|1.0||lib/libxml.so=1
      libxml|1.1||lib/libxml.so=1
      libxml|2.0||lib/libxml.so=2
      libxml-devel|2.0|libxml 2.0|
      libdraw|1.0||lib/pkgconfig/draw.pc=Requires.private: font >= 1
      font|1.0||share/pkgconfig/font.pc=Requires: xproto
      xorg-xorgproto|1.0||lib/pkgconfig/xproto.pc=
      maps|1.0|store;libstore|
      store|1.0|libtwo|lib/libstore.so=old
      libstore|2.0||lib/libstore.so=new
      icu|1.0||
      libtext|1.0|libone;icu|
      libtext|1.0|libone||icu <0.0a0
      libtext-devel|1.0|icu;libtext 1.0 0_cp311|
      libtext|1.1|libone;icu|
      libtext|1.1|libone||icu <0.0a0
      libtext-devel|1.1|icu;libtext 1.1 0_cp311|
      libone|1.1||
      libarrow|0.9||
      """;

  @BeforeAll
  static void writeChannel() throws IOException {
    Path linuxSubdir = Files.createDirectories(scratch.resolve("channel/linux-64"));
    String emptyPackages =
        COMPILER_PACKAGES.replace(" gxx_impl_linux-64", "")
            + " python_abi libstdcxx bash coreutils findutils grep libfaketime sed tar gfortran_impl_linux-64 libone libtwo ";
    Map<String, Object> packages = new TreeMap<>();
    for (String line :
        (CHANNEL_PACKAGES + emptyPackages.replace(" ", "|1.0||\n")).lines().toList()) {
      String[] row = line.split("\\|", -1);
      String[] file = (row[3].isEmpty() ? "nothing=" : row[3]).split("=", 2);
      String build = row.length > 4 ? "lean" : "0_cp311";
      Path archive = linuxSubdir.resolve(row[0] + "-" + row[1] + "-" + build + ".tar.bz2");
      try (var tar =
          new TarArchiveOutputStream(
              new BZip2CompressorOutputStream(Files.newOutputStream(archive)))) {
        TarArchiveEntry entry = new TarArchiveEntry(file[0]);
        entry.setSize(file[1].length());
        entry.setModTime(0);
        tar.putArchiveEntry(entry);
        tar.write(file[1].getBytes(UTF_8));
        tar.closeArchiveEntry();
      }
      Map<String, Object> entry =
          new TreeMap<>(
              Map.of(
                  "timestamp",
                  row[1].equals("1.0") || row[0].startsWith("gxx")
                      ? 1_600_000_000_000L
                      : 1_700_000_000_000L,
                  "name",
                  row[0],
                  "version",
                  row[1],
                  "build",
                  build,
                  "build_number",
                  0,
                  "subdir",
                  "linux-64",
                  "size",
                  Files.size(archive),
                  "sha256",
                  Digest.ofFile(archive).hash(),
                  "depends",
                  row[2].isEmpty() ? List.of() : List.of(row[2].split(";", -1))));
      entry.put("constrains", List.of(row).subList(4, row.length));
      packages.put(archive.getFileName().toString(), entry);
    }
    JsonMapper.shared()
        .writeValue(linuxSubdir.resolve("repodata.json"), Map.of("packages", packages));
    Files.writeString(
        Files.createDirectories(linuxSubdir.resolveSibling("noarch")).resolve("repodata.json"),
        "{}");
  }

  /// Creates an sdist, resolves the conda packages needed to build it, and returns their names.
  /// Also asserts that [CondaPinValidator] accepts these packages.
  ///
  /// @param sourceFile a file to create in the sdist, such as `a.c`
  /// @param wheelPlatform the platform tag of a dummy wheel to publish with the sdist, or `""` for
  ///   no wheel
  private List<String> resolvePins(
      String name, String sourceFile, String wheelPlatform, String settings) throws IOException {
    Path sdist =
        new SdistBuilder(name, version)
            .file(sourceFile, "libraries = ['draw', 'bound', 'absent']")
            .write(folder);
    if (!wheelPlatform.isEmpty()) {
      Files.createFile(
          folder.resolve(name + "-" + version + "-py3-none-" + wheelPlatform + ".whl"));
    }
    Files.writeString(
        folder.resolve("pyproject.toml"), "[tool.asaman.packages." + name + "]\n" + settings);
    try (DiskCacheStore store = DiskCacheStore.open(scratch.resolve("store"))) {
      CondaToolchainProvider toolchainProvider = createProvider(store);
      PackageIndexClient index = createIndex(store, "--no-index --find-links " + folder);
      SourcePackage source =
          new SourceFetcher(store, index, _ -> PrereleaseMode.IF_NEEDED, Version.parse("3.11"))
              .fetch(
                  new SdistFetchRequest.LocalFile(
                      sdist, SettingsFiles.beside(folder.resolve("r.txt"))));
      PinnedToolchain sharedToolchain =
          toolchainProvider.resolve(ToolchainSpec.parse("python=3.11,rules=2"));
      PackagePins pins =
          new CondaDependencyResolver(
                  store,
                  toolchainProvider,
                  sharedToolchain,
                  index,
                  PYTHON.markers(),
                  CachePolicy.USE,
                  event -> messages.add(event.toString()))
              .resolve(source);
      new CondaPinValidator(store, toolchainProvider, PYTHON.markers())
          .validate(
              PinnedBuildInputsFile.strict(sdist, PinnedBuildInputsFile.Kind.REQUIREMENTS_LOCK),
              source.with(pins),
              sharedToolchain.with(pins),
              _ -> {});
      return pins.packages().stream().map(CondaPackage::name).toList();
    }
  }

  private CondaToolchainProvider createProvider(DiskCacheStore store) throws IOException {
    return new CondaToolchainProvider(
        store,
        new RattlerCondaClient(
            store,
            createIndex(store, ""),
            PYTHON,
            TreeMap::new,
            Optional.of(scratch.resolve("channel").toString()),
            url ->
                new CondaChannelClient(
                    url, /* isMirror= */ true, IndexConfiguration.of(), Map.of(), store, _ -> {})),
        Optional.empty(),
        () -> cutoff,
        _ -> {});
  }

  private static PinnedToolchain resolveWithOldLibxml(CondaToolchainProvider toolchainProvider) {
    PinnedToolchain sharedToolchain =
        toolchainProvider.resolve(ToolchainSpec.parse("python=3.11,rules=2"));
    return new PinnedToolchain(
        sharedToolchain.spec(),
        toolchainProvider
            .resolve(
                sharedToolchain,
                List.of(CondaRequirement.Kind.NAMED.of("libxml=1.0")),
                CachePolicy.USE)
            .packages());
  }

  /// Creates a root file system that contains libxml and one other library, and returns the path of
  /// `libxml.so`. All calls use the same cache folder.
  private Path materializeLibxml(String otherLibrary) throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(scratch.resolve("store"))) {
      CondaToolchainProvider toolchainProvider = createProvider(store);
      PinnedToolchain sharedToolchain =
          toolchainProvider.resolve(ToolchainSpec.parse("python=3.11,rules=2"));
      List<CondaRequirement> libraries =
          Stream.of("libxml=2.0", otherLibrary).map(CondaRequirement.Kind.NAMED::of).toList();
      RootfsDirectory rootfs =
          toolchainProvider.materializeRootfs(
              new PinnedToolchain(
                  sharedToolchain.spec(),
                  toolchainProvider
                      .resolve(sharedToolchain, libraries, CachePolicy.USE)
                      .packages()));
      assertThat(store.has(Digest.ofUtf8("2"))).as("the library is a blob").isFalse();
      return rootfs.resolve("usr/lib/libxml.so");
    }
  }

  @Test
  void repairsCorruptLibrarySharedBySeveralRootFileSystems() throws IOException {
    Path library = materializeLibxml("libone");
    assertThat(Files.isSameFile(library, materializeLibxml("libstore"))).isTrue();

    FilePermissions.makeWorldReadable(library);
    Files.writeString(library, "X");
    assertThat(materializeLibxml("libone")).hasContent("2");
    assertThat(materializeLibxml("libstore")).hasContent("2");
    library = materializeLibxml("font");
    assertThat(library).hasContent("2");

    FilePermissions.makeWorldReadable(library);
    Files.writeString(library, "");
    assertThat(materializeLibxml("libdraw")).hasContent("2");
  }

  @Test
  void tellsUserIfPackageHasNewerBuiltInBuildSettings() throws IOException {
    var _ = resolvePins("numpy", "a.c", "", "libraries = []");
    assertThat(messages).noneMatch(line -> line.contains("newer default build settings"));
    version = "2.0";
    var _ = resolvePins("numpy", "a.c", "", "libraries = []");
    assertThat(messages)
        .anyMatch(line -> line.contains("numpy 2.0: asaman has newer default build settings"));
  }

  @Test
  void findsRequirementsThatNoPinnedPackageSatisfies() throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(scratch.resolve("store"))) {
      CondaToolchainProvider toolchainProvider = createProvider(store);
      List<CondaRequirement> requirements =
          Stream.of("libxml", "libxml=1", "libxml <2", "libxml=2.0", "libtwo")
              .map(CondaRequirement.Kind.NAMED::of)
              .toList();

      assertThat(
              toolchainProvider.findUnsatisfied(
                  resolveWithOldLibxml(toolchainProvider), requirements))
          .containsExactly("libtwo", "libxml=2.0");
    }
  }

  @Test
  void findsPackagesThatViolateCutoffDateOrVersionConstraint() throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(scratch.resolve("store"))) {
      CondaToolchainProvider toolchainProvider = createProvider(store);
      PinnedToolchain sharedToolchain =
          toolchainProvider.resolve(ToolchainSpec.parse("python=3.11,rules=2"));
      List<CondaRequirement> requirements =
          Stream.of("store", "libstore", "gxx_impl_linux-64")
              .map(CondaRequirement.Kind.NAMED::of)
              .toList();
      PinnedToolchain toolchain =
          new PinnedToolchain(
              sharedToolchain.spec(),
              toolchainProvider.resolve(sharedToolchain, requirements, CachePolicy.USE).packages());
      assertThat(
              toolchainProvider.findPublishedAfter(Instant.ofEpochSecond(1_650_000_000), toolchain))
          .map(CondaPackage::name)
          .containsExactly("libstore", "python", "sysroot_linux-64");
      assertThat(
              toolchainProvider.findViolations(
                  toolchain,
                  List.of(
                      CondaRequirement.Kind.NAMED.of("libstore>=2"),
                      CondaRequirement.Kind.TOOL.of("gxx_impl_linux-64 15.*"))))
          .containsExactly(
              "store 1.0 contains its own lib/libstore.so, which must come from libstore>=2",
              "gxx_impl_linux-64 14.2 does not satisfy gxx_impl_linux-64 15.*");
    }
  }

  @Test
  void reportsUpgradeBlockedByExcludeNewer() throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(scratch.resolve("store"))) {
      CondaToolchainProvider toolchainProvider = createProvider(store);
      PinnedToolchain toolchain = resolveWithOldLibxml(toolchainProvider);
      List<CondaPackage> library =
          toolchain.packages().stream().filter(pin -> pin.name().equals("libxml")).toList();
      List<CondaRequirement> constraints = List.of(CondaRequirement.Kind.NAMED.of("libxml <2"));

      assertThat(toolchainProvider.upgrade(toolchain, constraints, library).packages())
          .map(CondaPackage::displayName)
          .containsExactly("libxml 1.1");
      cutoff = Optional.of(Instant.ofEpochSecond(1_650_000_000));
      assertThat(toolchainProvider.upgrade(toolchain, constraints, library).heldBack())
          .containsExactly(
              new CondaSolverResult.HeldBackPackage(
                  "libxml", "1.1", "", "", /* isAfterCutoff= */ true));
    }
  }

  /// The channel has libxml 1.0, 1.1 and 2.0, but none of these builds.
  @ParameterizedTest
  @CsvSource({
    "0.9-h1a2b3c4_0, libxml 2.0",
    "1.1-h1a2b3c4_3, libxml 2.0",
    "2.0-h1a2b3c4_1, ''",
    "2.1-h1a2b3c4_0, ''"
  })
  void upgradesAWithdrawnBuildButNeverDowngradesIt(String withdrawnBuild, String newBuild)
      throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(scratch.resolve("store"))) {
      CondaToolchainProvider toolchainProvider = createProvider(store);
      List<CondaPackage> library =
          List.of(
              new CondaPackage("linux-64/libxml-" + withdrawnBuild + ".conda", Digest.ofUtf8("")));
      PinnedToolchain toolchain =
          resolveWithOldLibxml(toolchainProvider).with(new PackagePins(library, List.of()));

      CondaSolverResult solution = toolchainProvider.upgrade(toolchain, List.of(), library);

      assertThat(
              solution.packages().stream()
                  .map(CondaPackage::displayName)
                  .collect(Collectors.joining()))
          .isEqualTo(newBuild);
      assertThat(solution.withdrawnNames())
          .isEqualTo(newBuild.isEmpty() ? List.of("libxml") : List.of());
      assertThat(toolchainProvider.findHeldBack(toolchain, List.of(), library))
          .hasSize(newBuild.isEmpty() ? 0 : 1);
    }
  }

  @Test
  void keepsTheDetectedVersionBoundIfTheSettingChoosesOnlyAVariant() throws IOException {
    // Only libxml 2.0 has a package of headers, and the project asks for an older one.
    assertThat(resolvePins("dated", "a.c", "", "libraries = ['libxml=*=0*']"))
        .contains("libxml")
        .doesNotContain("libxml-devel");
    assertThat(resolvePins("dated", "a.c", "", "libraries = ['libxml']")).contains("libxml-devel");
  }

  private static List<String> fileNames(CondaSolverResult solution) {
    return solution.packages().stream().map(CondaPackage::fileName).toList();
  }

  @Test
  void prefersPackageVariantThatDoesNotNeedIcuLibrary() throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(scratch.resolve("store"))) {
      CondaToolchainProvider toolchainProvider = createProvider(store);
      PinnedToolchain sharedToolchain =
          toolchainProvider.resolve(ToolchainSpec.parse("python=3.11,rules=3"));
      Function<String, CondaSolverResult> resolve =
          names ->
              toolchainProvider.resolve(
                  sharedToolchain,
                  Stream.of(names.split(" ")).map(CondaRequirement.Kind.NAMED::of).toList(),
                  CachePolicy.USE);
      CondaSolverResult oldSolution = resolve.apply("libtext=1.0 libone=1.0");
      PinnedToolchain toolchain =
          new PinnedToolchain(sharedToolchain.spec(), oldSolution.packages());
      Function<String, CondaSolverResult> upgrade =
          name ->
              toolchainProvider.upgrade(
                  toolchain,
                  List.of(),
                  toolchain.packages().stream().filter(pin -> pin.name().equals(name)).toList());

      assertThat(fileNames(oldSolution))
          .contains("libtext-1.0-lean.tar.bz2", "libtext-devel-1.0-0_cp311.tar.bz2");
      assertThat(fileNames(resolve.apply("libtext icu"))).contains("libtext-1.1-0_cp311.tar.bz2");
      PinnedToolchain revision2Toolchain =
          toolchainProvider.resolve(ToolchainSpec.parse("python=3.11,rules=2"));
      assertThat(
              fileNames(
                  toolchainProvider.resolve(
                      revision2Toolchain,
                      List.of(CondaRequirement.Kind.NAMED.of("libtext")),
                      CachePolicy.USE)))
          .contains("libtext-1.1-0_cp311.tar.bz2");
      assertThat(fileNames(upgrade.apply("libone"))).containsExactly("libone-1.1-0_cp311.tar.bz2");
      assertThat(fileNames(upgrade.apply("libtext")))
          .containsExactlyInAnyOrder(
              "libtext-1.1-lean.tar.bz2", "libtext-devel-1.1-0_cp311.tar.bz2");
    }
  }

  @Test
  void suggestsNewestLibraryVersionIfRequestedOneDoesNotExist() {
    assertThatThrownBy(() -> resolvePins("plain", "a.c", "", "libraries = ['libarrow==1.0']"))
        .hasMessageContaining("needs libarrow 1.0, which is not on conda-forge")
        .hasMessageContaining("require plain==0.9, which matches the newest libarrow")
        .hasMessageContaining("--only-binary plain");
  }

  private PackageIndexClient createIndex(DiskCacheStore store, String options) throws IOException {
    SharedBuildResources resources =
        new SharedBuildResources("asaman", TestPrerequisites.findUv(), store, System.getenv());
    BuildRequest request =
        BuildRequest.of(Files.writeString(folder.resolve("r.txt"), options), folder);
    return PackageIndexClients.of(
            new BuildPlanner(resources, GroupAndExtraSelection.BUILD_DEFAULTS, _ -> {})
                .planWithoutPackages(request),
            resources,
            _ -> {})
        .sdistIndex();
  }

  @ParameterizedTest
  @CsvSource({"a.py, ''", "tests/a.c, ''", "a.c, any"})
  void pinsNoCompilersOrLibrariesForPurePythonPackage(String file, String platform)
      throws IOException {
    assertThat(resolvePins("bound", file, platform, "")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          plain | a.c   | ''           | ''                      | ''
          plain | a.py  | linux_x86_64 | ''                      | ''
          plain | a.f90 | ''           | ''                      | gfortran_impl_linux-64
          bound | a.c   | ''           | ''                      | libone
          plain | setup.py | linux_x86_64 | ''                   | libdraw font xorg-xorgproto
          plain | a.c   | ''           | libraries = ["libxml"]  | libxml libxml-devel
          plain | a.c   | ''           | libraries = ["maps"]    | maps libstore
          bound | a.c   | ''           | libraries = ["libtwo"]  | libone libtwo
          bound | a.c   | ''           | libraries = ["!libone"] | ''
          bound | a.c   | ''           | libraries = []          | ''
          """)
  void pinsCompilersAndLibrariesForNativeCode(
      String name, String file, String platform, String settings, String extraPackages)
      throws IOException {
    assertThat(resolvePins(name, file, platform, settings))
        .containsExactlyInAnyOrder(
            (COMPILER_PACKAGES + " " + extraPackages).strip().split(" ", -1));
  }

  @Test
  void tellsUserWhichSettingToFixIfLibraryIsUnknown() {
    assertThatThrownBy(() -> resolvePins("plain", "a.c", "", "libraries = ['none']"))
        .hasMessageContaining("check the names and versions in the package's `libraries` setting");
  }

  @Test
  void dropsUnsatisfiableVersionConstraintWithWarning() throws IOException {
    assertThat(resolvePins("dated", "a.c", "", "libraries = ['!bash']"))
        .contains("libone", "libxml")
        .doesNotContain("libxml-devel");
    assertThat(messages)
        .satisfiesExactly(
            message ->
                assertThat(message)
                    .contains("no compatible version", "libone <1: using another version"),
            message ->
                assertThat(message)
                    .contains(
                        "libxml 1.1 instead of the newest version, 2.0",
                        "the package's source, or conda-forge's build of it, requires libxml <2"),
            message ->
                assertThat(message)
                    .contains("excluding bash in the `libraries` setting has no effect"),
            message ->
                assertThat(message)
                    .contains("using conda-forge's libone, because conda-forge's own build"),
            message ->
                assertThat(message)
                    .contains("using conda-forge's libxml, because conda-forge's own build"));
  }

  @Test
  void rejectsPackagesWithConflictingSharedLibrary() {
    assertThatThrownBy(() -> resolvePins("plain", "a.c", "", "libraries = ['store', 'libstore']"))
        .hasMessageContaining("store 1.0 and libstore 2.0 both contain libstore.so");
  }

  @Test
  void appliesExcludeNewerToLibrariesButNotPinnedPython() throws IOException {
    cutoff = Optional.of(Instant.ofEpochSecond(1_650_000_000));
    assertThat(resolvePins("plain", "a.c", "", "libraries = ['libxml']"))
        .contains("libxml")
        .doesNotContain("libxml-devel");
  }
}
