package org.asaman.cli.commands;

import java.time.Instant;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses the value of `--exclude-newer`, and rejects dates in the future.
final class ExcludeNewerOptionConverter implements ITypeConverter<ExcludeNewerCutoff> {
  @Override
  public ExcludeNewerCutoff convert(String text) {
    ExcludeNewerCutoff cutoff =
        CommonCommandOptions.parseOptionValue(() -> ExcludeNewerCutoff.parse(text, Instant.now()));
    if (cutoff.instant().isAfter(Instant.now())) {
      throw new TypeConversionException("'" + text + "' is in the future, expected a past date");
    }
    return cutoff;
  }
}
