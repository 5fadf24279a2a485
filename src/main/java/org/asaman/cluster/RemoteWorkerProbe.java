package org.asaman.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionCommand;
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.build.execution.remote.BuildServer.WorkerRequirements;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.resource.ClasspathResources;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Checks that remote workers have the expected Python interpreter and files. Runs a small script
/// on one worker before the first build.
///
/// @param executor must bypass the server's cache, so that the script runs every time
record RemoteWorkerProbe(
    RemoteServerSession server,
    BuildActionExecutor executor,
    WorkerRequirements requirements,
    Consumer<Message> warnings) {
  private static final String WORK_FOLDER = "tmp/asaman-workers";
  private static final String OUTPUT_FOLDER = "out";
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  /// Roughly how many files to hash when checking that a worker uses the requested root file
  /// system.
  ///
  /// The risk is that the worker replaces a whole folder, such as `/usr`, by mounting its own
  /// version. That changes many files at once, so a sample is enough.
  private static final int ROOTFS_SAMPLE_SIZE = 500;

  private static final long MAX_REPORT_BYTES = 1 << 20;

  private static final JsonMapper JSON = new JsonMapper();

  /// Runs a script on one remote worker, and throws unless the worker has the required Python and
  /// files.
  ///
  /// @return the versions of the worker's compilers and other system tools
  SystemToolchain probe(Optional<RootfsManifest> rootfs) throws InterruptedException {
    SortedMap<String, String> hashesByPath = expectedHashes(rootfs);
    BuildActionResult result = executor.execute(createProbeAction(hashesByPath), _ -> {});
    if (result.exitCode() != 0) {
      throw unsuitableWorkersError(
          Message.of("the server's workers cannot start " + requirements.interpreter())
              .withOutput(lastLogLine(result)));
    }
    JsonNode report = readReport(result);
    String workingDirectory = report.path("folder").asString("");
    if (!workingDirectory.equals("/" + WORK_FOLDER)) {
      String printablePath = server.retrier.sanitize(workingDirectory);
      throw server.retrier.serverError(
          Message.of("the server's workers run builds in the wrong directory")
              .withCause("expected /" + WORK_FOLDER + ", found " + printablePath)
              .withCause("the path can end up in a wheel, so it must be the same in every build")
              .withHints(
                  Hint.of("use a server whose workers give each build its own file system")));
    }
    for (var file : hashesByPath.entrySet()) {
      if (!report.path("files").path(file.getKey()).asString("").equals(file.getValue())) {
        throw unsuitableWorkersError(
            Message.of("the server's workers do not match the local build environment")
                .withCause("they have a different " + file.getKey()));
      }
    }
    if (report.path("network").asBoolean(false)) {
      warnings.accept(
          Message.of("builds on " + server.connection.options + " have network access")
              .withDetail("asaman cannot record or verify what these builds download")
              .withHints(
                  Hint.of("ask the server's administrator to block network access for builds")));
    }
    Map<List<String>, String> outputsByCommand = new LinkedHashMap<>();
    for (int i = 0; i < SystemToolchain.PROBE_COMMANDS.size(); i++) {
      outputsByCommand.put(
          SystemToolchain.PROBE_COMMANDS.get(i), report.path("answers").path(i).asString(""));
    }
    return requirements.rootfs().isPresent()
        ? SystemToolchain.NONE
        : SystemToolchain.fromProbeOutputs(outputsByCommand);
  }

  /// Returns the files to check on the worker, as a map from path to expected SHA-256. Includes
  /// `requirements.files()` and a sample of the root file system.
  private SortedMap<String, String> expectedHashes(Optional<RootfsManifest> rootfs) {
    SortedMap<String, String> hashesByPath = new TreeMap<>();
    requirements.files().forEach(file -> hashesByPath.put(file.toString(), sha256(file)));
    SortedMap<String, Digest> rootfsFiles =
        rootfs.map(RootfsManifest::files).orElseGet(TreeMap::new);
    int stride = Math.max(1, rootfsFiles.size() / ROOTFS_SAMPLE_SIZE);
    int index = 0;
    for (var file : rootfsFiles.entrySet()) {
      if (index++ % stride == 0) {
        hashesByPath.put("/" + file.getKey(), file.getValue().hash());
      }
    }
    return hashesByPath;
  }

  private BuildAction createProbeAction(SortedMap<String, String> hashesByPath) {
    Map<String, Object> request = new TreeMap<>();
    request.put("files", hashesByPath.keySet());
    request.put(
        "questions",
        requirements.rootfs().isPresent() ? List.of() : SystemToolchain.PROBE_COMMANDS);
    String script = ClasspathResources.text("engine/remote/look.py");
    MerkleTreeBuilder inputRoot = new MerkleTreeBuilder();
    inputRoot.addFile(WORK_FOLDER + "/look.py", server.store.putText(script));
    // Start Python through a symlink, because the virtual environment of a build does so too.
    inputRoot.addSymlink(WORK_FOLDER + "/python", requirements.interpreter());
    inputRoot.addFile(
        WORK_FOLDER + "/request.json", server.store.put(JSON.writeValueAsBytes(request)));
    BuildActionCommand command =
        new BuildActionCommand(
            List.of("/" + WORK_FOLDER + "/python", "-I", "look.py"),
            requirements
                .libraryPath()
                .addTo(Map.of("PATH", "/usr/local/bin:/usr/bin:/bin", "LC_ALL", "C.UTF-8")),
            WORK_FOLDER,
            List.of(OUTPUT_FOLDER));
    return new BuildAction(
        server.store.put(command.toBytes()),
        inputRoot.store(server.store),
        "",
        requirements
            .rootfs()
            .map(rootfs ->
                SandboxExecutionSettings.DEFAULT.with(
                    SandboxExecutionSettings.ROOTFS_DIGEST, rootfs.digest().toString()))
            .orElse(SandboxExecutionSettings.DEFAULT),
        TIMEOUT);
  }

  private JsonNode readReport(BuildActionResult result) {
    try {
      return result
          .findOutput(OUTPUT_FOLDER + "/answer.json")
          .filter(file -> file.digest().size() <= MAX_REPORT_BYTES)
          .map(file -> JSON.readTree(server.store.read(file.digest())))
          .orElseThrow(this::invalidReportError);
    } catch (JacksonException _) {
      throw invalidReportError();
    }
  }

  private AsamanException invalidReportError() {
    return server.retrier.serverError(
        Message.of("failed to inspect the server's workers")
            .withCause("asaman's test job returned no valid report")
            .withHints(
                Hint.of("report this to the server's administrator, or use another server")));
  }

  private static String sha256(Path file) {
    return ExceptionTranslator.read(file, () -> Digest.ofFile(file).hash());
  }

  private List<String> lastLogLine(BuildActionResult result) {
    String log = server.store.readText(result.log()).strip();
    String lastLine = log.lines().reduce("", (_, line) -> line);
    return lastLine.isEmpty() ? List.of() : List.of(server.retrier.sanitize(lastLine));
  }

  private AsamanException unsuitableWorkersError(Message message) {
    return server.retrier.serverError(
        requirements.rootfs().isPresent()
            ? message.withHints(
                Hint.of("use a server that supports the `chrootRootDigest` platform property"),
                Hint.of("or pass the same image as `--remote-property container-image=IMAGE`"))
            : message.withHints(
                Hint.of("pass `--python` with an interpreter that the workers also have"),
                Hint.of("or pass `--root` with a container image to build in")));
  }
}
