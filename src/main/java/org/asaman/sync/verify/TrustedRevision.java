package org.asaman.sync.verify;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.BuildLockOptions;
import org.asaman.engine.lock.file.BuildLockReader;
import org.asaman.engine.lock.file.MultiTargetBuildLock;
import org.asaman.engine.request.BuildSettings;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.input.LockFileBaseline;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.update.UpdateBaseline;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.sync.verifiedfile.WheelNote;

/// The project at the tip of the revision that `--since` names. Its wheels count as verified.
///
/// A merge base does not count: it may be a commit of a pull request that was never verified.
///
/// @param lock asaman's lock at that revision; empty if all wheels must be rebuilt
/// @param updateBaseline the releases that the application's lock allowed at that revision. It is
///   set even if `lock` is empty
record TrustedRevision(
    SyncProject project,
    Optional<MultiTargetBuildLock> lock,
    VerifiedFileIndex listed,
    List<RequirementLine> lines,
    UpdateBaseline updateBaseline) {
  static TrustedRevision read(
      Optional<LockFileBaseline> since,
      SyncProject project,
      DiskCacheStore store,
      ProgressListener listener) {
    if (since.isEmpty()) {
      return withoutWheels(project, UpdateBaseline.ofNewProject());
    }
    Path input = project.request().input();
    try (ScratchFolder scratch = store.createScratchFolder("since")) {
      LockFileBaseline.FileSnapshot copy =
          since
              .get()
              .extractAtRevision(
                  PathCanonicalizer.resolveParent(input),
                  scratch.path().toAbsolutePath(),
                  listener);
      throwUsageIf(
          copy.revision().isEmpty(),
          "`--since` needs a git revision to verify your wheels, but '"
              + since.get()
              + "' is a file",
          Hint.of("pass a branch, tag or commit, as in `--since origin/main`"));
      copy.revision()
          .orElseThrow()
          .extractFiles(
              List.of(
                  BuildLockFile.pathFor(copy.file()),
                  OutputFormat.REQUIREMENTS.beside(copy.file())),
              copy.root());
      List<RequirementLine> lines = readLines(copy, project);
      VerifiedFileIndex listed =
          ExceptionTranslator.tryGet(() ->
                  VerifiedFileIndex.read(
                      OutputFormat.REQUIREMENTS.beside(copy.file()), copy.file()))
              .orElse(VerifiedFileIndex.NONE);
      // If the old lock is unreadable, every package counts as an update.
      UpdateBaseline baseline =
          Files.exists(copy.file())
              ? UpdateBaseline.ofReviewedLock(
                  lines, listed, ReplacedWheels.extract(copy, listed, project, store))
              : UpdateBaseline.ofNewProject();
      return read(copy, project, lines, baseline).orElse(withoutWheels(project, baseline));
    } catch (IOException e) {
      throw AsamanException.unreadable(input, e);
    }
  }

  private static TrustedRevision withoutWheels(SyncProject project, UpdateBaseline baseline) {
    return new TrustedRevision(
        project, Optional.empty(), VerifiedFileIndex.NONE, List.of(), baseline);
  }

  private static List<RequirementLine> readLines(
      LockFileBaseline.FileSnapshot copy, SyncProject project) {
    DependencyFileReader reader =
        new DependencyFileReader(Map.of(), Map::of, GroupAndExtraSelection.BUILD_DEFAULTS);
    return ExceptionTranslator.tryGet(
            () -> {
              copy.extractIncludedFiles(reader);
              return reader.parse(copy.file(), project.request().root()).entriesForBuild();
            })
        .orElse(List.of());
  }

  /// Returns empty if the revision is unreadable, or if a setting that affects all wheels changed.
  private static Optional<TrustedRevision> read(
      LockFileBaseline.FileSnapshot copy,
      SyncProject project,
      List<RequirementLine> lines,
      UpdateBaseline baseline) {
    SyncRequest request = project.request();
    Path input = copy.file();
    Path verified = OutputFormat.REQUIREMENTS.beside(input);
    try {
      ProjectConfig before =
          copy.readSettingsBeside(ProjectRootFinder.settingsFolder(input).resolve("pyproject.toml"))
              .forInput(input);
      ProjectConfig now =
          UnixFileOwnership.readVerifyConfig(Path.of(request.layout().rootSettings().file()))
              .forInput(request.input());
      BuildSettings options = request.build().settings();
      if (!request.layout().storesChoicesLike(input, before)
          || !options.withConfig(before).equals(options.withConfig(now))
          || !before.hasSameVerifyPolicy(now)) {
        return Optional.empty();
      }
      MultiTargetBuildLock lock =
          BuildLockReader.read(
              "",
              TomlTableReader.readText(
                  BuildLockFile.pathFor(input), TomlTableReader.MAX_LOCK_BYTES),
              request.lockFile().toAbsolutePath().resolveSibling(""));
      return BuildLockOptions.of(lock).targets().equals(request.kind().targets())
          ? Optional.of(
              new TrustedRevision(
                  project,
                  Optional.of(lock),
                  VerifiedFileIndex.read(verified, input),
                  lines,
                  baseline))
          : Optional.empty();
    } catch (AsamanException _) {
      return Optional.empty();
    }
  }

  /// Whether this wheel, its requirement and its pinned build tools are unchanged since `--since`.
  boolean has(PlannedWheel planned) {
    BuildLock current = planned.target().lock();
    Optional<BuildLock> old = lock.flatMap(targets -> targets.find(current.target()));
    if (old.isEmpty()
        || planned.action() != PlannedWheel.Action.KEEP
        || planned.usesOwnTool()
        || planned.hasUncheckedFixes()) {
      return false;
    }
    WheelFile wheel = planned.chosenWheel();
    Release release = planned.lockedRelease();
    RequirementLine line = planned.line();
    return listed.has(wheel)
        && listed.hashesOf(release).equals(project.listed().hashesOf(release))
        && lines.stream()
            .anyMatch(other ->
                other.project().equals(line.project())
                    && other.hashes().equals(line.hashes())
                    && other.wheelHashes().equals(line.wheelHashes()))
        && planned
            .published()
            .map(_ -> !line.wheelHashes().isEmpty() && pinsSamePublished(planned))
            .orElseGet(() ->
                old.get().hasSamePins(release, current)
                    && planned.hasInstallerSettings()
                    && Set.copyOf(listed.notesOf(release))
                        .equals(Set.copyOf(project.listed().notesOf(release)))
                    && (listed.notesOf(release).isEmpty()
                        ? wheel.hasOriginalTags()
                        : isNoted(planned, wheel)));
  }

  /// Whether `tool` is new among the build dependencies of `release`. Returns false if there is no
  /// revision to compare with.
  boolean lacksBuildDependency(PlannedWheel planned, Release release, Release tool) {
    return lock.isPresent()
        && lock.flatMap(targets -> targets.find(planned.target().lock().target()))
            .map(old -> old.builderOf(planned.lockedRelease()).packages().get(release))
            .filter(entry -> entry.buildRequirements().contains(tool))
            .isEmpty();
  }

  /// Whether the revision took the same published wheel for this Python and platform.
  boolean pinsSamePublished(PlannedWheel planned) {
    return lock.flatMap(targets -> targets.find(planned.target().lock().target()))
        .filter(old -> old.publishedWheels().contains(planned.published().orElseThrow()))
        .isPresent();
  }

  /// Whether the verified file may still list the wheels of all platforms on one line. It may not
  /// once the trusted revision has a separate line for each. A free-threaded Python shares its
  /// line, but no older version wrote one.
  boolean allowsOlderForm() {
    return lock.isEmpty()
        || listed.text().isEmpty()
        || (lock.get().locks().stream().noneMatch(target -> target.interpreter().freeThreaded())
            && OutputFormat.REQUIREMENTS
                .listed(project.request().verifiedFile(), listed.text())
                .stream()
                .anyMatch(entry -> entry.hashes().size() > 1));
  }

  /// Whether the revision's verified file names this wheel, as built with the same pins.
  private boolean isNoted(PlannedWheel planned, WheelFile wheel) {
    Release release = planned.lockedRelease();
    return listed
        .notesOf(release)
        .contains(
            new WheelNote(
                wheel.fileName(),
                wheel.digest().size(),
                wheel.inputs().orElse(""),
                Optional.of(planned.target().seal(release, wheel.hash(), project.request()))));
  }
}
