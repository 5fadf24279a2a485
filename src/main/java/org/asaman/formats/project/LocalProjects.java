package org.asaman.formats.project;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.DirectReference;
import org.asaman.formats.requirements.LocalFolder;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.DirectSource;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.TomlTableReader;

/// Recognises the user's own projects among dependencies from folders and repositories.
public final class LocalProjects {
  private static final long LIMIT = 4L << 20;
  private final Path workingFolder;
  private final List<Path> roots;

  /// @param input a requirements file or virtual environment; the project that holds it is the
  ///   user's, and so is the one in the working folder
  public LocalProjects(Path workingFolder, Path input) {
    this.workingFolder = workingFolder;
    this.roots =
        Stream.of(workingFolder, ProjectFiles.folderOf(input))
            .map(RealPath::of)
            .distinct()
            .toList();
  }

  /// An own project, or another folder whose `pyproject.toml` names it. Empty for all else.
  public Optional<RequirementTarget> identify(DirectReference reference) {
    Optional<Path> folder = reference.folder(workingFolder).map(RealPath::of);
    if (folder.isEmpty()) {
      return isThisCheckout(reference)
          ? Optional.of(
              new RequirementTarget.OwnProject(
                  reference.name(),
                  reference.marker(),
                  Optional.of(LocalFolder.editableAt(roots.getFirst()))))
          : Optional.empty();
    }
    Optional<ProjectName> declared = name(folder.get());
    Optional<ProjectName> name = reference.name().or(() -> declared);
    if ((declared.isEmpty() || declared.equals(name))
        && (isInWorkspace(folder.get()) || (reference.editable() && isInside(folder.get())))) {
      return Optional.of(
          new RequirementTarget.OwnProject(
              name,
              reference.marker(),
              Optional.of(new LocalFolder(folder.get(), reference.editable()))));
    }
    return name.map(known ->
        new RequirementTarget.Elsewhere(
            known, version(folder.get()), reference.marker(), new DirectSource(reference.place())));
  }

  /// `pip freeze` prints an editable project as its remote and its current commit. The name alone
  /// would prove nothing.
  private boolean isThisCheckout(DirectReference reference) {
    return reference.editable()
        && reference.place().matches("git\\+[^?]*")
        && roots.stream()
            .flatMap(root -> GitHead.of(root).stream())
            .anyMatch(commit -> reference.place().endsWith("@" + commit));
  }

  /// Whether a real path is the user's project, or a member of its workspace.
  public boolean isInWorkspace(Path folder) {
    return roots.stream().anyMatch(root -> folder.equals(root) || isMember(root, folder));
  }

  /// Whether a real path lies in the user's project, and in no other repository or environment.
  public boolean isInside(Path folder) {
    return roots.stream().anyMatch(root -> isPartOf(root, folder));
  }

  /// Whether `[tool.uv.sources]` of the user's project names a real path, wherever that lies.
  public boolean isUvSource(Path folder) {
    return roots.stream()
        .anyMatch(root ->
            fromPyproject(
                    root,
                    file -> {
                      TomlTableReader sources = file.at("tool.uv.sources");
                      return sources.keys().stream()
                          .filter(sources::isTable)
                          .flatMap(name -> sources.table(name).textIfAny("path").stream())
                          .filter(path -> RealPath.of(root.resolve(path)).equals(folder))
                          .findFirst();
                    })
                .isPresent());
  }

  /// pip clones editable dependencies into `src` of the environment or of the working folder.
  private static boolean isPartOf(Path root, Path folder) {
    return folder.startsWith(root)
        && has(root, "pyproject.toml", "setup.py", ".git")
        && Stream.iterate(folder, each -> !each.equals(root), each -> each.resolveSibling(""))
            .noneMatch(each -> has(each, "pyvenv.cfg", ".git", ".hg"));
  }

  private static boolean has(Path folder, String... anyOf) {
    return Stream.of(anyOf).map(folder::resolve).anyMatch(FileSnapshot::exists);
  }

  private static boolean isMember(Path root, Path folder) {
    return fromPyproject(
            root,
            file ->
                file.at("tool.uv")
                    .tableIfAny("workspace")
                    .filter(workspace ->
                        matches(workspace.texts("members"), root.relativize(folder))
                            && !matches(workspace.texts("exclude"), root.relativize(folder))))
        .isPresent();
  }

  private static boolean matches(List<String> globs, Path path) {
    return globs.stream()
        .filter(glob -> glob.startsWith("..") == path.startsWith(".."))
        .anyMatch(glob ->
            path.getFileSystem()
                .getPathMatcher("glob:" + glob.replaceAll("^\\./|/$", ""))
                .matches(path));
  }

  /// The name that the `pyproject.toml` of a folder states.
  public static Optional<ProjectName> name(Path folder) {
    return declared(folder, "name", ProjectName::of);
  }

  public static Optional<Version> version(Path folder) {
    return declared(folder, "version", Version::parse);
  }

  /// The requirements in `[project]`, without those of extras and groups.
  public static List<Requirement> dependencies(Path folder) {
    return fromPyproject(
            folder,
            file ->
                Optional.of(
                    file.tableOrEmpty("project").parsedAll("dependencies", Requirement::parse)))
        .orElse(List.of());
  }

  private static <T> Optional<T> declared(Path folder, String key, Function<String, T> parser) {
    return fromPyproject(
        folder,
        file ->
            file.tableOrEmpty("project")
                .parsedIfAny(key, parser)
                .or(() -> file.at("tool.poetry").parsedIfAny(key, parser)));
  }

  /// A file that is missing or invalid declares nothing.
  private static <T> Optional<T> fromPyproject(Path folder, Function<TomlTableReader, Optional<T>> reader) {
    Path file = folder.resolve("pyproject.toml");
    try {
      return Files.isRegularFile(FileSnapshot.track(file))
          ? reader.apply(TomlTableReader.readSettings(file, LIMIT))
          : Optional.empty();
    } catch (AsamanException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
