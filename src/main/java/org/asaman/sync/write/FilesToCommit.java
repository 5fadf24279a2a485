package org.asaman.sync.write;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.ProjectGit;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelFile;

/// Lists the files that the user should commit after a sync, and finds those that git ignores.
record FilesToCommit(SyncPlan plan, Map<String, String> environment) {
  /// Returns empty if the sync changed nothing that belongs in a commit.
  ///
  /// @param written the files that this sync wrote, apart from wheels
  /// @param removed the wheels that it deleted
  Optional<SyncChange.ToCommit> find(Set<Path> written, List<WheelFile> removed) {
    SyncRequest request = plan.request();
    Path settings = request.settingsPath();
    List<Path> files =
        Stream.concat(
                Stream.of(settings, request.lockFile(), request.verifiedFile()),
                written.stream().filter(file -> !file.equals(request.output())).sorted())
            .filter(file -> FileAccessTracker.exists(file) || written.contains(file))
            .distinct()
            .toList();
    if (plan.project().listed().text().isEmpty()) {
      List<Path> all =
          Stream.of(findUnstagedInput(), files, wheelPaths(plan.files().stream()))
              .flatMap(List::stream)
              .toList();
      return Optional.of(
          new SyncChange.ToCommit(display(all), List.of(), List.of(), findIgnored(all)));
    }
    List<Path> wheels =
        wheelPaths(plan.files().stream().filter(wheel -> wheel.origin() != WheelFile.Origin.KEPT));
    List<Path> changed = new ArrayList<>(files.stream().filter(written::contains).toList());
    changed.addAll(wheels);
    changed.addAll(wheelPaths(removed.stream()));
    if (request.locked() || changed.isEmpty()) {
      return Optional.empty();
    }
    // Also ask git about related files that this sync did not write. A failed sync or the package
    // manager may have changed them, and they belong in the same commit.
    Path accepted =
        AcceptedFindingsFile.pathFor(ProjectDependencyFiles.settingsLookupPath(request.input()));
    List<Path> related = new ArrayList<>(List.of(request.input(), accepted));
    related.addAll(files);
    if (!request.sources().hasWheelhouse()) {
      related.add(request.output());
    }
    Set<Path> before =
        plan.project().allWheels().stream().map(WheelFile::file).collect(Collectors.toSet());
    return git()
        .unstaged(related, Stream.concat(related.stream(), wheels.stream()).toList())
        .map(unstaged ->
            describe(
                select(related, unstaged.files()),
                select(related, unstaged.untracked()),
                findIgnoredUpdates(wheels)))
        .orElseGet(() ->
            describe(
                changed,
                wheels.stream().filter(wheel -> !before.contains(wheel)).toList(),
                Optional.empty()));
  }

  /// Returns the application's lock file if it has unstaged changes, such as newly added hashes.
  private List<Path> findUnstagedInput() {
    List<Path> input = List.of(plan.request().input());
    return git()
        .unstaged(input, input)
        .map(unstaged -> select(input, unstaged.files()))
        .orElse(List.of());
  }

  private Optional<SyncChange.ToCommit> describe(
      List<Path> changed, List<Path> added, Optional<SyncChange.Ignored> ignored) {
    List<Path> deleted = changed.stream().filter(Files::notExists).toList();
    return changed.isEmpty()
        ? Optional.empty()
        : Optional.of(new SyncChange.ToCommit(display(changed), added, deleted, ignored));
  }

  /// Returns the `absolutePaths` that equal one of `paths` or are inside one, rewritten to start
  /// with that path. For example, `/app/wheels/a.whl` becomes `wheels/a.whl` if `paths` contains
  /// `wheels`.
  private static List<Path> select(List<Path> paths, Set<Path> absolutePaths) {
    List<Path> selected = new ArrayList<>();
    for (Path path : paths) {
      Path real = PathCanonicalizer.of(path);
      absolutePaths.stream()
          .filter(file -> file.startsWith(real))
          .forEach(file -> selected.add(path.resolve(real.relativize(file))));
    }
    return selected.stream().distinct().toList();
  }

  /// Returns the wheels' paths in the output folder, or none if a wheelhouse stores them.
  private List<Path> wheelPaths(Stream<WheelFile> wheels) {
    return plan.request().sources().hasWheelhouse()
        ? List.of()
        : wheels.map(wheel -> plan.request().output().resolve(wheel.fileName())).toList();
  }

  /// Replaces the files in the output folder with that folder.
  private List<Path> display(Collection<Path> files) {
    Path output = plan.request().output();
    return files.stream()
        .map(file ->
            file.resolveSibling("").equals(output) && !output.toString().isEmpty() ? output : file)
        .distinct()
        .toList();
  }

  /// Returns the new wheels that git ignores, but only if the project has committed other wheels.
  /// Otherwise the project may be keeping all its wheels out of git on purpose.
  private Optional<SyncChange.Ignored> findIgnoredUpdates(List<Path> wheels) {
    List<Path> oldWheels = plan.project().allWheels().stream().map(WheelFile::file).toList();
    return findIgnored(wheels)
        .filter(_ ->
            !new TrackedFiles(plan.request().output(), environment).among(oldWheels).isEmpty());
  }

  private Optional<SyncChange.Ignored> findIgnored(List<Path> files) {
    Path output = plan.request().output();
    Map<Path, String> rules = git().ignored(files);
    List<Path> paths = display(rules.keySet());
    if (rules.isEmpty()) {
      return Optional.empty();
    }
    Optional<OwnPackageCheck> check =
        paths.contains(output) ? OwnPackageCheck.of(output, environment) : Optional.empty();
    List<Hint> hints = check.map(OwnPackageCheck::hintsBeforeCommitting).orElse(List.of());
    return Optional.of(
        new SyncChange.Ignored(paths, rules.values().stream().distinct().toList(), hints));
  }

  private ProjectGit git() {
    return new ProjectGit(plan.request().root(), environment);
  }
}
