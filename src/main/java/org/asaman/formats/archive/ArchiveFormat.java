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

/// The supported formats of source archives, with their file name suffixes and magic numbers.
enum ArchiveFormat {
  GZIP("a gzip file", ".tar.gz, .tgz", "1f8b"),
  BZIP2("a bzip2 file", ".tar.bz2", "425a68"),
  XZ("an xz file", ".tar.xz", "fd377a585a00"),
  ZIP("a zip file", ".zip", "504b0304, 504b0506");

  /// The xz decoder's memory limit, which leaves room for the 64 MiB dictionary of `xz -9`.
  private static final int MAX_XZ_MEMORY_KIB = 100 << 10;

  final String description;
  private final String suffixes;

  /// The byte sequences that a file of this format may start with, in hex and separated by commas.
  private final String magicNumbers;

  ArchiveFormat(String description, String suffixes, String magicNumbers) {
    this.description = description;
    this.suffixes = suffixes;
    this.magicNumbers = magicNumbers;
  }

  static Optional<ArchiveFormat> fromFileName(String fileName) {
    String name = fileName.toLowerCase(Locale.ROOT);
    return Stream.of(values())
        .filter(format -> Stream.of(format.suffixes.split(", ")).anyMatch(name::endsWith))
        .findFirst();
  }

  static Optional<ArchiveFormat> fromMagicNumber(ByteBuffer firstBytes) {
    byte[] bytes = new byte[Math.min(6, firstBytes.remaining())];
    firstBytes.get(firstBytes.position(), bytes);
    String hex = HexFormat.of().formatHex(bytes);
    return Stream.of(values())
        .filter(format -> Stream.of(format.magicNumbers.split(", ")).anyMatch(hex::startsWith))
        .findFirst();
  }

  static String allSuffixes() {
    return Stream.of(values()).map(format -> format.suffixes).collect(Collectors.joining(", "));
  }

  /// Returns the decompressed content of a gzip, bzip2 or xz file. Reading fails if any bytes
  /// follow the first compressed stream.
  InputStream decompress(InputStream file, ArchiveValidationRules rules) {
    InputStream compressed = new SizeLimitedInputStream(file, Long.MAX_VALUE, rules);
    try {
      return switch (this) {
        case GZIP -> new StrictGzipInputStream(compressed);
        case BZIP2 -> rejectTrailingBytes(new BZip2CompressorInputStream(compressed), compressed);
        case XZ ->
            rejectTrailingBytes(
                new SingleXZInputStream(compressed, MAX_XZ_MEMORY_KIB, limitAllocations(rules)),
                compressed);
        case ZIP -> throw new IllegalStateException("a zip file is no stream");
      };
    } catch (IOException e) {
      throw SizeLimitedInputStream.translateReadError(rules, e);
    }
  }

  /// Returns an allocator that limits the total memory requested by the xz decoder. A malicious
  /// archive can have many tiny blocks that each request a large buffer.
  ///
  /// A normal archive requests about as much memory as it unpacks to, so the limit is based on
  /// `maxUnpackedBytes`.
  private static ArrayCache limitAllocations(ArchiveValidationRules rules) {
    return new ArrayCache() {
      private long allocatedBytes = -1024L * MAX_XZ_MEMORY_KIB;

      @Override
      public byte[] getByteArray(int size, boolean fillWithZeros) {
        allocatedBytes += size;
        rules.rejectIf(
            allocatedBytes > rules.limits().maxUnpackedBytes(),
            "",
            "has more xz blocks than its content can need");
        return new byte[size];
      }
    };
  }

  /// Wraps `decoder` so that reading fails if `compressed` still has bytes when the decoder
  /// finishes.
  private static InputStream rejectTrailingBytes(InputStream decoder, InputStream compressed) {
    return new FilterInputStream(decoder) {
      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        int n = super.read(bytes, offset, length);
        if (n < 0 && compressed.read() >= 0) {
          throw new IOException("there are bytes after the compressed stream");
        }
        return n;
      }
    };
  }
}
