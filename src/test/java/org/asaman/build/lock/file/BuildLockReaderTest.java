package org.asaman.build.lock.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.build.source.crates.LockedCrates;
import org.asaman.build.source.crates.OtherCrate;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.RegistryCrate;
import org.asaman.testing.FileOwnerChanger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BuildLockReaderTest {
  private static final LockedInterpreter CPYTHON =
      new LockedInterpreter("cpython", "3.11.7", "linux-x86_64", /* freeThreaded= */ false);

  @TempDir Path folder;

  private static DistributionFile file(String name, String url) {
    return new DistributionFile(
        name,
        URI.create(url),
        List.of(new Hash("sha256", "ab".repeat(32)), new Hash("sha512", "cd".repeat(64))),
        Optional.of(Instant.parse("2024-01-02T03:04:05.678901Z")),
        OptionalLong.of(12));
  }

  private static LockedPackage lockedPackage(String pin, String... buildRequirements) {
    Release release = Release.parse(pin);
    return new LockedPackage(
        release,
        Optional.of(
            file(
                release.name() + "-1.0.tar.gz", "https://h.invalid/" + release.name() + ".tar.gz")),
        /* requested= */ false,
        Optional.of(
            new ExcludeNewerCutoff(
                Instant.parse("2024-01-02T03:04:05Z"),
                ExcludeNewerCutoff.Reason.INTERPRETER_RELEASE)),
        new TreeSet<>(Set.of(ProjectName.of("undated"))),
        "back.end:obj",
        List.of("."),
        List.of("b >= 1; python_version > '3'", "\"odd\\ \ttext\u0001"),
        List.of("c"),
        List.of(buildRequirements).stream().map(Release::parse).toList(),
        List.of("environment A=\"quoted\"\nand more"),
        new LockedCrates(
            List.of(new RegistryCrate("itoa", "1.0.1", "ab".repeat(32))),
            List.of(OtherCrate.parse("fork 2.0.0 git"), OtherCrate.parse("copy 1.0.0 vendored")),
            new TreeMap<>(Map.of("rust/Cargo.lock", "version = 4\n\n[[package]]\nname = \"p\"\n"))),
        PackagePins.NONE,
        InstallerBuildSettings.NONE);
  }

  private static LockedBuildRequirement lockedTool(String pin, String... binaryOrigin) {
    Release release = Release.parse(pin);
    return new LockedBuildRequirement(
        release,
        List.of(
            file(release.name() + "-1.0-py3-none-any.whl", "https://h.invalid/x"),
            file(release.name() + "-1.0.tar.gz", "https://h.invalid/y")),
        List.of(binaryOrigin).stream()
            .map(origin -> BuildToolWheel.Origin.valueOf(origin))
            .findFirst());
  }

  private static BuildLock lock(
      BuildDepsInstallMode buildDeps,
      List<LockedPackage> packages,
      List<LockedBuildRequirement> requirements) {
    return new BuildLock(
        CPYTHON,
        buildDeps == BuildDepsInstallMode.SOURCE,
        new TreeMap<>(
            packages.stream().collect(Collectors.toMap(LockedPackage::release, entry -> entry))),
        new TreeMap<>(
            requirements.stream()
                .collect(Collectors.toMap(LockedBuildRequirement::release, tool -> tool))));
  }

  private static BuildLock cyclicLockWithSeed() {
    return cyclicLock(lockedTool("b==1.0", "SEED"));
  }

  private static BuildLock cyclicLockWithoutSeed() {
    return cyclicLock(lockedTool("b==1.0"));
  }

  private static BuildLock cyclicLock(LockedBuildRequirement toolB) {
    return lock(
        BuildDepsInstallMode.SOURCE,
        List.of(
            lockedPackage("a==1", "b==1.0", "d==4").withRequested(true),
            lockedPackage("b==1.0", "c==1"),
            lockedPackage("c==1", "b==1.0")),
        List.of(toolB, lockedTool("c==1"), lockedTool("d==4", "ALLOWED")));
  }

  @Test
  void rejectsLockFileOwnedByAnotherUser() throws IOException {
    Path requirements = Files.createFile(folder.resolve("r.txt"));
    assertThat(BuildLockFile.read(requirements)).isEmpty();
    Path lock = Files.createFile(BuildLockPaths.pathFor(requirements));
    FileOwnerChanger.assignToOtherUser(lock);
    Files.setAttribute(folder, "unix:mode", 01777);
    assertThatThrownBy(() -> BuildLockFile.read(requirements))
        .isInstanceOf(AsamanException.class)
        .hasMessageContainingAll(lock + ": refusing to use", "it belongs to ");
  }

  @Test
  void roundTripsLockWithLocalSdist() {
    BuildLock lock =
        lock(
            BuildDepsInstallMode.BINARY,
            List.of(
                new LockedPackage(
                    Release.parse("p==1"),
                    Optional.of(
                        file("p-1.tar.gz", folder.resolve("sub/p-1.tar.gz").toUri().toString())),
                    /* requested= */ true,
                    Optional.empty(),
                    new TreeSet<>(),
                    "x",
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    LockedCrates.NONE,
                    PackagePins.NONE,
                    InstallerBuildSettings.NONE)),
            List.of());
    String text =
        BuildLockWriter.render(
            new MultiTargetBuildLock(List.of(lock)), DependencySelectionOptions.DEFAULT, folder);

    assertThat(text).contains("path = \"sub/p-1.tar.gz\"");
    assertThat(BuildLockReader.read("shown", text, folder).first()).isEqualTo(lock);
    assertThat(BuildLockWriter.renderPortable(lock)).contains("path = \"p-1.tar.gz\"");
  }

  @Test
  void roundTripsQuotesAndNewlines() {
    BuildLock lock = cyclicLockWithSeed();
    String text =
        BuildLockWriter.render(
                new MultiTargetBuildLock(List.of(lock)), DependencySelectionOptions.DEFAULT, folder)
            .replace("\\\"odd\\\\ \\ttext\\u0001", "odd");

    BuildLock parsedLock = BuildLockReader.read("shown", text, folder).first();

    assertThat(
            BuildLockWriter.render(
                new MultiTargetBuildLock(List.of(parsedLock)),
                DependencySelectionOptions.DEFAULT,
                folder))
        .isEqualTo(text);
    assertThat(parsedLock.packages().firstEntry().getValue().settings())
        .containsExactly("environment A=\"quoted\"\nand more");
    assertThat(parsedLock.requirements()).isEqualTo(lock.requirements());
  }

  @Test
  void rejectsInvalidRequirementString() {
    AsamanException e =
        catchThrowableOfType(
            AsamanException.class,
            () ->
                BuildLockReader.read(
                    "shown",
                    BuildLockWriter.render(
                        new MultiTargetBuildLock(List.of(cyclicLockWithSeed())),
                        DependencySelectionOptions.DEFAULT,
                        folder),
                    folder));

    assertThat(e.problem())
        .isInstanceOfSatisfying(
            Problem.InvalidInput.class,
            problem -> assertThat(problem.message().summary()).startsWith("'requires': '\"odd"));
  }

  @Test
  void breaksBuildDependencyCycleWithPrebuiltWheel() {
    BuildDependencyGraph graph = new BuildDependencyGraph(cyclicLockWithSeed());

    assertThat(graph.findCycle()).isEmpty();
    assertThat(graph.origin(Release.parse("c==1"), Release.parse("b==1.0")))
        .isEqualTo(BuildToolWheel.Origin.SEED);
    assertThat(graph.origin(Release.parse("a==1"), Release.parse("b==1")))
        .isEqualTo(BuildToolWheel.Origin.SOURCE);
    assertThat(graph.origin(Release.parse("a==1"), Release.parse("d==4")))
        .isEqualTo(BuildToolWheel.Origin.ALLOWED);
    assertThat(graph.sourceDependencies(Release.parse("a==1")))
        .containsExactly(Release.parse("b==1"));
    assertThat(new BuildDependencyGraph(cyclicLockWithoutSeed()).findCycle())
        .containsExactlyInAnyOrder(Release.parse("b==1"), Release.parse("c==1"));
    assertThat(
            BuildLockAssembler.findUnbrokenCycles(
                cyclicLockWithoutSeed(), Set.of(), PackageSettingsFile.DEFAULT))
        .hasSize(1);
    assertThat(
            BuildLockAssembler.findUnbrokenCycles(
                cyclicLockWithoutSeed(), Set.of(ProjectName.of("c")), PackageSettingsFile.DEFAULT))
        .isEmpty();
    assertThat(
            BuildLockAssembler.markSeeds(
                cyclicLockWithoutSeed(), Set.of(ProjectName.of("d"), ProjectName.of("b"))))
        .isEqualTo(cyclicLockWithSeed());
  }

  @Test
  void detectsCycleInVeryLongDependencyChain() {
    List<LockedPackage> packages = new ArrayList<>();
    List<LockedBuildRequirement> requirements = new ArrayList<>();
    int length = 2000;
    for (int i = 0; i < length; i++) {
      packages.add(
          i + 1 < length
              ? lockedPackage("p" + i + "==1", "p" + (i + 1) + "==1").withRequested(i == 0)
              : lockedPackage("p" + i + "==1"));
      requirements.add(lockedTool("p" + i + "==1"));
    }
    BuildLock chainLock = lock(BuildDepsInstallMode.SOURCE, packages, requirements);
    assertThat(new BuildDependencyGraph(chainLock).findCycle()).isEmpty();
    assertThat(DependencyGraphFormat.TEXT.render(chainLock))
        .startsWith("p0 1 (requested)\n  p1 1\n");
    packages.set(length - 1, lockedPackage("p" + (length - 1) + "==1", "p0==1"));
    assertThat(
            new BuildDependencyGraph(lock(BuildDepsInstallMode.SOURCE, packages, requirements))
                .findCycle())
        .hasSize(length);
  }

  @Test
  void doesNotRewriteUnchangedLock() throws Exception {
    Path file = folder.resolve("x.build.toml");

    assertThat(
            BuildLockFile.write(
                new MultiTargetBuildLock(List.of(cyclicLockWithSeed())),
                DependencySelectionOptions.DEFAULT,
                file))
        .isTrue();
    assertThat(
            BuildLockFile.write(
                new MultiTargetBuildLock(List.of(cyclicLockWithSeed())),
                DependencySelectionOptions.DEFAULT,
                file))
        .isFalse();
    try (var files = Files.list(folder)) {
      assertThat(files).containsExactly(file);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "a/requirements.txt, a/requirements.build.toml",
    "requirements, requirements.build.toml",
    "requirements.in, requirements.in.build.toml",
    "../r.in.txt, ../r.in.build.toml",
    "uv.lock, uv.lock.build.toml",
    "pylock.toml, pylock.toml.build.toml",
  })
  void namesLockFileAfterRequirementsFile(Path input, Path lock) {
    assertThat(BuildLockPaths.pathFor(input)).isEqualTo(lock);
    assertThat(lock.toString()).doesNotMatch("pylock\\.[^.]+\\.toml");
  }

  @Test
  void roundTripsCompilerPinsAndRejectsInvalidOnes() {
    String pinSuffix = "-0.conda 5 sha256:" + "ab".repeat(32);
    var toolchain =
        Optional.of(
            PinnedToolchain.parse(
                "gcc=14.2",
                List.of(
                    "linux-64/gxx_impl_linux-64-14.2.0" + pinSuffix,
                    "noarch/sysroot_linux-64-2.28" + pinSuffix)));
    BuildLock emptyLock = lock(BuildDepsInstallMode.BINARY, List.of(), List.of());
    String text = BuildLockWriter.renderPortable(emptyLock.withToolchain(toolchain));
    assertThat(BuildLockReader.read("lock", text, folder).first().toolchain()).isEqualTo(toolchain);
    assertThat(BuildLockWriter.renderPortable(emptyLock)).doesNotContain("toolchain");
    assertThatThrownBy(() ->
            BuildLockReader.read("lock", text.replace("noarch/", "noarch/../../other/"), folder))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("PLATFORM/FILE");
    assertThatThrownBy(
            () -> BuildLockReader.read("lock", text.replace("14.2.0", "14.20.0"), folder))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("no package for gcc 14.2");
  }
}
