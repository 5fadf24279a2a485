package org.asaman.formats.otherlocks;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Target;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.Table;

/// Compares the lock of uv, Poetry, PDM or Pipenv with what its project declares. It runs none of
/// these tools.
public final class LockDrift {
  private final List<RequirementLine> locked;
  private final Map<String, String> markers;
  private final Set<String> unmet = new LinkedHashSet<>();
  private final Set<String> unneeded = new LinkedHashSet<>();

  public LockDrift(InputReader.Parsed input, Map<String, String> markers) {
    this.locked = input.all();
    this.markers = markers;
    try {
      compare(input);
    } catch (AsamanException | IllegalArgumentException _) {
      // The tool accepts some requirements that the standard does not, and these cannot be
      // compared.
    }
  }

  private void compare(InputReader.Parsed input) {
    Path file = input.file();
    switch (input.lock().orElse(null)) {
      case UvLock lock when file.endsWith("uv.lock") -> compare(lock);
      case PoetryLock lock ->
          DeclaredProject.beside(file)
              .ifPresent(project -> {
                require(project.dependencies(), project);
                project.extras().forEach(extra -> require(project.extra(extra), project));
                require(project.ofPoetryGroups(), project);
                findUnneeded(
                    project,
                    lock.entries(),
                    entry -> DependencyEdge.ofPoetry(entry.tableOrEmpty("dependencies")));
              });
      // PDM locks only the groups that it is asked for.
      case PdmLock lock ->
          DeclaredProject.beside(file)
              .filter(project -> !project.hasOverrides())
              .ifPresent(project -> {
                require(project.dependencies(), project);
                findUnneeded(
                    project,
                    lock.entries(),
                    entry -> DependencyEdge.parseAll(entry, "dependencies"));
              });
      case PipfileLock _
          when Files.isRegularFile(FileSnapshot.track(file.resolveSibling("Pipfile"))) ->
          compare(
              Table.readSettings(file.resolveSibling("Pipfile"), Table.LOCK_LIMIT)
                  .tableOrEmpty("packages"));
      case null, default -> {}
    }
  }

  /// The dependencies that the lock has in no fitting version.
  public List<String> unmet() {
    return List.copyOf(unmet);
  }

  /// The locked packages that the project no longer asks for.
  public List<String> unneeded() {
    return List.copyOf(unneeded);
  }

  /// uv writes down what each member of a workspace required.
  private void compare(UvLock lock) {
    for (Table member : lock.projects()) {
      DeclaredProject.beside(lock.folder(member).resolve("uv.lock"))
          .filter(project -> project.root().has("project") && !project.isDynamic())
          .ifPresent(project -> {
            if (!member.has("metadata")) {
              compareDependencies(member, project, lock);
              return;
            }
            Set<UvNeed> then = UvNeed.locked(member, markers);
            Set<UvNeed> now = UvNeed.declared(project.root(), markers);
            // A group with its own requires-python gets markers that only the lock has.
            if (project.root().at("tool.uv").has("dependency-groups")) {
              then.removeIf(UvNeed::isOfGroup);
              now.removeIf(UvNeed::isOfGroup);
            }
            now.stream()
                .filter(need -> then.stream().noneMatch(one -> one.meets(need)))
                .forEach(need -> unmet.add(need.name()));
            then.stream()
                .filter(need -> now.stream().noneMatch(need::meets))
                .forEach(need -> unneeded.add(need.name()));
          });
    }
  }

  /// With `--preview`, uv leaves that out. Then only the locked dependencies can be compared.
  private void compareDependencies(Table member, DeclaredProject project, UvLock lock) {
    List<Table> listed = new ArrayList<>(member.tables("dependencies"));
    for (Table lists :
        List.of(member.tableOrEmpty("optional-dependencies"), UvLock.groupDependencies(member))) {
      lists.keys().forEach(name -> listed.addAll(lists.tables(name)));
    }

    Set<String> declared = new HashSet<>();
    for (UvNeed need : UvNeed.declared(project.root(), markers)) {
      ProjectName name = need.project();
      declared.add(name.value());
      if (listed.stream().anyMatch(entry -> entry.text("name").equals(name.value()))) {
        if (!lock.hasOverrides()) {
          requireVersion(name, need.specifier()::contains);
        }
      } else if (!project.name().equals(Optional.of(name))
          && !lock.root().tableOrEmpty("manifest").has("excludes")) {
        unmet.add(name.value());
      }
    }
    listed.stream()
        .filter(entry -> !entry.has("marker"))
        .map(entry -> entry.text("name"))
        .filter(name -> !declared.contains(name))
        .forEach(unneeded::add);
  }

  /// A table of a Pipfile may hold conditions, so only plain versions count.
  private void compare(Table packages) {
    packages.keys().stream()
        .filter(key -> packages.isText(key) && packages.text(key).matches("\\*|[<>=!~].*"))
        .map(key ->
            DependencyEdge.parse(packages, key + packages.text(key).replaceFirst("^\\*$", "")))
        .forEach(this::require);
  }

  private void require(List<DependencyEdge> edges, DeclaredProject project) {
    edges.stream()
        .filter(edge -> !project.name().equals(Optional.of(edge.name())))
        .forEach(this::require);
  }

  private void require(DependencyEdge edge) {
    if (edge.applies().test(markers)) {
      requireVersion(edge.name(), edge.allows());
    }
  }

  private void requireVersion(ProjectName name, Predicate<Version> allows) {
    if (locked.stream()
        .map(RequirementLine::target)
        .noneMatch(target ->
            target.name().equals(Optional.of(name))
                && (!(target instanceof Target.Named named)
                    || named.requirement().specifier().pin().map(allows::test).orElse(true)))) {
      unmet.add(name.value());
    }
  }

  private void findUnneeded(
      DeclaredProject project,
      List<Table> entries,
      Function<Table, List<DependencyEdge>> dependencies) {
    Set<ProjectName> needed =
        Stream.concat(
                project.all().stream(), entries.stream().map(dependencies).flatMap(List::stream))
            .map(DependencyEdge::name)
            .collect(Collectors.toSet());
    if (!project.isDynamic()) {
      entries.stream()
          .flatMap(entry -> LockedLines.nameIfValid(entry).stream())
          .filter(name -> !needed.contains(name))
          .forEach(name -> unneeded.add(name.value()));
    }
  }
}
