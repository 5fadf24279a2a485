package org.asaman.formats.sbom;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The packages and libraries listed in a wheel's SBOM files (PEP 770), in CycloneDX or SPDX
/// format. The files are untrusted, so malformed values are dropped.
///
/// @param dependencies the direct dependencies of each entry, where the files declare them
public record WheelSbom(
    List<SbomComponent> components, Map<SbomComponent, List<SbomComponent>> dependencies) {
  private static final int MAX_FILES = 20;
  private static final int MAX_FILE_BYTES = 16 << 20;
  private static final int MAX_STRING_LENGTH = 1024;
  private static final Map<String, Integer> HASH_DIGITS =
      Map.of("SHA-1", 40, "SHA-256", 64, "SHA-384", 96, "SHA-512", 128);
  private static final Pattern CPE_PATTERN = Pattern.compile("cpe:2\\.3:[aho](:[!-9;-~]++){10}");

  /// Reads the SBOMs in a wheel, ignoring any that are unreadable.
  public static WheelSbom read(Path wheel) {
    WheelSbom sbom = new WheelSbom(new ArrayList<>(), new LinkedHashMap<>());
    try (ZipArchive archive = ZipArchive.open(wheel, ArchiveLimits.DEFAULT)) {
      for (ZipMember member :
          archive.members().stream()
              .filter(file -> file.name().matches("[^/]+\\.dist-info/sboms/.*\\.json"))
              .limit(MAX_FILES)
              .toList()) {
        try {
          sbom.addDocument(
              JsonMapper.shared().readTree(archive.readFirstBytes(member, MAX_FILE_BYTES)));
        } catch (JacksonException _) {
          // Skip the malformed SBOM, and read the others.
        }
      }
    } catch (AsamanException _) {
      // The wheel is corrupt. Leave the error report to the code that reads the rest of the wheel.
    }
    return sbom;
  }

  private void addDocument(JsonNode document) {
    Map<String, SbomComponent> componentsByRef = new HashMap<>();
    addComponents(document, componentsByRef);
    for (JsonNode entry : document.path("dependencies")) {
      SbomComponent component = componentsByRef.get(sanitizedString(entry.path("ref")));
      if (component != null) {
        Stream<String> refs = entry.path("dependsOn").valueStream().map(WheelSbom::sanitizedString);
        dependencies.put(
            component, refs.flatMap(ref -> Stream.ofNullable(componentsByRef.get(ref))).toList());
      }
    }
  }

  private void addComponents(JsonNode parent, Map<String, SbomComponent> componentsByRef) {
    Stream.of(
            parent.path("components").valueStream(),
            parent.path("packages").valueStream(),
            Stream.of(parent.at("/metadata/component")))
        .flatMap(nodes -> nodes)
        .filter(JsonNode::isObject)
        .forEach(node -> {
          SbomComponent component = parseComponent(node);
          if (!component.name().isEmpty()) {
            components.add(component);
            componentsByRef.put(sanitizedString(node.path("bom-ref")), component);
          }
          addComponents(node, componentsByRef);
        });
  }

  /// Parses a CycloneDX component or an SPDX package.
  private static SbomComponent parseComponent(JsonNode node) {
    List<String> identifiers =
        Stream.concat(
                Stream.of(node.path("purl"), node.path("cpe")),
                node.path("externalRefs")
                    .valueStream()
                    .map(reference -> reference.path("referenceLocator")))
            .map(WheelSbom::sanitizedString)
            .toList();
    SortedMap<String, String> hashes = new TreeMap<>();
    for (JsonNode hash : node.path("hashes")) {
      String algorithm = sanitizedString(hash.path("alg"));
      String hex = sanitizedString(hash.path("content"));
      if (HASH_DIGITS.containsKey(algorithm)
          && hex.matches("[0-9a-f]{" + HASH_DIGITS.get(algorithm) + "}")) {
        hashes.put(algorithm, hex);
      }
    }
    return new SbomComponent(
        sanitizedString(node.path("name")),
        sanitizedString(node.has("version") ? node.path("version") : node.path("versionInfo")),
        identifiers.stream()
            .filter(identifier -> identifier.matches("pkg:[a-z][\\w.-]*/[!-~]+"))
            .findFirst()
            .orElse(""),
        identifiers.stream().filter(CPE_PATTERN.asMatchPredicate()).toList(),
        Stream.concat(
                node.path("licenses").valueStream().map(WheelSbom::parseLicense),
                Stream.of(
                    SbomComponent.License.expression(
                        sanitizedString(node.path("licenseDeclared")))))
            .filter(license -> !license.text().isEmpty() && !license.text().equals("NOASSERTION"))
            .toList(),
        hashes,
        !sanitizedString(node.path("scope")).equals("excluded"));
  }

  private static SbomComponent.License parseLicense(JsonNode node) {
    JsonNode license = node.path("license");
    boolean hasId = license.has("id");
    return node.has("expression")
        ? SbomComponent.License.expression(sanitizedString(node.path("expression")))
        : new SbomComponent.License(sanitizedString(license.path(hasId ? "id" : "name")), hasId);
  }

  private static String sanitizedString(JsonNode node) {
    String text = node.stringValue("");
    return text.length() <= MAX_STRING_LENGTH ? DisplayTextSanitizer.escape(text) : "";
  }
}
