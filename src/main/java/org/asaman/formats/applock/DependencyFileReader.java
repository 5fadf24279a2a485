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
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.RequirementsReader;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.RequirementTarget;

/// Reads what is to be built: a requirements file, or by its name the lock file of another program.
///
/// @param markers the variables of environment markers; asked only if they must be known
public record DependencyFileReader(
    Map<String, String> environment, Supplier<Map<String, String>> markers, DependencySelection selection) {
  /// How a file begins that `asaman sync` or `asaman-generate` wrote.
  public static final String GENERATED = "# Written by asaman";

  /// What is selected of a file, and what is not.
  ///
  /// @param elsewhere the projects in it that come from no index, whether or not they are selected
  public record Input(RequirementsFile file, OmittedPackages omissions, Set<ProjectName> elsewhere) {}

  /// A file as it is written, before anything is selected of it. It has either `lock` or
  /// `requirements`.
  public record Parsed(
      Path file,
      Optional<LockContents> lock,
      Optional<RequirementsFile> requirements,
      List<Problem> problems) {
    /// Its entries for all platforms, groups and extras.
    public List<RequirementLine> all() {
      return lock.map(LockContents::all).orElseGet(() -> requirements.orElseThrow().lines());
    }

    /// The same as a build reads them, with the paths and hashes of their archives.
    public List<RequirementLine> buildable() {
      try {
        return lock.map(contents ->
                contents.select(
                    DependencySelection.TO_BUILD.withAllGroups().withAllExtras(), () -> Marker.ANY_PLATFORM))
            .orElseGet(this::all);
      } catch (AsamanException _) {
        return all(); // a group that nobody chose must not stop a run
      }
    }

    /// Whether it declares members, extras or groups that exclude each other.
    public boolean hasConflicts() {
      return lock.orElse(null) instanceof UvLock uv && uv.root().has("conflicts");
    }

    /// Whether it is the lock of a workspace whose members cannot all be installed together.
    public boolean hasConflictingMembers() {
      return lock.orElse(null) instanceof UvLock uv && uv.hasConflictingMembers();
    }

    /// Whether it was locked for this environment. uv's setting `environments` can exclude some.
    public boolean supports(Map<String, String> markers) {
      List<Marker> supported =
          lock.orElse(null) instanceof UvLock uv
              ? uv.root().parsedAll("supported-markers", Marker::parse)
              : List.of();
      return supported.isEmpty() || supported.stream().anyMatch(marker -> marker.evaluate(markers));
    }

    /// Whether the lock may have versions that its packages' own requirements exclude.
    public boolean hasOverrides() {
      return lock().orElse(null) instanceof UvLock uv && uv.hasOverrides();
    }

    public Optional<SpecifierSet> requiresPython() {
      return lock.flatMap(LockContents::requiresPython);
    }
  }

  /// Reads a file once, for any interpreter.
  public Parsed parse(Path file) {
    return parse(file, Path.of(""));
  }

  /// The same, where the relative paths of a requirements file begin at `here`.
  public Parsed parse(Path file, Path here) {
    List<Problem> problems = new ArrayList<>();
    Optional<LockContents> lock =
        PackageManager.detectFormat(file).map(format -> format.readLock(file));
    return new Parsed(
        file,
        lock,
        lock.isPresent() ? Optional.empty() : Optional.of(requirements(file, here, problems)),
        problems);
  }

  /// Reads a file; what is wrong in single lines is added to `problems`.
  public RequirementsFile read(Path file, List<Problem> problems) {
    return selected(parse(file), problems);
  }

  private RequirementsFile selected(Parsed parsed, List<Problem> problems) {
    problems.addAll(parsed.problems());
    return parsed
        .requirements()
        .map(read -> selection.installed() ? read.withOddEntries(markers.get()) : read)
        .orElseGet(() ->
            new ParsedLock(parsed.file(), parsed.lock().orElseThrow(), markers)
                .select(selection, problems));
  }

  /// Like [#read], and finds out what an installer could take besides.
  public Input readWithOmissions(Path file, List<Problem> problems) {
    return select(parse(file), problems);
  }

  /// The same for a file that is already read.
  public Input select(Parsed parsed, List<Problem> problems) {
    Optional<ParsedLock> lock =
        parsed.lock().map(contents -> new ParsedLock(parsed.file(), contents, markers));
    RequirementsFile selected = selected(parsed, problems);
    Set<ProjectName> elsewhere =
        (lock.isPresent() ? parsed.all() : selected.lines())
            .stream()
                .filter(line ->
                    !(line.target() instanceof RequirementTarget.Named || line.target() instanceof RequirementTarget.Odd))
                .flatMap(line -> line.project().stream())
                .collect(Collectors.toSet());
    if (!problems.isEmpty() || (lock.isEmpty() && !selection.installed())) {
      return new Input(selected, OmittedPackages.NONE, elsewhere);
    }
    return new Input(
        selected,
        lock.map(one -> one.omissions(selection, selected))
            .orElseGet(() ->
                OmittedPackages.ofMarkers(
                    selected.lines().stream()
                        .filter(line -> !line.appliesTo(markers.get()))
                        .map(OmittedPackages::subject)
                        .toList())),
        elsewhere);
  }

  /// A piped lock under its usual name, which tells whose settings apply. Other paths stay.
  public static Path withUsualName(Path file) {
    return PipedInput.text(file)
        .flatMap(_ -> PackageManager.detectFormat(file))
        .map(format -> file.resolveSibling(format.lockName()))
        .orElse(file);
  }

  public static boolean isLock(Path file) {
    return PackageManager.detectFormat(file).isPresent();
  }

  /// The versions of Python that a lock file was made for; empty for a requirements file, which
  /// does not say.
  public static Optional<SpecifierSet> requiresPython(Path file) {
    return PackageManager.detectFormat(file)
        .flatMap(format -> format.readLock(file).requiresPython());
  }

  /// The Python that the package manager takes for this file, unless the user names another.
  public static Optional<String> preferredPython(Path file) {
    return PackageManager.detectFormat(file).flatMap(format -> format.preferredPython(file));
  }

  /// Every entry of a lock or requirements file, for all platforms, groups and extras, with the
  /// user's own projects. It needs no interpreter. In a requirements file, a constraint on a listed
  /// package counts as another line.
  public static List<RequirementLine> allEntries(Path file) {
    Optional<FormatAdapter> format = PackageManager.detectFormat(file);
    if (format.isPresent()) {
      return format.get().readLock(file).all();
    }
    List<Problem> problems = new ArrayList<>();
    Path project = ProjectFiles.folderOf(file);
    RequirementsFile read =
        RequirementsReader.forInstalled(project, new LocalProjects(project, file)::identify)
            .read(file, problems);
    AsamanException.throwIfAny(problems);
    Set<Optional<ProjectName>> listed =
        read.lines().stream().map(RequirementLine::project).collect(Collectors.toSet());
    return Stream.concat(
            read.lines().stream(),
            read.constraints().stream().filter(line -> listed.contains(line.project())))
        .toList();
  }

  /// Whether it is a verified file, which `asaman sync` or `asaman-generate` wrote.
  public static boolean isGenerated(Path file) {
    return Files.isReadable(file) && ProjectFiles.start(file, GENERATED.length()).equals(GENERATED);
  }

  private RequirementsFile requirements(Path file, Path here, List<Problem> problems) {
    if (selection.hasNames()) {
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
            environment, here, selection.installed(), new LocalProjects(here, file)::identify)
        .read(file, problems);
  }
}
