package org.asaman.formats.applock;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.PipedInputBuffer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.RequirementsReader;
import org.asaman.formats.requirements.VersionSpecifierSet;

/// Reads a project's dependencies from a requirements file or a lock such as `uv.lock`. The file
/// name determines the format.
///
/// @param markers lazily supplies the PEP 508 marker values, such as `sys_platform`
public record DependencyFileReader(
    Map<String, String> environment,
    Supplier<Map<String, String>> markers,
    GroupAndExtraSelection selection) {
  /// The requirements files that asaman generates start with this text.
  public static final String GENERATED_HEADER = "# Written by asaman";

  /// The result of filtering a lock or requirements file: the selected requirements and the skipped
  /// packages.
  ///
  /// @param nonIndexPackages all packages that come from git, a URL or a path, including skipped
  ///   ones
  public record SelectionResult(
      RequirementsFile file,
      SkippedDependencyReport omissions,
      Set<ProjectName> nonIndexPackages) {}

  /// A dependency file before any groups or extras are selected. Exactly one of `lock` and
  /// `requirements` is present.
  public record ParsedFile(
      Path file,
      Optional<ParsedLockFile> lock,
      Optional<RequirementsFile> requirements,
      List<Problem> problems) {
    /// Returns the entries for all platforms, groups and extras.
    public List<RequirementLine> allEntries() {
      return lock.map(ParsedLockFile::allEntries)
          .orElseGet(() -> requirements.orElseThrow().lines());
    }

    /// Returns the entries for all platforms, groups and extras. Unlike [#allEntries], this
    /// includes the paths and hashes of source archives, which a build needs.
    public List<RequirementLine> entriesForBuild() {
      try {
        return lock.map(contents ->
                contents.select(
                    GroupAndExtraSelection.BUILD_DEFAULTS.withAllGroups().withAllExtras(),
                    () -> Marker.ANY_PLATFORM))
            .orElseGet(this::allEntries);
      } catch (AsamanException _) {
        // The lock file has an invalid entry. Return all entries instead of failing, because the
        // invalid one may be in a dependency group that the user never builds.
        return allEntries();
      }
    }

    /// Returns the entries of a selection for one environment, including the user's own projects.
    public List<RequirementLine> selectEntries(
        GroupAndExtraSelection selection, Map<String, String> markers) {
      return lock
          .map(contents -> contents.select(selection, () -> markers))
          .orElseGet(this::allEntries)
          .stream()
          .filter(line -> line.appliesTo(markers))
          .toList();
    }

    /// Returns the normalized names of the groups that a plain install takes, as `uv sync` takes
    /// `dev`.
    public Set<String> defaultGroups() {
      return GroupAndExtraSelection.normalize(
          lock.stream().flatMap(contents -> contents.defaultGroups().stream()));
    }

    /// Returns true for a `uv.lock` that declares conflicting workspace members, extras or groups.
    public boolean hasConflicts() {
      return lock.orElse(null) instanceof UvLock uvLock && uvLock.root().has("conflicts");
    }

    /// Returns true for the lock of a uv workspace whose members cannot all be installed together.
    public boolean hasConflictingMembers() {
      return lock.orElse(null) instanceof UvLock uvLock && uvLock.hasConflictingMembers();
    }

    /// Throws unless the lock covers the Python and the platform that `markers` describes.
    ///
    /// @param otherHints what the command offers, apart from locking again
    public void requireSupportFor(Map<String, String> markers, Hint... otherHints) {
      if (lock.isPresent() && !lock.get().supports(markers)) {
        throw AsamanException.badFile(
            file,
            Message.of("its packages are not locked for this system")
                .withCause(
                    "none of its environments is Python %s on %s %s"
                        .formatted(
                            markers.get("python_version"),
                            markers.get("platform_system"),
                            markers.get("platform_machine")))
                .withHints(PackageManager.ownerOf(file).lockAdapter().addSystemHint())
                .withHints(otherHints));
      }
    }

    /// Returns true for a `uv.lock` made with `override-dependencies`. Such a lock may pin versions
    /// that other packages do not allow.
    public boolean hasOverrides() {
      return lock().orElse(null) instanceof UvLock uvLock && uvLock.hasOverrides();
    }

    /// Returns true if the project may override other packages' requirements on `name`, as with
    /// uv's `override-dependencies`. The locked version may then violate those requirements.
    public boolean mayOverride(ProjectName name) {
      return lock.orElse(null) instanceof UvLock uvLock
          ? uvLock.mayOverride(name)
          : PyprojectDependencies.readNextTo(file)
                  .filter(PyprojectDependencies::hasOverrides)
                  .isPresent()
              || (lock.isEmpty() && PipCompileOutputReader.read(file).isPartial());
    }

    /// Whether [#mayOverride] is reliable for this file. It is not for `pylock.toml` and
    /// requirements files, which may have been exported from a lock without its overrides.
    public boolean showsOverrides() {
      return lock.filter(contents -> !(contents instanceof PylockToml)).isPresent();
    }

    /// Returns the packages that require one of `names`, according to the `# via` comments of a
    /// requirements file. Returns empty if one of the names has no such comment.
    public Optional<Set<ProjectName>> findDependentsOf(Set<ProjectName> names) {
      Map<ProjectName, List<String>> sources = PipCompileOutputReader.read(file).readViaComments();
      return Optional.of(
              names.stream()
                  .flatMap(name -> sources.getOrDefault(name, List.of()).stream())
                  .flatMap(source -> ProjectName.tryParse(source).stream())
                  .collect(Collectors.toSet()))
          .filter(_ -> sources.keySet().containsAll(names));
    }

    public Optional<VersionSpecifierSet> requiresPython() {
      return lock.flatMap(ParsedLockFile::requiresPython);
    }
  }

  /// Parses a dependency file. The result can be reused for any interpreter.
  public ParsedFile parse(Path file) {
    return parse(file, Path.of(""));
  }

  /// Parses a dependency file, resolving relative paths in a requirements file against
  /// `baseFolder`.
  public ParsedFile parse(Path file, Path baseFolder) {
    List<Problem> problems = new ArrayList<>();
    Optional<ParsedLockFile> lock =
        PackageManager.detectFormat(file).map(adapter -> adapter.readLock(file));
    return new ParsedFile(
        file,
        lock,
        lock.isPresent()
            ? Optional.empty()
            : Optional.of(readRequirements(file, baseFolder, problems)),
        problems);
  }

  /// Reads a file's requirements for the selected groups and extras. Errors in individual entries
  /// are added to `problems`.
  public RequirementsFile read(Path file, List<Problem> problems) {
    return selectRequirements(parse(file), problems);
  }

  private RequirementsFile selectRequirements(ParsedFile parsedFile, List<Problem> problems) {
    problems.addAll(parsedFile.problems());
    return parsedFile
        .requirements()
        .map(this::includeWhatUvInstalls)
        .map(requirements ->
            selection.forInstall() ? requirements.markInvalidLines(markers.get()) : requirements)
        .orElseGet(() ->
            new LockedPackageSelector(parsedFile.file(), parsedFile.lock().orElseThrow(), markers)
                .select(selection, problems));
  }

  /// Removes each marker that is false for pip and true for uv, if uv wrote the file. A
  /// verification always does that, because either tool may install the file.
  private RequirementsFile includeWhatUvInstalls(RequirementsFile file) {
    Predicate<RequirementLine> isOnlyForUv =
        line -> line.target().marker().filter(this::holdsOnlyForUv).isPresent();
    if (file.lines().stream().noneMatch(isOnlyForUv)
        || !(selection.forInstall() || PipCompileOutputReader.read(file.path()).isCompiledByUv())) {
      return file;
    }
    return new RequirementsFile(
        file.path(),
        file.files(),
        file.lines().stream()
            .map(line -> isOnlyForUv.test(line) ? line.withoutMarker() : line)
            .toList(),
        file.constraints(),
        file.optionLines());
  }

  private boolean holdsOnlyForUv(Marker marker) {
    Map<String, String> environment = markers.get();
    return ExceptionTranslator.tryParse(
            () -> MarkerDialect.TEXT.holds(marker, environment) && !marker.evaluate(environment))
        .orElse(false);
  }

  /// Filters a file's requirements by group, extra and platform. The result also lists the packages
  /// that were filtered out.
  public SelectionResult selectWithOmissions(ParsedFile parsedFile, List<Problem> problems) {
    RequirementsFile selected = selectRequirements(parsedFile, problems);
    Set<ProjectName> nonIndexPackages =
        (parsedFile.lock().isPresent() ? parsedFile.allEntries() : selected.lines())
            .stream()
                .filter(line ->
                    !(line.target() instanceof RequirementTarget.Named
                        || line.target() instanceof RequirementTarget.Invalid))
                .flatMap(line -> line.project().stream())
                .collect(Collectors.toSet());
    SkippedDependencyReport omissions = SkippedDependencyReport.NONE;
    if (problems.isEmpty() && parsedFile.lock().isPresent()) {
      omissions =
          new LockedPackageSelector(parsedFile.file(), parsedFile.lock().get(), markers)
              .findOmissions(selection, selected);
    } else if (problems.isEmpty() && selection.forInstall()) {
      omissions =
          SkippedDependencyReport.ofMarkers(
              selected.lines().stream()
                  .filter(line -> !line.appliesTo(markers.get()))
                  .map(SkippedDependencyReport::displayName)
                  .toList());
    }
    return new SelectionResult(selected, omissions, nonIndexPackages);
  }

  /// Returns a made-up path for a lock file that was read from a pipe, because the file name
  /// decides which package manager's settings apply. For example, if `/dev/stdin` holds a uv lock
  /// file, returns `/dev/uv.lock`. Returns all other paths unchanged.
  public static Path withStandardLockName(Path file) {
    return PipedInputBuffer.capturedText(file)
        .flatMap(_ -> PackageManager.detectFormat(file))
        .map(adapter -> file.resolveSibling(adapter.lockName()))
        .orElse(file);
  }

  public static boolean isLock(Path file) {
    return PackageManager.detectFormat(file).isPresent();
  }

  /// Returns the Python versions that a lock supports. Returns empty for a requirements file, which
  /// does not list them.
  public static Optional<VersionSpecifierSet> requiresPython(Path file) {
    return PackageManager.detectFormat(file)
        .flatMap(adapter -> adapter.readLock(file).requiresPython());
  }

  /// Returns the Python version that a lock asks for, such as `python_version` in `Pipfile.lock`.
  public static Optional<String> preferredPython(Path file) {
    return PackageManager.detectFormat(file).flatMap(adapter -> adapter.preferredPython(file));
  }

  /// Reads every entry of a lock or requirements file, without filtering by platform, group or
  /// extra.
  ///
  /// The result includes workspace members, and any constraints (`-c`) on the listed packages.
  public static List<RequirementLine> readAllEntries(Path file) {
    Optional<LockFileAdapter> adapter = PackageManager.detectFormat(file);
    if (adapter.isPresent()) {
      return adapter.get().readLock(file).allEntries();
    }
    List<Problem> problems = new ArrayList<>();
    Path projectFolder = ProjectDependencyFiles.projectFolderOf(file);
    RequirementsFile requirements =
        RequirementsReader.forInstallation(
                projectFolder, new FirstPartyProjectDetector(projectFolder, file)::identify)
            .read(file, problems);
    AsamanException.throwIfAny(problems);
    Set<Optional<ProjectName>> listedNames =
        requirements.lines().stream().map(RequirementLine::project).collect(Collectors.toSet());
    return Stream.concat(
            requirements.lines().stream(),
            requirements.constraints().stream()
                .filter(line -> listedNames.contains(line.project())))
        .toList();
  }

  /// Returns true if this is a requirements file that asaman generated for installing the built
  /// wheels.
  public static boolean isWrittenByAsaman(Path file) {
    return Files.isReadable(file)
        && ProjectDependencyFiles.readPrefix(file, GENERATED_HEADER.length())
            .equals(GENERATED_HEADER);
  }

  private RequirementsFile readRequirements(Path file, Path baseFolder, List<Problem> problems) {
    if (selection.hasNamedGroupsOrExtras()) {
      throw AsamanException.badFile(
          file,
          "a requirements file has no groups or extras",
          Hint.of("pass a lock file such as uv.lock, or omit `--group` and `--extra`"));
    }
    if (isWrittenByAsaman(file)) {
      throw AsamanException.badFile(
          file,
          "this generated file lists the wheels that you built, not their sources",
          Hint.of("pass the lock or requirements file that it was generated from"));
    }
    return new RequirementsReader(
            environment,
            baseFolder,
            selection.forInstall(),
            new FirstPartyProjectDetector(baseFolder, file)::identify)
        .read(file, problems);
  }
}
