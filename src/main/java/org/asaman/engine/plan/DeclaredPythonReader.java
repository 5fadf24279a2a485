package org.asaman.engine.plan;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.PackageManagerConfigReader;
import org.asaman.engine.python.RequestedPythonVersion;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.applock.PipCompileCommand;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.Dockerfile;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.VersionSpecifierSet;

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
    return Stream.of(
            folders.stream().flatMap(DeclaredPythonReader::readVersionFiles),
            Stream.of(input)
                .filter(file -> !DependencyFileReader.isLock(file))
                .flatMap(file ->
                    ExceptionTranslator.tryFind(() -> new PipCompileCommand(file).resolvedPython())
                        .stream())
                .flatMap(version -> RequestedPythonVersion.parse(input, version).stream()),
            Dockerfile.findIn(folders).stream()
                .flatMap(dockerfile ->
                    dockerfile
                        .pythonVersion()
                        .flatMap(
                            version -> RequestedPythonVersion.parse(dockerfile.file(), version))
                        .stream()))
        .flatMap(versions -> versions)
        .toList();
  }

  /// Returns `requires-python` of a `pyproject.toml`.
  static Optional<VersionSpecifierSet> readRange(Path pyproject) {
    return ExceptionTranslator.tryFind(() ->
        PackageManagerConfigReader.readTomlIfExists(pyproject)
            .flatMap(root ->
                root.tableAt("project")
                    .parseOptional("requires-python", VersionSpecifierSet::parse)));
  }

  private static Stream<RequestedPythonVersion> readVersionFiles(Path folder) {
    return Stream.of(
            MISE_FILES.stream().map(name -> readMise(folder.resolve(name))),
            Stream.of(
                readEntry(folder.resolve(".tool-versions"), TOOL_VERSIONS_ENTRY),
                readEntry(folder.resolve("runtime.txt"), RUNTIME_ENTRY)),
            PackageManager.lockAdapters()
                .map(adapter ->
                    ExceptionTranslator.tryFind(() -> adapter.manifestPython(folder))
                        .flatMap(entry ->
                            RequestedPythonVersion.parse(entry.getKey(), entry.getValue()))))
        .flatMap(versions -> versions)
        .flatMap(Optional::stream);
  }

  private static Optional<RequestedPythonVersion> readEntry(Path file, Pattern entry) {
    return entry
        .matcher(readText(file))
        .results()
        .findFirst()
        .flatMap(match -> RequestedPythonVersion.parse(file, match.group(1)));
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
