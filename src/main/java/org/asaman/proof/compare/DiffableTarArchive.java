package org.asaman.proof.compare;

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

/// A tar archive, packed or not.
final class DiffableTarArchive extends DiffableArchive implements ArchiveMemberSink {
  /// The contents of all files, one after the other, and where each begins.
  private final FileChannel contents;

  private final Map<String, Long> beginnings = new HashMap<>();
  private TarMemberMetadata facts = TarMemberMetadata.EMPTY;

  DiffableTarArchive(Path file, ArchiveLimits limits) throws IOException {
    super(file, format(file));
    contents =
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
          header = in.headerFields();
        }
      }
    } catch (IOException | RuntimeException e) {
      contents.close();
      throw e;
    }
  }

  private static String format(Path file) {
    String suffix = FileNameClassifier.tarSuffix(String.valueOf(file.getFileName())).orElse(".tar");
    return suffix.equals(".tgz") ? "tar.gz" : suffix.substring(1);
  }

  @Override
  byte[] bytes(String path) throws IOException {
    contents.position(Objects.requireNonNull(beginnings.get(path)));
    return Channels.newInputStream(contents).readNBytes((int) member(path).digest().size());
  }

  @Override
  public void directory(String path) {
    add(path, ArchiveMemberAttributes.Type.FOLDER, Digest.ofUtf8(""), false, "");
  }

  @Override
  public void file(String path, boolean executable, InputStream content) throws IOException {
    beginnings.put(path, contents.position());
    Digest digest = Digest.copyAndHash(content, Channels.newOutputStream(contents));
    add(path, ArchiveMemberAttributes.Type.FILE, digest, executable, "");
  }

  @Override
  public void symlink(String path, String target) {
    add(path, ArchiveMemberAttributes.Type.LINK, Digest.ofUtf8(target), false, target);
  }

  @Override
  public void hardLink(String path, String existing) {
    ArchiveMemberAttributes other = member(existing);
    beginnings.put(path, Objects.requireNonNull(beginnings.get(existing)));
    add(path, ArchiveMemberAttributes.Type.FILE, other.digest(), other.executable(), "");
  }

  @Override
  public void tarMetadata(String path, TarMemberMetadata told) {
    facts = told;
  }

  private void add(
      String path,
      ArchiveMemberAttributes.Type type,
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
            facts.mtime(),
            String.format(Locale.ROOT, "%06o", facts.mode()),
            facts.uid() + ":" + facts.gid() + " " + facts.userName() + ":" + facts.groupName(),
            facts.headerFormat(),
            ""));
  }

  @Override
  public void close() {
    Uncheck.run(contents::close);
  }
}
