package org.asaman.build.plan.buildrecord;

import java.nio.file.Path;
import java.time.DateTimeException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.plan.PinnedVersionsOrigin;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.source.crates.LockedCrates;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.pins.MesonWrapArchive;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.RegistryCrate;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.project.WheelWithBuildRecord;

/// Plans the rebuild of a wheel from its build record, the untrusted `.build.json` file beside it.
public record RecordedBuild(WheelWithBuildRecord built) {
  /// Returns `built`, or throws if a field of its build record is malformed.
  public static WheelWithBuildRecord requireValid(WheelWithBuildRecord built) {
    try {
      PackageBuildPlan _ =
          new RecordedBuild(built)
              .planRebuild(
                  new ExpectedBuildInputs(
                      built.name(),
                      Path.of(built.wheel() + BuildRecord.SUFFIX),
                      Optional.empty(),
                      Optional.empty(),
                      PackageManagerBuildConfig.NONE));
      return built;
    } catch (IllegalArgumentException | DateTimeException e) {
      throw WheelWithBuildRecord.invalidRecord(built.wheel(), e);
    }
  }

  /// Returns the plan to rebuild this wheel. Takes each build input from the user's lock files and
  /// settings if possible, and otherwise from the wheel's untrusted `.build.json` file.
  public PackageBuildPlan planRebuild(ExpectedBuildInputs expected) {
    BuildRecord.Inputs inputs = built.record().inputs();
    if (inputs.sourceDateEpoch() < 0 || inputs.sourceDateEpoch() > WheelTimes.MAX_EPOCH) {
      throw new IllegalArgumentException("the source date epoch is out of range");
    }
    Path recordFile = Path.of(built.wheel() + BuildRecord.SUFFIX);
    PackageManagerBuildConfig installer = expected.installer();
    Optional<PinnedVersionsOrigin.Locked> lockedPins =
        expected.lockedPins().filter(_ -> expected.line().isPresent());
    RequirementLine line = expected.line().orElseGet(() -> unhashedRequirement(recordFile));
    Optional<DistributionFile> sdist =
        lockedPins
            .map(pins -> pins.entry().sdist())
            .or(() ->
                Optional.of(built.recordedSdist())
                    .filter(_ -> line.target() instanceof RequirementTarget.Named));
    List<PinnedBuildRequirement> tools =
        inputs.buildRequirements().stream().map(RecordedBuild::toPin).toList();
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
            : installer.config().withAutoBuildTag(built.name().hasAutoBuildTag());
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
        built.wheel().resolveSibling(""),
        built.record().inputs().sourceDateEpoch(),
        buildDepsMode(expected),
        repairSettings());
  }

  /// Returns the auditwheel settings that this wheel was built with, for use in a rebuild.
  ///
  /// With `--hermetic`, auditwheel's platform tag defaults to `auto`. If such a build recorded
  /// `auto`, the returned settings therefore leave the tag unset.
  public WheelRepairSettings repairSettings() {
    BuildRecord.Repair repair = built.record().inputs().repair().orElse(null);
    if (repair == null) {
      return WheelRepairSettings.NONE;
    }
    boolean isHermetic = BuildRecordComparison.isHermetic(built.record().inputs());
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
            && built.record().inputs().buildRequirements().stream()
                .noneMatch(BuildRecordComparison::isFromIndex);
    return fromSource ? BuildDepsInstallMode.SOURCE : BuildDepsInstallMode.BINARY;
  }

  /// Returns the command-line options that are needed to reproduce this wheel, such as `--strip`.
  /// Omits options that are already pinned in the build lock or the user's settings.
  public List<String> unpinnedOptions(ExpectedBuildInputs expected) {
    BuildRecord.Inputs inputs = built.record().inputs();
    Optional<String> platform = repairSettings().platform();
    return Stream.of(
            Optional.of("--source-date-epoch=" + inputs.sourceDateEpoch())
                .filter(_ -> inputs.sourceDateEpoch() != WheelTimes.DEFAULT_EPOCH),
            platform.map(_ -> "--repair"),
            platform.filter(tag -> !tag.equals(WheelRepairSettings.AUTO)).map("--plat="::concat),
            inputs.repair().filter(BuildRecord.Repair::strip).map(_ -> "--strip"),
            inputs
                .pinnedToolchain()
                .filter(_ -> expected.lockedPins().isEmpty())
                .map(toolchain -> "--toolchain=" + toolchain.spec()))
        .flatMap(Optional::stream)
        .filter(option ->
            expected.installer().config().options().stream()
                .map(OptionSetting::toString)
                .noneMatch(option::equals))
        .toList();
  }

  private RequirementLine unhashedRequirement(Path recordFile) {
    RequirementTarget target =
        new RequirementTarget.Named(Requirement.parse(built.release().toString()));
    return new RequirementLine(new LineLocation(recordFile.toString(), 0), target);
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
