package org.asaman.evidence;

import static org.asaman.formats.evidence.AttestationRejectionReason.rejectUnless;
import static org.asaman.formats.evidence.InTotoStatement.stringAt;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.check.result.recipe.PublisherBuildSettings;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.check.result.recipe.RebuiltWheelInfo;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.AppliedPatch;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.AttestationRejectedException;
import org.asaman.formats.evidence.AttestationRejectionReason;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.evidence.OssRebuildAttestation;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.formats.sbom.SbomComponent;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.pins.PinnedToolchain;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/// A SLSA Provenance v1 attestation, in which a builder states how it built a wheel.
///
/// @param sha256 the hash of the wheel that the builder produced
/// @param sdistSha256 the hash of the sdist, or empty if the wheel was built from a Git repository
/// @param rulesVersion the version of asaman's verification rules that the builder used
/// @param comparison the result of comparing the built wheel with the published wheel; present only
///   for a rebuild
public record SlsaProvenance(
    String fileName,
    String sha256,
    Optional<String> sdistSha256,
    Instant finishTime,
    JsonNode buildParameters,
    int rulesVersion,
    Optional<PublishedWheelComparison> comparison) {
  private static final String RESULT_IGNORING_MINOR_FINDINGS_KEY = "without-inert-files";
  static final String PREDICATE_TYPE = "https://slsa.dev/provenance/v1";

  /// The kind of build that an attestation describes: an ordinary build, or the rebuild of a
  /// published wheel.
  public enum BuildType {
    /// A build that `asaman build` ran.
    BUILD("build"),
    /// A rebuild that was run to verify a published wheel.
    REBUILD("rebuild");

    final String label;

    BuildType(String label) {
      this.label = label;
    }

    String uri() {
      return "urn:asaman:" + label + ":1";
    }
  }

  /// The result of comparing a published wheel with its rebuild, as stated in an attestation.
  ///
  /// @param result how closely the wheels match, counting `minorDifferences`, so that no reader of
  ///   the attestation overestimates the match
  /// @param summary the differences in one line
  /// @param lenientResult the better result, if any, that ignoring `minorDifferences` would give
  /// @param hasDifferentInstructions true if the machine code differs but was proven to behave the
  ///   same, which is a weaker proof than equal instructions
  /// @param rulesVersion the version of asaman's verification rules, or 0 if unknown
  /// @param repositoryCheck the result of comparing the release with its Git repository
  public record PublishedWheelComparison(
      String fileName,
      String sha256,
      WheelMatchLevel result,
      String summary,
      Optional<WheelMatchLevel> lenientResult,
      List<String> minorDifferences,
      boolean hasDifferentInstructions,
      int rulesVersion,
      Optional<GitRepositoryCheckResult> repositoryCheck) {}

  /// Returns true if the rebuild called the project's declared build backend with no extra options.
  boolean isPlainRebuild() {
    return !buildParameters
            .path("front-end")
            .asString("")
            .equals(PublisherBuildSettings.FrontEnd.BDIST_WHEEL.toString())
        && buildParameters.path("extensions").asBoolean(true)
        && Stream.of("switches", "options", "mypyc")
            .allMatch(key -> buildParameters.path(key).isEmpty());
  }

  /// Creates the unsigned provenance statement for a wheel that `asaman build` produced.
  static InTotoStatement createBuildStatement(BuildRecord record, AttestationAuthor author) {
    BuildRecord.Inputs inputs = record.inputs();
    DependencyList dependencies = new DependencyList();
    inputs.buildRequirements().forEach(dependencies::addWheel);
    inputs
        .pinnedToolchain()
        .map(toolchain -> PinnedToolchain.parse(toolchain.spec(), toolchain.packages()))
        .ifPresent(dependencies::addToolchain);
    AppliedPatch.listedIn(inputs.buildSystem().settings(), PackageBuildConfig.NONE)
        .forEach(patch -> dependencies.add("patch " + patch.name(), "", patch.sha256()));
    inputs.crates().forEach(dependencies::addCrate);
    inputs
        .repair()
        .ifPresent(repair -> {
          repair.tools().forEach(dependencies::addWheel);
          repair.grafted().forEach(dependencies::addBundledLibrary);
        });
    inputs.root().ifPresent(root -> dependencies.addRootFileSystem(root.digest()));
    if (!inputs.toolchain().isEmpty()) {
      String toolchainLines = String.join("\n", inputs.toolchain());
      dependencies.add("compilers and libraries", "", Digest.ofUtf8(toolchainLines).hash());
    }
    dependencies.add("Python " + inputs.python().version(), "", record.run().interpreter());
    dependencies.add(ACTION_DEPENDENCY_NAME, "", record.run().action().replaceFirst("/.*", ""));
    RebuildRecipe.PublishedFile sdist =
        new RebuildRecipe.PublishedFile(
            inputs.sdist().filename(), inputs.sdist().sha256(), Optional.empty());
    ObjectNode predicate =
        createPredicate(
            BuildType.BUILD,
            SbomComponent.purl("pypi", inputs.name(), inputs.version()),
            sdist,
            record.inputsJson(),
            dependencies,
            author);
    return new InTotoStatement(
        record.wheel().filename(), record.wheel().sha256(), PREDICATE_TYPE, predicate);
  }

  /// Creates the unsigned provenance statement for a rebuilt wheel, including its comparison with
  /// the published wheel.
  ///
  /// @param recipe the inputs and settings of the rebuild
  static InTotoStatement createRebuildStatement(
      RebuildRecipe recipe,
      RebuiltWheelInfo rebuiltWheel,
      PublishedWheelComparison comparison,
      AttestationAuthor author) {
    DependencyList dependencies = new DependencyList();
    for (RebuildRecipe.BuildDependencyWheel tool : recipe.tools()) {
      String purl = SbomComponent.purl("pypi", tool.name(), tool.version());
      dependencies.add(tool.filename(), purl, tool.sha256());
    }
    recipe.toolchain().ifPresent(dependencies::addToolchain);
    rebuiltWheel.libraries().forEach(dependencies::addBundledLibrary);
    rebuiltWheel.crates().forEach(dependencies::addCrate);
    recipe.root().ifPresent(dependencies::addRootFileSystem);
    dependencies.add(ACTION_DEPENDENCY_NAME, "", rebuiltWheel.action());
    ObjectNode predicate =
        createPredicate(
            BuildType.REBUILD,
            SbomComponent.purl("pypi", recipe.name(), recipe.version()),
            recipe.sdist(),
            recipe.toJson(),
            dependencies,
            author);
    ObjectNode byproduct =
        ((ObjectNode) predicate.path("runDetails")).putArray("byproducts").addObject();
    byproduct
        .put("name", comparison.fileName())
        .putObject("digest")
        .put("sha256", comparison.sha256());
    ObjectNode annotations = byproduct.putObject("annotations");
    annotations
        .put("result", comparison.result().toString())
        .put("what", comparison.summary())
        .put("rules", comparison.rulesVersion());
    if (comparison.hasDifferentInstructions()) {
      annotations.put(VerificationResultCause.OTHER_INSTRUCTIONS.toString(), true);
    }
    comparison.minorDifferences().forEach(text -> annotations.withArrayProperty("notes").add(text));
    comparison
        .lenientResult()
        .ifPresent(
            result -> annotations.put(RESULT_IGNORING_MINOR_FINDINGS_KEY, result.toString()));
    comparison
        .repositoryCheck()
        .map(GitComparisonResultSerializer::toProperties)
        .ifPresent(properties -> properties.forEach(annotations.putObject("repository")::put));
    // The statement's subject is the rebuilt wheel, never the published wheel. So a tool that
    // checks only the subject and the signature cannot mistake a failed comparison for approval.
    return new InTotoStatement(
        rebuiltWheel.filename(), rebuiltWheel.sha256(), PREDICATE_TYPE, predicate);
  }

  private static final String ACTION_DEPENDENCY_NAME = "action";

  private static ObjectNode createPredicate(
      BuildType buildType,
      String purl,
      RebuildRecipe.PublishedFile sdist,
      JsonNode buildParameters,
      DependencyList dependencies,
      AttestationAuthor author) {
    ObjectNode predicate = JsonMapper.shared().createObjectNode();
    ObjectNode definition =
        predicate.putObject("buildDefinition").put("buildType", buildType.uri());
    ObjectNode sdistDescriptor = definition.putObject("externalParameters").putObject("source");
    sdistDescriptor.put("name", sdist.filename()).put("uri", purl);
    sdistDescriptor.putObject("digest").put("sha256", sdist.sha256());
    definition.set("internalParameters", buildParameters);
    definition
        .putArray("resolvedDependencies")
        .add(sdistDescriptor.deepCopy())
        .addAll(dependencies.json);
    ObjectNode runDetails = predicate.putObject("runDetails");
    author.writeIdentity(runDetails.putObject("builder"));
    runDetails.putObject("metadata").put("finishedOn", author.time().toString());
    return predicate;
  }

  static String toPackageUrl(BuildRecord.Owner owner) {
    return owner.type().equals("conda")
        ? SbomComponent.purl(owner.type(), owner.name(), owner.version())
            + "?channel="
            + owner.distribution()
        : SbomComponent.purl(
            owner.type(), owner.distribution() + "/" + owner.name(), owner.version());
  }

  /// Builds the `resolvedDependencies` array of a provenance statement.
  private static final class DependencyList {
    final ArrayNode json = JsonMapper.shared().createArrayNode();

    void add(String name, String uri, String sha256) {
      ObjectNode dependency = json.addObject().put("name", name);
      if (!uri.isEmpty()) {
        dependency.put("uri", uri);
      }
      dependency.putObject("digest").put("sha256", sha256);
    }

    void addWheel(BuildRecord.Requirement wheel) {
      add(
          wheel.filename(),
          SbomComponent.purl("pypi", wheel.name(), wheel.version()),
          wheel.sha256());
    }

    void addBundledLibrary(BuildRecord.Graft library) {
      String purl = library.owner().map(SlsaProvenance::toPackageUrl).orElse("");
      add(library.path(), purl, library.sha256());
    }

    /// Adds a Rust crate, given in the form `NAME VERSION sha256:HASH`.
    void addCrate(String crate) {
      String[] fields = crate.split(" ");
      add(
          fields[0] + "-" + fields[1] + ".crate",
          SbomComponent.purl("cargo", fields[0], fields[1]),
          fields[2].replaceFirst("^sha256:", ""));
    }

    void addToolchain(PinnedToolchain toolchain) {
      toolchain.packages().forEach(tool -> add(tool.fileName(), "", tool.content().hash()));
    }

    void addRootFileSystem(String digest) {
      add("root file system", "", digest.replaceFirst("/.*", ""));
    }
  }

  /// Verifies the signature of an attestation and parses its provenance.
  ///
  /// @throws AttestationRejectedException if the signature, the build type or a required field is
  ///   invalid
  static SlsaProvenance readVerified(byte[] content, VerifyingKey key, BuildType buildType)
      throws AttestationRejectedException {
    InTotoStatement statement = InTotoStatement.readVerified(content, key);
    rejectUnless(
        statement.predicateType().equals(PREDICATE_TYPE), AttestationRejectionReason.PREDICATE);
    JsonNode predicate = statement.predicate();
    rejectUnless(
        stringAt(predicate, "/buildDefinition/buildType").equals(buildType.uri()),
        AttestationRejectionReason.BUILD_TYPE);
    rejectUnless(
        stringAt(predicate, "/runDetails/builder/id").equals(AttestationAuthor.builderId(key)),
        AttestationRejectionReason.BUILDER);
    rejectUnless(
        predicate
            .at("/buildDefinition/resolvedDependencies")
            .valueStream()
            .filter(dependency -> stringAt(dependency, "/name").equals(ACTION_DEPENDENCY_NAME))
            .anyMatch(dependency -> isSha256(stringAt(dependency, "/digest/sha256"))),
        AttestationRejectionReason.ACTION);
    String sdistSha256 =
        stringAt(predicate, "/buildDefinition/externalParameters/source/digest/sha256");
    rejectUnless(isSha256(sdistSha256), AttestationRejectionReason.SOURCE);
    return new SlsaProvenance(
        statement.fileName(),
        statement.sha256(),
        Optional.of(sdistSha256),
        parseTime(stringAt(predicate, "/runDetails/metadata/finishedOn")),
        predicate.at("/buildDefinition/internalParameters"),
        predicate.at("/runDetails/builder/version/rules").asInt(0),
        buildType == BuildType.BUILD
            ? Optional.empty()
            : Optional.of(parseComparison(predicate.at("/runDetails/byproducts"))));
  }

  /// Verifies the signature of an attestation from Google's OSS Rebuild service, and converts the
  /// attestation to a [SlsaProvenance].
  static SlsaProvenance readVerifiedOssRebuild(byte[] content, VerifyingKey key)
      throws AttestationRejectedException {
    OssRebuildAttestation attestation = OssRebuildAttestation.readVerified(content, key);
    return new SlsaProvenance(
        attestation.fileName(),
        attestation.sha256(),
        Optional.empty(),
        parseTime(attestation.finishTime()),
        MissingNode.getInstance(),
        0,
        Optional.of(
            new PublishedWheelComparison(
                attestation.fileName(),
                attestation.sha256(),
                attestation.identical() ? WheelMatchLevel.MATCH : WheelMatchLevel.REPACKED,
                "equivalent to a build from the repository",
                Optional.empty(),
                List.of(),
                false,
                0,
                Optional.empty())));
  }

  private static boolean isSha256(String text) {
    return text.matches("[0-9a-f]{64}");
  }

  private static Instant parseTime(String text) throws AttestationRejectedException {
    try {
      return Instant.parse(text);
    } catch (DateTimeParseException _) {
      throw new AttestationRejectedException(AttestationRejectionReason.TIME);
    }
  }

  private static PublishedWheelComparison parseComparison(JsonNode byproducts)
      throws AttestationRejectedException {
    rejectUnless(byproducts.isArray() && byproducts.size() == 1, AttestationRejectionReason.RESULT);
    JsonNode byproduct = byproducts.path(0);
    Optional<WheelMatchLevel> result = parseMatchLevel(stringAt(byproduct, "/annotations/result"));
    String sha256 = stringAt(byproduct, "/digest/sha256");
    rejectUnless(result.isPresent() && isSha256(sha256), AttestationRejectionReason.RESULT);
    // The minor differences and the repository check are not read back. Users check the Git
    // repository themselves.
    return new PublishedWheelComparison(
        stringAt(byproduct, "/name"),
        sha256,
        result.orElseThrow(),
        stringAt(byproduct, "/annotations/what"),
        parseMatchLevel(
            byproduct.at("/annotations/" + RESULT_IGNORING_MINOR_FINDINGS_KEY).asString("")),
        List.of(),
        byproduct.at("/annotations/" + VerificationResultCause.OTHER_INSTRUCTIONS).asBoolean(false),
        byproduct.at("/annotations/rules").asInt(0),
        Optional.empty());
  }

  private static Optional<WheelMatchLevel> parseMatchLevel(String text) {
    return List.of(WheelMatchLevel.values()).stream()
        .filter(level -> level.toString().equals(text))
        .findFirst();
  }
}
