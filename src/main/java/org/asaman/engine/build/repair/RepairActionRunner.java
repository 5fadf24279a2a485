package org.asaman.engine.build.repair;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.asaman.engine.build.frontend.ActionRunner;
import org.asaman.engine.build.frontend.BackendResponse;
import org.asaman.engine.build.frontend.BuildActionFactory;
import org.asaman.engine.build.frontend.BuildEnvironmentVariables;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.buildenv.venv.BuildEnvironmentFactory;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionCommand;
import org.asaman.engine.execution.action.ActionExecutor;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ActionTimeout;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.resource.Resource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/// Executes the sandboxed actions that inspect or repair a wheel. Their inputs are the wheel, the
/// repair tools, `repair.py` and its `request.json`.
public record RepairActionRunner(
    CacheStore store,
    TargetSystem system,
    BuildActionFactory actionFactory,
    ActionRunner runner,
    ActionTimeout timeout) {

  private static final JsonMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).build();

  /// The result of a repair action, with its parsed JSON output.
  record Response(ActionResult result, JsonNode json, boolean cached) {}

  /// Executes one repair action, or reuses its cached result, and parses the JSON output
  /// `responseFile`.
  ///
  /// @param parameters the fields of `request.json`; this method adds common ones such as the
  ///   wheel's name and the umask
  /// @param canReuse tests whether a cached result is still valid
  Response execute(
      SourcePackage source,
      BackendResponse.Built wheel,
      Map<String, Object> parameters,
      String responseFile,
      BuildEnvironmentFactory.PreparedEnvironment environment,
      BuildVariant variant,
      Predicate<ActionResult> canReuse)
      throws InterruptedException {
    Action action = createAction(source, wheel, parameters, environment, variant);
    Optional<ActionResult> cachedResult = runner.cache().get(action).filter(canReuse);
    ActionResult result =
        cachedResult.isPresent()
            ? cachedResult.get()
            : runner.execute(source, "repair", action, Optional.of(environment));
    if (result.exitCode() != 0) {
      throw repairError(
          source,
          result.exitCode() == ActionExecutor.TIMED_OUT
              ? "timed out; allow more time with --timeout SECONDS"
              : "failed (exit code " + result.exitCode() + ")",
          result);
    }
    if (cachedResult.isEmpty()) {
      runner.cache().put(action, result);
    }
    JsonNode json =
        BackendResponse.readJson(result, responseFile, store)
            .orElseThrow(() -> repairError(source, "gave no answer", result));
    return new Response(result, json, cachedResult.isPresent());
  }

  private Action createAction(
      SourcePackage source,
      BackendResponse.Built wheel,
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
    scripts.forEach(name ->
        inputRoot.addFile(
            workingDirectory + "/" + name, store.putText(Resource.text("engine/repair/" + name))));
    inputRoot.addFile(
        workingDirectory + "/request.json", store.putText(JSON.writeValueAsString(request)));
    inputRoot.addDirectory(workingDirectory + "/env", environment.directoryDigest());
    SortedMap<String, String> variables =
        actionFactory.variables().baseVariables(source.release(), variant);
    // auditwheel decodes RECORD with the locale's encoding.
    variables.put("PYTHONUTF8", "1");
    variant.applyTo(variables);
    ActionCommand command =
        new ActionCommand(
            system
                .buildStrategy()
                .wrapCommand(
                    List.of("/" + workingDirectory + "/env/bin/python", scripts.getFirst())),
            system.python().libraryPath().addTo(variables),
            workingDirectory,
            List.of(BuildActionFactory.OUTPUT_DIRECTORY));
    return new Action(
        store.put(command.toBytes()),
        inputRoot.store(store),
        actionFactory.salt(runner.systemToolchain()),
        actionFactory.executionProperties(source.pins(), variant),
        timeout);
  }

  /// Returns the error for a repair action that failed unexpectedly, including the last lines of
  /// its log.
  AsamanException repairError(SourcePackage source, String description, ActionResult result) {
    List<String> logLines = store.readText(result.log()).strip().lines().toList();
    return new AsamanException(
        new Problem.BuildFailed(
            source.subject(),
            "repairing the wheel " + description,
            logLines.subList(Math.max(0, logLines.size() - 5), logLines.size()),
            store.verifiedPath(result.log()).toString(),
            ""));
  }
}
