package org.asaman.build.execution.rootfs;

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
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.RootfsArchiveReader;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.host.index.registry.OciRegistryClient;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// An OCI or Docker image that can be unpacked into a root file system.
///
/// @param id a digest of the image's configuration and layers
/// @param layers the names of the layer archives in `blobSource`, base layer first
/// @param environment the image's environment variables, as `NAME=VALUE`
record ContainerImage(
    Digest id, List<String> layers, BlobSource blobSource, List<String> environment) {
  private static final JsonMapper JSON = new JsonMapper();
  private static final int MAX_JSON_BYTES = 16 << 20;

  /// Container engines such as Docker allow no more layers than this.
  private static final int MAX_LAYERS = 127;

  /// An OCI image index can point to another index. This limits the depth of that nesting.
  private static final int MAX_INDEX_DEPTH = 3;

  /// Maps Java's `os.arch` to the OCI architecture name where the two differ.
  private static final Map<String, String> OCI_ARCHITECTURES =
      Map.of("x86_64", "amd64", "aarch64", "arm64");

  /// Supplies the files of a container image: manifests, configuration and layers. Each is named by
  /// its SHA-256, or by its path in a `docker save` archive.
  interface BlobSource {
    /// Returns the local file of a blob, downloading it if necessary.
    Path fetch(String name, OciRegistryClient.PartKind kind) throws IOException;
  }

  /// Returns true if the folder holds an image written by `docker save` or `skopeo copy`, rather
  /// than a plain rootfs.
  static boolean isImageFolder(Path folder) {
    return Stream.of("manifest.json", "oci-layout")
            .anyMatch(name -> isRegularFile(folder.resolve(name)))
        && Stream.of("usr", "bin").noneMatch(name -> Files.exists(folder.resolve(name)));
  }

  private static boolean isRegularFile(Path path) {
    return Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS);
  }

  static ContainerImage fromFolder(Path folder) throws IOException {
    // Resolve symlinks as in a chroot, so that they cannot lead out of the folder.
    RootfsDirectory imageRoot = new RootfsDirectory(folder, Digest.ofUtf8(""));
    BlobSource blobSource = (sha256, _) -> findVerifiedBlob(imageRoot, sha256);
    Path manifest = folder.resolve("manifest.json");
    if (!isRegularFile(manifest)) {
      return fromManifest(readJson(imageRoot.resolve("index.json")), blobSource);
    }
    JsonNode json = readJson(manifest);
    if (!json.isArray()) {
      return fromManifest(json, blobSource);
    }
    if (json.size() != 1) {
      throw new IOException("expected one image in the archive, found " + json.size());
    }
    JsonNode image = json.get(0);
    List<String> layers =
        image.path("Layers").valueStream().map(layer -> layer.asString("")).toList();
    List<String> layerHashes = new ArrayList<>();
    for (String layer : layers) {
      layerHashes.add(hashBlob(imageRoot.resolve(layer)));
    }
    Path configuration = imageRoot.resolve(image.path("Config").asString(""));
    return create(configuration, layerHashes, layers, (layer, _) -> imageRoot.resolve(layer));
  }

  private static ContainerImage create(
      Path configuration, List<String> layerHashes, List<String> layers, BlobSource blobSource)
      throws IOException {
    if (layers.size() > MAX_LAYERS) {
      throw new IOException("the image has more than " + MAX_LAYERS + " layers");
    }
    return new ContainerImage(
        Digest.ofUtf8(hashBlob(configuration) + " " + layerHashes),
        layers,
        blobSource,
        readEnvironment(configuration));
  }

  private static String hashBlob(Path blob) throws IOException {
    if (!isRegularFile(blob)) {
      throw new IOException("the image's file " + blob.getFileName() + " is missing");
    }
    return Digest.ofFile(blob).hash();
  }

  private static Path findVerifiedBlob(RootfsDirectory imageRoot, String sha256)
      throws IOException {
    Path blob = imageRoot.resolve("blobs/sha256/" + sha256);
    Path file = isRegularFile(blob) ? blob : imageRoot.resolve(sha256);
    if (!hashBlob(file).equals(sha256)) {
      throw new IOException(
          "a file of the image is damaged or was tampered with: hash mismatch for sha256:"
              + sha256);
    }
    return file;
  }

  /// Reads the image that a manifest describes. Given an image index, selects the Linux image for
  /// the host's architecture.
  static ContainerImage fromManifest(JsonNode manifestOrIndex, BlobSource blobSource)
      throws IOException {
    JsonNode manifest = manifestOrIndex;
    for (int depth = 0; manifest.path("manifests").isArray(); depth++) {
      if (depth == MAX_INDEX_DEPTH) {
        throw new IOException(
            "the image index is nested more than " + MAX_INDEX_DEPTH + " levels deep");
      }
      manifest =
          readJson(
              blobSource.fetch(
                  parseSha256(selectHostManifest(manifest.path("manifests"))),
                  OciRegistryClient.PartKind.MANIFEST));
    }
    Path configuration =
        blobSource.fetch(parseSha256(manifest.path("config")), OciRegistryClient.PartKind.BLOB);
    List<String> layers =
        manifest.path("layers").valueStream().map(ContainerImage::parseSha256).toList();
    return create(configuration, layers, layers, blobSource);
  }

  private static JsonNode selectHostManifest(JsonNode manifests) throws IOException {
    String javaArchitecture = System.getProperty("os.arch");
    String architecture = OCI_ARCHITECTURES.getOrDefault(javaArchitecture, javaArchitecture);
    List<JsonNode> matches = new ArrayList<>();
    for (JsonNode descriptor : manifests) {
      JsonNode platform = descriptor.path("platform");
      if (platform.isMissingNode()
          || (platform.path("os").asString("").equals("linux")
              && platform.path("architecture").asString("").equals(architecture))) {
        matches.add(descriptor);
      }
    }
    if (matches.size() != 1) {
      throw new IOException(
          "the image index lists %s for linux/%s, but this machine needs exactly one"
              .formatted(matches.isEmpty() ? "no image" : "several images", architecture));
    }
    return matches.getFirst();
  }

  private static String parseSha256(JsonNode descriptor) {
    String digest = descriptor.path("digest").asString("");
    if (!digest.matches("sha256:[0-9a-f]{64}")) {
      throw new UncheckedIOException(
          new IOException(
              "the image manifest has an invalid SHA-256 digest '"
                  + DisplayTextSanitizer.escape(digest)
                  + "'"));
    }
    return digest.substring(digest.indexOf(':') + 1);
  }

  private static List<String> readEnvironment(Path configuration) throws IOException {
    return readJson(configuration)
        .at("/config/Env")
        .valueStream()
        .map(variable -> variable.asString(""))
        .filter(variable -> variable.matches("[^\\p{Cntrl}]+"))
        .toList();
  }

  static JsonNode readJson(Path file) throws IOException {
    if (!isRegularFile(file) || Files.size(file) > MAX_JSON_BYTES) {
      String defect =
          isRegularFile(file) ? "larger than " + (MAX_JSON_BYTES >> 20) + " MiB" : "missing";
      throw new IOException("the image's " + file.getFileName() + " is " + defect);
    }
    try {
      return JSON.readTree(Files.readAllBytes(file));
    } catch (JacksonException _) {
      throw new IOException("the image's " + file.getFileName() + " is not valid JSON");
    }
  }

  /// Extracts the layers in order into an empty folder, as container engines do, and writes the
  /// image's environment variables to [RootfsDirectory#ENVIRONMENT_FILE].
  void unpack(Path folder) throws IOException {
    ArchiveLimits remainingLimits = RootfsArchiveReader.LIMITS;
    for (String layer : layers) {
      ImageLayerExtractor extractor = new ImageLayerExtractor(folder);
      RootfsArchiveReader.read(
          blobSource.fetch(layer, OciRegistryClient.PartKind.BLOB), remainingLimits, extractor);
      remainingLimits = remainingLimits.minusBytes(extractor.bytesWritten);
    }
    if (!environment.isEmpty()) {
      byte[] text = (String.join("\n", environment) + "\n").getBytes(StandardCharsets.UTF_8);
      new ImageLayerExtractor(folder)
          .file(
              RootfsDirectory.ENVIRONMENT_FILE,
              /* executable= */ false,
              new ByteArrayInputStream(text));
    }
  }
}
