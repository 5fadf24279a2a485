package org.asaman.evidence;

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
import org.asaman.check.compare.diff.CompiledFileFixture;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.AppliedPatch;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Requirement;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.RegistryCrate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

final class CycloneDxSbomGeneratorTest {
  private static final String HASH = "b".repeat(64);

  @TempDir Path wheelDirectory;

  private static SbomWheelEntry withBuildInputs(
      SbomPythonPackage wheel, List<CondaPackage> toolchain, List<RegistryCrate> crates) {
    return new SbomWheelEntry(
        wheel,
        Optional.empty(),
        List.of(),
        toolchain,
        crates,
        List.of(),
        List.of(),
        List.of(),
        false);
  }

  private static CycloneDxSbomGenerator createGenerator(SbomWheelEntry... wheels)
      throws InterruptedException {
    return new CycloneDxSbomGenerator(
        new CycloneDxSbomGenerator.Application("app", "2", List.of(Requirement.parse("web[db]"))),
        List.of(wheels));
  }

  private static JsonNode generateSbom(SbomWheelEntry... wheels) throws InterruptedException {
    return JsonMapper.shared().readTree(createGenerator(wheels).toJson("1", Optional.empty()));
  }

  private SbomPythonPackage createWheel(
      String name, String metadata, String embeddedSbom, Map<String, byte[]> files)
      throws IOException {
    Map<String, byte[]> members = new TreeMap<>(files);
    members.put(name + "-1.dist-info/METADATA", metadata.getBytes(UTF_8));
    members.put(name + "-1.dist-info/sboms/own.json", embeddedSbom.getBytes(UTF_8));
    Path file = wheelDirectory.resolve(name + "-1-py3-none-linux_x86_64.whl");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      for (var member : members.entrySet()) {
        zip.putNextEntry(new ZipEntry(member.getKey()));
        zip.write(member.getValue());
      }
    }
    return new SbomPythonPackage(name, "1", "", Optional.of(file), Optional.empty(), List.of());
  }

  private static JsonNode findComponent(JsonNode document, String name) {
    List<JsonNode> matches =
        document
            .path("components")
            .valueStream()
            .filter(node -> node.path("name").asString().equals(name))
            .toList();
    assertThat(matches).hasSize(1);
    return matches.getFirst();
  }

  private static List<String> listDependencies(JsonNode document, String bomRef) {
    return document
        .path("dependencies")
        .valueStream()
        .filter(entry -> entry.path("ref").asString().equals(bomRef))
        .flatMap(entry -> entry.path("dependsOn").valueStream())
        .map(node -> node.asString().replaceFirst("[?#].*", ""))
        .toList();
  }

  @Test
  void listsBundledLibraryWithItsIdentifiersAndLicense() throws Exception {
    String embeddedSbom =
        """
        {"components": [{"name": "a", "purl": "pkg:pypi/a@1"},
          {"name": "libpq", "version": "18.1", "purl": "pkg:conda/libpq@18.1?channel=conda-forge", "licenses": [{"expression": "PostgreSQL"}]},
          {"name": "rare", "version": "2", "purl": "pkg:conda/rare@2?channel=conda-forge"}]}\
        """;
    SbomWheelEntry wheel =
        withBuildInputs(
            createWheel(
                "a", "", embeddedSbom, Map.of("a.libs/libpq-0123abcd.so.5.18", new byte[1])),
            List.of(CondaPackage.parse("linux-64/libpq-18.1-h0_2.conda 1 sha256:" + HASH)),
            List.of());

    JsonNode document = generateSbom(wheel);
    JsonNode library = findComponent(document, "postgresql");
    assertThat(library.path("cpe").asString())
        .isEqualTo("cpe:2.3:a:postgresql:postgresql:18.1:*:*:*:*:*:*:*");
    assertThat(library.at("/hashes/0/content").asString()).isEqualTo(HASH);
    assertThat(library.at("/licenses/0/expression").asString()).isEqualTo("PostgreSQL");
    assertThat(library.at("/evidence/occurrences").toString())
        .contains("a.libs/libpq-0123abcd.so.5.18", Digest.of(new byte[1]).hash());
    assertThat(listDependencies(document, "pkg:pypi/a@1#"))
        .containsExactly("pkg:conda/libpq@18.1", "pkg:conda/rare@2");
    assertThat(createGenerator(wheel).findLibrariesWithoutCpe()).containsExactly("rare");
    assertThat(createGenerator(wheel).findWheelsWithMachineCode()).containsExactly(wheel.wheel());
  }

  @Test
  void findsNativeLibrariesWhenEmbeddedSbomIsInvalid() throws Exception {
    byte[] module =
        CompiledFileFixture.compileLibraryWithString(wheelDirectory, "inflate 1.3.1 Copyright");
    SbomWheelEntry wheel =
        SbomWheelEntry.withoutBuildInputs(
            createWheel(
                "a", "", "{", Map.of("a/fast.so", module, "a.libs/libpq-0123abcd.so.5.16", module)),
            Optional.empty(),
            true);

    JsonNode document = generateSbom(wheel);
    assertThat(findComponent(document, "zlib").path("cpe").asString()).contains(":zlib:1.3.1:");
    assertThat(findComponent(document, "zlib").findValuesAsString("location"))
        .containsExactly("a.libs/libpq-0123abcd.so.5.16", "a/fast.so");
    assertThat(findComponent(document, "postgresql").at("/hashes/0/content").asString())
        .isEqualTo(Digest.of(module).hash());
    assertThat(createGenerator(wheel).findLibrariesWithoutCpe())
        .containsExactly("postgresql (version unknown)");
  }

  @Test
  void recordsDependenciesBetweenBundledLibraries() throws Exception {
    Path sslDirectory = wheelDirectory.resolve("base");
    byte[] ssl =
        CompiledFileFixture.compileLibraryWithString(
            sslDirectory, "ssl", "-Wl,-soname,libssl-0123abcd.so.3");
    byte[] client =
        CompiledFileFixture.compileLibraryWithString(
            wheelDirectory,
            "client",
            "-Wl,--no-as-needed",
            sslDirectory.resolve("x.so").toString());
    String embeddedSbom =
        """
        {"components": [{"name": "libpq", "version": "18.1", "purl": "pkg:conda/libpq@18.1"},
          {"name": "openssl", "version": "3.6.2", "purl": "pkg:conda/openssl@3.6.2"}]}\
        """;
    Map<String, byte[]> files =
        Map.of("a.libs/libpq-4567abcd.so.5", client, "a.libs/libssl-0123abcd.so.3", ssl);

    JsonNode document =
        generateSbom(
            withBuildInputs(createWheel("a", "", embeddedSbom, files), List.of(), List.of()));

    assertThat(listDependencies(document, "pkg:conda/libpq@18.1#"))
        .containsExactly("pkg:conda/openssl@3.6.2");
  }

  @Test
  void mergesCrateSharedByTwoWheelsIntoOneComponent() throws Exception {
    String embeddedSbom =
        """
        {"components": [{"bom-ref": "1", "name": "serde", "version": "1.0.0", "purl": "pkg:cargo/serde@1.0.0", "licenses": [{"expression": "MIT"}]},
          {"bom-ref": "2", "name": "itoa", "version": "1.0.1", "purl": "pkg:cargo/itoa@1.0.1"}],
         "dependencies": [{"ref": "1", "dependsOn": ["2", "lost"]}]}\
        """;
    List<RegistryCrate> crates = List.of(new RegistryCrate("serde", "1.0.0", HASH));

    JsonNode document =
        generateSbom(
            withBuildInputs(createWheel("a", "", "", Map.of()), List.of(), crates),
            withBuildInputs(createWheel("b", "", embeddedSbom, Map.of()), List.of(), crates));
    assertThat(findComponent(document, "serde").toString()).contains(HASH, "MIT");
    assertThat(listDependencies(document, "pkg:cargo/serde@1.0.0"))
        .containsExactly("pkg:cargo/itoa@1.0.1");
    assertThat(listDependencies(document, "pkg:pypi/a@1#"))
        .containsExactly("pkg:cargo/serde@1.0.0");
  }

  private static List<String> listUrls(JsonNode document) {
    return document.path("components").findValuesAsString("purl");
  }

  @Test
  void listsEachLinkedCopyWhoseVersionDiffersFromBundledLibrary() throws Exception {
    String embeddedSbom =
        """
        {"components": [{"name": "libexpat", "version": "2.7.1", "purl": "pkg:conda/libexpat@2.7.1"},
          {"name": "libpq", "version": "18.1", "purl": "pkg:conda/libpq@18.1"}]}\
        """;
    Map<String, byte[]> files =
        Map.of(
            "a/fast.so",
                CompiledFileFixture.compileLibraryWithString(
                    wheelDirectory, "expat_2.7.1 expat_2.2.0"),
            "a.libs/libpq-0123abcd.so.5",
                CompiledFileFixture.compileLibraryWithString(
                    wheelDirectory, "expat_2.1.0 SQLite format 3"));

    JsonNode document =
        generateSbom(
            withBuildInputs(createWheel("a", "", embeddedSbom, files), List.of(), List.of()));

    assertThat(listUrls(document))
        .containsExactly(
            "pkg:pypi/a@1",
            "pkg:conda/libexpat@2.7.1",
            "pkg:conda/libpq@18.1",
            "pkg:generic/expat@2.1.0",
            "pkg:generic/expat@2.2.0");
  }

  @Test
  void ignoresVersionTextOfLibraryThatBundledLibraryLoads() throws Exception {
    Path base = wheelDirectory.resolve("base");
    byte[] expat =
        CompiledFileFixture.compileLibraryWithString(
            base, "expat_2.7.1", "-Wl,-soname,libexpat-0123abcd.so.1");
    byte[] client =
        CompiledFileFixture.compileLibraryWithString(
            wheelDirectory, "expat_2.6.0", "-Wl,--no-as-needed", base.resolve("x.so").toString());
    Map<String, byte[]> files =
        Map.of("a.libs/libexpat-0123abcd.so.1", expat, "a.libs/libpq-0123abcd.so.5", client);

    JsonNode document =
        generateSbom(
            SbomWheelEntry.withoutBuildInputs(
                createWheel("a", "", "", files), Optional.empty(), true));

    assertThat(findComponent(document, "expat").path("version").asString()).isEqualTo("2.7.1");
  }

  @Test
  void givesCpeToSystemPackageOrReportsItUnlessItsUrlNamesTheDistribution() throws Exception {
    String embeddedSbom =
        """
        {"components": [{"name": "libssl3", "version": "3.0.11-1", "purl": "pkg:deb/debian/libssl3@3.0.11-1"},
          {"name": "librare1", "version": "1-1", "purl": "pkg:deb/debian/librare1@1-1"},
          {"name": "libpq5", "version": "15.1-1", "purl": "pkg:deb/debian/libpq5@15.1-1?distro=debian-12"},
          {"name": "tiny", "version": "1", "purl": "pkg:github/someone/tiny@1"}]}\
        """;
    SbomWheelEntry wheel =
        SbomWheelEntry.withoutBuildInputs(
            createWheel("a", "", embeddedSbom, Map.of("a.libs/libssl-0123abcd.so.3", new byte[1])),
            Optional.empty(),
            true);

    JsonNode document = generateSbom(wheel);
    assertThat(findComponent(document, "libssl3").path("version").asString()).isEqualTo("3.0.11-1");
    assertThat(findComponent(document, "libssl3").path("cpe").asString())
        .contains(":openssl:openssl:3.0.11:");
    assertThat(findComponent(document, "libpq5").has("cpe")).isFalse();
    assertThat(createGenerator(wheel).findLibrariesWithoutCpe())
        .containsExactly("librare1", "tiny");
  }

  @Test
  void listsCrateThatNoWheelShipsOnlyAsBuildDependency() throws Exception {
    String embeddedSbom =
        """
        {"components": [{"bom-ref": "1", "name": "ring", "version": "1", "purl": "pkg:cargo/ring@1"},
          {"bom-ref": "2", "name": "cc", "version": "1", "purl": "pkg:cargo/cc@1", "scope": "excluded"},
          {"bom-ref": "3", "name": "libc", "version": "1", "purl": "pkg:cargo/libc@1", "scope": "excluded"}],
         "dependencies": [{"ref": "1", "dependsOn": ["2"]}, {"ref": "2", "dependsOn": ["3"]}]}\
        """;

    JsonNode document =
        generateSbom(
            withBuildInputs(createWheel("a", "", embeddedSbom, Map.of()), List.of(), List.of()),
            withBuildInputs(
                createWheel("b", "", "", Map.of()),
                List.of(),
                List.of(new RegistryCrate("libc", "1", HASH))));

    assertThat(listUrls(document))
        .containsExactly("pkg:pypi/a@1", "pkg:pypi/b@1", "pkg:cargo/libc@1", "pkg:cargo/ring@1");
    assertThat(document.path("dependencies").toString()).doesNotContain("cargo/cc");
    assertThat(document.at("/formulation/0/components").findValuesAsString("name"))
        .containsExactly("cc", "libc");
  }

  @Test
  void vexNamesVendoredCodeOfPatchedWheelButNoOtherCopy() throws Exception {
    String embeddedSbom =
        """
        {"components": [{"name": "vendored", "version": "1", "purl": "pkg:cargo/vendored@1"},
          {"name": "serde", "version": "1", "purl": "pkg:cargo/serde@1"},
          {"name": "libpq", "version": "18.1", "purl": "pkg:conda/libpq@18.1"},
          {"name": "other", "version": "1", "purl": "pkg:pypi/other@1#patched_in=sha256:0"}]}\
        """;
    List<RegistryCrate> crates = List.of(new RegistryCrate("serde", "1", HASH));
    SbomPythonPackage patched =
        new SbomPythonPackage(
            "a",
            "1",
            HASH,
            createWheel("a", "", embeddedSbom, Map.of()).file(),
            Optional.empty(),
            List.of(new AppliedPatch("my fixes/#1.patch", HASH, List.of("CVE-2099-1"))));
    SbomWheelEntry[] wheels = {
      withBuildInputs(patched, List.of(), crates),
      withBuildInputs(createWheel("b", "", embeddedSbom, Map.of()), List.of(), crates)
    };

    JsonNode vex = JsonMapper.shared().readTree(createGenerator(wheels).vex().toJson("1"));
    List<String> products =
        vex.at("/statements/0/products")
            .valueStream()
            .map(product -> product.path("@id").asString())
            .toList();
    assertThat(products)
        .containsExactly(
            "pkg:pypi/a@1?checksum=sha256:" + HASH,
            "pkg:cargo/vendored@1?patched_in=sha256:" + HASH);
    JsonNode document = generateSbom(wheels);
    assertThat(listUrls(document)).containsAll(products).contains("pkg:cargo/vendored@1");
    assertThat(findComponent(document, "a").at("/pedigree/patches/0/diff/url").asString())
        .isEqualTo("my%20fixes/%231.patch");
  }

  @Test
  void includesDependenciesOfRequestedExtrasOnly() throws Exception {
    String metadata =
"""
Requires-Dist: driver; sys_platform != 'win32' and extra == 'db'
Requires-Dist: linter; python_version >= '3' and extra == 'dev'
Requires-Dist: absent; extra ~= 'odd'
""";
    JsonNode document =
        generateSbom(
            SbomWheelEntry.withoutBuildInputs(
                createWheel("web", metadata, "", Map.of()), Optional.empty(), false),
            SbomWheelEntry.withoutBuildInputs(
                createWheel("driver", "", "", Map.of()), Optional.empty(), false),
            SbomWheelEntry.withoutBuildInputs(
                createWheel("linter", "", "", Map.of()), Optional.empty(), false));
    assertThat(listDependencies(document, "pkg:pypi/web@1#")).containsExactly("pkg:pypi/driver@1");
    assertThat(listDependencies(document, "application"))
        .containsExactly("pkg:pypi/linter@1", "pkg:pypi/web@1");
  }

  @Test
  void ignoresMalformedFieldsWhenReadingSbomFromWheel() throws Exception {
    String embeddedSbom =
        """
        {"components": [7, {"name": 1}, {"name": "odd", "version": {}, "purl": "javascript:1", "cpe": "cpe:x",
          "hashes": [{"alg": "SHA-256", "content": "zz"}, {"alg": "CRC", "content": "00"}], "licenses": [{"expression": "MIT"}, {"expression": "ISC"}, 3]}]}\
        """;
    JsonNode malformedComponent =
        findComponent(
            generateSbom(
                SbomWheelEntry.withoutBuildInputs(
                    createWheel("a", "", embeddedSbom, Map.of()), Optional.empty(), true)),
            "odd");
    assertThat(malformedComponent.propertyNames())
        .containsExactlyInAnyOrder("type", "name", "licenses", "bom-ref");
    assertThat(malformedComponent.path("licenses").findValuesAsString("name"))
        .containsExactly("MIT", "ISC");
  }

  @Test
  void listsBuildDependenciesSeparatelyFromShippedComponents() throws Exception {
    String hash = "a".repeat(64);
    List<CondaPackage> toolchain =
        List.of(
            CondaPackage.parse("linux-64/gcc_impl_linux-64-14.2.0-h0_2.conda 1 sha256:" + hash),
            CondaPackage.parse("noarch/odd.conda 1 sha256:" + hash));
    JsonNode document =
        generateSbom(
            withBuildInputs(
                new SbomPythonPackage("a", "1", "", Optional.empty(), Optional.empty(), List.of()),
                toolchain,
                List.of()));

    assertThat(document.path("components").findValuesAsString("name")).containsExactly("a");
    JsonNode buildDependencies = document.at("/formulation/0/components");
    assertThat(buildDependencies.findValuesAsString("scope"))
        .containsExactly("excluded", "excluded");
    assertThat(buildDependencies.findValuesAsString("name"))
        .containsExactly("gcc_impl_linux-64", "odd.conda");
    assertThat(buildDependencies.findValuesAsString("purl"))
        .containsExactly("pkg:conda/gcc_impl_linux-64@14.2.0?channel=conda-forge");
    assertThat(buildDependencies.findValuesAsString("content")).containsExactly(hash, hash);
  }

  @Test
  void listsToolchainPackagesAndPatchesInSlsaProvenance(@TempDir Path tempDir) throws Exception {
    List<String> files =
        List.of("gxx_impl_linux-64-14.2.0-h0_2.conda", "sysroot_linux-64-2.28-h0_2.conda");
    JsonNode record =
        JsonMapper.shared()
            .readTree(
                Path.of("src/test/released/221d1b6/wheels/tiny-1.0-py3-none-any.whl.build.json"));
    ArrayNode packages =
        record.withObject("/inputs/pinned-toolchain").put("spec", "gcc=14.2").putArray("packages");
    files.forEach(file -> packages.add("linux-64/" + file + " 1 sha256:" + "a".repeat(64)));
    record.withArray("/inputs/build-system/settings").add("patch fix.patch sha256:" + HASH);
    Path file = Files.writeString(tempDir.resolve("a.build.json"), record.toString());

    JsonNode predicate =
        SlsaProvenance.createBuildStatement(
                BuildRecord.read(file),
                new AttestationAuthor(Optional.empty(), "asaman 1", Instant.EPOCH))
            .predicate();
    assertThat(predicate.at("/buildDefinition/resolvedDependencies").findValuesAsString("name"))
        .containsAll(files)
        .contains("patch fix.patch");
  }
}
