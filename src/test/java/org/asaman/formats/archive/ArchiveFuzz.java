package org.asaman.formats.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;
import org.asaman.formats.digest.Digest;
import org.asaman.fuzz.Oracle;
import tools.jackson.databind.json.JsonMapper;

/// Archives are read as Python reads them, and zips also as those do that take one member after the
/// other; or they are refused.
public final class ArchiveFuzz {
  private static final ArchiveLimits LIMITS = new ArchiveLimits(1 << 24, 1000, 1000);

  private ArchiveFuzz() {}

  public static void tar(byte[] data, Path folder) throws IOException {
    Path file = Files.write(folder.resolve("tool-1.0.tar"), data);
    Members members = new Members();
    SourceArchiveReader.readTar(file, LIMITS, members);
    requireSame(file, members.found);
  }

  public static void zip(byte[] data, Path folder) throws IOException {
    Path file = Files.write(folder.resolve("tool-1.0.zip"), data);
    Members members = new Members();
    SourceArchiveReader.read(file, LIMITS, members);
    requireSame(file, members.found);
    Map<String, String> streamed = streamed(data);
    members.found.forEach((name, what) -> {
      if (!what.startsWith("link ") && !what.equals(streamed.get(name))) {
        throw new AssertionError("a stream has " + streamed + ", asaman reads " + members.found);
      }
    });
  }

  private static void requireSame(Path file, Map<String, String> found) throws IOException {
    for (String path : found.keySet()) {
      if (path.startsWith("/") || ("/" + path + "/").matches("(?s).*/(\\.{0,2})/.*")) {
        throw new AssertionError("a path that leads outside: " + path);
      }
    }
    var python = Oracle.ask("archive", file.toString());
    if (!JsonMapper.shared().valueToTree(found).equals(python)) {
      throw new AssertionError("Python reads " + python + ", asaman " + found);
    }
  }

  private static Map<String, String> streamed(byte[] data) throws IOException {
    Map<String, String> found = new TreeMap<>();
    try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(data), UTF_8)) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        found.put(
            entry.getName().replaceFirst("/$", ""),
            entry.isDirectory() ? "folder" : Digest.of(in.readAllBytes()).hash());
      }
    } catch (ZipException e) {
      throw new AssertionError("cannot be read as a stream", e);
    }
    return found;
  }
}
