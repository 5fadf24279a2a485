package org.asaman.host.project;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.applock.OutdatedLockCheck;
import org.asaman.formats.applock.PipCompileCommand;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.packagemanager.PipAndUvSettingsReader;
import org.asaman.host.packagemanager.UvConfigFiles;

/// Caches parsed requirements files, lock files and settings, so that one command parses each file
/// only once.
public class DependencyFileCache {
  private final ComputeOnceMap<Path, DependencyFileReader.ParsedFile> parsedFiles =
      new ComputeOnceMap<>();
  private final ComputeOnceMap<Path, ProjectConfig> configs = new ComputeOnceMap<>();
  private final Map<String, String> environment;
  private final GroupAndExtraSelection selection;

  public DependencyFileCache(Map<String, String> environment, GroupAndExtraSelection selection) {
    this.environment = environment;
    this.selection = selection;
  }

  /// Returns the Python version for the `pip compile` command that a hint suggests. Prefers the
  /// version in the header of `input` if the project also requests it, because this run may be
  /// using another Python as a fallback. Otherwise returns the version in `markers`.
  private Optional<String> findPythonToResolveFor(Path input, Map<String, String> markers) {
    return new PipCompileCommand(input)
        .resolvedPython()
        .filter(version ->
            new ProjectPythonFinder(List.of(input), environment)
                .findStatedPython(input)
                .equals(Optional.of(version)))
        .or(() -> Optional.ofNullable(markers.get("python_version")));
  }

  public DependencyFileReader.ParsedFile parse(Path file) {
    return parsedFiles.get(
        file, () -> new DependencyFileReader(environment, Map::of, selection).parse(file));
  }

  /// Parses a dependency file, such as `requirements.txt` or `uv.lock`, and caches it together with
  /// the project's settings. Call this before passing the file to any other method.
  ///
  /// Relative paths in the file are resolved against `projectRoot`. If one of them is not found
  /// there, all are resolved against the working directory instead, as in pip.
  public void preload(Path file, Path projectRoot, ProjectConfig config) {
    ProjectConfig _ = configs.get(file, () -> config);
    DependencyFileReader reader = new DependencyFileReader(environment, Map::of, selection);
    DependencyFileReader.ParsedFile _ =
        parsedFiles.get(
            file,
            () -> {
              DependencyFileReader.ParsedFile parsedFromRoot = reader.parse(file, projectRoot);
              boolean isValid =
                  parsedFromRoot.lock().isPresent()
                      || (parsedFromRoot.problems().isEmpty()
                          && parsedFromRoot.allEntries().stream()
                              .noneMatch(line ->
                                  line.target() instanceof RequirementTarget.ArchivePath archive
                                      && Files.notExists(archive.path())));
              return isValid ? parsedFromRoot : reader.parse(file);
            });
  }

  /// Prepares to compare a lock with the manifest that it was made from.
  public OutdatedLockCheck checkLock(Path file, Map<String, String> markers) {
    return new OutdatedLockCheck(
        parse(file), markers, () -> UvConfigFiles.readForLock(file, environment));
  }

  public ProjectConfig readConfig(Path file) {
    return configs.get(file, () -> SettingsFiles.beside(file));
  }

  /// Throws if the packages are selected for building, and a lock is limited to other systems.
  public void requireSupportToBuild(List<Path> paths, Map<String, String> markers) {
    paths.stream()
        .filter(path -> !selection.forInstall() && DependencyFileReader.isLock(path))
        .forEach(path -> parse(path).requireSupportFor(markers));
  }

  /// Selects the requirements that match `markers`. Hashes are optional unless the file has
  /// `--require-hashes`.
  public InterpreterFilteredRequirements selectAllowingUnhashed(
      Path path, Map<String, String> markers) {
    return select(path, /* noHash= */ true, markers);
  }

  public InterpreterFilteredRequirements select(
      Path path, boolean noHash, Map<String, String> markers) {
    return select(List.of(path), noHash, markers).getFirst();
  }

  /// Reads each file, and returns the requirements that apply under the given environment marker
  /// values. If several files have errors, one exception reports them all.
  public List<InterpreterFilteredRequirements> select(
      List<Path> paths, boolean noHash, Map<String, String> markers) {
    DependencyFileReader reader = new DependencyFileReader(environment, () -> markers, selection);
    List<Problem> problems = new ArrayList<>();
    List<InterpreterFilteredRequirements> inputs = new ArrayList<>();
    for (Path path : paths) {
      try {
        DependencyFileReader.SelectionResult input =
            reader.selectWithOmissions(parse(path), problems);
        RequirementsFile file = input.file();
        List<RequirementLine> lines =
            file.applicableLines(markers).stream()
                .filter(line -> !(line.target() instanceof RequirementTarget.WorkspaceProject))
                .toList();
        if (!selection.forInstall()) {
          boolean needsHashes = !noHash || file.options().requireHashes();
          problems.addAll(
              findUnbuildable(
                  path, lines, () -> findPythonToResolveFor(path, markers), needsHashes));
        }
        // Register local archives as inputs, so that the next asaman run notices if they change.
        // Build threads read the archives later, but FileAccessTracker may miss reads on those
        // threads.
        lines.forEach(line -> {
          if (line.target() instanceof RequirementTarget.ArchivePath archive) {
            FileAccessTracker.track(archive.path());
          }
        });
        ProjectConfig config = readConfig(path);
        PackageManagerBuildConfig installer =
            selection.forInstall()
                ? PackageManagerBuildConfig.NONE
                : new PipAndUvSettingsReader(path, lines, environment, markers)
                    .read(config, file.optionLines(), input.nonIndexPackages());
        inputs.add(
            new InterpreterFilteredRequirements(
                path, file, lines, config, input.omissions(), installer));
      } catch (AsamanException e) {
        problems.add(e.problem());
      }
    }
    AsamanException.throwIfAny(problems);
    return inputs.stream().map(input -> input.withSourcesOf(inputs)).toList();
  }

  public Map<String, String> environment() {
    return environment;
  }

  /// Returns an error for each line that asaman cannot build.
  ///
  /// @param python supplies the version for which a suggested command must resolve
  protected List<Problem> findUnbuildable(
      Path path,
      List<RequirementLine> lines,
      Supplier<Optional<String>> python,
      boolean hashesRequired) {
    List<Problem> problems = new ArrayList<>();
    boolean isLockFile = parse(path).lock().isPresent();
    List<String> unhashed =
        lines.stream()
            .filter(RequirementLine::lacksHash)
            .map(line -> line.target().toString())
            .toList();
    boolean summarizeMissingHashes = hashesRequired && unhashed.size() > (isLockFile ? 0 : 1);
    Supplier<List<Hint>> hashHints =
        new Lazy<>(() ->
            isLockFile
                ? List.of(Hint.of("create the lock file again from an index that provides hashes"))
                : new PipCompileCommand(path).hintsToAddHashes(python.get()));
    if (summarizeMissingHashes) {
      String subject =
          unhashed.size() == 1 ? "1 requirement has" : unhashed.size() + " requirements have";
      Message message =
          Message.of(subject + " no hash (" + ProblemFormatter.abbreviateList(unhashed, 3) + ")")
              .withHints(hashHints.get())
              .withHints(Hint.of("or pass `--no-hash` to trust the index"));
      problems.add(new Problem.BadFile(path.toString(), message));
    }
    lines.forEach(line ->
        line.validateForBuild(hashesRequired && !summarizeMissingHashes, hashHints)
            .ifPresent(problems::add));
    // A lock file such as `uv.lock` may list two versions of a package that are never installed
    // together. They belong to mutually exclusive groups, extras or workspace members, so do not
    // report a version conflict.
    if (!isLockFile || !(selection.hasAllGroupsOrExtras() || parse(path).hasConflicts())) {
      problems.addAll(findVersionConflicts(lines));
    } else {
      problems.addAll(findIndexConflicts(lines));
    }
    return problems;
  }

  /// Finds requirements that take the same package version from two indexes, with different hashes.
  /// asaman cannot build both, because the wheels would have the same file name.
  private static List<Problem> findIndexConflicts(List<RequirementLine> lines) {
    Map<String, RequirementLine> firstByTarget = new HashMap<>();
    List<Problem> problems = new ArrayList<>();
    for (RequirementLine line : lines) {
      RequirementLine earlierLine = firstByTarget.putIfAbsent(line.target().toString(), line);
      if (earlierLine != null
          && !earlierLine.index().equals(line.index())
          && !earlierLine.hashes().equals(line.hashes())) {
        LineLocation other = earlierLine.origin();
        Message message =
            Message.of("cannot build " + line.target() + " from two indexes")
                .withCause(
                    "the indexes have different files, but both wheels would get the same name")
                .withDetail("also required by " + other.file() + ":" + other.line())
                .withHints(
                    Hint.of(
                        "use one index for it, or select only one of the extras or groups that need it"));
        problems.add(line.origin().problem(message));
      }
    }
    return problems;
  }

  /// Finds projects that are pinned to two different versions, which pip rejects too.
  private static List<Problem> findVersionConflicts(List<RequirementLine> lines) {
    Map<ProjectName, RequirementLine> firstByName = new HashMap<>();
    List<Problem> problems = new ArrayList<>();
    for (RequirementLine line : lines) {
      if (line.target() instanceof RequirementTarget.Named(Requirement requirement)) {
        RequirementLine earlierLine = firstByName.putIfAbsent(requirement.name(), line);
        Optional<Version> pin = requirement.specifier().pinnedVersion();
        if (earlierLine != null
            && earlierLine.target() instanceof RequirementTarget.Named(Requirement earlier)
            && earlier.specifier().pinnedVersion().isPresent()
            && pin.isPresent()
            && !earlier.specifier().contains(pin.get())) {
          String summary =
              requirement
                  + " conflicts with "
                  + earlier
                  + " on line "
                  + earlierLine.origin().line();
          problems.add(
              line.origin().problem(summary, Hint.of("remove one of the two requirements")));
        }
      }
    }
    return problems;
  }
}
