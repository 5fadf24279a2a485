package org.asaman.engine.index.registry;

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

/// The file of a conda channel that lists the shards of its index, in MessagePack (CEP 16).
///
/// @param content has a character for each byte
/// @param start and `end` enclose the address of the shards, with its length
record CondaShardIndex(String content, int start, int end, String shardsAddress) {
  static final String FILE = "repodata_shards.msgpack.zst";

  private static final int MOST_BYTES = 32 << 20;
  private static final int SHORT_TEXT = 0xa0;
  private static final String KEY = (char) (SHORT_TEXT + 15) + "shards_base_url";

  /// Empty if it names no address, or cannot be read here. The solver then judges the file.
  static Optional<CondaShardIndex> read(Path file) {
    try (InputStream in = new ZstdInputStream(Files.newInputStream(file))) {
      byte[] bytes = in.readNBytes(MOST_BYTES);
      String whole = new String(bytes, ISO_8859_1);
      int key = whole.indexOf(KEY);
      if (key < 0 || bytes.length == MOST_BYTES) {
        return Optional.empty();
      }
      ByteBuffer content = ByteBuffer.wrap(bytes).position(key + KEY.length());
      int kind = Byte.toUnsignedInt(content.get());
      byte[] text =
          new byte
              [switch (kind) {
                case 0xd9 -> Byte.toUnsignedInt(content.get());
                case 0xda -> Short.toUnsignedInt(content.getShort());
                default -> (kind & 0xe0) == SHORT_TEXT ? kind - SHORT_TEXT : 0;
              }];
      content.get(text);
      return Optional.of(
          new CondaShardIndex(whole, key + KEY.length(), content.position(), new String(text, UTF_8)));
    } catch (IOException | RuntimeException _) {
      return Optional.empty();
    }
  }

  /// @param address has fewer than 32 characters
  void writeWith(String address, OutputStream target) throws IOException {
    try (OutputStream out = new ZstdOutputStream(target)) {
      out.write(content.substring(0, start).getBytes(ISO_8859_1));
      out.write(SHORT_TEXT + address.length());
      out.write(address.getBytes(UTF_8));
      out.write(content.substring(end).getBytes(ISO_8859_1));
    }
  }
}
