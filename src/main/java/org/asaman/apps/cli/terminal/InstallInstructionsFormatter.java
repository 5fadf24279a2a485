package org.asaman.apps.cli.terminal;

import static org.asaman.formats.problem.ShellQuoter.quote;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.engine.build.output.BuildResult;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.toolchain.python.PythonInterpreter;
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
import org.asaman.sync.verified.OutputFormat;

/// The commands that install the wheels of a run with the project's tool, in place of any published
/// ones.
public record InstallInstructionsFormatter(
    BuildResult result, BuildRequest request, Map<String, String> environment) {
  public List<String> lines() {
    if (request.requirements().isEmpty()) {
      return result.outcomes().stream()
          .flatMap(one -> one.outputFile().stream())
          .limit(1)
          .map(wheel ->
              "To install it: "
                  + (hasPip() ? "pip" : "uv pip")
                  + " install --force-reinstall --no-deps "
                  + quote(wheel))
          .toList();
    }
    if (request.packages().isSynced()) {
      return List.of(
          "To install these wheels: asaman sync "
              + quote(request.requirements().getFirst())
              + (folder().equals(Path.of("wheels")) ? "" : " -o " + quote(folder())));
    }
    List<String> lines = new ArrayList<>(otherWheels());
    lines.add("To install these wheels and nothing else:");
    request.requirements().forEach(file -> lines.add("  " + generate(file)));
    install().forEach(command -> lines.add("  " + command));
    lines.add(
        "To check the environment: asaman verify " + place() + " --wheels " + quote(folder()));
    List<String> direct =
        result.inputs().stream()
            .flatMap(input -> input.lines().stream())
            .filter(line -> !(line.target() instanceof RequirementTarget.Named))
            .flatMap(line -> line.project().stream())
            .map(ProjectName::value)
            .distinct()
            .toList();
    if (!direct.isEmpty() && installer() != PackageManager.PIP) {
      lines.add(
          "Your installer would replace "
              + ProblemFormatter.abbreviateList(direct, 5)
              + ", which your lock takes from no index"
              + (installer() == PackageManager.UV
                  ? "; use uv run --no-sync, or set UV_NO_SYNC=1."
                  : "; install these wheels last."));
    }
    return lines;
  }

  /// The hashes in a requirements file are those of published files, and the installer needs ours.
  private String generate(Path file) {
    List<Object> words = new ArrayList<>(List.of("asaman-generate"));
    if (!folder().equals(Path.of("wheels"))) {
      words.addAll(List.of("-w", folder()));
    }
    if (!request.pythons().isEmpty() && python().programRunner().isHost()) {
      words.addAll(List.of("--python", request.pythons().getFirst()));
    }
    words.addAll(request.packages().selection().toOptions());
    words.add(file);
    return words.stream().map(ShellQuoter::quote).collect(Collectors.joining(" "));
  }

  private List<String> install() {
    // A lock is complete, and may overrule what a wheel requires.
    String options =
        " install --no-index --find-links "
            + quote(folder())
            + " --require-hashes"
            + request.requirements().stream()
                .map(file -> " -r " + quote(OutputFormat.REQUIREMENTS.beside(file)))
                .collect(Collectors.joining())
            + " --force-reinstall"
            + (DependencyFileReader.isLock(request.requirements().getFirst()) ? " --no-deps" : "");
    return installer().lockAdapter().pipCommands(shell(), options);
  }

  /// The project's environment, as a word of the shell.
  private String place() {
    return installer().lockAdapter().environmentExpression(shell());
  }

  /// An earlier run may have left another wheel of a release, such as one without its libraries.
  private List<String> otherWheels() {
    Set<String> ours =
        result.outcomes().stream()
            .flatMap(one -> one.outputFile().stream())
            .map(file -> String.valueOf(file.getFileName()))
            .collect(Collectors.toSet());
    Set<Release> releases =
        ours.stream().map(name -> WheelName.parse(name).release()).collect(Collectors.toSet());
    return ProjectDependencyFiles.glob(folder(), "*.whl").stream()
        .filter(file ->
            WheelName.tryParse(String.valueOf(file.getFileName()))
                .filter(name ->
                    !ours.contains(name.fileName())
                        && releases.contains(name.release())
                        && !Collections.disjoint(name.tags(), python().tags()))
                .isPresent())
        .map(file -> "Not from this build, so delete it or it may get installed: " + file)
        .toList();
  }

  private PackageManager installer() {
    return PackageManager.of(request.requirements().getFirst());
  }

  private Path project() {
    return request.requirements().getFirst().resolveSibling("");
  }

  private Path folder() {
    Path folder = request.settings().output().normalize();
    return folder.toString().isEmpty() ? Path.of(".") : folder;
  }

  private PythonInterpreter python() {
    return result.interpreterResults().getFirst().interpreter();
  }

  /// In an active environment without pip, `pip` would install somewhere else.
  private boolean hasPip() {
    String active = environment.getOrDefault("VIRTUAL_ENV", "");
    return active.isEmpty()
        || Files.exists(Path.of(active, OperatingSystem.current().scriptPath("pip")));
  }

  private CommandSuggestionInputs shell() {
    return new CommandSuggestionInputs(
        project(), environment, () -> python().name().minor(), this::hasPip);
  }
}
