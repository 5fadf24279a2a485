package org.asaman.sync.verify;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.plan.OutputAsInputGuard;
import org.asaman.check.input.VerifyTargets;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.event.ProgressListener;
import org.asaman.sync.plan.StrayFiles;
import org.asaman.sync.read.SyncOutputFolder;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.render.GeneratedFile;
import org.asaman.sync.render.GeneratedFiles;
import org.asaman.sync.render.ProductionFile;
import org.asaman.sync.verifiedfile.OutputFormat;

/// Compares a project's generated files with the text that a sync would write. It also fails any
/// unexpected file that pip or uv could install from.
record GeneratedFileComparer(
    SyncOutputFolder folder, GeneratedFileErrors errors, ProgressListener listener) {
  private static final Hint REVIEW_LINES_HINT =
      Hint.of("first delete the lines that you cannot explain, as a sync downloads what is listed");

  /// The result of rebuilding the wheels of one lock or requirements file.
  ///
  /// @param files the expected generated files; empty if a wheel failed
  /// @param wheelNames the wheels in the output folder that were checked
  record RebuildResult(
      SyncProject project,
      Optional<GeneratedFiles> files,
      Set<String> wheelNames,
      WheelStorage storage) {}

  /// Returns `targets` plus the wheels that `asaman sync` did not build, for a separate check.
  VerifyTargets compare(List<RebuildResult> inputs, VerifyTargets targets)
      throws InterruptedException {
    if (!folder.isSynced()) {
      for (Path file : folder.otherVerifiedFiles()) {
        targets = checkUnplanned(file, targets);
      }
      return targets;
    }
    Map<Path, List<GeneratedFile>> pylocks = new TreeMap<>();
    Map<Path, List<Hint>> pylockHints = new TreeMap<>();
    Set<String> wheelNames = new HashSet<>();
    List<RequirementLine> lines = new ArrayList<>();
    for (RebuildResult input : inputs) {
      SyncProject project = input.project();
      if (input.files().isPresent()) {
        GeneratedFiles files = input.files().get();
        GeneratedFiles.checkLockComments(project)
            .ifPresent(error -> errors.add(project.request().lockFile(), error.problem()));
        compare(
            List.of(files.verified()),
            error ->
                input.storage().isOutsideGit()
                    ? Stream.concat(Stream.of(REVIEW_LINES_HINT), error.hints().stream()).toList()
                    : error.hints());
        files.production().ifPresent(this::compareProduction);
        Path pylock = OutputFormat.PYLOCK.beside(project.request().input());
        if (Files.exists(pylock, LinkOption.NOFOLLOW_LINKS)) {
          pylocks.computeIfAbsent(pylock, _ -> new ArrayList<>()).add(files.pylock().get());
          pylockHints
              .computeIfAbsent(pylock, _ -> new ArrayList<>())
              .add(regeneratePylockHint(project.request().input()));
        }
      }
      lines.addAll(project.buildableLines());
      for (Path wheel : input.storage().outdated()) {
        errors.addOutdated(wheel);
        wheelNames.add(String.valueOf(wheel.getFileName()));
      }
      wheelNames.addAll(input.wheelNames());
    }
    // Requirements files in one folder share one pylock file, so it may match any of them.
    pylocks.forEach(
        (file, candidates) -> compare(candidates, _ -> pylockHints.getOrDefault(file, List.of())));
    for (Path file : folder.otherVerifiedFiles()) {
      errors.add(
          file,
          Message.of("the file belongs to no lock file that this project syncs")
              .withCause("your asaman settings have no `sync` table for it")
              .withHints(
                  Hint.of("delete it, or pass its lock or requirements file to `asaman sync`")));
    }
    if (inputs.size() == folder.projects().size()) {
      StrayFiles.in(new OutputAsInputGuard(folder.folder(), lines), wheelNames)
          .forEach(this::addStray);
    }
    return targets;
  }

  private void compareProduction(ProductionFile file) {
    try {
      file.renderIfPresent().ifPresent(expected -> compare(List.of(expected), Message::hints));
    } catch (AsamanException e) {
      errors.add(file.path(), e.problem());
    }
  }

  private static Hint regeneratePylockHint(Path input) {
    return Hint.command(
        "see what changed, then regenerate it from " + input + " with",
        "asaman-generate",
        "--format",
        OutputFormat.PYLOCK,
        input);
  }

  /// Adds an error unless the file on disk matches one of these candidates.
  ///
  /// @param hintSelector returns the hints to show with an error
  private void compare(List<GeneratedFile> candidates, Function<Message, List<Hint>> hintSelector) {
    List<Problem> problems = new ArrayList<>();
    for (GeneratedFile candidate : candidates) {
      try {
        candidate.requireSameText(listener);
        return;
      } catch (AsamanException e) {
        problems.add(e.problem());
      }
    }
    Message error = GeneratedFileErrors.describe(problems.getFirst());
    errors.add(
        candidates.getFirst().path(), error.withoutHints().withHints(hintSelector.apply(error)));
  }

  /// Checks a verified file that `asaman-generate` wrote for the wheels of `asaman build`. Each
  /// wheel that it lists must exist. Those in another folder are added to the returned targets.
  private VerifyTargets checkUnplanned(Path file, VerifyTargets targets)
      throws InterruptedException {
    VerifiedFileIndex listed;
    try {
      listed = VerifiedFileIndex.read(file, folder.root());
    } catch (AsamanException e) {
      errors.add(file, e.problem());
      return targets;
    }
    Path wheelFolder = folder.folderOf(file);
    Set<Hash> hashes = listed.allHashes();
    List<WheelFile> wheels =
        WheelFile.readAll(wheelFolder).values().stream()
            .flatMap(List::stream)
            .filter(wheel -> hashes.contains(wheel.hash()))
            .toList();
    if (!wheels.stream().map(WheelFile::hash).collect(Collectors.toSet()).equals(hashes)
        || listed.hashes().containsValue(Set.<Hash>of())) {
      errors.add(
          file,
          Message.of(
              "the file permits wheels that are not in " + wheelFolder,
              Hint.of("check who changed the file or the wheels, then run `asaman-generate`")));
    }
    if (!wheelFolder.equals(folder.folder())) {
      for (WheelFile wheel : wheels) {
        targets = targets.withWheel(wheel.file());
      }
    }
    return targets;
  }

  private void addStray(Path file) {
    errors.add(
        file,
        Message.of("pip or uv could install this unverified file")
            .withCause(
                Files.isSymbolicLink(file)
                    ? "it is a link"
                    : "it is not among the wheels of your lock file")
            .withHints(Hint.of("find out who put it there, then move or delete it")));
  }
}
