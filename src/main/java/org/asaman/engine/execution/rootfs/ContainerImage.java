package org.asaman.engine.execution.rootfs;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.index.registry.OciRegistryClient;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.RootfsArchiveReader;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PrintableText;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A container image: layers that lie one over the other, and the variables of its programs.
///
/// @param id tells it from every other, by its configuration and layers
/// @param layers what its parts call them: tar archives, the lowest first
record ContainerImage(Digest id, List<String> layers, Parts parts, List<String> variables) {
  private static final JsonMapper JSON = new JsonMapper();
  private static final int MOST_JSON = 16 << 20;

  /// As many as container engines take.
  private static final int MOST_LAYERS = 127;

  /// As many lists of images as lead to one.
  private static final int MOST_LISTS = 3;

  /// What images call the machines that Java calls otherwise.
  private static final Map<String, String> MACHINES = Map.of("x86_64", "amd64", "aarch64", "arm64");

  /// What has the parts of an image, by their SHA-256 or what else the image calls them.
  interface Parts {
    /// The file that holds a part, which is brought here when it is needed.
    Path file(String name, OciRegistryClient.PartKind kind) throws IOException;
  }

  /// Whether a folder holds an image and not a root: as `docker save` or `skopeo copy` write it.
  static boolean isIn(Path folder) {
    return Stream.of("manifest.json", "oci-layout").anyMatch(name -> isFile(folder.resolve(name)))
        && Stream.of("usr", "bin").noneMatch(name -> Files.exists(folder.resolve(name)));
  }

  private static boolean isFile(Path path) {
    return Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS);
  }

  static ContainerImage in(Path folder) throws IOException {
    // Links in it mean what they mean where it is the root.
    RootfsDirectory files = new RootfsDirectory(folder, Digest.ofUtf8(""));
    Parts parts = (sha256, _) -> checked(files, sha256);
    Path manifest = folder.resolve("manifest.json");
    if (!isFile(manifest)) {
      return of(json(files.at("index.json")), parts);
    }
    JsonNode json = json(manifest);
    if (!json.isArray()) {
      return of(json, parts);
    }
    if (json.size() != 1) {
      throw new IOException("it has " + json.size() + " images; save one");
    }
    JsonNode image = json.get(0);
    List<String> layers =
        image.path("Layers").valueStream().map(layer -> layer.asString("")).toList();
    List<String> hashes = new ArrayList<>();
    for (String layer : layers) {
      hashes.add(hash(files.at(layer)));
    }
    Path configuration = files.at(image.path("Config").asString(""));
    return image(configuration, hashes, layers, (layer, _) -> files.at(layer));
  }

  private static ContainerImage image(
      Path configuration, List<String> hashes, List<String> layers, Parts parts)
      throws IOException {
    if (layers.size() > MOST_LAYERS) {
      throw new IOException("it has more than " + MOST_LAYERS + " layers");
    }
    return new ContainerImage(
        Digest.ofUtf8(hash(configuration) + " " + hashes), layers, parts, variables(configuration));
  }

  private static String hash(Path part) throws IOException {
    if (!isFile(part)) {
      throw new IOException("its part " + part.getFileName() + " is missing");
    }
    return Digest.ofFile(part).hash();
  }

  private static Path checked(RootfsDirectory files, String sha256) throws IOException {
    Path blob = files.at("blobs/sha256/" + sha256);
    Path file = isFile(blob) ? blob : files.at(sha256);
    if (!hash(file).equals(sha256)) {
      throw new IOException("its part sha256:" + sha256 + " is damaged");
    }
    return file;
  }

  /// The image for this machine that a manifest describes, or one of those that it lists.
  static ContainerImage of(JsonNode first, Parts parts) throws IOException {
    JsonNode manifest = first;
    for (int lists = 0; manifest.path("manifests").isArray(); lists++) {
      if (lists == MOST_LISTS) {
        throw new IOException("its lists of images lead to none");
      }
      manifest =
          json(
              parts.file(
                  sha256(forThisMachine(manifest.path("manifests"))),
                  OciRegistryClient.PartKind.MANIFEST));
    }
    Path configuration = parts.file(sha256(manifest.path("config")), OciRegistryClient.PartKind.BLOB);
    List<String> layers = manifest.path("layers").valueStream().map(ContainerImage::sha256).toList();
    return image(configuration, layers, layers, parts);
  }

  private static JsonNode forThisMachine(JsonNode manifests) throws IOException {
    String machine = System.getProperty("os.arch");
    String architecture = MACHINES.getOrDefault(machine, machine);
    List<JsonNode> fitting =
        manifests
            .valueStream()
            .filter(one ->
                one.path("platform").isMissingNode()
                    || (one.at("/platform/os").asString("").equals("linux")
                        && one.at("/platform/architecture").asString("").equals(architecture)))
            .toList();
    if (fitting.size() != 1) {
      String found = fitting.isEmpty() ? "no image" : "several images";
      throw new IOException("it has " + found + " for linux/" + architecture);
    }
    return fitting.getFirst();
  }

  private static String sha256(JsonNode descriptor) {
    String digest = descriptor.path("digest").asString("");
    if (!digest.matches("sha256:[0-9a-f]{64}")) {
      throw new UncheckedIOException(
          new IOException("it names a part by no SHA-256: '" + PrintableText.of(digest) + "'"));
    }
    return digest.substring(digest.indexOf(':') + 1);
  }

  private static List<String> variables(Path configuration) throws IOException {
    return json(configuration)
        .at("/config/Env")
        .valueStream()
        .map(variable -> variable.asString(""))
        .filter(variable -> variable.matches("[^\\p{Cntrl}]+"))
        .toList();
  }

  static JsonNode json(Path file) throws IOException {
    if (!isFile(file) || Files.size(file) > MOST_JSON) {
      throw new IOException("its " + file.getFileName() + " is not a manifest");
    }
    try {
      return JSON.readTree(Files.readAllBytes(file));
    } catch (JacksonException _) {
      throw new IOException("its " + file.getFileName() + " is not a manifest");
    }
  }

  /// Unpacks it into an empty folder, as container engines do.
  void unpack(Path folder) throws IOException {
    ArchiveLimits left = RootfsArchiveReader.LIMITS;
    for (String layer : layers) {
      ImageLayerExtractor writer = new ImageLayerExtractor(folder);
      RootfsArchiveReader.read(parts.file(layer, OciRegistryClient.PartKind.BLOB), left, writer);
      left = left.minusBytes(writer.bytes);
    }
    if (!variables.isEmpty()) {
      byte[] text = (String.join("\n", variables) + "\n").getBytes(StandardCharsets.UTF_8);
      new ImageLayerExtractor(folder)
          .file(RootfsDirectory.VARIABLES, /* executable= */ false, new ByteArrayInputStream(text));
    }
  }
}
