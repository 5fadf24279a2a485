package org.asaman.engine.installer;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.engine.index.ToolSettings;
import org.asaman.engine.index.UvFiles;
import org.asaman.formats.otherlocks.InputReader;
import org.asaman.formats.project.InlineScript;
import org.asaman.formats.project.LocalProjects;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.requirements.GlobalOptions;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.toml.Table;

/// The program that installs from a file.
public enum Installer {
  UV,
  POETRY,
  PDM,
  PIPENV,
  /// pip, or `uv pip`.
  PIP;

  private static final Pattern CREATED_BY =
      Pattern.compile("(?m)^created-by *= *[\"'](pdm|pipenv)[\"']");

  public static Installer of(Path input) {
    return switch (String.valueOf(InputReader.withUsualName(input).getFileName())) {
      case "uv.lock" -> UV;
      case "poetry.lock" -> POETRY;
      case "pdm.lock" -> PDM;
      case "Pipfile.lock" -> PIPENV;
      default -> InlineScript.ofLock(input).isPresent() ? UV : PIP;
    };
  }

  /// The program that owns the environment of this file. PDM and Pipenv also write `pylock.toml`.
  public static Installer ownerOf(Path input) {
    Matcher author =
        CREATED_BY.matcher(
            input.toString().endsWith(".toml") ? ProjectFiles.start(input, 64 << 10) : "");
    return author.find() ? valueOf(author.group(1).toUpperCase(Locale.ROOT)) : of(input);
  }

  /// The name of its command.
  public String program() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// The command that installs its lock, with the usual groups.
  public String installCommand() {
    return switch (this) {
      case UV -> "uv sync";
      case POETRY -> "poetry install";
      case PDM -> "pdm sync";
      case PIPENV -> "pipenv sync --dev";
      case PIP -> "pip install -r";
    };
  }

  /// The same, where it removes nothing.
  public String updateCommand() {
    return installCommand() + (this == UV ? " --inexact" : "");
  }

  /// Whether no other installer can build this project: it has only Poetry's own tables, or a
  /// constraint with alternatives.
  public static boolean needsPoetry(Path project) {
    Table file =
        ToolSettings.file(project.resolve("pyproject.toml"))
            .orElseGet(() -> Table.parse("", "", ""));
    return (!file.has("build-system") && !file.has("project"))
        || file.at("tool.poetry.dependencies").leaves().entrySet().stream()
            .anyMatch(entry ->
                !entry.getKey().getLast().equals("python")
                    && entry.getValue() instanceof String constraint
                    && constraint.contains("|"));
  }

  /// The packages that it builds from source, even if they have a wheel. Only the project's own
  /// files count, so that every machine gets the same answer.
  public static Predicate<ProjectName> noBinary(RequirementsFile file) {
    if (!file.path().endsWith("uv.lock")) {
      Predicate<String> names = GlobalOptions.noBinary(file.optionLines());
      return name -> names.test(name.value());
    }
    Table uv = new UvFiles(ToolSettings.beside(file.path(), Map.of(), Map.of())).own();
    List<ProjectName> named = uv.parsedAll("no-binary-package", ProjectName::of);
    List<ProjectName> neverBuilt = uv.parsedAll("no-build-package", ProjectName::of);
    // In uv, `no-binary = false` also cancels the list.
    return name ->
        !neverBuilt.contains(name)
            && (uv.has("no-binary") ? uv.isTrue("no-binary") : named.contains(name));
  }

  /// Whether it installs the project in this folder, though its lock does not list it.
  public boolean installsUnlisted(Path project) {
    if ((this != POETRY && this != PDM) || LocalProjects.name(project).isEmpty()) {
      return false;
    }
    Table settings = ToolSettings.tool(project, this == POETRY ? "poetry" : "pdm");
    String key = this == POETRY ? "package-mode" : "distribution";
    return settings.has(key)
        ? settings.isTrue(key)
        : !settings.textIfAny("package-type").equals(Optional.of("application"));
  }
}
