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

/// What a wheel was built from, as the file `WHEEL.build.json` beside it.
///
/// Nothing in it says when, where or by whom: the same build has the same record.
///
/// @param inputs all that decides the bytes: independent builders of the same wheel have equal ones
/// @param run what only happened to be so
public record BuildRecord(String schema, WheelFile wheel, Inputs inputs, Run run) {
  /// What is added to a wheel's file name.
  public static final String SUFFIX = ".build.json";

  private static final String SCHEMA = "asaman/build-record/2";
  private static final long LIMIT = 16L << 20;
  private static final JsonMapper JSON =
      json()
          .changeDefaultNullHandling(nulls -> nulls.withContentNulls(Nulls.FAIL))
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .build();

  public BuildRecord(WheelFile wheel, Inputs inputs, Run run) {
    this(SCHEMA, wheel, inputs, run);
  }

  /// The record of the same build, after its wheel got another name and content.
  public BuildRecord withWheel(String fileName, Digest content) {
    return new BuildRecord(
        new WheelFile(fileName, content.hash(), content.size(), wheel.pure(), wheel.canonical()),
        inputs,
        run);
  }

  /// The wheel that was handed out.
  ///
  /// @param canonical whether it was written anew, or has the backend's own bytes
  public record WheelFile(
      String filename, String sha256, long size, boolean pure, boolean canonical) {}

  /// All that decides the bytes of a wheel.
  ///
  /// @param crates those that Cargo got, as `NAME VERSION sha256:HASH`
  /// @param cargoLocks the text of every `Cargo.lock` that the source lacks, by its path
  /// @param toolchain compiler, libraries and packages of the system; none where a root has them,
  ///   and none for a pure wheel
  /// @param network whether the build could use the network: then nothing proves what it fetched
  /// @param environment all variables but PATH
  /// @param wraps the archives that Meson got, as `FILE SIZE sha256:HASH`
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
    /// Identifies the inputs that a lock and the options decide, without those of the machine.
    /// Verified files store it, so it must never change.
    public String lockedDigest() {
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
                  .map(pinned -> pinned.spec() + pinned.packages())
                  .orElse(python.version().replaceFirst("\\.[^.]*$", "")),
              sourceDateEpoch,
              environment,
              repair.map(done -> done.asked().orElse("") + done.strip()).orElse(""),
              wraps.orElse(List.of()),
              root.map(Root::digest).orElse(""));
      return Digest.ofUtf8(parts.toString()).hash().substring(0, 16);
    }
  }

  /// The toolchain from conda-forge.
  ///
  /// @param packages each as `PLATFORM/FILE SIZE sha256:HASH`
  public record Compilers(String spec, List<String> packages) {}

  public record Sdist(String filename, String sha256, long size) {}

  /// How the source says that it is built, and what your settings change.
  ///
  /// @param dynamicRequires what the backend asked for, in its own words
  /// @param settings what the settings of the project change, a line each
  public record BuildSystem(
      String buildBackend,
      List<String> backendPath,
      List<String> requires,
      List<String> dynamicRequires,
      SortedMap<String, List<String>> configSettings,
      List<String> settings) {}

  /// A build requirement, as the one file that was installed.
  ///
  /// @param from whether it was taken as a wheel, and why, or built from source
  public record Requirement(
      String name, String version, String filename, String sha256, String from) {}

  public record Python(String implementation, String version) {}

  /// The root file system that it was built in.
  ///
  /// @param packages those that machine code comes from
  public record Root(String digest, Optional<String> system, List<String> packages) {}

  /// What was done to the wheel after its build.
  public record Repair(
      Optional<String> asked, boolean strip, List<Requirement> tools, List<Graft> grafted) {}

  /// A library of the system that was put into the wheel.
  public record Graft(
      String file, List<String> sonames, String path, String sha256, Optional<Owner> owner) {}

  public record Owner(
      String type, String distribution, String name, String version, Optional<String> license) {}

  /// What another builder of the same wheel may have otherwise.
  ///
  /// @param interpreter the digest of all of the interpreter that may change a wheel
  /// @param asOf the moment as of which build requirements were resolved
  /// @param asOfReason why it is that moment
  /// @param undated the build requirements whose upload time the index does not say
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

  /// How files about builds are written, recipes too.
  public static JsonMapper.Builder json() {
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

  /// Reads what [#inputsJson] gives.
  public static Optional<Inputs> inputsOf(JsonNode json) {
    try {
      return Optional.ofNullable(JSON.treeToValue(json, Inputs.class));
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  public static BuildRecord read(Path file) {
    try {
      if (!Files.isRegularFile(file) || Files.size(file) > LIMIT) {
        throw new AsamanException(refused(file, "is not a build record"));
      }
      JsonNode json = JSON.readTree(Files.readString(file));
      if (json instanceof ObjectNode old
          && old.path("schema").asString("").equals(BuildRecordV1Converter.SCHEMA)) {
        BuildRecordV1Converter.upgrade(old, SCHEMA);
      }
      if (!json.path("schema").asString("").equals(SCHEMA)) {
        throw new AsamanException(refused(file, "is not a build record of the form " + SCHEMA));
      }
      return JSON.treeToValue(json, BuildRecord.class);
    } catch (JacksonException e) {
      throw new AsamanException(refused(file, "is not a build record"), e);
    } catch (IOException e) {
      throw new AsamanException(refused(file, "cannot be read (" + ProblemFormatter.describe(e) + ")"), e);
    }
  }

  private static Problem refused(Path file, String what) {
    return new Problem.BadFile(
        file.toString(), what, "asaman writes it beside a wheel: build the wheel again");
  }
}
