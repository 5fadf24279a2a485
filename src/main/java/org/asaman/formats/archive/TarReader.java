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

/// A strict streaming parser, through which asaman reads all tar archives.
///
/// It collects the extended headers of each member, and then passes the member to a sink. Anything
/// that other tools might interpret differently is rejected, never skipped or repaired.
final class TarReader {
  private static final int MAX_PAX_HEADER_BYTES = 1 << 20;

  private final InputStream in;
  private final ArchiveValidationRules rules;
  private final ArchiveMemberSink sink;
  private final ArchivePathValidator pathValidator;
  private final Optional<DuplicateArchiveMemberFilter> duplicateFilter;

  /// The sizes of the regular files read so far, by path. Hard links may only point to these files.
  private final Map<String, Long> fileSizes = new HashMap<>();

  /// How many more bytes may be read before the archive exceeds its size limit.
  private long allowedBytes;

  private long totalHardLinkBytes;
  private long totalPaxBytes;
  private int globalHeaderCount;

  /// @param duplicateFilter if present, a path may appear twice with identical content. If absent,
  ///   a repeated file path is an error
  TarReader(
      InputStream tar,
      long maxBytes,
      ArchiveValidationRules rules,
      ArchiveMemberSink sink,
      Optional<DuplicateArchiveMemberFilter> duplicateFilter) {
    this.duplicateFilter = duplicateFilter;
    this.in = new BufferedInputStream(new SizeLimitedInputStream(tar, maxBytes, rules), 1 << 16);
    this.allowedBytes = maxBytes;
    this.rules = rules;
    this.sink = sink;
    this.pathValidator = new ArchivePathValidator(rules);
  }

  /// Passes each member of an uncompressed tar stream to `sink`. Throws if the stream is longer
  /// than `maxBytes`.
  static void read(
      InputStream tar, long maxBytes, ArchiveValidationRules rules, ArchiveMemberSink sink)
      throws IOException {
    new TarReader(tar, maxBytes, rules, sink, Optional.empty()).readMembers();
  }

  void readMembers() throws IOException {
    TarExtendedHeaderParser extendedHeaders = new TarExtendedHeaderParser(rules);
    byte[] block = readFully(TarHeader.BLOCK_SIZE);
    while (!TarHeader.isZero(block, 0, block.length)) {
      TarHeader header = TarHeader.parse(block, rules);
      switch (header.type()) {
        case 'L', 'K' ->
            extendedHeaders.add(
                header.type(), readExtendedHeader(header, ArchiveLimits.MAX_PATH_BYTES + 1));
        case 'x' -> extendedHeaders.add(header.type(), readPaxHeader(header));
        case 'g' -> checkGlobalHeader(extendedHeaders.parsePaxRecords(readPaxHeader(header)));
        default -> {
          readMember(extendedHeaders.applyTo(header));
          extendedHeaders = new TarExtendedHeaderParser(rules);
        }
      }
      block = readFully(TarHeader.BLOCK_SIZE);
    }
    rules.rejectIf(
        !extendedHeaders.isEmpty(), "", "ends with an extended header that belongs to no member");
    requireEndOfArchive();
  }

  /// Checks the end of a tar archive, which must be two zero blocks and optional zero padding. The
  /// caller has already read the first zero block.
  private void requireEndOfArchive() throws IOException {
    byte[] bytes = readFully(TarHeader.BLOCK_SIZE);
    for (int n = bytes.length; n >= 0; n = in.read(bytes)) {
      rules.rejectIf(
          !TarHeader.isZero(bytes, 0, n), "", "has bytes after the end of the tar archive");
    }
  }

  private void checkGlobalHeader(Map<String, String> records) {
    if (!Collections.disjoint(records.keySet(), Set.of("path", "linkpath", "size"))) {
      throw rules.badArchive("has a global PAX header that names every member alike");
    }
    int maxMembers = rules.limits().maxMembers();
    rules.rejectIf(
        ++globalHeaderCount > maxMembers,
        "",
        "has more than the limit of " + maxMembers + " members");
  }

  private void readMember(TarHeader header) throws IOException {
    switch (header.type()) {
      case '0', '7' -> readFile(header);
      case '\0' -> {
        if (header.isV7() && header.name().endsWith("/")) {
          readDirectory(header);
        } else {
          readFile(header);
        }
      }
      case '1' -> readHardLink(header);
      case '2' -> readSymlink(header);
      case '5' -> readDirectory(header);
      case '3', '4', '6' -> skipDevice(header);
      case 'S' -> throw rules.badArchive(header.name(), "is a sparse file");
      default ->
          throw rules.badArchive(
              header.name(),
              String.format("is a tar member of the unknown type 0x%02x", (int) header.type()));
    }
  }

  private void readFile(TarHeader header) throws IOException {
    rules.rejectIf(
        header.name().endsWith("/"), header.name(), "is a file with the name of a folder");
    String path = stripLeadingDotSlash(header.name());
    if (header.size() > allowedBytes) {
      // Report an empty member name, as SizeLimitedInputStream does for this error. Entries in
      // `asaman-accepted.toml` contain a hash of the name, so changing it would invalidate them.
      throw rules.expandsPastLimit("", path, header.size(), allowedBytes);
    }
    allowedBytes -= header.size();
    MemberInputStream content = new MemberInputStream(path, header.size());
    if (duplicateFilter.isEmpty()
        || duplicateFilter.get().isFirstOccurrence(path, header.metadata().mode(), content)) {
      pathValidator.add(path, ArchivePathValidator.MemberType.FILE);
      fileSizes.put(path, header.size());
      sink.tarMetadata(path, header.metadata());
      sink.file(path, header.isExecutable(), content);
    }
    content.transferTo(OutputStream.nullOutputStream());
    skipPadding(path, header.size());
  }

  private void readDirectory(TarHeader header) {
    requireNoContent(header);
    String name = header.name();
    String path =
        stripLeadingDotSlash(name.endsWith("/") ? name.substring(0, name.length() - 1) : name);
    if (!path.equals(".")) {
      pathValidator.add(path, ArchivePathValidator.MemberType.FOLDER);
      sink.tarMetadata(path, header.metadata());
      sink.directory(path);
    }
  }

  private void readHardLink(TarHeader header) {
    requireNoContent(header);
    String path = stripLeadingDotSlash(header.name());
    String target = stripLeadingDotSlash(header.linkTarget());
    Long size = fileSizes.get(target);
    if (size == null) {
      throw rules.badArchive(
          path, "is a hard link to '" + target + "', which is not a regular file before it");
    }
    pathValidator.add(path, ArchivePathValidator.MemberType.FILE);
    // A hard link may be extracted as a copy of its target, so count the target's size toward the
    // size limit.
    fileSizes.put(path, size);
    totalHardLinkBytes += size;
    if (totalHardLinkBytes > rules.limits().maxUnpackedBytes()) {
      throw rules.limitExceeded(
          path,
          "makes all hard links larger than the limit of "
              + rules.limits().maxUnpackedBytes()
              + " bytes",
          "its hard-linked files total more than " + rules.limits().maxUnpackedBytes() + " bytes");
    }
    sink.tarMetadata(path, header.metadata());
    sink.hardLink(path, target);
  }

  private void readSymlink(TarHeader header) {
    requireNoContent(header);
    String path = stripLeadingDotSlash(header.name());
    pathValidator.add(path, ArchivePathValidator.MemberType.LINK);
    sink.tarMetadata(path, header.metadata());
    sink.symlink(path, rules.validateLinkTarget(path, header.linkTarget()));
  }

  private void skipDevice(TarHeader header) {
    rules.rejectIf(
        rules.validationMode() != ArchiveValidationMode.ROOTFS,
        header.name(),
        "is a device or FIFO");
    requireNoContent(header);
    pathValidator.add(stripLeadingDotSlash(header.name()), ArchivePathValidator.MemberType.DEVICE);
  }

  private void requireNoContent(TarHeader header) {
    rules.rejectIf(header.size() != 0, header.name(), "is a folder or link with content");
  }

  private static String stripLeadingDotSlash(String name) {
    int start = 0;
    while (name.startsWith("./", start) && name.length() > start + 2) {
      start += 2;
    }
    return name.substring(start);
  }

  /// Reads the content of a PAX extended header. Rejects the archive if this header, or all PAX
  /// headers together, are too large. The total matters because callers may keep every member's
  /// metadata in memory.
  private byte[] readPaxHeader(TarHeader header) throws IOException {
    long maxTotalBytes = Math.max(MAX_PAX_HEADER_BYTES, rules.limits().maxTotalPathBytes() / 4);
    totalPaxBytes += header.size();
    if (totalPaxBytes > maxTotalBytes && header.size() <= MAX_PAX_HEADER_BYTES) {
      throw rules.badArchive("has PAX headers of more than " + maxTotalBytes + " bytes together");
    }
    return readExtendedHeader(header, MAX_PAX_HEADER_BYTES);
  }

  private byte[] readExtendedHeader(TarHeader header, int maxBytes) throws IOException {
    if (header.size() > maxBytes) {
      throw rules.badArchive(
          header.name(), "is an extended header longer than " + maxBytes + " bytes");
    }
    byte[] content = readFully((int) header.size());
    skipPadding(header.name(), header.size());
    return content;
  }

  private void skipPadding(String memberName, long size) throws IOException {
    int length = (int) (-size & (TarHeader.BLOCK_SIZE - 1));
    rules.rejectIf(
        !TarHeader.isZero(readFully(length), 0, length),
        memberName,
        "has hidden bytes after its content");
  }

  private byte[] readFully(int length) throws IOException {
    allowedBytes -= length;
    byte[] bytes = new byte[length];
    rules.rejectIf(
        in.readNBytes(bytes, 0, length) < length, "", "is cut short: the tar archive has no end");
    return bytes;
  }

  /// The content of the current member. The stream is valid only until the reader moves on to the
  /// next member.
  private final class MemberInputStream extends FixedSizeInputStream {
    private final String path;

    MemberInputStream(String path, long size) {
      super(size);
      this.path = path;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (length == 0 || remainingBytes == 0) {
        return length == 0 ? 0 : -1;
      }
      int n = in.read(bytes, offset, (int) Math.min(length, remainingBytes));
      rules.rejectIf(n < 0, path, "is cut short");
      remainingBytes -= n;
      return n;
    }
  }
}
