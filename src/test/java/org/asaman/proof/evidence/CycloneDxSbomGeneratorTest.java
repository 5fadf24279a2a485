package org.asaman.proof.evidence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.engine.source.crates.RegistryCrate;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Requirement;
import org.asaman.proof.compare.CompiledFileFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

final class CycloneDxSbomGeneratorTest {
  private static final String HASH = "b".repeat(64);

  @TempDir Path wheels;

  private static SbomWheelWithBuildInputs built(
      SbomPythonPackage wheel, List<CondaPackage> toolchain, List<RegistryCrate> crates) {
    return new SbomWheelWithBuildInputs(
        wheel, Optional.empty(), List.of(), toolchain, crates, List.of(), List.of(), false);
  }

  private static CycloneDxSbomGenerator of(SbomWheelWithBuildInputs... shipped)
      throws InterruptedException {
    return new CycloneDxSbomGenerator(
        new CycloneDxSbomGenerator.Application("app", "2", List.of(Requirement.parse("web[db]"))),
        List.of(shipped));
  }

  private static JsonNode bill(SbomWheelWithBuildInputs... shipped) throws InterruptedException {
    return JsonMapper.shared().readTree(of(shipped).text("1", Optional.empty()));
  }

  private SbomPythonPackage wheel(
      String name, String metadata, String sbom, Map<String, byte[]> files) throws IOException {
    Map<String, byte[]> members = new TreeMap<>(files);
    members.put(name + "-1.dist-info/METADATA", metadata.getBytes(UTF_8));
    members.put(name + "-1.dist-info/sboms/own.json", sbom.getBytes(UTF_8));
    Path file = wheels.resolve(name + "-1-py3-none-linux_x86_64.whl");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      for (var member : members.entrySet()) {
        zip.putNextEntry(new ZipEntry(member.getKey()));
        zip.write(member.getValue());
      }
    }
    return new SbomPythonPackage(name, "1", "", Optional.of(file), Optional.empty());
  }

  private static JsonNode component(JsonNode bill, String name) {
    List<JsonNode> found =
        bill.path("components")
            .valueStream()
            .filter(node -> node.path("name").asString().equals(name))
            .toList();
    assertThat(found).hasSize(1);
    return found.getFirst();
  }

  private static List<String> usedBy(JsonNode bill, String reference) {
    return bill.path("dependencies")
        .valueStream()
        .filter(entry -> entry.path("ref").asString().equals(reference))
        .flatMap(entry -> entry.path("dependsOn").valueStream())
        .map(node -> node.asString().replaceFirst("[?#].*", ""))
        .toList();
  }

  @Test
  void aBundledLibraryHasItsUpstreamNameAndCpeAndTheHashOfItsPackage() throws Exception {
    String sbom =
        """
        {"components": [{"name": "a", "purl": "pkg:pypi/a@1"},
          {"name": "libpq", "version": "18.1", "purl": "pkg:conda/libpq@18.1?channel=conda-forge", "licenses": [{"expression": "PostgreSQL"}]},
          {"name": "rare", "version": "2", "purl": "pkg:conda/rare@2?channel=conda-forge"}]}\
        """;
    SbomWheelWithBuildInputs wheel =
        built(
            wheel("a", "", sbom, Map.of("a.libs/libpq-0123abcd.so.5.18", new byte[1])),
            List.of(CondaPackage.parse("linux-64/libpq-18.1-h0_2.conda 1 sha256:" + HASH)),
            List.of());

    JsonNode bill = bill(wheel);
    JsonNode library = component(bill, "postgresql");
    assertThat(library.path("cpe").asString())
        .isEqualTo("cpe:2.3:a:postgresql:postgresql:18.1:*:*:*:*:*:*:*");
    assertThat(library.at("/hashes/0/content").asString()).isEqualTo(HASH);
    assertThat(library.at("/licenses/0/expression").asString()).isEqualTo("PostgreSQL");
    assertThat(library.at("/evidence/occurrences").toString())
        .contains("a.libs/libpq-0123abcd.so.5.18", Digest.of(new byte[1]).hash());
    assertThat(usedBy(bill, "pkg:pypi/a@1#"))
        .containsExactly("pkg:conda/libpq@18.1", "pkg:conda/rare@2");
    assertThat(of(wheel).librariesWithoutCpe()).containsExactly("rare");
    assertThat(of(wheel).wheelsWithMachineCode()).containsExactly(wheel.wheel());
  }

  @Test
  void aWheelWithoutAnSbomIsSearchedForLinkedAndBundledLibraries() throws Exception {
    byte[] module = CompiledFileFixture.library(wheels, "inflate 1.3.1 Copyright");
    SbomWheelWithBuildInputs wheel =
        SbomWheelWithBuildInputs.withoutBuild(
            wheel(
                "a", "", "{", Map.of("a/fast.so", module, "a.libs/libpq-0123abcd.so.5.16", module)),
            true);

    JsonNode bill = bill(wheel);
    assertThat(component(bill, "zlib").path("cpe").asString()).contains(":zlib:1.3.1:");
    assertThat(component(bill, "zlib").at("/evidence/occurrences/0/location").asString())
        .isEqualTo("a/fast.so");
    assertThat(component(bill, "postgresql").at("/hashes/0/content").asString())
        .isEqualTo(Digest.of(module).hash());
    assertThat(of(wheel).librariesWithoutCpe()).containsExactly("postgresql (version unknown)");
  }

  @Test
  void aBundledLibraryDependsOnThoseThatItLoads() throws Exception {
    Path base = wheels.resolve("base");
    byte[] ssl = CompiledFileFixture.library(base, "ssl", "-Wl,-soname,libssl-0123abcd.so.3");
    byte[] client =
        CompiledFileFixture.library(
            wheels, "client", "-Wl,--no-as-needed", base.resolve("x.so").toString());
    String sbom =
        """
        {"components": [{"name": "libpq", "version": "18.1", "purl": "pkg:conda/libpq@18.1"},
          {"name": "openssl", "version": "3.6.2", "purl": "pkg:conda/openssl@3.6.2"}]}\
        """;
    Map<String, byte[]> files =
        Map.of("a.libs/libpq-4567abcd.so.5", client, "a.libs/libssl-0123abcd.so.3", ssl);

    JsonNode bill = bill(built(wheel("a", "", sbom, files), List.of(), List.of()));

    assertThat(usedBy(bill, "pkg:conda/libpq@18.1#")).containsExactly("pkg:conda/openssl@3.6.2");
  }

  @Test
  void aCrateOfTwoWheelsIsListedOnceWithAllThatIsKnownOfIt() throws Exception {
    String sbom =
        """
        {"components": [{"bom-ref": "1", "name": "serde", "version": "1.0.0", "purl": "pkg:cargo/serde@1.0.0", "licenses": [{"expression": "MIT"}]},
          {"bom-ref": "2", "name": "itoa", "version": "1.0.1", "purl": "pkg:cargo/itoa@1.0.1"}],
         "dependencies": [{"ref": "1", "dependsOn": ["2", "lost"]}]}\
        """;
    List<RegistryCrate> crates = List.of(new RegistryCrate("serde", "1.0.0", HASH));

    JsonNode bill =
        bill(
            built(wheel("a", "", "", Map.of()), List.of(), crates),
            built(wheel("b", "", sbom, Map.of()), List.of(), crates));
    assertThat(component(bill, "serde").toString()).contains(HASH, "MIT");
    assertThat(usedBy(bill, "pkg:cargo/serde@1.0.0")).containsExactly("pkg:cargo/itoa@1.0.1");
    assertThat(usedBy(bill, "pkg:pypi/a@1#")).containsExactly("pkg:cargo/serde@1.0.0");
  }

  @Test
  void dependenciesFollowTheExtrasThatAreAskedFor() throws Exception {
    String metadata =
"""
Requires-Dist: driver; sys_platform != 'win32' and extra == 'db'
Requires-Dist: linter; python_version >= '3' and extra == 'dev'
Requires-Dist: absent; extra ~= 'odd'
""";
    JsonNode bill =
        bill(
            SbomWheelWithBuildInputs.withoutBuild(wheel("web", metadata, "", Map.of()), false),
            SbomWheelWithBuildInputs.withoutBuild(wheel("driver", "", "", Map.of()), false),
            SbomWheelWithBuildInputs.withoutBuild(wheel("linter", "", "", Map.of()), false));
    assertThat(usedBy(bill, "pkg:pypi/web@1#")).containsExactly("pkg:pypi/driver@1");
    assertThat(usedBy(bill, "application")).containsExactly("pkg:pypi/linter@1", "pkg:pypi/web@1");
  }

  @Test
  void malformedValuesOfAWheelsOwnSbomAreLeftOut() throws Exception {
    String sbom =
        """
        {"components": [7, {"name": 1}, {"name": "odd", "version": {}, "purl": "javascript:1", "cpe": "cpe:x",
          "hashes": [{"alg": "SHA-256", "content": "zz"}, {"alg": "CRC", "content": "00"}], "licenses": [{"expression": "MIT"}, {"expression": "ISC"}, 3]}]}\
        """;
    JsonNode odd =
        component(
            bill(SbomWheelWithBuildInputs.withoutBuild(wheel("a", "", sbom, Map.of()), true)),
            "odd");
    assertThat(odd.propertyNames())
        .containsExactlyInAnyOrder("type", "name", "licenses", "bom-ref");
    assertThat(odd.path("licenses").findValuesAsString("name")).containsExactly("MIT", "ISC");
  }

  @Test
  void buildToolsAreNoComponentsAndAreMarkedAsNotShipped() throws Exception {
    String hash = "a".repeat(64);
    List<CondaPackage> toolchain =
        List.of(
            CondaPackage.parse("linux-64/gcc_impl_linux-64-14.2.0-h0_2.conda 1 sha256:" + hash),
            CondaPackage.parse("noarch/odd.conda 1 sha256:" + hash));
    JsonNode bill =
        bill(
            built(
                new SbomPythonPackage("a", "1", "", Optional.empty(), Optional.empty()),
                toolchain,
                List.of()));

    assertThat(bill.path("components").findValuesAsString("name")).containsExactly("a");
    JsonNode used = bill.at("/formulation/0/components");
    assertThat(used.findValuesAsString("scope")).containsExactly("excluded", "excluded");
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
        SlsaProvenance.of(
                BuildRecord.read(file),
                new AttestationAuthor(Optional.empty(), "asaman 1", Instant.EPOCH))
            .predicate();
    assertThat(predicate.at("/buildDefinition/resolvedDependencies").findValuesAsString("name"))
        .containsAll(files);
  }
}
