package org.asaman.build.conda;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Patches the files of a conda package for installation in `/usr`. Conda packages contain a
/// placeholder path wherever they refer to their install folder.
///
/// @param placeholders maps the path of each file to patch to its placeholder
record CondaPrefixRelocator(Map<String, Placeholder> placeholders) {
  private static final String PREFIX = "/usr";
  private static final long MAX_MANIFEST_BYTES = 64L << 20;

  /// The dummy installation path that old conda packages embed in their files. Newer packages
  /// declare their dummy path in their metadata.
  private static final String DEFAULT_PLACEHOLDER = "/opt/anaconda1anaconda2anaconda3";

  /// Maps paths that are hard-coded in conda binaries to their replacements. For example,
  /// `$CONDA_PREFIX/etc` becomes `/etc`. The first match wins.
  ///
  /// These binaries get bundled into wheels, and read the new paths on users' machines. So choose
  /// locations that only root can write to, where an attacker cannot plant files.
  private static final List<Map.Entry<String, String>> BINARY_PATH_MAPPINGS =
      List.of(
          Map.entry("/ssl/certs", "/etc/ssl/certs"),
          Map.entry("/ssl/cert.pem", "/etc/pki/tls/cert.pem"),
          Map.entry("/ssl/cacert.pem", "/etc/ssl/certs/ca-certificates.crt"),
          Map.entry("/etc", "/etc"),
          Map.entry("/var", "/var"),
          // OpenSSL and MariaDB plug-ins are bundled in the wheel, next to the library that loads
          // them. The dynamic loader expands $ORIGIN to that library's folder.
          Map.entry("/lib/ossl-modules", "$ORIGIN/ossl-modules"),
          Map.entry("/lib/mariadb/plugin", "$ORIGIN/plugin"));

  record Placeholder(String text, boolean binary) {}

  /// Reads from a conda package's metadata which of its files contain a placeholder for the
  /// installation path.
  static CondaPrefixRelocator read(Path packageFolder) throws IOException {
    Map<String, Placeholder> placeholders = new HashMap<>();
    for (String line : readManifest(packageFolder.resolve("info/has_prefix")).lines().toList()) {
      String[] fields = line.replace("\"", "").split(" ", 3);
      placeholders.put(
          fields[fields.length - 1],
          fields.length == 3
              ? new Placeholder(fields[0], fields[1].equals("binary"))
              : new Placeholder(DEFAULT_PLACEHOLDER, /* binary= */ false));
    }
    try {
      for (JsonNode file :
          JsonMapper.shared()
              .readTree(readManifest(packageFolder.resolve("info/paths.json")))
              .path("paths")) {
        placeholders.put(
            file.path("_path").asString(""),
            new Placeholder(
                file.path("prefix_placeholder").asString(""),
                file.path("file_mode").asString("").equals("binary")));
      }
    } catch (JacksonException e) {
      throw new IOException("info/paths.json is not valid JSON", e);
    }
    placeholders.values().removeIf(placeholder -> placeholder.text().length() < PREFIX.length());
    return new CondaPrefixRelocator(placeholders);
  }

  private static String readManifest(Path file) throws IOException {
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      return "";
    }
    if (Files.size(file) > MAX_MANIFEST_BYTES) {
      throw new IOException(
          file.getFileName() + " is larger than " + (MAX_MANIFEST_BYTES >> 20) + " MiB");
    }
    return Files.readString(file);
  }

  boolean needsRelocation(String path) {
    return placeholders.containsKey(path);
  }

  /// Copies `in` to `out`, replacing conda's placeholder path with `/usr`.
  ///
  /// Works in chunks, because libraries can be large. Each chunk ends at a NUL byte, so no C string
  /// is split.
  void relocate(String path, InputStream in, OutputStream out) throws IOException {
    Placeholder placeholder = Objects.requireNonNull(placeholders.get(path));
    // Search with a regex, which is faster than `String.contains` for a long placeholder: it can
    // skip ahead by the length of the placeholder, instead of testing every byte.
    Pattern search = Pattern.compile(Pattern.quote(placeholder.text()));
    StringBuilder pendingText = new StringBuilder();
    byte[] buffer = new byte[1 << 16];
    for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
      String chunk = new String(buffer, 0, length, ISO_8859_1);
      int end = chunk.lastIndexOf(0) + 1;
      if (end > 0) {
        out.write(replacePlaceholder(pendingText + chunk.substring(0, end), placeholder, search));
        pendingText.setLength(0);
      }
      pendingText.append(chunk, end, length);
    }
    out.write(replacePlaceholder(pendingText.toString(), placeholder, search));
  }

  private static byte[] replacePlaceholder(String text, Placeholder placeholder, Pattern search) {
    if (!search.matcher(text).find()) {
      return text.getBytes(ISO_8859_1);
    }
    return (placeholder.binary()
            ? replaceInBinary(text, placeholder.text())
            : text.replace(placeholder.text(), PREFIX))
        .getBytes(ISO_8859_1);
  }

  /// Replaces conda's placeholder install path with `/usr` in a binary file.
  /// [#BINARY_PATH_MAPPINGS] lists the exceptions: for example, `PLACEHOLDER/etc` becomes `/etc`.
  /// Each changed C string is padded with NUL bytes to keep its original length.
  private static String replaceInBinary(String content, String placeholder) {
    return Pattern.compile(Pattern.quote(placeholder) + "[^\0]*+")
        .matcher(content)
        .replaceAll(match -> {
          String text = match.group();
          for (var mapping : BINARY_PATH_MAPPINGS) {
            if (mapping.getValue().length() <= placeholder.length()) {
              text = text.replace(placeholder + mapping.getKey(), mapping.getValue());
            }
          }
          text = text.replace(placeholder, PREFIX);
          return Matcher.quoteReplacement(
              text + "\0".repeat(match.group().length() - text.length()));
        });
  }
}
