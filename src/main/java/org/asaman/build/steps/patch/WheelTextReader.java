package org.asaman.build.steps.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelPath;

/// Reads the files that a wheel installs as text, and unpacks those that are gzip or ZIP archives.
record WheelTextReader(Path file, WheelName name) {
  /// The limit for each file of the wheel, both before and after it is unpacked.
  private static final int MAX_BYTES = 16 << 20;

  /// Matches a JavaScript source map. Such a file is skipped, because it only quotes the source for
  /// a debugger and never runs.
  private static final Pattern SOURCE_MAP_PATTERN =
      Pattern.compile("\\{\\s*\"version\": ?3,(?s:.*?)\"mappings\":");

  /// Passes each text to `consumer`, with the path of the wheel's file that holds it.
  void forEach(BiConsumer<String, CopyMatcher.Content> consumer) {
    try (ValidatedWheel wheel = ValidatedWheel.open(file, name, ArchiveLimits.DEFAULT)) {
      for (ZipMember member : wheel.members()) {
        if (!WheelPath.isInDistInfo(member.name())) {
          byte[] bytes =
              ExceptionTranslator.read(
                  file, () -> wheel.read(member), in -> in.readNBytes(MAX_BYTES));
          unpack(member.name(), bytes)
              .forEach((path, content) -> {
                String text = new String(content, ISO_8859_1);
                if (!SOURCE_MAP_PATTERN.matcher(text).lookingAt()) {
                  consumer.accept(member.name(), CopyMatcher.Content.of(path, text));
                }
              });
        }
      }
    }
  }

  private static Map<String, byte[]> unpack(String path, byte[] bytes) {
    return ExceptionTranslator.tryRead(
            () -> Map.of(path.replaceFirst("\\.gz$", ""), readGzip(bytes)))
        .or(() ->
            ExceptionTranslator.tryRead(() -> readZip(bytes)).filter(files -> !files.isEmpty()))
        .orElse(Map.of(path, bytes));
  }

  private static byte[] readGzip(byte[] bytes) throws IOException {
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      return in.readNBytes(MAX_BYTES);
    }
  }

  private static Map<String, byte[]> readZip(byte[] bytes) throws IOException {
    Map<String, byte[]> files = new HashMap<>();
    try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(bytes), ISO_8859_1)) {
      int remainingBytes = MAX_BYTES;
      ZipEntry entry;
      while (remainingBytes > 0 && (entry = in.getNextEntry()) != null) {
        byte[] content = in.readNBytes(remainingBytes);
        files.put(entry.getName(), content);
        remainingBytes -= content.length;
      }
    }
    return files;
  }
}
