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
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;

/// The settings of uv or pip that apply to the build of one package. Locks and build records list
/// them, a line each.
public record InstallerSettings(List<Setting> all) {
  public static final InstallerSettings NONE = new InstallerSettings(List.of());

  /// Each has the name that uv gives it.
  public enum Kind {
    /// A requirement, followed by any `--hash=` options.
    BUILD_CONSTRAINT_DEPENDENCIES,
    EXTRA_BUILD_DEPENDENCIES,
    /// `NAME=VALUE`
    EXTRA_BUILD_VARIABLES,
    /// `KEY=VALUE`
    CONFIG_SETTINGS_PACKAGE,
    EXCLUDE_NEWER,
    /// `NAME=COOLDOWN`
    EXCLUDE_NEWER_PACKAGE,
    NO_BINARY_PACKAGE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Whether it adds something to a build. The others only limit the choice of its tools.
    public boolean adds() {
      return this == EXTRA_BUILD_DEPENDENCIES
          || this == EXTRA_BUILD_VARIABLES
          || this == CONFIG_SETTINGS_PACKAGE;
    }

    /// The kind of a line, if it is one of these.
    public static Optional<Kind> of(String line) {
      return Stream.of(values()).filter(kind -> line.startsWith(kind + " ")).findFirst();
    }
  }

  /// One setting. A value that does not fit its kind is an IllegalArgumentException.
  public record Setting(Kind kind, String value) {
    public Setting {
      switch (kind) {
        case BUILD_CONSTRAINT_DEPENDENCIES -> Constraint.parse(value);
        case EXTRA_BUILD_DEPENDENCIES -> Requirement.parse(value);
        case EXTRA_BUILD_VARIABLES -> ConfigReader.checkVariable(left(value), right(value));
        case CONFIG_SETTINGS_PACKAGE -> left(value);
        case EXCLUDE_NEWER -> Cooldown.parse(value);
        case EXCLUDE_NEWER_PACKAGE -> {
          ProjectName.of(left(value));
          Cooldown.parse(right(value));
        }
        case NO_BINARY_PACKAGE -> ProjectName.of(value);
      }
    }

    /// Whether both set the same tool, variable or key, to whatever version or value.
    public boolean hasNameOf(Setting other) {
      return kind == other.kind && name().equals(other.name());
    }

    private String name() {
      return kind == Kind.EXTRA_BUILD_DEPENDENCIES
          ? Requirement.parse(value).name().value() + Requirement.parse(value).extras()
          : left(value);
    }

    /// Settings with equal keys keep their order: the first one wins, or they form a list.
    private String sortKey() {
      return switch (kind) {
        case BUILD_CONSTRAINT_DEPENDENCIES, EXTRA_BUILD_DEPENDENCIES, NO_BINARY_PACKAGE -> value;
        case EXTRA_BUILD_VARIABLES, CONFIG_SETTINGS_PACKAGE -> left(value);
        case EXCLUDE_NEWER_PACKAGE -> ProjectName.normalise(left(value));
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
          Kind.of(line)
              .orElseThrow(() ->
                  new IllegalArgumentException("'" + line + "' is not a setting of an installer")),
          line.substring(line.indexOf(' ') + 1));
    }

    @Override
    public String toString() {
      return kind + " " + value;
    }
  }

  /// The versions of a build tool that are allowed and, if it lists any, the files.
  public record Constraint(Requirement requirement, List<Hash> hashes) {
    private static final String HASH = " --hash=";

    static Constraint parse(String text) {
      String[] parts = text.split(HASH, -1);
      return new Constraint(
          Requirement.parse(parts[0]), Stream.of(parts).skip(1).map(Hash::parse).toList());
    }

    /// Whether it permits a file of a build tool.
    ///
    /// @param hasAny tells whether that file has one of the given hashes
    public boolean allows(Release tool, Predicate<List<Hash>> hasAny) {
      return !tool.name().equals(requirement.name())
          || (requirement.specifier().contains(tool.version())
              && (hashes.isEmpty() || hasAny.test(hashes)));
    }

    @Override
    public String toString() {
      return requirement + hashes.stream().map(hash -> HASH + hash).collect(Collectors.joining());
    }
  }

  /// Those that apply to an interpreter.
  public List<Constraint> constraints(Map<String, String> markers) {
    return values(Kind.BUILD_CONSTRAINT_DEPENDENCIES)
        .map(Constraint::parse)
        .filter(one -> one.requirement().appliesTo(markers, Set.of()))
        .toList();
  }

  public List<String> extraRequires() {
    return values(Kind.EXTRA_BUILD_DEPENDENCIES).toList();
  }

  /// Of two values the first counts, here and below.
  public Map<String, String> variables() {
    return values(Kind.EXTRA_BUILD_VARIABLES)
        .collect(
            Collectors.toMap(
                InstallerSettings::left, InstallerSettings::right, (first, _) -> first));
  }

  public Cooldown cooldown() {
    return values(Kind.EXCLUDE_NEWER).findFirst().map(Cooldown::parse).orElse(Cooldown.NONE);
  }

  /// Returns the cooldown of one build tool: its own, or else the general one.
  public Cooldown cooldown(ProjectName tool) {
    return cooldowns().getOrDefault(tool, cooldown());
  }

  /// The build tools that have a cooldown of their own.
  public Map<ProjectName, Cooldown> cooldowns() {
    return values(Kind.EXCLUDE_NEWER_PACKAGE)
        .collect(
            Collectors.toMap(
                pair -> ProjectName.of(left(pair)),
                pair -> Cooldown.parse(right(pair)),
                (first, _) -> first));
  }

  public Map<String, List<String>> configSettings() {
    return values(Kind.CONFIG_SETTINGS_PACKAGE)
        .collect(
            Collectors.groupingBy(
                InstallerSettings::left,
                Collectors.mapping(InstallerSettings::right, Collectors.toList())));
  }

  /// Whether a build tool must be built from source.
  public boolean isNoBinary(ProjectName tool) {
    return values(Kind.NO_BINARY_PACKAGE).map(ProjectName::of).anyMatch(tool::equals);
  }

  /// Whether both have the same settings, apart from an order that has no meaning.
  public boolean isEquivalentTo(InstallerSettings other) {
    return equals(other) || sorted().equals(other.sorted());
  }

  public boolean containsAll(InstallerSettings other) {
    return sorted().containsAll(other.sorted());
  }

  private List<Setting> sorted() {
    return all.stream()
        .map(Setting::withSortedHashes)
        .sorted(Comparator.comparing(Setting::kind).thenComparing(Setting::sortKey))
        .toList();
  }

  public InstallerSettings only(Kind... kinds) {
    return new InstallerSettings(
        all.stream().filter(one -> List.of(kinds).contains(one.kind())).toList());
  }

  public InstallerSettings additions() {
    return new InstallerSettings(all.stream().filter(one -> one.kind().adds()).toList());
  }

  public InstallerSettings plus(Kind kind, List<String> values) {
    return new InstallerSettings(
        Stream.concat(all.stream(), values.stream().map(value -> new Setting(kind, value)))
            .toList());
  }

  public List<String> facts() {
    return all.stream().map(Setting::toString).toList();
  }

  private Stream<String> values(Kind kind) {
    return only(kind).all.stream().map(Setting::value);
  }

  private static String left(String pair) {
    if (!pair.contains("=")) {
      throw new IllegalArgumentException("'" + pair + "' is not KEY=VALUE");
    }
    return pair.substring(0, pair.indexOf('='));
  }

  private static String right(String pair) {
    return pair.substring(pair.indexOf('=') + 1);
  }
}
