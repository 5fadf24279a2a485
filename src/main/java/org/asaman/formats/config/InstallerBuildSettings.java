package org.asaman.formats.config;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.DependencyCooldown;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;

/// The uv or pip settings that apply to the build of one package. Build locks and build records
/// store them as one line per setting.
public record InstallerBuildSettings(List<Setting> entries) {
  public static final InstallerBuildSettings NONE = new InstallerBuildSettings(List.of());

  /// The supported uv and pip settings, named after uv's configuration keys. Do not rename the
  /// constants: their names are written to build lock files.
  public enum Kind {
    /// Restricts the versions of a build tool. The value is a requirement such as `setuptools<70`,
    /// optionally followed by `--hash=` options.
    BUILD_CONSTRAINT_DEPENDENCIES,
    EXTRA_BUILD_DEPENDENCIES,
    /// Sets an environment variable for the build. The value is `NAME=VALUE`.
    EXTRA_BUILD_VARIABLES,
    /// Passes a PEP 517 config setting to the build backend. The value is `KEY=VALUE`.
    CONFIG_SETTINGS_PACKAGE,
    EXCLUDE_NEWER,
    /// Excludes recent releases of one build tool. An example value is `setuptools=1 week`.
    EXCLUDE_NEWER_PACKAGE,
    NO_BINARY_PACKAGE,
    /// Pins a build tool to the version that the application uses at run time, as in
    /// `numpy==2.2.6`. It comes from `match-runtime` in asaman's settings, and overrides other
    /// bounds on the tool.
    MATCH_RUNTIME;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns true if the setting adds something to a build: a requirement, an environment
    /// variable or a config setting. All other settings only restrict the choice of build tools.
    public boolean addsBuildInput() {
      return this == EXTRA_BUILD_DEPENDENCIES
          || this == MATCH_RUNTIME
          || this == EXTRA_BUILD_VARIABLES
          || this == CONFIG_SETTINGS_PACKAGE;
    }

    /// Parses the first word of a line from the build lock. For example, `exclude-newer 1 week`
    /// gives `EXCLUDE_NEWER`. Returns empty for an unknown word.
    public static Optional<Kind> fromLine(String line) {
      return Stream.of(values()).filter(kind -> line.startsWith(kind + " ")).findFirst();
    }
  }

  /// One uv or pip setting, such as `exclude-newer 1 week`. The constructor throws
  /// IllegalArgumentException for an invalid value.
  public record Setting(Kind kind, String value) {
    public Setting {
      switch (kind) {
        case BUILD_CONSTRAINT_DEPENDENCIES -> Constraint.parse(value);
        case EXTRA_BUILD_DEPENDENCIES, MATCH_RUNTIME -> Requirement.parse(value);
        case EXTRA_BUILD_VARIABLES ->
            ConfigReader.validateVariable(pairKey(value), pairValue(value));
        case CONFIG_SETTINGS_PACKAGE -> pairKey(value);
        case EXCLUDE_NEWER -> DependencyCooldown.parse(value);
        case EXCLUDE_NEWER_PACKAGE -> {
          ProjectName.of(pairKey(value));
          DependencyCooldown.parse(pairValue(value));
        }
        case NO_BINARY_PACKAGE -> ProjectName.of(value);
      }
    }

    /// Returns true if both settings configure the same thing, even with different values. Examples
    /// are `CC=gcc` and `CC=clang`, or `cython<3` and `cython>=3`.
    public boolean hasSameName(Setting other) {
      return kind == other.kind && name().equals(other.name());
    }

    private String name() {
      return kind == Kind.EXTRA_BUILD_DEPENDENCIES || kind == Kind.MATCH_RUNTIME
          ? Requirement.parse(value).name().value() + Requirement.parse(value).extras()
          : pairKey(value);
    }

    /// Returns the key for sorting settings into a canonical order.
    ///
    /// `CC=gcc` and `CC=clang` both get the key `CC`, so a stable sort never swaps them. Swapping
    /// them would change which value the build uses.
    private String sortKey() {
      return switch (kind) {
        case BUILD_CONSTRAINT_DEPENDENCIES,
            EXTRA_BUILD_DEPENDENCIES,
            NO_BINARY_PACKAGE,
            MATCH_RUNTIME ->
            value;
        case EXTRA_BUILD_VARIABLES, CONFIG_SETTINGS_PACKAGE -> pairKey(value);
        case EXCLUDE_NEWER_PACKAGE -> ProjectName.normalize(pairKey(value));
        case EXCLUDE_NEWER -> "";
      };
    }

    private Setting withSortedHashes() {
      if (kind != Kind.BUILD_CONSTRAINT_DEPENDENCIES) {
        return this;
      }
      Constraint constraint = Constraint.parse(value);
      List<Hash> hashes = constraint.hashes().stream().sorted().toList();
      return new Setting(kind, new Constraint(constraint.requirement(), hashes).toString());
    }

    public static Setting parse(String line) {
      return new Setting(
          Kind.fromLine(line)
              .orElseThrow(() ->
                  new IllegalArgumentException(
                      "'" + line + "' is not a known build setting of a package manager")),
          line.substring(line.indexOf(' ') + 1));
    }

    @Override
    public String toString() {
      return kind + " " + value;
    }
  }

  /// A build constraint: the allowed versions of a build tool and, if `hashes` is not empty, its
  /// allowed files.
  public record Constraint(Requirement requirement, List<Hash> hashes) {
    private static final String HASH_OPTION = " --hash=";

    static Constraint parse(String text) {
      String[] parts = text.split(HASH_OPTION, -1);
      return new Constraint(
          Requirement.parse(parts[0]), Stream.of(parts).skip(1).map(Hash::parse).toList());
    }

    /// Returns true if a build tool's version and hash satisfy this constraint. Also returns true
    /// if this constraint is for a different package.
    ///
    /// @param matchesAnyHash receives this constraint's hashes, and returns true if the tool's
    ///   wheel or sdist matches one of them
    public boolean allows(Release tool, Predicate<List<Hash>> matchesAnyHash) {
      return !tool.name().equals(requirement.name())
          || (requirement.specifier().contains(tool.version())
              && (hashes.isEmpty() || matchesAnyHash.test(hashes)));
    }

    @Override
    public String toString() {
      return requirement
          + hashes.stream().map(hash -> HASH_OPTION + hash).collect(Collectors.joining());
    }
  }

  /// Returns the build constraints that apply to an interpreter with these marker values.
  public List<Constraint> constraints(Map<String, String> markers) {
    return values(Kind.BUILD_CONSTRAINT_DEPENDENCIES)
        .map(Constraint::parse)
        .filter(constraint -> constraint.requirement().appliesTo(markers, Set.of()))
        .toList();
  }

  public List<String> extraRequires() {
    return Stream.concat(values(Kind.EXTRA_BUILD_DEPENDENCIES), values(Kind.MATCH_RUNTIME))
        .toList();
  }

  /// Returns the requirement that `match-runtime` gives this build tool, if any.
  public Optional<Requirement> findRuntimeMatch(ProjectName tool) {
    return values(Kind.MATCH_RUNTIME)
        .map(Requirement::parse)
        .filter(match -> match.name().equals(tool))
        .findFirst();
  }

  /// Pins a build requirement to its run-time version if `match-runtime` is set for that tool.
  /// Otherwise returns it unchanged. `oldest-supported-numpy` is treated as numpy, because its only
  /// purpose is to pin numpy.
  public Requirement withRuntimeVersion(Requirement requirement) {
    ProjectName tool =
        requirement.name().value().equals("oldest-supported-numpy")
            ? ProjectName.of("numpy")
            : requirement.name();
    return findRuntimeMatch(tool)
        .map(match ->
            new Requirement(
                tool,
                requirement.extras(),
                match.specifier(),
                requirement.marker(),
                Optional.empty()))
        .orElse(requirement);
  }

  /// Applies [#withRuntimeVersion] to each requirement. Unaffected requirements keep their exact
  /// text, because build locks store that text.
  public List<String> withRuntimeVersions(List<String> requirements) {
    if (values(Kind.MATCH_RUNTIME).findAny().isEmpty()) {
      return requirements;
    }
    return requirements.stream()
        .map(text -> {
          Requirement requirement = Requirement.parse(text);
          Requirement matched = withRuntimeVersion(requirement);
          return matched.equals(requirement) ? text : matched.toString();
        })
        .distinct()
        .toList();
  }

  /// Returns the extra environment variables for the build. If a variable is set twice, the first
  /// value wins.
  public Map<String, String> variables() {
    return values(Kind.EXTRA_BUILD_VARIABLES)
        .collect(
            Collectors.toMap(
                InstallerBuildSettings::pairKey,
                InstallerBuildSettings::pairValue,
                (first, _) -> first));
  }

  /// Returns the `exclude-newer` setting. If it is set more than once, the first value wins.
  public DependencyCooldown excludeNewer() {
    return values(Kind.EXCLUDE_NEWER)
        .findFirst()
        .map(DependencyCooldown::parse)
        .orElse(DependencyCooldown.NONE);
  }

  /// Returns the `exclude-newer-package` limit of a build tool, falling back to the general
  /// `exclude-newer`.
  public DependencyCooldown excludeNewer(ProjectName tool) {
    return excludeNewerByTool().getOrDefault(tool, excludeNewer());
  }

  /// Returns the `exclude-newer-package` limits by build tool. If a tool has several, the first one
  /// wins.
  public Map<ProjectName, DependencyCooldown> excludeNewerByTool() {
    return values(Kind.EXCLUDE_NEWER_PACKAGE)
        .collect(
            Collectors.toMap(
                pair -> ProjectName.of(pairKey(pair)),
                pair -> DependencyCooldown.parse(pairValue(pair)),
                (first, _) -> first));
  }

  public Map<String, List<String>> configSettings() {
    return values(Kind.CONFIG_SETTINGS_PACKAGE)
        .collect(
            Collectors.groupingBy(
                InstallerBuildSettings::pairKey,
                Collectors.mapping(InstallerBuildSettings::pairValue, Collectors.toList())));
  }

  /// Returns true if `no-binary` requires this build tool to be built from source.
  public boolean isNoBinary(ProjectName tool) {
    return values(Kind.NO_BINARY_PACKAGE).map(ProjectName::of).anyMatch(tool::equals);
  }

  /// Returns true if `other` has the same settings, ignoring their order where it has no effect.
  public boolean isEquivalentTo(InstallerBuildSettings other) {
    return equals(other) || sorted().equals(other.sorted());
  }

  public boolean containsAll(InstallerBuildSettings other) {
    return sorted().containsAll(other.sorted());
  }

  private List<Setting> sorted() {
    return entries.stream()
        .map(Setting::withSortedHashes)
        .sorted(Comparator.comparing(Setting::kind).thenComparing(Setting::sortKey))
        .toList();
  }

  public InstallerBuildSettings filterByKind(Kind... kinds) {
    return filter(List.of(kinds)::contains);
  }

  private InstallerBuildSettings filter(Predicate<Kind> kindFilter) {
    return new InstallerBuildSettings(
        entries.stream().filter(setting -> kindFilter.test(setting.kind())).toList());
  }

  public InstallerBuildSettings onlyExcludeNewer() {
    return filterByKind(Kind.EXCLUDE_NEWER, Kind.EXCLUDE_NEWER_PACKAGE);
  }

  public InstallerBuildSettings withoutExcludeNewer() {
    return filter(kind -> kind != Kind.EXCLUDE_NEWER && kind != Kind.EXCLUDE_NEWER_PACKAGE);
  }

  public InstallerBuildSettings addedBuildInputs() {
    return filter(Kind::addsBuildInput);
  }

  public InstallerBuildSettings plus(Kind kind, List<String> values) {
    return new InstallerBuildSettings(
        Stream.concat(entries.stream(), values.stream().map(value -> new Setting(kind, value)))
            .toList());
  }

  public List<String> lockLines() {
    return entries.stream().map(Setting::toString).toList();
  }

  private Stream<String> values(Kind kind) {
    return filterByKind(kind).entries.stream().map(Setting::value);
  }

  private static String pairKey(String pair) {
    if (!pair.contains("=")) {
      throw new IllegalArgumentException("'" + pair + "' is not KEY=VALUE");
    }
    return pair.substring(0, pair.indexOf('='));
  }

  private static String pairValue(String pair) {
    return pair.substring(pair.indexOf('=') + 1);
  }
}
