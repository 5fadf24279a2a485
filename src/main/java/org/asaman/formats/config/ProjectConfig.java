package org.asaman.formats.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.snapshot.FileAccessTracker;

/// The parsed asaman settings of a project, from `asaman.toml` or `[tool.asaman]`.
///
/// @param packageEntries the `[packages.NAME]` tables
/// @param seeds build tools whose prebuilt wheels may be used to break a dependency cycle
/// @param allowBinary build tools whose prebuilt wheels may be used even with `--build-deps=source`
/// @param onlyBinary packages to download as wheels instead of building them
/// @param options defaults for command-line options, such as `--output=wheels`
/// @param allowInArchives the files that the project's sdist and wheel may contain although, for
///   example, git ignores them
public record ProjectConfig(
    String file,
    List<PackageEntry> packageEntries,
    Set<ProjectName> seeds,
    Set<ProjectName> allowBinary,
    Set<ProjectName> onlyBinary,
    VerificationConfig verify,
    Optional<TrustedBuildersConfig> trust,
    List<OptionSetting> options,
    Optional<RemoteExecutionConfig> remote,
    List<SyncCommandConfig> syncConfigs,
    boolean usesGuard,
    List<PathGlob> allowInArchives) {

  private static final OptionSetting AUTO_BUILD_TAG =
      new OptionSetting(SettingKey.BUILD_TAG, "auto");

  public static final ProjectConfig NONE = empty("");

  /// Returns a configuration without any settings.
  ///
  /// @param file the settings file to name in error messages
  static ProjectConfig empty(String file) {
    return new ProjectConfig(
        file,
        List.of(),
        Set.of(),
        Set.of(),
        Set.of(),
        VerificationConfig.NONE,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        List.of(),
        /* usesGuard= */ true,
        List.of());
  }

  /// Returns the file for which hints suggest new settings.
  public PackageSettingsFile settingsFile() {
    return file.isEmpty() ? PackageSettingsFile.DEFAULT : PackageSettingsFile.withoutTable(file);
  }

  /// Returns this configuration if its settings file exists. Otherwise returns an empty
  /// configuration whose file path is `asaman.toml` in the same folder. This method does not create
  /// that file.
  public ProjectConfig orDefaultIfFileMissing() {
    return FileAccessTracker.exists(Path.of(file))
        ? this
        : empty(Path.of(file).resolveSibling(ConfigReader.ASAMAN_TOML).toString());
  }

  /// One `[packages.NAME]` table, with the versions of the package that it applies to.
  ///
  /// @param runtimeMatches the entries of `extra-build-requires` that have `match-runtime = true`
  public record PackageEntry(
      ProjectName name,
      VersionSpecifierSet versions,
      PackageBuildConfig settings,
      List<Requirement> runtimeMatches) {
    public boolean appliesTo(ProjectName project, Version version) {
      return name.equals(project) && versions.contains(version);
    }
  }

  /// Merges all `[packages.NAME]` tables that match this package version. Later tables override
  /// earlier ones.
  public PackageBuildConfig forPackage(ProjectName name, Version version) {
    return packageEntries.stream()
        .filter(entry -> entry.appliesTo(name, version))
        .map(PackageEntry::settings)
        .reduce(
            file.isEmpty() ? PackageBuildConfig.NONE : PackageBuildConfig.empty(settingsFile()),
            PackageBuildConfig::mergedWith);
  }

  /// Returns a copy of these unsaved settings whose error hints describe `saved`, the settings on
  /// disk. A hint says "in the existing table" only if `saved` already has that `[packages.NAME]`
  /// table.
  public ProjectConfig asUnsavedEditOf(ProjectConfig saved) {
    return mapPackageSettings(entry ->
        saved.packageEntries.stream().anyMatch(other -> other.name().equals(entry.name()))
            ? entry.settings()
            : new PackageBuildConfig(
                entry.settings().values(), entry.settings().autoBuildTag(), settingsFile()));
  }

  /// Returns a copy that applies patches as specified in `lockLines`, which are one package's
  /// settings in a build lock or a build record. See [PackageBuildConfig#withPatchesAsLockedIn].
  public ProjectConfig withPatchesAsLockedIn(List<String> lockLines) {
    return packageEntries.stream().allMatch(entry -> entry.settings().patches().isEmpty())
        ? this
        : mapPackageSettings(entry -> entry.settings().withPatchesAsLockedIn(lockLines));
  }

  private ProjectConfig mapPackageSettings(Function<PackageEntry, PackageBuildConfig> mapper) {
    List<PackageEntry> entries =
        packageEntries.stream()
            .map(entry ->
                new PackageEntry(
                    entry.name(), entry.versions(), mapper.apply(entry), entry.runtimeMatches()))
            .toList();
    return withPackageChoices(entries, seeds, allowBinary, onlyBinary);
  }

  private ProjectConfig withPackageChoices(
      List<PackageEntry> newEntries,
      Set<ProjectName> newSeeds,
      Set<ProjectName> newAllowBinary,
      Set<ProjectName> newOnlyBinary) {
    return new ProjectConfig(
        file,
        newEntries,
        newSeeds,
        newAllowBinary,
        newOnlyBinary,
        verify,
        trust,
        options,
        remote,
        syncConfigs,
        usesGuard,
        allowInArchives);
  }

  /// Returns the build settings for a release.
  ///
  /// For a dependency, the result includes the options on its line in the requirements file, and
  /// the global `build-tag = "auto"` setting. For the user's own project, `line` is empty and
  /// neither is included.
  public PackageBuildConfig forDependency(Release release, Optional<RequirementLine> line) {
    PackageBuildConfig packageConfig = forPackage(release.name(), release.version());
    return line.map(dependency ->
            packageConfig.withRequirementOptions(dependency).withAutoBuildTag(hasAutoBuildTag()))
        .orElse(packageConfig);
  }

  /// Whether `guard = false` applies to any sync of the project.
  public boolean turnsGuardOff() {
    return syncConfigs.isEmpty()
        ? !usesGuard
        : syncConfigs.stream().anyMatch(sync -> !sync.usesGuard().orElse(usesGuard));
  }

  public boolean hasAutoBuildTag() {
    return options.contains(AUTO_BUILD_TAG);
  }

  public ProjectConfig withAutoBuildTag(boolean enabled) {
    List<OptionSetting> newOptions = new ArrayList<>(options);
    newOptions.remove(AUTO_BUILD_TAG);
    if (enabled) {
      newOptions.add(AUTO_BUILD_TAG);
    }
    return withOptionsAndSyncConfigs(newOptions, syncConfigs);
  }

  /// Returns the first value of a setting. The value of a flag is the empty string.
  public Optional<String> option(SettingKey key) {
    return options.stream()
        .filter(option -> option.key() == key)
        .map(OptionSetting::value)
        .findFirst();
  }

  /// Returns the `[tool.asaman.sync."FILE"]` table for a lock or requirements file, if there is
  /// one.
  public Optional<SyncCommandConfig> findSyncConfig(Path input) {
    return syncConfigs.stream()
        .filter(syncConfig ->
            PathCanonicalizer.resolveParent(syncConfig.input())
                .equals(PathCanonicalizer.resolveParent(input)))
        .findFirst();
  }

  /// Returns the settings for one dependency file.
  ///
  /// For example, a `[tool.asaman.sync."uv.lock"]` table overrides the general settings for
  /// `uv.lock`. With such a table, the output folder defaults to `wheels/` in the project root.
  public ProjectConfig forInput(Path input) {
    return findSyncConfig(input)
        .map(syncConfig -> {
          List<OptionSetting> newOptions = new ArrayList<>(options);
          newOptions.removeIf(syncConfig::overrides);
          newOptions.addAll(syncConfig.options());
          if (newOptions.stream().noneMatch(option -> option.key() == SettingKey.OUTPUT)) {
            newOptions.add(
                new OptionSetting(
                    SettingKey.OUTPUT, ProjectRootFinder.find(input).resolve("wheels").toString()));
          }
          return withOptionsAndSyncConfigs(newOptions, syncConfigs);
        })
        .orElse(this);
  }

  /// Returns a copy in which `asaman sync` processes the Python versions in the given order.
  ///
  /// @param input the dependency file, such as `uv.lock`, that the order applies to
  public ProjectConfig withBuildOrder(Path input, List<String> minorVersions) {
    List<SyncCommandConfig> ordered = new ArrayList<>(syncConfigs);
    findSyncConfig(input)
        .ifPresent(
            sync -> Collections.replaceAll(ordered, sync, sync.withBuildOrder(minorVersions)));
    return withOptionsAndSyncConfigs(options, List.copyOf(ordered));
  }

  ProjectConfig withOptionsAndSyncConfigs(
      List<OptionSetting> newOptions, List<SyncCommandConfig> newSyncConfigs) {
    return copyWith(verify, newOptions, newSyncConfigs);
  }

  private ProjectConfig copyWith(
      VerificationConfig newVerify,
      List<OptionSetting> newOptions,
      List<SyncCommandConfig> newSyncConfigs) {
    return new ProjectConfig(
        file,
        packageEntries,
        seeds,
        allowBinary,
        onlyBinary,
        newVerify,
        trust,
        newOptions,
        remote,
        newSyncConfigs,
        usesGuard,
        allowInArchives);
  }

  /// Returns the folder to which `asaman build` writes its wheels.
  public Path output() {
    return Path.of(option(SettingKey.OUTPUT).orElse("./wheels"));
  }

  /// Returns true if `other` has equivalent `verify` and `trust` tables, so that both
  /// configurations accept the same wheels.
  public boolean hasSameVerifyPolicy(ProjectConfig other) {
    return verify.comparisonKey().equals(other.verify.comparisonKey())
        && trust
            .map(TrustedBuildersConfig::comparisonKey)
            .equals(other.trust.map(TrustedBuildersConfig::comparisonKey));
  }

  public ProjectConfig withVerify(VerificationConfig newVerify) {
    return copyWith(newVerify, options, syncConfigs);
  }

  /// Returns a copy with the values of `--seed` and `--allow-binary` added.
  ///
  /// Both options name build tools that may be downloaded instead of built from source. `--seed`
  /// allows this only to break a dependency cycle.
  public ProjectConfig withSeedsAndAllowBinary(
      Set<ProjectName> extraSeeds, Set<ProjectName> extraAllowBinary) {
    return withPackageChoices(
        packageEntries, union(seeds, extraSeeds), union(allowBinary, extraAllowBinary), onlyBinary);
  }

  /// Returns a copy whose general `only-binary` list lacks the names that `filter` matches.
  public ProjectConfig withoutOnlyBinary(Predicate<ProjectName> filter) {
    Set<ProjectName> names = new TreeSet<>(onlyBinary);
    names.removeIf(filter);
    return withPackageChoices(packageEntries, seeds, allowBinary, names);
  }

  private static Set<ProjectName> union(Set<ProjectName> first, Set<ProjectName> second) {
    Set<ProjectName> union = new TreeSet<>(first);
    union.addAll(second);
    return union;
  }
}
