package org.asaman.build.lock.file;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/// The formats in which `asaman lock --graph` prints the build dependency graph.
public enum DependencyGraphFormat {
  /// An indented, human-readable tree.
  TEXT,

  /// Machine-readable lists of nodes and edges.
  JSON,

  DOT;

  private static final int MAX_DEPTH = 200;

  public String render(BuildLock target) {
    BuildLock lock = withSharedEntries(target);
    BuildDependencyGraph graph = new BuildDependencyGraph(lock);
    return switch (this) {
      case TEXT -> {
        TreeRenderer tree = new TreeRenderer(lock, graph::dependencies);
        lock.requestedPackages().forEach(entry -> tree.add(entry.release(), ""));
        yield tree.text.toString();
      }
      case JSON -> renderJson(lock, graph);
      case DOT -> renderDot(lock, graph);
    };
  }

  /// Renders the packages that need `name` as a build tool, directly or indirectly. The output is a
  /// reverse dependency tree, like that of `uv tree --invert`.
  public static String renderDependents(BuildLock target, ProjectName name, Path file) {
    BuildLock lock = withSharedEntries(target);
    TreeRenderer tree = new TreeRenderer(lock, new BuildDependencyGraph(lock)::dependents);
    releases(lock).stream()
        .filter(release -> release.name().equals(name))
        .forEach(release -> tree.add(release, ""));
    if (tree.text.isEmpty()) {
      throw AsamanException.notFound(
          name.value(),
          "in " + file,
          Hint.of("check the name against the output of `asaman lock --graph`"));
    }
    return tree.text.toString();
  }

  /// Renders an indented dependency tree, expanding each package only at its first occurrence.
  private static final class TreeRenderer {
    private final BuildLock lock;
    private final Function<Release, Collection<Release>> childrenOf;
    private final Set<Release> visited = new HashSet<>();
    private final Set<Release> ancestors = new HashSet<>();
    private final StringBuilder text = new StringBuilder();

    TreeRenderer(BuildLock lock, Function<Release, Collection<Release>> childrenOf) {
      this.lock = lock;
      this.childrenOf = childrenOf;
    }

    void add(Release release, String indent) {
      Collection<Release> children = childrenOf.apply(release);
      boolean isRepeat = !children.isEmpty() && !visited.add(release);
      String origin = wheelOrigin(lock, release);
      text.append(indent).append(release.displayName());
      text.append(isRequested(lock, release) ? " (requested)" : "");
      text.append(origin.equals("seed") || origin.equals("allowed") ? " (" + origin + ")" : "");
      text.append(ancestors.contains(release) ? " (a cycle)" : isRepeat ? " (see above)" : "");
      text.append('\n');
      if (!isRepeat && indent.length() < 2 * MAX_DEPTH) {
        ancestors.add(release);
        children.forEach(child -> add(child, indent + "  "));
        ancestors.remove(release);
      }
    }
  }

  private static String renderJson(BuildLock lock, BuildDependencyGraph graph) {
    List<Object> nodes = new ArrayList<>();
    List<Object> edges = new ArrayList<>();
    for (Release release : releases(lock)) {
      nodes.add(
          Map.of(
              "name", release.name().value(),
              "version", release.version().toString(),
              "requested", isRequested(lock, release),
              "from", wheelOrigin(lock, release)));
      for (Release dependency : graph.dependencies(release)) {
        edges.add(Map.of("from", release.toString(), "to", dependency.toString()));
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

  private static String renderDot(BuildLock lock, BuildDependencyGraph graph) {
    StringBuilder text = new StringBuilder("digraph build {\n  rankdir=LR;\n  node [shape=box];\n");
    for (Release release : releases(lock)) {
      String style =
          isRequested(lock, release)
              ? " [style=bold]"
              : wheelOrigin(lock, release).equals("source") ? "" : " [style=dashed]";
      text.append("  \"" + release + "\"" + style + ";\n");
      for (Release dependency : graph.dependencies(release)) {
        text.append("  \"" + release + "\" -> \"" + dependency + "\";\n");
      }
    }
    return text.append("}\n").toString();
  }

  /// Returns a lock that also has the entries and tools of the wheels that another Python builds.
  private static BuildLock withSharedEntries(BuildLock target) {
    SortedMap<Release, LockedPackage> packages = new TreeMap<>(target.packages());
    SortedMap<Release, LockedBuildRequirement> tools = new TreeMap<>(target.requirements());
    target
        .builders()
        .forEach((release, builder) -> {
          for (LockedPackage entry : builder.sourceBuildEntries(release).toList()) {
            packages.putIfAbsent(entry.release(), entry);
            entry
                .buildRequirements()
                .forEach(tool -> tools.putIfAbsent(tool, builder.requirement(tool)));
          }
        });
    return new BuildLock(target.interpreter(), target.fromSource(), packages, tools);
  }

  private static SortedSet<Release> releases(BuildLock lock) {
    SortedSet<Release> releases = new TreeSet<>(lock.packages().keySet());
    releases.addAll(lock.requirements().keySet());
    return releases;
  }

  private static boolean isRequested(BuildLock lock, Release release) {
    LockedPackage entry = lock.packages().get(release);
    return entry != null && entry.requested();
  }

  /// Returns a label for where a package's wheel comes from:
  /// - `source`: built from source
  /// - `seed`: downloaded to break a dependency cycle
  /// - `allowed`: downloaded because of `--allow-binary`
  /// - `index`: any other download
  private static String wheelOrigin(BuildLock lock, Release release) {
    LockedBuildRequirement requirement = lock.requirements().get(release);
    return requirement != null && requirement.prebuiltWheelReason().isPresent()
        ? requirement.prebuiltWheelReason().get().toString()
        : lock.packages().containsKey(release) ? "source" : "index";
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
