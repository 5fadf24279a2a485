package org.asaman.build.steps.repair;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.asaman.build.buildenv.BuildEnvironmentVariables;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.buildenv.venv.BuildEnvironmentFactory;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.BuildTimeouts;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildActionFactory;
import org.asaman.build.steps.frontend.BuildActionRunner;
import org.asaman.build.steps.frontend.BuildBackendResponse;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.host.cache.DiskCacheStore;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/// Runs `repair.py`, asaman's wrapper around auditwheel, in the sandbox to inspect, repair or strip
/// a wheel. The script reads its parameters from `request.json`.
public record AuditwheelRunner(
    DiskCacheStore store,
    TargetSystem system,
    BuildActionFactory actionFactory,
    BuildActionRunner runner,
    BuildTimeouts timeouts) {

  private static final JsonMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).build();

  /// The result of one auditwheel run, with its parsed JSON output.
  record Response(BuildActionResult result, JsonNode json, boolean cached) {}

  /// Runs auditwheel on a wheel through asaman's `repair.py` script, or reuses a cached result.
  ///
  /// @param parameters extra JSON fields to pass to the script. Common fields, such as the wheel's
  ///   name, are added automatically
  /// @param responseFile the name of the JSON file that the script writes
  /// @param canReuse tests whether a cached result is still valid
  Response execute(
      SourcePackage source,
      BuildBackendResponse.Built wheel,
      Map<String, Object> parameters,
      String responseFile,
      BuildEnvironmentFactory.PreparedEnvironment environment,
      BuildVariant variant,
      Predicate<BuildActionResult> canReuse)
      throws InterruptedException {
    BuildAction action = createAction(source, wheel, parameters, environment, variant);
    Optional<BuildActionResult> cachedResult = runner.cache().get(action).filter(canReuse);
    BuildActionResult result =
        cachedResult.isPresent()
            ? cachedResult.get()
            : runner.execute(source, "bundle libraries", action, Optional.of(environment));
    if (result.exitCode() != 0) {
      throw repairError(
          source,
          result.exitCode() == BuildActionExecutor.TIMED_OUT
              ? "timed out"
              : "failed (exit code " + result.exitCode() + ")",
          result);
    }
    if (cachedResult.isEmpty()) {
      runner.cache().put(action, result);
    }
    JsonNode json =
        BuildBackendResponse.readJson(result, responseFile, store)
            .orElseThrow(() -> repairError(source, "produced no result", result));
    return new Response(result, json, cachedResult.isPresent());
  }

  private BuildAction createAction(
      SourcePackage source,
      BuildBackendResponse.Built wheel,
      Map<String, Object> parameters,
      BuildEnvironmentFactory.PreparedEnvironment environment,
      BuildVariant variant) {
    Map<String, Object> request = new TreeMap<>(parameters);
    request.put("wheel", wheel.fileName());
    request.put("umask", variant.umask());
    if (system.rules().bundlesExtraFiles()) {
      Map<String, String> includedPaths = new TreeMap<>(source.config().includedPaths());
      includedPaths.replaceAll((_, path) -> system.buildStrategy().adaptIncludedPath(path));
      request.put("include", includedPaths);
      request.put("system-libraries", system.unbundledLibraryPatterns(source));
    }
    String workingDirectory = BuildEnvironmentVariables.workingDirectory(source.release(), variant);
    MerkleTreeBuilder inputRoot = new MerkleTreeBuilder();
    system.compilers().ifPresent(toolchain -> toolchain.get().addTo(inputRoot, workingDirectory));
    inputRoot.addFile(workingDirectory + "/" + wheel.fileName(), wheel.digest());
    List<String> scripts =
        system.rules().bundlesExtraFiles()
            ? List.of("shipping.py", "repair.py", "portable.py", "certificates.c")
            : system.bundlesLibraries()
                ? List.of("repair.py", "portable.py")
                : List.of("repair.py");
    actionFactory.addScripts(inputRoot, workingDirectory, "engine/repair", scripts);
    inputRoot.addFile(
        workingDirectory + "/request.json", store.putText(JSON.writeValueAsString(request)));
    inputRoot.addDirectory(workingDirectory + "/env", environment.directoryDigest());
    SortedMap<String, String> variables =
        actionFactory.variables().baseVariables(source.release(), variant);
    // Force UTF-8, because auditwheel would otherwise read the wheel's RECORD file in the locale's
    // encoding.
    variables.put("PYTHONUTF8", "1");
    variant.applyTo(variables);
    List<String> arguments =
        List.of("/" + workingDirectory + "/env/bin/python", scripts.getFirst());
    return new BuildAction(
        actionFactory.storeCommand(arguments, variables, workingDirectory),
        inputRoot.store(store),
        actionFactory.hostCacheKey(runner.systemToolchain()),
        actionFactory.executionProperties(source.pins(), variant),
        timeouts);
  }

  /// Returns the error for an auditwheel run that failed unexpectedly, including the last lines of
  /// its log.
  AsamanException repairError(SourcePackage source, String description, BuildActionResult result) {
    List<String> logLines = store.readText(result.log()).strip().lines().toList();
    return new AsamanException(
        new Problem.BuildFailed(
            source.subject(),
            "bundling shared libraries with auditwheel " + description,
            logLines.subList(Math.max(0, logLines.size() - 5), logLines.size()),
            store.verifiedPath(result.log()).toString(),
            result.exitCode() == BuildActionExecutor.TIMED_OUT
                ? BuildHints.RAISE_TIMEOUT
                : BuildHints.READ_LOG));
  }
}
