package org.asaman.evidence;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.AppliedPatch;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.sbom.SbomComponent;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.index.FileHasher;
import org.asaman.host.pins.CondaPackage;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Generates the CycloneDX 1.6 SBOM of an application, for `asaman sbom` and `asaman evidence`.
public final class CycloneDxSbomGenerator {
  static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
          .build();
  private static final String APPLICATION = "application";

  /// The maximum length of a license name. A longer `License` field is assumed to hold the full
  /// license text.
  private static final int MAX_LICENSE_NAME_CHARS = 100;

  private final Application application;
  private final Map<SbomPythonPackage, SbomComponent> componentByPackage = new HashMap<>();
  private final Map<SbomPythonPackage, List<Requirement>> declaredRequirements = new HashMap<>();
  private final Map<SbomWheelEntry, WheelNativeDependencyScanner> findersByWheel =
      new LinkedHashMap<>();

  /// The native libraries and Rust crates inside all wheels, keyed by CycloneDX `bom-ref`.
  private final SortedMap<String, SbomComponent> embeddedComponents = new TreeMap<>();

  /// The application that the SBOM describes.
  ///
  /// @param version the declared version, or an empty string
  /// @param requirements the declared dependencies, with their extras
  public record Application(String name, String version, List<Requirement> requirements) {
    /// Reads the application's name, version and dependencies from the `pyproject.toml` in
    /// `directory`. Uses `fallbackName` if no name is declared.
    public static Application fromPyproject(Path directory, String fallbackName) {
      return new Application(
          FirstPartyProjectDetector.readName(directory)
              .map(ProjectName::value)
              .orElse(fallbackName),
          FirstPartyProjectDetector.readVersion(directory).map(Version::toString).orElse(""),
          FirstPartyProjectDetector.readDependencies(directory));
    }
  }

  /// Creates an SBOM generator for an application and its wheels. The wheel files are read
  /// immediately, so the caller may delete them afterwards.
  public CycloneDxSbomGenerator(Application application, List<SbomWheelEntry> shippedWheels)
      throws InterruptedException {
    this.application = application;
    Map<String, SbomWheelEntry> wheelsByBomRef = new TreeMap<>();
    shippedWheels.forEach(wheel -> wheelsByBomRef.putIfAbsent(wheel.wheel().bomRef(), wheel));
    List<SbomWheelEntry> sortedWheels = List.copyOf(wheelsByBomRef.values());
    Iterator<WheelNativeDependencyScanner> finders =
        ParallelTasks.map(
                Runtime.getRuntime().availableProcessors(),
                sortedWheels,
                WheelNativeDependencyScanner::new)
            .iterator();
    for (SbomWheelEntry wheel : sortedWheels) {
      findersByWheel.put(wheel, finders.next());
      declaredRequirements.put(
          wheel.wheel(),
          wheel.wheel().file().map(WheelMetadataReader::readRequirements).orElse(List.of()));
      Stream.concat(Stream.of(wheel.wheel()), wheel.buildDependencies().stream())
          .forEach(pythonPackage ->
              componentByPackage.computeIfAbsent(
                  pythonPackage, CycloneDxSbomGenerator::toComponent));
    }
    // Merge components that occur in several wheels, because only some wheels state a crate's
    // license. Those that no wheel ships go to `formulation`, because scanners ignore `scope`.
    findersByWheel.values().stream()
        .flatMap(finder -> finder.components().stream())
        .forEach(component ->
            embeddedComponents.merge(
                toBomRef(component),
                component,
                (first, second) ->
                    (first.shipped() ? first : second)
                        .withLicenses(
                            first.licenses().isEmpty() ? second.licenses() : first.licenses())));
    embeddedComponents.values().removeIf(component -> !component.shipped());
  }

  /// Returns the names of the native libraries that vulnerability scanners cannot identify. A
  /// scanner needs either a CPE (a product ID in vulnerability databases) or a package URL that it
  /// knows.
  public List<String> findLibrariesWithoutCpe() {
    return embeddedComponents.values().stream()
        .filter(SbomComponent::lacksCpe)
        .map(component ->
            component.name() + (component.version().isEmpty() ? " (version unknown)" : ""))
        .distinct()
        .sorted()
        .toList();
  }

  /// Returns the wheels that contain machine code. Such wheels may include statically linked
  /// libraries that the SBOM does not list.
  public List<SbomPythonPackage> findWheelsWithMachineCode() {
    return findersByWheel.entrySet().stream()
        .filter(entry -> entry.getValue().mayContainMachineCode())
        .map(entry -> entry.getKey().wheel())
        .toList();
  }

  /// Returns the advisories that the patches of the shipped wheels fix.
  public OpenVexDocument vex() {
    OpenVexDocument document = new OpenVexDocument(application.name());
    findersByWheel.forEach(
        (wheel, finder) -> document.addWheel(wheel.wheel(), finder.patchableComponents()));
    return document;
  }

  /// Renders the SBOM as JSON. The same wheels and arguments always produce the same output.
  public String toJson(String asamanVersion, Optional<Instant> time) {
    ObjectNode document =
        JSON.createObjectNode()
            .put("bomFormat", "CycloneDX")
            .put("specVersion", "1.6")
            .put("version", 1);
    ObjectNode metadata = document.putObject("metadata");
    time.ifPresent(timestamp -> metadata.put("timestamp", timestamp.toString()));
    writeComponent(
        metadata.putObject("tools").putArray("components").addObject(),
        APPLICATION,
        SbomComponent.of("asaman", asamanVersion, ""));
    writeComponent(
            metadata.putObject("component"),
            APPLICATION,
            SbomComponent.of(application.name(), application.version(), ""))
        .put("bom-ref", APPLICATION);

    // Keep the component list flat, because vulnerability scanners skip nested components.
    ArrayNode components = document.putArray("components");
    findersByWheel.keySet().forEach(wheel -> writeWheel(components.addObject(), wheel));
    embeddedComponents.forEach(
        (bomRef, component) -> writeEmbeddedComponent(components.addObject(), bomRef, component));

    ArrayNode dependencies = document.putArray("dependencies");
    buildDependencyGraph()
        .forEach((dependent, dependencyRefs) ->
            dependencyRefs.forEach(
                dependencies.addObject().put("ref", dependent).putArray("dependsOn")::add));

    if (!findWheelsWithMachineCode().isEmpty()) {
      ObjectNode composition = document.putArray("compositions").addObject();
      ArrayNode incompleteRefs = composition.put("aggregate", "unknown").putArray("dependencies");
      findWheelsWithMachineCode().forEach(wheel -> incompleteRefs.add(wheel.bomRef()));
    }
    // List build dependencies only under `formulation`, so that scanners do not report them as part
    // of the application.
    ArrayNode builds = document.putArray("formulation");
    findersByWheel.forEach((wheel, finder) -> writeBuildDependencies(builds, wheel, finder));
    return format(document);
  }

  /// Returns the same text on every operating system.
  static String format(ObjectNode document) {
    return JSON.writeValueAsString(document).replace("\r\n", "\n") + "\n";
  }

  /// Returns the component's unique ID in the SBOM, which CycloneDX calls `bom-ref`.
  private static String toBomRef(SbomComponent component) {
    // A library's ID includes its hash to distinguish builds. A crate is identified by name and
    // version alone, unless a patch may have changed it.
    return component.hasPurlType("cargo")
            && !WheelNativeDependencyScanner.isInPatchedWheel(component)
        ? SbomComponent.purl("cargo", component.name(), component.version())
        : (component.purl().isEmpty()
                ? (component.name() + " " + component.version()).strip()
                : component.purl())
            + "#"
            + component.hashes().getOrDefault("SHA-256", "");
  }

  private SortedMap<String, SortedSet<String>> buildDependencyGraph() {
    SortedMap<String, SortedSet<String>> edges = new TreeMap<>();
    Function<String, SortedSet<String>> dependenciesOf =
        bomRef -> edges.computeIfAbsent(bomRef, _ -> new TreeSet<>());
    Map<String, Set<ProjectName>> requiredNamesByWheel = resolveRequiredPackages();
    findersByWheel.forEach((wheel, finder) -> {
      String id = wheel.wheel().bomRef();
      SortedSet<String> dependencies = dependenciesOf.apply(id);
      dependencies.addAll(
          findWheelBomRefs(requiredNamesByWheel.getOrDefault(id, Set.of())::contains));
      finder.components().stream()
          .filter(SbomComponent::shipped)
          .forEach(component -> dependencies.add(toBomRef(component)));
      finder
          .buildDependencyGraph()
          .forEach((dependent, usedComponents) ->
              usedComponents.stream()
                  .filter(component -> isListed(dependent) && isListed(component))
                  .forEach(component ->
                      dependenciesOf.apply(toBomRef(dependent)).add(toBomRef(component))));
    });
    // Treat a package that no other package requires as a direct dependency of the application.
    dependenciesOf
        .apply(APPLICATION)
        .addAll(
            findWheelBomRefs(name ->
                application.requirements().stream()
                        .anyMatch(requirement -> requirement.name().equals(name))
                    || requiredNamesByWheel.values().stream()
                        .noneMatch(names -> names.contains(name))));
    edges.forEach((dependent, dependencyRefs) -> dependencyRefs.remove(dependent));
    return edges;
  }

  private boolean isListed(SbomComponent component) {
    return embeddedComponents.containsKey(toBomRef(component));
  }

  private List<String> findWheelBomRefs(Predicate<ProjectName> nameFilter) {
    return findersByWheel.keySet().stream()
        .map(SbomWheelEntry::wheel)
        .filter(wheel -> nameFilter.test(ProjectName.of(wheel.name())))
        .map(SbomPythonPackage::bomRef)
        .toList();
  }

  /// Returns the direct dependencies of each wheel, keyed by the wheel's ID in the SBOM.
  private Map<String, Set<ProjectName>> resolveRequiredPackages() {
    // Include the dependencies of each extra that the application or another wheel requests.
    Map<ProjectName, Set<String>> extras = new HashMap<>();
    Function<ProjectName, Set<String>> extrasOf =
        name -> extras.computeIfAbsent(name, _ -> new HashSet<>());
    application
        .requirements()
        .forEach(requirement -> extrasOf.apply(requirement.name()).addAll(requirement.extras()));
    Map<String, Set<ProjectName>> requiredNamesByWheel = new HashMap<>();
    for (boolean changed = true; changed; ) {
      changed = false;
      for (var entry : declaredRequirements.entrySet()) {
        ProjectName name = ProjectName.of(entry.getKey().name());
        for (Requirement requirement : entry.getValue()) {
          if (mayApply(requirement, extrasOf.apply(name))) {
            changed |= extrasOf.apply(requirement.name()).addAll(requirement.extras());
            if (!requirement.name().equals(name)) {
              requiredNamesByWheel
                  .computeIfAbsent(entry.getKey().bomRef(), _ -> new HashSet<>())
                  .add(requirement.name());
            }
          }
        }
      }
    }
    return requiredNamesByWheel;
  }

  /// Returns true if the requirement's environment marker can be true on some platform, or cannot
  /// be evaluated.
  private static boolean mayApply(Requirement requirement, Set<String> extras) {
    return ExceptionTranslator.tryParse(() -> requirement.appliesTo(Marker.ANY_PLATFORM, extras))
        .orElse(true);
  }

  private void writeWheel(ObjectNode node, SbomWheelEntry wheel) {
    writeComponent(node, "library", Objects.requireNonNull(componentByPackage.get(wheel.wheel())))
        .put("bom-ref", wheel.wheel().bomRef());
    wheel
        .sdist()
        .ifPresent(sdist -> {
          String url = sdist.url().map(Object::toString).orElse(sdist.filename());
          addHash(addReference(node, "source-distribution", url), "SHA-256", sdist.sha256());
        });
    wheel.wheel().repositoryCheck().ifPresent(result -> writeRepositoryCheck(node, result));
    writePatches(node, wheel.wheel().patches());
    if (wheel.isPublished()) {
      addProperty(node, "asaman:origin", "published");
    }
  }

  private void writeEmbeddedComponent(ObjectNode node, String bomRef, SbomComponent component) {
    writeComponent(node, "library", component).put("bom-ref", bomRef);
    findersByWheel.values().stream()
        .flatMap(finder -> finder.occurrences().stream())
        .filter(file -> toBomRef(file.library()).equals(bomRef))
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

  private void writeBuildDependencies(
      ArrayNode builds, SbomWheelEntry wheel, WheelNativeDependencyScanner finder) {
    Map<SbomComponent, List<AppliedPatch>> patchesByDependency = new LinkedHashMap<>();
    wheel
        .buildDependencies()
        .forEach(tool -> patchesByDependency.put(componentByPackage.get(tool), tool.patches()));
    Stream.concat(
            wheel.toolchain().stream().map(CycloneDxSbomGenerator::toComponent),
            finder.components().stream().filter(component -> !component.shipped()))
        .forEach(component -> patchesByDependency.putIfAbsent(component, List.of()));
    if (!patchesByDependency.isEmpty()) {
      ArrayNode dependencyNodes =
          builds
              .addObject()
              .put("bom-ref", "build of " + wheel.wheel().bomRef())
              .putArray("components");
      patchesByDependency.forEach((buildDependency, patches) ->
          writePatches(
              writeComponent(dependencyNodes.addObject(), "library", buildDependency)
                  .put("scope", "excluded"),
              patches));
    }
  }

  private static void writePatches(ObjectNode component, List<AppliedPatch> patches) {
    if (patches.isEmpty()) {
      return;
    }
    ObjectNode pedigree = component.withObject("pedigree");
    for (AppliedPatch patch : patches) {
      // The other types state where a patch comes from, which the settings do not say.
      ObjectNode node = pedigree.withArray("patches").addObject().put("type", "unofficial");
      String url = URLEncoder.encode(patch.name(), StandardCharsets.UTF_8);
      node.putObject("diff").put("url", url.replace("+", "%20").replace("%2F", "/"));
      for (String advisory : patch.fixes()) {
        node.withArray("resolves").addObject().put("type", "security").put("id", advisory);
      }
    }
    // CycloneDX has no field for the hash of a patch.
    pedigree.put(
        "notes",
        patches.stream()
            .map(patch -> patch.name() + " sha256:" + patch.sha256())
            .collect(Collectors.joining("\n")));
  }

  /// Adds to an SBOM component the result of comparing the package with its Git repository.
  private static void writeRepositoryCheck(
      ObjectNode component, GitRepositoryCheckResult checkResult) {
    GitComparisonResultSerializer.toProperties(checkResult)
        .forEach((name, value) -> addProperty(component, "asaman:repository:" + name, value));
    // Add the `vcs` reference and the commit only if they were verified, because other tools treat
    // them as facts.
    if (checkResult.source().isPresent() && checkResult.isVerified()) {
      GitRepositoryCheckResult.SourceRevision source = checkResult.source().get();
      if (source.repositoryUrl().contains("://")) {
        ObjectNode _ = addReference(component, "vcs", source.repositoryUrl());
      }
      ArrayNode commits = component.withObject("pedigree").putArray("commits");
      commits.addObject().put("uid", source.commit().orElseThrow());
    }
  }

  private static ObjectNode writeComponent(ObjectNode node, String type, SbomComponent component) {
    node.put("type", type).put("name", component.name());
    if (!component.version().isEmpty()) {
      node.put("version", component.version());
    }
    if (!component.purl().isEmpty()) {
      node.put("purl", component.purl());
    }
    // CycloneDX allows one CPE identifier per component. The scanners Syft and Grype read
    // additional CPEs from the `syft:cpe23` property.
    component.cpes().stream().limit(1).forEach(cpe -> node.put("cpe", cpe));
    component.cpes().stream().skip(1).forEach(cpe -> addProperty(node, "syft:cpe23", cpe));
    if (component.isSystemPackage()
        && !component.isMatchedByPurl()
        && !component.cpes().isEmpty()) {
      // Grype ignores the CPEs of a system package, unless it is given another type.
      addProperty(node, "syft:package:type", "binary");
    }
    component.hashes().forEach((algorithm, hex) -> addHash(node, algorithm, hex));
    for (SbomComponent.License license : component.licenses()) {
      // The CycloneDX schema allows an SPDX expression only as a component's sole license entry.
      ObjectNode entry = node.withArray("licenses").addObject();
      if (license.isExpression() && component.licenses().size() == 1) {
        entry.put("expression", license.text());
      } else {
        entry.putObject("license").put("name", license.text());
      }
    }
    return node;
  }

  private static ObjectNode addReference(ObjectNode node, String type, String url) {
    return node.withArray("externalReferences").addObject().put("type", type).put("url", url);
  }

  private static void addHash(ObjectNode node, String algorithm, String hex) {
    node.withArray("hashes").addObject().put("alg", algorithm).put("content", hex);
  }

  private static void addProperty(ObjectNode node, String name, String value) {
    node.withArray("properties").addObject().put("name", name).put("value", value);
  }

  private static SbomComponent toComponent(CondaPackage condaPackage) {
    String name = condaPackage.name();
    String version = condaPackage.version().orElse("");
    String purl =
        condaPackage.version().isEmpty()
            ? ""
            : SbomComponent.purl("conda", name, version) + "?channel=conda-forge";
    return SbomComponent.of(name, version, purl).withHash("SHA-256", condaPackage.content().hash());
  }

  private static SbomComponent toComponent(SbomPythonPackage pythonPackage) {
    SbomComponent component =
        SbomComponent.of(pythonPackage.name(), pythonPackage.version(), pythonPackage.packageUrl())
            .withHash("SHA-256", pythonPackage.sha256());
    Path file = pythonPackage.file().orElse(null);
    return file == null
        ? component
        : component
            .withHash("SHA-512", FileHasher.hashFile(file, List.of("sha512")).getFirst().hex())
            .withLicenses(readLicenses(WheelMetadataReader.readHeaders(file)));
  }

  /// Returns the package's SPDX `License-Expression`, or else the license names from its
  /// classifiers and `License` field.
  private static List<SbomComponent.License> readLicenses(PackageMetadataHeaders metadata) {
    List<String> expression = metadata.values("License-Expression");
    if (!expression.isEmpty()) {
      return List.of(SbomComponent.License.expression(expression.getFirst()));
    }
    return Stream.concat(
            metadata.values("Classifier").stream()
                .filter(classifier -> classifier.startsWith("License :: "))
                .map(classifier -> classifier.substring(classifier.lastIndexOf(" :: ") + 4))
                .filter(name -> !name.equals("OSI Approved")),
            metadata.values("License").stream()
                .filter(text -> text.length() <= MAX_LICENSE_NAME_CHARS && !text.contains("\n")))
        .filter(name -> !name.isBlank() && !name.equals("UNKNOWN"))
        .distinct()
        .map(SbomComponent.License::named)
        .toList();
  }
}
