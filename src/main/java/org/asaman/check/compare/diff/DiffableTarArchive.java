package org.asaman.check.compare.diff;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.commons.io.function.Uncheck;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.SourceArchiveReader;
import org.asaman.formats.archive.StrictGzipInputStream;
import org.asaman.formats.archive.TarMemberMetadata;
import org.asaman.formats.digest.Digest;

/// A compressed or uncompressed tar archive that is open for comparison.
final class DiffableTarArchive extends DiffableArchive implements ArchiveMemberSink {
  /// A temporary file that holds the concatenated contents of all members, for random access.
  private final FileChannel contentFile;

  private final Map<String, Long> contentOffsets = new HashMap<>();
  private TarMemberMetadata currentMetadata = TarMemberMetadata.EMPTY;

  DiffableTarArchive(Path file, ArchiveLimits limits) throws IOException {
    super(file, detectFormat(file));
    contentFile =
        FileChannel.open(
            Files.createTempFile("asaman-", ""),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    try {
      if (format.equals("tar")) {
        SourceArchiveReader.readTar(file, limits, this);
      } else {
        SourceArchiveReader.readCaseSensitive(file.toString(), file, limits, this);
      }
      if (format.equals("tar.gz")) {
        try (StrictGzipInputStream in =
            new StrictGzipInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
          gzipHeaderFields = in.headerFields();
        }
      }
    } catch (IOException | RuntimeException e) {
      contentFile.close();
      throw e;
    }
  }

  private static String detectFormat(Path file) {
    String suffix =
        ArchiveFileNameMatcher.findTarSuffix(String.valueOf(file.getFileName())).orElse(".tar");
    return suffix.equals(".tgz") ? "tar.gz" : suffix.substring(1);
  }

  @Override
  byte[] readMemberBytes(String path) throws IOException {
    contentFile.position(Objects.requireNonNull(contentOffsets.get(path)));
    return Channels.newInputStream(contentFile).readNBytes((int) member(path).digest().size());
  }

  @Override
  public void directory(String path) {
    addMember(path, ArchiveMemberAttributes.MemberType.FOLDER, Digest.ofUtf8(""), false, "");
  }

  @Override
  public void file(String path, boolean executable, InputStream content) throws IOException {
    contentOffsets.put(path, contentFile.position());
    Digest digest = Digest.copyAndHash(content, Channels.newOutputStream(contentFile));
    addMember(path, ArchiveMemberAttributes.MemberType.FILE, digest, executable, "");
  }

  @Override
  public void symlink(String path, String target) {
    addMember(path, ArchiveMemberAttributes.MemberType.LINK, Digest.ofUtf8(target), false, target);
  }

  @Override
  public void hardLink(String path, String targetPath) {
    ArchiveMemberAttributes targetMember = member(targetPath);
    contentOffsets.put(path, Objects.requireNonNull(contentOffsets.get(targetPath)));
    addMember(
        path,
        ArchiveMemberAttributes.MemberType.FILE,
        targetMember.digest(),
        targetMember.executable(),
        "");
  }

  @Override
  public void tarMetadata(String path, TarMemberMetadata metadata) {
    currentMetadata = metadata;
  }

  private void addMember(
      String path,
      ArchiveMemberAttributes.MemberType type,
      Digest digest,
      boolean executable,
      String target) {
    members.put(
        path,
        new ArchiveMemberAttributes(
            type,
            digest,
            executable,
            target,
            currentMetadata.mtime(),
            String.format(Locale.ROOT, "%06o", currentMetadata.mode()),
            currentMetadata.uid()
                + ":"
                + currentMetadata.gid()
                + " "
                + currentMetadata.userName()
                + ":"
                + currentMetadata.groupName(),
            currentMetadata.headerFormat(),
            ""));
  }

  @Override
  public void close() {
    Uncheck.run(contentFile::close);
  }
}
