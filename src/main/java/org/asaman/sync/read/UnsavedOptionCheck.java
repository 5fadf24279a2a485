package org.asaman.sync.read;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.lock.file.LockedSettingsTamperCheck;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.CommandLineIndexOptions;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.packagemanager.PipAndUvSettingsReader;

/// Warns if a sync is about to lock with options or variables that the project's files lack.
/// `verify wheels` reads only those files, so it would reject the result or be unable to repeat it.
public record UnsavedOptionCheck(SyncProject project, ProgressListener listener) {
  private static final int MAX_NAMED = 5;

  public void run() {
    if (project.needsNewLock() && !project.request().locked()) {
      checkCutoff();
      checkBuildSettings();
      checkLocations();
    }
  }

  /// Warns if an option or environment variable overrides the project's uv setting `exclude-newer`
  /// with a later date. asaman's own `exclude-newer` setting needs no warning, because
  /// [SettingsUpdate] saves the new date there.
  private void checkCutoff() {
    SyncRequest request = project.request();
    ProjectConfig settings = request.layout().settings();
    if (settings.option(SettingKey.EXCLUDE_NEWER).isPresent()) {
      return;
    }
    PackageManagerBuildConfig installer = project.targets().getFirst().input().installer();
    Instant allowed =
        new InstallerBuildSettings(installer.projectCutoffs()).excludeNewer().fixedCutoff();
    Instant now = Instant.now();
    Optional<ExcludeNewerCutoff> option = request.build().settings().cutoff();
    Instant used =
        option
            .map(ExcludeNewerCutoff::instant)
            .orElseGet(() ->
                new InstallerBuildSettings(installer.globalSettings()).excludeNewer().cutoff(now));
    if (used.isAfter(allowed)) {
      ExcludeNewerCutoff cutoff =
          used.isAfter(now)
              ? ExcludeNewerCutoff.today(now)
              : new ExcludeNewerCutoff(used, ExcludeNewerCutoff.Reason.ASKED);
      listener.warn(
          Message.of("this sync may lock build dependencies that `asaman verify wheels` rejects")
              .withCause(
                  (option.isPresent() ? "`--exclude-newer`" : "an environment variable")
                      + " overrides the project's `exclude-newer` for uv with a later date")
              .withHints(
                  settings
                      .orDefaultIfFileMissing()
                      .settingsFile()
                      .globalHint("to allow them", "exclude-newer", cutoff.toSetting())));
    }
  }

  /// Warns if a variable such as `UV_NO_CONFIG` turns off build settings of the project. It finds
  /// them by reading the settings twice: with and without the environment variables.
  private void checkBuildSettings() {
    Set<String> here = readBuildSettings(project.files().environment());
    Set<String> elsewhere = readBuildSettings(Map.of());
    if (!here.equals(elsewhere)) {
      listener.warn(
          Message.of("`asaman verify wheels` will fail on machines without your pip or uv settings")
              .withCause(
                  "your environment variables change the builds: "
                      + LockedSettingsTamperCheck.describeChanges(
                          List.copyOf(elsewhere), List.copyOf(here)))
              .withHints(Hint.of("unset `UV_NO_CONFIG` and `UV_CONFIG_FILE`, and sync again")));
    }
  }

  private Set<String> readBuildSettings(Map<String, String> environment) {
    SyncTarget target = project.targets().getFirst();
    PackageManagerBuildConfig installer =
        PipAndUvSettingsReader.readForInput(
            project.request().input(), environment, target.markers());
    return target.input().lines().stream()
        .flatMap(line -> line.project().stream())
        .flatMap(name -> installer.forPackage(name).addedBuildInputs().lockLines().stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Warns if the command line has options such as `--index-url` that are not in the settings. A
  /// sync never saves these URLs and paths, because they may contain credentials or exist only on
  /// this machine.
  private void checkLocations() {
    BuildRequest build = project.request().build();
    CommandLineIndexOptions index = build.index();
    List<String> saved =
        project.request().layout().settings().options().stream()
            .map(OptionSetting::toString)
            .toList();
    List<String> unsaved =
        Stream.of(
                index.indexUrl().stream().map("--index-url="::concat),
                index.extraIndexes().stream().map("--extra-index-url="::concat),
                index.buildRequirementsIndexUrl().stream().map("--with-index="::concat),
                index.findLinks().stream().map("--find-links="::concat),
                build.rootfs().stream().map("--root="::concat))
            .flatMap(options -> options)
            .filter(option -> !saved.contains(option))
            .map(option -> "`" + option.substring(0, option.indexOf('=')) + "`")
            .distinct()
            .toList();
    if (!unsaved.isEmpty()) {
      listener.warn(
          Message.of(
                  "these options are not saved in your settings: "
                      + ProblemFormatter.abbreviateList(unsaved, MAX_NAMED))
              .withDetail("without them, other runs may not find or reproduce the locked files")
              .withHints(
                  Hint.of(
                      "pass them to `asaman verify wheels` too, or configure them in the project")));
    }
  }
}
