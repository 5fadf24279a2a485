package org.asaman.build.steps.frontend;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.SuggestedBuildSettings.Setting;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.VersionSpecifierSet;

/// Suggests adding a build requirement, or changing its version.
record BuildRequirementAdvisor(BuildFixAdvisor build) {
  /// Suggests adding an undeclared build dependency, such as numpy, to `extra-build-requires`. If
  /// the user's application also depends on it, the suggestion uses the application's version
  /// specifier. An exact pin such as `==2.0` is saved as `match-runtime` instead.
  ///
  /// @param name the missing module or package
  BuildFailureHint suggestBuildRequirement(String name) {
    String message = "the build needs " + name;
    if (build.toolSource() != BuildFixAdvisor.BuildToolSource.PACKAGE) {
      return manualFixHint(message);
    }
    if (isDeclared(name)) {
      // A tool can resolve to an ancient version if the dependencies of its newer ones have no
      // wheel for this Python.
      String cause = "the selected version of " + name + " lacks a module that the build needs";
      List<String> requirement = List.of(ProjectName.normalize(name) + ">=VERSION");
      Hint hint =
          build.settingHint("to select another version", "extra-build-requires", requirement);
      return build.pythons().suggestOlderPython(cause).orElse(BuildFailureHint.of(cause, hint));
    }
    ProjectName tool =
        findProjectForModule(name)
            .filter(project -> !project.equals(build.release().name()))
            .orElse(null);
    if (tool == null) {
      return BuildFailureHint.of(
          message + ", which the package does not declare",
          build.settingHint(
              "if you have checked that the package of that name provides it",
              "extra-build-requires",
              List.of(ProjectName.normalize(name).replaceAll("^-|-$", ""))));
    }
    return configuredRequirements().anyMatch(requirement -> requirement.name().equals(tool))
        ? BuildFailureHint.alreadyApplied(
            message + ", which this version of " + tool + " does not provide",
            build.checkSettingsHint("the version of " + tool))
        : build.suggestSettings(
            "the build needs " + tool + ", which the package does not declare",
            toSetting(tool),
            Map.of());
  }

  /// Returns the setting that adds `tool` to the build. If the application pins one version of the
  /// tool, the setting is `match-runtime`, because a copied version number would go stale with the
  /// next update.
  private Map<Setting, List<String>> toSetting(ProjectName tool) {
    VersionSpecifierSet versions =
        build.applicationPackages().getOrDefault(tool, VersionSpecifierSet.ANY);
    return versions.pinnedVersion().isPresent()
        ? Map.of(Setting.MATCH_RUNTIME, List.of(tool.value()))
        : Map.of(Setting.EXTRA_BUILD_REQUIRES, List.of(tool.value() + versions));
  }

  /// Whether the build always installs a package with this module's name.
  boolean isDeclared(String module) {
    return build.config().buildRequires().orElse(build.declaredRequirements()).stream()
        .filter(text -> !text.contains(";"))
        .map(Requirement::parse)
        .anyMatch(requirement -> requirement.name().value().equals(ProjectName.normalize(module)));
  }

  private Optional<ProjectName> findProjectForModule(String module) {
    String name = ProjectName.normalize(module);
    return Optional.ofNullable(BuildFixAdvisor.PROJECTS_BY_MODULE.get(module))
        .or(() ->
            Stream.of("%s", "python-%s", "py%s", "%s-python", "%s-py", "django-%s")
                .map(format -> format.formatted(name))
                .flatMap(
                    guess -> build.knownProjects().filter(known -> known.value().equals(guess)))
                .findFirst());
  }

  /// Suggests restricting a build tool's version. The suggestion applies only to the package
  /// version that failed to build, because later versions may need other tool versions.
  ///
  /// @param bound the restriction, such as `cython<3`. It may be written to the user's settings, so
  ///   it must not come from the untrusted build log
  BuildFailureHint suggestVersionBound(Requirement bound) {
    String message = "the build needs " + bound;
    if (build.toolSource() != BuildFixAdvisor.BuildToolSource.PACKAGE) {
      return manualFixHint(message);
    }
    List<Requirement> requirements =
        build.config().buildRequires().orElse(build.declaredRequirements()).stream()
            .map(Requirement::parse)
            .toList();
    List<Requirement> compatibleRequirements =
        requirements.stream().filter(requirement -> !areIncompatible(requirement, bound)).toList();
    if (configuredRequirements()
        .anyMatch(
            requirement -> requirement.equals(bound) || areIncompatible(requirement, bound))) {
      return BuildFailureHint.alreadyApplied(
          message, build.checkSettingsHint("the build requirements"));
    }
    if (compatibleRequirements.size() == requirements.size()) {
      return build.suggestForRelease(
          message, Setting.EXTRA_BUILD_REQUIRES, List.of(bound.toString()));
    }
    String reason = message + ", but declares a conflicting requirement";
    List<String> replacement =
        Stream.concat(compatibleRequirements.stream(), Stream.of(bound))
            .map(Requirement::toString)
            .toList();
    return compatibleRequirements.stream().allMatch(this::isSafeToCopy)
        ? build.suggestForRelease(reason, Setting.BUILD_REQUIRES, replacement)
        : BuildFailureHint.of(
            reason,
            build.settingHint(
                "if you trust its other build requirements", "build-requires", replacement));
  }

  /// Returns true if a build requirement from an untrusted sdist is safe to copy into the user's
  /// settings. A safe requirement:
  /// - names a well-known build tool or a dependency of the user's application
  /// - has no URL and no environment marker
  /// - has no extra except `toml`, as in `setuptools-scm[toml]>=8`
  private boolean isSafeToCopy(Requirement requirement) {
    return build.knownProjects().anyMatch(requirement.name()::equals)
        && requirement
            .toString()
            .substring(requirement.name().value().length())
            .matches("(\\[toml])?[<>=!~,.*0-9]*");
  }

  private Stream<Requirement> configuredRequirements() {
    return build.config().allBuildRequires().stream().map(Requirement::parse);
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
  /// project and to builds with `--no-isolation`. In other builds, the `extra-build-requires`
  /// setting can add the tool.
  private BuildFailureHint manualFixHint(String message) {
    return build.toolSource() == BuildFixAdvisor.BuildToolSource.PROJECT
        ? BuildFailureHint.of(
            message + ", which the project does not declare",
            Hint.of("add it to `requires` in [build-system] of pyproject.toml"))
        : BuildFailureHint.of(
            message + ", but `--no-isolation` installs no build dependencies",
            Hint.of("install it yourself, or remove `--no-isolation`"));
  }
}
