package org.asaman.apps.cli.commands;

import java.time.Instant;
import org.asaman.engine.buildenv.resolver.AsOf;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Reads `--as-of`.
final class AsOfConverter implements ITypeConverter<AsOf> {
  @Override
  public AsOf convert(String text) {
    AsOf asOf = CommonOptions.convert(() -> AsOf.parse(text, Instant.now()));
    if (asOf.instant().isAfter(Instant.now())) {
      throw new TypeConversionException("'" + text + "' lies in the future");
    }
    return asOf;
  }
}
