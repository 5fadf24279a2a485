package org.asaman.generate;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.BuildLockFile;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.packagemanager.PipAndUvSettingsReader;
import org.asaman.rebuild.service.TrustedBuilders;
import org.asaman.sync.verifiedfile.VerifiedFile;

/// Rejects a wheel that was built from other sources or tools than the locks pin, or that too few
/// trusted builders have signed.
public final class WheelProvenanceCheck {
  private final RequirementsFile input;
  private final Lazy<Optional<MultiTargetBuildLock>> lock;
  private final Lazy<PackageManagerBuildConfig> installer;
  private final ProgressListener listener;

  /// Loads the build lock and pip's and uv's settings lazily, as only some wheels need them.
  public WheelProvenanceCheck(
      RequirementsFile input,
      Map<String, String> environment,
      Supplier<Map<String, String>> markers,
      ProgressListener listener) {
    this.input = input;
    this.lock = new Lazy<>(() -> BuildLockFile.read(input.path()));
    this.installer =
        new Lazy<>(() ->
            new PipAndUvSettingsReader(
                    input.path(), input.applicableLines(markers.get()), environment, markers.get())
                .read(SettingsFiles.beside(input.path()), input.optionLines(), Set.of()));
    this.listener = listener;
  }

  /// Throws one error that lists every rejected wheel. Signatures are checked only with `--quorum`.
  public void require(VerifiedFile file, Optional<TrustedBuilders> builders) {
    List<Problem> problems = new ArrayList<>();
    for (VerifiedFile.Line line : file.lines()) {
      for (AvailableWheelInventory.CheckedWheel wheel : line.wheels()) {
        if (AvailableWheelInventory.hasRecord(wheel.file())
            || (builders.isPresent() && !isOnlyBinary(line))) {
          checkWheel(wheel.file(), builders).ifPresent(problems::add);
        }
      }
    }
    builders.ifPresent(TrustedBuilders::warnOfBuildersWithoutAttestations);
    AsamanException.throwIfAny(problems.stream().distinct().toList());
  }

  /// Whether this is a published wheel that `only-binary` allows, which needs no signature.
  private boolean isOnlyBinary(VerifiedFile.Line line) {
    ProjectName name = line.release().name();
    return line.published()
        && (installer.get().config().onlyBinary().contains(name)
            || lock.get().stream()
                .flatMap(targets -> targets.locks().stream())
                .flatMap(target -> target.publishedWheels().stream())
                .anyMatch(wheel -> wheel.version(name).isPresent()));
  }

  private Optional<Problem> checkWheel(Path wheel, Optional<TrustedBuilders> builders) {
    BuildRecord record = BuildRecord.read(Path.of(wheel + BuildRecord.SUFFIX));
    String name = String.valueOf(wheel.getFileName());
    // If a package is listed twice, prefer the line whose marker matches this Python.
    List<RequirementLine> lines =
        Stream.concat(installer.get().requirements().stream(), input.lines().stream()).toList();
    List<Optional<BuildLock>> targets =
        lock.get()
            .map(found -> found.locks().stream().map(Optional::of).toList())
            .orElse(List.of(Optional.empty()));
    ExpectedBuildInputs expected =
        targets.stream()
            .map(target ->
                ExpectedBuildInputs.forDependency(
                    WheelName.parse(name), input.path(), lines, target, installer.get()))
            .min(ExpectedBuildInputs.bestMatchFirst(Optional.of(record)))
            .orElseThrow();
    if (lock.get().isPresent() && expected.line().isEmpty()) {
      return Optional.of(
          new Problem.Outdated(
              wheel.toString(),
              "the wheel's version is not the one locked in "
                  + BuildLockPaths.pathFor(input.path()),
              List.of(),
              Hint.command("delete the wheel, then run", "asaman", "build", "-r", input.path())));
    }
    Optional<Problem.Outdated> mismatch =
        expected.toProblem(wheel, expected.findMismatches(record.inputs()));
    if (mismatch.isPresent() || builders.isEmpty()) {
      return mismatch.map(Problem.class::cast);
    }
    return checkQuorum(name, builders.get().collectForBuiltWheel(record, expected), listener);
  }

  static Optional<Problem> checkQuorum(
      String wheel, TrustedBuilderResults votes, ProgressListener listener) {
    if (!votes.reachesQuorum()) {
      Message explanation =
          Message.of("too few trusted builders confirm " + wheel)
              .withCause(votes.toString())
              .withHints(
                  Hint.of("ask the builders in your `trust` settings to rebuild and sign it"));
      return Optional.of(
          new Problem.BadWheel(wheel, "", votes.toString(), Optional.of(explanation)));
    }
    votes
        .groupDisagreeingBuildersByReason()
        .forEach((reason, voters) ->
            listener.warn(wheel + ": outvoted: " + voters + " (" + reason + ")"));
    return Optional.empty();
  }
}
