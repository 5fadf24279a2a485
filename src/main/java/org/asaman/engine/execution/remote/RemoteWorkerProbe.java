package org.asaman.engine.execution.remote;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ActionCommand;
import org.asaman.engine.execution.action.ExecutionProperties;
import org.asaman.engine.execution.action.ActionExecutor;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.execution.remote.RemoteCluster.Expected;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.resource.Resource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Looks at what the workers of a server are, by an action of its own: nothing is built on workers
/// that are not what the actions say.
///
/// @param executor evaluates also what was evaluated before
record RemoteWorkerProbe(RemoteServer server, ActionExecutor executor, Consumer<String> warnings) {
  private static final String WORK = "tmp/asaman-workers";
  private static final String OUTPUT = "out";
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /// As many files of a root are compared; what is mounted over it is mounted over whole folders.
  private static final int SAMPLE = 500;

  private static final long LONGEST_ANSWER = 1 << 20;

  private static final JsonMapper JSON = new JsonMapper();

  /// Asks a worker, and refuses a server whose workers are not as expected.
  ///
  /// @return what identifies the toolchain that native builds use there
  SystemToolchain look(Expected expected, Optional<RootfsManifest> root) throws InterruptedException {
    SortedMap<String, String> files = files(expected, root);
    ActionResult result = executor.execute(action(expected, files), _ -> {});
    if (result.exitCode() != 0) {
      throw refuse(expected, "cannot start " + expected.interpreter() + last(result));
    }
    JsonNode answer = answer(result);
    String folder = answer.path("folder").asString("");
    if (!folder.equals("/" + WORK)) {
      String shown = server.retry.quoted(folder);
      throw server.retry.problem(
          "its workers show the files of a build in " + shown + ", not at the root",
          "use a server whose workers give each build its own file system");
    }
    for (var file : files.entrySet()) {
      if (!answer.path("files").path(file.getKey()).asString("").equals(file.getValue())) {
        throw refuse(expected, "have a different " + file.getKey());
      }
    }
    if (answer.path("network").asBoolean(false)) {
      warnings.accept(
          "the workers of "
              + server.connection.access
              + " have a network: what a build loads from it is in no record");
    }
    Map<List<String>, String> told = new LinkedHashMap<>();
    for (int i = 0; i < SystemToolchain.QUESTIONS.size(); i++) {
      told.put(SystemToolchain.QUESTIONS.get(i), answer.path("answers").path(i).asString(""));
    }
    return expected.root().isPresent() ? SystemToolchain.NONE : SystemToolchain.told(told);
  }

  /// The files to compare, with what they must hold: of a root a sample from all over it.
  private static SortedMap<String, String> files(Expected expected, Optional<RootfsManifest> root) {
    SortedMap<String, String> files = new TreeMap<>();
    expected.files().forEach(file -> files.put(file.toString(), sha256(file)));
    SortedMap<String, Digest> all = root.map(RootfsManifest::files).orElseGet(TreeMap::new);
    int apart = Math.max(1, all.size() / SAMPLE);
    int at = 0;
    for (var file : all.entrySet()) {
      if (at++ % apart == 0) {
        files.put("/" + file.getKey(), file.getValue().hash());
      }
    }
    return files;
  }

  private Action action(Expected expected, SortedMap<String, String> files) {
    Map<String, Object> request = new TreeMap<>();
    request.put("files", files.keySet());
    request.put("questions", expected.root().isPresent() ? List.of() : SystemToolchain.QUESTIONS);
    String script = Resource.text("engine/remote/look.py");
    MerkleTreeBuilder root = new MerkleTreeBuilder();
    root.file(WORK + "/look.py", server.store.putText(script));
    root.symlink(WORK + "/python", expected.interpreter()); // as a build environment has it
    root.file(WORK + "/request.json", server.store.put(JSON.writeValueAsBytes(request)));
    ActionCommand command =
        new ActionCommand(
            List.of("/" + WORK + "/python", "-I", "look.py"),
            expected
                .libraryPath()
                .addTo(Map.of("PATH", "/usr/local/bin:/usr/bin:/bin", "LC_ALL", "C.UTF-8")),
            WORK,
            List.of(OUTPUT));
    return new Action(
        server.store.put(command.toBytes()),
        root.store(server.store),
        "",
        expected
            .root()
            .map(system -> ExecutionProperties.USUAL.with(ExecutionProperties.ROOT, system.digest().toString()))
            .orElse(ExecutionProperties.USUAL),
        LIMIT);
  }

  private JsonNode answer(ActionResult result) {
    try {
      return result
          .output(OUTPUT + "/answer.json")
          .filter(file -> file.digest().size() <= LONGEST_ANSWER)
          .map(file -> JSON.readTree(server.store.read(file.digest())))
          .orElseThrow(this::noAnswer);
    } catch (JacksonException _) {
      throw noAnswer();
    }
  }

  private AsamanException noAnswer() {
    return server.retry.problem("its workers do not tell what they are", "name another server");
  }

  private static String sha256(Path file) {
    return ExceptionTranslator.read(file, () -> Digest.ofFile(file).hash());
  }

  private String last(ActionResult result) {
    String log = server.store.readText(result.log()).strip();
    String last = log.lines().reduce("", (_, line) -> line);
    return last.isEmpty() ? "" : " (" + server.retry.quoted(last) + ")";
  }

  private AsamanException refuse(Expected expected, String what) {
    return server.retry.problem(
        "its workers " + what,
        expected.root().isPresent()
            ? "they have to support chrootRootDigest, or name with --remote-property"
                + " container-image=IMAGE one that holds what --root does"
            : "name with --python one that they have too, or give them a root with --root");
  }
}
