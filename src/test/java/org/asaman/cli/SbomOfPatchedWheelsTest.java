package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipFile;
import org.asaman.testing.CliTestRunner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Tests that the SBOM and the VEX document name a patch only for the wheels that were built with
/// it.
final class SbomOfPatchedWheelsTest {
  private static final String PATCH =
      "--- a/module.py\n+++ b/module.py\n@@ -1 +1 @@\n-answer = 42\n+answer = 43\n";

  @TempDir Path directory;
  private SyncedProjectFixture fixture;
  private String originalSettings;

  @BeforeEach
  void setUp() throws Exception {
    fixture = new SyncedProjectFixture(directory);
    originalSettings = fixture.read("asaman.toml");
    fixture.write("fix.patch", PATCH);
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  @Test
  void namesPatchAndAdvisoryOfShippedWheelOnly() throws Exception {
    configure(
        table("demo", "CVE-2099-1") + table("other<1", "CVE-2099-2") + table("tool", "CVE-2099-3"));
    assertExitCode(0, fixture.sync());
    assertExitCode(0, sbom());

    JsonNode demo = component(json("sbom.json"), "demo");
    String patchHash = LockAndBuildCommandFixture.sha256(fixture.projectDir.resolve("fix.patch"));
    String wheelHash =
        LockAndBuildCommandFixture.sha256(
            fixture.projectDir.resolve(SyncedProjectFixture.DEMO_WHEEL));
    assertThat(demo.at("/pedigree/patches/0/diff/url").asString()).isEqualTo("fix.patch");
    assertThat(demo.at("/pedigree/patches/0/resolves/0/id").asString()).isEqualTo("CVE-2099-1");
    assertThat(demo.at("/pedigree/notes").asString()).isEqualTo("fix.patch sha256:" + patchHash);
    assertThat(demo.path("purl").asString())
        .isEqualTo("pkg:pypi/demo@1.0?checksum=sha256:" + wheelHash);
    assertThat(component(json("sbom.json"), "other").has("pedigree")).isFalse();
    assertThat(
            component(json("sbom.json").at("/formulation/0"), "tool").path("pedigree").toString())
        .contains("CVE-2099-3");
    assertThat(advisories()).containsExactly("CVE-2099-1");
    assertThat(json("vex.json").at("/statements/0/products/0/@id")).isEqualTo(demo.path("purl"));

    String vex = fixture.read("vex.json");
    assertExitCode(0, sbom());
    assertThat(fixture.read("vex.json")).isEqualTo(vex);

    Path archive = directory.resolve("evidence.zip");
    assertExitCode(
        0,
        fixture.buildFixture.run(
            "evidence", fixture.projectDir.resolve("wheels").toString(), "-o", archive.toString()));
    try (ZipFile zip = new ZipFile(archive.toFile())) {
      JsonNode evidence =
          JsonMapper.shared().readTree(zip.getInputStream(zip.getEntry("bom.cdx.json")));
      assertThat(component(evidence, "demo").path("pedigree")).isEqualTo(demo.path("pedigree"));
      assertThat(component(evidence.at("/formulation/0"), "tool").has("pedigree")).isTrue();
    }
  }

  @Test
  void claimsNoFixThatWheelLacks() throws Exception {
    configure(table("demo", "CVE-2099-1"));
    assertExitCode(1, sbom());
    assertThat(fixture.projectDir.resolve("vex.json")).doesNotExist();

    assertExitCode(0, fixture.sync());
    fixture.runShell("git checkout -q -- " + SyncedProjectFixture.DEMO_WHEEL);
    assertExitCode(1, sbom());

    assertExitCode(0, fixture.sync());
    assertExitCode(0, sbom());
    fixture.write("fix.patch", PATCH.replace("43", "44"));
    assertExitCode(1, sbom());

    configure("");
    assertExitCode(0, fixture.sync());
    assertExitCode(0, sbom(), "vex.json lists no advisories");
    assertThat(advisories()).isEmpty();
  }

  @Test
  void changedAdvisoriesNeedNoSyncAndNoRebuild() throws Exception {
    configure(table("demo", "CVE-2099-1"));
    assertExitCode(0, fixture.sync());
    fixture.commit();
    configure(table("demo", "CVE-2099-9"));

    assertExitCode(0, sbom());
    assertThat(advisories()).containsExactly("CVE-2099-9");
    assertExitCode(0, fixture.sync("--locked"), "3 kept");
    assertThat(assertExitCode(0, fixture.verify("--since", "HEAD")))
        .doesNotContain("demo", "warning");
  }

  @Test
  void refusesOneFileForBothDocuments() {
    String file = directory.resolve("both.json").toString();
    assertExitCode(
        2,
        fixture.buildFixture.run("sbom", fixture.projectDir.toString(), "-o", file, "--vex", file),
        "name the same file");
  }

  private static String table(String requirement, String advisory) {
    return "[packages.'%s']\npatches = [{ path = 'fix.patch', fixes = ['%s'] }]\n"
        .formatted(requirement, advisory);
  }

  private void configure(String tables) {
    fixture.write("asaman.toml", originalSettings + tables);
  }

  private CliTestRunner.Result sbom() {
    Path project = fixture.projectDir;
    return fixture.buildFixture.run(
        "sbom",
        project.toString(),
        "-o",
        project.resolve("sbom.json").toString(),
        "--vex",
        project.resolve("vex.json").toString());
  }

  private JsonNode json(String name) throws IOException {
    return JsonMapper.shared().readTree(fixture.read(name));
  }

  private List<String> advisories() throws IOException {
    return json("vex.json").path("statements").findValuesAsString("name");
  }

  private static JsonNode component(JsonNode parent, String name) {
    return parent
        .path("components")
        .valueStream()
        .filter(node -> node.path("name").asString().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
