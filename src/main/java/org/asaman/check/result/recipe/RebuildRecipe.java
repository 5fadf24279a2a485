package org.asaman.check.result.recipe;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.pins.PinnedToolchain;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Everything that another machine needs to rebuild a published wheel. The file format is
/// `asaman/recipe/1`.
///
/// @param python the interpreter version, such as `3.11.7`
/// @param asOf the upload cutoff that was used to resolve the build requirements, like uv's
///   `--exclude-newer`
/// @param tools the exact wheels that were installed as build requirements
/// @param root the digest of the build's root file system, or empty if the build used the host's
/// @param imitation the settings that imitate the publisher's build environment, such as the umask
/// @param compilation the publisher's compiler settings, if the rebuild ran with `--machine-code`
/// @param hermetic the Python and compilers that the sdist pins, if any
public record RebuildRecipe(
    String name,
    String version,
    PublishedFile wheel,
    PublishedFile sdist,
    String python,
    Optional<Instant> asOf,
    List<BuildDependencyWheel> tools,
    Optional<String> root,
    @JsonUnwrapped PublisherBuildSettings imitation,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RebuildCompilerSettings> compilation,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<HermeticRebuildSettings> hermetic) {
  private static final Message INVALID_RECIPE =
      Message.of(
          "the file is not a valid recipe for rebuilding a wheel",
          Hint.of("to write it again, run `asaman verify` with `--recipes` on the package"));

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

  /// A wheel or sdist on a package index. The SHA-256 identifies the file; the URL is only the last
  /// known location.
  public record PublishedFile(String filename, String sha256, Optional<URI> url) {
    public PublishedFile {
      if (!DistributionFile.isValidFileName(filename)) {
        throw new IllegalArgumentException("'" + filename + "' is not a file name");
      }
      requireMatch(sha256, "[0-9a-f]{64}");
    }

    /// Returns the name, hash and URL of a file, leaving out credentials and local paths. Returns
    /// empty if the SHA-256 is unknown.
    public static Optional<PublishedFile> describe(DistributionFile file) {
      return file.sha256()
          .map(sha256 ->
              new PublishedFile(
                  file.filename(),
                  sha256,
                  PackageIndexClient.publicUrl(file.url())
                      .filter(url -> PackageIndexOptions.localPath(url).isEmpty())));
    }
  }

  /// A wheel that was installed as a build requirement, such as setuptools.
  public record BuildDependencyWheel(String name, String version, String filename, String sha256) {
    public BuildDependencyWheel {
      ProjectName _ = ProjectName.of(name);
      Version _ = Version.parse(version);
      requireMatch(sha256, "[0-9a-f]{64}");
    }

    public static BuildDependencyWheel of(BuildToolWheel wheel) {
      return new BuildDependencyWheel(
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
      throw new IllegalArgumentException("invalid value '" + text + "'");
    }
  }

  /// Returns the Python version without the patch number, such as `3.11`.
  public String pythonMinorVersion() {
    return python.replaceFirst("^(\\d+\\.\\d+).*", "$1");
  }

  /// Returns the pinned conda-forge packages, such as compilers, that the rebuild uses, if any.
  public Optional<PinnedToolchain> toolchain() {
    return hermetic
        .map(HermeticRebuildSettings::parseToolchain)
        .or(() -> compilation.flatMap(RebuildCompilerSettings::parseToolchain));
  }

  public JsonNode toJson() {
    return JSON_MAPPER.valueToTree(this);
  }

  /// Serializes these rebuild settings as the content of a `.recipe.json` file, including the
  /// `schema` field.
  public String toFileContent() {
    ObjectNode document = JSON_MAPPER.createObjectNode().put("schema", SCHEMA);
    document.setAll((ObjectNode) toJson());
    return JSON_MAPPER.writeValueAsString(document) + "\n";
  }

  public static RebuildRecipe fromJson(JsonNode json) {
    return JSON_MAPPER.treeToValue(json, RebuildRecipe.class);
  }

  public static RebuildRecipe read(Path file) {
    try {
      if (!Files.isRegularFile(file) || Files.size(file) > MAX_FILE_BYTES) {
        throw AsamanException.badFile(file, INVALID_RECIPE);
      }
      JsonNode json = JSON_MAPPER.readTree(Files.readString(file));
      if (json.path("schema").asString("").equals(SCHEMA)) {
        return fromJson(json);
      }
    } catch (JacksonException _) {
      // Invalid JSON gets the same error as a wrong schema, which is thrown below.
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
    throw AsamanException.badFile(file, INVALID_RECIPE);
  }

  /// Returns a copy of these rebuild settings for another wheel of the same release.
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

  /// Returns a copy that rebuilds with the given compiler settings.
  public RebuildRecipe withCompilerSettings(RebuildCompilerSettings compilerSettings) {
    // Skip `auditwheel repair`, which would rewrite the binaries before they are compared.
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
}
