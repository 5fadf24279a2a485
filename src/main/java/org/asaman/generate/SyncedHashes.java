package org.asaman.generate;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.GitLfsPointerDetector;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.host.event.ProgressListener;
import org.asaman.rebuild.service.TrustedBuilders;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.render.GeneratedFiles;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.sync.verifiedfile.VerifiedFile;
import org.asaman.sync.verifiedfile.VerifiedFileCheck;

/// The hashes of a synced project. They all come from its verified file, which `verify wheels`
/// proves, so a file in the wheel folder cannot add one.
///
/// @param needsFiles whether each wheel must also be in the folder
record SyncedHashes(SyncPlan plan, boolean needsFiles, ProgressListener listener)
    implements HashSource {
  @Override
  public DependencyFileReader.ParsedFile input() {
    return plan.project().input();
  }

  @Override
  public Optional<GroupAndExtraSelection> savedSelection() {
    return Optional.of(plan.request().build().packages().selection());
  }

  @Override
  public List<MarkerEnvironment> environments() {
    return plan.project().targets().stream()
        .map(target -> new MarkerEnvironment(target::markers, Optional.of(target.key())))
        .toList();
  }

  @Override
  public AvailableWheelInventory wheels(MarkerEnvironment environment) {
    if (!needsFiles) {
      return environment.listedIn(
          new VerifiedFileCheck(
              plan.request().verifiedFile(), OutputFormat.REQUIREMENTS, "asaman sync"));
    }
    plan.project().allWheels().forEach(wheel -> GitLfsPointerDetector.rejectPointer(wheel.file()));
    Set<Release> absent =
        plan.wheels().stream()
            .filter(planned -> planned.isMissing() || !planned.chosenWheel().exists())
            .map(planned ->
                planned.wheel().map(WheelFile::release).orElseGet(planned::lockedRelease))
            .collect(Collectors.toSet());
    Hint hint =
        Hint.of(
            "run `asaman sync` to get the wheels whose hashes %s lists"
                .formatted(plan.request().verifiedFile()));
    return environment.select(GeneratedFiles.wheels(plan, hint).without(absent::contains), plan);
  }

  @Override
  public List<Release> releasesBeside(GroupAndExtraSelection selection) {
    return savedSelection().equals(Optional.of(selection))
        ? List.of()
        : plan.wheels().stream().map(PlannedWheel::lockedRelease).toList();
  }

  /// The plan has already compared the inputs, so only the signatures are left.
  @Override
  public void checkProvenance(
      VerifiedFile content,
      RequirementsFile requirements,
      MarkerEnvironment environment,
      Optional<TrustedBuilders> builders) {
    if (builders.isEmpty()) {
      return;
    }
    Set<Hash> hashes =
        content.lines().stream()
            .flatMap(line -> line.wheels().stream())
            .map(AvailableWheelInventory.CheckedWheel::hash)
            .collect(Collectors.toSet());
    List<Problem> problems = new ArrayList<>();
    for (PlannedWheel planned : plan.wheels(PlannedWheel.Action.KEEP)) {
      WheelFile wheel = planned.chosenWheel();
      if (planned.entry().isPresent() && hashes.contains(wheel.hash())) {
        TrustedBuilderResults votes =
            builders
                .get()
                .collectForBuiltWheel(
                    wheel.digest().hash(),
                    planned.entry().get().sdist().sha256().orElseThrow(),
                    planned.expectedInputs(wheel.name()));
        WheelProvenanceCheck.checkQuorum(wheel.fileName(), votes, listener)
            .ifPresent(problems::add);
      }
    }
    builders.get().warnOfBuildersWithoutAttestations();
    AsamanException.throwIfAny(problems);
  }
}
