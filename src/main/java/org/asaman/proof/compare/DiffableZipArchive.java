package org.asaman.proof.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;

/// A zip archive, such as a wheel.
final class DiffableZipArchive extends DiffableArchive {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

  private static final int UTF_8 = 1 << 11;
  private static final int MOST_TARGET = 4096;

  private final ZipArchive archive;
  private final Map<String, ZipMember> entries = new HashMap<>();

  DiffableZipArchive(Path file, ArchiveLimits limits) throws IOException {
    super(file, "zip");
    archive = ZipArchive.open(file, limits);
    try {
      for (ZipMember entry : archive.members()) {
        entries.put(entry.name(), entry);
        members.put(entry.name(), member(entry));
      }
    } catch (IOException | RuntimeException e) {
      archive.close();
      throw e;
    }
  }

  private ArchiveMemberAttributes member(ZipMember entry) throws IOException {
    return new ArchiveMemberAttributes(
        entry.isDirectory()
            ? ArchiveMemberAttributes.Type.FOLDER
            : entry.isSymlink()
                ? ArchiveMemberAttributes.Type.LINK
                : ArchiveMemberAttributes.Type.FILE,
        digest(archive.read(entry)),
        entry.isExecutable(),
        entry.isSymlink() ? new String(bytes(entry, MOST_TARGET), StandardCharsets.UTF_8) : "",
        TIME.format(entry.modifiedTime()),
        String.format(Locale.ROOT, "%06o", entry.unixMode()),
        "",
        flags(entry),
        (entry.method() == 0 ? "stored" : "deflated") + ", " + entry.compressedSize() + " bytes");
  }

  private Digest digest(InputStream content) {
    return ExceptionTranslator.read(
        file, () -> content, in -> Digest.copyAndHash(in, OutputStream.nullOutputStream()));
  }

  private byte[] bytes(ZipMember entry, int most) throws IOException {
    try (InputStream in = archive.read(entry)) {
      return in.readNBytes(most);
    }
  }

  private static String flags(ZipMember entry) {
    int level = entry.flags() & 6;
    String flags =
        Stream.of(
                entry.hasExtraFields() ? "extra fields" : "",
                entry.hasDataDescriptor() ? "data descriptor" : "",
                (entry.flags() & UTF_8) != 0 ? "UTF-8 flag" : "",
                level != 0 ? "level bits " + level : "")
            .filter(flag -> !flag.isEmpty())
            .collect(Collectors.joining(", "));
    return flags.isEmpty() ? "none" : flags;
  }

  @Override
  byte[] bytes(String path) throws IOException {
    return bytes(Objects.requireNonNull(entries.get(path)), MOST_BYTES);
  }

  @Override
  Digest packed(String path) {
    return digest(archive.readCompressed(Objects.requireNonNull(entries.get(path))));
  }

  @Override
  public void close() {
    archive.close();
  }
}
