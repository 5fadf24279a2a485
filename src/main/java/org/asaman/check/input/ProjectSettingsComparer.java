package org.asaman.check.input;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.LoosenedVerificationSetting;
import org.asaman.check.result.LoosenedVerificationSetting.Kind;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.GitRepositoryConfig;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.config.TrustedBuildersConfig;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.SecretRedactor;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.packagemanager.ProjectCooldown;

/// Compares a project's current settings with its settings at the `--since` revision. Finds the
/// settings that became less strict, and the packages that must be verified again.
public final class ProjectSettingsComparer {
  private static final Set<SettingKey> FILE_SELECTION_OPTIONS =
      EnumSet.of(
          SettingKey.PYTHON,
          SettingKey.INDEX_URL,
          SettingKey.FIND_LINKS,
          SettingKey.NO_INDEX,
          SettingKey.ROOT);

  private static final Set<SettingKey> HARMLESS_OPTIONS =
      EnumSet.of(
          SettingKey.OUTPUT,
          SettingKey.TIMEOUT,
          SettingKey.KEEP_SOURCES,
          SettingKey.BUILD_TAG,
          SettingKey.NO_HASH,
          SettingKey.NO_HERMETIC,
          SettingKey.WHEELS_FROM);

  private final ProjectConfig baselineConfig;
  private final ProjectConfig currentConfig;
  private final String settingsFile;
  private final UnaryOperator<String> toWorkingTreePaths;
  private final Set<ProjectName> packagesWithRevokedAcceptance;
  private final List<LoosenedVerificationSetting> loosenedSettings = new ArrayList<>();

  /// Compares a project's earlier and current settings, and collects each setting that became less
  /// strict.
  ///
  /// @param baselineConfig the earlier settings, read from a temporary Git checkout
  /// @param settingsFile the path to show in reports, such as `pyproject.toml`
  /// @param toWorkingTreePaths converts paths in the temporary checkout to paths in the working
  ///   tree
  ProjectSettingsComparer(
      ProjectConfig baselineConfig,
      ProjectConfig currentConfig,
      String settingsFile,
      UnaryOperator<String> toWorkingTreePaths) {
    this.baselineConfig = baselineConfig;
    this.currentConfig = currentConfig;
    this.settingsFile = settingsFile;
    this.toWorkingTreePaths = toWorkingTreePaths;
    packagesWithRevokedAcceptance =
        findAcceptedFindingsOnlyIn(baselineConfig.verify(), currentConfig.verify())
            .map(AcceptedFinding::name)
            .collect(Collectors.toSet());
    compareVerifySettings(baselineConfig.verify(), currentConfig.verify());
    compareRepositories(baselineConfig.verify().repository(), currentConfig.verify().repository());
    compareTrustedBuilders();
    currentConfig.packageEntries().forEach(this::compareBuildSettings);
    List<String> baselineOptions =
        baselineConfig.options().stream()
            .map(OptionSetting::toString)
            .map(toWorkingTreePaths)
            .toList();
    addEachNotIn(
        Kind.OPTION,
        "",
        currentConfig.options().stream().map(OptionSetting::toString),
        baselineOptions);
    compareOtherSettings();
  }

  /// Reports removed options and build settings, new `--seed` packages, and a changed `remote`
  /// table. Skips the harmless changes that docs/concepts/review.md lists.
  ///
  /// The record pattern stops compiling if [ProjectConfig] gains a component, so that a new setting
  /// cannot be forgotten here.
  private void compareOtherSettings() {
    if (baselineConfig
        instanceof ProjectConfig(_, _, var seeds, _, _, _, _, var options, var remote, _, _, _)) {
      Stream.concat(
              options.stream()
                  .filter(option -> !HARMLESS_OPTIONS.contains(option.key()))
                  .map(option ->
                      new OptionSetting(option.key(), toWorkingTreePaths.apply(option.value())))
                  .filter(option ->
                      !currentConfig.options().contains(option)
                          && (option.key() == SettingKey.FIND_LINKS
                              || currentConfig.option(option.key()).isEmpty()))
                  .map(OptionSetting::toString),
              Stream.concat(
                  listRemovedBuildSettings(),
                  baselineConfig.syncConfigs().stream().flatMap(this::listRemovedSyncSettings)))
          .forEach(setting -> addLoosenedSetting(Kind.REMOVED, "", "", stripCredentials(setting)));
      currentConfig.seeds().stream()
          .filter(name -> !seeds.contains(name))
          .sorted()
          .forEach(name -> addLoosenedSetting(Kind.OPTION, "", "", "--seed=" + name));
      if (currentConfig.turnsGuardOff() && !baselineConfig.turnsGuardOff()) {
        addLoosenedSetting(Kind.OPTION, "", "", "guard = false");
      }
      if (currentConfig.remote().isPresent()
          && !toWorkingTreePaths
              .apply(remote.toString())
              .equals(currentConfig.remote().toString())) {
        addLoosenedSetting(Kind.REMOTE, "", "", "");
      }
    }
  }

  /// Lists the per-package build settings that were removed. Skips a package that also has a new
  /// setting, because [#compareBuildSettings] already reports that package.
  private Stream<String> listRemovedBuildSettings() {
    return baselineConfig.packageEntries().stream()
        .map(ProjectConfig.PackageEntry::name)
        .distinct()
        .flatMap(name -> {
          List<String> oldLines = listLockLines(baselineConfig, entry -> entry.name().equals(name));
          List<String> newLines = listLockLines(currentConfig, entry -> entry.name().equals(name));
          return oldLines.stream()
              .filter(line -> oldLines.containsAll(newLines) && !newLines.contains(line))
              .map(line -> "packages." + name + ": " + line);
        });
  }

  private static List<String> listLockLines(
      ProjectConfig config, Predicate<ProjectConfig.PackageEntry> filter) {
    return config.packageEntries().stream()
        .filter(filter)
        .flatMap(entry -> entry.settings().lockLines().stream())
        .toList();
  }

  /// Lists the options that were removed from a `sync` table, and its `build-rules` if that was
  /// lowered.
  private Stream<String> listRemovedSyncSettings(SyncCommandConfig before) {
    return currentConfig.syncConfigs().stream()
        .filter(table -> table.name().equals(before.name()))
        .flatMap(table ->
            Stream.concat(
                before.options().stream()
                    .filter(option ->
                        !HARMLESS_OPTIONS.contains(option.key())
                            && !table.keys().contains(option.key().key()))
                    .map(OptionSetting::toString),
                Stream.of("build-rules = " + before.buildRulesRevision())
                    .filter(_ -> table.buildRulesRevision() < before.buildRulesRevision())))
        .map(setting -> "sync." + before.name() + ": " + setting);
  }

  /// Compares the settings that were read from `snapshot` with those of the working tree.
  public static ProjectSettingsComparer of(
      ProjectConfig baselineConfig, ProjectConfig currentConfig, ProjectSnapshot snapshot) {
    Path file =
        Path.of(
            currentConfig.file().isEmpty()
                ? snapshot.toWorkingTreePaths(
                    baselineConfig.file().isEmpty()
                        ? AcceptedFindingsFile.pathFor(snapshot.file()).toString()
                        : baselineConfig.file())
                : currentConfig.file());
    return new ProjectSettingsComparer(
        baselineConfig,
        currentConfig,
        PortablePath.relativize(Path.of("").toAbsolutePath(), file.toAbsolutePath()),
        snapshot::toWorkingTreePaths);
  }

  /// Returns the loosened settings, including new options that only `asaman sync` uses for this
  /// lock file, such as `only-binary`.
  public List<LoosenedVerificationSetting> loosenedSettingsOfSync(
      Path baselineInput, Path currentInput) {
    List<String> baselineOptions =
        listSyncOptions(baselineConfig, baselineInput).map(toWorkingTreePaths).toList();
    addEachNotIn(Kind.OPTION, "", listSyncOptions(currentConfig, currentInput), baselineOptions);
    ExceptionTranslator.tryGet(() -> ProjectCooldown.read(baselineInput, baselineConfig.verify()))
        .ifPresent(before ->
            compareCooldowns(before, ProjectCooldown.read(currentInput, currentConfig.verify())));
    return loosenedSettings();
  }

  private void compareCooldowns(ProjectCooldown before, ProjectCooldown now) {
    addIfShorter("", before.period(), now.period());
    Set<ProjectName> names = new TreeSet<>(now.byPackage().keySet());
    names.addAll(before.byPackage().keySet());
    names.forEach(name -> addIfShorter(name.value(), before.periodOf(name), now.periodOf(name)));
  }

  private void addIfShorter(String subject, Duration before, Duration now) {
    if (now.compareTo(before) < 0) {
      addLoosenedSetting(
          Kind.COOLDOWN,
          subject,
          ProblemFormatter.formatPeriod(before),
          ProblemFormatter.formatPeriod(now));
    }
  }

  private static Stream<String> listSyncOptions(ProjectConfig config, Path input) {
    List<String> options = new ArrayList<>();
    config.onlyBinary().forEach(name -> options.add("--only-binary=" + name));
    config.allowBinary().forEach(name -> options.add("--allow-binary=" + name));
    config
        .findSyncConfig(input)
        .ifPresent(table -> {
          table.onlyBinary().forEach(value -> options.add("--only-binary=" + value));
          table.options().forEach(option -> options.add(option.toString()));
          if (!table.hermetic()) {
            options.add("hermetic = false");
          }
        });
    return options.stream().sorted();
  }

  List<LoosenedVerificationSetting> loosenedSettings() {
    return List.copyOf(loosenedSettings);
  }

  /// Returns true if a project-wide setting changed so that any wheel that passed verification
  /// before may now fail.
  boolean affectsAllPackages() {
    return requiredLevelOf(currentConfig).compareTo(requiredLevelOf(baselineConfig)) < 0
        || currentConfig.verify().flags().stream()
            .anyMatch(flag -> !flag.selectsPackages() && !baselineConfig.verify().isEnabled(flag))
        || quorumOf(currentConfig) > quorumOf(baselineConfig)
        || !currentConfig
            .verify()
            .repository()
            .hosts()
            .containsAll(baselineConfig.verify().repository().hosts())
        || !trustedBuildersOf(currentConfig).containsAll(listBaselineBuilders())
        || !findFileSelectionOptions(baselineConfig)
            .map(toWorkingTreePaths)
            .toList()
            .equals(findFileSelectionOptions(currentConfig).toList());
  }

  /// Returns true if a settings change for this package, such as a new repository URL, means that
  /// the release must be verified again.
  boolean affects(Release release) {
    return hasLostExemption(release.name())
        || !toWorkingTreePaths
            .apply(describeRepository(baselineConfig, release.name()))
            .equals(describeRepository(currentConfig, release.name()))
        || !baselineConfig
            .forPackage(release.name(), release.version())
            .lockLines()
            .equals(currentConfig.forPackage(release.name(), release.version()).lockLines());
  }

  /// Returns true if the old settings tolerated a verification failure of this package that the
  /// current settings do not.
  boolean hasLostExemption(ProjectName name) {
    return findExemptionsOnlyIn(baselineConfig.verify(), currentConfig.verify())
            .anyMatch(removedEntry -> removedEntry.name().equals(name))
        || packagesWithRevokedAcceptance.contains(name);
  }

  /// Returns the verification findings that are marked as accepted in `settings` but not in
  /// `otherSettings`.
  private static Stream<AcceptedFinding> findAcceptedFindingsOnlyIn(
      VerificationConfig settings, VerificationConfig otherSettings) {
    // Entries that differ only in their `reason` text count as equal.
    Function<AcceptedFinding, List<?>> toKey =
        finding -> List.of(finding.name(), finding.check(), finding.subject(), finding.seenIn());
    Set<List<?>> otherKeys =
        otherSettings.acceptedFindings().stream().map(toKey).collect(Collectors.toSet());
    return settings.acceptedFindings().stream()
        .filter(finding -> !otherKeys.contains(toKey.apply(finding)));
  }

  static String stripCredentials(String text) {
    return SecretRedactor.redact(text).replaceAll("//\\S*@", "//").replaceAll("\\?\\S*", "");
  }

  private void compareVerifySettings(
      VerificationConfig oldSettings, VerificationConfig newSettings) {
    for (VerificationConfig.AllowEntry entry :
        findExemptionsOnlyIn(newSettings, oldSettings).toList()) {
      String paths = entry.paths().isEmpty() ? "any file" : entry.paths().toString();
      String files = entry.sha256().map("sha256 "::concat).orElse(paths);
      String description = "%s, %s (%s)".formatted(entry.result(), files, entry.reason());
      addLoosenedSetting(Kind.ALLOW_ENTRY, entry.requirement(), "", description);
    }
    String acceptedFindingsPath = AcceptedFindingsFile.pathFor(Path.of(settingsFile)).toString();
    findAcceptedFindingsOnlyIn(newSettings, oldSettings)
        .collect(
            Collectors.groupingBy(
                finding -> List.of(finding.name().value(), finding.reason()),
                LinkedHashMap::new,
                Collectors.mapping(AcceptedFinding::describeSubject, Collectors.toList())))
        .forEach((key, subjects) ->
            loosenedSettings.add(
                new LoosenedVerificationSetting(
                    Kind.ACCEPTED_FINDING,
                    acceptedFindingsPath,
                    key.getFirst(),
                    "",
                    DisplayTextSanitizer.truncate(String.join(", ", subjects), 1000)
                        + (subjects.size() > 1 ? ", " + subjects.size() + " in all" : "")
                        + " ("
                        + key.getLast()
                        + ")")));
    if (requiredLevelOf(currentConfig).compareTo(requiredLevelOf(baselineConfig)) > 0) {
      addLoosenedSetting(
          Kind.REQUIRED_LEVEL, "", requiredLevelOf(baselineConfig), requiredLevelOf(currentConfig));
    }
    Stream.of(BooleanVerificationSetting.values())
        .filter(flag ->
            (oldSettings.isEnabled(flag) && !newSettings.isEnabled(flag))
                || (flag == BooleanVerificationSetting.CHECK_UPDATES
                    && oldSettings.checksUpdates()
                    && !newSettings.checksUpdates()))
        .forEach(flag -> addLoosenedSetting(Kind.ofDisabledOption(flag), "", "", ""));
  }

  /// Returns the exemptions that `settings` grants and `otherSettings` does not. An exemption is an
  /// entry in the `allow` setting, which tolerates a package's verification failure.
  private static Stream<VerificationConfig.AllowEntry> findExemptionsOnlyIn(
      VerificationConfig settings, VerificationConfig otherSettings) {
    return settings.allow().stream()
        .filter(entry -> !grants(otherSettings, entry) && !otherSettings.allow().contains(entry));
  }

  private static boolean grants(VerificationConfig settings, VerificationConfig.AllowEntry entry) {
    return settings.allow().stream()
        .filter(other -> other.name().equals(entry.name()))
        .anyMatch(other ->
            entry.paths().isEmpty()
                ? other.version().equals(entry.version())
                    && other.result() == entry.result()
                    && (other.sha256().isEmpty() || other.sha256().equals(entry.sha256()))
                : other.paths().containsAll(entry.paths()));
  }

  private void compareRepositories(
      GitRepositoryConfig oldSettings, GitRepositoryConfig newSettings) {

    newSettings.hosts().stream()
        .filter(host -> !oldSettings.hosts().contains(host))
        .forEach(host -> addLoosenedSetting(Kind.REPOSITORY_HOST, "", "", host));
    // Removing a host also loosens verification: releases hosted there are not compared with their
    // repositories, so a mismatch cannot block an update.
    oldSettings.hosts().stream()
        .filter(host -> !newSettings.hosts().contains(host))
        .forEach(host -> addLoosenedSetting(Kind.REPOSITORY_HOST_REMOVED, "", "", host));
    Set<ProjectName> names = new TreeSet<>(oldSettings.repositories().keySet());
    names.addAll(newSettings.repositories().keySet());
    for (ProjectName name : names) {
      String oldRepository = toWorkingTreePaths.apply(describeRepository(baselineConfig, name));
      if (!oldRepository.equals(describeRepository(currentConfig, name))) {
        addLoosenedSetting(
            Kind.REPOSITORY,
            name.value(),
            stripCredentials(oldRepository),
            stripCredentials(describeRepository(currentConfig, name)));
      }
    }
  }

  private static String describeRepository(ProjectConfig config, ProjectName name) {
    return config
        .verify()
        .repository()
        .repositories()
        .getOrDefault(name, "the one that the release names");
  }

  private void compareTrustedBuilders() {
    if (quorumOf(currentConfig) < quorumOf(baselineConfig)) {
      addLoosenedSetting(Kind.QUORUM, "", quorumOf(baselineConfig), quorumOf(currentConfig));
    }
    Map<String, TrustedBuildersConfig.TrustedBuilder> oldBuildersByName = new TreeMap<>();
    listBaselineBuilders().forEach(builder -> oldBuildersByName.put(builder.name(), builder));
    for (TrustedBuildersConfig.TrustedBuilder newBuilder : trustedBuildersOf(currentConfig)) {
      TrustedBuildersConfig.TrustedBuilder oldBuilder = oldBuildersByName.remove(newBuilder.name());
      if (oldBuilder == null) {
        addLoosenedSetting(
            Kind.BUILDER, newBuilder.name(), "", formatAttestationLocation(newBuilder));
      } else {
        compareBuilder(oldBuilder, newBuilder);
      }
    }
    // Removing a trusted builder weakens verification, because that builder can no longer report a
    // mismatch.
    oldBuildersByName
        .keySet()
        .forEach(name -> addLoosenedSetting(Kind.BUILDER_REMOVED, name, "", ""));
  }

  private void compareBuilder(
      TrustedBuildersConfig.TrustedBuilder oldBuilder,
      TrustedBuildersConfig.TrustedBuilder newBuilder) {
    newBuilder.keys().stream()
        .filter(key -> !oldBuilder.keys().contains(key))
        .forEach(key -> addLoosenedSetting(Kind.BUILDER_KEY, newBuilder.name(), "", key.id()));
    if (!oldBuilder.evidenceLocation().equals(newBuilder.evidenceLocation())
        || oldBuilder.ossRebuild() != newBuilder.ossRebuild()) {
      addLoosenedSetting(
          Kind.BUILDER_EVIDENCE,
          newBuilder.name(),
          formatAttestationLocation(oldBuilder),
          formatAttestationLocation(newBuilder));
    }
    if (newBuilder
            .validFrom()
            .orElse(Instant.MIN)
            .isBefore(oldBuilder.validFrom().orElse(Instant.MIN))
        || newBuilder
            .validUntil()
            .orElse(Instant.MAX)
            .isAfter(oldBuilder.validUntil().orElse(Instant.MAX))) {
      addLoosenedSetting(
          Kind.BUILDER_PERIOD,
          newBuilder.name(),
          formatValidityPeriod(oldBuilder),
          formatValidityPeriod(newBuilder));
    }
    if (!oldBuilder.projects().isEmpty()
        && (newBuilder.projects().isEmpty()
            || !oldBuilder.projects().containsAll(newBuilder.projects()))) {
      addLoosenedSetting(
          Kind.BUILDER_PROJECTS,
          newBuilder.name(),
          formatProjects(oldBuilder),
          formatProjects(newBuilder));
    }
  }

  private void compareBuildSettings(ProjectConfig.PackageEntry newEntry) {
    List<String> baselineLines =
        listLockLines(
            baselineConfig,
            oldEntry ->
                oldEntry.name().equals(newEntry.name())
                    && oldEntry.versions().equals(newEntry.versions()));
    addEachNotIn(
        Kind.BUILD_SETTING,
        newEntry.name().value() + newEntry.versions(),
        newEntry.settings().lockLines().stream(),
        baselineLines);
  }

  /// Reports each of `values` that is not in `others`, without credentials.
  private void addEachNotIn(Kind kind, String subject, Stream<String> values, List<String> others) {
    values
        .filter(value -> !others.contains(value))
        .forEach(value -> addLoosenedSetting(kind, subject, "", stripCredentials(value)));
  }

  private void addLoosenedSetting(Kind kind, String subject, Object oldValue, Object newValue) {
    loosenedSettings.add(
        new LoosenedVerificationSetting(
            kind, settingsFile, subject, oldValue.toString(), newValue.toString()));
  }

  private List<TrustedBuildersConfig.TrustedBuilder> listBaselineBuilders() {
    return trustedBuildersOf(baselineConfig).stream()
        .map(builder ->
            new TrustedBuildersConfig.TrustedBuilder(
                builder.name(),
                builder.keys(),
                toWorkingTreePaths.apply(builder.evidenceLocation()),
                builder.ossRebuild(),
                builder.validFrom(),
                builder.validUntil(),
                builder.projects()))
        .toList();
  }

  private static List<TrustedBuildersConfig.TrustedBuilder> trustedBuildersOf(
      ProjectConfig config) {
    return config.trust().map(TrustedBuildersConfig::builders).orElse(List.of());
  }

  private static int quorumOf(ProjectConfig config) {
    return config.trust().map(TrustedBuildersConfig::quorum).orElse(1);
  }

  private static WheelMatchLevel requiredLevelOf(ProjectConfig config) {
    return VerificationPolicy.of(Optional.empty(), config.verify()).requiredLevel();
  }

  private static Stream<String> findFileSelectionOptions(ProjectConfig config) {
    return config.options().stream()
        .filter(option -> FILE_SELECTION_OPTIONS.contains(option.key()))
        .map(OptionSetting::toString);
  }

  private static String formatAttestationLocation(TrustedBuildersConfig.TrustedBuilder builder) {
    return stripCredentials(builder.evidenceLocation())
        + (builder.ossRebuild() ? " as oss-rebuild" : "");
  }

  private static String formatValidityPeriod(TrustedBuildersConfig.TrustedBuilder builder) {
    return builder.validFrom().map(Instant::toString).orElse("no start")
        + " to "
        + builder.validUntil().map(Instant::toString).orElse("no end");
  }

  private static String formatProjects(TrustedBuildersConfig.TrustedBuilder builder) {
    return builder.projects().isEmpty()
        ? "all"
        : builder.projects().stream()
            .map(ProjectName::value)
            .sorted()
            .collect(Collectors.joining(", "));
  }
}
