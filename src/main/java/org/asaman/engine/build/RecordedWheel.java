package org.asaman.engine.build;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.asaman.engine.crates.Crate;
import org.asaman.engine.crates.LockedCrates;
import org.asaman.engine.environment.BuildPin;
import org.asaman.engine.environment.ToolWheel;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.installer.InstallerReader;
import org.asaman.engine.toolchain.PackagePins;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.GitSource;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Origin;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Target;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;

/// A wheel with the record beside it, from which it can be built again.
///
/// @param job builds it from the sdist and with the very build requirements that the record names
public record RecordedWheel(Path wheel, Digest digest, BuildRecord record, Job job) {

  /// Reads the record of a wheel, and compares the wheel with it.
  public static RecordedWheel read(Path wheel) {
    Path file = Path.of(wheel + BuildRecord.SUFFIX);
    if (!Files.isRegularFile(file)) {
      throw refused(
          wheel,
          "has no record beside it",
          "build it again, or rebuild its source with asaman stress");
    }
    BuildRecord record = BuildRecord.read(file);
    Digest digest = digest(wheel);
    if (!record.wheel().sha256().equals(digest.hash())) {
      throw new AsamanException(
          new Problem.HashMismatch(
              wheel.toString(),
              List.of("sha256:" + record.wheel().sha256()),
              "sha256:" + digest.hash()));
    }
    if (!record.wheel().filename().equals(String.valueOf(wheel.getFileName()))) {
      throw refused(
          wheel,
          "was renamed: its build record says " + record.wheel().filename(),
          "rename it back");
    }
    if (!WheelName.parse(record.wheel().filename()).release().equals(release(record))) {
      throw refused(wheel, "has the build record of another release", "build it again");
    }
    if (!record.wheel().canonical()) {
      throw refused(
          wheel, "has the backend's own bytes (--raw)", "rebuild its source with asaman stress");
    }

    try {
      return new RecordedWheel(wheel, digest, record, job(file, record));
    } catch (IllegalArgumentException | DateTimeException e) {
      throw new AsamanException(
          new Problem.BadFile(file.toString(), "is not a build record", "build the wheel again"),
          e);
    }
  }

  /// Why its record is not enough to build it again. A record may be a stranger's, and a variable
  /// can add code to a build. So those count only if the user's project sets them too.
  public Optional<Problem> obstacle() {
    BuildRecord.BuildSystem system = record.inputs().buildSystem();
    InstallerSettings installer =
        job.settings(release().name())
            .only(
                InstallerSettings.Kind.EXTRA_BUILD_VARIABLES,
                InstallerSettings.Kind.CONFIG_SETTINGS_PACKAGE);
    // The pinned packages stand for the setting `libraries`.
    if (!system.settings().stream()
            .allMatch(fact ->
                fact.startsWith(PackageConfig.LIBRARIES)
                    || InstallerSettings.Kind.of(fact).isPresent())
        || !system.configSettings().equals(installer.configSettings())
        || !(installer.all().isEmpty()
            || installer.all().equals(InstallerReader.forBackend(release().name())))) {
      return Optional.of(
          new Problem.BadFile(
              wheel.toString(),
              "was built with extra settings, which its build record cannot repeat",
              (installer.all().isEmpty()
                      ? ""
                      : "run this in the project that sets its "
                          + installer.all().getFirst().kind()
                          + ", or ")
                  + "rebuild it with asaman stress FILE, where the settings are beside FILE"));
    }
    if (GitSource.isArchive(record.inputs().sdist().filename())) {
      return Optional.of(
          new Problem.BadFile(
              wheel.toString(),
              "was built from a git commit, which only your lock vouches for",
              "rebuild it with asaman stress FILE"));
    }
    return record.inputs().buildRequirements().stream()
        .filter(one -> one.from().equals(ToolWheel.Origin.SOURCE.toString()))
        .findFirst()
        .map(_ ->
            new Problem.BadFile(
                wheel + BuildRecord.SUFFIX,
                "has build tools that were built from source",
                "rebuild it with asaman stress FILE, and any --build-deps=source that it had"));
  }

  /// Whether the user's index or folders have the sdist that the record names.
  public boolean isPublished(PackageIndex index) {
    return sdist(index).isPresent();
  }

  /// Whether the user's index states the hash of that sdist.
  public boolean isListed(PackageIndex index) {
    return sdist(index).filter(file -> !file.hashes().isEmpty()).isPresent();
  }

  private Optional<DistributionFile> sdist(PackageIndex index) {
    return job.wanted() instanceof SdistRequest.Line line
        ? line.known().flatMap(file -> index.listed(release().name(), file))
        : Optional.empty();
  }

  public Release release() {
    return release(record);
  }

  private static Release release(BuildRecord record) {
    return new Release(
        ProjectName.of(record.inputs().name()), Version.parse(record.inputs().version()));
  }

  private static Digest digest(Path wheel) {
    try {
      return Digest.of(Files.readAllBytes(wheel));
    } catch (IOException e) {
      throw AsamanException.unreadable(wheel, e);
    }
  }

  private static Job job(Path file, BuildRecord record) {
    BuildRecord.Inputs inputs = record.inputs();
    if (inputs.sourceDateEpoch() < 0 || inputs.sourceDateEpoch() > Settings.LAST_EPOCH) {
      throw new IllegalArgumentException("a time that no wheel has");
    }
    DistributionFile sdist = sdist(inputs.sdist(), record.run());
    RequirementLine line =
        new RequirementLine(
            new Origin(file.toString(), 0),
            new Target.Named(Requirement.parse(release(record).toString())),
            sdist.hashes(),
            Map.of());
    return new Job(
        new SdistRequest.Line(line, Config.NONE, Optional.of(sdist)),
        new Job.Recorded(
            RequirementSource.Locked.to(
                inputs.buildRequirements().stream().map(RecordedWheel::pin).toList(),
                inputs.buildSystem().dynamicRequires(),
                file,
                Optional.of(
                    new LockedCrates(
                        inputs.crates().stream().map(Crate::parse).toList(), inputs.cargoLocks()))),
            inputs
                .repair()
                .map(repair -> new Repair(repair.asked(), repair.strip()))
                .orElse(Repair.NONE),
            inputs
                .pinnedToolchain()
                .map(pinned -> PinnedToolchain.parse(pinned.spec(), pinned.packages())),
            new PackagePins(
                List.of(),
                inputs.environment().keySet().stream()
                    .filter(name -> name.matches(PackagePins.SWITCH))
                    .toList()),
            new InstallerSettings(
                inputs.buildSystem().settings().stream()
                    .filter(fact -> InstallerSettings.Kind.of(fact).isPresent())
                    .map(InstallerSettings.Setting::parse)
                    .toList())));
  }

  private static DistributionFile sdist(BuildRecord.Sdist sdist, BuildRecord.Run run) {
    return new DistributionFile(
        sdist.filename(),
        PackageIndex.stated(run.sdistUrl().map(URI::create)),
        List.of(new Hash("sha256", sdist.sha256())),
        run.sdistUploadTime().map(Instant::parse),
        OptionalLong.of(sdist.size()));
  }

  /// The one file that was installed stands for a build requirement, and no other of its version.
  private static BuildPin pin(BuildRecord.Requirement installed) {
    return new BuildPin(
        ProjectName.of(installed.name()),
        Version.parse(installed.version()),
        List.of(new Hash("sha256", installed.sha256())));
  }

  private static AsamanException refused(Path file, String what, String hint) {
    return AsamanException.badFile(file, what, hint);
  }
}
