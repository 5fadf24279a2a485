package org.asaman.proof.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.toolchain.CondaPackage;
import org.asaman.formats.buildrecord.BuildRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

final class BillOfMaterialsTest {
  @Test
  void listsThePackagesOfAPinnedToolchain() {
    String hash = "a".repeat(64);
    BillOfMaterials bill =
        new BillOfMaterials(new Author(Optional.empty(), "asaman 1", Instant.EPOCH));
    bill.add(
        new Part("a", "1", "", Optional.empty(), Optional.empty()),
        Optional.empty(),
        List.of(),
        List.of(
            CondaPackage.parse("linux-64/gcc_impl_linux-64-14.2.0-h0_2.conda 1 sha256:" + hash),
            CondaPackage.parse("noarch/odd.conda 1 sha256:" + hash)),
        List.of());

    JsonNode used = JsonMapper.shared().readTree(bill.text()).at("/formulation/0/components");
    assertThat(used.findValuesAsString("name")).containsExactly("gcc_impl_linux-64", "odd.conda");
    assertThat(used.findValuesAsString("purl"))
        .containsExactly("pkg:conda/gcc_impl_linux-64@14.2.0?channel=conda-forge");
    assertThat(used.findValuesAsString("content")).containsExactly(hash, hash);
  }

  @Test
  void theStatementOnABuildListsThemToo(@TempDir Path folder) throws Exception {
    List<String> files =
        List.of("gxx_impl_linux-64-14.2.0-h0_2.conda", "sysroot_linux-64-2.28-h0_2.conda");
    JsonNode record =
        JsonMapper.shared()
            .readTree(
                Path.of("src/test/released/221d1b6/wheels/tiny-1.0-py3-none-any.whl.build.json"));
    ArrayNode packages =
        record.withObject("/inputs/pinned-toolchain").put("spec", "gcc=14.2").putArray("packages");
    files.forEach(file -> packages.add("linux-64/" + file + " 1 sha256:" + "a".repeat(64)));
    Path file = Files.writeString(folder.resolve("a.build.json"), record.toString());

    JsonNode predicate =
        Provenance.of(
                BuildRecord.read(file), new Author(Optional.empty(), "asaman 1", Instant.EPOCH))
            .predicate();
    assertThat(predicate.at("/buildDefinition/resolvedDependencies").findValuesAsString("name"))
        .containsAll(files);
  }
}
