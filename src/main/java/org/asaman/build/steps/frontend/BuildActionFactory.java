package org.asaman.build.steps.frontend;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.build.buildenv.BuildEnvironmentVariables;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.buildenv.venv.BuildEnvironmentFactory.PreparedEnvironment;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionCommand;
import org.asaman.build.execution.action.BuildTimeouts;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.source.crates.VendoredCrates;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.build.toolchain.hermetic.MesonWrapFetcher;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.MesonWrapArchive;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.python.PythonInterpreter;
import tools.jackson.databind.json.JsonMapper;

/// Describes a build as a Remote Execution API (REAPI) action, whose digest is the build's cache
/// key.
///
/// The action must cover everything that can change the wheel: input files, command, environment
/// variables and sandbox settings. The host's Python and compilers are not input files, so their
/// fingerprints go into REAPI's free-form `salt` field.
public final class BuildActionFactory {
  public static final String OUTPUT_DIRECTORY = "out";
  private static final String ENVIRONMENT_DIRECTORY = "env";

  private static final JsonMapper JSON = JsonMapper.shared();

  private final DiskCacheStore store;
  private final PythonInterpreter interpreter;
  private final BuildEnvironmentVariables variables;
  private final BuildTimeouts timeouts;
  private final String runnerScript;
  private final Path basePrefix;

  /// The part of a build's cache key that identifies the Python interpreter. It also marks
  /// unsandboxed builds, so that a sandboxed run never reuses their results.
  private final String interpreterCacheKey;

  private final TargetSystem system;
  private final boolean isSandboxed;
  private final SourceFetcher sourceFetcher;

  public BuildActionFactory(
      SharedBuildResources resources,
      SourceFetcher sourceFetcher,
      TargetSystem system,
      BuildSettings settings,
      SandboxKind sandbox) {
    this.system = system;
    this.isSandboxed = sandbox != SandboxKind.NONE;
    this.sourceFetcher = sourceFetcher;
    this.store = resources.store();
    this.interpreter = system.python();
    Path python = settings.isolation() ? interpreter.binary() : interpreter.executable();
    this.basePrefix =
        settings.isolation() ? interpreter.installation().prefix() : interpreter.basePrefix();
    this.variables =
        new BuildEnvironmentVariables(
            settings.epoch(),
            String.valueOf(python.getParent()),
            system.variables(),
            system.compilers().isPresent(),
            system
                .toolchain()
                .map(toolchain -> toolchain.spec().environmentVariables())
                .orElse(Map.of()));
    this.timeouts = settings.timeout();
    this.runnerScript = loadRunnerScript(interpreter.platform());
    this.interpreterCacheKey =
        interpreter.fingerprint()
            + (settings.isolation()
                ? ""
                : "\nwith its own packages\n"
                    + interpreter.listInstalledPackages(resources.environment()))
            + (sandbox == SandboxKind.NONE ? "\nwithout a sandbox\n" : "");
  }

  /// Whether the build backend should build the package or only list its build requirements.
  public enum Goal {
    /// Only asks the build backend for the package's build requirements.
    QUERY_REQUIREMENTS,
    BUILD
  }

  /// Creates the command and inputs for one sandboxed run of the build backend.
  ///
  /// The run's cache key omits the system's compilers, because they cannot affect a pure Python
  /// wheel. For a native wheel, add them with [#withToolchain].
  ///
  /// @param venvDigest the digest of the build's virtual environment; empty with `--no-isolation`
  /// @param satisfiedRequirements the build requirements that are installed. If this list is
  ///   present, the run checks whether the backend needs any others
  public BuildAction create(
      SourcePackage source,
      Optional<Digest> venvDigest,
      Optional<VendoredCrates> crates,
      Optional<List<String>> satisfiedRequirements,
      Goal goal,
      BuildVariant requestedVariant) {
    BuildVariant variant = applyBuildRules(source, requestedVariant);
    String workingDirectory = BuildEnvironmentVariables.workingDirectory(source.release(), variant);
    MerkleTreeBuilder inputRoot = new MerkleTreeBuilder();
    system.compilers().ifPresent(toolchain -> toolchain.get().addTo(inputRoot, workingDirectory));
    inputRoot.addDirectory(workingDirectory + "/input", createSourceTree(source, crates));
    crates.ifPresent(vendoredCrates -> {
      inputRoot.addDirectory(workingDirectory + "/crates", vendoredCrates.tree());
      inputRoot.addFile(workingDirectory + "/.cargo/config.toml", vendoredCrates.configuration());
    });
    inputRoot.addFile(workingDirectory + "/runner.py", store.putText(runnerScript));
    addScripts(inputRoot, workingDirectory, "engine/frontend", listExtraScripts(source, variant));
    if (system.rules().seedsTemporaryNames()) {
      inputRoot.addFile(
          workingDirectory + "/temporary-names/tempfile.py",
          store.putText(ClasspathResources.text("engine/frontend/temporary_names.py")));
    }
    if (source.regeneratesCythonFiles()) {
      for (var file : source.cythonFiles().unpatchedSources().entrySet()) {
        inputRoot.addFile(workingDirectory + "/unpatched/" + file.getKey(), file.getValue());
      }
    }
    inputRoot.addFile(
        workingDirectory + "/request.json",
        store.put(createRequestJson(source, satisfiedRequirements, goal, variant)));
    String venv = workingDirectory + "/" + ENVIRONMENT_DIRECTORY;
    venvDigest.ifPresent(tree -> inputRoot.addDirectory(venv, tree));

    String script = OperatingSystem.isWindows() ? "windows.py" : "runner.py";
    String python =
        venvDigest.isPresent()
            ? "/" + venv + "/" + OperatingSystem.current().scriptPath("python")
            : interpreter.executable().toString();
    SandboxExecutionSettings properties = executionProperties(source.pins(), variant);
    return new BuildAction(
        storeCommand(
            List.of(python, script), variables.forBuild(source, variant), workingDirectory),
        inputRoot.store(store),
        interpreterCacheKey,
        source.config().allowsNetwork()
            ? properties.with(SandboxExecutionSettings.NETWORK, "host")
            : properties,
        source.config().timeout().map(BuildTimeouts::of).orElse(timeouts));
  }

  /// Creates the action that builds `source` with the same tools and crates as an earlier build.
  public BuildAction createRebuild(
      SourcePackage source, BuildFrontend.Attempt original, BuildVariant variant) {
    return create(
        source,
        original.environment().map(PreparedEnvironment::directoryDigest),
        original.crates(),
        original.satisfiedRequirements(),
        Goal.BUILD,
        variant);
  }

  /// Adds the scripts `names` from a folder of asaman's resources to an action's working directory.
  public void addScripts(
      MerkleTreeBuilder inputRoot,
      String workingDirectory,
      String resourceFolder,
      List<String> names) {
    for (String name : names) {
      String script = ClasspathResources.text(resourceFolder + "/" + name);
      inputRoot.addFile(workingDirectory + "/" + name, store.putText(script));
    }
  }

  /// Stores the command of an action that runs the build's Python, and returns its digest. The
  /// command's output is [#OUTPUT_DIRECTORY].
  public Digest storeCommand(
      List<String> arguments, SortedMap<String, String> environment, String workingDirectory) {
    BuildActionCommand command =
        new BuildActionCommand(
            system.buildStrategy().wrapCommand(arguments),
            interpreter.libraryPath().addTo(environment),
            workingDirectory,
            List.of(OUTPUT_DIRECTORY));
    return store.put(command.toBytes());
  }

  /// Adds the options for `variant.py` that the build rules and the package's patches require.
  private BuildVariant applyBuildRules(SourcePackage source, BuildVariant variant) {
    BuildVariant newVariant = system.usesFreshProcesses() ? variant.withFreshProcesses() : variant;
    if (system.usesParallelCompilers()) {
      newVariant = newVariant.withParallelCompilers(system.usesParallelCython());
    }
    if (system.rules().seedsTemporaryNames()) {
      newVariant = newVariant.withRunnerOption("seeded_temporary_names", true);
    }
    if (source.regeneratesCythonFiles()) {
      newVariant = newVariant.withRunnerOption("cython", source.cythonFiles().outputs());
    }
    return system.rules().keepsFileTimeOrder() && !source.isFolder()
        ? newVariant.withFileTimes(sourceFetcher.fileTimes(source), variables.epoch())
        : newVariant;
  }

  /// Returns a copy of a build step whose cache key includes the system's compilers and libraries.
  /// Use this for builds that may compile native code.
  public BuildAction withToolchain(SystemToolchain toolchain, BuildAction action) {
    return action.withSalt(hostCacheKey(toolchain));
  }

  /// Returns the part of a cache key that identifies the host's Python interpreter, compilers and
  /// libraries.
  public String hostCacheKey(SystemToolchain toolchain) {
    return interpreterCacheKey + "\ntoolchain\n" + toolchain.fingerprint();
  }

  /// Creates the source tree for a build, and returns its digest. It consists of the package's
  /// source, any `Cargo.lock` files that asaman generated, and any pre-downloaded Meson
  /// subprojects.
  private Digest createSourceTree(SourcePackage source, Optional<VendoredCrates> crates) {
    Digest tree = source.tree();
    for (var cargoLock :
        crates.map(VendoredCrates::generatedLocks).orElseGet(TreeMap::new).entrySet()) {
      tree = new MerkleTreeStore(store).withFile(tree, cargoLock.getKey(), cargoLock.getValue());
    }
    if (source.pins().wraps().isEmpty()) {
      return tree;
    }
    MerkleTreeBuilder mesonCache = new MerkleTreeBuilder();
    for (MesonWrapArchive wrap : source.pins().wraps()) {
      String path = source.resolveProjectPath(MesonWrapFetcher.PACKAGE_CACHE_FOLDER + wrap.name());
      mesonCache.addFile(path, wrap.content());
    }
    return new MerkleTreeStore(store).merge(tree, mesonCache.store(store));
  }

  /// Returns the sandbox settings for a build, such as its clock and CPU count. If the build runs
  /// in a custom root file system, the settings include that file system's digest.
  public SandboxExecutionSettings executionProperties(PackagePins pins, BuildVariant variant) {
    SandboxExecutionSettings properties = variant.executionProperties();
    return system
        .rootfsDigest(pins)
        .map(digest -> properties.with(SandboxExecutionSettings.ROOTFS_DIGEST, digest.toString()))
        .orElse(properties);
  }

  public boolean isSandboxed() {
    return isSandboxed;
  }

  public BuildEnvironmentVariables variables() {
    return variables;
  }

  private byte[] createRequestJson(
      SourcePackage source,
      Optional<List<String>> satisfiedRequirements,
      Goal goal,
      BuildVariant variant) {
    Map<String, Object> configSettings = new LinkedHashMap<>();
    source
        .configSettings()
        .forEach((key, values) ->
            configSettings.put(key, values.size() == 1 ? values.getFirst() : values));
    Map<String, Object> request = new LinkedHashMap<>();
    request.put("backend", source.buildSystem().backend());
    request.put("backend_path", source.buildSystem().backendPath());
    request.put("config_settings", configSettings);
    request.put("directory", source.config().directory());
    request.put("only_ask", goal == Goal.QUERY_REQUIREMENTS);
    request.put("epoch", variables.epoch());
    request.put(
        "known",
        satisfiedRequirements
            .map(requirements -> requirements.stream().sorted().toList())
            .orElse(null));
    request.put(
        "interpreter",
        Map.of(
            "version", interpreter.version(),
            "base_prefix", basePrefix.toString(),
            "libraries", interpreter.libraries().stream().map(Object::toString).toList()));
    if (!variant.runnerOptions().isEmpty()) {
      request.put("variant", variant.runnerOptions());
    }
    return JSON.writer()
        .with(tools.jackson.databind.SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
        .writeValueAsString(request)
        .getBytes(UTF_8);
  }

  /// Returns the text of `runner.py`, the script that calls the build backend.
  ///
  /// The script checks that it runs on the expected Python. For macOS and Windows, this method
  /// removes two of the checks:
  /// - `/proc/self/maps`, because those systems have no `/proc`
  /// - `sys.base_prefix`, because Homebrew's Python changes it at startup
  static String loadRunnerScript(String platform) {
    String script = ClasspathResources.text("engine/frontend/runner.py");
    return platform.startsWith("linux")
        ? script
        : script
            .replace("/proc/self/maps", platform.startsWith("win") ? "nul" : "/dev/null")
            .replace(", \"base_prefix\": sys.base_prefix", "");
  }

  /// Returns the scripts that a build needs beside `runner.py`.
  private static List<String> listExtraScripts(SourcePackage source, BuildVariant variant) {
    List<String> scripts = new ArrayList<>();
    if (!variant.runnerOptions().isEmpty()) {
      scripts.add("variant.py");
    }
    if (variant.usesFreshProcesses()) {
      scripts.add("hooks.py");
    }
    if (variant.usesParallelCompilers()) {
      scripts.addAll(List.of("processors.py", "lookahead.py", "parallel_cython.py"));
    }
    Stream.of("compiler", "with_mypyc")
        .filter(option -> variant.runnerOptions().containsKey(option))
        .forEach(option -> scripts.add(option + ".py"));
    if (source.regeneratesCythonFiles()) {
      scripts.add("run_cython.py");
    }
    if (OperatingSystem.isWindows()) {
      scripts.add("windows.py");
    }
    return scripts;
  }
}
