package org.asaman.sync.verifiedfile;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.asaman.formats.archive.CanonicalZipWriter;
import org.asaman.formats.digest.Digest;

/// Writes minimal valid wheels into a directory for tests.
public final class TestWheelWriter {
  private final Path directory;

  public TestWheelWriter(Path directory) {
    this.directory = directory;
  }

  /// Writes a pure Python (`py3-none-any`) wheel and returns its path.
  public Path add(String name, String version) throws IOException {
    return add(name + "-" + version + "-py3-none-any.whl", name, version);
  }

  /// Writes a wheel whose `METADATA` declares `name` and `version`, even if they contradict
  /// `fileName`.
  public Path add(String fileName, String name, String version) throws IOException {
    return add(fileName, name, version, "", Map.of());
  }

  /// Writes a wheel with extra content and returns its path.
  ///
  /// @param extraMetadata lines to append to `METADATA`
  /// @param extraFiles maps the path of each additional file to its content
  public Path add(
      String fileName,
      String name,
      String version,
      String extraMetadata,
      Map<String, String> extraFiles)
      throws IOException {
    String[] parts = fileName.split("-");
    String distInfoDirectory = parts[0] + "-" + parts[1] + ".dist-info/";
    String tags = fileName.substring(0, fileName.length() - 4);
    tags =
        tags.substring(
            tags.lastIndexOf('-', tags.lastIndexOf('-', tags.lastIndexOf('-') - 1) - 1) + 1);
    String buildHeader = parts.length == 6 ? "Build: " + parts[2] + "\n" : "";
    List<String[]> files = new ArrayList<>();
    files.add(new String[] {parts[0].replace('.', '_') + ".py", "# " + fileName + "\n"});
    files.add(
        new String[] {
          distInfoDirectory + "METADATA",
          "Metadata-Version: 2.1\nName: " + name + "\nVersion: " + version + "\n" + extraMetadata
        });
    extraFiles.forEach((path, text) -> files.add(new String[] {path, text}));
    files.add(
        new String[] {
          distInfoDirectory + "WHEEL",
          "Wheel-Version: 1.0\nGenerator: x\nRoot-Is-Purelib: true\n"
              + buildHeader
              + "Tag: "
              + tags
              + "\n"
        });
    StringBuilder recordRows = new StringBuilder();
    List<CanonicalZipWriter.Item> items = new ArrayList<>();
    for (String[] file : files) {
      byte[] content = file[1].getBytes(UTF_8);
      recordRows.append(file[0]).append(",sha256=").append(hashForRecord(content)).append(',');
      recordRows.append(content.length).append('\n');
      items.add(new CanonicalZipWriter.Item(file[0], CanonicalZipWriter.Content.of(content)));
    }
    byte[] recordBytes = (recordRows + distInfoDirectory + "RECORD,,\n").getBytes(UTF_8);
    items.add(
        new CanonicalZipWriter.Item(
            distInfoDirectory + "RECORD", CanonicalZipWriter.Content.of(recordBytes)));
    Files.createDirectories(directory);
    Path wheel = directory.resolve(fileName);
    CanonicalZipWriter.write(wheel, items, 1_309_379_017);
    return wheel;
  }

  /// Returns the wheel's hash in the `sha256:HEX` form that requirements files use.
  public static String hash(Path wheel) throws IOException {
    return "sha256:" + Digest.of(Files.readAllBytes(wheel)).hash();
  }

  private static String hashForRecord(byte[] content) {
    MessageDigest sha256 = Digest.newSha256();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(sha256.digest(content));
  }
}
