package org.asaman.host.project;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.GitLfsPointerDetector;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.snapshot.FileDigests;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;

/// A wheel and its build record, the `.build.json` file next to it. The record is untrusted.
///
/// @param explicitlyNamed true if the command line names this wheel file, rather than its folder
public record WheelWithBuildRecord(
    Path wheel, Digest digest, BuildRecord record, boolean explicitlyNamed) {
  public static final Hint REBUILD_HINT =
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
      return result;
    } catch (IllegalArgumentException e) {
      throw invalidRecord(wheel, e);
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
    return ExceptionTranslator.read(wheel, () -> FileDigests.of(wheel));
  }

  public DistributionFile recordedSdist() {
    BuildRecord.Sdist sdist = record.inputs().sdist();
    BuildRecord.Run run = record.run();
    return new DistributionFile(
        sdist.filename(),
        PackageIndexClient.sanitizeUntrustedUrl(run.sdistUrl().map(URI::create)),
        List.of(Hash.sha256(sdist.sha256())),
        run.sdistUploadTime().map(Instant::parse),
        OptionalLong.of(sdist.size()));
  }

  public static AsamanException invalidRecord(Path wheel, RuntimeException cause) {
    return new AsamanException(
        new Problem.BadFile(
            wheel + BuildRecord.SUFFIX,
            "the file is not a valid record of the wheel's build",
            REBUILD_HINT),
        cause);
  }
}
