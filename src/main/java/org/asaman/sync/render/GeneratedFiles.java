package org.asaman.sync.render;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.build.lock.file.BuildLockFile;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.verifiedfile.CheckComment;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.sync.verifiedfile.VerifiedComments;
import org.asaman.sync.verifiedfile.VerifiedFile;
import org.asaman.sync.verifiedfile.VerifiedFileGenerator;
import org.asaman.sync.verifiedfile.WheelComment;
import org.asaman.sync.verifiedfile.WheelSeal;

/// The expected text of the files that asaman generates. `asaman sync` writes these texts, and
/// `--locked` and `asaman verify wheels` compare them with the project's files.
///
/// @param pylock `pylock.verified.toml`, which only `asaman-generate --format pylock` writes
public record GeneratedFiles(
    GeneratedFile verified, Optional<ProductionFile> production, Supplier<GeneratedFile> pylock) {
  /// Renders the generated files, reusing the [CheckComment]s (`# checked:` lines) of the existing
  /// verified file (`verified-*.txt`). The plan must have a wheel for each requirement.
  public static GeneratedFiles render(SyncPlan plan) {
    Map<Release, CheckComment> comments = new HashMap<>(plan.project().listed().checkComments());
    // Drop the check comments of dependencies from git, a URL or a path. The update check skips
    // those, so a forged comment would go unnoticed.
    comments
        .keySet()
        .retainAll(
            plan.wheels().stream()
                .filter(PlannedWheel::isFromIndex)
                .map(PlannedWheel::publicRelease)
                .collect(Collectors.toSet()));
    return render(plan, comments);
  }

  /// Renders the generated files with the given check comments in the verified file.
  public static GeneratedFiles render(SyncPlan plan, Map<Release, CheckComment> checkComments) {
    return new GeneratedFiles(
        verified(plan, checkComments, OutputFormat.REQUIREMENTS),
        ProductionFile.of(plan),
        () -> verified(plan, checkComments, OutputFormat.PYLOCK));
  }

  /// Throws unless the verified file lists exactly the wheels of this plan. An extra hash would let
  /// an installer use a wheel that is not in the SBOM or other report made from the plan.
  public static void requireCurrentVerifiedFile(SyncPlan plan) {
    String _ = render(plan).verified().requireSameMeaning("asaman sync", _ -> {});
    ProductionFile.of(plan).ifPresent(ProductionFile::requireSameMeaning);
  }

  /// Returns a copy that accepts only today's form of the verified file.
  public GeneratedFiles withoutOlderForm() {
    return new GeneratedFiles(
        new GeneratedFile(verified.path(), verified.format(), verified.text(), verified::text),
        production,
        pylock);
  }

  /// Renders only the build lock, which a sync writes even if a build has failed.
  public static String lock(SyncProject project) {
    Path file = project.request().lockFile();
    return project.newLock().isPresent()
        ? BuildLockFile.render(project.newLock().get(), project.request().build().packages(), file)
        : BuildLockFile.render(project.committedLock().orElseThrow(), project.lockedChoice(), file);
  }

  /// Returns the error for a comment in the build lock that asaman would not have written.
  public static Optional<AsamanException> checkLockComments(SyncProject project) {
    Path file = project.request().lockFile();
    return BuildLockFile.findUnknownComment(file, () -> lock(project))
        .map(comment ->
            GeneratedFile.notGenerated(file, "it has the comment " + GeneratedFile.quote(comment)));
  }

  private static GeneratedFile verified(
      SyncPlan plan, Map<Release, CheckComment> checkComments, OutputFormat format) {
    Path file = format.beside(plan.request().input());
    List<SyncTarget> targets = plan.project().targets();
    AvailableWheelInventory all =
        wheels(
            plan,
            Hint.command(
                "to renew the build lock and the wheels, run", "asaman", "sync", "--upgrade"));
    List<VerifiedFile> parts = new ArrayList<>();
    for (SyncTarget target : targets) {
      AvailableWheelInventory wheels =
          all.filter((release, wheel) -> isForTarget(plan, target.key(), release, wheel.hash()));
      parts.add(
          new VerifiedFileGenerator(wheels, Set.of(), target::markers, _ -> {})
              .generate(target.input().file(), file));
    }
    GroupAndExtraSelection selection = plan.request().build().packages().selection();
    return GeneratedFile.of(
        file,
        format,
        parts,
        files ->
            VerifiedFile.join(files, index -> targets.get(index).markers(), selection)
                .withComments(comments(plan), checkComments));
  }

  /// Whether this hash is listed under the marker of this Python and platform. Each gets only its
  /// own wheel's hash, so that pip cannot be given a wheel that was built for another. No marker
  /// tells 3.14 from 3.14t, so those two list the hashes of both.
  public static boolean isForTarget(
      SyncPlan plan, PythonBuildTarget target, Release release, Hash hash) {
    Map<PythonBuildTarget, Hash> planned = plan.hashesOf(release);
    return Set.copyOf(planned.values()).size() < 2
        || planned.entrySet().stream()
            .anyMatch(
                entry -> entry.getKey().hasSameMarkersAs(target) && entry.getValue().equals(hash));
  }

  /// Returns the planned wheels, with their paths in the output folder.
  ///
  /// @param hint what to do about a wheel that the plan lacks
  public static AvailableWheelInventory wheels(SyncPlan plan, Hint hint) {
    Path output = plan.request().output();
    AvailableWheelInventory folder = new AvailableWheelInventory(output, hint);
    Set<Path> published =
        plan.wheels().stream()
            .filter(planned -> planned.published().isPresent())
            .flatMap(planned -> planned.wheel().stream())
            .map(WheelFile::file)
            .collect(Collectors.toSet());
    for (WheelFile wheel : plan.files()) {
      folder.add(
          wheel.release(),
          () ->
              AvailableWheelInventory.CheckedWheel.withoutContent(
                  output.resolve(wheel.fileName()),
                  wheel.digest().size(),
                  wheel.hash(),
                  published.contains(wheel.file()),
                  wheel.record()));
    }
    return folder;
  }

  /// Returns the data for each built wheel's `# wheel:` comment, by file name.
  private static Map<String, WheelComment> comments(SyncPlan plan) {
    Map<String, WheelComment> comments = new HashMap<>();
    for (PlannedWheel planned : plan.wheels()) {
      WheelFile wheel = planned.chosenWheel();
      if (planned.action() != PlannedWheel.Action.SHARE && planned.entry().isPresent()) {
        WheelSeal current =
            planned.target().seal(planned.lockedRelease(), wheel.hash(), plan.request());
        VerifiedFileIndex listed = plan.project().listed();
        boolean assumed = wheel.record().isEmpty() && listed.assumedSeals().contains(current);
        WheelSeal seal = listed.findSeal(planned.lockedRelease(), current).orElse(current);
        comments.putIfAbsent(
            wheel.fileName(),
            new WheelComment(
                wheel.fileName(),
                wheel.digest().size(),
                wheel.inputs().orElse(VerifiedComments.UNKNOWN),
                Optional.of(seal).filter(_ -> !assumed)));
      }
    }
    return comments;
  }
}
