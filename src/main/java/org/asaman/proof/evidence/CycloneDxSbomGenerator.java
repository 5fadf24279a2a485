package org.asaman.proof.evidence;

import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.sbom.SbomComponent;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.proof.model.GitRepositoryCheckResult;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The CycloneDX 1.6 bill of materials (SBOM) of an application, for `asaman sbom` and `asaman
/// evidence`.
///
/// Its components are flat, as scanners skip nested ones. Build tools are only in its
/// `formulation`, so that no scanner reports them.
public final class CycloneDxSbomGenerator {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
          .build();
  private static final String APPLICATION = "application";

  /// Longer ones are texts, not names.
  private static final int LONGEST_LICENCE = 100;

  private final Application application;
  private final Map<SbomPythonPackage, SbomComponent> packages = new HashMap<>();
  private final Map<SbomPythonPackage, List<Requirement>> declared = new HashMap<>();
  private final Map<SbomWheelWithBuildInputs, EmbeddedLibraryAndCrateFinder> wheels =
      new LinkedHashMap<>();

  /// The libraries and crates of all wheels, by their references in the document.
  private final SortedMap<String, SbomComponent> embedded = new TreeMap<>();

  /// The application that the wheels belong to. Its version is empty if it states none.
  ///
  /// @param requirements the dependencies that it declares, with their extras
  public record Application(String name, String version, List<Requirement> requirements) {
    /// Reads the `pyproject.toml` of a folder. Without a name there, the application is called
    /// `fallback`.
    public static Application in(Path folder, String fallback) {
      return new Application(
          FirstPartyProjectDetector.readName(folder).map(ProjectName::value).orElse(fallback),
          FirstPartyProjectDetector.readVersion(folder).map(Version::toString).orElse(""),
          FirstPartyProjectDetector.readDependencies(folder));
    }
  }

  /// Reads the wheels. Their files are not needed afterwards.
  public CycloneDxSbomGenerator(Application application, List<SbomWheelWithBuildInputs> shipped)
      throws InterruptedException {
    this.application = application;
    Map<String, SbomWheelWithBuildInputs> byReference = new TreeMap<>();
    shipped.forEach(wheel -> byReference.putIfAbsent(wheel.wheel().id(), wheel));
    List<SbomWheelWithBuildInputs> sorted = List.copyOf(byReference.values());
    Iterator<EmbeddedLibraryAndCrateFinder> contents =
        ParallelTasks.map(
                Runtime.getRuntime().availableProcessors(),
                sorted,
                EmbeddedLibraryAndCrateFinder::new)
            .iterator();
    for (SbomWheelWithBuildInputs wheel : sorted) {
      wheels.put(wheel, contents.next());
      declared.put(
          wheel.wheel(),
          wheel.wheel().file().map(WheelMetadataReader::readRequirements).orElse(List.of()));
      Stream.concat(Stream.of(wheel.wheel()), wheel.tools().stream())
          .forEach(part -> packages.computeIfAbsent(part, CycloneDxSbomGenerator::component));
    }
    // Only some wheels say the licence of a crate, or that they do not ship it.
    wheels.values().stream()
        .flatMap(content -> content.all().stream())
        .forEach(component ->
            embedded.merge(
                reference(component),
                component,
                (first, second) ->
                    (first.shipped() ? first : second)
                        .withLicenses(
                            first.licenses().isEmpty() ? second.licenses() : first.licenses())));
  }

  /// The libraries that no scanner can match, as they have no CPE and no package of a Linux
  /// distribution.
  public List<String> librariesWithoutCpe() {
    return embedded.values().stream()
        .filter(SbomComponent::lacksCpe)
        .map(component ->
            component.name() + (component.version().isEmpty() ? " (version unknown)" : ""))
        .distinct()
        .sorted()
        .toList();
  }

  /// The wheels with machine code. Their builds may have linked code statically that no component
  /// names.
  public List<SbomPythonPackage> wheelsWithMachineCode() {
    return wheels.entrySet().stream()
        .filter(entry -> entry.getValue().hasMachineCode())
        .map(entry -> entry.getKey().wheel())
        .toList();
  }

  /// Renders the document. It depends only on the wheels and on these arguments.
  public String text(String asamanVersion, Optional<Instant> time) {
    ObjectNode document =
        JSON.createObjectNode()
            .put("bomFormat", "CycloneDX")
            .put("specVersion", "1.6")
            .put("version", 1);
    ObjectNode metadata = document.putObject("metadata");
    time.ifPresent(moment -> metadata.put("timestamp", moment.toString()));
    write(
        metadata.putObject("tools").putArray("components").addObject(),
        APPLICATION,
        SbomComponent.of("asaman", asamanVersion, ""));
    write(
            metadata.putObject("component"),
            APPLICATION,
            SbomComponent.of(application.name(), application.version(), ""))
        .put("bom-ref", APPLICATION);

    ArrayNode components = document.putArray("components");
    wheels.keySet().forEach(wheel -> writeWheel(components.addObject(), wheel));
    embedded.forEach(
        (reference, component) -> writeEmbedded(components.addObject(), reference, component));

    ArrayNode dependencies = document.putArray("dependencies");
    dependencies()
        .forEach((user, used) ->
            used.forEach(dependencies.addObject().put("ref", user).putArray("dependsOn")::add));

    if (!wheelsWithMachineCode().isEmpty()) {
      ArrayNode uncertain =
          document
              .putArray("compositions")
              .addObject()
              .put("aggregate", "unknown")
              .putArray("dependencies");
      wheelsWithMachineCode().forEach(wheel -> uncertain.add(wheel.id()));
    }
    ArrayNode builds = document.putArray("formulation");
    wheels.keySet().forEach(wheel -> writeBuild(builds, wheel));
    return JSON.writeValueAsString(document).replace("\r\n", "\n") + "\n";
  }

  /// Two builds of one library differ in their hashes. A crate has only one content.
  private static String reference(SbomComponent component) {
    return component.hasPurlType("cargo")
        ? SbomComponent.purl("cargo", component.name(), component.version())
        : (component.purl().isEmpty()
                ? (component.name() + " " + component.version()).strip()
                : component.purl())
            + "#"
            + component.hashes().getOrDefault("SHA-256", "");
  }

  private SortedMap<String, SortedSet<String>> dependencies() {
    SortedMap<String, SortedSet<String>> edges = new TreeMap<>();
    Function<String, SortedSet<String>> usedBy =
        reference -> edges.computeIfAbsent(reference, _ -> new TreeSet<>());
    Map<String, Set<ProjectName>> required = requirements();
    wheels.forEach((wheel, content) -> {
      String id = wheel.wheel().id();
      usedBy.apply(id).addAll(referencesOf(required.getOrDefault(id, Set.of())::contains));
      content.all().stream()
          .filter(SbomComponent::shipped)
          .forEach(component -> usedBy.apply(id).add(reference(component)));
      content
          .dependencies()
          .forEach((user, used) ->
              used.forEach(component -> usedBy.apply(reference(user)).add(reference(component))));
    });
    // A package that no other one requires is there because the application asks for it.
    usedBy
        .apply(APPLICATION)
        .addAll(
            referencesOf(name ->
                application.requirements().stream()
                        .anyMatch(requirement -> requirement.name().equals(name))
                    || required.values().stream().noneMatch(names -> names.contains(name))));
    edges.forEach((user, used) -> used.remove(user));
    return edges;
  }

  private List<String> referencesOf(Predicate<ProjectName> packages) {
    return wheels.keySet().stream()
        .map(SbomWheelWithBuildInputs::wheel)
        .filter(wheel -> packages.test(ProjectName.of(wheel.name())))
        .map(SbomPythonPackage::id)
        .toList();
  }

  /// Returns the packages that each wheel requires, with the extras that others ask of it.
  private Map<String, Set<ProjectName>> requirements() {
    Map<ProjectName, Set<String>> extras = new HashMap<>();
    Function<ProjectName, Set<String>> extrasOf =
        name -> extras.computeIfAbsent(name, _ -> new HashSet<>());
    application
        .requirements()
        .forEach(requirement -> extrasOf.apply(requirement.name()).addAll(requirement.extras()));
    Map<String, Set<ProjectName>> required = new HashMap<>();
    for (boolean changed = true; changed; ) {
      changed = false;
      for (var entry : declared.entrySet()) {
        ProjectName name = ProjectName.of(entry.getKey().name());
        for (Requirement requirement : entry.getValue()) {
          if (mayApply(requirement, extrasOf.apply(name))) {
            changed |= extrasOf.apply(requirement.name()).addAll(requirement.extras());
            if (!requirement.name().equals(name)) {
              required
                  .computeIfAbsent(entry.getKey().id(), _ -> new HashSet<>())
                  .add(requirement.name());
            }
          }
        }
      }
    }
    return required;
  }

  /// A marker that cannot be evaluated may hold.
  private static boolean mayApply(Requirement requirement, Set<String> extras) {
    return ExceptionTranslator.tryParse(() -> requirement.appliesTo(Marker.ANY_PLATFORM, extras))
        .orElse(true);
  }

  private void writeWheel(ObjectNode node, SbomWheelWithBuildInputs wheel) {
    write(node, "library", Objects.requireNonNull(packages.get(wheel.wheel())))
        .put("bom-ref", wheel.wheel().id());
    wheel
        .sdist()
        .ifPresent(sdist ->
            node.putArray("externalReferences")
                .addObject()
                .put("type", "source-distribution")
                .put("url", sdist.url().map(Object::toString).orElse(sdist.filename()))
                .putArray("hashes")
                .addObject()
                .put("alg", "SHA-256")
                .put("content", sdist.sha256()));
    wheel.wheel().repository().ifPresent(outcome -> repository(node, outcome));
    if (wheel.isPublished()) {
      addProperty(node, "asaman:origin", "published");
    }
  }

  private void writeEmbedded(ObjectNode node, String reference, SbomComponent component) {
    write(node, "library", component).put("bom-ref", reference);
    wheels.values().stream()
        .flatMap(content -> content.occurrences().stream())
        .filter(file -> reference(file.library()).equals(reference))
        .distinct()
        .forEach(file -> {
          ObjectNode occurrence =
              node.withObject("evidence")
                  .withArray("occurrences")
                  .addObject()
                  .put("location", file.path());
          file.sha256().ifPresent(hex -> occurrence.put("additionalContext", "SHA-256 " + hex));
        });
  }

  private void writeBuild(ArrayNode builds, SbomWheelWithBuildInputs wheel) {
    List<SbomComponent> tools =
        Stream.concat(
                wheel.tools().stream().map(packages::get),
                wheel.toolchain().stream().map(CycloneDxSbomGenerator::component))
            .distinct()
            .toList();
    if (!tools.isEmpty()) {
      ArrayNode used =
          builds
              .addObject()
              .put("bom-ref", "build of " + wheel.wheel().id())
              .putArray("components");
      tools.forEach(tool -> write(used.addObject(), "library", tool).put("scope", "excluded"));
    }
  }

  /// Only a verified repository becomes a reference: other tools take those as facts.
  private static void repository(ObjectNode component, GitRepositoryCheckResult outcome) {
    GitRepositoryCheckSbomProperties.of(outcome)
        .forEach((name, value) -> addProperty(component, "asaman:repository:" + name, value));
    outcome
        .source()
        .filter(_ -> outcome.status() == GitRepositoryCheckResult.Status.VERIFIED)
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

  private static ObjectNode write(ObjectNode node, String type, SbomComponent component) {
    node.put("type", type).put("name", component.name());
    if (!component.version().isEmpty()) {
      node.put("version", component.version());
    }
    if (!component.purl().isEmpty()) {
      node.put("purl", component.purl());
    }
    // CycloneDX has room for one CPE. Syft and Grype read further ones from this property.
    component.cpes().stream().limit(1).forEach(cpe -> node.put("cpe", cpe));
    component.cpes().stream().skip(1).forEach(cpe -> addProperty(node, "syft:cpe23", cpe));
    if (!component.shipped()) {
      node.put("scope", "excluded");
    }
    component
        .hashes()
        .forEach((algorithm, hex) ->
            node.withArray("hashes").addObject().put("alg", algorithm).put("content", hex));
    for (SbomComponent.License license : component.licenses()) {
      // The schema allows an expression only if it stands alone.
      ObjectNode entry = node.withArray("licenses").addObject();
      if (license.isExpression() && component.licenses().size() == 1) {
        entry.put("expression", license.text());
      } else {
        entry.putObject("license").put("name", license.text());
      }
    }
    return node;
  }

  private static void addProperty(ObjectNode node, String name, String value) {
    node.withArray("properties").addObject().put("name", name).put("value", value);
  }

  private static SbomComponent component(CondaPackage pin) {
    return SbomComponent.of(
            pin.name(),
            pin.version().orElse(""),
            pin.version()
                .map(version ->
                    SbomComponent.purl("conda", pin.name(), version) + "?channel=conda-forge")
                .orElse(""))
        .withHash("SHA-256", pin.content().hash());
  }

  private static SbomComponent component(SbomPythonPackage part) {
    SbomComponent component =
        SbomComponent.of(part.name(), part.version(), part.reference())
            .withHash("SHA-256", part.sha256());
    return part.file()
        .map(file ->
            component
                .withHash("SHA-512", FileHasher.hashFile(file, List.of("sha512")).getFirst().hex())
                .withLicenses(licenses(WheelMetadataReader.readHeaders(file))))
        .orElse(component);
  }

  /// What the package says of its licence: the SPDX expression, else names in words.
  private static List<SbomComponent.License> licenses(PackageMetadataHeaders metadata) {
    List<String> expression = metadata.values("License-Expression");
    if (!expression.isEmpty()) {
      return List.of(SbomComponent.License.expression(expression.getFirst()));
    }
    return Stream.concat(
            metadata.values("Classifier").stream()
                .filter(text -> text.startsWith("License :: "))
                .map(text -> text.substring(text.lastIndexOf(" :: ") + 4))
                .filter(name -> !name.equals("OSI Approved")),
            metadata.values("License").stream()
                .filter(text -> text.length() <= LONGEST_LICENCE && !text.contains("\n")))
        .filter(name -> !name.isBlank() && !name.equals("UNKNOWN"))
        .distinct()
        .map(SbomComponent.License::named)
        .toList();
  }
}
