package org.asaman.formats.applock;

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
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsReader;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.TomlTableReader;

/// Compares a lock with the file that it was made from. It runs no tool.
public final class OutdatedLockCheck {
  private final List<RequirementLine> locked;
  private final Map<String, String> markers;
  private final Supplier<List<Path>> workspace;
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
  public OutdatedLockCheck(
      DependencyFileReader.Parsed input, Map<String, String> markers, Supplier<List<Path>> workspace) {
    this.locked = input.all();
    this.markers = markers;
    this.workspace = workspace;
    try {
      input
          .lock()
          .ifPresentOrElse(
              lock -> lock.findDrift(input.file(), this), () -> compareCompiled(input.file()));
    } catch (AsamanException | IllegalArgumentException _) {
      // The tool accepts some requirements that the standard does not.
      finds = Finds.NOTHING;
    }
  }

  /// Returns the project beside a lock, unless the lock cannot be compared with it.
  Optional<PyprojectDependencies> project(Path lock) {
    Optional<PyprojectDependencies> project =
        PyprojectDependencies.beside(lock).filter(found -> !found.hasOverrides());
    if (project.isEmpty() || project.get().isDynamic()) {
      finds = Finds.NOTHING;
    }
    return project;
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
          new RequirementsReader(Map.of(), file.resolveSibling(""))
              .read(source.get(), problems)
              .lines();
      if (!problems.isEmpty() || lines.stream().anyMatch(line -> line.project().isEmpty())) {
        finds = Finds.ADDITIONS;
      }
      for (RequirementLine line : lines) {
        line.project().ifPresent(declared::add);
        if (line.target() instanceof RequirementTarget.Named(Requirement named)
            && line.appliesTo(markers)
            && !compiled.leavesOut(named.name())) {
          requireVersion(named.name(), named.specifier()::contains);
        }
      }
    } else if (compiled.isOfProject()) {
      Optional<PyprojectDependencies> project = project(file);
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

  void require(List<DependencyEdge> edges, PyprojectDependencies project) {
    edges.stream()
        .filter(edge -> !project.name().equals(Optional.of(edge.name())))
        .forEach(this::require);
  }

  void require(DependencyEdge edge) {
    if (edge.applies().test(markers)) {
      requireVersion(edge.name(), edge.allows());
    }
  }

  void requireVersion(ProjectName name, Predicate<Version> allows) {
    if (locked.stream()
        .map(RequirementLine::target)
        .noneMatch(target ->
            target.name().equals(Optional.of(name))
                && (!(target instanceof RequirementTarget.Named named)
                    || named.requirement().specifier().pin().map(allows::test).orElse(true)))) {
      unmet.add(name.value());
    }
  }

  void findUnneeded(
      PyprojectDependencies project,
      List<TomlTableReader> entries,
      Function<TomlTableReader, List<DependencyEdge>> dependencies) {
    Set<ProjectName> needed =
        Stream.concat(
                project.all().stream(), entries.stream().map(dependencies).flatMap(List::stream))
            .map(DependencyEdge::name)
            .collect(Collectors.toSet());
    if (!project.isDynamic()) {
      entries.stream()
          .flatMap(entry -> RequirementLineFactory.nameIfValid(entry).stream())
          .filter(name -> !needed.contains(name))
          .forEach(name -> unneeded.add(name.value()));
    }
  }

  Map<String, String> markers() {
    return markers;
  }

  List<Path> workspace() {
    return workspace.get();
  }

  /// Records that the comparison cannot find every kind of change.
  void limitTo(Finds limit) {
    finds = limit;
  }

  void setManifest(String fileName) {
    manifest = fileName;
  }

  void addChanged(String setting) {
    changed.add(setting);
  }

  void addUnmet(String name) {
    unmet.add(name);
  }

  void addUnneeded(String name) {
    unneeded.add(name);
  }
}
