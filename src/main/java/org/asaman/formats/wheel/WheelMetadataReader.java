package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.MetadataHeaders;
import org.asaman.formats.requirements.Requirement;

/// Reads `.dist-info` of a wheel that need not agree with itself.
public final class WheelMetadataReader {
  private static final int LIMIT = 16 << 20;
  private static final int MOST_ROWS = 1_000_000;

  /// pip ends a row at some of these, even within quotes. uv takes a quote as an escape.
  private static final Pattern AMBIGUOUS = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\"]");

  private WheelMetadataReader() {}

  /// The fields; none if the wheel has no METADATA.
  public static MetadataHeaders of(Path wheel) {
    return MetadataHeaders.parse(content(wheel, LIMIT).orElse(new byte[0]));
  }

  /// Its `Requires-Dist` lines, without those that installers cannot read either.
  public static List<Requirement> requirements(Path wheel) {
    return of(wheel).values("Requires-Dist").stream()
        .flatMap(text -> {
          return ExceptionTranslator.tryParse(() -> Requirement.parse(text)).stream();
        })
        .toList();
  }

  /// The first bytes of METADATA, if the wheel has one.
  public static Optional<byte[]> content(Path wheel, int most) {
    try (ZipArchive archive = ZipArchive.open(wheel, ArchiveLimits.DEFAULT)) {
      Optional<ZipMember> metadata = member(archive, "METADATA");
      if (metadata.isEmpty()) {
        return Optional.empty();
      }
      try (InputStream in = archive.read(metadata.get())) {
        return Optional.of(in.readNBytes(most));
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(wheel, e);
    }
  }

  /// A file of `.dist-info`, if there is one of that name.
  public static Optional<ZipMember> member(ZipArchive archive, String name) {
    String ending = ".dist-info/" + name;
    return archive.members().stream()
        .filter(member -> member.name().endsWith(ending))
        .filter(member -> member.name().matches("[^/]+" + Pattern.quote(ending)))
        .findFirst();
  }

  /// The paths that a RECORD lists; empty if it is malformed, or if installers may read it
  /// differently.
  public static Optional<List<String>> recordedPaths(byte[] record) {
    String rows = new String(record, UTF_8).replaceAll("[\r\n]+", "\n");
    return ExceptionTranslator.tryParse(() -> RecordCsv.rows(rows, MOST_ROWS))
        .filter(all -> all.stream().flatMap(List::stream).noneMatch(AMBIGUOUS.asPredicate()))
        .map(all -> all.stream().map(List::getFirst).toList());
  }
}
