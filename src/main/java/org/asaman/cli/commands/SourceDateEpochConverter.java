package org.asaman.cli.commands;

import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.request.BuildSettings;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses `--source-date-epoch` into seconds since 1970. Accepts a number of seconds, an ISO date
/// (midnight UTC), or an ISO date and time with an offset.
public final class SourceDateEpochConverter implements ITypeConverter<Long> {
  private static final long MAX_EPOCH_SECONDS =
      ExcludeNewerCutoff.parse("2107-12-31").instant().getEpochSecond();

  @Override
  public Long convert(String text) {
    long seconds;
    try {
      seconds = BuildSettings.parseEpoch(text);
    } catch (IllegalArgumentException _) {
      throw new TypeConversionException(
          "'%s' is neither Unix seconds nor a date like 2024-01-31 or 2024-01-31T12:00:00Z"
              .formatted(text));
    }
    if (seconds < 0 || seconds > MAX_EPOCH_SECONDS) {
      throw new TypeConversionException("'" + text + "' is not between 1970 and 2107");
    }
    return seconds;
  }
}
