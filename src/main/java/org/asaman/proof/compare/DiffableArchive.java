package org.asaman.proof.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;

/// One of two archives that are compared.
abstract sealed class DiffableArchive implements AutoCloseable
    permits DiffableZipArchive, DiffableTarArchive {
  /// Larger members are not looked into.
  static final int MAX_MEMBER_BYTES = 64 << 20;

  final Path file;

  /// Such as `zip` or `tar.gz`.
  final String format;

  /// What the header of the gzip stream around the archive says, if there is one.
  List<String> gzipHeaderFields = List.of();

  /// The members by their paths, in the archive's order.
  final Map<String, ArchiveMemberAttributes> members = new LinkedHashMap<>();

  DiffableArchive(Path file, String format) {
    this.file = file;
    this.format = format;
  }

  static DiffableArchive open(Path file, ArchiveLimits limits) {
    return ExceptionTranslator.read(
        file,
        () ->
            FileNameClassifier.isZip(String.valueOf(file.getFileName()))
                ? new DiffableZipArchive(file, limits)
                : new DiffableTarArchive(file, limits));
  }

  ArchiveMemberAttributes member(String path) {
    return Objects.requireNonNull(members.get(path));
  }

  /// The content of a file of [#MAX_MEMBER_BYTES] at most.
  byte[] read(String path) {
    return ExceptionTranslator.read(file, () -> readMemberBytes(path));
  }

  abstract byte[] readMemberBytes(String path) throws IOException;

  /// The digest of a member's content as it is packed.
  Digest hashCompressedContent(String path) {
    return member(path).digest();
  }

  @Override
  public abstract void close();
}
