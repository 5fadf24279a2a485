package org.asaman.proof.recipe;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Everything that another machine needs to rebuild a published wheel. The file format is
/// `asaman/recipe/1`.
///
/// @param python the version of the interpreter, such as `3.11.7`
/// @param asOf the moment as of which the tools were resolved, for people: the tools are named
/// @param tools the build requirements, each as the one file that was installed
/// @param root the digest of the root file system that it is built in, if it is not the machine's
/// @param imitation how the build went about it
/// @param compilation the publisher's compiler, if `--machine-code` used it
/// @param hermetic the pins of the source, if it has some; they replace the imitation
public record RebuildRecipe(
    String name,
    String version,
    PublishedFile wheel,
    PublishedFile sdist,
    String python,
    Optional<Instant> asOf,
    List<BuildTool> tools,
    Optional<String> root,
    @JsonUnwrapped PublisherBuildSettings imitation,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RebuildCompilerSettings> compilation,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<HermeticRebuildSettings> hermetic) {
  public static final String FILE_SUFFIX = ".recipe.json";

  private static final String SCHEMA = "asaman/recipe/1";
  private static final long MAX_FILE_BYTES = 16L << 20;
  private static final JsonMapper JSON_MAPPER =
      BuildRecord.newMapperBuilder().disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY).build();

  public RebuildRecipe {
    ProjectName _ = ProjectName.of(name);
    Version _ = Version.parse(version);
    WheelName _ = WheelName.parse(wheel.filename);
    requireMatch(python, "\\d+\\.\\d+(\\.\\d+)?\\S*");
    root.ifPresent(digest -> requireMatch(digest, "[0-9a-f]{64}/[0-9]+"));
    tools = List.copyOf(tools);
  }

  /// A file of the index; its SHA-256 decides, its address is where it was.
  public record PublishedFile(String filename, String sha256, Optional<URI> url) {
    public PublishedFile {
      if (!DistributionFile.isValidFileName(filename)) {
        throw new IllegalArgumentException("'" + filename + "' is not a file name");
      }
      requireMatch(sha256, "[0-9a-f]{64}");
    }
  }

  /// An installed build requirement.
  public record BuildTool(String name, String version, String filename, String sha256) {
    public BuildTool {
      ProjectName _ = ProjectName.of(name);
      Version _ = Version.parse(version);
      requireMatch(sha256, "[0-9a-f]{64}");
    }

    public static BuildTool of(BuildToolWheel wheel) {
      return new BuildTool(
          wheel.name().toString(),
          wheel.version().toString(),
          wheel.fileName(),
          wheel.digest().hash());
    }

    public String toRequirementString() {
      return name + "==" + version;
    }

    public PinnedBuildRequirement toPinnedRequirement() {
      List<Hash> hashes = List.of(Hash.sha256(sha256));
      return new PinnedBuildRequirement(ProjectName.of(name), Version.parse(version), hashes);
    }
  }

  static void requireMatch(String text, String pattern) {
    if (!text.matches(pattern)) {
      throw new IllegalArgumentException("'" + text + "' cannot be");
    }
  }

  /// The language's version, such as `3.11`.
  public String pythonMinorVersion() {
    return python.replaceFirst("^(\\d+\\.\\d+).*", "$1");
  }

  /// The packages of conda-forge that it builds with.
  public Optional<PinnedToolchain> toolchain() {
    return hermetic
        .map(HermeticRebuildSettings::parseToolchain)
        .or(() -> compilation.flatMap(RebuildCompilerSettings::parseToolchain));
  }

  public JsonNode toJson() {
    return JSON_MAPPER.valueToTree(this);
  }

  /// What a recipe's file holds.
  public String toFileContent() {
    ObjectNode document = JSON_MAPPER.createObjectNode().put("schema", SCHEMA);
    document.setAll((ObjectNode) toJson());
    return JSON_MAPPER.writeValueAsString(document) + "\n";
  }

  /// Reads what [#toJson] gives.
  public static RebuildRecipe fromJson(JsonNode json) {
    return JSON_MAPPER.treeToValue(json, RebuildRecipe.class);
  }

  public static RebuildRecipe read(Path file) {
    try {
      if (!Files.isRegularFile(file) || Files.size(file) > MAX_FILE_BYTES) {
        throw AsamanException.badFile(file, "is not a recipe");
      }
      JsonNode json = JSON_MAPPER.readTree(Files.readString(file));
      if (json.path("schema").asString("").equals(SCHEMA)) {
        return fromJson(json);
      }
    } catch (JacksonException _) {
      // It is no recipe either.
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
    throw AsamanException.badFile(
        file, "is no recipe", Hint.of("write it again with asaman verify --recipes"));
  }

  /// The same build, for another wheel of the release.
  public RebuildRecipe withWheel(PublishedFile newWheel) {
    return new RebuildRecipe(
        name,
        version,
        newWheel,
        sdist,
        python,
        asOf,
        tools,
        root,
        imitation,
        compilation,
        hermetic);
  }

  /// The same build with another compiler. auditwheel must not rewrite what the proof reads.
  public RebuildRecipe withCompilerSettings(RebuildCompilerSettings compilerSettings) {
    return new RebuildRecipe(
        name,
        version,
        wheel,
        sdist,
        python,
        asOf,
        tools,
        root,
        imitation.withoutRepair(),
        Optional.of(compilerSettings),
        hermetic);
  }

  /// Builds a source in this way, with these tools.
  public PublishedWheelRebuilder.RebuiltWheel build(
      PublishedWheelRebuilder rebuilder,
      SourcePackage source,
      SdistFileListing listing,
      PublishedWheelRebuilder.ToolSelection toolSelection)
      throws InterruptedException {
    return hermetic.isPresent()
        ? hermetic
            .get()
            .build(
                rebuilder,
                BuildToolVersionConstrainer.addBuildConstraints(source, toolSelection),
                BuildToolVersionConstrainer.selectAdditionalTools(source, toolSelection, Set.of()))
        : imitation.build(rebuilder, source, listing, toolSelection, asOf, compilation);
  }

  /// Its own tools; `recipeFile` names the recipe in messages.
  public PublishedWheelRebuilder.ToolSelection.Exact toExactToolSelection(Path recipeFile) {
    return new PublishedWheelRebuilder.ToolSelection.Exact(
        tools.stream().map(BuildTool::toPinnedRequirement).toList(), recipeFile);
  }

  /// The versions of its tools, for a build that may need others too.
  public PublishedWheelRebuilder.ToolSelection.Resolved toVersionPinnedToolSelection(
      Instant defaultCutoff) {
    return new PublishedWheelRebuilder.ToolSelection.Resolved(
        tools.stream().map(BuildTool::toRequirementString).toList(), asOf.orElse(defaultCutoff));
  }
}
