package org.asaman.formats.archive;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The one reader of tar archives.
///
/// It is one state machine: headers that extend the next one are gathered, then the member is given
/// to the sink. Nothing that other readers might take differently is skipped or mended.
final class TarReader {
  private static final int PAX_LIMIT = 1 << 20;

  private final InputStream in;
  private final ArchiveReadContext reading;
  private final ArchiveMemberSink sink;
  private final MemberPathValidator tree;
  private final Optional<DuplicateMemberFilter> repeated;

  /// Of the regular files so far, by their paths.
  private final Map<String, Long> sizes = new HashMap<>();

  private long linked;
  private long paxBytes;
  private int globals;

  private TarReader(
      InputStream in, ArchiveReadContext reading, ArchiveMemberSink sink, Optional<DuplicateMemberFilter> repeated) {
    this.repeated = repeated;
    this.in = in;
    this.reading = reading;
    this.sink = sink;
    this.tree = new MemberPathValidator(reading);
  }

  /// Reads an archive that is packed no more.
  ///
  /// @param most the bytes that it may have
  static void read(InputStream tar, long most, ArchiveReadContext reading, ArchiveMemberSink sink)
      throws IOException {
    read(tar, most, reading, sink, Optional.empty());
  }

  /// The same, where `repeated` judges a file that appears again.
  static void read(
      InputStream tar,
      long most,
      ArchiveReadContext reading,
      ArchiveMemberSink sink,
      Optional<DuplicateMemberFilter> repeated)
      throws IOException {
    InputStream limited = new BufferedInputStream(new SizeLimitedInputStream(tar, most, reading), 1 << 16);
    new TarReader(limited, reading, sink, repeated).read();
  }

  private void read() throws IOException {
    TarExtendedHeaders extensions = new TarExtendedHeaders(reading);
    byte[] block = read(TarHeader.BLOCK);
    while (!TarHeader.isZero(block, 0, block.length)) {
      TarHeader header = TarHeader.parse(block, reading);
      switch (header.type()) {
        case 'L', 'K' -> extensions.add(header.type(), extension(header, ArchiveLimits.PATH_LENGTH + 1));
        case 'x' -> extensions.add(header.type(), pax(header));
        case 'g' -> checkGlobal(extensions.parse(pax(header)));
        default -> {
          member(extensions.applyTo(header));
          extensions = new TarExtendedHeaders(reading);
        }
      }
      block = read(TarHeader.BLOCK);
    }
    reading.refuseIf(
        !extensions.isEmpty(), "", "ends with an extended header that belongs to no member");
    requireEnd();
  }

  /// After a first block of zeros there must be another one, and nothing but zeros.
  private void requireEnd() throws IOException {
    byte[] bytes = read(TarHeader.BLOCK);
    for (int n = bytes.length; n >= 0; n = in.read(bytes)) {
      reading.refuseIf(
          !TarHeader.isZero(bytes, 0, n), "", "has bytes after the end of the tar archive");
    }
  }

  private void checkGlobal(Map<String, String> records) {
    if (!Collections.disjoint(records.keySet(), Set.of("path", "linkpath", "size"))) {
      throw reading.refused("has a global PAX header that names every member alike");
    }
    int most = reading.limits().members();
    reading.refuseIf(++globals > most, "", "has more than the limit of " + most + " members");
  }

  private void member(TarHeader header) throws IOException {
    switch (header.type()) {
      case '0', '7' -> file(header);
      case '\0' -> {
        if (header.old() && header.name().endsWith("/")) {
          directory(header);
        } else {
          file(header);
        }
      }
      case '1' -> hardLink(header);
      case '2' -> symlink(header);
      case '5' -> directory(header);
      case '3', '4', '6' -> device(header);
      case 'S' -> throw reading.refused(header.name(), "is a sparse file");
      default ->
          throw reading.refused(
              header.name(),
              String.format("is a tar member of the unknown type 0x%02x", (int) header.type()));
    }
  }

  private void file(TarHeader header) throws IOException {
    reading.refuseIf(
        header.name().endsWith("/"), header.name(), "is a file with the name of a folder");
    String path = withoutDot(header.name());
    Content content = new Content(path, header.size());
    if (repeated.isEmpty() || repeated.get().isFirst(path, header.facts().mode(), content)) {
      tree.add(path, MemberPathValidator.Kind.FILE);
      sizes.put(path, header.size());
      sink.tarFacts(path, header.facts());
      sink.file(path, header.executable(), content);
    }
    content.transferTo(OutputStream.nullOutputStream());
    skipPadding(path, header.size());
  }

  private void directory(TarHeader header) {
    requireNoContent(header);
    String name = header.name();
    String path = withoutDot(name.endsWith("/") ? name.substring(0, name.length() - 1) : name);
    if (!path.equals(".")) {
      tree.add(path, MemberPathValidator.Kind.FOLDER);
      sink.tarFacts(path, header.facts());
      sink.directory(path);
    }
  }

  private void hardLink(TarHeader header) {
    requireNoContent(header);
    String path = withoutDot(header.name());
    String existing = withoutDot(header.link());
    Long size = sizes.get(existing);
    if (size == null) {
      throw reading.refused(
          path, "is a hard link to '" + existing + "', which is not a regular file before it");
    }
    tree.add(path, MemberPathValidator.Kind.FILE);
    // Each link may become a file of its own.
    sizes.put(path, size);
    linked += size;
    if (linked > reading.limits().unpackedBytes()) {
      throw reading.refused(
          path,
          "makes all hard links larger than the limit of "
              + reading.limits().unpackedBytes()
              + " bytes");
    }
    sink.tarFacts(path, header.facts());
    sink.hardLink(path, existing);
  }

  private void symlink(TarHeader header) {
    requireNoContent(header);
    String path = withoutDot(header.name());
    tree.add(path, MemberPathValidator.Kind.LINK);
    sink.tarFacts(path, header.facts());
    sink.symlink(path, reading.linkTarget(path, header.link()));
  }

  private void device(TarHeader header) {
    reading.refuseIf(reading.kind() != ArchiveKind.ROOT, header.name(), "is a device or FIFO");
    requireNoContent(header);
    tree.add(withoutDot(header.name()), MemberPathValidator.Kind.DEVICE);
  }

  private void requireNoContent(TarHeader header) {
    reading.refuseIf(header.size() != 0, header.name(), "is a folder or link with content");
  }

  private static String withoutDot(String name) {
    int start = 0;
    while (name.startsWith("./", start) && name.length() > start + 2) {
      start += 2;
    }
    return name.substring(start);
  }

  /// The records of one PAX header; what those of all members say may be remembered.
  private byte[] pax(TarHeader header) throws IOException {
    long most = Math.max(PAX_LIMIT, reading.limits().nameBytes() / 4);
    paxBytes += header.size();
    if (paxBytes > most && header.size() <= PAX_LIMIT) {
      throw reading.refused("has PAX headers of more than " + most + " bytes together");
    }
    return extension(header, PAX_LIMIT);
  }

  private byte[] extension(TarHeader header, int limit) throws IOException {
    if (header.size() > limit) {
      throw reading.refused(header.name(), "is an extended header longer than " + limit + " bytes");
    }
    byte[] content = read((int) header.size());
    skipPadding(header.name(), header.size());
    return content;
  }

  private void skipPadding(String member, long size) throws IOException {
    int length = (int) (-size & (TarHeader.BLOCK - 1));
    reading.refuseIf(
        !TarHeader.isZero(read(length), 0, length), member, "has hidden bytes after its content");
  }

  private byte[] read(int length) throws IOException {
    byte[] bytes = new byte[length];
    reading.refuseIf(
        in.readNBytes(bytes, 0, length) < length, "", "is cut short: the tar archive has no end");
    return bytes;
  }

  /// One member's content, for as long as the member is the current one.
  private final class Content extends FixedSizeInputStream {
    private final String path;
    private long left;

    Content(String path, long size) {
      this.path = path;
      this.left = size;
    }

    @Override
    long left() {
      return left;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (length == 0 || left == 0) {
        return length == 0 ? 0 : -1;
      }
      int n = in.read(bytes, offset, (int) Math.min(length, left));
      reading.refuseIf(n < 0, path, "is cut short");
      left -= n;
      return n;
    }
  }
}
