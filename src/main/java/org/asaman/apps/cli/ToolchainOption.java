package org.asaman.apps.cli;

import java.util.Optional;
import org.asaman.engine.toolchain.ToolchainSpec;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The option that pins the compilers.
final class ToolchainOption {
  @Option(
      names = "--toolchain",
      paramLabel = "SPEC",
      converter = Converter.class,
      order = Help.BUILD,
      description = "Use compilers from conda-forge, such as gcc=14.2,rust=1.89.")
  Optional<ToolchainSpec> spec = Optional.empty();

  static final class Converter implements ITypeConverter<ToolchainSpec> {
    @Override
    public ToolchainSpec convert(String text) {
      try {
        return ToolchainSpec.parse(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(String.valueOf(e.getMessage()));
      }
    }
  }
}
