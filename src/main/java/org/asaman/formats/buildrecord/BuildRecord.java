package org.asaman.formats.buildrecord;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.Nulls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.CanonicalizationChange;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Describes what a wheel was built from. It is stored next to the wheel as `WHEEL.build.json`, and
/// the component names of all records here are its JSON keys.
///
/// It contains no build time, host name or user, so repeating a build gives the same record.
///
/// @param inputs everything that determines the wheel's bytes; equal for independent builds of the
///   same wheel
/// @param run incidental details of this particular build
public record BuildRecord(String schema, WheelFile wheel, Inputs inputs, Run run) {
  /// Appended to a wheel's file name to name its build record.
  public static final String SUFFIX = ".build.json";

  private static final String SCHEMA = "asaman/build-record/2";
  private static final long MAX_FILE_BYTES = 16L << 20;
  private static final JsonMapper JSON =
      newMapperBuilder()
          .changeDefaultNullHandling(nulls -> nulls.withContentNulls(Nulls.FAIL))
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .build();

  public BuildRecord(WheelFile wheel, Inputs inputs, Run run) {
    this(SCHEMA, wheel, inputs, run);
  }

  /// Returns a copy of this record for a wheel that was renamed or rewritten after the build.
  public BuildRecord withWheel(String fileName, Digest wheelDigest) {
    return new BuildRecord(
        new WheelFile(
            fileName, wheelDigest.hash(), wheelDigest.size(), wheel.pure(), wheel.canonical()),
        inputs,
        run);
  }

  /// The final wheel that the build delivered.
  ///
  /// @param canonical true if the wheel was rewritten in canonical form, and false if it is the
  ///   backend's unchanged output
  public record WheelFile(
      String filename, String sha256, long size, boolean pure, boolean canonical) {}

  /// Everything that determines the bytes of a wheel.
  ///
  /// @param crates the crates provided to Cargo, each as `NAME VERSION sha256:HASH`
  /// @param cargoLocks the text of each `Cargo.lock` that was generated because the source lacks
  ///   it, by path
  /// @param toolchain the system's compiler, libraries and packages; empty for a pure wheel, or if
  ///   a rootfs provides them
  /// @param network true if the build had network access, in which case its downloads are
  ///   unverified
  /// @param environment all environment variables except `PATH`
  /// @param wraps the wrap archives provided to Meson, each as `FILE SIZE sha256:HASH`
  public record Inputs(
      String name,
      String version,
      Sdist sdist,
      BuildSystem buildSystem,
      List<Requirement> buildRequirements,
      List<String> crates,
      SortedMap<String, String> cargoLocks,
      Python python,
      Optional<Root> root,
      List<String> toolchain,
      Optional<Compilers> pinnedToolchain,
      boolean network,
      long sourceDateEpoch,
      SortedMap<String, String> environment,
      Optional<Repair> repair,
      Optional<List<String>> wraps) {
    /// Returns a short hash of the inputs that the lock and the options determine, excluding
    /// machine-specific ones. Verified files store this hash, so its computation must never change.
    public String lockedInputsDigest() {
      List<?> parts =
          List.of(
              sdist.sha256(),
              buildSystem.settings(),
              buildRequirements.stream()
                  .map(tool -> tool.name() + " " + tool.version() + " " + tool.from())
                  .sorted()
                  .toList(),
              crates,
              pinnedToolchain
                  .map(compilers -> compilers.spec() + compilers.packages())
                  .orElse(python.version().replaceFirst("\\.[^.]*$", "")),
              sourceDateEpoch,
              environment,
              repair
                  .map(repairInputs -> repairInputs.asked().orElse("") + repairInputs.strip())
                  .orElse(""),
              wraps.orElse(List.of()),
              root.map(Root::digest).orElse(""));
      return Digest.ofUtf8(parts.toString()).hash().substring(0, 16);
    }
  }

  /// The pinned toolchain from conda-forge.
  ///
  /// @param packages the conda packages, each as `PLATFORM/FILE SIZE sha256:HASH`
  public record Compilers(String spec, List<String> packages) {}

  public record Sdist(String filename, String sha256, long size) {}

  /// The build system that the source declares, and the user's overrides.
  ///
  /// @param dynamicRequires the additional build requirements that the backend requested, verbatim
  /// @param settings the overrides from the project's settings, one per line
  public record BuildSystem(
      String buildBackend,
      List<String> backendPath,
      List<String> requires,
      List<String> dynamicRequires,
      SortedMap<String, List<String>> configSettings,
      List<String> settings) {}

  /// A build requirement, resolved to the wheel that was installed.
  ///
  /// @param from the wheel's origin: built from source, or taken prebuilt and for what reason
  public record Requirement(
      String name, String version, String filename, String sha256, String from) {}

  public record Python(String implementation, String version) {}

  /// The root file system in which the wheel was built.
  ///
  /// @param system the `PRETTY_NAME` from `/etc/os-release`
  /// @param packages the installed packages that affect machine code, such as compilers and `-dev`
  ///   packages
  public record Root(String digest, Optional<String> system, List<String> packages) {}

  /// The auditwheel repair that was applied to the wheel after the build.
  ///
  /// @param asked the requested platform tag, if any
  /// @param grafted the libraries that were bundled into the wheel
  public record Repair(
      Optional<String> asked, boolean strip, List<Requirement> tools, List<Graft> grafted) {}

  /// A system library that was bundled into the wheel.
  ///
  /// @param owner the package that provides the library, if known
  public record Graft(
      String file, List<String> sonames, String path, String sha256, Optional<Owner> owner) {}

  public record Owner(
      String type, String distribution, String name, String version, Optional<String> license) {}

  /// Details that may differ between independent builds of the same wheel.
  ///
  /// @param interpreter the hash of all interpreter properties that can affect a wheel
  /// @param path the build's `PATH` variable
  /// @param asOf the cutoff date for resolving build requirements
  /// @param asOfReason why that cutoff date was chosen
  /// @param undated the build requirements for which the index gives no upload time
  /// @param rawSha256 the hash of the wheel before canonicalization
  /// @param remarks warnings about the wheel
  /// @param built the wheel's file name before the repair, if it was repaired
  /// @param stripped the files that the repair stripped
  public record Run(
      String program,
      String sandbox,
      String action,
      String interpreter,
      String platform,
      String path,
      Optional<String> sdistUrl,
      Optional<String> sdistUploadTime,
      Optional<String> asOf,
      Optional<String> asOfReason,
      List<String> undated,
      String rawSha256,
      List<CanonicalizationChange> changes,
      List<String> remarks,
      Optional<String> built,
      List<String> stripped) {}

  /// Returns a mapper builder with the JSON conventions that build records and recipes share.
  public static JsonMapper.Builder newMapperBuilder() {
    return JsonMapper.builder()
        .propertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
        .changeDefaultPropertyInclusion(
            inclusion -> inclusion.withValueInclusion(JsonInclude.Include.NON_ABSENT))
        .enable(SerializationFeature.INDENT_OUTPUT);
  }

  public byte[] toBytes() {
    return (JSON.writeValueAsString(this) + "\n").getBytes(StandardCharsets.UTF_8);
  }

  public JsonNode inputsJson() {
    return JSON.valueToTree(inputs);
  }

  /// Parses the JSON that [#inputsJson] returns, or returns empty if it is malformed.
  public static Optional<Inputs> parseInputs(JsonNode json) {
    try {
      return Optional.ofNullable(JSON.treeToValue(json, Inputs.class));
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  public static BuildRecord read(Path file) {
    try {
      if (!Files.isRegularFile(file) || Files.size(file) > MAX_FILE_BYTES) {
        throw new AsamanException(invalidRecord(file, "is not a build record"));
      }
      JsonNode json = JSON.readTree(Files.readString(file));
      if (json instanceof ObjectNode v1Record
          && v1Record.path("schema").asString("").equals(BuildRecordV1Converter.SCHEMA)) {
        BuildRecordV1Converter.upgrade(v1Record, SCHEMA);
      }
      if (!json.path("schema").asString("").equals(SCHEMA)) {
        throw new AsamanException(
            invalidRecord(file, "is not a build record of the form " + SCHEMA));
      }
      return JSON.treeToValue(json, BuildRecord.class);
    } catch (JacksonException e) {
      throw new AsamanException(invalidRecord(file, "is not a build record"), e);
    } catch (IOException e) {
      throw new AsamanException(
          invalidRecord(file, "cannot be read (" + ProblemFormatter.describe(e) + ")"), e);
    }
  }

  private static Problem invalidRecord(Path file, String message) {
    return new Problem.BadFile(
        file.toString(), message, "asaman writes it beside a wheel: build the wheel again");
  }
}
