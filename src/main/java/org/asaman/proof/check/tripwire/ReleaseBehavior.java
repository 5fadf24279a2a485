package org.asaman.proof.check.tripwire;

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
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.python.PythonParser;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.result.UpdateRemark;

/// What the modules of one release do. Modules are identified by their paths.
final class ReleaseBehavior {
  /// The simulator's recursion needs as much stack as the parser, which it calls, and more.
  private static final long STACK_BYTES = 4 * PythonParser.MODULE_STACK_BYTES;

  /// One analysis runs at a time, because that of a large release takes much memory.
  private static final ReentrantLock LOCK = new ReentrantLock();

  final FileTree files;
  final List<Occurrence> occurrences = new ArrayList<>();

  /// The name of each module that counts as importable.
  final Map<String, String> names = new HashMap<>();

  /// For each module, the modules that import it, with the offset of the statement that does so.
  final Map<String, Map<String, Integer>> importers = new HashMap<>();

  /// The directories from which some module may import whatever it finds.
  final Set<String> listedDirectories = new HashSet<>();

  final Set<String> topLevelPaths = new HashSet<>();

  /// The modules that only a test runner imports.
  final Set<String> tests = new HashSet<>();

  /// The modules that could not be parsed, or whose calls were too many to follow.
  final SortedSet<String> unreadable = new TreeSet<>();

  /// The modules that use the network, processes or native libraries.
  final Map<UpdateRemark.Kind, SortedSet<String>> users = new EnumMap<>(UpdateRemark.Kind.class);

  /// An effect, and the module whose own statements lead to it.
  ///
  /// @param offset the index of the call in that module
  /// @param functions the names of the first functions between that call and the effect
  record Occurrence(Effect effect, String module, int offset, List<String> functions) {}

  /// Creates the behavior of a release that does nothing, for the simulator to fill in.
  ReleaseBehavior(FileTree files) {
    this.files = files;
  }

  static ReleaseBehavior of(FileTree files, Predicate<String> isUnchanged) {
    return withLargeStack(() -> new ImportSimulator(files).run(isUnchanged));
  }

  /// Runs code that parses modules, which may be nested too deeply for a normal thread.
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

  /// Whether the module is a test. One that users could import in the old release never counts as
  /// one.
  boolean isTest(String path, ReleaseBehavior old) {
    return tests.contains(path) && (old.tests.contains(path) || !old.files.hasFile(path));
  }

  /// Whether only a tool's own loader can run the module, as with `hook-numpy.py`: no `import`
  /// statement can name it, and no module lists its directory or imports it by its name.
  boolean isPlugin(String path) {
    return ArchiveMemberPaths.fileName(path).contains("-")
        && !path.startsWith(InstalledLayout.DATA)
        && !importers.containsKey(path)
        && listedDirectories.stream().noneMatch(path::startsWith);
  }

  /// Whether no parent package of the module has code, as with `demo` or `google.cloud.storage`.
  boolean isTopLevel(String path) {
    return topLevelPaths.contains(path);
  }

  /// Returns the importable modules whose import causes one of the effects. Omits tests that merely
  /// import such a module. Each maps to the offset of its call or `import` that leads there.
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
