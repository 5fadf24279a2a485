package org.asaman.engine.lock.file;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/// The ways to show who needs whom.
public enum DependencyGraphFormat {
  /// A tree for people.
  TEXT,

  /// Nodes and edges for programs.
  JSON,

  DOT;

  private static final int DEEPEST = 200;

  public String print(BuildLock lock) {
    BuildDependencyGraph graph = new BuildDependencyGraph(lock);
    return switch (this) {
      case TEXT -> {
        Tree tree = new Tree(lock, graph::needs);
        lock.requested().forEach(locked -> tree.add(locked.release(), ""));
        yield tree.text.toString();
      }
      case JSON -> json(lock, graph);
      case DOT -> dot(lock, graph);
    };
  }

  /// Who needs a project to be built, up to what the requirements name.
  public static String why(BuildLock lock, ProjectName name, Path file) {
    Tree tree = new Tree(lock, new BuildDependencyGraph(lock)::neededBy);
    releases(lock).stream()
        .filter(release -> release.name().equals(name))
        .forEach(release -> tree.add(release, ""));
    if (tree.text.isEmpty()) {
      throw AsamanException.notFound(
          name.value(), "in " + file, "asaman lock --graph shows what is");
    }
    return tree.text.toString();
  }

  /// What was shown once is not opened again.
  private static final class Tree {
    private final BuildLock lock;
    private final Function<Release, Collection<Release>> next;
    private final Set<Release> shown = new HashSet<>();
    private final Set<Release> above = new HashSet<>();
    private final StringBuilder text = new StringBuilder();

    Tree(BuildLock lock, Function<Release, Collection<Release>> next) {
      this.lock = lock;
      this.next = next;
    }

    void add(Release release, String indent) {
      Collection<Release> children = next.apply(release);
      boolean again = !children.isEmpty() && !shown.add(release);
      String from = from(lock, release);
      text.append(indent).append(release.subject());
      text.append(isRequested(lock, release) ? " (requested)" : "");
      text.append(from.equals("seed") || from.equals("allowed") ? " (" + from + ")" : "");
      text.append(above.contains(release) ? " (a cycle)" : again ? " (see above)" : "");
      text.append('\n');
      if (!again && indent.length() < 2 * DEEPEST) {
        above.add(release);
        children.forEach(child -> add(child, indent + "  "));
        above.remove(release);
      }
    }
  }

  private static String json(BuildLock lock, BuildDependencyGraph graph) {
    List<Object> nodes = new ArrayList<>();
    List<Object> edges = new ArrayList<>();
    for (Release release : releases(lock)) {
      nodes.add(
          Map.of(
              "name", release.name().value(),
              "version", release.version().toString(),
              "requested", isRequested(lock, release),
              "from", from(lock, release)));
      for (Release needed : graph.needs(release)) {
        edges.add(Map.of("from", release.toString(), "to", needed.toString()));
      }
    }
    return JsonMapper.builder()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .build()
            .writeValueAsString(
                Map.of("schema", "asaman/lock-graph/1", "nodes", nodes, "edges", edges))
        + "\n";
  }

  private static String dot(BuildLock lock, BuildDependencyGraph graph) {
    StringBuilder text = new StringBuilder("digraph build {\n  rankdir=LR;\n  node [shape=box];\n");
    for (Release release : releases(lock)) {
      String style =
          isRequested(lock, release)
              ? " [style=bold]"
              : from(lock, release).equals("source") ? "" : " [style=dashed]";
      text.append("  \"" + release + "\"" + style + ";\n");
      for (Release needed : graph.needs(release)) {
        text.append("  \"" + release + "\" -> \"" + needed + "\";\n");
      }
    }
    return text.append("}\n").toString();
  }

  private static SortedSet<Release> releases(BuildLock lock) {
    SortedSet<Release> releases = new TreeSet<>(lock.packages().keySet());
    releases.addAll(lock.requirements().keySet());
    return releases;
  }

  private static boolean isRequested(BuildLock lock, Release release) {
    LockedPackage locked = lock.packages().get(release);
    return locked != null && locked.requested();
  }

  /// Where its wheel is from when the whole chain is built: `source`, `index`, `seed` or `allowed`.
  private static String from(BuildLock lock, Release release) {
    LockedRequirement requirement = lock.requirements().get(release);
    return requirement != null && requirement.binary().isPresent()
        ? requirement.binary().get().toString()
        : lock.packages().containsKey(release) ? "source" : "index";
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
