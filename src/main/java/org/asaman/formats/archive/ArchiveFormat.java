package org.asaman.formats.archive;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;
import org.tukaani.xz.ArrayCache;
import org.tukaani.xz.SingleXZInputStream;

/// The forms of source archives: how they are named, and how they begin.
enum ArchiveFormat {
  GZIP("a gzip file", ".tar.gz, .tgz", "1f8b"),
  BZIP2("a bzip2 file", ".tar.bz2", "425a68"),
  XZ("an xz file", ".tar.xz", "fd377a585a00"),
  ZIP("a zip file", ".zip", "504b0304, 504b0506");

  /// Enough for the largest dictionary that `xz -9` makes (64 MiB), not for more.
  private static final int XZ_KIBIBYTES = 100 << 10;

  final String description;
  private final String suffixes;

  /// The first bytes of such a file, in hex.
  private final String beginnings;

  ArchiveFormat(String description, String suffixes, String beginnings) {
    this.description = description;
    this.suffixes = suffixes;
    this.beginnings = beginnings;
  }

  static Optional<ArchiveFormat> ofName(String fileName) {
    String name = fileName.toLowerCase(Locale.ROOT);
    return Stream.of(values())
        .filter(format -> Stream.of(format.suffixes.split(", ")).anyMatch(name::endsWith))
        .findFirst();
  }

  static Optional<ArchiveFormat> ofContent(ByteBuffer start) {
    byte[] bytes = new byte[Math.min(6, start.remaining())];
    start.get(start.position(), bytes);
    String hex = HexFormat.of().formatHex(bytes);
    return Stream.of(values())
        .filter(format -> Stream.of(format.beginnings.split(", ")).anyMatch(hex::startsWith))
        .findFirst();
  }

  static String allSuffixes() {
    return Stream.of(values()).map(format -> format.suffixes).collect(Collectors.joining(", "));
  }

  /// Unpacks one stream that ends where the file ends.
  InputStream decoder(InputStream file, ArchiveReadContext reading) {
    InputStream packed = new SizeLimitedInputStream(file, Long.MAX_VALUE, reading);
    try {
      return switch (this) {
        case GZIP -> new StrictGzipInputStream(packed);
        case BZIP2 -> oneStream(new BZip2CompressorInputStream(packed), packed);
        case XZ ->
            oneStream(
                new SingleXZInputStream(packed, XZ_KIBIBYTES, limitedMemory(reading)), packed);
        case ZIP -> throw new IllegalStateException("a zip file is no stream");
      };
    } catch (IOException e) {
      throw SizeLimitedInputStream.damaged(reading, e);
    }
  }

  /// Each block of a few bytes can ask for a new dictionary. In an honest file, all but the last
  /// fill theirs.
  private static ArrayCache limitedMemory(ArchiveReadContext reading) {
    return new ArrayCache() {
      private long taken = -1024L * XZ_KIBIBYTES;

      @Override
      public byte[] getByteArray(int size, boolean zeros) {
        taken += size;
        reading.refuseIf(
            taken > reading.limits().unpackedBytes(),
            "",
            "has more xz blocks than its content can need");
        return new byte[size];
      }
    };
  }

  /// A decoder's output that ends only where the packed bytes end too.
  private static InputStream oneStream(InputStream decoder, InputStream packed) {
    return new FilterInputStream(decoder) {
      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        int n = super.read(bytes, offset, length);
        if (n < 0 && packed.read() >= 0) {
          throw new IOException("there are bytes after the compressed stream");
        }
        return n;
      }
    };
  }
}
