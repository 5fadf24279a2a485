package org.asaman.engine.execution.rootfs;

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
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Container images as roots.
class ContainerImageTest {
  @TempDir Path folder;

  private CacheStore store;
  private Path image;

  @BeforeEach
  void openStore() throws IOException {
    store = CacheStore.open(folder.resolve("store"));
    image = Files.createDirectories(folder.resolve("image/blobs/sha256"));
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  private String blob(byte[] content) throws IOException {
    String sha256 = Digest.of(content).hash();
    Files.write(image.resolve(sha256), content);
    return "{\"digest\": \"sha256:" + sha256 + "\"}";
  }

  /// A layer of files, `PATH=CONTENT`, and of links, `PATH->TARGET` or hard `PATH=>OTHER`.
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
    return blob(Files.readAllBytes(tar));
  }

  /// Opens the image of these layers.
  private RootfsDirectory open(String... layers) throws IOException {
    String config = blob("{\"config\": {\"Env\": [\"PATH=/opt/bin\", \"A=b c\"]}}".getBytes(UTF_8));
    String manifest =
        blob(
            "{\"config\": %s, \"layers\": [%s]}"
                .formatted(config, String.join(", ", layers))
                .getBytes(UTF_8));
    Path top = folder.resolve("image");
    Files.writeString(top.resolve("oci-layout"), "{}");
    Files.writeString(top.resolve("index.json"), "{\"manifests\": [" + manifest + "]}");
    return new RootfsCache(store).open(top.toString(), Map.of());
  }

  private static Map<String, String> files(Path root) throws IOException {
    try (var all = Files.walk(root)) {
      return all.filter(Files::isRegularFile)
          .collect(
              Collectors.toMap(
                  file -> root.relativize(file).toString(),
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
  void layersLieOneOverTheOther() throws IOException {
    RootfsDirectory root =
        open(
            layer("etc/a=1", "etc/b=1", "d/1=1", "d/in/2=1", "usr/lib/c=1", "lib->usr/lib", "f=1"),
            layer(
                "etc/.wh.a=",
                "etc/b=2",
                "d/3=2",
                "d/.wh..wh..opq=",
                "lib/new=2",
                "f/=",
                "f/now=2"));
    assertThat(files(root.folder()))
        .containsExactlyInAnyOrderEntriesOf(
            Map.of(
                "etc/b", "2",
                "d/3", "2",
                "usr/lib/c", "1",
                "usr/lib/new", "2",
                "f/now", "2",
                "etc/asaman/environment", "PATH=/opt/bin\nA=b c\n"));
    assertThat(root.variables()).isEqualTo(Map.of("PATH", "/opt/bin", "A", "b c"));
  }

  @Test
  void linksOfALayerLeadNowhereOnThisMachine() throws IOException {
    Path decoy = Files.createDirectories(folder.resolve("decoy/in"));
    Files.writeString(decoy.resolve("secret"), "kept");
    RootfsDirectory root =
        open(
            layer("evil->" + decoy, "up->../../../../../../../../.." + decoy.getParent()),
            layer("evil/.wh.secret=", "up/in/.wh..wh..opq=", "evil/new=x", "up/in/new=x"));
    assertThat(files(decoy)).isEqualTo(Map.of("secret", "kept"));
    assertThat(files(root.folder())).containsOnlyKeys("etc/asaman/environment");
  }

  @Test
  void whatTheStoreHasBesideTheImageStays() throws IOException {
    for (String name : List.of("..", ".", "")) {
      String layer = layer("etc/a=1", ".wh." + name + "=");
      assertThatThrownBy(() -> open(layer)).hasMessageContaining("deletes nothing");
    }
    assertThat(store.createTempFolder("still")).isDirectory();
  }

  @Test
  void imagesOfOneConfigurationAreNotTakenForEachOther() throws IOException {
    assertThat(files(open(layer("etc/a=honest")).folder())).containsEntry("etc/a", "honest");
    assertThat(files(open(layer("etc/a=evil")).folder())).containsEntry("etc/a", "evil");
  }

  @Test
  void aLayerMayBeEmptyAndLinkToWhatNoBuildSees() throws IOException {
    String empty = blob(new byte[1024]);
    assertThat(files(open(layer("root/a=1", "etc/b=>root/a"), empty).folder()))
        .containsEntry("etc/b", "1")
        .doesNotContainKey("root/a");
  }

  @Test
  void aDamagedPartIsRefused() throws IOException {
    String layer = layer("etc/a=1");
    String sha256 = layer.replaceAll(".*sha256:|\".*", "");
    Files.writeString(image.resolve(sha256), "something else");
    assertThatThrownBy(() -> open(layer)).hasMessageContaining(sha256 + " is damaged");
  }

  @Test
  void anImageForAnotherMachineIsRefused() throws IOException {
    String other =
        blob("{}".getBytes(UTF_8))
            .replace("}", ", \"platform\": {\"os\": \"linux\", \"architecture\": \"s390x\"}}");
    Path top = folder.resolve("image");
    Files.writeString(top.resolve("oci-layout"), "{}");
    Files.writeString(top.resolve("index.json"), "{\"manifests\": [" + other + "]}");
    assertThatThrownBy(() -> new RootfsCache(store).open(top.toString(), Map.of()))
        .hasMessageContaining("no image for linux/");
  }
}
