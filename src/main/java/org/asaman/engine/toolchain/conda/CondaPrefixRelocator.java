package org.asaman.engine.toolchain.conda;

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

/// Puts `/usr` where the files of a conda package name the folder of their installation.
///
/// @param placeholders by the path of each file that has one
record CondaPrefixRelocator(Map<String, Placeholder> placeholders) {
  private static final String PREFIX = "/usr";
  private static final long LONGEST_LIST = 64L << 20;

  /// What old packages have where they state none.
  private static final String USUAL = "/opt/anaconda1anaconda2anaconda3";

  /// A library keeps its paths in a wheel. So it gets those of the system that will run it, where
  /// only root can write. The first that fits counts.
  private static final List<Map.Entry<String, String>> IN_LIBRARIES =
      List.of(
          Map.entry("/ssl/certs", "/etc/ssl/certs"),
          Map.entry("/ssl/cert.pem", "/etc/pki/tls/cert.pem"),
          Map.entry("/ssl/cacert.pem", "/etc/ssl/certs/ca-certificates.crt"),
          Map.entry("/etc", "/etc"),
          Map.entry("/var", "/var"),
          // The loader expands this. `portable.py` puts these plug-ins beside their library.
          Map.entry("/lib/ossl-modules", "$ORIGIN/ossl-modules"),
          Map.entry("/lib/mariadb/plugin", "$ORIGIN/plugin"));

  record Placeholder(String text, boolean binary) {}

  /// Reads the list of an unpacked package.
  static CondaPrefixRelocator of(Path folder) throws IOException {
    Map<String, Placeholder> found = new HashMap<>();
    for (String line : text(folder.resolve("info/has_prefix")).lines().toList()) {
      String[] words = line.replace("\"", "").split(" ", 3);
      found.put(
          words[words.length - 1],
          words.length == 3
              ? new Placeholder(words[0], words[1].equals("binary"))
              : new Placeholder(USUAL, /* binary= */ false));
    }
    try {
      for (JsonNode file :
          JsonMapper.shared().readTree(text(folder.resolve("info/paths.json"))).path("paths")) {
        found.put(
            file.path("_path").asString(""),
            new Placeholder(
                file.path("prefix_placeholder").asString(""),
                file.path("file_mode").asString("").equals("binary")));
      }
    } catch (JacksonException e) {
      throw new IOException("info/paths.json is damaged", e);
    }
    found.values().removeIf(one -> one.text().length() < PREFIX.length());
    return new CondaPrefixRelocator(found);
  }

  private static String text(Path file) throws IOException {
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      return "";
    }
    if (Files.size(file) > LONGEST_LIST) {
      throw new IOException(file.getFileName() + " is too large");
    }
    return Files.readString(file);
  }

  boolean changes(String path) {
    return placeholders.containsKey(path);
  }

  /// Copies a file in pieces that end with a zero byte, so that no large library is in memory.
  void apply(String path, InputStream from, OutputStream to) throws IOException {
    Placeholder placeholder = Objects.requireNonNull(placeholders.get(path));
    StringBuilder piece = new StringBuilder();
    byte[] buffer = new byte[1 << 16];
    for (int length = from.read(buffer); length >= 0; length = from.read(buffer)) {
      String read = new String(buffer, 0, length, ISO_8859_1);
      int end = read.lastIndexOf(0) + 1;
      if (end > 0) {
        to.write(relocated(piece + read.substring(0, end), placeholder));
        piece.setLength(0);
      }
      piece.append(read, end, length);
    }
    to.write(relocated(piece.toString(), placeholder));
  }

  private static byte[] relocated(String text, Placeholder placeholder) {
    return (placeholder.binary() && text.contains(placeholder.text())
            ? inBinary(text, placeholder.text())
            : text.replace(placeholder.text(), PREFIX))
        .getBytes(ISO_8859_1);
  }

  /// Each C string keeps its length: zero bytes fill the rest.
  private static String inBinary(String content, String placeholder) {
    return Pattern.compile(Pattern.quote(placeholder) + "[^\0]*+")
        .matcher(content)
        .replaceAll(found -> {
          String text = found.group();
          for (var place : IN_LIBRARIES) {
            if (place.getValue().length() <= placeholder.length()) {
              text = text.replace(placeholder + place.getKey(), place.getValue());
            }
          }
          text = text.replace(placeholder, PREFIX);
          return Matcher.quoteReplacement(
              text + "\0".repeat(found.group().length() - text.length()));
        });
  }
}
