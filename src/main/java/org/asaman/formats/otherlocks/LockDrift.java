package org.asaman.formats.otherlocks;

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
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.InlineScript;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsReader;
import org.asaman.formats.requirements.Target;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.Table;

/// Compares a lock with the file that it was made from. It runs no tool.
public final class LockDrift {
  private final List<RequirementLine> locked;
  private final Map<String, String> markers;
  private final Set<String> unmet = new LinkedHashSet<>();
  private final Set<String> unneeded = new LinkedHashSet<>();

  private final Set<String> changed = new LinkedHashSet<>();
  private Finds finds = Finds.ALL;
  private String manifest = "pyproject.toml";

  /// Which changes of the project the comparison can find.
  public enum Finds {
    ALL,
    /// The lock does not say why it has a package, so a removed dependency goes unnoticed.
    ADDITIONS,
    NOTHING
  }

  /// @param workspace the folders that uv's settings name as members
  public LockDrift(
      InputReader.Parsed input, Map<String, String> markers, Supplier<List<Path>> workspace) {
    this.locked = input.all();
    this.markers = markers;
    try {
      compare(input, workspace);
    } catch (AsamanException | IllegalArgumentException _) {
      // The tool accepts some requirements that the standard does not.
      finds = Finds.NOTHING;
    }
  }

  private void compare(InputReader.Parsed input, Supplier<List<Path>> workspace) {
    Path file = input.file();
    switch (input.lock().orElse(null)) {
      case UvLock lock when file.endsWith("uv.lock") -> {
        compare(lock);
        changed.addAll(new UvLockSettings(lock, markers).changed(workspace.get()));
      }
      case UvLock lock -> compareScript(file, lock);
      case PoetryLock lock ->
          project(file)
              .ifPresent(project -> {
                require(project.dependencies(), project);
                project.extras().forEach(extra -> require(project.extra(extra), project));
                require(project.ofPoetryGroups(), project);
                findUnneeded(
                    project,
                    lock.entries(),
                    entry -> DependencyEdge.ofPoetry(entry.tableOrEmpty("dependencies")));
              });
      case PdmLock lock ->
          project(file)
              .ifPresent(project -> {
                require(project.dependencies(), project);
                // PDM locks only the groups and extras that it is asked for.
                for (String group : lock.groups(Optional.of(project))) {
                  require(project.extra(ProjectName.normalise(group)), project);
                  require(project.ofGroups(Set.of(group)), project);
                }
                findUnneeded(
                    project,
                    lock.entries(),
                    entry -> DependencyEdge.parseAll(entry, "dependencies"));
              });
      case PipfileLock lock ->
          pipfile(file)
              .ifPresent(pipfile -> {
                pipfile.dependencies().forEach(this::require);
                // Without sources, Pipenv hashes the index of the machine that locked.
                if (!pipfile.root().has("source")) {
                  finds = Finds.ADDITIONS;
                } else if (!pipfile.hashes().contains(lock.pipfileHash())) {
                  changed.add("its packages or sources");
                }
              });
      case Pylock lock -> {
        finds = Finds.ADDITIONS;
        if (lock.root().textIfAny("created-by").equals(Optional.of("pipenv"))) {
          pipfile(file).ifPresent(pipfile -> pipfile.dependencies().forEach(this::require));
        } else if (file.endsWith("pylock.toml") && !CompiledRequirements.read(file).isPartial()) {
          project(file).ifPresent(project -> require(project.dependencies(), project));
        } else {
          finds = Finds.NOTHING;
        }
      }
      case null, default -> compareCompiled(file);
    }
  }

  /// Returns the project beside a lock, unless the lock cannot be compared with it.
  private Optional<DeclaredProject> project(Path lock) {
    Optional<DeclaredProject> project =
        DeclaredProject.beside(lock).filter(found -> !found.hasOverrides());
    if (project.isEmpty() || project.get().isDynamic()) {
      finds = Finds.NOTHING;
    }
    return project;
  }

  /// Returns the `Pipfile` beside a lock. Without one, there is nothing to compare.
  private Optional<Pipfile> pipfile(Path lock) {
    manifest = "Pipfile";
    Optional<Pipfile> pipfile = Pipfile.beside(lock);
    if (pipfile.isEmpty()) {
      finds = Finds.NOTHING;
    }
    return pipfile;
  }

  private void compareScript(Path file, UvLock lock) {
    InlineScript script = InlineScript.ofLock(file).orElseThrow(IllegalArgumentException::new);
    manifest = String.valueOf(script.file().getFileName());
    compare(
        UvNeed.locked("", lock.scriptRequirements(), markers),
        UvNeed.declared(
            "", script.metadata().parsedAll("dependencies", Requirement::parse), markers));
  }

  /// Compares a requirements file with the file that pip-tools or uv compiled it from. One that
  /// somebody wrote by hand has no such file.
  private void compareCompiled(Path file) {
    CompiledRequirements compiled = CompiledRequirements.read(file);
    if (!compiled.isCompiled()) {
      return;
    }
    Optional<Path> source = compiled.inputFile();
    Set<ProjectName> declared = new HashSet<>();
    if (source.isPresent()) {
      manifest = String.valueOf(source.get().getFileName());
      List<Problem> problems = new ArrayList<>();
      List<RequirementLine> lines =
          new RequirementsReader(Map.of(), file.resolveSibling(""), false)
              .read(source.get(), problems)
              .lines();
      if (!problems.isEmpty() || lines.stream().anyMatch(line -> line.project().isEmpty())) {
        finds = Finds.ADDITIONS;
      }
      for (RequirementLine line : lines) {
        line.project().ifPresent(declared::add);
        if (line.target() instanceof Target.Named(Requirement named)
            && line.appliesTo(markers)
            && !compiled.leavesOut(named.name())) {
          requireVersion(named.name(), named.specifier()::contains);
        }
      }
    } else if (compiled.isOfProject()) {
      Optional<DeclaredProject> project = project(file);
      if (finds == Finds.NOTHING) {
        return;
      }
      require(
          project.orElseThrow().dependencies().stream()
              .filter(edge -> !compiled.leavesOut(edge.name()))
              .toList(),
          project.get());
      project.get().all().forEach(edge -> declared.add(edge.name()));
    } else {
      finds = Finds.NOTHING;
      return;
    }
    Set<ProjectName> direct = compiled.neededOnlyBy(manifest);
    direct.stream()
        .filter(name -> finds == Finds.ALL && !declared.contains(name))
        .forEach(name -> unneeded.add(name.value()));
    if (direct.isEmpty() && !locked.isEmpty()) {
      finds = Finds.ADDITIONS;
    }
  }

  /// The name of the file that the lock was made from.
  public String manifest() {
    return manifest;
  }

  public Finds finds() {
    return finds;
  }

  /// The settings that have changed since the lock was made.
  public List<String> changed() {
    return List.copyOf(changed);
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
          .ifPresentOrElse(
              project -> {
                if (!member.has("metadata")) {
                  compareDependencies(member, project, lock);
                  finds = member.has("dependencies") ? Finds.NOTHING : finds;
                  return;
                }
                Set<UvNeed> then = UvNeed.locked(member, markers);
                Set<UvNeed> now = UvNeed.declared(project.root(), markers);
                // A group with its own requires-python gets markers that only the lock has.
                if (project.root().at("tool.uv").has("dependency-groups")) {
                  then.removeIf(UvNeed::isOfGroup);
                  now.removeIf(UvNeed::isOfGroup);
                }
                compare(then, now);
              },
              () -> finds = Finds.NOTHING);
    }
  }

  private void compare(Set<UvNeed> then, Set<UvNeed> now) {
    now.stream()
        .filter(need -> then.stream().noneMatch(old -> old.meets(need)))
        .forEach(need -> unmet.add(need.name()));
    then.stream()
        .filter(need -> now.stream().noneMatch(need::meets))
        .forEach(need -> unneeded.add(need.name()));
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
