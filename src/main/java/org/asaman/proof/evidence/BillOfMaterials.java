package org.asaman.proof.evidence;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.index.Hashes;
import org.asaman.engine.toolchain.CondaPackage;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.requirements.MetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.wheel.WheelMetadata;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.recipe.Recipe;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// A CycloneDX 1.6 bill of materials: the wheels of an application, and what each was built with.
final class BillOfMaterials {
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  /// Longer ones are texts, not names.
  private static final int LONGEST_LICENCE = 100;

  private final ObjectNode document = JSON.createObjectNode();
  private final ArrayNode components;
  private final ArrayNode builds;
  private final Map<Part, List<Requirement>> wheels = new LinkedHashMap<>();

  BillOfMaterials(Author author) {
    document.put("bomFormat", "CycloneDX").put("specVersion", "1.6").put("version", 1);
    ObjectNode metadata = document.putObject("metadata").put("timestamp", author.time().toString());
    metadata
        .putObject("tools")
        .putArray("components")
        .addObject()
        .put("type", "application")
        .put("name", "asaman")
        .put("version", author.version());
    components = document.putArray("components");
    builds = document.putArray("formulation");
  }

  void add(
      Part wheel,
      Optional<Recipe.ListedFile> source,
      List<Part> tools,
      List<CondaPackage> toolchain,
      List<BuildRecord.Graft> bundled) {
    ObjectNode component = component(components, wheel).put("bom-ref", wheel.id());
    source.ifPresent(sdist -> {
      ObjectNode reference = component.putArray("externalReferences").addObject();
      reference
          .put("type", "source-distribution")
          .put("url", sdist.url().map(Object::toString).orElse(sdist.filename()));
      hash(reference.putArray("hashes"), "SHA-256", sdist.sha256());
    });
    wheel.repository().ifPresent(outcome -> repository(component, outcome));
    wheel
        .file()
        .map(file -> EmbeddedLibrary.in(file, bundled))
        .orElse(List.of())
        .forEach(library -> embedded(component, library, bundled));
    wheels.put(wheel, wheel.file().map(BillOfMaterials::requirements).orElse(List.of()));
    if (!tools.isEmpty() || !toolchain.isEmpty()) {
      ObjectNode build = builds.addObject().put("bom-ref", "build of " + wheel.id());
      ArrayNode used = build.putArray("components");
      tools.forEach(tool -> component(used, tool));
      toolchain.forEach(one -> toolchainPackage(used, one));
    }
  }

  void markPublished(Part wheel) {
    components
        .valueStream()
        .filter(one -> one.path("bom-ref").asString("").equals(wheel.id()))
        .forEach(one ->
            one.withArray("properties")
                .addObject()
                .put("name", "asaman:origin")
                .put("value", "published"));
  }

  private static void toolchainPackage(ArrayNode list, CondaPackage one) {
    ObjectNode component = list.addObject().put("type", "library").put("name", one.name());
    one.version()
        .ifPresent(version ->
            component
                .put("version", version)
                .put(
                    "purl",
                    Provenance.purl("conda", one.name(), version) + "?channel=conda-forge"));
    hash(component.putArray("hashes"), "SHA-256", one.content().hash());
  }

  private static void embedded(
      ObjectNode wheel, EmbeddedLibrary library, List<BuildRecord.Graft> bundled) {
    ObjectNode component =
        wheel
            .withArray("components")
            .addObject()
            .put("type", "library")
            .put("name", library.name());
    library.version().ifPresent(version -> component.put("version", version));
    bundled.stream()
        .filter(graft -> graft.file().equals(library.path()))
        .flatMap(graft -> graft.owner().stream())
        .forEach(owner -> {
          component.put("version", owner.version()).put("purl", Provenance.purl(owner));
          owner
              .license()
              .ifPresent(name ->
                  component
                      .putArray("licenses")
                      .addObject()
                      .putObject("license")
                      .put("name", name));
        });
    library.sha256().ifPresent(hex -> hash(component.putArray("hashes"), "SHA-256", hex));
    component
        .putObject("evidence")
        .putArray("occurrences")
        .addObject()
        .put("location", library.path());
  }

  /// Only a verified repository becomes a reference: other tools take those as facts.
  private static void repository(ObjectNode component, RepositoryOutcome outcome) {
    ArrayNode properties = component.putArray("properties");
    RepositoryFacts.of(outcome)
        .forEach((name, value) ->
            properties.addObject().put("name", "asaman:repository:" + name).put("value", value));
    outcome
        .source()
        .filter(_ -> outcome.status() == RepositoryOutcome.Status.VERIFIED)
        .ifPresent(source -> {
          if (source.repository().contains("://")) {
            component
                .withArray("externalReferences")
                .addObject()
                .put("type", "vcs")
                .put("url", source.repository());
          }
          component
              .putObject("pedigree")
              .putArray("commits")
              .addObject()
              .put("uid", source.commit().orElseThrow());
        });
  }

  String text() {
    ArrayNode dependencies = document.putArray("dependencies");
    wheels.forEach((wheel, requirements) -> {
      ArrayNode needed = dependencies.addObject().put("ref", wheel.id()).putArray("dependsOn");
      wheels.keySet().stream()
          .filter(other ->
              requirements.stream()
                  .anyMatch(one -> one.name().equals(ProjectName.of(other.name()))))
          .map(Part::id)
          .distinct()
          .forEach(needed::add);
    });
    return JSON.writeValueAsString(document) + "\n";
  }

  /// What a wheel requires on any platform, without its extras.
  private static List<Requirement> requirements(Path wheel) {
    return WheelMetadata.requirements(wheel).stream()
        .filter(one -> one.marker().filter(marker -> marker.toString().contains("extra")).isEmpty())
        .toList();
  }

  private static ObjectNode component(ArrayNode list, Part part) {
    ObjectNode component = list.addObject().put("type", "library");
    component.put("name", part.name()).put("version", part.version()).put("purl", part.reference());
    ArrayNode hashes = component.putArray("hashes");
    if (!part.sha256().isEmpty()) {
      hash(hashes, "SHA-256", part.sha256());
    }
    part.file()
        .ifPresent(file -> {
          hash(hashes, "SHA-512", Hashes.of(file, List.of("sha512")).getFirst().hex());
          licences(component, WheelMetadata.of(file));
        });
    return component;
  }

  private static void hash(ArrayNode hashes, String algorithm, String hex) {
    hashes.addObject().put("alg", algorithm).put("content", hex);
  }

  /// What the package says of its licence: the SPDX expression, else names in words.
  private static void licences(ObjectNode component, MetadataHeaders metadata) {
    List<String> expression = metadata.all("License-Expression");
    if (!expression.isEmpty()) {
      component.putArray("licenses").addObject().put("expression", expression.getFirst());
      return;
    }
    List<String> names =
        Stream.concat(
                metadata.all("Classifier").stream()
                    .filter(text -> text.startsWith("License :: "))
                    .map(text -> text.substring(text.lastIndexOf(" :: ") + 4))
                    .filter(name -> !name.equals("OSI Approved")),
                metadata.all("License").stream()
                    .filter(text -> text.length() <= LONGEST_LICENCE && !text.contains("\n")))
            .filter(name -> !name.isBlank() && !name.equals("UNKNOWN"))
            .distinct()
            .toList();
    if (!names.isEmpty()) {
      ArrayNode licences = component.putArray("licenses");
      names.forEach(name -> licences.addObject().putObject("license").put("name", name));
    }
  }
}
