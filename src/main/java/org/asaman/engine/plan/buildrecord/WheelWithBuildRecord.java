package org.asaman.engine.plan.buildrecord;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.asaman.engine.source.crates.Crate;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.service.request.BuildDepsMode;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.WrapFile;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.Config;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.LfsPointer;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;

/// A wheel with the record beside it. The record is only a claim.
///
/// @param named whether the user named the wheel, and not its folder
public record WheelWithBuildRecord(Path wheel, Digest digest, BuildRecord record, boolean named) {
  public WheelWithBuildRecord(Path wheel, Digest digest, BuildRecord record) {
    this(wheel, digest, record, /* named= */ false);
  }

  public WheelWithBuildRecord withNamed(boolean isNamed) {
    return new WheelWithBuildRecord(wheel, digest, record, isNamed);
  }

  /// Reads the record of a wheel, and compares the wheel with it.
  public static WheelWithBuildRecord read(Path wheel) {
    WheelWithBuildRecord read = claimed(wheel);
    if (!read.hasRecordedHash()) {
      throw new AsamanException(
          new Problem.HashMismatch(
              wheel.toString(),
              List.of("sha256:" + read.record.wheel().sha256()),
              "sha256:" + read.digest.hash()));
    }
    return read;
  }

  public boolean hasRecordedHash() {
    return record.wheel().sha256().equals(digest.hash());
  }

  /// The same for a wheel that may have changed since its record was written.
  public static WheelWithBuildRecord claimed(Path wheel) {
    LfsPointer.rejectPointer(wheel);
    Path file = Path.of(wheel + BuildRecord.SUFFIX);
    if (!Files.isRegularFile(file)) {
      throw AsamanException.badFile(
          wheel,
          "has no record beside it",
          "build it again, or rebuild its source with asaman stress");
    }
    BuildRecord record = BuildRecord.read(file);
    Digest digest = digest(wheel);
    if (!record.wheel().filename().equals(String.valueOf(wheel.getFileName()))) {
      throw AsamanException.badFile(
          wheel,
          "was renamed: its build record says " + record.wheel().filename(),
          "rename it back");
    }

    if (!record.wheel().canonical()) {
      throw AsamanException.badFile(
          wheel, "has the backend's own bytes (--raw)", "rebuild its source with asaman stress");
    }

    try {
      WheelWithBuildRecord read = new WheelWithBuildRecord(wheel, digest, record);
      if (!read.name().release().isBuildOf(read.release())) {
        throw AsamanException.badFile(
            wheel, "has the build record of another release", "build it again");
      }
      // This parses every field that a rebuild can use.
      PackagePlan _ =
          read.plan(
              new ExpectedBuildInputs(
                  read.name(), file, Optional.empty(), Optional.empty(), InstallerConfig.NONE));
      return read;
    } catch (IllegalArgumentException | DateTimeException e) {
      throw new AsamanException(
          new Problem.BadFile(file.toString(), "is not a build record", "build the wheel again"),
          e);
    }
  }

  /// Whether the user's index states the hash of the sdist that the record names, for this release.
  public boolean isListed(IndexClient index) {
    return index
        .locateFile(release().name(), sdist())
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

  public static Digest digest(Path wheel) {
    return ExceptionTranslator.read(wheel, () -> Digest.ofFile(wheel));
  }

  /// Its rebuild. The record only fills in what the user's files leave open.
  public PackagePlan plan(ExpectedBuildInputs expected) {
    BuildRecord.Inputs inputs = record.inputs();
    if (inputs.sourceDateEpoch() < 0 || inputs.sourceDateEpoch() > BuildSettings.MAX_EPOCH) {
      throw new IllegalArgumentException("a time that no wheel has");
    }
    Path file = Path.of(wheel + BuildRecord.SUFFIX);
    InstallerConfig installer = expected.installer();
    Optional<PinSource.Locked> locked = expected.locked().filter(_ -> expected.line().isPresent());
    RequirementLine line =
        expected
            .line()
            .orElseGet(() ->
                new RequirementLine(
                    new LineLocation(file.toString(), 0),
                    new RequirementTarget.Named(Requirement.parse(release().toString())),
                    List.of(),
                    Map.of()));
    Optional<DistributionFile> sdist =
        locked
            .map(one -> one.entry().sdist())
            .or(() -> Optional.of(sdist()).filter(_ -> line.target() instanceof RequirementTarget.Named));
    List<PinnedBuildRequirement> tools = inputs.buildRequirements().stream().map(WheelWithBuildRecord::pin).toList();
    // A record cannot pin a tool that is no wheel of the index. Then asaman chooses all tools, as a
    // build does.
    boolean ofIndex =
        inputs.buildRequirements().stream()
                .allMatch(tool -> tool.from().equals(BuildToolWheel.Origin.INDEX.toString()))
            && tools.stream()
                .map(PinnedBuildRequirement::name)
                .noneMatch(name ->
                    installer.nonIndexSources().containsKey(name)
                        || expected.settings().isNoBinary(name));
    PinSource recorded =
        new PinSource.Recorded(
            new PinFile(file, PinFile.Kind.RECORD_OR_RECIPE),
            Optional.of(tools).filter(_ -> ofIndex),
            inputs.buildSystem().dynamicRequires(),
            new LockedCrates(
                inputs.crates().stream().map(Crate::parse).toList(), inputs.cargoLocks()),
            inputs
                .pinnedToolchain()
                .map(pinned -> PinnedToolchain.parse(pinned.spec(), pinned.packages())),
            new PackagePins(
                List.of(),
                expected.switches(inputs),
                inputs
                    .wraps()
                    .filter(_ -> ExpectedBuildInputs.rules(inputs).pinsMesonWraps())
                    .orElse(List.of())
                    .stream()
                    .map(WrapFile::parse)
                    .toList()));
    Config config =
        expected.line().isPresent()
            ? installer.config()
            : installer.config().withAutoBuildTag(name().hasAutoBuildTag());
    return new PackagePlan(
        new SdistRequest.Line(line, config, sdist),
        locked.isPresent() ? locked.get() : recorded,
        installer);
  }

  /// A run's settings, with the options that the record names.
  public BuildSettings settings(BuildSettings run, ExpectedBuildInputs expected) {
    return run.forRebuild(
        wheel.resolveSibling(""), record.inputs().sourceDateEpoch(), buildDeps(expected), repair());
  }

  /// What the builder asked for. A hermetic build repairs unasked.
  public WheelRepairSettings repair() {
    return record
        .inputs()
        .repair()
        .map(done ->
            new WheelRepairSettings(
                done.asked()
                    .filter(tag ->
                        !tag.equals(WheelRepairSettings.AUTO) || !BuildRecordComparison.isHermetic(record.inputs())),
                done.strip()))
        .orElse(WheelRepairSettings.NONE);
  }

  /// A lock for tools from source also serves a build with their wheels.
  public BuildDepsMode buildDeps(ExpectedBuildInputs expected) {
    return expected
                .locked()
                .filter(one -> one.lock().fromSource() && expected.line().isPresent())
                .isPresent()
            && record.inputs().buildRequirements().stream()
                .noneMatch(tool -> tool.from().equals(BuildToolWheel.Origin.INDEX.toString()))
        ? BuildDepsMode.SOURCE
        : BuildDepsMode.BINARY;
  }

  /// The options of `asaman build` that the record names, and that neither a lock nor a setting
  /// pins.
  public List<String> ownOptions(ExpectedBuildInputs expected) {
    BuildRecord.Inputs inputs = record.inputs();
    Optional<String> platform = repair().platform();
    return Stream.of(
            Optional.of("--source-date-epoch=" + inputs.sourceDateEpoch())
                .filter(_ -> inputs.sourceDateEpoch() != BuildSettings.DEFAULT_EPOCH),
            platform.map(_ -> "--repair"),
            platform.filter(tag -> !tag.equals(WheelRepairSettings.AUTO)).map("--plat="::concat),
            inputs.repair().filter(BuildRecord.Repair::strip).map(_ -> "--strip"),
            inputs
                .pinnedToolchain()
                .filter(_ -> expected.locked().isEmpty())
                .map(pinned -> "--toolchain=" + pinned.spec()))
        .flatMap(Optional::stream)
        .filter(word -> !expected.installer().config().options().contains(word))
        .toList();
  }

  private DistributionFile sdist() {
    BuildRecord.Sdist sdist = record.inputs().sdist();
    BuildRecord.Run run = record.run();
    return new DistributionFile(
        sdist.filename(),
        IndexClient.sanitizeUntrustedUrl(run.sdistUrl().map(URI::create)),
        List.of(Hash.sha256(sdist.sha256())),
        run.sdistUploadTime().map(Instant::parse),
        OptionalLong.of(sdist.size()));
  }

  /// The one file that was installed stands for a build requirement, and no other of its version.
  private static PinnedBuildRequirement pin(BuildRecord.Requirement installed) {
    return new PinnedBuildRequirement(
        ProjectName.of(installed.name()),
        Version.parse(installed.version()),
        List.of(Hash.sha256(installed.sha256())));
  }
}
