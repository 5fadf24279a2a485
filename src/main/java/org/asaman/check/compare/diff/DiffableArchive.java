package org.asaman.check.compare.diff;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;

/// A zip or tar archive that is open for comparison with another archive.
abstract sealed class DiffableArchive implements AutoCloseable
    permits DiffableZipArchive, DiffableTarArchive {
  /// The size limit for a detailed diff. Larger members are compared only by size and hash.
  static final int MAX_MEMBER_BYTES = 64 << 20;

  final Path file;

  /// The archive format, such as `zip` or `tar.gz`.
  final String format;

  /// The fields of the gzip header; empty if the archive is not gzip-compressed.
  List<String> gzipHeaderFields = List.of();

  /// The members by path, in archive order.
  final Map<String, ArchiveMemberAttributes> members = new LinkedHashMap<>();

  DiffableArchive(Path file, String format) {
    this.file = file;
    this.format = format;
  }

  static DiffableArchive open(Path file, ArchiveLimits limits) {
    return ExceptionTranslator.read(
        file,
        () ->
            ArchiveFileNameMatcher.isZip(String.valueOf(file.getFileName()))
                ? new DiffableZipArchive(file, limits)
                : new DiffableTarArchive(file, limits));
  }

  ArchiveMemberAttributes member(String path) {
    return Objects.requireNonNull(members.get(path));
  }

  /// Returns the content of a member, which must not be larger than [#MAX_MEMBER_BYTES].
  byte[] read(String path) {
    return ExceptionTranslator.read(file, () -> readMemberBytes(path));
  }

  abstract byte[] readMemberBytes(String path) throws IOException;

  /// Returns the hash of a member's bytes as they are stored, without decompressing the member.
  Digest hashStoredBytes(String path) {
    // Tar members are not compressed individually, so the stored bytes are the content.
    return member(path).digest();
  }

  @Override
  public abstract void close();
}
