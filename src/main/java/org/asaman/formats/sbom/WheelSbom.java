package org.asaman.formats.sbom;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PrintableText;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// What the CycloneDX and SPDX files inside a wheel say (PEP 770). They are untrusted, so a value
/// without the right form is left out.
///
/// @param dependencies the components that each one uses, as far as the files say
public record WheelSbom(List<SbomComponent> components, Map<SbomComponent, List<SbomComponent>> dependencies) {
  private static final int MOST_FILES = 20;
  private static final int MOST_BYTES = 16 << 20;
  private static final int LONGEST_TEXT = 1024;
  private static final Map<String, Integer> HASH_DIGITS =
      Map.of("SHA-1", 40, "SHA-256", 64, "SHA-384", 96, "SHA-512", 128);
  private static final Pattern CPE = Pattern.compile("cpe:2\\.3:[aho](:[!-9;-~]++){10}");

  /// Reads the files of a wheel. One that cannot be read names nothing.
  public static WheelSbom read(Path wheel) {
    WheelSbom sbom = new WheelSbom(new ArrayList<>(), new LinkedHashMap<>());
    try (ZipArchive archive = ZipArchive.open(wheel, ArchiveLimits.DEFAULT)) {
      for (ZipMember member :
          archive.members().stream()
              .filter(file -> file.name().matches("[^/]+\\.dist-info/sboms/.*\\.json"))
              .limit(MOST_FILES)
              .toList()) {
        try (InputStream in = archive.read(member)) {
          sbom.add(JsonMapper.shared().readTree(in.readNBytes(MOST_BYTES)));
        } catch (JacksonException _) {
          // The other files still count.
        }
      }
    } catch (IOException | AsamanException _) {
      // Whoever reads the wheel's own files reports that it is damaged.
    }
    return sbom;
  }

  private void add(JsonNode document) {
    Map<String, SbomComponent> byReference = new HashMap<>();
    addComponents(document, byReference);
    for (JsonNode entry : document.path("dependencies")) {
      Optional.ofNullable(byReference.get(text(entry.path("ref"))))
          .ifPresent(user ->
              dependencies.put(
                  user,
                  entry
                      .path("dependsOn")
                      .valueStream()
                      .flatMap(reference -> Stream.ofNullable(byReference.get(text(reference))))
                      .toList()));
    }
  }

  private void addComponents(JsonNode parent, Map<String, SbomComponent> byReference) {
    Stream.of(
            parent.path("components").valueStream(),
            parent.path("packages").valueStream(),
            Stream.of(parent.at("/metadata/component")))
        .flatMap(nodes -> nodes)
        .filter(JsonNode::isObject)
        .forEach(node -> {
          SbomComponent component = component(node);
          if (!component.name().isEmpty()) {
            components.add(component);
            byReference.put(text(node.path("bom-ref")), component);
          }
          addComponents(node, byReference);
        });
  }

  /// Reads a component of CycloneDX, or a package of SPDX.
  private static SbomComponent component(JsonNode node) {
    List<String> identifiers =
        Stream.concat(
                Stream.of(node.path("purl"), node.path("cpe")),
                node.path("externalRefs")
                    .valueStream()
                    .map(reference -> reference.path("referenceLocator")))
            .map(WheelSbom::text)
            .toList();
    SortedMap<String, String> hashes = new TreeMap<>();
    for (JsonNode hash : node.path("hashes")) {
      String algorithm = text(hash.path("alg"));
      String hex = text(hash.path("content"));
      if (HASH_DIGITS.containsKey(algorithm)
          && hex.matches("[0-9a-f]{" + HASH_DIGITS.get(algorithm) + "}")) {
        hashes.put(algorithm, hex);
      }
    }
    return new SbomComponent(
        text(node.path("name")),
        text(node.has("version") ? node.path("version") : node.path("versionInfo")),
        identifiers.stream()
            .filter(identifier -> identifier.matches("pkg:[a-z][\\w.-]*/[!-~]+"))
            .findFirst()
            .orElse(""),
        identifiers.stream().filter(CPE.asMatchPredicate()).toList(),
        Stream.concat(
                node.path("licenses").valueStream().map(WheelSbom::license),
                Stream.of(SbomComponent.License.expression(text(node.path("licenseDeclared")))))
            .filter(license -> !license.text().isEmpty() && !license.text().equals("NOASSERTION"))
            .toList(),
        hashes,
        !text(node.path("scope")).equals("excluded"));
  }

  private static SbomComponent.License license(JsonNode node) {
    return node.has("expression")
        ? SbomComponent.License.expression(text(node.path("expression")))
        : new SbomComponent.License(
            text(node.at(node.path("license").has("id") ? "/license/id" : "/license/name")),
            node.path("license").has("id"));
  }

  private static String text(JsonNode node) {
    String text = node.stringValue("");
    return text.length() <= LONGEST_TEXT ? PrintableText.escape(text) : "";
  }
}
