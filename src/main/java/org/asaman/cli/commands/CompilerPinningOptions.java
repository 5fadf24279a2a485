package org.asaman.cli.commands;

import java.util.List;
import java.util.Optional;
import org.asaman.cli.terminal.CommandHelpFormatter;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.platform.LinuxTargetPlatform;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The `--toolchain`, `--hermetic` and `--platform` options, which select compilers from
/// conda-forge instead of the host's compilers.
final class CompilerPinningOptions {
  @Option(
      names = "--toolchain",
      paramLabel = "SPEC",
      converter = ToolchainSpecConverter.class,
      order = CommandHelpFormatter.BUILD_SECTION,
      description = "Use compilers from conda-forge, such as gcc=14.2,rust=1.89.")
  Optional<ToolchainSpec> spec = Optional.empty();

  @Option(
      names = "--hermetic",
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "Use Python, compilers and libraries from conda-forge, so that every x86-64 Linux"
              + " machine builds the same wheels.")
  boolean hermetic;

  @Option(
      names = "--platform",
      paramLabel = "NAME",
      converter = PlatformConverter.class,
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "Build for linux-x86_64 or linux-aarch64. Implies `--hermetic`. May be repeated.")
  List<LinuxTargetPlatform> platforms = List.of();

  static final class PlatformConverter implements ITypeConverter<LinuxTargetPlatform> {
    @Override
    public LinuxTargetPlatform convert(String text) {
      return CommonCommandOptions.parseOptionValue(() -> LinuxTargetPlatform.parse(text));
    }
  }

  static final class ToolchainSpecConverter implements ITypeConverter<ToolchainSpec> {
    @Override
    public ToolchainSpec convert(String text) {
      ToolchainSpec spec = CommonCommandOptions.parseOptionValue(() -> ToolchainSpec.parse(text));
      if (spec.isHermetic()) {
        throw new TypeConversionException(
            "Python is selected by `--hermetic` with `--python`, not by `--toolchain`");
      }
      return spec;
    }
  }
}
