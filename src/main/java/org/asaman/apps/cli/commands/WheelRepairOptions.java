package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.util.Optional;
import org.asaman.apps.cli.terminal.CommandHelpFormatter;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.formats.problem.Hint;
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
          "The platform tag for `--repair`, such as manylinux_2_28 (default: the most"
              + " compatible one).")
  Optional<String> platformTag = Optional.empty();

  @Option(
      names = "--strip",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Strip debug information from compiled code.")
  boolean strip;

  WheelRepairSettings toSettings() {
    return new WheelRepairSettings(
        repair ? Optional.of(platformTag.orElse(WheelRepairSettings.AUTO)) : Optional.empty(),
        strip);
  }

  void checkUsage(boolean keepRawWheels) {
    String tag = platformTag.orElse("");
    OperatingSystem system = OperatingSystem.current();
    boolean isDisabled = toSettings().equals(WheelRepairSettings.NONE);
    throwUsageIf(
        platformTag.isPresent() && !repair,
        "`--plat` requires `--repair`",
        Hint.of("pass `--repair` to bundle shared libraries and set the tag, as auditwheel does"));
    throwUsageIf(
        platformTag.isPresent() && !tag.matches("(many|musl)linux[a-z0-9_]+"),
        "invalid value '" + tag + "' for `--plat`",
        Hint.of("pass a manylinux or musllinux tag, such as manylinux_2_28"));
    throwUsageIf(
        !isDisabled && system != OperatingSystem.LINUX,
        "`--repair` and `--strip` are only supported on Linux",
        Hint.of("remove these options on " + system));
    throwUsageIf(
        !isDisabled && keepRawWheels,
        "`--raw` and `" + (repair ? "--repair" : "--strip") + "` cannot be combined",
        Hint.of("remove `--raw`, which keeps wheels exactly as the build backend wrote them"));
  }
}
