package org.asaman.build.plan;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsReader;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.sdist.PyprojectBuildSystem;

/// One of the user's own projects, with what its `pyproject.toml` says about its build tools.
///
/// @param path the folder as the build lock names it
/// @param buildSystem the table as an installer reads it, but its requirements have no URLs
/// @param urls the build requirements that name a URL
/// @param installer the settings of uv or pip, without `urls`
public record OwnProject(
    Path folder,
    String path,
    ProjectName name,
    PyprojectBuildSystem buildSystem,
    List<String> urls,
    PackageManagerBuildConfig installer) {
  public static OwnProject read(Path folder, InterpreterFilteredRequirements input) {
    TomlTableReader pyproject =
        PackageManagerConfigReader.readTomlIfExists(folder.resolve("pyproject.toml"))
            .orElseGet(() -> TomlTableReader.parse("", ""));
    TomlTableReader table = pyproject.tableOrEmpty("build-system");
    List<String> requires = new ArrayList<>();
    List<String> urls = new ArrayList<>();
    for (String text :
        table.has("requires")
            ? table.strings("requires")
            : PyprojectBuildSystem.LEGACY.requires()) {
      Requirement requirement = table.parseValue("requires", text, Requirement::parse);
      requirement.url().ifPresent(_ -> urls.add(text));
      requires.add(requirement.url().isPresent() ? requirement.withoutUrl().toString() : text);
    }
    Path lockFolder = PathCanonicalizer.of(input.path().toAbsolutePath().resolveSibling(""));
    String path = PortablePath.relativize(lockFolder, folder);
    return new OwnProject(
        folder,
        path.isEmpty() ? "." : path,
        FirstPartyProjectDetector.readName(folder).orElse(SourcePackage.PLACEHOLDER_RELEASE.name()),
        new PyprojectBuildSystem(
            requires,
            table.optionalString("build-backend").orElse(PyprojectBuildSystem.LEGACY.backend()),
            table.strings("backend-path"),
            /* canonical= */ false),
        urls,
        input.installer().withSourcesOf(pyproject));
  }

  public InstallerBuildSettings settings() {
    return installer.forPackage(name);
  }

  /// Returns the settings that choose the tools, which the build lock stores beside them.
  public InstallerBuildSettings toolSettings() {
    return settings()
        .filterByKind(
            InstallerBuildSettings.Kind.BUILD_CONSTRAINT_DEPENDENCIES,
            InstallerBuildSettings.Kind.NO_BINARY_PACKAGE,
            InstallerBuildSettings.Kind.EXCLUDE_NEWER,
            InstallerBuildSettings.Kind.EXCLUDE_NEWER_PACKAGE);
  }

  /// Returns the build requirements that are known before the backend runs.
  public List<String> requires() {
    return settings()
        .withRuntimeVersions(
            Stream.concat(buildSystem.requires().stream(), settings().extraRequires().stream())
                .toList());
  }

  /// Parses [#urls]. uv fetches these itself, so this throws if the content of one can change.
  public List<RequirementLine> readPinnedUrls() {
    List<RequirementLine> lines =
        new RequirementsReader(Map.of(), folder)
            .parseLines(folder.resolve("pyproject.toml"), String.join("\n", urls));
    for (RequirementLine line : lines) {
      if (!line.isPinnedOrLocal()) {
        throw AsamanException.badFile(
            folder.resolve("pyproject.toml"),
            "the URL of the build dependency " + line.target() + " can change its content",
            Hint.of(
                "end the URL of a file with `#sha256=HASH`, and that of a git repository with"
                    + " `@` and a full commit"));
      }
    }
    return lines;
  }

  /// Returns the settings of uv or pip, including the tools that come from [#urls].
  public PackageManagerBuildConfig installerWithUrls() {
    return installer.withSources(readPinnedUrls(), "`build-system.requires`");
  }
}
