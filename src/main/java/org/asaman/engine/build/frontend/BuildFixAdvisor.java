package org.asaman.engine.build.frontend;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.platform.DistroPackageLookup;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.SuggestedBuildSettings;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.resource.ClasspathResources;

/// Suggests package settings that may fix a failed build.
///
/// The build log is untrusted, so a setting that `--fix` saves never quotes the log. Suggested
/// packages come only from asaman's built-in tables or the application's dependencies.
///
/// @param environment the environment variables already configured for the build
/// @param declaredRequirements the package's `build-system.requires`
/// @param applicationPackages the application's dependencies, each with its allowed versions
/// @param olderPythons the values of `build-python` that could build this package, oldest first
record BuildFixAdvisor(
    Release release,
    PackageBuildConfig config,
    Map<String, String> environment,
    List<String> declaredRequirements,
    BuildToolSource toolSource,
    DistroPackageLookup distro,
    Map<ProjectName, VersionSpecifierSet> applicationPackages,
    List<String> olderPythons) {
  /// Python's default compiler flags. When asaman suggests a `CFLAGS` value to the user, it must
  /// include these flags, because setuptools drops them once `CFLAGS` is set.
  static final String PYTHON_DEFAULT_CFLAGS = "-O3 -fwrapv -DNDEBUG";

  private static final String PRETEND_VERSION_VARIABLE = "SETUPTOOLS_SCM_PRETEND_VERSION";

  /// The last Python with `distutils`, `imp` and `SafeConfigParser`. Nearly every old build script
  /// runs on it, so most projects need to download only this one.
  private static final String PREFERRED_BUILD_PYTHON = "3.11";

  /// Maps modules that build scripts often import to the projects that provide them.
  private static final Map<String, ProjectName> PROJECTS_BY_MODULE =
      ClasspathResources.lines("engine/frontend/build-modules.tsv")
          .map(line -> line.split("\t", -1))
          .collect(Collectors.toMap(row -> row[0], row -> ProjectName.of(row[1])));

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

  /// Returns the location of the package's settings for use in a message, such as
  /// `[tool.asaman.packages.demo] of pyproject.toml`.
  private String describeSettingsTable() {
    return "[" + config.file().tableName(projectName()) + "] of " + config.file().path();
  }

  private Hint settingHint(String purpose, String key, Object value) {
    return config.file().packageHint(purpose, projectName(), key, value);
  }

  private Hint checkSettingsHint(String settings) {
    return Hint.of("check " + settings + " in " + describeSettingsTable());
  }

  private String projectName() {
    return toolSource == BuildToolSource.PROJECT ? "YOUR-PROJECT" : release.name().value();
  }

  /// Returns the name of the table for settings that suit only this version, such as `demo==1.0`.
  private String releaseTable() {
    return isVersionUnknown() ? projectName() : release.toString();
  }

  /// Whether this build runs to find the version of an archive or a git commit.
  private boolean isVersionUnknown() {
    // Compare strings, as a real version 0.0.0 equals the placeholder.
    return release
        .version()
        .toString()
        .equals(SourcePackage.PLACEHOLDER_RELEASE.version().toString());
  }

  /// Whether the application requires one version, so that a table for it applies before the
  /// download.
  private boolean hasExactVersion() {
    return applicationPackages
        .getOrDefault(release.name(), VersionSpecifierSet.ANY)
        .pinnedVersion()
        .isPresent();
  }

  /// Suggests the system or conda package that provides a missing header, library, pkg-config
  /// module or program.
  BuildFailureHint suggestSystemPackage(DistroPackageLookup.Kind kind, String name) {
    String message = "it needs " + kind.describe(name);
    if (!distro.equals(DistroPackageLookup.CONDA_FORGE)) {
      return BuildFailureHint.of(message, distro.installHints(kind, name));
    }
    Optional<String> condaPackage =
        DistroPackageLookup.findCondaPackage(kind, name)
            .or(() -> findCondaPackageByStem(kind, name));
    if (condaPackage.isEmpty()) {
      return BuildFailureHint.of(
          message,
          settingHint(
              "if a conda-forge package provides it", "libraries", List.of("CONDA-PACKAGE")),
          Hint.of("if it is the package's own file, ask the maintainers to add it to the sdist"));
    }
    return isLibraryConfigured(condaPackage.get())
        ? BuildFailureHint.alreadyApplied(
            message + ", which conda-forge's " + condaPackage.get() + " provides",
            checkSettingsHint("`libraries` and `environment`"))
        : toHint(
            message,
            new SuggestedBuildSettings(
                projectName(),
                "the build needs " + kind.noun() + " of " + condaPackage.get(),
                Map.of(SuggestedBuildSettings.Setting.LIBRARIES, List.of(condaPackage.get())),
                Map.of()));
  }

  /// Finds the conda package for a library, ignoring a `lib` prefix or `-config` suffix. For
  /// example, `libgsl` and `gsl-config` both have the stem `gsl`, and usually come from the same
  /// package.
  private static Optional<String> findCondaPackageByStem(
      DistroPackageLookup.Kind kind, String name) {
    String stem = name.replaceFirst("^lib", "").replaceFirst("[-_]config$", "");
    boolean refersToLibrary =
        kind != DistroPackageLookup.Kind.HEADER
            && (kind != DistroPackageLookup.Kind.PROGRAM || name.endsWith("config"));
    return Stream.of(DistroPackageLookup.Kind.DEPENDENCY, DistroPackageLookup.Kind.LIBRARY)
        .filter(_ -> refersToLibrary)
        .flatMap(lookupKind ->
            Stream.of(stem, "lib" + stem)
                .flatMap(candidate ->
                    DistroPackageLookup.findCondaPackage(lookupKind, candidate).stream()))
        .findFirst();
  }

  /// Returns true if the user's `libraries` setting explicitly includes (`zlib`) or excludes
  /// (`!zlib`) a library. An empty list excludes all libraries.
  private boolean isLibraryConfigured(String library) {
    return config
        .libraries()
        .filter(libraries ->
            libraries.isEmpty()
                || libraries.stream()
                    .map(PackageBuildConfig::libraryName)
                    .anyMatch(library::equals))
        .isPresent();
  }

  /// Suggests downgrading a program that is too new for the build.
  ///
  /// @param requirement the requirement to suggest, such as `swig<4.4`. Never pass text from the
  ///   build log, because a malicious package could then choose what the user installs
  BuildFailureHint suggestOlderProgram(String requirement) {
    String message = "the build needs " + requirement;
    return distro.equals(DistroPackageLookup.CONDA_FORGE)
            && !isLibraryConfigured(PackageBuildConfig.libraryName(requirement))
        ? toHint(
            new SuggestedBuildSettings(
                releaseTable(),
                message,
                Map.of(SuggestedBuildSettings.Setting.LIBRARIES, List.of(requirement)),
                Map.of()))
        : BuildFailureHint.alreadyApplied(
            message,
            distro.equals(DistroPackageLookup.CONDA_FORGE)
                ? checkSettingsHint("`libraries`")
                : Hint.of("install a matching version so that it is first on PATH"));
  }

  /// Explains that the build uses something that Python has removed, and suggests `build-python`.
  ///
  /// @param name what the build uses. It comes from the log, and goes only into the message
  /// @param lastPython the last minor version that has it
  BuildFailureHint explainRemovedFeature(String name, String lastPython) {
    String message = "the build script uses " + name + ", which Python removed after " + lastPython;
    List<String> pythons =
        olderPythons.stream()
            .filter(python -> PythonVersionName.OLDEST_FIRST.compare(python, lastPython) <= 0)
            .toList();
    return preferredPython(pythons)
        .or(() -> pythons.stream().findFirst())
        .map(python -> suggestBuildPython(message, python))
        .orElseGet(() ->
            BuildFailureHint.of(
                message,
                Hint.of(
                    "use a newer version of the package, or pass an older Python with `--python`")));
  }

  /// Suggests `build-python` for an exception in the build script that has no known cause.
  BuildFailureHint suggestOlderPython() {
    return preferredPython(olderPythons)
        .map(
            python -> suggestBuildPython("the build script may be too old for this Python", python))
        .orElse(BuildFailureHint.UNKNOWN);
  }

  private static Optional<String> preferredPython(List<String> pythons) {
    return pythons.stream()
        .filter(
            python -> PythonVersionName.OLDEST_FIRST.compare(python, PREFERRED_BUILD_PYTHON) >= 0)
        .findFirst();
  }

  private BuildFailureHint suggestBuildPython(String message, String python) {
    return toHint(
        message,
        new SuggestedBuildSettings(
            hasExactVersion() ? releaseTable() : projectName(),
            "the build script needs an older Python",
            Map.of(),
            Map.of(),
            Optional.of(python)));
  }

  /// Suggests `LDFLAGS` for code that calls a library without linking against it.
  ///
  /// @param library a name such as `iconv`. It ends up in the linker's command line, so never take
  ///   it from the untrusted build log
  BuildFailureHint suggestLinkerFlag(String library) {
    // The linker sees LDFLAGS before the object files that call the library. With Python's default
    // flags, it would therefore drop the library as unused. --no-as-needed prevents that.
    Map<String, String> variables =
        appendMissingFlags(
            "", "-Wl,--push-state,--no-as-needed,-l" + library + ",--pop-state", "LDFLAGS");
    Map<SuggestedBuildSettings.Setting, List<String>> libraries =
        DistroPackageLookup.findCondaPackage(DistroPackageLookup.Kind.LIBRARY, library)
            .filter(condaPackage ->
                distro.equals(DistroPackageLookup.CONDA_FORGE)
                    && !isLibraryConfigured(condaPackage)
                    && !variables.isEmpty())
            .map(condaPackage ->
                Map.of(SuggestedBuildSettings.Setting.LIBRARIES, List.of(condaPackage)))
            .orElse(Map.of());
    return toHint(
        new SuggestedBuildSettings(
            projectName(),
            "the build calls lib" + library + ", and does not link it",
            libraries,
            variables));
  }

  BuildFailureHint suggestCompilerFlags(String reason, String flags, String... variableNames) {
    return toHint(
        new SuggestedBuildSettings(
            projectName(),
            reason,
            Map.of(),
            appendMissingFlags(PYTHON_DEFAULT_CFLAGS + " ", flags, variableNames)));
  }

  /// Suggests an `-I` flag for a subfolder of `/usr/include`, which the compiler does not search by
  /// default.
  BuildFailureHint suggestIncludePath(String header, String folder) {
    Map<String, String> variables = appendMissingFlags("", "-I/usr/include/" + folder, "CPPFLAGS");
    BuildFailureHint libraryHint = suggestSystemPackage(DistroPackageLookup.Kind.HEADER, header);
    return variables.isEmpty() || !distro.equals(DistroPackageLookup.CONDA_FORGE)
        ? libraryHint
        : toHint(
            new SuggestedBuildSettings(
                projectName(),
                "the build needs the headers in " + folder,
                libraryHint.suggestedSettings().map(SuggestedBuildSettings::lists).orElse(Map.of()),
                variables));
  }

  /// Returns new values for the named environment variables, with `flags` appended. A variable that
  /// already contains the flags is left out.
  ///
  /// @param defaultValue the value to append to if a variable is not set
  private Map<String, String> appendMissingFlags(
      String defaultValue, String flags, String... variableNames) {
    return Stream.of(variableNames)
        .filter(name -> !environment.getOrDefault(name, "").contains(flags))
        .collect(
            Collectors.toMap(
                name -> name,
                name ->
                    (environment.containsKey(name) ? environment.get(name) + " " : defaultValue)
                        + flags));
  }

  BuildFailureHint suggestVariable(String reason, String name, String value) {
    return toHint(
        new SuggestedBuildSettings(
            projectName(),
            reason,
            Map.of(),
            environment.containsKey(name) ? Map.of() : Map.of(name, value)));
  }

  /// Returns the hint for a source file that is missing from the sdist.
  BuildFailureHint explainMissingFile(String name) {
    return BuildFailureHint.of(
        "the source distribution is missing " + name,
        toolSource == BuildToolSource.PROJECT
            ? Hint.of("include the file in your sdist, for example with MANIFEST.in")
            : settingHint("to supply the file yourself", "sources", BuildHints.SOURCES_TEMPLATE));
  }

  /// Returns the hint for a build that tried to use the network.
  BuildFailureHint explainDownload(String description, Hint... preferredHints) {
    return BuildFailureHint.of(
        Message.of("builds have no network access, but it downloads " + description, preferredHints)
            .withHints(
                settingHint(
                    "to supply the download in advance", "sources", BuildHints.SOURCES_TEMPLATE)),
        Optional.empty());
  }

  /// Returns the hint for an environment variable that the build requires.
  BuildFailureHint explainUnsetVariable(String name, Message diagnosis) {
    return environment.containsKey(name)
        ? new BuildFailureHint(Optional.empty(), Optional.empty(), /* isAlreadyApplied= */ true)
        : BuildFailureHint.of(
            diagnosis.withHints(
                settingHint(
                    "to set the variable (builds ignore those of your shell)",
                    "environment",
                    Map.of(name, "VALUE"))),
            Optional.empty());
  }

  /// Suggests setting the version explicitly, for a backend that failed to read it from git.
  BuildFailureHint suggestVersionOverride() {
    if (toolSource != BuildToolSource.PROJECT && isVersionUnknown()) {
      return BuildFailureHint.of(
          "the build asks git for its version",
          settingHint(
              "to state the version", "environment", Map.of(PRETEND_VERSION_VARIABLE, "VERSION")));
    }
    return toolSource == BuildToolSource.PROJECT
        ? BuildFailureHint.of(
            "the build cannot get its version from git",
            Hint.of("commit and tag the project, or set `SETUPTOOLS_SCM_PRETEND_VERSION`"))
        : toHint(
            new SuggestedBuildSettings(
                releaseTable(),
                "the build asks git for its version",
                Map.of(),
                environment.containsKey(PRETEND_VERSION_VARIABLE)
                    ? Map.of()
                    : Map.of(PRETEND_VERSION_VARIABLE, release.version().toString())));
  }

  /// Suggests adding an undeclared build dependency, such as numpy, to `extra-build-requires`. If
  /// the user's application also depends on it, the suggestion uses the application's version
  /// specifier.
  ///
  /// @param name the missing module or package
  BuildFailureHint suggestBuildRequirement(String name) {
    String message = "the build needs " + name;
    Optional<BuildFailureHint> manualHint = findManualFixHint(message);
    if (manualHint.isPresent()) {
      return manualHint.get();
    }
    if (isDeclared(name)) {
      // A tool can resolve to an ancient version if the dependencies of its newer ones have no
      // wheel for this Python.
      String cause = "the selected version of " + name + " lacks a module that the build needs";
      return preferredPython(olderPythons)
          .map(python -> suggestBuildPython(cause, python))
          .orElseGet(() ->
              BuildFailureHint.of(
                  cause,
                  settingHint(
                      "to select another version",
                      "extra-build-requires",
                      List.of("PACKAGE>=VERSION"))));
    }
    ProjectName tool =
        findProjectForModule(name).filter(project -> !project.equals(release.name())).orElse(null);
    if (tool == null) {
      return BuildFailureHint.of(
          message + ", which the package does not declare",
          settingHint(
              "to install the package that provides it",
              "extra-build-requires",
              List.of("PACKAGE")));
    }
    return configuredRequirements().anyMatch(requirement -> requirement.name().equals(tool))
        ? BuildFailureHint.alreadyApplied(
            message + ", which this version of " + tool + " does not provide",
            checkSettingsHint("the version of " + tool))
        : toHint(
            new SuggestedBuildSettings(
                projectName(),
                "the build needs " + tool + ", which the package does not declare",
                Map.of(
                    SuggestedBuildSettings.Setting.EXTRA_BUILD_REQUIRES,
                    List.of(
                        tool.value()
                            + applicationPackages.getOrDefault(tool, VersionSpecifierSet.ANY))),
                Map.of()));
  }

  /// Whether the build always installs a package with this module's name.
  private boolean isDeclared(String module) {
    return config.buildRequires().orElse(declaredRequirements).stream()
        .filter(text -> !text.contains(";"))
        .map(Requirement::parse)
        .anyMatch(requirement -> requirement.name().value().equals(ProjectName.normalize(module)));
  }

  private Optional<ProjectName> findProjectForModule(String module) {
    String normalizedName = ProjectName.normalize(module);
    return Optional.ofNullable(PROJECTS_BY_MODULE.get(module))
        .or(() ->
            Stream.of(
                    normalizedName,
                    "python-" + normalizedName,
                    "py" + normalizedName,
                    normalizedName + "-python",
                    normalizedName + "-py",
                    "django-" + normalizedName)
                .flatMap(name -> knownProjects().filter(project -> project.value().equals(name)))
                .findFirst());
  }

  private Stream<ProjectName> knownProjects() {
    return Stream.concat(
        PROJECTS_BY_MODULE.values().stream(), applicationPackages.keySet().stream());
  }

  /// Suggests restricting a build tool's version. The suggestion applies only to the package
  /// version that failed to build, because later versions may need other tool versions.
  ///
  /// @param bound the restriction, such as `cython<3`. It may be written to the user's settings, so
  ///   it must not come from the untrusted build log
  BuildFailureHint suggestVersionBound(Requirement bound) {
    String message = "the build needs " + bound;
    return findManualFixHint(message)
        .orElseGet(() -> {
          List<Requirement> requirements =
              config.buildRequires().orElse(declaredRequirements).stream()
                  .map(Requirement::parse)
                  .toList();
          List<Requirement> compatibleRequirements =
              requirements.stream()
                  .filter(requirement -> !areIncompatible(requirement, bound))
                  .toList();
          if (configuredRequirements()
              .anyMatch(requirement ->
                  requirement.equals(bound) || areIncompatible(requirement, bound))) {
            return BuildFailureHint.alreadyApplied(
                message, checkSettingsHint("the build requirements"));
          }
          if (compatibleRequirements.size() == requirements.size()) {
            return toHint(
                new SuggestedBuildSettings(
                    releaseTable(),
                    message,
                    Map.of(
                        SuggestedBuildSettings.Setting.EXTRA_BUILD_REQUIRES,
                        List.of(bound.toString())),
                    Map.of()));
          }
          String reason = message + ", but declares a conflicting requirement";
          return compatibleRequirements.stream().allMatch(this::isSafeToCopy)
              ? toHint(
                  new SuggestedBuildSettings(
                      releaseTable(),
                      reason,
                      Map.of(
                          SuggestedBuildSettings.Setting.BUILD_REQUIRES,
                          Stream.concat(compatibleRequirements.stream(), Stream.of(bound))
                              .map(Requirement::toString)
                              .toList()),
                      Map.of()))
              : BuildFailureHint.of(
                  reason,
                  settingHint(
                      "to replace all its build requirements",
                      "build-requires",
                      List.of(bound.toString(), "EACH-OTHER-REQUIREMENT")));
        });
  }

  /// Returns true if a build requirement from an untrusted sdist is safe to copy into the user's
  /// settings. A safe requirement:
  /// - names a well-known build tool or a dependency of the user's application
  /// - has no URL and no environment marker
  /// - has no extra except `toml`, as in `setuptools-scm[toml]>=8`
  private boolean isSafeToCopy(Requirement requirement) {
    return knownProjects().anyMatch(requirement.name()::equals)
        && requirement
            .toString()
            .substring(requirement.name().value().length())
            .matches("(\\[toml])?[<>=!~,.*0-9]*");
  }

  private Stream<Requirement> configuredRequirements() {
    return config.allBuildRequires().stream().map(Requirement::parse);
  }

  /// Returns true if two requirements conflict, as `cython<3` and `cython>=3.1` do.
  ///
  /// They conflict if no sample version satisfies both. The samples are each version that the
  /// requirements mention, and a version just above it. For open-ended ranges, versions 0 and 99999
  /// are tried too.
  private static boolean areIncompatible(Requirement first, Requirement second) {
    VersionSpecifierSet intersection = first.specifier().and(second.specifier());
    return first.name().equals(second.name())
        && Stream.concat(
                Stream.of("0", "99999"),
                intersection.clauses().stream()
                    .map(clause -> clause.version().replace(".*", ""))
                    .flatMap(boundary -> Stream.of(boundary, boundary + ".0.0.1")))
            .noneMatch(intersection::contains);
  }

  /// Returns a hint on how to add a missing build tool by hand. This applies to the user's own
  /// project and to builds with `--no-isolation`. Returns empty for other builds, because the
  /// `extra-build-requires` setting can add the tool there.
  private Optional<BuildFailureHint> findManualFixHint(String message) {
    return switch (toolSource) {
      case PACKAGE -> Optional.empty();
      case PROJECT ->
          Optional.of(
              BuildFailureHint.of(
                  message + ", which the project does not declare",
                  Hint.of("add it to `requires` in [build-system] of pyproject.toml")));
      case INTERPRETER ->
          Optional.of(
              BuildFailureHint.of(
                  message + ", but `--no-isolation` installs no build dependencies",
                  Hint.of("install it yourself, or remove `--no-isolation`")));
    };
  }

  private BuildFailureHint toHint(SuggestedBuildSettings suggestion) {
    return toHint(suggestion.reason(), suggestion);
  }

  /// Creates a hint that tells the user which settings to add. If the suggestion is empty, the hint
  /// says that the settings are already in place.
  ///
  /// `asaman sync --fix` adds the settings automatically only for the application's dependencies
  /// and for the well-known packages in [#PROJECTS_BY_MODULE]. Otherwise a malicious sdist could
  /// change the user's settings by requiring a package whose build fails.
  private BuildFailureHint toHint(String message, SuggestedBuildSettings suggestion) {
    return suggestion.isEmpty()
        ? BuildFailureHint.alreadyApplied(
            message + " (your settings already have the usual fix)",
            checkSettingsHint("the settings"))
        : BuildFailureHint.of(
            Message.of(message, config.file().suggestionHint("to fix that", suggestion)),
            Optional.of(suggestion).filter(_ -> knownProjects().anyMatch(release.name()::equals)));
  }
}
