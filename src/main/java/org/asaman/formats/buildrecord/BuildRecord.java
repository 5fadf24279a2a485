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
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.WheelNormalization;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Describes what a wheel was built from. The record is stored next to the wheel, in
/// `<wheel>.build.json`. It deliberately omits the build time, host name and user, to keep the file
/// reproducible.
///
/// Do not rename the fields here or in the nested records: they are the JSON keys.
///
/// @param inputs everything that determines the wheel's bytes
/// @param run informational details, such as which sandbox was used. They may differ between
///   machines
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

  /// The wheel file that the build produced.
  ///
  /// @param canonical true if asaman repacked the wheel deterministically, and false if it is the
  ///   build backend's unchanged output
  public record WheelFile(
      String filename, String sha256, long size, boolean pure, boolean canonical) {}

  /// Everything that determines the bytes of a wheel. Independent builds of the same wheel have
  /// equal inputs.
  ///
  /// @param crates the Rust crates provided to Cargo, each as `NAME VERSION sha256:HASH`
  /// @param cargoLocks the text of each `Cargo.lock` that asaman had to generate, keyed by path
  /// @param toolchain the host's compiler, libraries and system packages; empty if the wheel is
  ///   pure Python or was built in a separate root file system
  /// @param network true if the build had network access, so it may have used unverified downloads
  /// @param environment all environment variables except `PATH`
  /// @param wraps the archives for Meson's `.wrap` files, each as `FILE SIZE sha256:HASH`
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
    /// Returns a short hash of the machine-independent build inputs, such as the sdist and the tool
    /// versions.
    ///
    /// Never change this computation. The hashes that `asaman sync` has saved in users' projects
    /// must stay valid.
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

  /// The compilers from conda-forge that built the wheel.
  ///
  /// @param spec the requested tool versions, in the syntax of the `--toolchain` option
  /// @param packages the conda packages, each as `PLATFORM/FILE SIZE sha256:HASH`
  public record Compilers(String spec, List<String> packages) {}

  public record Sdist(String filename, String sha256, long size) {}

  /// The sdist's `[build-system]` table, and the user's overrides.
  ///
  /// @param dynamicRequires the requirements that the backend's `get_requires_for_build_wheel`
  ///   returned
  /// @param settings the user's asaman settings for this package, formatted as text
  public record BuildSystem(
      String buildBackend,
      List<String> backendPath,
      List<String> requires,
      List<String> dynamicRequires,
      SortedMap<String, List<String>> configSettings,
      List<String> settings) {}

  /// A build requirement, resolved to the wheel that was installed.
  ///
  /// @param from the wheel's origin: `index` (downloaded), `source` (built by asaman), `seed`
  ///   (downloaded to break a dependency cycle) or `allowed` (downloaded because of
  ///   `--allow-binary`)
  public record Requirement(
      String name, String version, String filename, String sha256, String from) {}

  public record Python(String implementation, String version) {}

  /// The root file system in which the wheel was built.
  ///
  /// @param system the `PRETTY_NAME` from `/etc/os-release`
  /// @param packages the installed packages that affect machine code, such as compilers and `-dev`
  ///   packages
  public record Root(String digest, Optional<String> system, List<String> packages) {}

  /// Describes how the wheel was processed after its build: `auditwheel repair`, stripping, or
  /// both.
  ///
  /// @param asked the requested platform tag, if any
  /// @param grafted the libraries that were copied into the wheel
  public record Repair(
      Optional<String> asked, boolean strip, List<Requirement> tools, List<Graft> grafted) {}

  /// A system library that was copied into the wheel. auditwheel calls this "grafting".
  ///
  /// @param owner the OS or conda package that the library came from, if known
  public record Graft(
      String file, List<String> sonames, String path, String sha256, Optional<Owner> owner) {}

  public record Owner(
      String type, String distribution, String name, String version, Optional<String> license) {}

  /// Details that may differ between independent builds of the same wheel.
  ///
  /// @param interpreter a fingerprint of the Python interpreter
  /// @param path the build's `PATH` variable
  /// @param asOf the date as of which build requirements were resolved (`--exclude-newer`)
  /// @param undated the build requirements that have no upload time on the index
  /// @param rawSha256 the hash of the wheel before asaman repacked it
  /// @param remarks warnings about the wheel
  /// @param built the wheel's file name before it was repaired or stripped; empty if neither step
  ///   ran
  /// @param stripped the binaries whose symbols were stripped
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
      List<WheelNormalization> changes,
      List<String> remarks,
      Optional<String> built,
      List<String> stripped) {}

  /// Returns a JSON mapper builder for files that describe builds: kebab-case keys, indented
  /// output, and no absent values.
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
        throw new AsamanException(invalidRecord(file, "the file is not a valid build record"));
      }
      JsonNode json = JSON.readTree(Files.readString(file));
      if (json instanceof ObjectNode v1Record
          && v1Record.path("schema").asString("").equals(BuildRecordV1Converter.SCHEMA)) {
        BuildRecordV1Converter.upgrade(v1Record, SCHEMA);
      }
      if (!json.path("schema").asString("").equals(SCHEMA)) {
        throw new AsamanException(
            invalidRecord(file, "the file is not a build record in the format " + SCHEMA));
      }
      return JSON.treeToValue(json, BuildRecord.class);
    } catch (JacksonException e) {
      throw new AsamanException(invalidRecord(file, "the file is not a valid build record"), e);
    } catch (IOException e) {
      throw new AsamanException(
          invalidRecord(
              file, "the build record cannot be read (" + ProblemFormatter.describe(e) + ")"),
          e);
    }
  }

  private static Problem invalidRecord(Path file, String message) {
    return new Problem.BadFile(
        file.toString(),
        message,
        Hint.of("to recreate this record of a wheel's build inputs, delete it and the wheel"),
        Hint.of("then repeat the `asaman sync` or `asaman build` command that built the wheel"));
  }
}
