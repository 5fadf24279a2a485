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
import org.asaman.fuzz.PythonReferenceParserClient;
import tools.jackson.databind.json.JsonMapper;

/// Fuzz targets for the tar and ZIP readers. For each archive that asaman accepts, they check that
/// Python reads the same files. ZIP archives are also checked against the JDK's `ZipInputStream`.
public final class ArchiveFuzzTarget {
  private static final ArchiveLimits LIMITS = new ArchiveLimits(1 << 24, 1000, 1000);

  private ArchiveFuzzTarget() {}

  public static void tar(byte[] data, Path folder) throws IOException {
    Path file = Files.write(folder.resolve("tool-1.0.tar"), data);
    ArchiveMemberHashCollector sink = new ArchiveMemberHashCollector();
    SourceArchiveReader.readTar(file, LIMITS, sink);
    assertMatchesPython(file, sink.members);
  }

  public static void zip(byte[] data, Path folder) throws IOException {
    Path file = Files.write(folder.resolve("tool-1.0.zip"), data);
    ArchiveMemberHashCollector sink = new ArchiveMemberHashCollector();
    SourceArchiveReader.read(file, LIMITS, sink);
    assertMatchesPython(file, sink.members);
    Map<String, String> streamedMembers = readWithZipInputStream(data);
    sink.members.forEach((name, description) -> {
      if (!description.startsWith("link ") && !description.equals(streamedMembers.get(name))) {
        throw new AssertionError(
            "a stream has " + streamedMembers + ", asaman reads " + sink.members);
      }
    });
  }

  private static void assertMatchesPython(Path file, Map<String, String> members)
      throws IOException {
    for (String path : members.keySet()) {
      if (path.startsWith("/") || ("/" + path + "/").matches("(?s).*/(\\.{0,2})/.*")) {
        throw new AssertionError("a path that leads outside: " + path);
      }
    }
    var pythonMembers = PythonReferenceParserClient.parse("archive", file.toString());
    if (!JsonMapper.shared().valueToTree(members).equals(pythonMembers)) {
      throw new AssertionError("Python reads " + pythonMembers + ", asaman " + members);
    }
  }

  private static Map<String, String> readWithZipInputStream(byte[] data) throws IOException {
    Map<String, String> members = new TreeMap<>();
    try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(data), UTF_8)) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        members.put(
            entry.getName().replaceFirst("/$", ""),
            entry.isDirectory() ? "folder" : Digest.of(in.readAllBytes()).hash());
      }
    } catch (ZipException e) {
      throw new AssertionError("cannot be read as a stream", e);
    }
    return members;
  }
}
