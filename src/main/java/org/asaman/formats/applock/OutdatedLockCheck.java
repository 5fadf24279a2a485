package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsReader;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// Checks if a lock such as `uv.lock` is out of date with its manifest, such as `pyproject.toml`.
/// Does not run the package manager.
public final class OutdatedLockCheck {
  private final Path lockFile;
  private final List<RequirementLine> lockedRequirements;
  private final Map<String, String> markers;
  private final Supplier<UvProjectConfig> uvConfig;
  private final MarkerComparer markerComparer;

  /// The declared dependencies that no locked version satisfies.
  private final Set<String> unmetDependencies = new LinkedHashSet<>();

  /// The locked packages that the project no longer requires.
  private final Set<String> unneededPackages = new LinkedHashSet<>();

  private final Set<String> changedSettings = new LinkedHashSet<>();
  private DetectableChanges detectableChanges = DetectableChanges.ALL;
  private boolean isHandwritten;
  private String manifestName = "pyproject.toml";

  /// Which changes to a project's dependencies this check can detect. This depends on how much
  /// information the application's lock file contains.
  public enum DetectableChanges {
    ALL,
    /// Only added dependencies are detected. A removed dependency goes unnoticed, because the
    /// application's lock file does not distinguish direct from transitive dependencies.
    ADDITIONS,
    NOTHING
  }

  /// Compares a lock file such as `uv.lock` with the project's declared dependencies.
  ///
  /// @param uvConfig is called only for a lock of uv
  /// @throws AsamanException if a setting that decides the result cannot be read
  public OutdatedLockCheck(
      DependencyFileReader.ParsedFile input,
      Map<String, String> markers,
      Supplier<UvProjectConfig> uvConfig) {
    this.lockFile = input.file();
    this.lockedRequirements = input.allEntries();
    this.markers = markers;
    this.uvConfig = uvConfig;
    this.markerComparer =
        new MarkerComparer(input.requiresPython().orElse(VersionSpecifierSet.ANY));
    try {
      input
          .lock()
          .ifPresentOrElse(
              lock -> lock.compareWithManifest(input.file(), this),
              () -> compareCompiledRequirements(input.file()));
    } catch (AsamanException e) {
      throw unreadable(ProblemFormatter.message(e.problem()), e);
    } catch (IllegalArgumentException e) {
      throw unreadable(Message.of(String.valueOf(e.getMessage())), e);
    }
  }

  private AsamanException unreadable(Message cause, RuntimeException error) {
    Message message =
        Message.of("cannot tell whether the lock file is up to date")
            .withCause(cause.withoutHints())
            .withHints(
                Hint.of("correct that entry. If your package manager accepts it, upgrade asaman"));
    return new AsamanException(new Problem.BadFile(lockFile.toString(), message), error);
  }

  /// Checks a lock whose tool stores a hash of the manifest.
  ///
  /// @param hashMatches empty if the manifest or the stored hash is missing
  /// @param comparePackages compares the locked packages with the declared dependencies. That names
  ///   what has changed, and also finds packages that somebody has added to the lock by hand
  void compareHash(Optional<Boolean> hashMatches, Runnable comparePackages) {
    if (hashMatches.isEmpty()) {
      comparePackages.run();
      return;
    }
    try {
      comparePackages.run();
    } catch (AsamanException _) {
      // The hash also covers a requirement that only the lock's own tool can parse.
    }
    detectableChanges = DetectableChanges.ALL;
    if (!hashMatches.get()) {
      changedSettings.add("its dependencies or their settings");
    }
  }

  /// Compares the manifest's requirements with their copy in the lock.
  void compare(List<RecordedRequirement> recorded, List<Requirement> declared) {
    for (ProjectName name : RecordedRequirement.findChanged(recorded, declared, markerComparer)) {
      boolean isDeclared =
          declared.stream().anyMatch(requirement -> requirement.name().equals(name));
      (isDeclared ? unmetDependencies : unneededPackages).add(name.value());
    }
  }

  /// Reads the `pyproject.toml` next to a lock file. Returns empty if `pyproject.toml` is missing,
  /// declares no project or overrides dependency versions.
  ///
  /// If the result is empty or the dependencies are `dynamic`, also sets the detectable changes to
  /// `NOTHING`.
  Optional<PyprojectDependencies> readPyproject(Path lock) {
    Optional<PyprojectDependencies> project =
        PyprojectDependencies.readNextTo(lock).filter(pyproject -> !pyproject.hasOverrides());
    if (project.isEmpty() || project.get().hasDynamicDependencies()) {
      detectableChanges = DetectableChanges.NOTHING;
    }
    return project;
  }

  /// Compares the output of `pip-compile` or `uv pip compile` with its source, such as
  /// `requirements.in`. Does nothing for a handwritten requirements file.
  private void compareCompiledRequirements(Path file) {
    PipCompileOutputReader compiledFile = PipCompileOutputReader.read(file);
    if (!compiledFile.isCompiled()) {
      isHandwritten = true;
      return;
    }
    Optional<Path> inputFile = compiledFile.findInputFile();
    Set<ProjectName> declaredNames = new HashSet<>();
    if (inputFile.isPresent()) {
      manifestName = String.valueOf(inputFile.get().getFileName());
      List<Problem> problems = new ArrayList<>();
      List<RequirementLine> lines =
          new RequirementsReader(Map.of(), file.resolveSibling(""))
              .read(inputFile.get(), problems)
              .lines();
      if (!problems.isEmpty() || lines.stream().anyMatch(line -> line.project().isEmpty())) {
        detectableChanges = DetectableChanges.ADDITIONS;
      }
      for (RequirementLine line : lines) {
        line.project().ifPresent(declaredNames::add);
        if (line.target() instanceof RequirementTarget.Named(Requirement requirement)
            && line.appliesTo(markers)
            && !compiledFile.isCommentedOut(requirement.name())) {
          checkLockedVersion(requirement.name(), requirement.specifier()::contains);
        }
      }
    } else if (compiledFile.isCompiledFromPyproject()) {
      Optional<PyprojectDependencies> project = readPyproject(file);
      if (detectableChanges == DetectableChanges.NOTHING) {
        return;
      }
      checkLocked(
          project.orElseThrow().dependencies().stream()
              .filter(edge -> !compiledFile.isCommentedOut(edge.name()))
              .toList(),
          project.get());
      project.get().allDependencies().forEach(edge -> declaredNames.add(edge.name()));
    } else {
      detectableChanges = DetectableChanges.NOTHING;
      return;
    }
    Set<ProjectName> directDependencies = compiledFile.packagesRequiredOnlyBy(manifestName);
    directDependencies.stream()
        .filter(name -> detectableChanges == DetectableChanges.ALL && !declaredNames.contains(name))
        .forEach(name -> unneededPackages.add(name.value()));
    if (directDependencies.isEmpty() && !lockedRequirements.isEmpty()) {
      detectableChanges = DetectableChanges.ADDITIONS;
    }
  }

  /// Returns the name of the file that declares the dependencies, such as `pyproject.toml`.
  public String manifestName() {
    return manifestName;
  }

  public DetectableChanges detectableChanges() {
    return detectableChanges;
  }

  /// Whether this check can detect that a dependency was added to the manifest but not to the lock.
  public boolean detectsAdditions() {
    return !isHandwritten && detectableChanges != DetectableChanges.NOTHING;
  }

  /// Returns the project settings that have changed since the lock file, such as `uv.lock`, was
  /// generated.
  public List<String> changedSettings() {
    return List.copyOf(changedSettings);
  }

  void checkLocked(List<DependencyEdge> edges, PyprojectDependencies project) {
    edges.stream()
        .filter(edge -> !project.name().equals(Optional.of(edge.name())))
        .forEach(this::checkLocked);
  }

  void checkLocked(DependencyEdge edge) {
    if (edge.condition().test(markers)) {
      checkLockedVersion(edge.name(), edge.versionConstraint());
    }
  }

  void checkLockedVersion(ProjectName name, Predicate<Version> versionConstraint) {
    if (lockedRequirements.stream()
        .map(RequirementLine::target)
        .filter(target -> target.name().equals(Optional.of(name)))
        .noneMatch(target -> target.pinnedVersion().map(versionConstraint::test).orElse(true))) {
      unmetDependencies.add(name.value());
    }
  }

  void checkForUnneeded(
      PyprojectDependencies project,
      List<TomlTableReader> entries,
      Function<TomlTableReader, List<DependencyEdge>> dependenciesOf) {
    Set<ProjectName> requiredNames =
        Stream.concat(
                project.allDependencies().stream(),
                entries.stream().map(dependenciesOf).flatMap(List::stream))
            .map(DependencyEdge::name)
            .collect(Collectors.toSet());
    if (!project.hasDynamicDependencies()) {
      entries.stream()
          .flatMap(entry -> TomlLockEntryParser.nameIfValid(entry).stream())
          .filter(name -> !requiredNames.contains(name))
          .forEach(name -> unneededPackages.add(name.value()));
    }
  }

  MarkerComparer markerComparer() {
    return markerComparer;
  }

  Map<String, String> markers() {
    return markers;
  }

  UvProjectConfig readUvConfig() {
    return uvConfig.get();
  }

  /// Declares that only some kinds of changes to the project can be detected. For example, the
  /// check may find added dependencies but miss removed ones.
  void limitDetectionTo(DetectableChanges limit) {
    detectableChanges = limit;
  }

  void setManifestName(String fileName) {
    manifestName = fileName;
  }

  void addChangedSetting(String setting) {
    changedSettings.add(setting);
  }

  void addUnmet(String name) {
    unmetDependencies.add(name);
  }

  void addUnneeded(String name) {
    unneededPackages.add(name);
  }

  /// Says how the lock is out of date, or returns empty if the check found nothing.
  ///
  /// @param python the version, such as `3.12`, for which the hints update the lock
  public Optional<Message> describeProblem(String python) {
    String cause;
    if (!unmetDependencies.isEmpty()) {
      String names = ProblemFormatter.abbreviateList(unmetDependencies, 3);
      cause = "it does not satisfy what " + manifestName + " requires of " + names;
    } else if (!unneededPackages.isEmpty()) {
      String names = ProblemFormatter.abbreviateList(unneededPackages, 3);
      cause = "it contains " + names + ", which " + manifestName + " no longer requires";
    } else if (!changedSettings.isEmpty()) {
      String names = ProblemFormatter.abbreviateList(changedSettings, 3);
      cause = "it was created before " + manifestName + " changed " + names;
    } else {
      return Optional.empty();
    }
    List<Hint> hints =
        PackageManager.ownerOf(lockFile).lockAdapter().updateLockHints(lockFile, python);
    return Optional.of(
        Message.of("the lock file is out of date").withCause(cause).withHints(hints));
  }
}
