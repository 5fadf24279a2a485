package org.asaman.host.project;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.applock.PipCompileCommand;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.Dockerfile;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.python.RequestedPythonVersion;

/// Reads the Python version from the files that a project keeps for other tools, such as a
/// `Dockerfile`. These files are optional for asaman, so a file is skipped if it is invalid or does
/// not specify exactly one version.
final class DeclaredPythonReader {
  private static final int MAX_FILE_BYTES = 256 << 10;
  private static final List<String> MISE_FILES =
      List.of("mise.toml", ".mise.toml", ".config/mise.toml", ".config/mise/config.toml");
  private static final Pattern TOOL_VERSIONS_ENTRY =
      Pattern.compile("(?m)^\\h*+python\\h++(\\S++)");
  private static final Pattern RUNTIME_ENTRY = Pattern.compile("\\A\\s*+(\\S++)");

  private DeclaredPythonReader() {}

  /// Returns the declared versions, highest priority first. Version files such as `.tool-versions`
  /// come first, and then the header of a compiled requirements file. A `Dockerfile` comes last,
  /// because its image may serve another purpose than running the project.
  ///
  /// @param folders the folders to search, innermost first
  static List<RequestedPythonVersion> read(Path input, List<Path> folders) {
    List<Optional<RequestedPythonVersion>> versions = new ArrayList<>();
    for (Path folder : folders) {
      MISE_FILES.forEach(name -> versions.add(readMise(folder.resolve(name))));
      versions.add(readEntry(folder.resolve(".tool-versions"), TOOL_VERSIONS_ENTRY));
      versions.add(readEntry(folder.resolve("runtime.txt"), RUNTIME_ENTRY));
      PackageManager.lockAdapters()
          .flatMap(
              adapter -> ExceptionTranslator.tryFind(() -> adapter.manifestPython(folder)).stream())
          .forEach(entry ->
              versions.add(RequestedPythonVersion.parse(entry.getKey(), entry.getValue())));
    }
    if (!DependencyFileReader.isLock(input)) {
      ExceptionTranslator.tryFind(() -> new PipCompileCommand(input).resolvedPython())
          .ifPresent(version -> versions.add(RequestedPythonVersion.parse(input, version)));
    }
    for (Dockerfile dockerfile : Dockerfile.findIn(folders)) {
      Optional<String> version = dockerfile.pythonVersion();
      versions.add(version.flatMap(text -> RequestedPythonVersion.parse(dockerfile.file(), text)));
    }
    return versions.stream().flatMap(Optional::stream).toList();
  }

  /// Returns `requires-python` of a `pyproject.toml`.
  static Optional<VersionSpecifierSet> readRange(Path pyproject) {
    return ExceptionTranslator.tryFind(() ->
        PackageManagerConfigReader.readTomlIfExists(pyproject)
            .flatMap(root ->
                root.tableAt("project")
                    .parseOptional("requires-python", VersionSpecifierSet::parse)));
  }

  private static Optional<RequestedPythonVersion> readEntry(Path file, Pattern entry) {
    Matcher match = entry.matcher(readText(file));
    return match.find() ? RequestedPythonVersion.parse(file, match.group(1)) : Optional.empty();
  }

  /// mise accepts a version, a table with a version, or a list whose first entry is the default.
  private static Optional<RequestedPythonVersion> readMise(Path file) {
    return ExceptionTranslator.tryFind(() ->
            PackageManagerConfigReader.readTomlIfExists(file)
                .map(root -> root.tableOrEmpty("tools"))
                .flatMap(tools ->
                    tools.isTable("python")
                        ? tools.table("python").optionalString("version")
                        : tools.stringOrStrings("python").stream().findFirst()))
        .flatMap(version -> RequestedPythonVersion.parse(file, version));
  }

  private static String readText(Path file) {
    return ExceptionTranslator.tryGet(() -> ProjectDependencyFiles.readPrefix(file, MAX_FILE_BYTES))
        .orElse("");
  }
}
