package org.asaman.build.plan.buildrecord;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.buildenv.BuildEnvironmentVariables;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedBuildRequirement;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.build.request.BuildSettings;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.GitSource;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.ToolchainSpec;

/// Compares a wheel's recorded build inputs (`.build.json`) with the user's lock files and
/// settings. Ignores inputs that depend on the build machine, such as its system compiler.
public final class BuildRecordComparison {
  private static final int MAX_VALUE_CHARS = 300;

  private final ExpectedBuildInputs expected;
  private final BuildRecord.Inputs recorded;
  private final Set<Mismatch> mismatches = new LinkedHashSet<>();

  BuildRecordComparison(ExpectedBuildInputs expected, BuildRecord.Inputs recorded) {
    this.expected = expected;
    this.recorded = recorded;
  }

  /// A build input whose recorded and expected values differ. A missing value is the empty string.
  public record Mismatch(String input, String recorded, String expected) {
    @Override
    public String toString() {
      String recordedText = DisplayTextSanitizer.truncate(recorded, MAX_VALUE_CHARS);
      String expectedText = DisplayTextSanitizer.truncate(expected, MAX_VALUE_CHARS);
      return DisplayTextSanitizer.truncate(input, MAX_VALUE_CHARS)
          + " "
          + (expectedText.isEmpty()
              ? recordedText + " is only in the build record"
              : recordedText.isEmpty()
                  ? expectedText + " is missing from the build record"
                  : "is " + recordedText + " in the build record, expected " + expectedText);
    }
  }

  List<Mismatch> findMismatches() {
    expected.line().ifPresent(this::compareSource);
    expected
        .lockedPins()
        .ifPresent(pins -> {
          compareBuildTools(pins.lock(), pins.entry());
          compareLists("wrap", recorded.wraps().orElse(List.of()), pins.entry().pins().wrapLines());
          compareToolchain(
              pins.lock().toolchain().map(toolchain -> toolchain.with(pins.entry().pins())));
          pins.entry().source().ifPresent(_ -> compareLockEntry(pins.entry()));
        });
    compareSettings();

    compareEnvironment();
    return List.copyOf(mismatches);
  }

  List<Mismatch> findToolMismatches() {
    expected.lockedPins().ifPresent(pins -> compareBuildTools(pins.lock(), pins.entry()));
    return List.copyOf(mismatches);
  }

  private void compareSource(RequirementLine line) {
    List<String> hashes =
        line.hashes().stream()
            .filter(hash -> hash.algorithm().equals("sha256"))
            .map(Hash::hex)
            .toList();
    boolean hashDiffers =
        !hashes.isEmpty()
            && hashes.size() == line.hashes().size()
            && !hashes.contains(recorded.sdist().sha256());
    boolean commitDiffers =
        line.target() instanceof RequirementTarget.Git git
            && !recorded.sdist().filename().endsWith(git.source().archiveSuffix());
    if (expected
        .lockedPins()
        .map(pins -> !pins.entry().satisfies(line))
        .orElse(hashDiffers || commitDiffers)) {
      mismatches.add(new Mismatch("sdist", describeRecordedSdist(), "the one in " + line.origin()));
    }
  }

  private String describeRecordedSdist() {
    return recorded.sdist().filename() + " sha256:" + recorded.sdist().sha256();
  }

  private void compareLockEntry(LockedPackage entry) {
    BuildRecord.BuildSystem buildSystem = recorded.buildSystem();
    if (!expected.wheel().release().isBuildOf(entry.release())) {
      compare("version", expected.wheel().version(), entry.release().version());
    }
    compare(
        "sdist",
        describeRecordedSdist(),
        entry.sdist().filename() + " sha256:" + entry.sdist().sha256().orElseThrow());
    compare("build-backend", buildSystem.buildBackend(), entry.backend());
    compareLists("backend-path", buildSystem.backendPath(), entry.backendPath());
    compareLists(
        "requirement",
        buildSystem.requires(),
        entry.requires().stream().map(text -> Requirement.parse(text).toString()).toList());
    compareLists(
        "dynamic requirement",
        buildSystem.dynamicRequires().stream().sorted().toList(),
        entry.dynamicRequires());
    compareLists(
        "crate",
        recorded.crates(),
        entry.crates().crates().stream().map(Object::toString).toList());
    compareMaps(
        "file", hashContents(recorded.cargoLocks()), hashContents(entry.crates().generatedLocks()));
    compareLists(
        "setting",
        buildSystem.settings(),
        Stream.concat(entry.settings().stream(), entry.installer().lockLines().stream()).toList());
  }

  private static Map<String, String> hashContents(Map<String, String> files) {
    return groupByName(
        files.entrySet(),
        Map.Entry::getKey,
        file -> "sha256:" + Digest.ofUtf8(file.getValue()).hash());
  }

  private void compareBuildTools(BuildLock lock, LockedPackage entry) {
    List<BuildRecord.Requirement> tools = recorded.buildRequirements();
    compareMaps(
        "build dependency",
        groupByName(tools, BuildRecord.Requirement::name, tool -> versionAsLocked(entry, tool)),
        groupByName(
            entry.buildRequirements(),
            tool -> tool.name().value(),
            tool -> tool.version().toString()));
    for (PinnedBuildRequirement pin : lock.toolPins(entry)) {
      for (BuildRecord.Requirement tool : tools) {
        if (isSameRelease(pin.release(), tool) && !matchesLock(tool, pin, lock)) {
          String file = "%s sha256:%s (%s)".formatted(tool.filename(), tool.sha256(), tool.from());
          compare("build dependency " + tool.name(), file, "the file that the build lock selects");
        }
      }
    }
  }

  static boolean isFromIndex(BuildRecord.Requirement tool) {
    return tool.from().equals(BuildToolWheel.Origin.INDEX.toString());
  }

  private static boolean isSameRelease(Release release, BuildRecord.Requirement tool) {
    return release.name().value().equals(tool.name())
        && Version.tryParse(tool.version()).equals(Optional.of(release.version()));
  }

  /// Returns a build tool's version as it is written in the build lock file. This avoids reporting
  /// a mismatch between equal versions such as `1.0` and `1.0.0`.
  private static String versionAsLocked(LockedPackage entry, BuildRecord.Requirement tool) {
    return entry.buildRequirements().stream()
        .filter(release -> isSameRelease(release, tool))
        .map(release -> release.version().toString())
        .findFirst()
        .orElse(tool.version());
  }

  /// Returns true if a tool used by the build, such as setuptools, matches its pin in the build
  /// lock file.
  ///
  /// For a downloaded tool, the file name and hash must match. A tool built from source has no
  /// pinned wheel hash. Such a tool matches if the build lock file says to build it from source.
  private static boolean matchesLock(
      BuildRecord.Requirement tool, PinnedBuildRequirement pin, BuildLock lock) {
    LockedBuildRequirement lockedTool = lock.requirement(pin.release());
    List<DistributionFile> files = lock.filesFor(pin).orElseThrow();
    return (lockedTool.isFromProject() && !isFromIndex(tool))
        || (tool.from().equals(BuildToolWheel.Origin.SOURCE.toString())
            ? lockedTool.isSourceOnly() || (lock.fromSource() && !lockedTool.isBinaryAllowed())
            : files.stream()
                    .anyMatch(file ->
                        file.filename().equals(tool.filename())
                            && file.sha256().orElse(tool.sha256()).equals(tool.sha256()))
                && files.stream().noneMatch(file -> supersedes(file.filename(), tool.filename())));
  }

  /// Returns true if both wheels have the same compatibility tags, and the first has a higher build
  /// tag. Every installer then prefers the first.
  private static boolean supersedes(String fileName, String otherFileName) {
    Optional<WheelName> other = WheelName.tryParse(otherFileName);
    return WheelName.tryParse(fileName)
        .filter(name -> other.map(WheelName::tags).equals(Optional.of(name.tags())))
        .flatMap(WheelName::build)
        .filter(
            tag -> other.flatMap(WheelName::build).stream().allMatch(low -> low.compareTo(tag) < 0))
        .isPresent();
  }

  private void compareToolchain(Optional<PinnedToolchain> lockedToolchain) {
    Optional<BuildRecord.Compilers> recordedToolchain = recorded.pinnedToolchain();
    compare(
        "toolchain",
        recordedToolchain.map(BuildRecord.Compilers::spec).orElse(""),
        lockedToolchain.map(toolchain -> toolchain.spec().toString()).orElse(""));
    if (recordedToolchain.isPresent() && lockedToolchain.isPresent()) {
      compareMaps(
          "conda package",
          condaPackagesByName(recordedToolchain.get().packages()),
          condaPackagesByName(lockedToolchain.get().packageLines()));
    }
    if (lockedToolchain.filter(toolchain -> toolchain.spec().isHermetic()).isPresent()) {
      compare("root", recorded.root().map(BuildRecord.Root::digest).orElse(""), "");
    }
  }

  private static Map<String, String> condaPackagesByName(List<String> lines) {
    return groupByName(
        lines,
        line ->
            ExceptionTranslator.tryParse(() -> CondaPackage.parse(line).qualifiedName())
                .orElse("with a malformed line"),
        line -> line);
  }

  static boolean isHermetic(BuildRecord.Inputs inputs) {
    return inputs
        .pinnedToolchain()
        .filter(toolchain -> toolchain.spec().contains(ToolchainSpec.Component.PYTHON + "="))
        .isPresent();
  }

  /// Compares the settings in the build record with the user's current settings.
  ///
  /// Ignores pip and uv settings that only restrict tool versions, such as constraints. They often
  /// come from a config file that exists only on the build machine.
  private void compareSettings() {
    BuildRecord.BuildSystem buildSystem = recorded.buildSystem();
    PackageBuildConfig config = expected.effectiveConfig(recorded);
    compareLists(
        "setting",
        buildSystem.settings().stream()
            .filter(setting ->
                InstallerBuildSettings.Kind.fromLine(setting)
                    .map(InstallerBuildSettings.Kind::addsBuildInput)
                    .orElse(true))
            .toList(),
        config.toBuildRecordLines(expected.installerSettings().addedBuildInputs()));
    compareMaps(
        "config setting",
        buildSystem.configSettings(),
        PackageBuildConfig.mergeMaps(
            expected.installerSettings().configSettings(), config.configSettings()));
    compare("allow-network", recorded.network(), config.allowsNetwork());
    if (expected.line().isPresent()) {
      compare(
          "build-tag",
          expected.wheel().hasAutoBuildTag() ? "auto" : "",
          config.autoBuildTag() ? "auto" : "");
    }
  }

  /// Compares the options that the wheel was built with, such as `strip`, with the user's settings.
  /// Returns the mismatches.
  ///
  /// Skips options that the user has not set. They have no expected value, because the build lock
  /// file does not pin them either.
  List<Mismatch> findOverriddenSettings() {
    ProjectConfig config = expected.installer().config();
    BuildSettings.readEpoch(config)
        .ifPresent(epoch -> compare("source-date-epoch", recorded.sourceDateEpoch(), epoch));
    if (config
            .option(SettingKey.BUILD_DEPS)
            .equals(Optional.of(BuildDepsInstallMode.SOURCE.toString()))
        && recorded.buildRequirements().stream().anyMatch(BuildRecordComparison::isFromIndex)) {
      compare("build-deps", BuildDepsInstallMode.BINARY, BuildDepsInstallMode.SOURCE);
    }
    if (!expected.wheel().isForAnyPlatform()) {
      Optional<String> repairPlatform = recorded.repair().flatMap(BuildRecord.Repair::asked);
      boolean isStripped = recorded.repair().map(BuildRecord.Repair::strip).orElse(false);
      config
          .option(SettingKey.REPAIR)
          .ifPresent(_ -> compare("repair", repairPlatform.isPresent(), /* expectedValue= */ true));
      config
          .option(SettingKey.PLAT)
          .ifPresent(tag -> compare("plat", repairPlatform.orElse(""), tag));
      config
          .option(SettingKey.STRIP)
          .ifPresent(_ -> compare("strip", isStripped, /* expectedValue= */ true));
    }
    return List.copyOf(mismatches);
  }

  private void compareEnvironment() {
    // The build's HOME path contains the package version. The sdist may spell it `1.0` and the
    // wheel `1.0.0`, so use the spelling that appears in the recorded HOME.
    String home = recorded.environment().getOrDefault("HOME", "");
    Version version =
        Version.tryParse(recorded.version())
            .filter(spelling -> home.endsWith("-" + spelling + "/home"))
            .orElse(expected.wheel().version());
    Release release = new Release(expected.wheel().name(), version);
    // A container image can set any environment variable, and this check cannot read the image. So
    // if the wheel was built in an image, assume that the image set all variables in `.build.json`.
    // Forged variables cannot affect a rebuild, which takes its variables from the real image.
    SortedMap<String, String> imageVariables =
        new TreeMap<>(recorded.root().isPresent() ? recorded.environment() : Map.of());
    SortedMap<String, String> variables =
        new BuildEnvironmentVariables(
                recorded.sourceDateEpoch(),
                "",
                imageVariables,
                recorded.pinnedToolchain().isPresent() && !isHermetic(recorded),
                ToolchainSpec.recordedIn(recorded)
                    .map(ToolchainSpec::environmentVariables)
                    .orElse(Map.of()))
            .forBuild(
                release,
                GitSource.isCommitArchive(recorded.sdist().filename()),
                expected.extensionFlags(recorded),
                expected.environmentVariables(recorded),
                BuildVariant.NONE);
    variables.remove("PATH");
    compareMaps("variable", recorded.environment(), variables);
  }

  private static <T> Map<String, String> groupByName(
      Collection<T> items, Function<T, String> name, Function<T, String> value) {
    return items.stream()
        .collect(
            Collectors.groupingBy(name, Collectors.mapping(value, Collectors.joining(" and "))));
  }

  private void compare(String input, Object recordedValue, Object expectedValue) {
    if (!recordedValue.equals(expectedValue)) {
      mismatches.add(new Mismatch(input, recordedValue.toString(), expectedValue.toString()));
    }
  }

  private void compareMaps(
      String kind, Map<String, ?> recordedValues, Map<String, ?> expectedValues) {
    SortedSet<String> names = new TreeSet<>(recordedValues.keySet());
    names.addAll(expectedValues.keySet());
    names.removeIf(name -> Objects.equals(recordedValues.get(name), expectedValues.get(name)));
    for (String name : names) {
      String recordedValue = Objects.toString(recordedValues.get(name), "");
      String expectedValue = Objects.toString(expectedValues.get(name), "");
      mismatches.add(new Mismatch(kind + " " + name, recordedValue, expectedValue));
    }
  }

  private void compareLists(String kind, List<String> recordedValues, List<String> expectedValues) {
    if (Set.copyOf(recordedValues).equals(Set.copyOf(expectedValues))) {
      compare(kind + " order", recordedValues, expectedValues);
    }
    recordedValues.stream()
        .filter(value -> !expectedValues.contains(value))
        .forEach(value -> mismatches.add(new Mismatch(kind, value, "")));
    expectedValues.stream()
        .filter(value -> !recordedValues.contains(value))
        .forEach(value -> mismatches.add(new Mismatch(kind, "", value)));
  }
}
