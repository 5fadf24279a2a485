package org.asaman.proof.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.formats.digest.Digest;
import org.asaman.proof.compare.Tools;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class EmbeddedLibraryTest {
  @TempDir Path folder;

  @Test
  void theBillOfMaterialsListsLinkedAndBundledLibraries() throws Exception {
    byte[] module = Tools.library(folder, "inflate 1.3.1 Copyright");
    Path wheel = folder.resolve("a-1-py3-none-linux_x86_64.whl");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(wheel))) {
      for (String name : List.of("a/fast.so", "a.libs/libpq-0123abcd.so.5.16")) {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(module);
      }
      zip.putNextEntry(new ZipEntry("a-1.dist-info/METADATA"));
    }
    BillOfMaterials bill =
        new BillOfMaterials(new Author(Optional.empty(), "asaman 1", Instant.EPOCH));
    bill.add(
        new Part("a", "1", "", Optional.of(wheel), Optional.empty()),
        Optional.empty(),
        List.of(),
        List.of(),
        List.of());

    JsonNode libraries = JsonMapper.shared().readTree(bill.text()).at("/components/0/components");
    assertThat(libraries.findValuesAsString("name")).containsExactly("zlib", "libpq");
    assertThat(libraries.at("/0/version").asString()).isEqualTo("1.3.1");
    assertThat(libraries.at("/1/hashes/0/content").asString()).isEqualTo(Digest.of(module).hash());
  }
}
