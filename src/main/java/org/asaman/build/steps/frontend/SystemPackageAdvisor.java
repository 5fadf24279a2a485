package org.asaman.build.steps.frontend;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.SuggestedBuildSettings;
import org.asaman.formats.problem.SuggestedBuildSettings.Setting;
import org.asaman.host.platform.DistroPackageLookup;

/// Suggests the library, header, program or flag that a failed build lacks.
record SystemPackageAdvisor(BuildFixAdvisor build) {
  /// Suggests the system or conda package that provides a missing header, library, pkg-config
  /// module or program.
  BuildFailureHint suggestSystemPackage(DistroPackageLookup.Kind kind, String name) {
    String message = "it needs " + kind.describe(name);
    if (!build.usesCondaForge()) {
      return BuildFailureHint.of(message, build.distro().installHints(kind, name));
    }
    Optional<BuildFailureHint> installedFile = suggestInstalledFile(kind, name);
    if (installedFile.isPresent()) {
      return installedFile.get();
    }
    Optional<String> condaPackage =
        DistroPackageLookup.findCondaPackage(kind, name)
            .or(() -> findCondaPackageByStem(kind, name));
    if (condaPackage.isEmpty() && kind == DistroPackageLookup.Kind.PROGRAM) {
      return BuildFailureHint.of(
          message,
          build.settingHint(
              "if conda-forge has a package of that name", "libraries", List.of(name)));
    }
    if (condaPackage.isEmpty()) {
      return BuildFailureHint.of(
          message,
          build.settingHint(
              "if a conda-forge package provides it", "libraries", List.of("CONDA-PACKAGE")),
          Hint.of("if it is the package's own file, ask the maintainers to add it to the sdist"));
    }
    String provider = condaPackage.get();
    boolean isInstalled = build.installed().has(provider);
    if (isInstalled) {
      message =
          "the build does not find %s, although conda-forge's %s is installed"
              .formatted(kind.describe(name), provider);
    }
    if (isLibraryConfigured(provider)) {
      return isInstalled
          ? BuildFailureHint.alreadyApplied(
              message,
              Hint.of(
                  "if the package has a variable for the location, set it to /usr in `environment`"),
              Hint.of("or fix its build script with the `patches` setting"))
          : BuildFailureHint.alreadyApplied(
              message + ", which conda-forge's " + provider + " provides",
              build.checkSettingsHint("`libraries`"));
    }
    // Suggest `libraries` even if the package is installed. If it came in only as a dependency of
    // another package, the build lacks its headers and pkg-config modules until it is listed.
    return build.toHint(
        message,
        new SuggestedBuildSettings(
            build.projectName(),
            "the build needs " + kind.noun() + " of " + provider,
            Map.of(Setting.LIBRARIES, List.of(provider)),
            Map.of()));
  }

  /// Suggests installing a program, but only if it is in asaman's table, because build logs also
  /// report many other things as "not found".
  BuildFailureHint suggestKnownProgram(String name) {
    return DistroPackageLookup.findCondaPackage(DistroPackageLookup.Kind.PROGRAM, name).isPresent()
        ? suggestSystemPackage(DistroPackageLookup.Kind.PROGRAM, name)
        : BuildFailureHint.UNKNOWN;
  }

  /// Suggests a flag for a library or header that is installed under another name, or in a
  /// subdirectory. The flag is built from an installed file's path, so the untrusted log cannot
  /// inject text into it.
  private Optional<BuildFailureHint> suggestInstalledFile(
      DistroPackageLookup.Kind kind, String name) {
    InstalledCondaPackages installed = build.installed();
    return switch (kind) {
      case LIBRARY ->
          installed
              .findVersionedLibrary(name)
              .map(library ->
                  build.suggestVariables(
                      "the build links with -l%s, but the installed library is lib%s.so"
                          .formatted(name, library),
                      build.appendMissingFlags(
                          "", "-Wl,--remap-inputs=" + name + "=" + library, "LDFLAGS")));
      case HEADER ->
          installed
              .findHeaderFolder(name)
              .filter(_ ->
                  DistroPackageLookup.findCondaPackage(kind, name).map(installed::has).orElse(true))
              .map(folder ->
                  build.suggestVariables(
                      "the build does not search /usr/include/%s, which has a header that it needs"
                          .formatted(folder),
                      build.appendMissingFlags("", "-I/usr/include/" + folder, "CPPFLAGS")));
      case DEPENDENCY, PROGRAM -> Optional.empty();
    };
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
    List<String> libraries = build.config().libraries().orElse(null);
    return libraries != null
        && (libraries.isEmpty()
            || libraries.stream().map(PackageBuildConfig::libraryName).anyMatch(library::equals));
  }

  /// Suggests downgrading a program that is too new for the build.
  ///
  /// @param requirement the requirement to suggest, such as `swig<4.4`. Never pass text from the
  ///   build log, because a malicious package could then choose what the user installs
  BuildFailureHint suggestOlderProgram(String requirement) {
    String message = "the build needs " + requirement;
    if (!build.usesCondaForge()) {
      return BuildFailureHint.alreadyApplied(
          message, Hint.of("install a matching version so that it is first on PATH"));
    }
    return isLibraryConfigured(PackageBuildConfig.libraryName(requirement))
        ? BuildFailureHint.alreadyApplied(message, build.checkSettingsHint("`libraries`"))
        : build.suggestForRelease(message, Setting.LIBRARIES, List.of(requirement));
  }

  /// Suggests `LDFLAGS` for code that calls a library without linking against it.
  ///
  /// @param library a name such as `iconv`. It ends up in the linker's command line, so never take
  ///   it from the untrusted build log
  BuildFailureHint suggestLinkerFlag(String library) {
    // The linker sees LDFLAGS before the object files that call the library. With Python's default
    // flags, it would therefore drop the library as unused. --no-as-needed prevents that.
    Map<String, String> variables =
        build.appendMissingFlags(
            "", "-Wl,--push-state,--no-as-needed,-l" + library + ",--pop-state", "LDFLAGS");
    Map<Setting, List<String>> libraries =
        DistroPackageLookup.findCondaPackage(DistroPackageLookup.Kind.LIBRARY, library)
            .filter(condaPackage ->
                build.usesCondaForge()
                    && !isLibraryConfigured(condaPackage)
                    && !variables.isEmpty())
            .map(condaPackage -> Map.of(Setting.LIBRARIES, List.of(condaPackage)))
            .orElse(Map.of());
    return build.suggestSettings(
        "the build calls lib" + library + ", and does not link it", libraries, variables);
  }

  /// Suggests an `-I` flag for a subfolder of `/usr/include`, which the compiler does not search by
  /// default.
  BuildFailureHint suggestIncludePath(String header, String folder) {
    Map<String, String> variables =
        build.appendMissingFlags("", "-I/usr/include/" + folder, "CPPFLAGS");
    BuildFailureHint libraryHint = suggestSystemPackage(DistroPackageLookup.Kind.HEADER, header);
    return variables.isEmpty() || !build.usesCondaForge()
        ? libraryHint
        : build.suggestSettings(
            "the build needs the headers in " + folder,
            libraryHint.suggestedSettings().map(SuggestedBuildSettings::lists).orElse(Map.of()),
            variables);
  }
}
