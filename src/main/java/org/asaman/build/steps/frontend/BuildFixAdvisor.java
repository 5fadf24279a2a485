package org.asaman.build.steps.frontend;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.config.ConfigReader;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.SuggestedBuildSettings;
import org.asaman.formats.problem.SuggestedBuildSettings.Setting;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.platform.DistroPackageLookup;

/// Suggests package settings that may fix a failed build. It holds the facts about that build, and
/// delegates some suggestions to [SystemPackageAdvisor], [BuildRequirementAdvisor],
/// [BuildPythonAdvisor] and [PythonSupportAdvisor].
///
/// The build log is untrusted, so a setting that `--fix` saves never quotes the log. Suggested
/// packages come only from asaman's built-in tables or the application's dependencies.
///
/// @param environment the environment variables already configured for the build
/// @param declaredRequirements the package's `build-system.requires`
/// @param applicationPackages the application's dependencies, each with its allowed versions
/// @param python the Python that ran the build
/// @param olderPythons the values of `build-python` that could build this package, oldest first
/// @param installed the conda-forge packages and files that the build already had
record BuildFixAdvisor(
    Release release,
    PackageBuildConfig config,
    Map<String, String> environment,
    List<String> declaredRequirements,
    BuildToolSource toolSource,
    DistroPackageLookup distro,
    Map<ProjectName, VersionSpecifierSet> applicationPackages,
    PythonVersionName python,
    List<String> olderPythons,
    InstalledCondaPackages installed,
    Supplier<CythonSources> cythonSources) {
  /// Python's default compiler flags. When asaman suggests a `CFLAGS` value to the user, it must
  /// include these flags, because setuptools drops them once `CFLAGS` is set.
  static final String PYTHON_DEFAULT_CFLAGS = "-O3 -fwrapv -DNDEBUG";

  private static final String PRETEND_VERSION_VARIABLE = "SETUPTOOLS_SCM_PRETEND_VERSION";

  /// Maps modules that build scripts often import to the projects that provide them.
  static final Map<String, ProjectName> PROJECTS_BY_MODULE =
      ClasspathResources.lines("engine/frontend/build-modules.tsv")
          .map(line -> line.split("\t", -1))
          .collect(Collectors.toMap(fields -> fields[0], fields -> ProjectName.of(fields[1])));

  /// Where a build's tools, such as setuptools, come from. This decides how the user can add a
  /// missing tool.
  enum BuildToolSource {
    /// A third-party package is being built, with the tools from its `build-system.requires`.
    PACKAGE,
    /// The user's own project lists the build tools in its `pyproject.toml`.
    PROJECT,
    /// The build uses the tools already installed in the Python environment (`--no-isolation`).
    INTERPRETER
  }

  SystemPackageAdvisor systemPackages() {
    return new SystemPackageAdvisor(this);
  }

  BuildRequirementAdvisor buildRequirements() {
    return new BuildRequirementAdvisor(this);
  }

  BuildPythonAdvisor pythons() {
    return new BuildPythonAdvisor(this);
  }

  PythonSupportAdvisor pythonSupport() {
    return new PythonSupportAdvisor(this);
  }

  boolean usesCondaForge() {
    return distro.equals(DistroPackageLookup.CONDA_FORGE);
  }

  Hint settingHint(String purpose, String key, Object value) {
    return config.file().packageHint(purpose, projectName(), key, value);
  }

  /// Returns a hint for a build that failed although it already had the setting that usually fixes
  /// this error. If the user has a settings table for the package, the hint says to check
  /// `settings` there. Otherwise the fix came from asaman's defaults or from `--fix`, and the hint
  /// suggests another version or a patch.
  Hint checkSettingsHint(String settings) {
    return config.file().hasTable()
        ? Hint.of("check " + settings + " for " + projectName() + " in " + config.file().path())
        : Hint.of(
            "use another version of the package, or fix its source with the `patches` setting");
  }

  String projectName() {
    return toolSource == BuildToolSource.PROJECT
            && release.name().equals(SourcePackage.PLACEHOLDER_RELEASE.name())
        ? "YOUR-PROJECT"
        : release.name().value();
  }

  /// Returns the name of the table for settings that suit only this version, such as `demo==1.0`.
  String releaseTable() {
    return isVersionUnknown() ? projectName() : release.toString();
  }

  /// Whether this build runs to find the version of an archive or a git commit.
  private boolean isVersionUnknown() {
    // Compare strings, as a real version 0.0.0 equals the placeholder.
    String placeholder = SourcePackage.PLACEHOLDER_RELEASE.version().toString();
    return release.version().toString().equals(placeholder);
  }

  BuildFailureHint suggestCompilerFlags(String reason, String flags, String... variableNames) {
    return suggestVariables(
        reason, appendMissingFlags(PYTHON_DEFAULT_CFLAGS + " ", flags, variableNames));
  }

  /// Returns new values for the named environment variables, with `flags` appended. A variable that
  /// already contains the flags is left out.
  ///
  /// @param defaultValue the value to append to if a variable is not set
  Map<String, String> appendMissingFlags(
      String defaultValue, String flags, String... variableNames) {
    Map<String, String> newValues = new HashMap<>();
    for (String name : variableNames) {
      String value = environment.get(name);
      if (value == null || !value.contains(flags)) {
        newValues.put(name, (value == null ? defaultValue : value + " ") + flags);
      }
    }
    return newValues;
  }

  BuildFailureHint suggestVariable(String reason, String name, String value) {
    return suggestVariables(reason, environment.containsKey(name) ? Map.of() : Map.of(name, value));
  }

  BuildFailureHint suggestVariables(String reason, Map<String, String> variables) {
    return suggestSettings(reason, Map.of(), variables);
  }

  /// Suggests entries for list settings and variables, for all versions of the package.
  BuildFailureHint suggestSettings(
      String reason, Map<Setting, List<String>> lists, Map<String, String> variables) {
    return toHint(reason, new SuggestedBuildSettings(projectName(), reason, lists, variables));
  }

  /// Suggests adding `entries` to a list setting, only for the package version that failed.
  BuildFailureHint suggestForRelease(String reason, Setting setting, List<String> entries) {
    return toHint(
        reason,
        new SuggestedBuildSettings(releaseTable(), reason, Map.of(setting, entries), Map.of()));
  }

  /// Returns the hint for a source file that is missing from the sdist.
  BuildFailureHint explainMissingFile(String name) {
    Object sources =
        ConfigReader.isSafeRelativePath(name)
            ? BuildHints.sourcesWith("to", name)
            : BuildHints.SOURCES_TEMPLATE;
    return BuildFailureHint.of(
        "the source distribution is missing " + name,
        toolSource == BuildToolSource.PROJECT
            ? Hint.of("include the file in your sdist, for example with MANIFEST.in")
            : settingHint("to supply the file yourself", "sources", sources));
  }

  /// Returns the hint for a `Cargo.lock` that lacks a crate, or the version that a manifest needs.
  BuildFailureHint explainOutdatedCargoLock(String crate) {
    String cause =
        "its Cargo.lock is out of date, and lacks a fitting version of the crate " + crate;
    if (toolSource == BuildToolSource.PROJECT) {
      return BuildFailureHint.of(
          cause, Hint.command("run this, and commit Cargo.lock", "cargo", "update", "--workspace"));
    }
    Hint hint =
        Hint.of(
            "add a patch of Cargo.lock to `patches`; `asaman sync --fix` writes one unless a crate comes from git");
    return BuildFailureHint.of(
        Message.of(cause, hint), Optional.of(SuggestedBuildSettings.CARGO_LOCK_PATCH));
  }

  /// Returns the hint for a build that tried to use the network.
  BuildFailureHint explainDownload(String description, Hint... preferredHints) {
    if (config.allowsNetwork()) {
      return BuildFailureHint.alreadyApplied(
          "it failed to download " + description,
          Hint.of("check this machine's network access, and try again"));
    }
    return BuildFailureHint.of(
        Message.of("builds have no network access, but it downloads " + description, preferredHints)
            .withHints(
                settingHint(
                    "to supply the download in advance",
                    "sources",
                    description.matches("https?://\\S+(?<!\\.git|\\.git/)")
                        ? BuildHints.sourcesWith("url", description)
                        : BuildHints.SOURCES_TEMPLATE),
                settingHint(
                    "or, to let the build download anything, unchecked", "allow-network", true)),
        Optional.empty());
  }

  /// Returns the hint for an environment variable that the build requires.
  BuildFailureHint explainUnsetVariable(String name) {
    if (environment.containsKey(name)) {
      return new BuildFailureHint(Optional.empty(), Optional.empty(), /* isAlreadyApplied= */ true);
    }
    String purpose = "to set the variable (builds ignore those of your shell)";
    Hint hint = settingHint(purpose, "environment", Map.of(name, "VALUE"));
    return BuildFailureHint.of("the build needs the environment variable " + name, hint);
  }

  /// Suggests setting the version explicitly, for a backend that failed to read it from git.
  BuildFailureHint suggestVersionOverride() {
    if (toolSource == BuildToolSource.PROJECT) {
      return BuildFailureHint.of(
          "the build cannot get its version from git",
          Hint.of("commit and tag the project, or set `SETUPTOOLS_SCM_PRETEND_VERSION`"));
    }
    String reason = "the build asks git for its version";
    if (isVersionUnknown()) {
      return BuildFailureHint.of(
          reason,
          settingHint(
              "to state the version", "environment", Map.of(PRETEND_VERSION_VARIABLE, "VERSION")));
    }
    Map<String, String> variables =
        environment.containsKey(PRETEND_VERSION_VARIABLE)
            ? Map.of()
            : Map.of(PRETEND_VERSION_VARIABLE, release.version().toString());
    return toHint(reason, new SuggestedBuildSettings(releaseTable(), reason, Map.of(), variables));
  }

  Stream<ProjectName> knownProjects() {
    return Stream.concat(
        PROJECTS_BY_MODULE.values().stream(), applicationPackages.keySet().stream());
  }

  /// Creates a hint that tells the user which settings to add. If the suggestion is empty, the hint
  /// says that the settings are already in place.
  ///
  /// `asaman sync --fix` adds the settings automatically only for the application's dependencies
  /// and for the well-known packages in [#PROJECTS_BY_MODULE]. Otherwise a malicious sdist could
  /// change the user's settings by requiring a package whose build fails.
  BuildFailureHint toHint(String message, SuggestedBuildSettings suggestion) {
    return suggestion.isEmpty()
        ? BuildFailureHint.alreadyApplied(
            message + " (the build already had the usual fix)", checkSettingsHint("your settings"))
        : BuildFailureHint.of(
            Message.of(message, config.file().suggestionHint("to fix that", suggestion)),
            Optional.of(suggestion).filter(_ -> knownProjects().anyMatch(release.name()::equals)));
  }
}
