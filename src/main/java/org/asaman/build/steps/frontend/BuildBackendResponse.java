package org.asaman.build.steps.frontend;

import java.util.List;
import java.util.Optional;
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.DiskCacheStore;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The outcome of calling a PEP 517 build backend: a wheel, a list of missing build requirements,
/// or a failure. The content is untrusted, because the package's own code produced it.
public sealed interface BuildBackendResponse {
  /// Shells report a command that was killed by signal N as exit code 128 + N.
  int SIGNAL_EXIT_CODE_BASE = 128;

  /// The exit code of a Windows build that tried to compile native code. asaman's wrapper script
  /// `windows.py` aborts such builds.
  int NATIVE_CODE_EXIT_CODE = 99;

  String REQUIRES_FILE = "requires.json";
  long MAX_RESPONSE_BYTES = 1L << 20;
  JsonMapper JSON = JsonMapper.shared();

  /// Requirement strings are truncated to this length in error messages, because a build backend
  /// can return huge ones.
  int MAX_DISPLAYED_CHARS = 200;

  int MAX_DISPLAYED_REQUIREMENTS = 10;

  /// The maximum length of a requirement string from a build backend. Without a limit, a huge
  /// string would reach the resolver and its error messages.
  int MAX_REQUIREMENT_LENGTH = 1000;

  /// The build backend responded with a list of build requirements instead of a wheel.
  ///
  /// @param requirements the packages that the backend needs; some may already be installed
  record Requires(List<String> requirements) implements BuildBackendResponse {}

  record Built(String fileName, Digest digest) implements BuildBackendResponse {
    public Release release() {
      try {
        return WheelName.parse(fileName).release();
      } catch (IllegalArgumentException e) {
        String summary = "the build produced an invalid wheel file name";
        Message explanation =
            Message.of(summary, BuildHints.REPORT_UPSTREAM)
                .withDetail("expected: NAME-VERSION-PYTHON-ABI-PLATFORM.whl")
                .withDetail("actual: " + abbreviate(fileName));
        throw new AsamanException(
            new Problem.BadWheel(fileName, "", summary, Optional.of(explanation)), e);
      }
    }

    public boolean isForAnyPlatform() {
      // An invalid wheel file name does not count as platform-independent.
      return WheelName.tryParse(fileName).filter(WheelName::isForAnyPlatform).isPresent();
    }
  }

  /// The build failed. `message` is ready to be displayed to the user.
  record Failed(Message message) implements BuildBackendResponse {
    Failed(String summary, Hint... hints) {
      this(Message.of(summary, hints));
    }
  }

  /// Reads the build backend's response from the exit code and output files of a finished build.
  static BuildBackendResponse fromResult(BuildActionResult result, DiskCacheStore store) {
    return switch (result.exitCode()) {
      case 0 -> readOutputs(result, store);
      case BuildActionExecutor.TIMED_OUT ->
          new Failed("the build timed out", BuildHints.RAISE_TIMEOUT);
      case BuildActionExecutor.OUTPUT_LIMIT_EXCEEDED ->
          new Failed("the build exceeded the size limit for its output");
      case BuildActionExecutor.RESOURCE_LIMIT_EXCEEDED ->
          new Failed("the build exceeded its memory or process limit");
      default ->
          new Failed(
              result.exitCode() > SIGNAL_EXIT_CODE_BASE
                  ? "the build was killed by signal " + (result.exitCode() - SIGNAL_EXIT_CODE_BASE)
                  : "the build failed (exit code " + result.exitCode() + ")");
    };
  }

  private static BuildBackendResponse readOutputs(BuildActionResult result, DiskCacheStore store) {
    Optional<JsonNode> resultJson = readJson(result, "result.json", store);
    if (resultJson.isEmpty() && findOutput(result, REQUIRES_FILE).isPresent()) {
      return new Requires(readRequirements(result, "missing", store).orElse(List.of()));
    }
    String fileName = resultJson.map(json -> json.path("wheel").asString("")).orElse("");
    Optional<Built> wheel = findWheel(result, fileName);
    return wheel.isPresent() ? wheel.get() : new Failed("the build backend produced no wheel");
  }

  /// Returns the output file with this name, if it exists and is named like a wheel.
  static Optional<Built> findWheel(BuildActionResult result, String fileName) {
    return findOutput(result, fileName)
        .filter(_ -> fileName.endsWith(".whl"))
        .map(digest -> new Built(fileName, digest));
  }

  /// Returns the digest of a file that an action wrote to its output directory.
  static Optional<Digest> findOutput(BuildActionResult result, String fileName) {
    return result
        .findOutput(BuildActionFactory.OUTPUT_DIRECTORY + "/" + fileName)
        .map(BuildActionResult.OutputFile::digest);
  }

  /// Returns all build requirements that the backend reported, even if the build failed afterwards.
  /// Returns an empty `Optional` if the backend exited before reporting them.
  static Optional<List<String>> readRequirements(BuildActionResult result, DiskCacheStore store) {
    return readRequirements(result, "requires", store);
  }

  private static Optional<List<String>> readRequirements(
      BuildActionResult result, String field, DiskCacheStore store) {
    return readJson(result, REQUIRES_FILE, store)
        .map(json ->
            json.path(field).valueStream().map(requirement -> requirement.asString("")).toList());
  }

  static Optional<JsonNode> readJson(
      BuildActionResult result, String fileName, DiskCacheStore store) {
    try {
      return findOutput(result, fileName)
          .filter(digest -> digest.size() <= MAX_RESPONSE_BYTES)
          .map(digest -> JSON.readTree(store.readText(digest)));
    } catch (JacksonException e) {
      String summary =
          "a build wrote invalid JSON to this file, which reports its result to asaman";
      throw new AsamanException(
          new Problem.BadFile(fileName, summary, BuildHints.REPORT_UPSTREAM), e);
    }
  }

  /// Parses a requirement string from a build backend.
  ///
  /// @throws IllegalArgumentException if the requirement is invalid or too long
  static Requirement parseRequirement(String text) {
    if (text.length() > MAX_REQUIREMENT_LENGTH) {
      throw new IllegalArgumentException(
          "it is longer than " + MAX_REQUIREMENT_LENGTH + " characters: " + text);
    }
    return Requirement.parse(text);
  }

  /// Formats requirements for an error message, limiting both their number and their length.
  static String abbreviate(List<String> requirements) {
    return ProblemFormatter.abbreviateList(
        requirements.stream().map(BuildBackendResponse::abbreviate).toList(),
        MAX_DISPLAYED_REQUIREMENTS);
  }

  static String abbreviate(String text) {
    return DisplayTextSanitizer.truncate(text, MAX_DISPLAYED_CHARS);
  }
}
