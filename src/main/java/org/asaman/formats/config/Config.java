package org.asaman.formats.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.Version;

/// The parsed asaman settings of a project, from `asaman.toml` or `[tool.asaman]`.
///
/// @param entries the `[packages.NAME]` tables
/// @param seeds build tools whose published wheels may be used to break a cycle of build
///   requirements
/// @param allowBinary build tools that may come from published wheels despite `--build-deps=source`
/// @param onlyBinary packages whose published wheels are used instead of building them
/// @param options defaults for command-line options, in command-line syntax such as
///   `--output=wheels`
public record Config(
    String file,
    List<PackageEntry> entries,
    Set<ProjectName> seeds,
    Set<ProjectName> allowBinary,
    Set<ProjectName> onlyBinary,
    VerifyConfig verify,
    Optional<TrustConfig> trust,
    List<String> options,
    Optional<RemoteConfig> remote,
    List<SyncTable> syncTables) {

  private static final String AUTO_BUILD_TAG = "--build-tag=auto";

  public static final Config NONE = empty("");

  /// Returns empty settings. `file` is the file to which the user would add some.
  static Config empty(String file) {
    return new Config(
        file,
        List.of(),
        Set.of(),
        Set.of(),
        Set.of(),
        VerifyConfig.NONE,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        List.of());
  }

  /// Returns these settings if their file exists, and otherwise empty settings for a new
  /// `asaman.toml` in the same folder.
  public Config orNewFile() {
    return Files.exists(Path.of(file))
        ? this
        : empty(Path.of(file).resolveSibling(ConfigReader.ASAMAN_TOML).toString());
  }

  /// One `[packages.NAME]` table, with the versions of the package that it applies to.
  public record PackageEntry(ProjectName name, SpecifierSet versions, PackageConfig settings) {
    public boolean appliesTo(ProjectName project, Version version) {
      return name.equals(project) && versions.contains(version);
    }
  }

  /// Returns the merged settings for one version of a package. Later tables override earlier ones.
  public PackageConfig forPackage(ProjectName name, Version version) {
    return entries.stream()
        .filter(entry -> entry.appliesTo(name, version))
        .map(PackageEntry::settings)
        .reduce(
            file.isEmpty()
                ? PackageConfig.NONE
                : PackageConfig.empty(PackageSettingsFile.withoutTable(file)),
            PackageConfig::mergedWith);
  }

  /// Returns the merged settings for a release, including the options of its requirement, if it has
  /// one. Only dependencies get an automatic build tag, so a release of the user's own project
  /// never has one.
  public PackageConfig forDependency(Release release, Optional<RequirementLine> line) {
    PackageConfig packageConfig = forPackage(release.name(), release.version());
    return line.map(dependency ->
            packageConfig.withRequirementOptions(dependency).withAutoBuildTag(hasAutoBuildTag()))
        .orElse(packageConfig);
  }

  /// Returns true if the settings contain `build-tag = "auto"`.
  public boolean hasAutoBuildTag() {
    return options.contains(AUTO_BUILD_TAG);
  }

  public Config withAutoBuildTag(boolean enabled) {
    List<String> newOptions = new ArrayList<>(options);
    newOptions.remove(AUTO_BUILD_TAG);
    if (enabled) {
      newOptions.add(AUTO_BUILD_TAG);
    }
    return withOptionsAndSyncTables(newOptions, syncTables);
  }

  /// Returns the configured value of an option such as `--output`. The value of a boolean flag is
  /// the empty string.
  public Optional<String> option(String name) {
    return options.stream()
        .filter(option -> option.equals(name) || option.startsWith(name + "="))
        .map(option -> option.replaceFirst("[^=]*=?", ""))
        .findFirst();
  }

  /// Returns the `[tool.asaman.sync."FILE"]` table for a lock or requirements file, if there is
  /// one.
  public Optional<SyncTable> findSyncTable(Path input) {
    return syncTables.stream()
        .filter(
            table -> RealPath.resolveParent(table.input()).equals(RealPath.resolveParent(input)))
        .findFirst();
  }

  /// Returns these settings overridden by the options in the sync table for `input`, if there is
  /// such a table. The output folder then defaults to `wheels` in the project root.
  public Config forInput(Path input) {
    return findSyncTable(input)
        .map(table -> {
          List<String> newOptions = new ArrayList<>(options);
          newOptions.removeIf(table::overrides);
          newOptions.addAll(table.options());
          if (newOptions.stream().noneMatch(option -> option.startsWith("--output="))) {
            newOptions.add("--output=" + ProjectRootFinder.find(input).resolve("wheels"));
          }
          return withOptionsAndSyncTables(newOptions, syncTables);
        })
        .orElse(this);
  }

  /// Returns a copy in which the Python versions for `input` are built in the order of
  /// `minorVersions`.
  public Config withBuildOrder(Path input, List<String> minorVersions) {
    Optional<SyncTable> inputTable = findSyncTable(input);
    return withOptionsAndSyncTables(
        options,
        syncTables.stream()
            .map(table ->
                inputTable.equals(Optional.of(table)) ? table.withBuildOrder(minorVersions) : table)
            .toList());
  }

  Config withOptionsAndSyncTables(List<String> newOptions, List<SyncTable> tables) {
    return new Config(
        file, entries, seeds, allowBinary, onlyBinary, verify, trust, newOptions, remote, tables);
  }

  /// Returns the folder to which `asaman build` writes its wheels.
  public Path output() {
    return Path.of(option("--output").orElse("./wheels"));
  }

  /// Returns true if `other` has equivalent `verify` and `trust` tables, so that both
  /// configurations accept the same wheels.
  public boolean hasSameVerifyPolicy(Config other) {
    return verify.comparisonKey().equals(other.verify.comparisonKey())
        && trust
            .map(TrustConfig::comparisonKey)
            .equals(other.trust.map(TrustConfig::comparisonKey));
  }

  public Config withVerify(VerifyConfig newVerify) {
    return new Config(
        file,
        entries,
        seeds,
        allowBinary,
        onlyBinary,
        newVerify,
        trust,
        options,
        remote,
        syncTables);
  }

  /// Returns a copy that also includes the packages from the `--seed` and `--allow-binary` options.
  public Config withSeedsAndAllowBinary(
      Set<ProjectName> extraSeeds, Set<ProjectName> extraAllowBinary) {
    return new Config(
        file,
        entries,
        union(seeds, extraSeeds),
        union(allowBinary, extraAllowBinary),
        onlyBinary,
        verify,
        trust,
        options,
        remote,
        syncTables);
  }

  private static Set<ProjectName> union(Set<ProjectName> first, Set<ProjectName> second) {
    Set<ProjectName> union = new TreeSet<>(first);
    union.addAll(second);
    return union;
  }
}
