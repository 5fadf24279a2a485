package org.asaman.engine.build.repair;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.asaman.engine.buildenv.venv.BuildEnvironmentFactory;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ActionCommand;
import org.asaman.engine.execution.action.ActionExecutor;
import org.asaman.engine.execution.action.ActionTimeout;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.ActionRunner;
import org.asaman.engine.build.frontend.BackendResponse;
import org.asaman.engine.build.frontend.BuildActionFactory;
import org.asaman.engine.build.frontend.BuildEnvironmentVariables;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.resource.Resource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/// Evaluates the actions that look at a wheel or repair it: the wheel, the tools, `repair.py` and
/// its request below the build path.
public record RepairActionRunner(
    CacheStore store,
    TargetSystem system,
    BuildActionFactory actions,
    ActionRunner runner,
    ActionTimeout timeout) {

  private static final JsonMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).build();

  /// What an action gave.
  record Given(ActionResult result, JsonNode answer, boolean cached) {}

  /// Evaluates one action, whose answer is in a JSON file.
  ///
  /// @param request what is asked, beside the wheel's name and what the variant says
  /// @param holds whether a remembered result may be taken
  Given evaluate(
      SourcePackage source,
      BackendResponse.Built wheel,
      Map<String, Object> request,
      String answer,
      BuildEnvironmentFactory.PreparedEnvironment environment,
      BuildVariant variant,
      Predicate<ActionResult> holds)
      throws InterruptedException {
    Action action = action(source, wheel, request, environment, variant);
    Optional<ActionResult> remembered = runner.cache().get(action).filter(holds);
    ActionResult result =
        remembered.isPresent()
            ? remembered.get()
            : runner.execute(source, "repair", action, Optional.of(environment));
    if (result.exitCode() != 0) {
      throw failed(
          source,
          result.exitCode() == ActionExecutor.TIMED_OUT
              ? "timed out; allow more time with --timeout SECONDS"
              : "failed (exit code " + result.exitCode() + ")",
          result);
    }
    if (remembered.isEmpty()) {
      runner.cache().put(action, result);
    }
    JsonNode json =
        BackendResponse.json(result, answer, store)
            .orElseThrow(() -> failed(source, "gave no answer", result));
    return new Given(result, json, remembered.isPresent());
  }

  private Action action(
      SourcePackage source,
      BackendResponse.Built wheel,
      Map<String, Object> asked,
      BuildEnvironmentFactory.PreparedEnvironment environment,
      BuildVariant variant) {
    Map<String, Object> request = new TreeMap<>(asked);
    request.put("wheel", wheel.fileName());
    request.put("umask", variant.umask());
    if (system.rules().bundlesExtraFiles()) {
      Map<String, String> included = new TreeMap<>(source.config().includedPaths());
      included.replaceAll((_, path) -> system.buildStrategy().adaptIncludedPath(path));
      request.put("include", included);
      request.put("system-libraries", system.unbundledLibraryPatterns(source));
    }
    String work = BuildEnvironmentVariables.workingDirectory(source.release(), variant);
    MerkleTreeBuilder root = new MerkleTreeBuilder();
    system.compilers().ifPresent(tools -> tools.get().addTo(root, work));
    root.file(work + "/" + wheel.fileName(), wheel.wheel());
    List<String> scripts =
        system.rules().bundlesExtraFiles()
            ? List.of("shipping.py", "repair.py", "portable.py", "certificates.c")
            : system.bundlesLibraries()
                ? List.of("repair.py", "portable.py")
                : List.of("repair.py");
    scripts.forEach(name ->
        root.file(work + "/" + name, store.putText(Resource.text("engine/repair/" + name))));
    root.file(work + "/request.json", store.putText(JSON.writeValueAsString(request)));
    root.directory(work + "/env", environment.directoryDigest());
    SortedMap<String, String> variables = actions.fixed().usual(source.release(), variant);
    variables.put("PYTHONUTF8", "1"); // auditwheel reads RECORD as the locale says
    variant.applyTo(variables);
    ActionCommand command =
        new ActionCommand(
            system.buildStrategy().wrapCommand(List.of("/" + work + "/env/bin/python", scripts.getFirst())),
            system.python().libraryPath().addTo(variables),
            work,
            List.of(BuildActionFactory.OUTPUT));
    return new Action(
        store.put(command.toBytes()),
        root.store(store),
        actions.salt(runner.toolchains()),
        actions.conditions(source.pins(), variant),
        timeout);
  }

  /// A repair that ended as none should.
  AsamanException failed(SourcePackage source, String what, ActionResult result) {
    List<String> lines = store.readText(result.log()).strip().lines().toList();
    return new AsamanException(
        new Problem.BuildFailed(
            source.subject(),
            "repairing the wheel " + what,
            lines.subList(Math.max(0, lines.size() - 5), lines.size()),
            store.path(result.log()).toString(),
            ""));
  }
}
