package org.asaman.apps.cli.commands;

import java.time.Instant;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Reads `--as-of`.
final class AsOfConverter implements ITypeConverter<ResolutionCutoff> {
  @Override
  public ResolutionCutoff convert(String text) {
    ResolutionCutoff asOf =
        CommonOptions.convert(() -> ResolutionCutoff.parse(text, Instant.now()));
    if (asOf.instant().isAfter(Instant.now())) {
      throw new TypeConversionException("'" + text + "' lies in the future");
    }
    return asOf;
  }
}
