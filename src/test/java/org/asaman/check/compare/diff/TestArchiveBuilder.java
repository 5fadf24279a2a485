package org.asaman.check.compare.diff;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.zip.Zip64Mode;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipParameters;

/// Builds zip and tar archives for tests. Uses Commons Compress, so that the tests do not depend on
/// asaman's own archive writer.
final class TestArchiveBuilder {
  static final String WHEEL_FILE_NAME = "demo-1.0-py3-none-any.whl";
  static final String DIST_INFO = "demo-1.0.dist-info/";

  private final Map<String, byte[]> members = new LinkedHashMap<>();
  private int mode = 0100644;
  private long modifiedTimeMillis = 1_700_000_000_000L;
  private int compressionLevel = 6;
  private String owner = "builder";

  TestArchiveBuilder addFile(String name, byte[] content) {
    members.remove(name);
    members.put(name, content);
    return this;
  }

  TestArchiveBuilder addFile(String name, String content) {
    return addFile(name, content.getBytes(UTF_8));
  }

  TestArchiveBuilder mode(int bits) {
    mode = 0100000 | bits;
    return this;
  }

  TestArchiveBuilder modifiedTime(long millis) {
    modifiedTimeMillis = millis;
    return this;
  }

  TestArchiveBuilder compressionLevel(int value) {
    compressionLevel = value;
    return this;
  }

  TestArchiveBuilder owner(String name) {
    owner = name;
    return this;
  }

  /// Returns a builder that already contains one module, `METADATA` and `WHEEL`.
  static TestArchiveBuilder forMinimalWheel() {
    return new TestArchiveBuilder()
        .addFile("demo/__init__.py", "answer = 42\n")
        .addFile(DIST_INFO + "METADATA", "Metadata-Version: 2.1\nName: demo\nVersion: 1.0\n")
        .addFile(DIST_INFO + "WHEEL", "Wheel-Version: 1.0\nTag: py3-none-any\n");
  }

  Path writeWheel(Path directory) {
    StringBuilder recordRows = new StringBuilder();
    members.forEach((name, content) ->
        recordRows.append(name).append(",sha256=").append(Arrays.hashCode(content)).append(",1\n"));
    members.putIfAbsent(DIST_INFO + "RECORD", recordRows.toString().getBytes(UTF_8));
    return write(directory, WHEEL_FILE_NAME, toZipBytes());
  }

  Path writeSdist(Path directory, long headerTime) {
    return write(directory, "demo-1.0.tar.gz", gzip(toTarBytes(), headerTime));
  }

  byte[] toZipBytes() {
    try {
      Path file = Files.createTempFile("archive", ".zip");
      try (ZipArchiveOutputStream out = new ZipArchiveOutputStream(file)) {
        out.setUseZip64(Zip64Mode.Never);
        out.setLevel(compressionLevel);
        for (Map.Entry<String, byte[]> member : members.entrySet()) {
          ZipArchiveEntry entry = new ZipArchiveEntry(member.getKey());
          entry.setUnixMode(member.getKey().endsWith("/") ? 040755 : mode);
          entry.setTime(modifiedTimeMillis);
          out.putArchiveEntry(entry);
          out.write(member.getValue());
          out.closeArchiveEntry();
        }
      }
      byte[] bytes = Files.readAllBytes(file);
      Files.delete(file);
      return bytes;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  byte[] toTarBytes() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream out = new TarArchiveOutputStream(bytes)) {
      for (Map.Entry<String, byte[]> member : members.entrySet()) {
        TarArchiveEntry entry = new TarArchiveEntry(member.getKey());
        entry.setSize(member.getValue().length);
        entry.setMode(mode);
        entry.setModTime(modifiedTimeMillis);
        entry.setNames(owner, owner);
        out.putArchiveEntry(entry);
        out.write(member.getValue());
        out.closeArchiveEntry();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  static byte[] gzip(byte[] content, long headerTime) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    GzipParameters parameters = new GzipParameters();
    parameters.setModificationTime(headerTime);
    try (GzipCompressorOutputStream out = new GzipCompressorOutputStream(bytes, parameters)) {
      out.write(content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  static Path write(Path directory, String name, byte[] content) {
    try {
      Files.createDirectories(directory);
      return Files.write(directory.resolve(name), content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
