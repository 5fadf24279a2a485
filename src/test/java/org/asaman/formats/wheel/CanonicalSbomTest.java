package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.formats.wheel.TestWheelBuilder.DIST_INFO;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.CanonicalZipWriter;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.sbom.WheelSbom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CanonicalSbomTest {
  private static final long EPOCH = 1309379017;
  private static final String SBOM_PATH = DIST_INFO + "sboms/demo.cyclonedx.json";

  /// Returns an SBOM like maturin's, with a serial number, a timestamp and the build folder.
  private static String cycloneDx(String serial, String time, String folder) {
    return """
    {
      "bomFormat": "CycloneDX",
      "specVersion": "1.5",
      "version": 1,
      "serialNumber": "urn:uuid:SERIAL",
      "metadata": {
        "timestamp": "TIME",
        "component": {"type": "library", "bom-ref": "path+file://FOLDER#demo@1.0", "name": "demo"}
      },
      "components": [
        {"bom-ref": "registry+https://example.org/index#b@1", "name": "b"},
        {"bom-ref": "path+file://FOLDER/crates/a#1.0 bin-target-0", "name": "a"}
      ],
      "dependencies": [
        {"ref": "path+file://FOLDER#demo@1.0",
         "dependsOn": ["registry+https://example.org/index#b@1", "path+file://FOLDER/crates/a#1.0 bin-target-0"]}
      ]
    }
    """
        .replace("SERIAL", serial)
        .replace("TIME", time)
        .replace("FOLDER", folder);
  }

  private static final String SAMPLE_SBOM =
      cycloneDx(
          "971a9884-3899-4c2c-9b68-41cf6dbebffc", "2026-11-27T07:06:53.97Z", "/tmp/pip-x/demo");

  private static CanonicalSbom canonicalize(String text) {
    return CanonicalSbom.canonicalize(text.getBytes(UTF_8), EPOCH).orElseThrow();
  }

  private static String canonicalText(String text) {
    return canonicalize(text).text();
  }

  @Test
  void normalizesSerialNumberTimestampAndBuildPath() {
    String otherSbom =
        cycloneDx("00000000-3899-4c2c-9b68-41cf6dbebff0", "2027-01-01T00:00:00Z", "/home/me/src");
    assertThat(canonicalText(SAMPLE_SBOM)).isEqualTo(canonicalText(otherSbom));
    assertThat(canonicalize(SAMPLE_SBOM).changes())
        .containsExactly(
            "its time", "paths of the build", "its serial number", "order and white space");
  }

  @Test
  void makesBuildPathsRelativeInAllComponentReferences() {
    assertThat(canonicalText(SAMPLE_SBOM))
        .contains("\"timestamp\":\"2011-06-29T20:23:37Z\"")
        .contains("\"bom-ref\":\"path+file:.#demo@1.0\"")
        .contains("\"ref\":\"path+file:.#demo@1.0\"")
        .contains(
            "\"dependsOn\":[\"path+file:crates/a#1.0 bin-target-0\","
                + "\"registry+https://example.org/index#b@1\"]")
        .doesNotContain("/tmp");
  }

  @Test
  void derivesSerialNumberFromContent() {
    String serial =
        canonicalText(SAMPLE_SBOM).replaceAll(".*\"serialNumber\":\"([^\"]*)\".*\n", "$1");
    String otherSerial =
        canonicalText(SAMPLE_SBOM.replace("\"b\"", "\"c\""))
            .replaceAll(".*\"serialNumber\":\"([^\"]*)\".*\n", "$1");
    assertThat(serial)
        .matches("urn:uuid:[0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f]{3}-8[0-9a-f]{3}-[0-9a-f]{12}");
    assertThat(otherSerial).isNotEqualTo(serial);
  }

  @Test
  void canonicalizingTwiceChangesNothing() {
    assertThat(canonicalize(canonicalText(SAMPLE_SBOM)).changes()).isEmpty();
    String sbomWithNestedUrls =
        SAMPLE_SBOM.replace("/tmp/pip-x/demo/crates", "/file:///x//file:///");
    assertThat(canonicalText(canonicalText(sbomWithNestedUrls)))
        .isEqualTo(canonicalText(sbomWithNestedUrls));
  }

  @Test
  void canonicalizesSpdx() {
    String spdx =
        """
        {"spdxVersion": "SPDX-2.3", "SPDXID": "SPDXRef-DOCUMENT",
         "documentNamespace": "https://example.org/demo-971a9884-3899-4c2c-9b68-41cf6dbebffc",
         "creationInfo": {"created": "2026-11-27T07:06:53Z", "creators": ["Tool: z", "Tool: a"]},
         "packages": [{"name": "b"}, {"name": "a"}]}
        """;
    String otherSbom =
        spdx.replace("971a9884", "00000000")
            .replace("2026-11-27", "2027-11-27")
            .replace(
                "{\"name\": \"b\"}, {\"name\": \"a\"}", "{\"name\": \"a\"}, {\"name\": \"b\"}");
    assertThat(canonicalText(spdx))
        .isEqualTo(canonicalText(otherSbom))
        .contains("\"creators\":[\"Tool: z\",\"Tool: a\"]")
        .contains("\"created\":\"2011-06-29T20:23:37Z\"");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "no JSON",
        "[]",
        "{\"bomFormat\": \"Other\"}",
        "{\"bomFormat\": \"CycloneDX\", \"bomFormat\": \"CycloneDX\"}",
        "{\"bomFormat\": \"CycloneDX\"} {}",
        "{\"bomFormat\": \"CycloneDX\", \"name\": \"\\ud800\"}"
      })
  void skipsMalformedOrUnknownFormats(String text) {
    assertThat(CanonicalSbom.canonicalize(text.getBytes(UTF_8), EPOCH)).isEqualTo(Optional.empty());
  }

  @Test
  void doesNotRewriteSbomWithDeepNestingOrInvalidUtf8() {
    String deeplyNestedJson = "{\"bomFormat\": \"CycloneDX\", \"x\": " + "[".repeat(100_000);
    assertThat(CanonicalSbom.canonicalize(deeplyNestedJson.getBytes(UTF_8), EPOCH)).isEmpty();
    assertThat(CanonicalSbom.canonicalize(new byte[] {(byte) 0xff}, EPOCH)).isEmpty();
  }

  @Test
  void repackingWheelNormalizesItsSbomAndReportsThat(@TempDir Path folder) throws IOException {
    CanonicalWheel wheel =
        writeCanonical(
            new TestWheelBuilder().file(SBOM_PATH, SAMPLE_SBOM).writeTo(folder), folder, "one");
    CanonicalWheel secondPass = writeCanonical(wheel.file(), folder, "two");

    assertThat(secondPass.digest()).isEqualTo(wheel.digest());
    assertThat(secondPass.changes()).isEmpty();
    assertThat(wheel.changes())
        .contains(
            new WheelNormalization(
                "sbom",
                "wrote the SBOM "
                    + SBOM_PATH
                    + " canonically: its time, paths of the build, its serial number, order and"
                    + " white space"),
            new WheelNormalization(
                "record", "rewrote RECORD: lines sorted, hashes of rewritten files"));
    try (ValidatedWheel writtenWheel = ValidatedWheel.open(wheel.file(), ArchiveLimits.DEFAULT)) {
      ZipMember member =
          writtenWheel.members().stream()
              .filter(entry -> entry.name().equals(SBOM_PATH))
              .findFirst()
              .orElseThrow();
      try (InputStream in = writtenWheel.read(member)) {
        assertThat(in.readAllBytes()).isEqualTo(canonicalize(SAMPLE_SBOM).content());
      }
    }
    assertThat(Files.exists(wheel.file())).isTrue();
  }

  @Test
  void leavesOversizedSbomUnchanged(@TempDir Path folder) throws IOException {
    String text = "{\"bomFormat\":\"CycloneDX\",\"components\":[" + "{},".repeat(400_000) + "{}]}";
    CanonicalWheel wheel =
        writeCanonical(new TestWheelBuilder().file(SBOM_PATH, text).writeTo(folder), folder, "one");
    assertThat(wheel.changes()).noneMatch(change -> change.id().equals("sbom"));
  }

  private static CanonicalWheel writeCanonical(Path wheel, Path folder, String outputFolder) {
    try (ValidatedWheel validatedWheel = ValidatedWheel.open(wheel, ArchiveLimits.DEFAULT)) {
      return CanonicalWheel.write(validatedWheel, folder.resolve(outputFolder), EPOCH);
    }
  }

  @Test
  void readsCycloneDxAndSpdxComponents(@TempDir Path folder) throws IOException {
    Map<String, String> files =
        Map.of(
            "a.json",
            "{\"components\": [{\"name\": \"a\", \"components\": [{\"name\": \"openssl\", \"version\": \"4.0.1\"}]}]}",
            "b.json",
            "{\"packages\": [{\"name\": \"zlib\", \"versionInfo\": \"1.3\"}, 1]}",
            "c.json",
            "{");
    Path wheel = folder.resolve("demo.whl");
    CanonicalZipWriter.write(
        wheel,
        files.entrySet().stream()
            .map(file ->
                new CanonicalZipWriter.Item(
                    DIST_INFO + "sboms/" + file.getKey(),
                    () -> new ByteArrayInputStream(file.getValue().getBytes(UTF_8))))
            .toList(),
        EPOCH);
    assertThat(WheelSbom.read(wheel).components())
        .map(component -> component.name() + " " + component.version())
        .containsExactlyInAnyOrder("a ", "openssl 4.0.1", "zlib 1.3");
  }
}
