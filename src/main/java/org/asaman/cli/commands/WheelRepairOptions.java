package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLockFile;
import org.asaman.build.lock.file.BuildLockHeader;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.build.request.BuildRequest;
import org.asaman.cli.terminal.CommandHelpFormatter;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.python.LinuxPlatformTag;
import picocli.CommandLine.Option;

/// The `--repair`, `--plat` and `--strip` options, which post-process Linux wheels as auditwheel
/// does.
final class WheelRepairOptions {
  @Option(
      names = "--repair",
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "Bundle shared libraries into each wheel and set its manylinux or musllinux tag,"
              + " as auditwheel does.")
  boolean repair;

  @Option(
      names = "--plat",
      paramLabel = "TAG",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description =
          "The platform tag that built and published wheels must fit, such as manylinux_2_28"
              + " (default: the most compatible one). Requires `--repair`, unless the build is"
              + " hermetic.")
  Optional<String> platformTag = Optional.empty();

  @Option(
      names = "--strip",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Strip debug information from compiled code.")
  boolean strip;

  WheelRepairSettings toSettings() {
    return new WheelRepairSettings(
        platformTag.or(() -> repair ? Optional.of(WheelRepairSettings.AUTO) : Optional.empty()),
        strip);
  }

  /// Returns the project's `plat` setting, for commands that choose published wheels but have none
  /// of these options.
  static WheelRepairSettings readPlatSetting(Path input) {
    return new WheelRepairSettings(
        SettingsFiles.beside(input).forInput(input).option(SettingKey.PLAT), /* strip= */ false);
  }

  /// Rejects `--plat` without `--repair`, unless the build is hermetic and so repairs all wheels.
  ///
  /// @param defaultOptions the options that apply if neither the settings nor a lock have any
  void requireRepairForPlat(BuildRequest request, BuildLockOptions defaultOptions) {
    throwUsageIf(
        platformTag.isPresent() && !repair && !mayBeHermetic(request, defaultOptions),
        "`--plat` requires `--repair`, unless the build is hermetic",
        Hint.of("pass `--repair` to bundle shared libraries and set the tag, as auditwheel does"));
  }

  private static boolean mayBeHermetic(BuildRequest request, BuildLockOptions defaultOptions) {
    Stream<BuildLockHeader> headers =
        Stream.concat(
            request.requirements().stream()
                .map(file ->
                    BuildLockFile.readHeader(
                        BuildLockPaths.pathFor(file), () -> BuildLockFile.read(file))),
            request.projects().stream()
                .map(folder ->
                    BuildLockFile.readHeader(
                        BuildLockPaths.pathForProject(folder),
                        () -> BuildLockFile.readProject(folder))));
    return request.settings().toolchain().hermetic()
        || request.bundle().isPresent()
        || request
            .packages()
            .syncSettings()
            .map(DependencySelectionOptions.SyncSettings::lockOptions)
            .or(() -> headers.flatMap(header -> header.options().stream()).findFirst())
            .orElse(defaultOptions)
            .hermetic();
  }

  void checkUsage(boolean keepRawWheels) {
    String tag = platformTag.orElse("");
    OperatingSystem system = OperatingSystem.current();
    boolean isDisabled = toSettings().equals(WheelRepairSettings.NONE);
    throwUsageIf(
        platformTag.isPresent() && LinuxPlatformTag.tryParse(tag).isEmpty(),
        "invalid value '" + tag + "' for `--plat`",
        Hint.of("pass a manylinux or musllinux tag, such as manylinux_2_28"));
    String option = repair ? "`--repair`" : strip ? "`--strip`" : "`--plat`";
    if (!isDisabled && system != OperatingSystem.LINUX) {
      throw AsamanException.usage(
          option + " is only supported on Linux",
          Hint.of("run this command on Linux, or remove the option"));
    }
    throwUsageIf(
        !isDisabled && keepRawWheels,
        "`--raw` and " + option + " cannot be combined",
        Hint.of("remove `--raw`, which keeps wheels exactly as the build backend wrote them"));
  }
}
