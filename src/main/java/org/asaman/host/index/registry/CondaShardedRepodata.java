package org.asaman.host.index.registry;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.airlift.compress.v3.zstd.ZstdInputStream;
import io.airlift.compress.v3.zstd.ZstdOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The MessagePack file in which a conda channel lists its per-package metadata files, called
/// shards (CEP 16). It is parsed just enough to replace the field `shards_base_url`.
///
/// @param content the decompressed file, with one character per byte
/// @param urlStart the offset of the encoded URL in `content`, including its length prefix
/// @param urlEnd the offset just after the URL
record CondaShardedRepodata(String content, int urlStart, int urlEnd, String shardsBaseUrl) {
  static final String FILE_NAME = "repodata_shards.msgpack.zst";

  private static final int MAX_FILE_BYTES = 32 << 20;
  private static final int MSGPACK_FIXSTR = 0xa0;
  private static final String ENCODED_URL_KEY = (char) (MSGPACK_FIXSTR + 15) + "shards_base_url";

  /// Reads a `repodata_shards.msgpack.zst` file. Returns empty if it is malformed or has no
  /// `shards_base_url`. Reporting errors is left to the conda solver, which reads the same file.
  static Optional<CondaShardedRepodata> read(Path file) {
    try (InputStream in = new ZstdInputStream(Files.newInputStream(file))) {
      byte[] bytes = in.readNBytes(MAX_FILE_BYTES);
      String latin1Content = new String(bytes, ISO_8859_1);
      int keyOffset = latin1Content.indexOf(ENCODED_URL_KEY);
      if (keyOffset < 0 || bytes.length == MAX_FILE_BYTES) {
        return Optional.empty();
      }
      ByteBuffer buffer = ByteBuffer.wrap(bytes).position(keyOffset + ENCODED_URL_KEY.length());
      int formatByte = Byte.toUnsignedInt(buffer.get());
      byte[] urlBytes =
          new byte
              [switch (formatByte) {
                case 0xd9 -> Byte.toUnsignedInt(buffer.get());
                case 0xda -> Short.toUnsignedInt(buffer.getShort());
                default -> (formatByte & 0xe0) == MSGPACK_FIXSTR ? formatByte - MSGPACK_FIXSTR : 0;
              }];
      buffer.get(urlBytes);
      return Optional.of(
          new CondaShardedRepodata(
              latin1Content,
              keyOffset + ENCODED_URL_KEY.length(),
              buffer.position(),
              new String(urlBytes, UTF_8)));
    } catch (IOException | RuntimeException _) {
      return Optional.empty();
    }
  }

  /// Writes a zstd-compressed copy of this conda channel index to `target`. In the copy, the
  /// `shards_base_url` field is set to `baseUrl`.
  ///
  /// @param baseUrl at most 31 characters, because it is written as a MessagePack `fixstr`
  void writeWithBaseUrl(String baseUrl, OutputStream target) throws IOException {
    try (OutputStream out = new ZstdOutputStream(target)) {
      out.write(content.substring(0, urlStart).getBytes(ISO_8859_1));
      out.write(MSGPACK_FIXSTR + baseUrl.length());
      out.write(baseUrl.getBytes(UTF_8));
      out.write(content.substring(urlEnd).getBytes(ISO_8859_1));
    }
  }
}
