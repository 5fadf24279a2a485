package org.asaman.proof.evidence;

import static org.asaman.formats.evidence.AttestationRejectionReason.rejectUnless;
import static org.asaman.formats.evidence.InTotoStatement.stringAt;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.AttestationRejectedException;
import org.asaman.formats.evidence.AttestationRejectionReason;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.evidence.OssRebuildAttestation;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.formats.sbom.SbomComponent;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.recipe.PublisherBuildSettings;
import org.asaman.proof.recipe.RebuildRecipe;
import org.asaman.proof.recipe.RebuiltWheelInfo;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/// What a builder says of a wheel that it built, as SLSA Provenance v1.
///
/// The subject is always the wheel that was built. A published wheel that it was compared with
/// stands inside: whoever looks at subject and signature alone never takes a failure for approval.
///
/// @param source the SHA-256 of the source distribution; empty for a build from the repository
/// @param parameters how it was built
/// @param published the wheel that this one was compared with, and what came of it
public record SlsaProvenance(
    String file,
    String sha256,
    Optional<String> source,
    Instant time,
    JsonNode parameters,
    int rules,
    Optional<Published> published) {
  private static final String LENIENT = "without-inert-files";
  static final String TYPE = "https://slsa.dev/provenance/v1";

  /// What was built.
  public enum Kind {
    /// A wheel of `asaman build`.
    BUILD("build"),
    /// A published wheel, again.
    REBUILD("rebuild");

    final String word;

    Kind(String word) {
      this.word = word;
    }

    String type() {
      return "urn:asaman:" + word + ":1";
    }
  }

  /// A published wheel.
  ///
  /// @param result with notes counted, so that no reader takes it for more than it is
  /// @param what differs, in one line
  /// @param lenient the result without them, if that is better
  /// @param notes one line for each; they are signed, but never read
  /// @param otherInstructions whether the proof of its machine code is the weaker one
  /// @param rules the version of the rules, or 0 where a statement names none
  /// @param repository is signed, but never read: each user compares with the repository
  public record Published(
      String file,
      String sha256,
      WheelMatchLevel result,
      String what,
      Optional<WheelMatchLevel> lenient,
      List<String> notes,
      boolean otherInstructions,
      int rules,
      Optional<GitRepositoryCheckResult> repository) {}

  /// Whether a rebuild called the declared backend, and asked it for nothing special.
  boolean isPlainRebuild() {
    return !parameters
            .path("front-end")
            .asString("")
            .equals(PublisherBuildSettings.FrontEnd.BDIST_WHEEL.toString())
        && parameters.path("extensions").asBoolean(true)
        && Stream.of("switches", "options", "mypyc")
            .allMatch(key -> parameters.path(key).isEmpty());
  }

  /// The statement on a wheel of `asaman build`.
  static InTotoStatement of(BuildRecord record, AttestationAuthor author) {
    BuildRecord.Inputs inputs = record.inputs();
    ArrayNode files = JsonMapper.shared().createArrayNode();
    inputs.buildRequirements().forEach(tool -> add(files, tool));
    inputs
        .pinnedToolchain()
        .ifPresent(pinned -> add(files, PinnedToolchain.parse(pinned.spec(), pinned.packages())));
    inputs.crates().forEach(crate -> crate(files, crate));
    inputs
        .repair()
        .ifPresent(repair -> {
          repair.tools().forEach(tool -> add(files, tool));
          repair.grafted().forEach(graft -> add(files, graft));
        });
    inputs
        .root()
        .ifPresent(
            root -> add(files, "root file system", "", root.digest().replaceFirst("/.*", "")));
    if (!inputs.toolchain().isEmpty()) {
      String lines = String.join("\n", inputs.toolchain());
      add(files, "compilers and libraries", "", Digest.ofUtf8(lines).hash());
    }
    add(files, "Python " + inputs.python().version(), "", record.run().interpreter());
    add(files, ACTION, "", record.run().action().replaceFirst("/.*", ""));
    RebuildRecipe.ListedFile sdist =
        new RebuildRecipe.ListedFile(
            inputs.sdist().filename(), inputs.sdist().sha256(), Optional.empty());
    ObjectNode predicate =
        predicate(
            Kind.BUILD,
            SbomComponent.purl("pypi", inputs.name(), inputs.version()),
            sdist,
            record.inputsJson(),
            files,
            author);
    return new InTotoStatement(record.wheel().filename(), record.wheel().sha256(), TYPE, predicate);
  }

  /// The statement on a published wheel that was built again.
  static InTotoStatement of(
      RebuildRecipe recipe,
      RebuiltWheelInfo rebuilt,
      Published published,
      AttestationAuthor author) {
    ArrayNode files = JsonMapper.shared().createArrayNode();
    recipe
        .tools()
        .forEach(tool ->
            add(
                files,
                tool.filename(),
                SbomComponent.purl("pypi", tool.name(), tool.version()),
                tool.sha256()));
    recipe.toolchain().ifPresent(pinned -> add(files, pinned));
    rebuilt.libraries().forEach(graft -> add(files, graft));
    rebuilt.crates().forEach(crate -> crate(files, crate));
    recipe
        .root()
        .ifPresent(root -> add(files, "root file system", "", root.replaceFirst("/.*", "")));
    add(files, ACTION, "", rebuilt.action());
    ObjectNode predicate =
        predicate(
            Kind.REBUILD,
            SbomComponent.purl("pypi", recipe.name(), recipe.version()),
            recipe.sdist(),
            recipe.json(),
            files,
            author);
    ObjectNode compared =
        ((ObjectNode) predicate.path("runDetails")).putArray("byproducts").addObject();
    compared.put("name", published.file()).putObject("digest").put("sha256", published.sha256());
    compared
        .putObject("annotations")
        .put("result", published.result().toString())
        .put("what", published.what())
        .put("rules", published.rules());
    if (published.otherInstructions()) {
      compared
          .withObjectProperty("annotations")
          .put(MismatchOrFailureCause.OTHER_INSTRUCTIONS.toString(), true);
    }
    published.notes().forEach(note -> compared.withArray("/annotations/notes").add(note));
    published
        .lenient()
        .ifPresent(
            result -> compared.withObjectProperty("annotations").put(LENIENT, result.toString()));
    published
        .repository()
        .ifPresent(outcome ->
            GitRepositoryCheckSbomProperties.of(outcome)
                .forEach(compared.withObject("/annotations/repository")::put));
    return new InTotoStatement(rebuilt.filename(), rebuilt.sha256(), TYPE, predicate);
  }

  private static final String ACTION = "action";

  private static ObjectNode predicate(
      Kind kind,
      String purl,
      RebuildRecipe.ListedFile sdist,
      JsonNode parameters,
      ArrayNode files,
      AttestationAuthor author) {
    ObjectNode predicate = JsonMapper.shared().createObjectNode();
    ObjectNode definition = predicate.putObject("buildDefinition").put("buildType", kind.type());
    ObjectNode source = definition.putObject("externalParameters").putObject("source");
    source.put("name", sdist.filename()).put("uri", purl);
    source.putObject("digest").put("sha256", sdist.sha256());
    definition.set("internalParameters", parameters);
    definition.putArray("resolvedDependencies").add(source.deepCopy()).addAll(files);
    ObjectNode run = predicate.putObject("runDetails");
    author.describe(run.putObject("builder"));
    run.putObject("metadata").put("finishedOn", author.time().toString());
    return predicate;
  }

  private static void add(ArrayNode files, BuildRecord.Requirement tool) {
    add(
        files,
        tool.filename(),
        SbomComponent.purl("pypi", tool.name(), tool.version()),
        tool.sha256());
  }

  private static void add(ArrayNode files, BuildRecord.Graft library) {
    add(
        files,
        library.path(),
        library.owner().map(SlsaProvenance::purl).orElse(""),
        library.sha256());
  }

  static String purl(BuildRecord.Owner owner) {
    return owner.type().equals("conda")
        ? SbomComponent.purl(owner.type(), owner.name(), owner.version())
            + "?channel="
            + owner.distribution()
        : SbomComponent.purl(
            owner.type(), owner.distribution() + "/" + owner.name(), owner.version());
  }

  /// @param crate as records name it: `NAME VERSION sha256:HASH`
  private static void crate(ArrayNode files, String crate) {
    String[] words = crate.split(" ");
    add(
        files,
        words[0] + "-" + words[1] + ".crate",
        SbomComponent.purl("cargo", words[0], words[1]),
        words[2].replaceFirst("^sha256:", ""));
  }

  private static void add(ArrayNode files, PinnedToolchain toolchain) {
    toolchain.packages().forEach(one -> add(files, one.fileName(), "", one.content().hash()));
  }

  private static void add(ArrayNode files, String name, String uri, String sha256) {
    ObjectNode file = files.addObject().put("name", name);
    if (!uri.isEmpty()) {
      file.put("uri", uri);
    }
    file.putObject("digest").put("sha256", sha256);
  }

  /// Reads what a builder signed.
  static SlsaProvenance read(byte[] content, VerifyingKey key, Kind kind)
      throws AttestationRejectedException {
    InTotoStatement statement = InTotoStatement.readVerified(content, key);
    rejectUnless(statement.predicateType().equals(TYPE), AttestationRejectionReason.PREDICATE);
    JsonNode predicate = statement.predicate();
    rejectUnless(
        stringAt(predicate, "/buildDefinition/buildType").equals(kind.type()),
        AttestationRejectionReason.BUILD_TYPE);
    rejectUnless(
        stringAt(predicate, "/runDetails/builder/id").equals(AttestationAuthor.id(key)),
        AttestationRejectionReason.BUILDER);
    rejectUnless(
        predicate
            .at("/buildDefinition/resolvedDependencies")
            .valueStream()
            .filter(file -> stringAt(file, "/name").equals(ACTION))
            .anyMatch(file -> isSha256(stringAt(file, "/digest/sha256"))),
        AttestationRejectionReason.ACTION);
    String source = stringAt(predicate, "/buildDefinition/externalParameters/source/digest/sha256");
    rejectUnless(isSha256(source), AttestationRejectionReason.SOURCE);
    return new SlsaProvenance(
        statement.fileName(),
        statement.sha256(),
        Optional.of(source),
        time(stringAt(predicate, "/runDetails/metadata/finishedOn")),
        predicate.at("/buildDefinition/internalParameters"),
        predicate.at("/runDetails/builder/version/rules").asInt(0),
        kind == Kind.BUILD
            ? Optional.empty()
            : Optional.of(published(predicate.at("/runDetails/byproducts"))));
  }

  /// Reads what OSS Rebuild signed.
  static SlsaProvenance ofOssRebuild(byte[] content, VerifyingKey key)
      throws AttestationRejectedException {
    OssRebuildAttestation said = OssRebuildAttestation.readVerified(content, key);
    return new SlsaProvenance(
        said.fileName(),
        said.sha256(),
        Optional.empty(),
        time(said.finishTime()),
        MissingNode.getInstance(),
        0,
        Optional.of(
            new Published(
                said.fileName(),
                said.sha256(),
                said.identical() ? WheelMatchLevel.MATCH : WheelMatchLevel.REPACKED,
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

  private static Instant time(String text) throws AttestationRejectedException {
    try {
      return Instant.parse(text);
    } catch (DateTimeParseException _) {
      throw new AttestationRejectedException(AttestationRejectionReason.TIME);
    }
  }

  private static Published published(JsonNode byproducts) throws AttestationRejectedException {
    rejectUnless(byproducts.isArray() && byproducts.size() == 1, AttestationRejectionReason.RESULT);
    JsonNode file = byproducts.path(0);
    Optional<WheelMatchLevel> result = result(stringAt(file, "/annotations/result"));
    String sha256 = stringAt(file, "/digest/sha256");
    rejectUnless(result.isPresent() && isSha256(sha256), AttestationRejectionReason.RESULT);
    return new Published(
        stringAt(file, "/name"),
        sha256,
        result.orElseThrow(),
        stringAt(file, "/annotations/what"),
        result(file.at("/annotations/" + LENIENT).asString("")),
        List.of(),
        file.at("/annotations/" + MismatchOrFailureCause.OTHER_INSTRUCTIONS).asBoolean(false),
        file.at("/annotations/rules").asInt(0),
        Optional.empty());
  }

  private static Optional<WheelMatchLevel> result(String word) {
    return List.of(WheelMatchLevel.values()).stream()
        .filter(one -> one.toString().equals(word))
        .findFirst();
  }
}
