package org.asaman.check.tripwire;

import static org.asaman.check.tripwire.PossibleValues.NONE;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.tripwire.PossibleValues.Name;
import org.asaman.check.tripwire.ReleaseBehavior.Occurrence;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.host.concurrent.ParallelTasks;

/// Simulates importing every module of a release, in the order in which Python would, without
/// running any code. [CodeWalker] visits the statements, and [CallFollower] decides what each call
/// does.
final class ImportSimulator {
  /// The number of syntax nodes to visit before calls are no longer followed.
  private static final int MAX_STEPS_PER_MODULE = 2_000_000;

  private static final int MAX_STEPS_PER_RELEASE = 20_000_000;
  private static final int MAX_CHARS_PER_RELEASE = 512 << 20;
  private static final int MAX_OCCURRENCES = 10_000;
  private static final int MAX_LISTED_FUNCTIONS = 6;

  final CodeWalker walker = new CodeWalker(this);
  final CallFollower calls = new CallFollower(this);

  /// Collects what the current module or function does.
  Trace trace = new Trace();

  /// Whether to visit all code, and not only what an import runs.
  boolean visitsAllCode;

  /// Whether that pass collects processes and connections too, and not only decoded code.
  final boolean collectsAllEffects;

  /// Whether the simulator has begun to import the test modules, which it does after all others.
  boolean importsTests;

  long steps;

  private final ReleaseBehavior behavior;
  private final List<PackageModule> modules = new ArrayList<>();
  private final Map<String, PackageModule> modulesByName = new HashMap<>();
  private final Map<String, List<PackageModule>> modulesByFileName;
  private final Set<String> moduleAndPackageNames = new HashSet<>();
  private final Set<PackageModule> started = new HashSet<>();

  private final Set<PackageModule> decodingModules = new HashSet<>();

  /// The modules that are still to be analyzed. A test module is added only if an analyzed module
  /// or the release's metadata refers to it, even if only inside a function.
  private final Deque<PackageModule> mentioned = new ArrayDeque<>();

  private String currentPath = "";
  private long stepLimit;
  private long chars;

  private record Callee(String name, Trace trace) {}

  /// The result of simulating one module or function call. `effects` maps each effect to the
  /// offsets of the calls in this code that lead to it, and `imports` maps each imported module to
  /// the offset of the importing statement.
  static final class Trace {
    final Map<Effect, Set<Integer>> effects = new LinkedHashMap<>();
    final Map<PackageModule, Integer> imports = new LinkedHashMap<>();

    /// The first function that this code calls on its way to each effect.
    private final Map<Effect, Callee> callees = new HashMap<>();

    PossibleValues result = NONE;

    /// Whether the result depends on string literals that a caller may pass, as in `getattr(os,
    /// name)`.
    boolean needsTexts;

    void addEffect(Effect effect, int offset) {
      effects.computeIfAbsent(effect, _ -> new TreeSet<>()).add(offset);
    }

    void addCallee(String name, Trace callee) {
      callee
          .effects
          .keySet()
          .forEach(effect -> callees.putIfAbsent(effect, new Callee(name, callee)));
    }

    /// Returns the names of the first few functions in the call chain to the effect. The limit is
    /// needed because recursion makes the chain endless.
    List<String> listFunctions(Effect effect) {
      List<String> names = new ArrayList<>();
      for (Callee callee = callees.get(effect);
          callee != null && names.size() < MAX_LISTED_FUNCTIONS;
          callee = callee.trace().callees.get(effect)) {
        names.add(callee.name());
      }
      return names.stream().distinct().toList();
    }

    /// Adds the effects of `callee`, which is called at `offset`.
    void include(Trace callee, int offset) {
      if (!callee.equals(this)) {
        callee.effects.keySet().forEach(effect -> addEffect(effect, offset));
        callee.imports.keySet().forEach(module -> imports.putIfAbsent(module, offset));
        needsTexts |= callee.needsTexts;
      }
    }
  }

  ImportSimulator(FileTree files, boolean collectsAllEffects) {
    this.collectsAllEffects = collectsAllEffects;
    behavior = new ReleaseBehavior(files);
    files.paths().forEach(path -> PackageModule.of(files, path).ifPresent(modules::add));
    modulesByFileName =
        modules.stream()
            .collect(Collectors.groupingBy(module -> ArchiveMemberPaths.fileName(module.path)));
    for (PackageModule module : modules) {
      if (!module.name.isEmpty()) {
        modulesByName.merge(module.name, module, (a, b) -> b.isPackage() && !a.isPackage() ? b : a);
        String name = module.name;
        while (!name.isEmpty() && moduleAndPackageNames.add(name)) {
          name = PackageModule.parentOf(name);
        }
      }
    }
  }

  /// Simulates the imports, and returns what they do.
  ///
  /// @param isUnchanged tests whether a file is the same in both releases. An unchanged test is
  ///   imported only if another module imports it
  ReleaseBehavior run(Predicate<String> isUnchanged) {
    ShippedTests tests = new ShippedTests(behavior.files);
    modules.stream().filter(module -> !tests.mayInclude(module)).forEach(mentioned::add);
    tests.listDeclaredModules().forEach(name -> mentioned.addAll(findWithParents(name)));
    while (!mentioned.isEmpty()) {
      load(mentioned.remove());
    }
    modules.stream()
        .filter(module -> !started.contains(module))
        .forEach(module -> behavior.tests.add(module.path));
    importsTests = true;
    modules.stream()
        .filter(module -> !started.contains(module) && !isUnchanged.test(module.path))
        .toList()
        .forEach(this::load);
    for (PackageModule module : modules) {
      // Only `python -m` runs a `__main__.py`, unless another module imports it.
      if (StartupCode.isIn(module.path)) {
        behavior.names.put(module.path, StartupCode.NAME);
        behavior.topLevelPaths.add(module.path);
      } else if (!module.name.isEmpty()
          && (!module.name.endsWith(".__main__") || behavior.importers.containsKey(module.path))) {
        behavior.names.put(module.path, module.name);
        if (findWithParents(PackageModule.parentOf(module.name)).isEmpty()) {
          behavior.topLevelPaths.add(module.path);
        }
      }
    }
    behavior.occurrences.removeIf(occurrence ->
        occurrence.effect().kind() != Effect.Kind.DECODED_CODE
            && !behavior.names.containsKey(occurrence.module()));
    visitsAllCode = true;
    for (PackageModule module : modules) {
      if (decodingModules.contains(module)
          || (collectsAllEffects && mayHaveNewEffect(module, isUnchanged))) {
        module.parse().ifPresent(tree -> visit(module, () -> walker.visitAllCode(module, tree)));
      }
    }
    return behavior;
  }

  /// An unchanged module that uses processes or the network may get other values from a changed
  /// one.
  private boolean mayHaveNewEffect(PackageModule module, Predicate<String> isUnchanged) {
    return !isUnchanged.test(module.path)
        || behavior.users.values().stream().anyMatch(paths -> paths.contains(module.path));
  }

  private void load(PackageModule module) {
    if (started.contains(module)) {
      return;
    }
    if (Thread.currentThread().isInterrupted()) {
      throw ParallelTasks.cancelled("interrupted while reading modules");
    }
    List<PackageModule> parents = findWithParents(PackageModule.parentOf(module.name));
    parents.forEach(this::load);
    if (!started.add(module)) {
      return;
    }
    parents.forEach(parent -> behavior.addImport(module.path, 0, parent.path));
    Optional<PythonAstNode> tree =
        chars < MAX_CHARS_PER_RELEASE ? module.parse() : Optional.empty();
    chars += module.length;
    if (tree.isEmpty()) {
      behavior.unreadable.add(module.path);
      return;
    }
    ModuleMentions mentions = new ModuleMentions(tree.get());
    behavior.addUses(module.path, mentions.uses);
    addMentions(module, mentions);
    if (mentions.mayRunDecodedCode) {
      decodingModules.add(module);
    }
    visit(module, () -> walker.evaluate(tree.get(), module.globals));
  }

  private void addMentions(PackageModule module, ModuleMentions mentions) {
    mentions.imports.forEach(name -> mentioned.addAll(findWithParents(module.resolve(name))));
    for (String text : mentions.testNames) {
      String name = module.resolve(text);
      mentioned.addAll(findWithParents(name));
      if (text.endsWith(".py")) {
        mentioned.addAll(
            modulesByFileName.getOrDefault(ArchiveMemberPaths.fileName(text), List.of()));
      } else if (mentions.callsImportFunction && moduleAndPackageNames.contains(name)) {
        addDirectory(name.replace('.', '/') + "/");
      }
    }
    if (mentions.listsModules) {
      addDirectory(ArchiveMemberPaths.parentDirectory(module.path));
    }
  }

  private void addDirectory(String directory) {
    if (behavior.listedDirectories.add(directory)) {
      modules.stream().filter(module -> module.path.startsWith(directory)).forEach(mentioned::add);
    }
  }

  /// Visits a module with a fresh step limit, and adds its effects to the result.
  private void visit(PackageModule module, Runnable walk) {
    Trace outerTrace = trace;
    String outerPath = currentPath;
    long outerStepsLeft = stepLimit - steps;
    trace = new Trace();
    currentPath = module.path;
    stepLimit = steps + MAX_STEPS_PER_MODULE;
    int outerDepth = calls.swapDepth(0);
    walk.run();
    int _ = calls.swapDepth(outerDepth);
    module.dropFunctions();
    trace.effects.forEach((effect, offsets) ->
        offsets.forEach(offset -> {
          if (behavior.occurrences.size() < MAX_OCCURRENCES) {
            behavior.occurrences.add(
                new Occurrence(effect, module.path, offset, trace.listFunctions(effect)));
          } else {
            skipCodeOf(module);
          }
        }));
    trace.imports.forEach(
        (imported, offset) -> behavior.addImport(module.path, offset, imported.path));
    trace = outerTrace;
    currentPath = outerPath;
    stepLimit = steps + outerStepsLeft;
  }

  boolean isTest(PackageModule module) {
    return behavior.tests.contains(module.path);
  }

  boolean hasStepsLeft() {
    return steps < stepLimit && steps < MAX_STEPS_PER_RELEASE;
  }

  /// Marks `module`, and the module whose import is being simulated, as not fully analyzed, so that
  /// the report lists them.
  void skipCodeOf(PackageModule module) {
    behavior.unreadable.add(module.path);
    behavior.unreadable.add(currentPath);
  }

  private List<PackageModule> findWithParents(String name) {
    List<PackageModule> found = new ArrayList<>();
    for (int end = 0; end < name.length(); ) {
      int dot = name.indexOf('.', end + 1);
      end = dot < 0 ? name.length() : dot;
      String prefix = name.substring(0, end);
      if (!moduleAndPackageNames.contains(prefix)) {
        break;
      }
      Optional.ofNullable(modulesByName.get(prefix)).ifPresent(found::add);
    }
    return found;
  }

  /// Simulates `import name`: loads the module and its parent packages, if the release contains
  /// them.
  PossibleValues importModule(String name, int offset) {
    if (!visitsAllCode) {
      for (PackageModule module : findWithParents(name)) {
        trace.imports.putIfAbsent(module, offset);
        load(module);
      }
    }
    return toValues(name);
  }

  /// Returns a dotted name as a [Name] value. Returns no value if the name is irrelevant: neither a
  /// module of the release, nor a watched function or a prefix of one.
  PossibleValues toValues(String name) {
    String usualName = WatchedApi.normalize(name);
    if (WatchedApi.leadsToApi(usualName)) {
      return WatchedApi.find(usualName).equals(Optional.of(WatchedApi.TYPE_CHECKING))
          ? Scope.TYPE_CHECKING
          : PossibleValues.of(new Name(usualName));
    }
    return moduleAndPackageNames.contains(name) ? PossibleValues.of(new Name(name)) : NONE;
  }

  /// Returns the variables of one of the package's modules.
  Optional<Scope> findGlobals(String name) {
    return Optional.ofNullable(modulesByName.get(name)).map(module -> module.globals);
  }
}
