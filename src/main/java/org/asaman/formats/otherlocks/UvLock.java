package org.asaman.formats.otherlocks;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.Table;

/// Reads `uv.lock`: what the projects of the workspace need in this environment, with the extras
/// and groups that are selected.
///
/// Such a lock is of all environments at once: it is walked from its projects on.
///
/// @param members the names of the projects; none where the lock does not list them
/// @param chosen the extras and groups of the projects that are selected, by the names that markers
///   have for them where some exclude others
record UvLock(
    Table root,
    Map<String, String> markers,
    Selection selection,
    Set<ProjectName> members,
    Set<String> chosen,
    List<Set<String>> conflicts,
    Map<ProjectName, List<Table>> packages) {
  private static final Set<String> OWN = Set.of("editable", "virtual", "directory");

  /// What a package needs by itself, or for one of its extras.
  private record Visit(Table entry, String extra) {}

  static RequirementsFile read(
      Path file,
      Table root,
      Map<String, String> markers,
      Selection selection,
      List<Problem> problems) {

    long version = root.numberIfAny("version").orElse(0);
    if (version != 1) {
      throw root.refuse("version", "uv.lock of format " + version + " is not known", "1 is");
    }
    UvLock lock =
        new UvLock(
            root,
            markers,
            selection,
            Set.copyOf(root.tableOrEmpty("manifest").parsedAll("members", ProjectName::of)),
            new HashSet<>(),
            selection.isOpen() ? conflictsOf(root) : List.of(),
            root.tables("package").stream()
                .collect(Collectors.groupingBy(UvLock::name, TreeMap::new, Collectors.toList())));
    List<Table> needed =
        lock.needed(problems).stream()
            .filter(entry -> !lock.isOwn(entry))
            // What lies in a folder of the user's has no wheel to verify.
            .filter(entry -> !selection.installed() || !isFolder(entry))
            .sorted(Comparator.comparing(entry -> entry.text("name")))
            .toList();
    return LockedLines.file(file, needed, entry -> Optional.of(lock.line(entry)), problems);
  }

  private static ProjectName name(Table entry) {
    return entry.parsed("name", ProjectName::of);
  }

  /// The packages that are reached from the projects.
  private List<Table> needed(List<Problem> problems) {
    // A dependency can turn on an extra that an earlier marker asked for.
    int before = -1;
    while (selection.isOpen() && before != chosen.size()) {
      before = chosen.size();
      walk(new ArrayList<>());
    }
    return walk(problems);
  }

  private List<Table> walk(List<Problem> problems) {
    Set<Visit> seen = new LinkedHashSet<>();
    Deque<Visit> open = roots();
    while (!open.isEmpty()) {
      Visit visit = open.remove();
      Table entry = visit.entry();
      try {
        if (seen.add(visit)) {
          follow(
              visit.extra().isEmpty()
                  ? entry.tables("dependencies")
                  : entry.tableOrEmpty("optional-dependencies").tables(visit.extra()),
              open);
        }
      } catch (AsamanException e) {
        problems.add(e.problem());
      }
    }
    return seen.stream().map(Visit::entry).distinct().toList();
  }

  /// The projects that the lock was made for, or what a script asks for.
  private Deque<Visit> roots() {
    Deque<Visit> roots = new ArrayDeque<>();
    Set<String> groups = new HashSet<>();
    Set<String> extras = new HashSet<>();
    List<Table> projects =
        packages.values().stream().flatMap(List::stream).filter(this::isOwn).toList();
    for (Table entry : projects) {
      visit(entry, selection.extrasOf(entry.tableOrEmpty("optional-dependencies").keys()), roots);
      selection
          .groupsOf(groupNames(entry))
          .forEach(group -> chosen.add(choice("group", name(entry), group)));
      extras.addAll(entry.tableOrEmpty("optional-dependencies").keys());
    }
    for (Table entry : projects) { // once all is known that was chosen
      Table own = entry.tableOrEmpty("dev-dependencies");
      groups.addAll(own.keys());
      selection.groupsOf(own.keys()).forEach(group -> follow(own.tables(group), roots));
    }
    Table shared = workspaceGroups(root);
    groups.addAll(shared.keys());
    selection.groupsOf(shared.keys()).forEach(group -> follow(shared.tables(group), roots));
    selection.require(root, groups, extras);
    follow(root.tableOrEmpty("manifest").tables("requirements"), roots);
    if (roots.isEmpty() && shared.keys().isEmpty()) {
      throw root.refuse("package", "no package is the project that was locked", "");
    }
    return roots;
  }

  private void visit(Table entry, Collection<String> extras, Deque<Visit> open) {
    open.add(new Visit(entry, ""));
    for (String extra : extras) {
      open.add(new Visit(entry, extra));
      chosen.add(choice("extra", name(entry), extra));
    }
  }

  /// Such as `extra-3-app-gpu`: uv writes `extra == 'extra-3-app-gpu'`.
  private static String choice(String kind, ProjectName project, String name) {
    String of = project.value();
    return kind + "-" + of.length() + "-" + of + "-" + ProjectName.normalise(name);
  }

  private boolean holds(Table entry, Marker marker) {
    return selection.isOpen()
        ? new PossibleChoices(entry, markers, Map.of("extra", chosen), conflicts).satisfy(marker)
        : LockedLines.holds(entry, marker, markers, Map.of("extra", chosen));
  }

  /// A project of the workspace; where the lock does not list them, what lies where the lock does.
  private boolean isOwn(Table entry) {
    Table source = entry.table("source");
    return isFolder(entry)
        && (members.isEmpty()
            ? OWN.stream().anyMatch(kind -> source.textIfAny(kind).filter("."::equals).isPresent())
            : members.contains(name(entry)));
  }

  /// Whether it comes from a folder of the user's, and from nowhere else.
  static boolean isFolder(Table entry) {
    return OWN.containsAll(entry.table("source").keys()) && !entry.table("source").keys().isEmpty();
  }

  private void follow(List<Table> dependencies, Deque<Visit> open) {
    for (Table dependency : dependencies) {
      Optional<Marker> marker = dependency.parsedIfAny("marker", Marker::parse);
      if (marker.isEmpty() || holds(dependency, marker.get())) {
        for (Table entry : entries(dependency)) {
          visit(entry, dependency.textOrTexts("extra"), open);
          visit(entry, dependency.texts("extras"), open);
        }
      }
    }
  }

  /// The package that a dependency means here; several if that depends on groups or extras.
  private List<Table> entries(Table dependency) {
    ProjectName name = name(dependency);
    Optional<Version> version = dependency.parsedIfAny("version", Version::parse);
    List<Table> candidates =
        packages.getOrDefault(name, List.of()).stream()
            .filter(entry ->
                version.isEmpty() || entry.parsedIfAny("version", Version::parse).equals(version))
            .toList();
    if (candidates.size() > 1) {
      candidates =
          candidates.stream()
              .filter(entry ->
                  (selection.isOpen() && !entry.has("resolution-markers"))
                      || entry.parsedAll("resolution-markers", Marker::parse).stream()
                          .anyMatch(marker -> holds(entry, marker)))
              .toList();
    }
    if (candidates.isEmpty() || (candidates.size() > 1 && !selection.isOpen())) {
      throw dependency.refuse(
          "name",
          candidates.isEmpty()
              ? name + " is needed, and the lock has no such package"
              : "the lock does not tell which " + name + " is meant",
          "run uv lock again");
    }
    return candidates;
  }

  private RequirementLine line(Table entry) {
    ProjectName name = name(entry);
    Table source = entry.table("source");
    if (!source.has("registry")) {
      if (selection.installed()) {
        return LockedLines.elsewhere(entry, name, Optional.empty());
      }
      throw entry.refuse(
          "source",
          name + " is locked from " + String.join(", ", source.keys()) + " instead of an index",
          LockedLines.LOCK_AN_SDIST);
    }
    if (selection.installed()) {
      List<Table> files =
          Stream.concat(entry.tableIfAny("sdist").stream(), entry.tables("wheels").stream())
              .toList();
      return LockedLines.installed(
          entry,
          name,
          files,
          file -> {
            if (!file.has("hash")) {
              throw file.refuse(
                  "url", "a file of " + name + " has no hash: uv installs whatever it gets", "");
            }
            return List.of(file.parsed("hash", Hash::parse));
          },
          Optional.empty());
    }
    if (!entry.has("sdist")) {
      throw entry.refuse("name", name + " is locked without an sdist", LockedLines.LOCK_AN_SDIST);
    }
    List<Hash> hashes = List.of(entry.table("sdist").parsed("hash", Hash::parse));
    return LockedLines.pinned(entry, name, hashes, Optional.empty());
  }

  static List<String> groups(Table root) {
    return Stream.concat(
            workspaceGroups(root).keys().stream(),
            root.tables("package").stream().flatMap(entry -> groupNames(entry).stream()))
        .toList();
  }

  private static List<String> groupNames(Table entry) {
    return entry.tableOrEmpty("dev-dependencies").keys();
  }

  /// The groups of a workspace whose root is no project.
  private static Table workspaceGroups(Table root) {
    return root.tableOrEmpty("manifest").tableOrEmpty("dependency-groups");
  }

  /// Those of these groups that a plain `uv sync` installs.
  static List<String> defaultGroups(Path lock, List<String> groups) {
    Path project = lock.resolveSibling("pyproject.toml");
    List<String> defaults =
        Optional.of(project)
            .filter(Files::isRegularFile)
            .map(file ->
                Table.readSettings(file, LockedLines.LIMIT).tableOrEmpty("tool").tableOrEmpty("uv"))
            .filter(uv -> uv.has("default-groups"))
            .map(uv ->
                uv.textOrTexts("default-groups").stream().map(ProjectName::normalise).toList())
            .orElse(List.of("dev"));
    return groups.stream()
        .filter(group -> defaults.contains("all") || defaults.contains(group))
        .toList();
  }

  private static List<Set<String>> conflictsOf(Table root) {
    return root.tableLists("conflicts").stream()
        .map(items -> items.stream().flatMap(UvLock::conflicting).collect(Collectors.toSet()))
        .toList();
  }

  private static Stream<String> conflicting(Table item) {
    return Stream.of("extra", "group")
        .filter(item::has)
        .map(kind -> choice(kind, item.parsed("package", ProjectName::of), item.text(kind)));
  }
}
