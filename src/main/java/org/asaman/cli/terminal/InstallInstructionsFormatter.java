package org.asaman.cli.terminal;

import static org.asaman.formats.problem.ShellQuoter.quote;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.steps.output.BuildResult;
import org.asaman.formats.applock.CommandSuggestionInputs;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.sync.verifiedfile.OutputFormat;

/// Formats the instructions that `asaman build` prints for installing the built wheels with the
/// project's installer, such as pip or uv.
public record InstallInstructionsFormatter(
    BuildResult result, BuildRequest request, Map<String, String> environment) {
  public List<String> formatLines() {
    if (request.requirements().isEmpty()) {
      String command = (canUsePip() ? "pip" : "uv pip") + " install --force-reinstall --no-deps ";
      return outputFiles()
          .limit(1)
          .map(wheel -> "To install it: " + command + quote(wheel))
          .toList();
    }
    if (request.packages().isSynced()) {
      return List.of(
          "To install these wheels: asaman sync "
              + quote(request.requirements().getFirst())
              + (wheelDirectory().equals(Path.of("wheels"))
                  ? ""
                  : " -o " + quote(wheelDirectory())));
    }
    List<String> lines = new ArrayList<>(formatLeftoverWheelWarnings());
    lines.add("To install these wheels and nothing else:");
    request.requirements().forEach(file -> lines.add("  " + formatGenerateCommand(file)));
    formatInstallCommands().forEach(command -> lines.add("  " + command));
    lines.add(
        "To check the environment: asaman verify "
            + installer().lockAdapter().environmentExpression(createSuggestionInputs())
            + " --wheels "
            + quote(wheelDirectory()));
    List<ProjectName> nonIndexPackages =
        result.inputs().stream()
            .flatMap(input -> input.lines().stream())
            .filter(line -> !(line.target() instanceof RequirementTarget.Named))
            .flatMap(line -> line.project().stream())
            .distinct()
            .toList();
    if (!nonIndexPackages.isEmpty() && installer() != PackageManager.PIP) {
      lines.add(
          "Your installer would replace "
              + ProblemFormatter.abbreviateList(nonIndexPackages, 5)
              + ", which your lock file takes from a URL or path.");
      lines.add(
          installer() == PackageManager.UV
              ? "To prevent that, use `uv run --no-sync`, or set UV_NO_SYNC=1."
              : "To prevent that, install these wheels last.");
    }
    return List.copyOf(lines);
  }

  /// Returns the `asaman-generate` command that writes a requirements file with the hashes of the
  /// locally built wheels.
  ///
  /// @param dependencyFile the command's input, such as `uv.lock`
  private String formatGenerateCommand(Path dependencyFile) {
    // A new file is needed because the hashes in `dependencyFile` match only the published files.
    List<Object> arguments = new ArrayList<>(List.of("asaman-generate"));
    if (!wheelDirectory().equals(Path.of("wheels"))) {
      arguments.addAll(List.of("-w", wheelDirectory()));
    }
    if (!request.pythons().isEmpty() && python().programRunner().isHost()) {
      arguments.addAll(List.of("--python", request.pythons().getFirst()));
    }
    arguments.addAll(request.packages().selection().toOptions());
    arguments.add(dependencyFile);
    return arguments.stream().map(ShellQuoter::quote).collect(Collectors.joining(" "));
  }

  private List<String> formatInstallCommands() {
    // Use --no-deps for a lock file, which lists all dependencies and may override a wheel's
    // requirements.
    String options =
        " install --no-index --find-links "
            + quote(wheelDirectory())
            + " --require-hashes"
            + request.requirements().stream()
                .map(file -> " -r " + quote(OutputFormat.REQUIREMENTS.beside(file)))
                .collect(Collectors.joining())
            + " --force-reinstall"
            + (DependencyFileReader.isLock(request.requirements().getFirst()) ? " --no-deps" : "");
    return installer().lockAdapter().pipCommands(createSuggestionInputs(), options);
  }

  /// Returns a warning for each leftover wheel in the output directory that the installer might
  /// choose instead of a newly built wheel.
  private List<String> formatLeftoverWheelWarnings() {
    Set<String> builtWheelNames =
        outputFiles().map(file -> String.valueOf(file.getFileName())).collect(Collectors.toSet());
    Set<Release> releases =
        builtWheelNames.stream()
            .map(name -> WheelName.parse(name).release())
            .collect(Collectors.toSet());
    return ProjectDependencyFiles.glob(wheelDirectory(), "*.whl").stream()
        .filter(file ->
            WheelName.tryParse(String.valueOf(file.getFileName()))
                .filter(name ->
                    !builtWheelNames.contains(name.fileName())
                        && releases.contains(name.release())
                        && !Collections.disjoint(name.tags(), python().tags()))
                .isPresent())
        .map(file -> "Delete this wheel of another build, or it may get installed: " + file)
        .toList();
  }

  private Stream<Path> outputFiles() {
    return result.outcomes().stream().flatMap(outcome -> outcome.outputFile().stream());
  }

  private PackageManager installer() {
    return PackageManager.of(request.requirements().getFirst());
  }

  private Path wheelDirectory() {
    Path directory = request.settings().output().normalize();
    return directory.toString().isEmpty() ? Path.of(".") : directory;
  }

  private PythonInterpreter python() {
    return result.interpreterResults().getFirst().interpreter();
  }

  /// Returns true if the active virtual environment contains pip, or if no virtual environment is
  /// active.
  private boolean canUsePip() {
    // In a virtual environment without pip, the `pip` command would install into a different
    // environment.
    String activeVirtualEnv = environment.getOrDefault("VIRTUAL_ENV", "");
    return activeVirtualEnv.isEmpty()
        || Files.exists(Path.of(activeVirtualEnv, OperatingSystem.current().scriptPath("pip")));
  }

  private CommandSuggestionInputs createSuggestionInputs() {
    Path project = request.requirements().getFirst().resolveSibling("");
    return new CommandSuggestionInputs(
        project, environment, () -> python().name().minor(), this::canUsePip);
  }
}
