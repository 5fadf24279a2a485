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
          "Copy the system libraries that a wheel needs into it, and set its manylinux or musllinux tag.")
  boolean repair;

  @Option(
      names = "--plat",
      paramLabel = "TAG",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description =
          "Require this tag of --repair, such as manylinux_2_28 (default: the one that most systems accept).")
  Optional<String> platformTag = Optional.empty();

  @Option(
      names = "--strip",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Strip debug information from machine code.")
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
        platformTag.isPresent() && !repair, "--plat is for --repair", Hint.of("add --repair"));
    throwUsageIf(
        platformTag.isPresent() && !tag.matches("(many|musl)linux[a-z0-9_]+"),
        "--plat " + tag + " is not a tag of manylinux or musllinux",
        Hint.of("name one such as manylinux_2_28"));
    throwUsageIf(
        !isDisabled && system != OperatingSystem.LINUX,
        "--repair and --strip are for wheels of Linux",
        Hint.of("leave them out on " + system));
    throwUsageIf(
        !isDisabled && keepRawWheels,
        "--raw and " + (repair ? "--repair" : "--strip") + " cannot be combined",
        Hint.of("--raw keeps the backend's own bytes"));
  }
}
