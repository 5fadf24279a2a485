package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.zip.Deflater;
import org.apache.commons.compress.archivers.zip.Zip64Mode;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.asaman.formats.digest.Digest;

/// Builds valid and invalid wheels for tests, with a ZIP writer that is independent of asaman's.
final class TestWheelBuilder {
  static final String FILE_NAME = "demo-1.0-py3-none-any.whl";
  static final String DIST_INFO = "demo-1.0.dist-info/";
  static final String METADATA = "Metadata-Version: 2.1\nName: demo\nVersion: 1.0\n";
  static final String WHEEL =
      "Wheel-Version: 1.0\nGenerator: test\nRoot-Is-Purelib: true\nTag: py3-none-any\n";

  private static final int REGULAR_FILE_MODE = 0100644;
  private static final int SYMLINK_MODE = 0120777;

  private record Member(byte[] content, int mode) {}

  private final Map<String, Member> members = new LinkedHashMap<>();
  private String fileName = FILE_NAME;
  private UnaryOperator<String> recordEdit = UnaryOperator.identity();
  private int compressionLevel = Deflater.DEFAULT_COMPRESSION;

  /// Starts with a minimal valid wheel.
  TestWheelBuilder() {
    file("demo/__init__.py", "answer = 42\n");
    file(DIST_INFO + "METADATA", METADATA);
    file(DIST_INFO + "WHEEL", WHEEL);
  }

  TestWheelBuilder named(String name) {
    fileName = name;
    return this;
  }

  TestWheelBuilder file(String name, String content) {
    return file(name, content.getBytes(UTF_8), REGULAR_FILE_MODE);
  }

  TestWheelBuilder file(String name, byte[] content, int mode) {
    members.put(name, new Member(content, mode));
    return this;
  }

  TestWheelBuilder symlink(String name, String target) {
    return file(name, target.getBytes(UTF_8), SYMLINK_MODE);
  }

  TestWheelBuilder folder(String name) {
    return file(name + "/", new byte[0], 040755);
  }

  TestWheelBuilder without(String name) {
    members.remove(name);
    return this;
  }

  TestWheelBuilder uncompressed() {
    compressionLevel = Deflater.NO_COMPRESSION;
    return this;
  }

  /// Sets a function that alters the text of RECORD before the wheel is written. If it returns an
  /// empty string, the wheel gets no RECORD.
  TestWheelBuilder editRecord(UnaryOperator<String> edit) {
    recordEdit = edit;
    return this;
  }

  TestWheelBuilder replaceInRecord(String oldText, String replacement) {
    return editRecord(text -> {
      if (!text.contains(oldText)) {
        throw new IllegalArgumentException(oldText + " is not in RECORD:\n" + text);
      }
      return text.replace(oldText, replacement);
    });
  }

  static String recordLine(String path, String content) {
    return recordLine(path, content.getBytes(UTF_8));
  }

  private static String recordLine(String path, byte[] content) {
    Digest digest = Digest.of(content);
    String hash =
        Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(HexFormat.of().parseHex(digest.hash()));
    return path + ",sha256=" + hash + "," + digest.size() + "\n";
  }

  Path writeTo(Path folder) {
    Path path = folder.resolve(fileName);
    try (ZipArchiveOutputStream out = new ZipArchiveOutputStream(path)) {
      out.setUseZip64(Zip64Mode.Never);
      out.setLevel(compressionLevel);
      for (Map.Entry<String, Member> member : membersWithRecord().entrySet()) {
        ZipArchiveEntry entry = new ZipArchiveEntry(member.getKey());
        entry.setUnixMode(member.getValue().mode());
        entry.setTime(1_700_000_000_000L);
        out.putArchiveEntry(entry);
        out.write(member.getValue().content());
        out.closeArchiveEntry();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return path;
  }

  private Map<String, Member> membersWithRecord() {
    StringBuilder lines = new StringBuilder();
    members.forEach((name, member) -> {
      if (!name.endsWith("/") && !name.contains("RECORD.")) {
        lines.append(recordLine(quoteIfNeeded(name), member.content()));
      }
    });
    lines.append(DIST_INFO).append("RECORD,,\n");
    Map<String, Member> allMembers = new LinkedHashMap<>(members);
    String text = recordEdit.apply(lines.toString());
    if (!text.isEmpty()) {
      allMembers.put(DIST_INFO + "RECORD", new Member(text.getBytes(UTF_8), REGULAR_FILE_MODE));
    }
    return allMembers;
  }

  private static String quoteIfNeeded(String name) {
    return name.contains(",") || name.contains("\"")
        ? '"' + name.replace("\"", "\"\"") + '"'
        : name;
  }
}
