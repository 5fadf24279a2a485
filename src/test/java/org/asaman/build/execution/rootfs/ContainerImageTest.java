package org.asaman.build.execution.rootfs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests unpacking container images into root file systems.
class ContainerImageTest {
  @TempDir Path folder;

  private DiskCacheStore store;
  private Path blobFolder;

  @BeforeEach
  void openStore() throws IOException {
    store = DiskCacheStore.open(folder.resolve("store"));
    blobFolder = Files.createDirectories(folder.resolve("image/blobs/sha256"));
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  private String writeBlob(byte[] content) throws IOException {
    String sha256 = Digest.of(content).hash();
    Files.write(blobFolder.resolve(sha256), content);
    return "{\"digest\": \"sha256:" + sha256 + "\"}";
  }

  /// Writes a layer and returns its JSON descriptor. Each member is a file (`PATH=CONTENT`), a
  /// symlink (`PATH->TARGET`) or a hard link (`PATH=>TARGET`).
  private String layer(String... members) throws IOException {
    Path tar = folder.resolve("layer.tar");
    try (OutputStream file = Files.newOutputStream(tar);
        TarArchiveOutputStream out = new TarArchiveOutputStream(file)) {
      for (String member : members) {
        String[] link = member.split("->|=>", 2);
        String[] parts = member.split("=", 2);
        if (link.length == 2) {
          TarArchiveEntry entry =
              new TarArchiveEntry(
                  link[0],
                  member.contains("=>") ? TarArchiveEntry.LF_LINK : TarArchiveEntry.LF_SYMLINK);
          entry.setLinkName(link[1]);
          out.putArchiveEntry(entry);
        } else {
          TarArchiveEntry entry = new TarArchiveEntry(parts[0]);
          entry.setSize(parts[1].length());
          out.putArchiveEntry(entry);
          out.write(parts[1].getBytes(UTF_8));
        }
        out.closeArchiveEntry();
      }
    }
    return writeBlob(Files.readAllBytes(tar));
  }

  /// Writes an OCI image with the given layers and opens it as a rootfs.
  private RootfsDirectory openImage(String... layers) throws IOException {
    String config =
        writeBlob("{\"config\": {\"Env\": [\"PATH=/opt/bin\", \"A=b c\"]}}".getBytes(UTF_8));
    String manifest =
        writeBlob(
            "{\"config\": %s, \"layers\": [%s]}"
                .formatted(config, String.join(", ", layers))
                .getBytes(UTF_8));
    Path imageFolder = folder.resolve("image");
    Files.writeString(imageFolder.resolve("oci-layout"), "{}");
    Files.writeString(imageFolder.resolve("index.json"), "{\"manifests\": [" + manifest + "]}");
    return new RootfsCache(store).open(imageFolder.toString(), Map.of());
  }

  private static Map<String, String> readFiles(Path directory) throws IOException {
    try (var paths = Files.walk(directory)) {
      return paths
          .filter(Files::isRegularFile)
          .collect(
              Collectors.toMap(
                  file -> directory.relativize(file).toString(),
                  file -> {
                    try {
                      return Files.readString(file);
                    } catch (IOException e) {
                      throw new java.io.UncheckedIOException(e);
                    }
                  }));
    }
  }

  @Test
  void laterLayersOverwriteAndDeleteEarlierFiles() throws IOException {
    RootfsDirectory rootfs =
        openImage(
            layer("etc/a=1", "etc/b=1", "d/1=1", "d/in/2=1", "usr/lib/c=1", "lib->usr/lib", "f=1"),
            layer(
                "etc/.wh.a=",
                "etc/b=2",
                "d/3=2",
                "d/.wh..wh..opq=",
                "lib/new=2",
                "f/=",
                "f/now=2"));
    assertThat(readFiles(rootfs.folder()))
        .containsExactlyInAnyOrderEntriesOf(
            Map.of(
                "etc/b", "2",
                "d/3", "2",
                "usr/lib/c", "1",
                "usr/lib/new", "2",
                "f/now", "2",
                "etc/asaman/environment", "PATH=/opt/bin\nA=b c\n"));
    assertThat(rootfs.readEnvironment()).isEqualTo(Map.of("PATH", "/opt/bin", "A", "b c"));
  }

  @Test
  void layerSymlinksCannotEscapeRootfs() throws IOException {
    Path hostFolder = Files.createDirectories(folder.resolve("decoy/in"));
    Files.writeString(hostFolder.resolve("secret"), "kept");
    RootfsDirectory rootfs =
        openImage(
            layer("evil->" + hostFolder, "up->../../../../../../../../.." + hostFolder.getParent()),
            layer("evil/.wh.secret=", "up/in/.wh..wh..opq=", "evil/new=x", "up/in/new=x"));
    assertThat(readFiles(hostFolder)).isEqualTo(Map.of("secret", "kept"));
    assertThat(readFiles(rootfs.folder())).containsOnlyKeys("etc/asaman/environment");
  }

  @Test
  void rejectsLayerThatDeletesCurrentOrParentFolder() throws IOException {
    for (String name : List.of("..", ".", "")) {
      String layer = layer("etc/a=1", ".wh." + name + "=");
      assertThatThrownBy(() -> openImage(layer)).hasMessageContaining("invalid deletion marker");
    }
    assertThat(store.createTempFolder("still")).isDirectory();
  }

  @Test
  void distinguishesImagesWithSameConfigButDifferentLayers() throws IOException {
    assertThat(readFiles(openImage(layer("etc/a=honest")).folder()))
        .containsEntry("etc/a", "honest");
    assertThat(readFiles(openImage(layer("etc/a=evil")).folder())).containsEntry("etc/a", "evil");
  }

  @Test
  void keepsHardLinkedFileWhenLinkTargetIsExcluded() throws IOException {
    String emptyLayer = writeBlob(new byte[1024]);
    assertThat(readFiles(openImage(layer("root/a=1", "etc/b=>root/a"), emptyLayer).folder()))
        .containsEntry("etc/b", "1")
        .doesNotContainKey("root/a");
  }

  @Test
  void rejectsCorruptLayer() throws IOException {
    String layer = layer("etc/a=1");
    String sha256 = layer.replaceAll(".*sha256:|\".*", "");
    Files.writeString(blobFolder.resolve(sha256), "something else");
    assertThatThrownBy(() -> openImage(layer))
        .hasMessageContaining("hash mismatch for sha256:" + sha256);
  }

  @Test
  void rejectsImageForOtherArchitecture() throws IOException {
    String s390xDescriptor =
        writeBlob("{}".getBytes(UTF_8))
            .replace("}", ", \"platform\": {\"os\": \"linux\", \"architecture\": \"s390x\"}}");
    Path imageFolder = folder.resolve("image");
    Files.writeString(imageFolder.resolve("oci-layout"), "{}");
    Files.writeString(
        imageFolder.resolve("index.json"), "{\"manifests\": [" + s390xDescriptor + "]}");
    assertThatThrownBy(() -> new RootfsCache(store).open(imageFolder.toString(), Map.of()))
        .hasMessageContaining("no image for linux/");
  }
}
