package org.asaman.engine.toolchain.hermetic;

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
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorOutputStream;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.index.registry.CondaChannelClient;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.plan.IndexClients;
import org.asaman.engine.plan.BuildPlanner;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.files.FileOwnership;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.BuildContext;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.CondaRequirement;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.RattlerClient;
import org.asaman.engine.toolchain.conda.CondaSolution;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.applock.DependencySelection;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.Prereleases;
import org.asaman.formats.requirements.Version;
import org.asaman.testing.Needed;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/// Runs conda's solver on a small channel of tiny packages.
final class CondaPinResolverTest {
  private static final Interpreter PYTHON = Interpreter.probe("python3", System.getenv());
  private static final String WITH_COMPILER =
      "binutils_impl_linux-64 diffutils gawk gxx_impl_linux-64 gzip make patch pkg-config which zlib";

  @TempDir static Path scratch;
  @TempDir Path folder;

  private final List<String> said = new ArrayList<>();
  private String version = "1.0";
  private Optional<Instant> cutoff = Optional.empty();

  /// Name, version, requirements, one file with its text, and perhaps a constraint, which makes it
  /// a second build.
  private static final String LIBRARIES =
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
    Path linux = Files.createDirectories(scratch.resolve("channel/linux-64"));
    String empty =
        WITH_COMPILER.replace(" gxx_impl_linux-64", "")
            + " python_abi libstdcxx bash coreutils findutils grep libfaketime sed tar gfortran_impl_linux-64 libone libtwo ";
    Map<String, Object> packages = new TreeMap<>();
    for (String line : (LIBRARIES + empty.replace(" ", "|1.0||\n")).lines().toList()) {
      String[] row = line.split("\\|", -1);
      String[] file = (row[3].isEmpty() ? "nothing=" : row[3]).split("=", 2);
      String build = row.length > 4 ? "lean" : "0_cp311";
      Path archive = linux.resolve(row[0] + "-" + row[1] + "-" + build + ".tar.bz2");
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
    JsonMapper.shared().writeValue(linux.resolve("repodata.json"), Map.of("packages", packages));
    Files.writeString(
        Files.createDirectories(linux.resolveSibling("noarch")).resolve("repodata.json"), "{}");
  }

  /// What a source with one more file gets, if its release has a wheel for this platform. The check
  /// of a lock must accept that.
  private List<String> pins(String name, String file, String platform, String settings)
      throws IOException {
    Path sdist =
        new SdistBuilder(name, version)
            .file(file, "libraries = ['draw', 'bound', 'absent']")
            .write(folder);
    if (!platform.isEmpty()) {
      Files.createFile(folder.resolve(name + "-" + version + "-py3-none-" + platform + ".whl"));
    }
    Files.writeString(
        folder.resolve("pyproject.toml"), "[tool.asaman.packages." + name + "]\n" + settings);
    try (CacheStore store = CacheStore.open(scratch.resolve("store"))) {
      CondaToolchainProvider channel = channel(store);
      IndexClient index = index(store, "--no-index --find-links " + folder);
      SourcePackage source =
          new SourceFetcher(store, index, _ -> Prereleases.IF_NEEDED, Version.parse("3.11"))
              .get(new SdistRequest.File(sdist, FileOwnership.settings(folder.resolve("r.txt"))));
      PinnedToolchain shared = channel.resolve(ToolchainSpec.parse("python=3.11,rules=2"));
      PackagePins pins =
          new CondaPinResolver(
                  store,
                  channel,
                  shared,
                  index,
                  PYTHON.markers(),
                  CachePolicy.USE,
                  event -> said.add(event.toString()))
              .of(source);
      new CondaPinCheck(store, channel, PYTHON.markers())
          .require(
              PinFile.strict(sdist, PinFile.Kind.REQUIREMENTS_LOCK),
              source.with(pins),
              shared.with(pins),
              _ -> {});
      return pins.packages().stream().map(CondaPackage::name).toList();
    }
  }

  private CondaToolchainProvider channel(CacheStore store) throws IOException {
    return new CondaToolchainProvider(
        store,
        new RattlerClient(
            store,
            index(store, ""),
            PYTHON,
            TreeMap::new,
            Optional.of(scratch.resolve("channel").toString()),
            address ->
                new CondaChannelClient(
                    address,
                    /* isMirror= */ true,
                    IndexConfiguration.of(),
                    Map.of(),
                    store,
                    _ -> {})),
        Optional.empty(),
        () -> cutoff,
        _ -> {});
  }

  private static PinnedToolchain withOldLibxml(CondaToolchainProvider channel) {
    PinnedToolchain shared = channel.resolve(ToolchainSpec.parse("python=3.11,rules=2"));
    return new PinnedToolchain(
        shared.spec(),
        channel
            .resolve(shared, List.of(CondaRequirement.Kind.NAMED.of("libxml=1.0")), CachePolicy.USE)
            .packages());
  }

  /// Lays out a root with libxml, as one run does. Returns the library's file in it.
  private Path libxmlInRoot(String otherLibrary) throws IOException {
    try (CacheStore store = CacheStore.open(scratch.resolve("store"))) {
      CondaToolchainProvider channel = channel(store);
      PinnedToolchain shared = channel.resolve(ToolchainSpec.parse("python=3.11,rules=2"));
      List<CondaRequirement> libraries =
          Stream.of("libxml=2.0", otherLibrary).map(CondaRequirement.Kind.NAMED::of).toList();
      RootfsDirectory root =
          channel.root(
              new PinnedToolchain(
                  shared.spec(), channel.resolve(shared, libraries, CachePolicy.USE).packages()));
      assertThat(store.has(Digest.ofUtf8("2"))).as("the library is a blob").isFalse();
      return root.at("usr/lib/libxml.so");
    }
  }

  @Test
  void rootsShareTheFilesOfAPackageButNeverADamagedOne() throws IOException {
    Path library = libxmlInRoot("libone");
    assertThat(Files.isSameFile(library, libxmlInRoot("libstore"))).isTrue();

    FilePermissions.readable(library);
    Files.writeString(library, "X");
    assertThat(libxmlInRoot("libone")).hasContent("2");
    assertThat(libxmlInRoot("libstore")).hasContent("2");
    library = libxmlInRoot("font");
    assertThat(library).hasContent("2");

    FilePermissions.readable(library);
    Files.writeString(library, "");
    assertThat(libxmlInRoot("libdraw")).hasContent("2");
  }

  @Test
  void anOlderLockHearsOfTheDefaultsOfNewerRules() throws IOException {
    var _ = pins("numpy", "a.c", "", "libraries = []");
    assertThat(said).noneMatch(line -> line.contains("newer build rules"));
    version = "2.0";
    var _ = pins("numpy", "a.c", "", "libraries = []");
    assertThat(said).anyMatch(line -> line.contains("numpy 2.0: newer build rules"));
  }

  @Test
  void findsTheSettingsThatNoPinMeets() throws IOException {
    try (CacheStore store = CacheStore.open(scratch.resolve("store"))) {
      CondaToolchainProvider channel = channel(store);
      List<CondaRequirement> settings =
          Stream.of("libxml", "libxml=1", "libxml <2", "libxml=2.0", "libtwo")
              .map(CondaRequirement.Kind.NAMED::of)
              .toList();

      assertThat(channel.unmet(withOldLibxml(channel), settings))
          .containsExactly("libtwo", "libxml=2.0");
    }
  }

  @Test
  void findsThePinsThatBreakADateOrABound() throws IOException {
    try (CacheStore store = CacheStore.open(scratch.resolve("store"))) {
      CondaToolchainProvider channel = channel(store);
      PinnedToolchain shared = channel.resolve(ToolchainSpec.parse("python=3.11,rules=2"));
      List<CondaRequirement> requests =
          Stream.of("store", "libstore", "gxx_impl_linux-64")
              .map(CondaRequirement.Kind.NAMED::of)
              .toList();
      PinnedToolchain root =
          new PinnedToolchain(
              shared.spec(), channel.resolve(shared, requests, CachePolicy.USE).packages());
      assertThat(channel.publishedAfter(Instant.ofEpochSecond(1_650_000_000), root))
          .map(CondaPackage::name)
          .containsExactly("libstore", "python", "sysroot_linux-64");
      assertThat(
              channel.violations(
                  root,
                  List.of(
                      CondaRequirement.Kind.NAMED.of("libstore>=2"),
                      CondaRequirement.Kind.TOOL.of("gxx_impl_linux-64 15.*"))))
          .containsExactly(
              "store 1.0 brings its own lib/libstore.so, which must come from libstore>=2",
              "gxx_impl_linux-64 14.2 does not meet gxx_impl_linux-64 15.*");
    }
  }

  @Test
  void anUpgradeNamesTheVersionThatOnlyTheCooldownExcludes() throws IOException {
    try (CacheStore store = CacheStore.open(scratch.resolve("store"))) {
      CondaToolchainProvider channel = channel(store);
      PinnedToolchain root = withOldLibxml(channel);
      List<CondaPackage> library =
          root.packages().stream().filter(pin -> pin.name().equals("libxml")).toList();
      List<CondaRequirement> bound = List.of(CondaRequirement.Kind.NAMED.of("libxml <2"));

      assertThat(channel.upgrade(root, bound, library).packages())
          .map(CondaPackage::subject)
          .containsExactly("libxml 1.1");
      cutoff = Optional.of(Instant.ofEpochSecond(1_650_000_000));
      assertThat(channel.upgrade(root, bound, library).heldBack())
          .containsExactly(new CondaSolution.HeldBack("libxml", "1.1", "", "", /* isTooNew= */ true));
    }
  }

  private static List<String> files(CondaSolution solution) {
    return solution.packages().stream().map(CondaPackage::fileName).toList();
  }

  @Test
  void takesALibraryWithoutIcuAndKeepsThatThroughUpgrades() throws IOException {
    try (CacheStore store = CacheStore.open(scratch.resolve("store"))) {
      CondaToolchainProvider channel = channel(store);
      PinnedToolchain shared = channel.resolve(ToolchainSpec.parse("python=3.11,rules=3"));
      Function<String, CondaSolution> choose =
          names ->
              channel.resolve(
                  shared,
                  Stream.of(names.split(" ")).map(CondaRequirement.Kind.NAMED::of).toList(),
                  CachePolicy.USE);
      CondaSolution old = choose.apply("libtext=1.0 libone=1.0");
      PinnedToolchain root = new PinnedToolchain(shared.spec(), old.packages());
      Function<String, CondaSolution> upgrade =
          name ->
              channel.upgrade(
                  root,
                  List.of(),
                  root.packages().stream().filter(pin -> pin.name().equals(name)).toList());

      assertThat(files(old))
          .contains("libtext-1.0-lean.tar.bz2", "libtext-devel-1.0-0_cp311.tar.bz2");
      assertThat(files(choose.apply("libtext icu"))).contains("libtext-1.1-0_cp311.tar.bz2");
      PinnedToolchain second = channel.resolve(ToolchainSpec.parse("python=3.11,rules=2"));
      assertThat(
              files(
                  channel.resolve(
                      second, List.of(CondaRequirement.Kind.NAMED.of("libtext")), CachePolicy.USE)))
          .contains("libtext-1.1-0_cp311.tar.bz2");
      assertThat(files(upgrade.apply("libone"))).containsExactly("libone-1.1-0_cp311.tar.bz2");
      assertThat(files(upgrade.apply("libtext")))
          .containsExactlyInAnyOrder(
              "libtext-1.1-lean.tar.bz2", "libtext-devel-1.1-0_cp311.tar.bz2");
    }
  }

  @Test
  void namesTheNewestVersionOfALibraryThatMustHaveThePackagesOwn() {
    assertThatThrownBy(() -> pins("plain", "a.c", "", "libraries = ['libarrow==1.0']"))
        .hasMessageContaining("needs libarrow 1.0, which conda-forge lacks")
        .hasMessageContaining("its newest is 0.9, so lock that version of plain, or")
        .hasMessageContaining("--only-binary plain");
  }

  private IndexClient index(CacheStore store, String options) throws IOException {
    BuildContext host = new BuildContext("asaman", Needed.uv(), store, System.getenv());
    BuildRequest request =
        BuildRequest.of(Files.writeString(folder.resolve("r.txt"), options), folder);
    return IndexClients.of(
            new BuildPlanner(host, DependencySelection.BUILD_DEFAULTS, _ -> {}).withoutPackages(request), host, _ -> {})
        .sdists();
  }

  @ParameterizedTest
  @CsvSource({"a.py, ''", "tests/a.c, ''", "a.c, any"})
  void aPurePackageGetsNothing(String file, String platform) throws IOException {
    assertThat(pins("bound", file, platform, "")).isEmpty();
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
  void machineCodeGetsCompilersAndItsOwnLibraries(
      String name, String file, String platform, String settings, String more) throws IOException {
    assertThat(pins(name, file, platform, settings))
        .containsExactlyInAnyOrder((WITH_COMPILER + " " + more).strip().split(" ", -1));
  }

  @Test
  void anUnknownLibraryNamesTheSetting() {
    assertThatThrownBy(() -> pins("plain", "a.c", "", "libraries = ['none']"))
        .hasMessageContaining("correct the setting 'libraries'");
  }

  @Test
  void dropsOnlyTheBoundThatNothingFitsAndSaysWhatItDid() throws IOException {
    assertThat(pins("dated", "a.c", "", "libraries = ['!bash']"))
        .contains("libone", "libxml")
        .doesNotContain("libxml-devel");
    assertThat(said)
        .satisfiesExactly(
            text -> assertThat(text).contains("nothing fits the bound 'libone <1'"),
            text ->
                assertThat(text)
                    .contains(
                        "libxml 1.1 is held behind 2.0, as its source, or conda-forge's build of it, requires libxml <2"),
            text -> assertThat(text).contains("\"!bash\" has no effect"));
  }

  @Test
  void refusesTwoPackagesWithOneLibrary() {
    assertThatThrownBy(() -> pins("plain", "a.c", "", "libraries = ['store', 'libstore']"))
        .hasMessageContaining("store 1.0 and libstore 2.0 of conda-forge both have libstore.so");
  }

  @Test
  void aCooldownHoldsLibrariesBackAndKeepsTheLockedPython() throws IOException {
    cutoff = Optional.of(Instant.ofEpochSecond(1_650_000_000));
    assertThat(pins("plain", "a.c", "", "libraries = ['libxml']"))
        .contains("libxml")
        .doesNotContain("libxml-devel");
  }
}
