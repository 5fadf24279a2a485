package org.asaman.engine.build.wheel;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PinnedFileCheck;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.lock.file.LockedRequirement;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.Cooldown;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// Checks the pins of asaman's lock against `exclude-newer` and its equivalents in uv and pip.
///
/// Every build checks the limit that the lock was made with. A verification also checks the fixed
/// date in the project's files. It only warns about a duration such as `7 days`, and about this
/// machine's settings of pip and uv, so that every machine gives the same verdict.
public record ExcludeNewerCheck(
    BuildRequest request, TargetSystem system, PinnedFileCheck index, ProgressListener listener) {
  private static final String LATER_DATE =
      "to allow it, set a later exclude-newer in your settings for asaman";

  /// Throws if the index got a build tool of `user` too late.
  void checkTool(
      SourcePackage user,
      Release release,
      BuildToolWheel tool,
      PinSource.Locked pins,
      InstallerConfig installer) {
    if (isPinnedByApplication(release, pins.lock())) {
      return;
    }
    Instant now = Instant.now();
    InstallerSettings settings = installer.forPackage(user.name());
    Cooldown current = currentLimit(pins, installer.config(), settings.cooldown(tool.name()));
    Instant fixed =
        currentLimit(
                pins,
                installer.config(),
                new InstallerSettings(installer.projectCutoffs()).cooldown(tool.name()))
            .fixedCutoff();
    Instant recorded = recordedCutoff(pins.entry(), tool.name(), now);
    if (current.equals(Cooldown.NONE)
        && fixed.equals(Instant.MAX)
        && recorded.equals(Instant.MAX)) {
      return;
    }
    Instant uploaded =
        index
            .uploadTime(pins.pinFile(), release, datedFile(release, tool, pins, settings))
            .orElse(Instant.MIN);
    String message =
        "%s: its build tool %s was uploaded on %s, which exclude-newer rules out"
            .formatted(user.subject(), release.subject(), uploaded);
    if (uploaded.isAfter(recorded)) {
      throw pins.pinFile().refuse(message);
    }
    if (uploaded.isAfter(fixed)) {
      throw pins.pinFile()
          .refuse(
              message,
              "if you changed that date, run asaman "
                  + (request.packages().synced() ? "sync" : "lock")
                  + "; "
                  + LATER_DATE);
    }
    if (uploaded.isAfter(current.cutoff(now))) {
      listener.warn(
          "%s: %s; to take an older release, run asaman lock --upgrade %s"
              .formatted(pins.file(), message, tool.name()));
    }
  }

  /// Throws if a package's own compilers or libraries are too new. The packages that all builds
  /// share only cause a warning, because a sync keeps them when the date changes.
  void checkCondaPackages(SourcePackage user, PinSource.Locked pins, InstallerConfig installer) {
    Instant cutoff =
        currentLimit(
                pins,
                installer.config(),
                new InstallerSettings(installer.projectCutoffs()).cooldown())
            .fixedCutoff();
    if (cutoff.equals(Instant.MAX)) {
      return;
    }
    Map<Boolean, List<String>> byShared =
        system.packagesPublishedAfter(cutoff, pins.entry().pins()).stream()
            .collect(
                Collectors.partitioningBy(
                    system::isBasePackage,
                    Collectors.mapping(CondaPackage::displayName, Collectors.toList())));
    List<String> own = byShared.getOrDefault(false, List.of());
    List<String> shared = byShared.getOrDefault(true, List.of());
    if (!own.isEmpty()) {
      throw pins.pinFile()
          .refuse(
              user.subject() + ": exclude-newer rules out conda-forge's " + ProblemFormatter.some(own, 10),
              LATER_DATE);
    }
    if (!shared.isEmpty()) {
      listener.warn(
          "%s: all builds use packages of conda-forge that are newer than exclude-newer (%s); to take older ones, run asaman lock --upgrade"
              .formatted(pins.file(), ProblemFormatter.some(shared, 3)));
    }
  }

  /// No date applies to a tool whose source the application's own files pin.
  private static boolean isPinnedByApplication(Release tool, BuildLock lock) {
    LockedRequirement pin = lock.requirement(tool);
    return pin.isFromProject() || (pin.isSource() && lock.releases().contains(tool));
  }

  /// Returns the file whose upload time counts, or empty if the first file of its release does.
  /// Locking takes later files of a release in two cases: for a tool with a date of its own, and
  /// for the sdists of `build-deps = "source"`.
  private static Optional<String> datedFile(
      Release release, BuildToolWheel tool, PinSource.Locked pins, InstallerSettings settings) {
    if (tool.origin() == BuildToolWheel.Origin.SOURCE) {
      return pins.lock().requirement(release).files().stream()
          .map(DistributionFile::filename)
          .findFirst()
          .filter(_ -> !pins.lock().fromSource());
    }
    return Optional.of(tool.fileName()).filter(_ -> !settings.cooldownsByTool().containsKey(tool.name()));
  }

  private Instant recordedCutoff(LockedPackage entry, ProjectName tool, Instant now) {
    return entry.namedDate().isPresent()
        ? request
            .settings()
            .asOf()
            .filter(entry.asOf().orElseThrow()::equals)
            .map(ResolutionCutoff::instant)
            .orElse(Instant.MAX)
        : entry.installer().cooldown(tool).cutoff(now);
  }

  /// Returns the limit that a verification takes from the settings, where asaman's overrides the
  /// installer's. Only a project without `[tool.asaman.sync]` may keep the date of its command line
  /// in the lock alone.
  private Cooldown currentLimit(PinSource.Locked pins, Config config, Cooldown ofInstaller) {
    if (!pins.pinFile().strict()
        || (request.packages().stated().isEmpty() && pins.entry().namedDate().isPresent())) {
      return Cooldown.NONE;
    }
    return ExceptionTranslator.parse(
        () -> config.option("--exclude-newer").map(ExcludeNewerCheck::parse).orElse(ofInstaller),
        reason -> AsamanException.badFile(config.file(), reason, "correct exclude-newer"));
  }

  /// For asaman a date means the start of its day, where uv includes the whole day.
  private static Cooldown parse(String text) {
    Optional<Duration> age = Cooldown.parseDuration(text);
    return new Cooldown(age.isPresent() ? Instant.MAX : ResolutionCutoff.parse(text).instant(), age);
  }
}
