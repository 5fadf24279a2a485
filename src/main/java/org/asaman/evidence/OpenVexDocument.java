package org.asaman.evidence;

import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.sbom.SbomComponent;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// An OpenVEX 0.2.0 document, which tells vulnerability scanners which advisories an application's
/// patches fix. Scanners match its products with the package URLs in the SBOM.
public final class OpenVexDocument {
  private final String author;
  private final ArrayNode statements = CycloneDxSbomGenerator.JSON.createArrayNode();

  OpenVexDocument(String author) {
    this.author = author;
  }

  /// Adds a statement for each advisory that the patches of a shipped wheel fix.
  ///
  /// @param patchableComponents the libraries and crates in it that its patches may have changed.
  ///   Scanners report an advisory for vendored code on these, and not on the wheel
  void addWheel(SbomPythonPackage wheel, List<SbomComponent> patchableComponents) {
    wheel.patches().stream()
        .flatMap(patch -> patch.fixes().stream())
        .distinct()
        .sorted()
        .forEach(advisory -> addStatement(advisory, wheel, patchableComponents));
  }

  public boolean isEmpty() {
    return statements.isEmpty();
  }

  /// Renders the document as JSON. The same wheels and settings always produce the same output.
  public String toJson(String asamanVersion) {
    ObjectNode document =
        CycloneDxSbomGenerator.JSON
            .createObjectNode()
            .put("@context", "https://openvex.dev/ns/v0.2.0")
            .put("@id", "urn:asaman:vex:" + Digest.ofUtf8(author + statements).hash())
            .put("author", author)
            // The format requires a time. A fixed one keeps the document the same in every run.
            .put("timestamp", Instant.EPOCH.toString())
            .put("version", 1)
            .put("tooling", "asaman " + asamanVersion);
    document.set("statements", statements);
    return CycloneDxSbomGenerator.format(document);
  }

  private void addStatement(
      String advisory, SbomPythonPackage wheel, List<SbomComponent> patchableComponents) {
    ObjectNode statement = statements.addObject();
    statement.putObject("vulnerability").put("name", advisory);
    ArrayNode products = statement.putArray("products");
    addProduct(products, wheel.packageUrl()).putObject("hashes").put("sha-256", wheel.sha256());
    patchableComponents.stream()
        .map(SbomComponent::purl)
        .distinct()
        .sorted()
        .forEach(purl -> addProduct(products, purl));
    String patches =
        wheel.patches().stream()
            .filter(patch -> patch.fixes().contains(advisory))
            .map(patch -> patch.name() + " (sha256:" + patch.sha256() + ")")
            .collect(Collectors.joining(", "));
    String notes = wheel.name() + " " + wheel.version() + " was built with " + patches;
    statement.put("status", "fixed").put("status_notes", notes);
  }

  private static ObjectNode addProduct(ArrayNode products, String purl) {
    ObjectNode product = products.addObject().put("@id", purl);
    // Without a subcomponent, Trivy would also clear the advisory in the product's dependencies.
    product.putArray("subcomponents").addObject().put("@id", purl);
    return product;
  }
}
