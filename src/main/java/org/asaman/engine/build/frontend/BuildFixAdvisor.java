package org.asaman.engine.build.frontend;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.platform.DistroPackageNames;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.problem.SuggestedBuildSettings;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.resource.Resource;

/// Turns what a build lacks into settings for its package. The names that it gets come from a log.
/// They only select from asaman's tables and the application's lock.
///
/// @param environment the variables that settings already give to the build
/// @param declared the build requirements that the source names
/// @param locked the projects of the application, each with the versions that it may have
record BuildFixAdvisor(
    Release release,
    PackageConfig config,
    Map<String, String> environment,
    List<String> declared,
    Tools tools,
    DistroPackageNames system,
    Map<ProjectName, SpecifierSet> locked) {
  /// With setuptools, CFLAGS replaces these options of Python.
  private static final String USUAL_FLAGS = "-O3 -fwrapv -DNDEBUG";

  private static final String PRETEND_VERSION = "SETUPTOOLS_SCM_PRETEND_VERSION";

  /// The project of each module that build scripts often import.
  private static final Map<String, ProjectName> MODULES =
      Resource.lines("engine/frontend/build-modules.tsv")
          .map(line -> line.split("\t", -1))
          .collect(Collectors.toMap(row -> row[0], row -> ProjectName.of(row[1])));

  /// Who says which build tools there are: a package, the user's project, or the interpreter's own.
  enum Tools {
    PACKAGE,
    PROJECT,
    INTERPRETER
  }

  /// The package's table in the settings, within a sentence.
  String table() {
    return "[" + config.file().tableName(project()) + "] of " + config.file().path();
  }

  private String project() {
    return tools == Tools.PROJECT ? "YOUR-PROJECT" : release.name().value();
  }

  /// For a header, a library, a name of pkg-config or a program.
  BuildFailureHint missing(DistroPackageNames.Kind kind, String name) {
    if (!system.equals(DistroPackageNames.CONDA_FORGE)) {
      return BuildFailureHint.of(system.installHint(kind, name));
    }
    String needs = "it needs " + kind.describe(name);
    Optional<String> owner = DistroPackageNames.findCondaPackage(kind, name).or(() -> byStem(kind, name));
    if (owner.isEmpty()) {
      return BuildFailureHint.of(
          needs
              + "; unless its sdist lacks a file of its own, add the package of conda-forge that has it to 'libraries' in "
              + table());
    }
    return isDecided(owner.get())
        ? BuildFailureHint.followed(
            needs
                + ", which "
                + owner.get()
                + " has; check 'libraries' and 'environment' in "
                + table())
        : advise(
            needs,
            new SuggestedBuildSettings(
                project(),
                "the build needs " + kind.noun() + " of " + owner.get(),
                Map.of(SuggestedBuildSettings.Setting.LIBRARIES, List.of(owner.get())),
                Map.of()));
  }

  /// `gsl-config`, `-lgsl` and the `libgsl` of pkg-config mostly come with one package.
  private static Optional<String> byStem(DistroPackageNames.Kind kind, String name) {
    String stem = name.replaceFirst("^lib", "").replaceFirst("[-_]config$", "");
    boolean ofLibrary =
        kind != DistroPackageNames.Kind.HEADER
            && (kind != DistroPackageNames.Kind.PROGRAM || name.endsWith("config"));
    return Stream.of(DistroPackageNames.Kind.DEPENDENCY, DistroPackageNames.Kind.LIBRARY)
        .filter(_ -> ofLibrary)
        .flatMap(other ->
            Stream.of(stem, "lib" + stem)
                .flatMap(one -> DistroPackageNames.findCondaPackage(other, one).stream()))
        .findFirst();
  }

  /// Whether the settings name a library, or leave it out.
  private boolean isDecided(String library) {
    return config
        .libraries()
        .filter(all ->
            all.isEmpty() || all.stream().map(PackageConfig::libraryName).anyMatch(library::equals))
        .isPresent();
  }

  /// For a program that is too new.
  ///
  /// @param requirement is one of asaman's table
  BuildFailureHint older(String requirement) {
    String needs = "the build needs " + requirement;
    return system.equals(DistroPackageNames.CONDA_FORGE)
            && !isDecided(PackageConfig.libraryName(requirement))
        ? advise(
            new SuggestedBuildSettings(
                release.toString(),
                needs,
                Map.of(SuggestedBuildSettings.Setting.LIBRARIES, List.of(requirement)),
                Map.of()))
        : BuildFailureHint.followed(needs);
  }

  /// For code that calls a library, and is not linked with it.
  ///
  /// @param library is one of asaman's table
  BuildFailureHint link(String library) {
    // Python's own options would drop a library that comes before the files that use it.
    Map<String, String> variables =
        extended("", "-Wl,--push-state,--no-as-needed,-l" + library + ",--pop-state", "LDFLAGS");
    Map<SuggestedBuildSettings.Setting, List<String>> libraries =
        DistroPackageNames.findCondaPackage(DistroPackageNames.Kind.LIBRARY, library)
            .filter(owner ->
                system.equals(DistroPackageNames.CONDA_FORGE)
                    && !isDecided(owner)
                    && !variables.isEmpty())
            .map(owner -> Map.of(SuggestedBuildSettings.Setting.LIBRARIES, List.of(owner)))
            .orElse(Map.of());
    return advise(
        new SuggestedBuildSettings(
            project(),
            "the build calls lib" + library + ", and does not link it",
            libraries,
            variables));
  }

  /// For options of the compiler.
  BuildFailureHint flags(String reason, String options, String... variables) {
    return advise(
        new SuggestedBuildSettings(
            project(), reason, Map.of(), extended(USUAL_FLAGS + " ", options, variables)));
  }

  /// For a folder of headers that the compiler does not search by itself.
  BuildFailureHint headers(String header, String folder) {
    Map<String, String> variables = extended("", "-I/usr/include/" + folder, "CPPFLAGS");
    BuildFailureHint library = missing(DistroPackageNames.Kind.HEADER, header);
    return variables.isEmpty() || !system.equals(DistroPackageNames.CONDA_FORGE)
        ? library
        : advise(
            new SuggestedBuildSettings(
                project(),
                "the build needs the headers in " + folder,
                library.advice().map(SuggestedBuildSettings::lists).orElse(Map.of()),
                variables));
  }

  /// The variables that lack these options, each with its new value.
  private Map<String, String> extended(String usual, String options, String... names) {
    return Stream.of(names)
        .filter(name -> !environment.getOrDefault(name, "").contains(options))
        .collect(
            Collectors.toMap(
                name -> name,
                name ->
                    (environment.containsKey(name) ? environment.get(name) + " " : usual)
                        + options));
  }

  BuildFailureHint variable(String reason, String name, String value) {
    return advise(
        new SuggestedBuildSettings(
            project(),
            reason,
            Map.of(),
            environment.containsKey(name) ? Map.of() : Map.of(name, value)));
  }

  /// For a file of the source that is not in its sdist.
  BuildFailureHint file(String name) {
    return BuildFailureHint.of(
        "the source distribution lacks "
            + name
            + "; "
            + (tools == Tools.PROJECT
                ? "include it, as with MANIFEST.in"
                : "supply it with the setting 'sources' in " + table()));
  }

  /// For a variable that a build asks for.
  ///
  /// @param alternative a sentence with a better way, or an empty text
  BuildFailureHint unsetVariable(String name, String alternative) {
    return environment.containsKey(name)
        ? BuildFailureHint.followed("")
        : BuildFailureHint.of(
            (alternative.isEmpty() ? "the build asks for the variable " + name : alternative)
                + "; builds do not see the variables of your shell, so set "
                + name
                + " with the setting 'environment' in "
                + table());
  }

  /// For a backend that asks git for the version.
  BuildFailureHint version() {
    return tools == Tools.PROJECT
        ? BuildFailureHint.of(
            "the build asks git for its version; commit and tag the project, or set SETUPTOOLS_SCM_PRETEND_VERSION")
        : advise(
            new SuggestedBuildSettings(
                release.toString(),
                "the build asks git for its version",
                Map.of(),
                environment.containsKey(PRETEND_VERSION)
                    ? Map.of()
                    : Map.of(PRETEND_VERSION, release.version().toString())));
  }

  /// For a module or a project that a build uses, and does not declare. If the application has it,
  /// the build gets that version.
  BuildFailureHint undeclared(String name) {
    String needs = "the build needs " + name;
    Optional<BuildFailureHint> others = byOthers(needs);
    if (others.isPresent()) {
      return others.get();
    }
    ProjectName tool = projectOf(name).filter(found -> !found.equals(release.name())).orElse(null);
    if (tool == null) {
      return BuildFailureHint.of(
          needs
              + ", which the package does not declare; add the project that has it to 'extra-build-requires' in "
              + table());
    }
    return named().anyMatch(one -> one.name().equals(tool))
        ? BuildFailureHint.followed(needs + ", which this version of " + tool + " does not bring")
        : advise(
            new SuggestedBuildSettings(
                project(),
                "the build needs " + tool + ", which the package does not declare",
                Map.of(
                    SuggestedBuildSettings.Setting.EXTRA_BUILD_REQUIRES,
                    List.of(tool.value() + locked.getOrDefault(tool, SpecifierSet.ANY))),
                Map.of()));
  }

  private Optional<ProjectName> projectOf(String module) {
    String plain = ProjectName.normalise(module);
    return Optional.ofNullable(MODULES.get(module))
        .or(() ->
            Stream.of(
                    plain,
                    "python-" + plain,
                    "py" + plain,
                    plain + "-python",
                    plain + "-py",
                    "django-" + plain)
                .flatMap(name -> known().filter(project -> project.value().equals(name)))
                .findFirst());
  }

  private Stream<ProjectName> known() {
    return Stream.concat(MODULES.values().stream(), locked.keySet().stream());
  }

  /// For a backend that is too new or too old. The next release may need another one, so this
  /// advice is for one version.
  ///
  /// @param bound is one of asaman's table
  BuildFailureHint bound(Requirement bound) {
    String needs = "the build needs " + bound;
    return byOthers(needs)
        .orElseGet(() -> {
          List<Requirement> all =
              config.buildRequires().orElse(declared).stream().map(Requirement::parse).toList();
          List<Requirement> fitting = all.stream().filter(one -> !contradict(one, bound)).toList();
          if (named().anyMatch(one -> one.equals(bound) || contradict(one, bound))) {
            return BuildFailureHint.followed(
                needs + "; check 'build-requires' and 'extra-build-requires' in " + table());
          }
          if (fitting.size() == all.size()) {
            return advise(
                new SuggestedBuildSettings(
                    release.toString(),
                    needs,
                    Map.of(SuggestedBuildSettings.Setting.EXTRA_BUILD_REQUIRES, List.of(bound.toString())),
                    Map.of()));
          }
          String reason = needs + ", and its source rules that out";
          return fitting.stream().allMatch(this::isPlain)
              ? advise(
                  new SuggestedBuildSettings(
                      release.toString(),
                      reason,
                      Map.of(
                          SuggestedBuildSettings.Setting.BUILD_REQUIRES,
                          Stream.concat(fitting.stream(), Stream.of(bound))
                              .map(Requirement::toString)
                              .toList()),
                      Map.of()))
              : BuildFailureHint.of(reason + "; list all its build tools as 'build-requires' in " + table());
        });
  }

  /// Whether a requirement of the source is a known name, with nothing but versions and the extra
  /// toml.
  private boolean isPlain(Requirement one) {
    return known().anyMatch(one.name()::equals)
        && one.toString()
            .substring(one.name().value().length())
            .matches("(\\[toml])?[<>=!~,.*0-9]*");
  }

  private Stream<Requirement> named() {
    return config.allBuildRequires().stream().map(Requirement::parse);
  }

  /// Whether no version meets both. One that does lies at a limit, just above it, or at an end.
  private static boolean contradict(Requirement one, Requirement other) {
    SpecifierSet both = one.specifier().and(other.specifier());
    return one.name().equals(other.name())
        && Stream.concat(
                Stream.of("0", "99999"),
                both.clauses().stream()
                    .map(clause -> clause.version().replace(".*", ""))
                    .flatMap(limit -> Stream.of(limit, limit + ".0.0.1")))
            .noneMatch(both::contains);
  }

  /// The hint if no setting of a package names the build tools.
  private Optional<BuildFailureHint> byOthers(String needs) {
    return switch (tools) {
      case PACKAGE -> Optional.empty();
      case PROJECT ->
          Optional.of(
              BuildFailureHint.of(
                  needs
                      + ", which the project does not declare: add it to 'requires' in [build-system]"));
      case INTERPRETER ->
          Optional.of(
              BuildFailureHint.of(
                  needs
                      + ", and --no-isolation installs no build tools; install it, or leave that option out"));
    };
  }

  private BuildFailureHint advise(SuggestedBuildSettings advice) {
    return advise(advice.reason(), advice);
  }

  /// Advice that the settings already follow is none. Only a source names a build tool of its own,
  /// so that gets a hint alone.
  private BuildFailureHint advise(String sentence, SuggestedBuildSettings advice) {
    return advice.lists().isEmpty() && advice.environment().isEmpty()
        ? BuildFailureHint.followed(sentence + ", though it has the setting for that")
        : BuildFailureHint.of(
            sentence + config.file().formatHint(advice),
            Optional.of(advice).filter(_ -> known().anyMatch(release.name()::equals)));
  }
}
