package org.asaman.engine.build.frontend;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ActionExecutor;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.wheel.WheelName;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// What a build backend answered in an action; all of it is untrusted.
public sealed interface BackendResponse {
  /// Shells add this to the number of the signal that ended a command.
  int SIGNALS = 128;

  /// The exit code with which `windows.py` refuses to compile.
  int NATIVE_CODE = 99;

  String REQUIRES = "requires.json";
  long ANSWER_LIMIT = 1L << 20;
  JsonMapper JSON = JsonMapper.shared();

  /// What it asks for may be a megabyte long: so much of a requirement, and so many, are shown.
  int SHOWN = 200;

  int MOST_SHOWN = 10;

  /// The resolver and its messages repeat requirements.
  int LONGEST_REQUIREMENT = 1000;

  /// It built nothing, but said what it requires; the environment is not known to have these.
  record Requires(List<String> missing) implements BackendResponse {}

  record Built(String fileName, Digest wheel) implements BackendResponse {
    public Release release() {
      try {
        return WheelName.parse(fileName).release();
      } catch (IllegalArgumentException e) {
        throw new AsamanException(
            new Problem.BadWheel(fileName, "", "is not named like a wheel"), e);
      }
    }

    public boolean isForAnyPlatform() {
      // What is no wheel's name is not handed on by platform.
      return WheelName.tryParse(fileName).filter(WheelName::isForAnyPlatform).isPresent();
    }
  }

  /// The build failed in a way that is worded already.
  record Failed(String what) implements BackendResponse {}

  /// Reads the answer off a result.
  static BackendResponse answer(ActionResult result, CacheStore store) {
    return switch (result.exitCode()) {
      case 0 -> read(result, store);
      case ActionExecutor.TIMED_OUT ->
          new Failed("the build timed out; allow more time with --timeout SECONDS");
      case ActionExecutor.TOO_MUCH_OUTPUT -> new Failed("the build wrote more than it may");
      case ActionExecutor.TOO_MUCH_USE ->
          new Failed("the build used more memory or processes than it may");
      default ->
          new Failed(
              result.exitCode() > SIGNALS
                  ? "the build was killed by signal " + (result.exitCode() - SIGNALS)
                  : "the build failed (exit code " + result.exitCode() + ")");
    };
  }

  private static BackendResponse read(ActionResult result, CacheStore store) {
    Optional<JsonNode> built = json(result, "result.json", store);
    if (built.isEmpty() && result.output(BuildActionFactory.OUTPUT + "/" + REQUIRES).isPresent()) {
      return new Requires(requires(result, "missing", store).orElse(List.of()));
    }
    String name = built.map(n -> n.path("wheel").asString("")).orElse("");
    return result
        .output(BuildActionFactory.OUTPUT + "/" + name)
        .filter(_ -> name.endsWith(".whl"))
        .<BackendResponse>map(file -> new Built(name, file.digest()))
        .orElseGet(() -> new Failed("the build left no wheel"));
  }

  /// All that it said it requires, whatever became of the build; empty if it came to no word.
  static Optional<List<String>> requires(ActionResult result, CacheStore store) {
    return requires(result, "requires", store);
  }

  private static Optional<List<String>> requires(ActionResult result, String which, CacheStore store) {
    return json(result, REQUIRES, store)
        .map(answer ->
            answer.path(which).valueStream().map(requirement -> requirement.asString("")).toList());
  }

  static Optional<JsonNode> json(ActionResult result, String name, CacheStore store) {
    return result
        .output(BuildActionFactory.OUTPUT + "/" + name)
        .filter(file -> file.digest().size() <= ANSWER_LIMIT)
        .map(file -> {
          try {
            return JSON.readTree(store.readText(file.digest()));
          } catch (JacksonException e) {
            throw new AsamanException(
                new Problem.BadFile(name, "the build's answer is no JSON", ""), e);
          }
        });
  }

  /// Reads what it asks for.
  ///
  /// @throws IllegalArgumentException if it is no requirement, or a very long one
  static Requirement parse(String text) {
    if (text.length() > LONGEST_REQUIREMENT) {
      throw new IllegalArgumentException(
          "it is longer than " + LONGEST_REQUIREMENT + " characters: " + text);
    }
    return Requirement.parse(text);
  }

  /// What it asks for, as messages show it.
  static String shown(List<String> requirements) {
    return ProblemFormatter.some(requirements.stream().map(BackendResponse::shown).toList(), MOST_SHOWN);
  }

  static String shown(String text) {
    return text.length() > SHOWN ? text.substring(0, SHOWN) + "…" : text;
  }
}
