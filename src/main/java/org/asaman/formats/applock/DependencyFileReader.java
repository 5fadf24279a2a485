package org.asaman.formats.applock;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.LocalProjects;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.PipedInput;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.RequirementsReader;
import org.asaman.formats.requirements.SpecifierSet;

/// Reads a project's dependencies from a requirements file or a package manager's lock. The file
/// name determines the format.
///
/// @param markers supplies the marker environment, and is called only when needed
public record DependencyFileReader(
    Map<String, String> environment,
    Supplier<Map<String, String>> markers,
    DependencySelection selection) {
  /// The start of the header comment in files that `asaman sync` or `asaman-generate` writes.
  public static final String GENERATED_HEADER = "# Written by asaman";

  /// The requirements selected from a dependency file, and the packages that were omitted.
  ///
  /// @param nonIndexPackages the file's packages from git, a URL or a path, whether selected or not
  public record SelectionResult(
      RequirementsFile file, OmittedPackages omissions, Set<ProjectName> nonIndexPackages) {}

  /// A dependency file before any groups or extras are selected. Exactly one of `lock` and
  /// `requirements` is present.
  public record ParsedFile(
      Path file,
      Optional<LockContents> lock,
      Optional<RequirementsFile> requirements,
      List<Problem> problems) {
    /// Returns the entries for all platforms, groups and extras.
    public List<RequirementLine> allEntries() {
      return lock.map(LockContents::allEntries).orElseGet(() -> requirements.orElseThrow().lines());
    }

    /// Like [#allEntries], but in the form that a build needs, with the paths and hashes of source
    /// archives.
    public List<RequirementLine> entriesForBuild() {
      try {
        return lock.map(contents ->
                contents.select(
                    DependencySelection.BUILD_DEFAULTS.withAllGroups().withAllExtras(),
                    () -> Marker.ANY_PLATFORM))
            .orElseGet(this::allEntries);
      } catch (AsamanException _) {
        return allEntries(); // An error in an unselected group must not fail the command.
      }
    }

    /// Returns true for a `uv.lock` that declares conflicting workspace members, extras or groups.
    public boolean hasConflicts() {
      return lock.orElse(null) instanceof UvLock uvLock && uvLock.root().has("conflicts");
    }

    /// Returns true for the lock of a uv workspace whose members cannot all be installed together.
    public boolean hasConflictingMembers() {
      return lock.orElse(null) instanceof UvLock uvLock && uvLock.hasConflictingMembers();
    }

    /// Returns true unless uv's `environments` setting excluded this marker environment from the
    /// lock.
    public boolean supportsEnvironment(Map<String, String> markers) {
      List<Marker> supportedMarkers =
          lock.orElse(null) instanceof UvLock uvLock
              ? uvLock.root().parseEach("supported-markers", Marker::parse)
              : List.of();
      return supportedMarkers.isEmpty()
          || supportedMarkers.stream().anyMatch(marker -> marker.evaluate(markers));
    }

    /// Returns true for a `uv.lock` with dependency overrides. Its versions may violate the
    /// requirements of the locked packages.
    public boolean hasOverrides() {
      return lock().orElse(null) instanceof UvLock uvLock && uvLock.hasOverrides();
    }

    public Optional<SpecifierSet> requiresPython() {
      return lock.flatMap(LockContents::requiresPython);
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
    Optional<LockContents> lock =
        PackageManager.detectFormat(file).map(format -> format.readLock(file));
    return new ParsedFile(
        file,
        lock,
        lock.isPresent()
            ? Optional.empty()
            : Optional.of(readRequirements(file, baseFolder, problems)),
        problems);
  }

  /// Reads the selected requirements of a file. Errors in individual entries are added to
  /// `problems`.
  public RequirementsFile read(Path file, List<Problem> problems) {
    return selectRequirements(parse(file), problems);
  }

  private RequirementsFile selectRequirements(ParsedFile parsedFile, List<Problem> problems) {
    problems.addAll(parsedFile.problems());
    return parsedFile
        .requirements()
        .map(requirements ->
            selection.forInstall() ? requirements.markInvalidLines(markers.get()) : requirements)
        .orElseGet(() ->
            new LockSelector(parsedFile.file(), parsedFile.lock().orElseThrow(), markers)
                .select(selection, problems));
  }

  /// Like [#read], but also reports the packages that other groups, extras or platforms would add.
  public SelectionResult readWithOmissions(Path file, List<Problem> problems) {
    return selectWithOmissions(parse(file), problems);
  }

  /// Like [#readWithOmissions], for a file that is already parsed.
  public SelectionResult selectWithOmissions(ParsedFile parsedFile, List<Problem> problems) {
    Optional<LockSelector> lock =
        parsedFile.lock().map(contents -> new LockSelector(parsedFile.file(), contents, markers));
    RequirementsFile selectedRequirements = selectRequirements(parsedFile, problems);
    Set<ProjectName> nonIndexPackages =
        (lock.isPresent() ? parsedFile.allEntries() : selectedRequirements.lines())
            .stream()
                .filter(line ->
                    !(line.target() instanceof RequirementTarget.Named
                        || line.target() instanceof RequirementTarget.Invalid))
                .flatMap(line -> line.project().stream())
                .collect(Collectors.toSet());
    if (!problems.isEmpty() || (lock.isEmpty() && !selection.forInstall())) {
      return new SelectionResult(selectedRequirements, OmittedPackages.NONE, nonIndexPackages);
    }
    return new SelectionResult(
        selectedRequirements,
        lock.map(parsedLock -> parsedLock.findOmissions(selection, selectedRequirements))
            .orElseGet(() ->
                OmittedPackages.ofMarkers(
                    selectedRequirements.lines().stream()
                        .filter(line -> !line.appliesTo(markers.get()))
                        .map(OmittedPackages::displayName)
                        .toList())),
        nonIndexPackages);
  }

  /// Gives a piped lock its standard file name, such as `uv.lock`, because the name determines
  /// which package manager's settings apply. Returns other paths unchanged.
  public static Path withStandardLockName(Path file) {
    return PipedInput.capturedText(file)
        .flatMap(_ -> PackageManager.detectFormat(file))
        .map(format -> file.resolveSibling(format.lockName()))
        .orElse(file);
  }

  public static boolean isLock(Path file) {
    return PackageManager.detectFormat(file).isPresent();
  }

  /// Returns the Python versions that a lock supports. Returns empty for a requirements file, which
  /// does not record them.
  public static Optional<SpecifierSet> requiresPython(Path file) {
    return PackageManager.detectFormat(file)
        .flatMap(format -> format.readLock(file).requiresPython());
  }

  /// Returns the Python version that the package manager uses for this lock by default.
  public static Optional<String> preferredPython(Path file) {
    return PackageManager.detectFormat(file).flatMap(format -> format.preferredPython(file));
  }

  /// Reads every entry of a lock or requirements file, for all platforms, groups and extras,
  /// including the user's own projects. No interpreter is needed. In a requirements file, a
  /// constraint on a listed package is returned as an additional entry.
  public static List<RequirementLine> readAllEntries(Path file) {
    Optional<FormatAdapter> format = PackageManager.detectFormat(file);
    if (format.isPresent()) {
      return format.get().readLock(file).allEntries();
    }
    List<Problem> problems = new ArrayList<>();
    Path projectFolder = ProjectFiles.projectFolderOf(file);
    RequirementsFile requirements =
        RequirementsReader.forInstallation(
                projectFolder, new LocalProjects(projectFolder, file)::identify)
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

  /// Returns true if `asaman sync` or `asaman-generate` wrote the file. Such a verified file lists
  /// built wheels instead of sources.
  public static boolean isGenerated(Path file) {
    return Files.isReadable(file)
        && ProjectFiles.readPrefix(file, GENERATED_HEADER.length()).equals(GENERATED_HEADER);
  }

  private RequirementsFile readRequirements(Path file, Path baseFolder, List<Problem> problems) {
    if (selection.hasNamedGroupsOrExtras()) {
      throw AsamanException.badFile(
          file, "has no groups or extras", "name a lock file, or leave out --group and --extra");
    }
    if (isGenerated(file)) {
      throw AsamanException.badFile(
          file,
          "lists the wheels that you built, not their sources",
          "name the file that it was made from");
    }
    return new RequirementsReader(
            environment,
            baseFolder,
            selection.forInstall(),
            new LocalProjects(baseFolder, file)::identify)
        .read(file, problems);
  }
}
