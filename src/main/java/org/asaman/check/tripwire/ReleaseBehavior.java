package org.asaman.check.tripwire;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.result.UpdateRemark;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.python.PythonParser;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.host.cache.FactCache;
import org.asaman.host.concurrent.ParallelTasks;

/// What the modules of one release do. Modules are identified by their paths.
final class ReleaseBehavior {
  /// The thread's stack size. The simulator recurses deeply and calls the parser from there, so it
  /// needs more stack than the parser alone.
  private static final long STACK_BYTES = 4 * PythonParser.MODULE_STACK_BYTES;

  /// Allows only one analysis at a time, because analyzing a large release takes much memory.
  private static final ReentrantLock LOCK = new ReentrantLock();

  final FileTree files;
  final List<Occurrence> occurrences = new ArrayList<>();

  /// The dotted name of each importable module, by path. Scripts and `__main__.py` files that
  /// nothing imports are left out.
  final Map<String, String> names = new HashMap<>();

  /// For each module, the modules that import it, with the offset of the statement that does so.
  final Map<String, Map<String, Integer>> importers = new HashMap<>();

  /// The directories in which any module may be imported dynamically, as by a plugin loader.
  final Set<String> listedDirectories = new HashSet<>();

  final Set<String> topLevelPaths = new HashSet<>();

  /// The modules that only a test runner imports.
  final Set<String> tests = new HashSet<>();

  /// The modules that could not be parsed, or whose calls were too many to follow.
  final SortedSet<String> unreadable = new TreeSet<>();

  /// The modules that use the network, processes or native libraries.
  final Map<UpdateRemark.Kind, SortedSet<String>> users = new EnumMap<>(UpdateRemark.Kind.class);

  /// An effect, together with the module whose top-level code leads to it.
  ///
  /// @param offset the position in that module's source of the call that leads to the effect
  /// @param functions the names of the first functions between that call and the effect
  record Occurrence(Effect effect, String module, int offset, List<String> functions) {}

  /// Creates an empty result, which [ImportSimulator] fills in.
  ReleaseBehavior(FileTree files) {
    this.files = files;
  }

  /// A simulation's result as a cached fact.
  ///
  /// @param unchanged the answers on the old release that the result depends on, by path
  private record Saved(
      List<Occurrence> occurrences,
      Map<String, String> names,
      Map<String, Map<String, Integer>> importers,
      Set<String> listedDirectories,
      Set<String> topLevelPaths,
      Set<String> tests,
      Set<String> unreadable,
      Map<UpdateRemark.Kind, SortedSet<String>> users,
      Map<String, Boolean> unchanged) {}

  /// Simulates the imports of a release, unless the result is cached.
  ///
  /// @param ofAllCode whether to add the effects of the functions and scripts that no import runs
  static ReleaseBehavior of(
      FileTree files, Predicate<String> isUnchanged, boolean ofAllCode, FactCache facts) {
    List<?> inputs = List.of(ofAllCode, identify(files));
    Saved saved =
        facts
            .find(Saved.class, inputs)
            .filter(known ->
                known.unchanged().entrySet().stream()
                    .allMatch(answer -> answer.getValue() == isUnchanged.test(answer.getKey())))
            .orElseGet(() -> facts.put(inputs, simulate(files, isUnchanged, ofAllCode)));
    ReleaseBehavior behavior = new ReleaseBehavior(files);
    behavior.occurrences.addAll(saved.occurrences());
    behavior.names.putAll(saved.names());
    behavior.importers.putAll(saved.importers());
    behavior.listedDirectories.addAll(saved.listedDirectories());
    behavior.topLevelPaths.addAll(saved.topLevelPaths());
    behavior.tests.addAll(saved.tests());
    behavior.unreadable.addAll(saved.unreadable());
    behavior.users.putAll(saved.users());
    return behavior;
  }

  /// Returns the digest of all paths, and of the content of every file but native libraries, which
  /// are large and which the simulation never reads.
  private static Digest identify(FileTree files) {
    return Digest.ofUtf8(
        files.paths().stream()
            .map(path ->
                path
                    + "\0"
                    + (MachineCode.isExtensionModule(path)
                            && !FileKind.runsAtPythonStartup(path)
                            && PackageModule.of(files, path).isEmpty()
                        ? ""
                        : files.fingerprint(path).sha256()))
            .collect(Collectors.joining("\0")));
  }

  private static Saved simulate(FileTree files, Predicate<String> isUnchanged, boolean ofAllCode) {
    Map<String, Boolean> answers = new LinkedHashMap<>();
    ReleaseBehavior found =
        withLargeStack(() ->
            new ImportSimulator(files, ofAllCode)
                .run(path -> answers.computeIfAbsent(path, isUnchanged::test)));
    return new Saved(
        found.occurrences,
        found.names,
        found.importers,
        found.listedDirectories,
        found.topLevelPaths,
        found.tests,
        found.unreadable,
        found.users,
        answers);
  }

  /// Runs `analysis` in a thread with a large stack, because parsing deeply nested Python code can
  /// overflow a normal one.
  static <T> T withLargeStack(Supplier<T> analysis) {
    FutureTask<T> task = new FutureTask<>(() -> ParallelTasks.withLock(LOCK, analysis));
    Thread _ = Thread.ofPlatform().daemon().name("tripwire").stackSize(STACK_BYTES).start(task);
    try {
      return task.get();
    } catch (InterruptedException _) {
      task.cancel(/* mayInterruptIfRunning= */ true);
      throw ParallelTasks.cancelled("interrupted while reading modules");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
  }

  void addUses(String path, Set<UpdateRemark.Kind> uses) {
    uses.forEach(use -> users.computeIfAbsent(use, _ -> new TreeSet<>()).add(path));
  }

  void addImport(String importer, int offset, String imported) {
    importers.computeIfAbsent(imported, _ -> new LinkedHashMap<>()).putIfAbsent(importer, offset);
  }

  /// Whether the module is a test. Returns false if it was an ordinary module in the old release,
  /// because users may still import it.
  boolean isTest(String path, ReleaseBehavior old) {
    return tests.contains(path) && (old.tests.contains(path) || !old.files.hasFile(path));
  }

  /// Whether the module is a plugin that only another tool loads, such as PyInstaller's
  /// `hook-numpy.py`. The hyphen rules out an `import` statement, and no module of the release
  /// imports it dynamically.
  boolean isPlugin(String path) {
    return ArchiveMemberPaths.fileName(path).contains("-")
        && !path.startsWith(InstalledLayout.DATA)
        && !importers.containsKey(path)
        && listedDirectories.stream().noneMatch(path::startsWith);
  }

  /// Whether the module has no parent package with an `__init__.py`, as with `demo`, or
  /// `google.cloud.storage` in a namespace package.
  boolean isTopLevel(String path) {
    return topLevelPaths.contains(path);
  }

  /// Returns the modules whose import causes one of the effects, directly or through other imports.
  /// Maps each path to the offset of the call or `import` that leads there. Tests that merely
  /// import such a module are left out.
  Map<String, Integer> findTriggers(Collection<Occurrence> effects) {
    Map<String, Integer> triggers = new LinkedHashMap<>();
    effects.forEach(effect -> triggers.putIfAbsent(effect.module(), effect.offset()));
    Deque<String> pending = new ArrayDeque<>(triggers.keySet());
    Set<String> seen = new HashSet<>(pending);
    while (!pending.isEmpty()) {
      importers
          .getOrDefault(pending.remove(), Map.of())
          .forEach((importer, offset) -> {
            if (names.containsKey(importer) && !tests.contains(importer) && seen.add(importer)) {
              triggers.put(importer, offset);
              pending.add(importer);
            }
          });
    }
    return triggers;
  }
}
