package org.asaman.engine.plan.buildrecord;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.conda.MesonWrapArchive;
import org.asaman.engine.conda.PackagePins;
import org.asaman.engine.conda.PinnedToolchain;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.plan.PackageBuildPlan;
import org.asaman.engine.plan.PinnedVersionsOrigin;
import org.asaman.engine.plan.packagemanager.PackageManagerBuildConfig;
import org.asaman.engine.request.BuildDepsInstallMode;
import org.asaman.engine.request.BuildSettings;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.engine.source.crates.RegistryCrate;
import org.asaman.engine.source.fetch.SdistFetchRequest;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.GitLfsPointerDetector;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;

/// A wheel and its build record, the `.build.json` file next to it. The record is untrusted.
///
/// @param explicitlyNamed true if the command line names this wheel file, rather than its folder
public record WheelWithBuildRecord(
    Path wheel, Digest digest, BuildRecord record, boolean explicitlyNamed) {
  static final Hint REBUILD_HINT =
      new Hint.Advice(
          "delete the wheel, and build it again with `asaman sync` or `asaman build`",
          "delete the wheel, and build it again with `asaman sync`");

  public WheelWithBuildRecord(Path wheel, Digest digest, BuildRecord record) {
    this(wheel, digest, record, /* explicitlyNamed= */ false);
  }

  public WheelWithBuildRecord withExplicitlyNamed(boolean isExplicitlyNamed) {
    return new WheelWithBuildRecord(wheel, digest, record, isExplicitlyNamed);
  }

  /// Reads a wheel's build record, and throws unless the wheel has the recorded hash.
  public static WheelWithBuildRecord read(Path wheel) {
    WheelWithBuildRecord result = readWithoutHashCheck(wheel);
    if (!result.matchesRecordedHash()) {
      throw new AsamanException(
          new Problem.HashMismatch(
              wheel.toString(),
              List.of("sha256:" + result.record.wheel().sha256()),
              "sha256:" + result.digest.hash()));
    }
    return result;
  }

  public boolean matchesRecordedHash() {
    return record.wheel().sha256().equals(digest.hash());
  }

  /// Like [#read], but accepts a wheel that has changed since its record was written.
  public static WheelWithBuildRecord readWithoutHashCheck(Path wheel) {
    return readWithoutHashCheck(wheel, WheelWithBuildRecord::hashWheel);
  }

  public static WheelWithBuildRecord readWithoutHashCheck(
      Path wheel, Function<Path, Digest> hasher) {
    GitLfsPointerDetector.rejectPointer(wheel);
    Path recordFile = Path.of(wheel + BuildRecord.SUFFIX);
    if (!Files.isRegularFile(recordFile)) {
      throw AsamanException.badFile(
          wheel,
          "the wheel's build record (its .build.json file) is missing",
          REBUILD_HINT,
          Hint.of("or test whether its source builds reproducibly with `asaman stress`"));
    }
    BuildRecord record = BuildRecord.read(recordFile);
    Digest digest = hasher.apply(wheel);
    if (!record.wheel().filename().equals(String.valueOf(wheel.getFileName()))) {
      throw AsamanException.badFile(
          wheel,
          "the wheel was renamed after it was built",
          Hint.of("rename it back to " + record.wheel().filename()));
    }

    if (!record.wheel().canonical()) {
      throw AsamanException.badFile(
          wheel,
          "a wheel that was built with `--raw` cannot be checked",
          Hint.of("test whether its source builds reproducibly with `asaman stress`"));
    }

    try {
      WheelWithBuildRecord result = new WheelWithBuildRecord(wheel, digest, record);
      if (!result.name().release().isBuildOf(result.release())) {
        throw AsamanException.badFile(
            wheel,
            Message.of("the wheel's .build.json file describes another package or version")
                .withDetail(
                    "it describes "
                        + DisplayTextSanitizer.truncate(result.release().displayName(), 100))
                .withDetail("the wheel or that file was renamed or edited after the build")
                .withHints(Hint.of("do not install this wheel"), REBUILD_HINT));
      }
      // Called only for validation: planRebuild throws if a field of the build record is malformed.
      PackageBuildPlan _ =
          result.planRebuild(
              new ExpectedBuildInputs(
                  result.name(),
                  recordFile,
                  Optional.empty(),
                  Optional.empty(),
                  PackageManagerBuildConfig.NONE));
      return result;
    } catch (IllegalArgumentException | DateTimeException e) {
      throw new AsamanException(
          new Problem.BadFile(
              recordFile.toString(),
              "the file is not a valid record of the wheel's build",
              REBUILD_HINT),
          e);
    }
  }

  /// Returns true if the package index offers the sdist that this wheel was built from. The sdist's
  /// hash and version must match the wheel's build record.
  public boolean isSdistOnIndex(PackageIndexClient index) {
    return index
        .locateFile(release().name(), recordedSdist())
        .filter(file -> !file.hashes().isEmpty() && !file.isWheel())
        .flatMap(file -> file.version(release().name()))
        .equals(Optional.of(release().version()));
  }

  public WheelName name() {
    return WheelName.parse(record.wheel().filename());
  }

  public Release release() {
    return new Release(
        ProjectName.of(record.inputs().name()), Version.parse(record.inputs().version()));
  }

  public static Digest hashWheel(Path wheel) {
    return ExceptionTranslator.read(wheel, () -> Digest.ofFile(wheel));
  }

  /// Returns the plan to rebuild this wheel. Takes each build input from the user's lock files and
  /// settings if possible, and otherwise from the wheel's untrusted `.build.json` file.
  public PackageBuildPlan planRebuild(ExpectedBuildInputs expected) {
    BuildRecord.Inputs inputs = record.inputs();
    if (inputs.sourceDateEpoch() < 0 || inputs.sourceDateEpoch() > BuildSettings.MAX_EPOCH) {
      throw new IllegalArgumentException("the source date epoch is out of range");
    }
    Path recordFile = Path.of(wheel + BuildRecord.SUFFIX);
    PackageManagerBuildConfig installer = expected.installer();
    Optional<PinnedVersionsOrigin.Locked> lockedPins =
        expected.lockedPins().filter(_ -> expected.line().isPresent());
    RequirementLine line = expected.line().orElseGet(() -> unhashedRequirement(recordFile));
    Optional<DistributionFile> sdist =
        lockedPins
            .map(pins -> pins.entry().sdist())
            .or(() ->
                Optional.of(recordedSdist())
                    .filter(_ -> line.target() instanceof RequirementTarget.Named));
    List<PinnedBuildRequirement> tools =
        inputs.buildRequirements().stream().map(WheelWithBuildRecord::toPin).toList();
    // Reuse the recorded build tools only if all of them are wheels from the index. Otherwise
    // resolve them again, as in a normal build.
    boolean allToolsFromIndex =
        inputs.buildRequirements().stream().allMatch(BuildRecordComparison::isFromIndex)
            && tools.stream()
                .map(PinnedBuildRequirement::name)
                .noneMatch(name ->
                    installer.nonIndexSources().containsKey(name)
                        || expected.installerSettings().isNoBinary(name));
    PinnedVersionsOrigin recordedPins =
        new PinnedVersionsOrigin.Recorded(
            new PinnedBuildInputsFile(recordFile, PinnedBuildInputsFile.Kind.RECORD_OR_RECIPE),
            Optional.of(tools).filter(_ -> allToolsFromIndex),
            inputs.buildSystem().dynamicRequires(),
            new LockedCrates(
                inputs.crates().stream().map(RegistryCrate::parse).toList(),
                List.of(),
                inputs.cargoLocks()),
            inputs
                .pinnedToolchain()
                .map(toolchain -> PinnedToolchain.parse(toolchain.spec(), toolchain.packages())),
            new PackagePins(
                List.of(),
                expected.extensionFlags(inputs),
                inputs
                    .wraps()
                    .filter(_ -> ExpectedBuildInputs.recordedRules(inputs).pinsMesonWraps())
                    .orElse(List.of())
                    .stream()
                    .map(MesonWrapArchive::parse)
                    .toList()));
    ProjectConfig config =
        expected.line().isPresent()
            ? installer.config()
            : installer.config().withAutoBuildTag(name().hasAutoBuildTag());
    return new PackageBuildPlan(
        new SdistFetchRequest.FromRequirement(
            line, config.withPatchesAsLockedIn(inputs.buildSystem().settings()), sdist),
        lockedPins.isPresent() ? lockedPins.get() : recordedPins,
        installer);
  }

  /// Returns a copy of `runSettings` with the options of the original build, such as its
  /// `SOURCE_DATE_EPOCH`.
  public BuildSettings rebuildSettings(BuildSettings runSettings, ExpectedBuildInputs expected) {
    return runSettings.forRebuild(
        wheel.resolveSibling(""),
        record.inputs().sourceDateEpoch(),
        buildDepsMode(expected),
        repairSettings());
  }

  /// Returns the auditwheel settings that this wheel was built with, for use in a rebuild.
  ///
  /// With `--hermetic`, auditwheel's platform tag defaults to `auto`. If such a build recorded
  /// `auto`, the returned settings therefore leave the tag unset.
  public WheelRepairSettings repairSettings() {
    BuildRecord.Repair repair = record.inputs().repair().orElse(null);
    if (repair == null) {
      return WheelRepairSettings.NONE;
    }
    boolean isHermetic = BuildRecordComparison.isHermetic(record.inputs());
    return new WheelRepairSettings(
        repair.asked().filter(tag -> !(isHermetic && tag.equals(WheelRepairSettings.AUTO))),
        repair.strip());
  }

  /// Returns the `--build-deps` mode that the wheel was built with, so that a rebuild can use the
  /// same mode.
  ///
  /// Checks the wheel's `.build.json` file as well as the build lock file. The user may have passed
  /// `--build-deps=source` when locking, but not when building.
  public BuildDepsInstallMode buildDepsMode(ExpectedBuildInputs expected) {
    boolean fromSource =
        expected.lockedPins().filter(pins -> pins.lock().fromSource()).isPresent()
            && expected.line().isPresent()
            && record.inputs().buildRequirements().stream()
                .noneMatch(BuildRecordComparison::isFromIndex);
    return fromSource ? BuildDepsInstallMode.SOURCE : BuildDepsInstallMode.BINARY;
  }

  /// Returns the command-line options that are needed to reproduce this wheel, such as `--strip`.
  /// Omits options that are already pinned in the build lock or the user's settings.
  public List<String> unpinnedOptions(ExpectedBuildInputs expected) {
    BuildRecord.Inputs inputs = record.inputs();
    Optional<String> platform = repairSettings().platform();
    return Stream.of(
            Optional.of("--source-date-epoch=" + inputs.sourceDateEpoch())
                .filter(_ -> inputs.sourceDateEpoch() != BuildSettings.DEFAULT_EPOCH),
            platform.map(_ -> "--repair"),
            platform.filter(tag -> !tag.equals(WheelRepairSettings.AUTO)).map("--plat="::concat),
            inputs.repair().filter(BuildRecord.Repair::strip).map(_ -> "--strip"),
            inputs
                .pinnedToolchain()
                .filter(_ -> expected.lockedPins().isEmpty())
                .map(toolchain -> "--toolchain=" + toolchain.spec()))
        .flatMap(Optional::stream)
        .filter(option -> !expected.installer().config().options().contains(option))
        .toList();
  }

  private RequirementLine unhashedRequirement(Path recordFile) {
    RequirementTarget target = new RequirementTarget.Named(Requirement.parse(release().toString()));
    return new RequirementLine(new LineLocation(recordFile.toString(), 0), target);
  }

  private DistributionFile recordedSdist() {
    BuildRecord.Sdist sdist = record.inputs().sdist();
    BuildRecord.Run run = record.run();
    return new DistributionFile(
        sdist.filename(),
        PackageIndexClient.sanitizeUntrustedUrl(run.sdistUrl().map(URI::create)),
        List.of(Hash.sha256(sdist.sha256())),
        run.sdistUploadTime().map(Instant::parse),
        OptionalLong.of(sdist.size()));
  }

  /// Pins a build requirement to the exact file that was installed, excluding other files of the
  /// same version.
  private static PinnedBuildRequirement toPin(BuildRecord.Requirement tool) {
    return new PinnedBuildRequirement(
        ProjectName.of(tool.name()),
        Version.parse(tool.version()),
        List.of(Hash.sha256(tool.sha256())));
  }
}
