package org.asaman.sync.render;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.sync.verifiedfile.VerifiedComments;
import org.asaman.sync.verifiedfile.VerifiedFile;
import org.asaman.sync.verifiedfile.VerifiedFileGenerator;

/// The verified file without dependency groups, such as `verified-uv.prod.txt`, from which an image
/// installs. It may be absent, as in a project that asaman 1.2.0 synced, but must be right if
/// present.
public record ProductionFile(SyncPlan plan, Path path) {
  /// Returns empty if this kind of project cannot have the file. The plan must have all its wheels.
  public static Optional<ProductionFile> of(SyncPlan plan) {
    return OutputFormat.productionFileOf(plan.request().input())
        .map(path -> new ProductionFile(plan, path));
  }

  /// Whether the sync has dependency groups to leave out.
  public boolean hasGroups() {
    GroupAndExtraSelection selection = plan.request().build().packages().selection();
    return !selection.equals(selection.withoutGroups());
  }

  public boolean exists() {
    return InputFile.of(path).hasEntry();
  }

  /// Returns the expected text, or empty if the file must not exist. That is so without groups, and
  /// if the lock has another version of a package for an install without them, as it has no wheel.
  public Optional<GeneratedFile> render() {
    if (!hasGroups()) {
      return Optional.empty();
    }
    GroupAndExtraSelection selection =
        plan.request().build().packages().selection().withoutGroups();
    List<SyncTarget> targets = plan.project().targets();
    AvailableWheelInventory all = GeneratedFiles.wheels(plan, plan.request().updateHint());
    List<VerifiedFile> parts = new ArrayList<>();
    for (SyncTarget target : targets) {
      DependencyFileReader.SelectionResult input =
          new DependencyFileReader(plan.project().files().environment(), target::markers, selection)
              .selectWithOmissions(plan.project().input(), new ArrayList<>());
      AvailableWheelInventory wheels =
          all.filter((release, wheel) ->
                  GeneratedFiles.isForTarget(plan, target.key(), release, wheel.hash()))
              // The wheel of a group's 2+cpu must not stand for the version 2.
              .without(release ->
                  !release.equals(release.withoutLocal())
                      && input.omissions().isOmittedByGroupOrExtra(release));
      VerifiedFileGenerator generator =
          new VerifiedFileGenerator(wheels, Set.of(), target::markers, _ -> {});
      Optional<VerifiedFile> part =
          ExceptionTranslator.tryGet(() -> generator.generate(input.file(), path));
      if (part.isEmpty()) {
        return Optional.empty();
      }
      parts.add(part.get());
    }
    VerifiedFile file =
        VerifiedFile.join(parts, index -> targets.get(index).markers(), selection)
            .beside(plan.wheels().stream().map(PlannedWheel::lockedRelease).toList())
            .withComments(Map.of(), Map.of());
    // Leave out the comments on each wheel. The text then changes only when a wheel does, so
    // Docker can reuse the layer that installs it.
    String text = VerifiedComments.withoutWheelComments(OutputFormat.REQUIREMENTS.text(file, path));
    return Optional.of(new GeneratedFile(path, OutputFormat.REQUIREMENTS, text, () -> text));
  }

  /// Returns true if the production file is up to date, so that a sync need not write it.
  public boolean isCurrent() {
    Optional<GeneratedFile> expected = render();
    if (expected.isEmpty() || !exists()) {
      return expected.isEmpty() && !exists();
    }
    String text = ProjectDependencyFiles.readText(path);
    return !Files.isSymbolicLink(path)
        && expected.get().isCurrent(text)
        && OutputFormat.REQUIREMENTS.means(text, expected.get().text());
  }

  /// Returns the text that the file on disk must have, or empty if there is no such file.
  ///
  /// @throws AsamanException if the file exists, but a sync would remove it
  public Optional<GeneratedFile> renderIfPresent() {
    return exists()
        ? Optional.of(
            render()
                .orElseThrow(() ->
                    AsamanException.outdated(
                        path,
                        "the file is left over, and a sync would remove it",
                        List.of(),
                        plan.request().updateHint())))
        : Optional.empty();
  }

  /// Throws if the file exists, and has other requirements or hashes than a sync would write.
  public void requireSameMeaning() {
    renderIfPresent()
        .ifPresent(file -> {
          String _ = file.requireSameMeaning("asaman sync", _ -> {});
        });
  }
}
