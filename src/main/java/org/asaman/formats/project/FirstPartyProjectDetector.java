package org.asaman.formats.project;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.DependencyUrlOrPath;
import org.asaman.formats.requirements.LocalProjectFolder;
import org.asaman.formats.requirements.NetworkShares;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.UrlOrPathRequirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.toml.TomlTableReader;

/// Decides whether a path or git requirement is the user's code, as with `-e .`, or a third-party
/// dependency.
public final class FirstPartyProjectDetector {
  private static final long MAX_PYPROJECT_BYTES = 4L << 20;
  private final Path workingFolder;
  private final List<Path> projectRoots;

  /// Creates a detector for the user's own projects. The project in the working folder counts as
  /// the user's own.
  ///
  /// @param input a requirements file or virtual environment. The project that contains it also
  ///   counts as the user's own
  public FirstPartyProjectDetector(Path workingFolder, Path input) {
    this.workingFolder = workingFolder;
    this.projectRoots =
        Stream.of(workingFolder, ProjectDependencyFiles.projectFolderOf(input))
            .map(PathCanonicalizer::of)
            .distinct()
            .toList();
  }

  /// Classifies a path or URL requirement, such as `-e .`. Returns:
  /// - a `WorkspaceProject` if it refers to the user's own code
  /// - a `NonIndexDependency` if it refers to a third-party folder with a known project name
  /// - empty in all other cases
  public Optional<RequirementTarget> identify(UrlOrPathRequirement reference) {
    Optional<Path> folder = reference.resolveFolder(workingFolder).map(PathCanonicalizer::of);
    if (folder.isEmpty()) {
      return isCurrentCheckout(reference)
          ? Optional.of(
              new RequirementTarget.WorkspaceProject(
                  reference.name(),
                  reference.marker(),
                  Optional.of(LocalProjectFolder.editableAt(projectRoots.getFirst()))))
          : Optional.empty();
    }
    Optional<ProjectName> declaredName = readName(folder.get());
    Optional<ProjectName> name = reference.name().or(() -> declaredName);
    if ((declaredName.isEmpty() || declaredName.equals(name))
        && (isInWorkspace(folder.get())
            || (reference.editable() && isInsideProject(folder.get())))) {
      return Optional.of(
          new RequirementTarget.WorkspaceProject(
              name,
              reference.marker(),
              Optional.of(new LocalProjectFolder(folder.get(), reference.editable()))));
    }
    return name.map(projectName ->
        new RequirementTarget.NonIndexDependency(
            projectName,
            readVersion(folder.get()),
            reference.marker(),
            new DependencyUrlOrPath(reference.location())));
  }

  /// Returns true if a requirement `-e git+URL@COMMIT` names the commit that the user has checked
  /// out. `pip freeze` prints the user's own project in this form.
  ///
  /// Matching by project name would be unsafe, because any repository can claim the same name.
  private boolean isCurrentCheckout(UrlOrPathRequirement reference) {
    return reference.editable()
        && reference.location().matches("git\\+[^?]*")
        && projectRoots.stream()
            .flatMap(root -> GitHeadReader.findCommit(root).stream())
            .anyMatch(commit -> reference.location().endsWith("@" + commit));
  }

  /// Returns true if the folder is the user's project or a member of its workspace. The path must
  /// have its symlinks resolved.
  public boolean isInWorkspace(Path folder) {
    return projectRoots.stream()
        .anyMatch(root -> folder.equals(root) || isWorkspaceMember(root, folder));
  }

  /// Returns true if the folder is inside the user's project, but not in a nested repository or
  /// virtual environment. The path must have its symlinks resolved.
  public boolean isInsideProject(Path folder) {
    return projectRoots.stream().anyMatch(root -> isPartOf(root, folder));
  }

  /// Returns true if a `path` entry in the project's `[tool.uv.sources]` points to the folder. The
  /// caller must resolve symlinks in `folder` first.
  public boolean isUvSource(Path folder) {
    return projectRoots.stream()
        .anyMatch(root -> readPyproject(root, toml -> hasUvSource(toml, root, folder), false));
  }

  private static boolean hasUvSource(TomlTableReader pyproject, Path root, Path folder) {
    TomlTableReader sources = pyproject.tableAt("tool.uv.sources");
    return sources.keys().stream()
        .filter(sources::isTable)
        .flatMap(name -> sources.table(name).optionalString("path").stream())
        .map(path -> PathCanonicalizer.of(root.resolve(NetworkShares.requireAllowed(path, root))))
        .anyMatch(folder::equals);
  }

  /// Returns true if the folder belongs to the project at `root`. Nested repositories and virtual
  /// environments are excluded, because pip clones third-party editable dependencies there.
  private static boolean isPartOf(Path root, Path folder) {
    return folder.startsWith(root)
        && containsAny(root, "pyproject.toml", "setup.py", ".git")
        && Stream.iterate(
                folder, ancestor -> !ancestor.equals(root), ancestor -> ancestor.resolveSibling(""))
            .noneMatch(ancestor -> containsAny(ancestor, "pyvenv.cfg", ".git", ".hg"));
  }

  private static boolean containsAny(Path folder, String... names) {
    return Stream.of(names).map(folder::resolve).anyMatch(FileAccessTracker::exists);
  }

  private static boolean isWorkspaceMember(Path root, Path folder) {
    return readPyproject(
        root,
        pyproject -> {
          Optional<TomlTableReader> workspace =
              pyproject.tableAt("tool.uv").optionalTable("workspace");
          return workspace.isPresent()
              && matchesAnyGlob(workspace.get().strings("members"), root.relativize(folder))
              && !matchesAnyGlob(workspace.get().strings("exclude"), root.relativize(folder));
        },
        false);
  }

  private static boolean matchesAnyGlob(List<String> globs, Path path) {
    return globs.stream()
        .filter(glob -> glob.startsWith("..") == path.startsWith(".."))
        .anyMatch(glob ->
            path.getFileSystem()
                .getPathMatcher("glob:" + glob.replaceAll("^\\./|/$", ""))
                .matches(path));
  }

  /// Returns the project name from the folder's `pyproject.toml`.
  public static Optional<ProjectName> readName(Path folder) {
    return readField(folder, "name", ProjectName::of);
  }

  public static Optional<Version> readVersion(Path folder) {
    return readField(folder, "version", Version::parse);
  }

  /// Returns the `project.dependencies` of the folder's `pyproject.toml`, without extras and
  /// groups.
  public static List<Requirement> readDependencies(Path folder) {
    return readPyproject(
        folder,
        pyproject -> pyproject.tableAt("project").parseEach("dependencies", Requirement::parse),
        List.of());
  }

  private static <T> Optional<T> readField(Path folder, String key, Function<String, T> parser) {
    return readPyproject(
        folder,
        pyproject ->
            pyproject
                .tableOrEmpty("project")
                .parseOptional(key, parser)
                .or(() -> pyproject.tableAt("tool.poetry").parseOptional(key, parser)),
        Optional.empty());
  }

  /// Applies `reader` to the folder's `pyproject.toml`. Returns `fallback` if the file is missing
  /// or invalid.
  private static <T> T readPyproject(Path folder, Function<TomlTableReader, T> reader, T fallback) {
    Path file = folder.resolve("pyproject.toml");
    try {
      return InputFile.of(file).isRegularFile()
          ? reader.apply(TomlTableReader.read(file, MAX_PYPROJECT_BYTES))
          : fallback;
    } catch (AsamanException | IllegalArgumentException _) {
      return fallback;
    }
  }
}
