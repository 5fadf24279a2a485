package org.asaman.engine.build.frontend;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.source.crates.VendoredCrates;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionCommand;
import org.asaman.engine.execution.action.ExecutionProperties;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.execution.action.ActionTimeout;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.hermetic.MesonWrapFetcher;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.BuildContext;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.resource.Resource;
import tools.jackson.databind.json.JsonMapper;

/// Makes the action of a build, which names every input that can change the wheel: the files below
/// the build path (source, build environment, crates, runner and its request), the command with its
/// variables, the conditions, and the `salt` for what lies outside: interpreter and toolchain.
public final class BuildActionFactory {
  public static final String OUTPUT = "out";
  private static final String ENVIRONMENT = "env";
  private static final SortedMap<String, Digest> NO_LOCKS = new TreeMap<>();
  private static final JsonMapper JSON = JsonMapper.shared();

  private final CacheStore store;
  private final Interpreter interpreter;
  private final BuildEnvironmentVariables fixed;
  private final ActionTimeout timeout;
  private final String runner;
  private final Path basePrefix;

  /// A result that came about without a sandbox has a key of its own: no run with one takes it.
  private final String salt;

  private final TargetSystem system;

  public BuildActionFactory(
      BuildContext host, TargetSystem system, BuildSettings settings, SandboxKind sandbox) {
    this.system = system;
    this.store = host.store();
    this.interpreter = system.python();
    Path python = settings.isolation() ? interpreter.binary() : interpreter.executable();
    this.basePrefix =
        settings.isolation() ? interpreter.installation().prefix() : interpreter.basePrefix();
    this.fixed =
        new BuildEnvironmentVariables(
            settings.epoch(),
            String.valueOf(python.getParent()),
            system.variables(),
            system.compilers().isPresent(),
            system.toolchain().map(pinned -> pinned.spec().environmentVariables()).orElse(Map.of()));
    this.timeout = settings.timeout();
    this.runner = runner(interpreter.platform());
    this.salt =
        interpreter.fingerprint()
            + (settings.isolation()
                ? ""
                : "\nwith its own packages\n" + interpreter.installed(host.environment()))
            + (sandbox == SandboxKind.NONE ? "\nwithout a sandbox\n" : "");
  }

  /// How far an action runs the build backend.
  public enum Goal {
    /// Stops once the backend has listed its build requirements.
    QUERY_REQUIREMENTS,
    BUILD
  }

  /// The action of one attempt, as it is for pure wheels: the system's compilers are left out.
  ///
  /// @param environment the build environment's directory; empty when the interpreter's own
  ///   packages are used
  /// @param known the requirements, as the backend words them, that the environment is known to
  ///   meet; empty for any
  public Action action(
      SourcePackage source,
      Optional<Digest> environment,
      Optional<VendoredCrates> crates,
      Optional<List<String>> known,
      Goal goal,
      BuildVariant variant) {
    String work = BuildEnvironmentVariables.workingDirectory(source.release(), variant);
    MerkleTreeBuilder root = new MerkleTreeBuilder();
    system.compilers().ifPresent(tools -> tools.get().addTo(root, work));
    root.directory(work + "/input", input(source, crates));
    crates.ifPresent(vendored -> {
      root.directory(work + "/crates", vendored.tree());
      root.file(work + "/.cargo/config.toml", vendored.configuration());
    });
    root.file(work + "/runner.py", store.putText(runner));
    if (!variant.runner().isEmpty()) {
      addScript(root, work, "variant.py");
    }
    for (String part : List.of("compiler", "with_mypyc")) {
      if (variant.runner().containsKey(part)) {
        addScript(root, work, part + ".py");
      }
    }
    root.file(work + "/request.json", store.put(request(source, known, goal, variant)));
    environment.ifPresent(tree -> root.directory(work + "/" + ENVIRONMENT, tree));
    String script = OperatingSystem.isWindows() ? "windows.py" : "runner.py";
    if (OperatingSystem.isWindows()) {
      addScript(root, work, script);
    }
    String python =
        environment.isPresent()
            ? "/" + work + "/" + ENVIRONMENT + "/" + OperatingSystem.current().script("python")
            : interpreter.executable().toString();
    ActionCommand command =
        new ActionCommand(
            system.buildStrategy().wrapCommand(List.of(python, script)),
            interpreter.libraryPath().addTo(fixed.environment(source, variant)),
            work,
            List.of(OUTPUT));
    return new Action(
        store.put(command.toBytes()),
        root.store(store),
        salt,
        source.config().allowsNetwork()
            ? conditions(source.pins(), variant).with(ExecutionProperties.NETWORK, "host")
            : conditions(source.pins(), variant),
        source.config().timeout().map(ActionTimeout::of).orElse(timeout));
  }

  /// The same action where a compiler may have a say.
  public Action with(SystemToolchain tools, Action action) {
    return action.withSalt(salt(tools));
  }

  /// What identifies the interpreter and the toolchain.
  public String salt(SystemToolchain tools) {
    return salt + "\ntoolchain\n" + tools.fingerprint();
  }

  /// The source, with the locks of Cargo and the archives for Meson that it lacks.
  private Digest input(SourcePackage source, Optional<VendoredCrates> crates) {
    Digest input = source.tree();
    for (var lock : crates.map(VendoredCrates::madeLocks).orElse(NO_LOCKS).entrySet()) {
      input = new MerkleTreeStore(store).with(input, lock.getKey(), lock.getValue());
    }
    if (source.pins().wraps().isEmpty()) {
      return input;
    }
    MerkleTreeBuilder cache = new MerkleTreeBuilder();
    source
        .pins()
        .wraps()
        .forEach(
            wrap -> cache.file(source.inProject(MesonWrapFetcher.PACKAGE_CACHE_FOLDER + wrap.name()), wrap.content()));
    return new MerkleTreeStore(store).merge(input, cache.store(store));
  }

  /// The conditions that a variant names, in the root that builds see.
  public ExecutionProperties conditions(PackagePins pins, BuildVariant variant) {
    return system
        .rootfsDigest(pins)
        .map(digest -> variant.conditions().with(ExecutionProperties.ROOT, digest.toString()))
        .orElse(variant.conditions());
  }

  /// What is the same in every build.
  public BuildEnvironmentVariables fixed() {
    return fixed;
  }

  private byte[] request(
      SourcePackage source, Optional<List<String>> known, Goal goal, BuildVariant variant) {
    Map<String, Object> settings = new LinkedHashMap<>();
    source
        .configSettings()
        .forEach(
            (key, values) -> settings.put(key, values.size() == 1 ? values.getFirst() : values));
    Map<String, Object> request = new LinkedHashMap<>();
    request.put("backend", source.buildSystem().backend());
    request.put("backend_path", source.buildSystem().backendPath());
    request.put("config_settings", settings);
    request.put("directory", source.config().directory());
    request.put("only_ask", goal == Goal.QUERY_REQUIREMENTS);
    request.put("epoch", fixed.epoch());
    request.put("known", known.map(list -> list.stream().sorted().toList()).orElse(null));
    request.put(
        "interpreter",
        Map.of(
            "version", interpreter.version(),
            "base_prefix", basePrefix.toString(),
            "libraries", interpreter.libraries().stream().map(Object::toString).toList()));
    if (!variant.runner().isEmpty()) {
      request.put("variant", variant.runner());
    }
    return JSON.writer()
        .with(tools.jackson.databind.SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
        .writeValueAsString(request)
        .getBytes(UTF_8);
  }

  /// The program that builds. It checks that the sandbox has the right interpreter. Other systems
  /// have neither a sandbox nor /proc, and Homebrew's Python changes its prefix as it starts.
  static String runner(String platform) {
    String runner = Resource.text("engine/frontend/runner.py");
    return platform.startsWith("linux")
        ? runner
        : runner
            .replace("/proc/self/maps", platform.startsWith("win") ? "nul" : "/dev/null")
            .replace(", \"base_prefix\": sys.base_prefix", "");
  }

  private void addScript(MerkleTreeBuilder root, String work, String name) {
    root.file(work + "/" + name, store.putText(Resource.text("engine/frontend/" + name)));
  }
}
