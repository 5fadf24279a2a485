package org.asaman.formats.archive;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;

/// Builds tar archives byte by byte, so that tests can create malformed ones.
final class TarBuilder {
  private static final int BLOCK_SIZE = 512;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  static TarBuilder tar() {
    return new TarBuilder();
  }

  TarBuilder file(String name) {
    return file(name, "content");
  }

  TarBuilder file(String name, String content) {
    return member(name, '0', "", content, _ -> {});
  }

  TarBuilder file(String name, Consumer<byte[]> patch) {
    return member(name, '0', "", "content", patch);
  }

  TarBuilder folder(String name) {
    return member(name, '5', "", "", _ -> {});
  }

  TarBuilder symlink(String name, String target) {
    return member(name, '2', target, "", _ -> {});
  }

  TarBuilder hardLink(String name, String target) {
    return member(name, '1', target, "", _ -> {});
  }

  TarBuilder emptyMember(char type, String name) {
    return member(name, type, "", "", _ -> {});
  }

  /// Adds a well-formed PAX header that applies to the next member.
  TarBuilder pax(String... keysAndValues) {
    return extendedHeader('x', paxRecords(keysAndValues));
  }

  TarBuilder extendedHeader(char type, byte[] content) {
    return member("extension", type, "", content, _ -> {});
  }

  TarBuilder extendedHeader(char type, String content) {
    return extendedHeader(type, content.getBytes(StandardCharsets.UTF_8));
  }

  TarBuilder member(
      String name, char type, String linkTarget, String content, Consumer<byte[]> patch) {
    return member(name, type, linkTarget, content.getBytes(StandardCharsets.UTF_8), patch);
  }

  /// Adds a member. `patch` can modify the header before its checksum is computed.
  TarBuilder member(
      String name, char type, String linkTarget, byte[] content, Consumer<byte[]> patch) {
    byte[] header = new byte[BLOCK_SIZE];
    put(header, 0, name);
    put(header, 100, "0000644\0");
    put(header, 108, "0001750\0");
    put(header, 116, "0001750\0");
    put(header, 124, String.format("%011o\0", content.length));
    put(header, 136, "14000000000\0");
    header[156] = (byte) type;
    put(header, 157, linkTarget);
    put(header, 257, "ustar\00000");
    patch.accept(header);
    out.writeBytes(withChecksum(header));
    out.writeBytes(content);
    return rawBytes(new byte[-content.length & (BLOCK_SIZE - 1)]);
  }

  TarBuilder rawBytes(byte[] bytes) {
    out.writeBytes(bytes);
    return this;
  }

  /// Appends the end-of-archive marker (two zero blocks), and returns the archive.
  byte[] build() {
    return rawBytes(new byte[2 * BLOCK_SIZE]).buildUnterminated();
  }

  byte[] buildUnterminated() {
    return out.toByteArray();
  }

  static Consumer<byte[]> patchAt(int offset, String bytes) {
    return header -> put(header, offset, bytes);
  }

  static Consumer<byte[]> patchAt(int offset, int... bytes) {
    return header -> {
      for (int i = 0; i < bytes.length; i++) {
        header[offset + i] = (byte) bytes[i];
      }
    };
  }

  static byte[] paxRecords(String... keysAndValues) {
    StringBuilder records = new StringBuilder();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      String body = " " + keysAndValues[i] + "=" + keysAndValues[i + 1] + "\n";
      int bodyLength = body.getBytes(StandardCharsets.UTF_8).length;
      int recordLength = bodyLength + 1;
      while (String.valueOf(recordLength).length() + bodyLength != recordLength) {
        recordLength++;
      }
      records.append(recordLength).append(body);
    }
    return records.toString().getBytes(StandardCharsets.UTF_8);
  }

  static byte[] withChecksum(byte[] header) {
    byte[] result = header.clone();
    Arrays.fill(result, 148, 156, (byte) ' ');
    int sum = 0;
    for (byte b : result) {
      sum += b & 0xff;
    }
    put(result, 148, String.format("%06o\0 ", sum));
    return result;
  }

  private static void put(byte[] header, int offset, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    System.arraycopy(bytes, 0, header, offset, bytes.length);
  }
}
