package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// Reads `pdm.lock`. That file does not distinguish extras from dependency groups, so the names of
/// the extras are read from `pyproject.toml`.
record PdmLock(Path file, TomlTableReader metadata, List<TomlTableReader> entries)
    implements ParsedLockFile {
  static final String DEFAULT_GROUP = "default";
  private static final List<String> DIRECT_SOURCE_KEYS =
      List.of("git", "hg", "svn", "bzr", "url", "path");
  private static final KnownLockKeys KNOWN_KEYS =
      new KnownLockKeys(
          Map.of(
              "",
              "metadata package",
              "metadata",
              "groups strategy lock_version content_hash targets lock_inputs",
              "metadata.targets",
              "requires_python platform implementation gil_disabled",
              "package",
              "name version extras requires_python summary groups marker dependencies files"
                  + " editable ref revision subdirectory "
                  + String.join(" ", DIRECT_SOURCE_KEYS),
              "package.files",
              "file url hash"));

  static PdmLock of(Path file, TomlTableReader root) {
    TomlTableReader metadata = root.table("metadata");
    String version = metadata.string("lock_version");
    // PDM itself refuses a lock whose second number is newer, and reads one whose third number is.
    if (!version.matches("3(\\.[0-9.]+)?|4(\\.[0-6](\\.[0-9]+)?)?")) {
      throw metadata.error(
          "lock_version",
          "unsupported pdm.lock version " + version + " (expected 3.x to 4.6.x)",
          KnownLockKeys.UPGRADE_HINT);
    }
    if (version.matches("4\\.6\\.[1-9].*")) {
      KNOWN_KEYS.requireIn(root, "pdm.lock version " + version);
    }
    return new PdmLock(file, metadata, root.tables("package"));
  }

  @Override
  public List<RequirementLine> select(
      GroupAndExtraSelection selection, Supplier<Map<String, String>> markers) {
    Optional<PyprojectDependencies> project = PyprojectDependencies.readNextTo(file);
    List<String> groups = lockedGroups(project);
    List<String> extras =
        project.map(PyprojectDependencies::extras).orElse(groups).stream()
            .filter(groups::contains)
            .toList();
    selection.requireKnownNames(file.toString(), groups, extras);
    Set<String> selectedGroups = new TreeSet<>(Set.of(DEFAULT_GROUP));
    selectedGroups.addAll(selection.filterGroups(optionalGroups()));
    selectedGroups.addAll(selection.filterExtras(extras));
    selection.groups().forEach(group -> selectedGroups.add(ProjectName.normalize(group)));
    Function<TomlTableReader, RequirementLine> converter =
        entry -> toRequirement(entry, Optional.empty(), selection.readMode());
    if (project.isPresent() && !metadata.strings("strategy").contains("inherit_metadata")) {
      return findReachable(project.get(), selectedGroups, markers.get())
          .toRequirements(entries, converter);
    }
    Set<ProjectName> excluded = PdmPyprojectSection.readExcludes(file, selection);
    return TomlLockEntryParser.convertMatching(
        entries,
        entry ->
            isInGroups(entry, selectedGroups)
                && TomlLockEntryParser.nameIfValid(entry).filter(excluded::contains).isEmpty()
                && TomlLockEntryParser.appliesTo(
                    entry,
                    entry
                        .parseOptional("marker", Marker::parse)
                        .map(marker ->
                            MarkerDialect.TEXT_UNLESS_VERSION.interpret(marker, markers.get())),
                    markers),
        converter);
  }

  private static boolean isInGroups(TomlTableReader entry, Set<String> groups) {
    List<String> entryGroups = entry.parseEach("groups", ProjectName::normalize);
    return entryGroups.isEmpty() || !Collections.disjoint(entryGroups, groups);
  }

  private DependencyWalkResult findReachable(
      PyprojectDependencies project, Set<String> selectedGroups, Map<String, String> markers) {
    List<DependencyEdge> roots =
        selectedGroups.stream()
            .flatMap(name -> dependenciesOfGroup(project, name).stream())
            .toList();
    return new OldLockDependencyWalker.Graph(
            project,
            TomlLockEntryParser.groupByName(entries),
            PdmLock::dependenciesOf,
            MarkerDialect.TEXT_UNLESS_VERSION,
            markers)
        .findReachable(roots);
  }

  /// Returns what the project declares for a group. To PDM, an extra is a group too.
  private static List<DependencyEdge> dependenciesOfGroup(
      PyprojectDependencies project, String name) {
    return name.equals(DEFAULT_GROUP)
        ? project.dependencies()
        : Stream.concat(
                project.groupDependencies(Set.of(name)).stream(),
                project.extraDependencies(name).stream())
            .toList();
  }

  /// Returns the dependencies of a `pdm.lock` entry.
  ///
  /// PDM writes a separate entry for a package with extras, such as `httpx[http2]`. For that entry,
  /// the result is empty unless `requestedExtra` is `http2`.
  private static List<DependencyEdge> dependenciesOf(TomlTableReader entry, String requestedExtra) {
    List<String> extras = entry.parseEach("extras", ProjectName::normalize);
    return extras.isEmpty() || extras.contains(requestedExtra)
        ? DependencyEdge.parseAll(entry, "dependencies")
        : List.of();
  }

  @Override
  public List<RequirementLine> allEntries() {
    return TomlLockEntryParser.convertMatching(
        entries,
        _ -> true,
        entry ->
            toRequirement(
                entry, entry.parseOptional("marker", Marker::parse), LockFileReadMode.INSTALL));
  }

  @Override
  public List<String> optionalGroups() {
    Optional<PyprojectDependencies> project = PyprojectDependencies.readNextTo(file);
    List<String> extras = project.map(PyprojectDependencies::extras).orElse(List.of());
    return lockedGroups(project).stream()
        .filter(group -> !group.equals(DEFAULT_GROUP) && !extras.contains(group))
        .toList();
  }

  /// Returns all groups that the lock lists. To PDM, a locked extra is such a group too.
  @Override
  public List<String> defaultGroups() {
    Optional<PyprojectDependencies> project = PyprojectDependencies.readNextTo(file);
    return (metadata.has("groups") ? lockedGroups(project) : optionalGroups())
        .stream()
            .filter(group -> !group.equals(DEFAULT_GROUP))
            .filter(group ->
                project.stream()
                    .allMatch(pyproject ->
                        !pyproject.groupDependencies(Set.of(group)).isEmpty()
                            || !pyproject.extraDependencies(group).isEmpty()))
            .toList();
  }

  /// Returns the names of the groups and extras that the lock covers. Early PDM locks cover all of
  /// them without listing them, so the names are then read from `pyproject.toml`.
  private List<String> lockedGroups(Optional<PyprojectDependencies> project) {
    Stream<String> declaredGroups =
        metadata.has("groups")
            ? metadata.strings("groups").stream()
            : project.stream()
                .flatMap(pyproject ->
                    Stream.concat(pyproject.groups().stream(), pyproject.extras().stream()));
    return Stream.concat(
            declaredGroups,
            TomlLockEntryParser.collectNames(entries, entry -> entry.strings("groups")).stream())
        .map(ProjectName::normalize)
        .distinct()
        .toList();
  }

  @Override
  public Optional<VersionSpecifierSet> requiresPython() {
    List<VersionSpecifierSet> ranges =
        metadata.tables("targets").stream()
            .flatMap(target ->
                PoetryVersionConstraint.parse(target.optionalString("requires_python").orElse("*"))
                    .alternatives()
                    .stream())
            .distinct()
            .toList();
    return ranges.size() == 1 ? Optional.of(ranges.getFirst()) : Optional.empty();
  }

  @Override
  public boolean supports(Map<String, String> markers) {
    List<TomlTableReader> targets = metadata.tables("targets");
    return targets.isEmpty() || targets.stream().anyMatch(target -> isTarget(target, markers));
  }

  /// Compares a target such as `platform = "macos_14_0_arm64"` with the environment. It ignores the
  /// version of the system, about which PDM only warns.
  private boolean isTarget(TomlTableReader target, Map<String, String> markers) {
    String system =
        switch (markers.getOrDefault("sys_platform", "")) {
          case "linux" -> "(many|musl)linux";
          case "darwin" -> "macos";
          default -> "windows";
        };
    String processor =
        markers.getOrDefault("platform_machine", "").matches("(?i)aarch64|arm64")
            ? "(aarch64|arm64)"
            : "(x86_64|amd64)";
    return (requiresPython().isPresent()
            || PoetryVersionConstraint.parse(target.optionalString("requires_python").orElse("*"))
                .allowsPython(markers))
        && target
            .optionalString("platform")
            .map(platform -> platform.matches(system + ".*_" + processor))
            .orElse(true)
        && target
            .optionalString("implementation")
            .map(name -> name.equals(markers.get("implementation_name")))
            .orElse(true);
  }

  private RequirementLine toRequirement(
      TomlTableReader entry, Optional<Marker> marker, LockFileReadMode readMode) {
    ProjectName name = entry.parseRequired("name", ProjectName::of);
    Optional<String> sourceKey = DIRECT_SOURCE_KEYS.stream().filter(entry::has).findFirst();
    if (sourceKey.isEmpty()) {
      List<TomlTableReader> files =
          entry.has("files")
              ? entry.tables("files")
              : metadata.tableOrEmpty("files").tables(name + " " + entry.string("version"));
      return TomlLockEntryParser.indexRelease(
          entry, Optional.empty(), files, TomlLockEntryParser::readHash, marker, readMode);
    }
    String key = sourceKey.get();
    if (Set.of("url", "path").contains(key)
        && TomlLockEntryParser.isWorkspaceProjectPath(
            entry.string(key).replace("file:///${PROJECT_ROOT}", "."), entry.isTrue("editable"))) {
      return TomlLockEntryParser.workspaceProject(entry, marker);
    }
    return new DirectUrlLockEntry(entry, name, marker).toRequirement(readMode);
  }

  @Override
  public void compareWithManifest(Path lockFile, OutdatedLockCheck lockCheck) {
    // Formats before 4.4.2 hash other parts of the project.
    Optional<String> hash =
        metadata
            .optionalString("content_hash")
            .filter(_ -> metadata.string("lock_version").compareTo("4.4.2") >= 0)
            .map(text -> text.replaceFirst("^sha256:", ""));
    new PdmOutdatedLockCheck(lockFile, lockCheck)
        .run(metadata, hash, () -> comparePackages(lockCheck));
  }

  private void comparePackages(OutdatedLockCheck lockCheck) {
    Optional<PyprojectDependencies> pyproject = PyprojectDependencies.readNextTo(file);
    if (pyproject.map(PyprojectDependencies::hasDynamicDependencies).orElse(true)) {
      lockCheck.limitDetectionTo(OutdatedLockCheck.DetectableChanges.NOTHING);
    }
    pyproject.ifPresent(project -> {
      PdmPyprojectSection section = new PdmPyprojectSection(project.root());
      // A pdm.lock may deliberately omit groups and extras, so check only those that it covers.
      List<String> groups = new ArrayList<>(lockedGroups(pyproject));
      if (!metadata.has("groups")) {
        groups.add(DEFAULT_GROUP);
      }
      lockCheck.checkLocked(
          groups.stream()
              .flatMap(group -> dependenciesOfGroup(project, group).stream())
              .filter(edge -> !section.overrides(edge.name()))
              .toList(),
          project);
      // The members of a workspace are locked although nothing requires them.
      if (!project.root().tableAt("tool.pdm").has("workspace") && !section.hasOverrides()) {
        lockCheck.checkForUnneeded(
            project, entries, entry -> DependencyEdge.parseAll(entry, "dependencies"));
      }
    });
  }
}
