package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.InstallerSettings.Setting;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.toml.TomlTableReader;

/// What a project tells its installer about builds.
///
/// @param shared the settings for all packages
/// @param projectDates the limits of `exclude-newer` that the project's own files state, and not
///   this machine
/// @param lines what the project installs
/// @param elsewhere the projects that must never come from an index
/// @param config the project's settings for asaman, which also apply to the build tools that it
///   builds
/// @param warnings name each setting that asaman does not apply
public record InstallerConfig(
    List<Setting> shared,
    List<Setting> projectDates,
    SortedMap<ProjectName, List<Setting>> byPackage,
    List<RequirementLine> lines,
    SortedMap<ProjectName, Place> elsewhere,
    Config config,
    List<String> warnings) {
  public static final InstallerConfig NONE =
      new InstallerConfig(
          List.of(),
          List.of(),
          new TreeMap<>(),
          List.of(),
          new TreeMap<>(),
          Config.NONE,
          List.of());

  /// Where a project comes from.
  ///
  /// @param namedBy the setting or file that says so
  /// @param folder its folder, if it is a project on this machine
  public record Place(String namedBy, Optional<Path> folder) {}

  public InstallerSettings of(ProjectName name) {
    return new InstallerSettings(
        Stream.concat(byPackage.getOrDefault(name, List.of()).stream(), shared.stream()).toList());
  }

  public Optional<RequirementLine> line(ProjectName name) {
    return lines.stream().filter(line -> line.project().equals(Optional.of(name))).findFirst();
  }

  /// Whether a build tool must be built from its sdist: `no-binary` names it, or the settings patch
  /// it. Resolving obeys this rule, and so must every lock.
  ///
  /// A patch for one of the project's dependencies is not meant for a tool of the same name.
  ///
  /// @param fromSource whether all tools are built from source, so that every patch applies anyway
  public boolean needsSource(Release tool, InstallerSettings settings, boolean fromSource) {
    return settings.isNoBinary(tool.name())
        || (!fromSource
            && line(tool.name()).isEmpty()
            && !config.of(tool.name(), tool.version()).patches().isEmpty());
  }

  /// A text that changes whenever a setting does.
  public String state() {
    return List.of(shared, byPackage, elsewhere, warnings).toString();
  }

  /// The same, where the names that a dependency takes from elsewhere never come from an index
  /// either.
  public InstallerConfig withSourcesOf(TomlTableReader pyproject) {
    TomlTableReader sources = pyproject.at("tool.uv.sources");
    SortedMap<ProjectName, Place> more = new TreeMap<>(elsewhere);
    sources.keys().stream()
        .filter(name ->
            ManagerSettingsReader.alternatives(sources, name).stream()
                .anyMatch(source -> !source.has("index")))
        .forEach(name ->
            more.putIfAbsent(
                sources.parse(name, name, ProjectName::of),
                new Place("its [tool.uv.sources]", Optional.empty())));
    return new InstallerConfig(shared, projectDates, byPackage, lines, more, config, warnings);
  }

  /// The same for what another file or project of the run takes from elsewhere.
  public InstallerConfig withSourcesOf(InstallerConfig other) {
    SortedMap<ProjectName, Place> more = new TreeMap<>(other.elsewhere);
    more.putAll(elsewhere);
    Stream<RequirementLine> direct =
        other.lines.stream().filter(line -> !(line.target() instanceof RequirementTarget.Named));
    return new InstallerConfig(
        shared,
        projectDates,
        byPackage,
        Stream.concat(lines.stream(), direct).distinct().toList(),
        more,
        config,
        warnings);
  }
}
