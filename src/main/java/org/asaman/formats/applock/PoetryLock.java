package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// Reads `poetry.lock`, and selects the packages for the requested groups and extras. The `main`
/// group is always selected.
///
/// @param project supplies `pyproject.toml`; needed only if Poetry 1 wrote the lock file
/// @param fileKeys maps a normalized name (`pyyaml`) to its spelling (`PyYAML`) in the
///   `[metadata.files]` table of old lock files
record PoetryLock(
    TomlTableReader root,
    List<TomlTableReader> entries,
    Map<ProjectName, List<TomlTableReader>> packages,
    boolean isPoetry1,
    Supplier<Optional<PyprojectDependencies>> project,
    Map<String, String> fileKeys)
    implements ParsedLockFile {
  private static final String MAIN_GROUP = "main";
  private static final Set<String> DIRECT_SOURCE_TYPES = Set.of("git", "url", "file", "directory");
  private static final KnownLockKeys KNOWN_KEYS =
      new KnownLockKeys(
          Map.of(
              "",
              "package extras metadata",
              "metadata",
              "lock-version python-versions content-hash",
              "package",
              "name version description optional python-versions groups markers files develop"
                  + " dependencies extras source",
              "package.files",
              "file hash",
              "package.source",
              "type url reference resolved_reference subdirectory"));

  static PoetryLock of(Path file, TomlTableReader root) {
    TomlTableReader metadata = root.table("metadata");
    String version = metadata.string("lock-version");
    if (!version.matches("1\\.[01]|2\\.[0-9]+")) {
      throw metadata.error(
          "lock-version",
          "unsupported poetry.lock version " + version + " (expected 1.0 to 2.x)",
          KnownLockKeys.UPGRADE_HINT);
    }
    if (!version.matches(".\\.[01]")) {
      KNOWN_KEYS.requireIn(root, "poetry.lock version " + version);
    }
    List<TomlTableReader> entries = root.tables("package");
    return new PoetryLock(
        root,
        entries,
        TomlLockEntryParser.groupByName(entries),
        version.matches("1\\..|2\\.0"),
        () -> PyprojectDependencies.readNextTo(file),
        metadata.tableOrEmpty("files").keys().stream()
            .collect(Collectors.toMap(ProjectName::normalize, key -> key, (first, _) -> first)));
  }

  @Override
  public List<RequirementLine> select(
      GroupAndExtraSelection selection, Supplier<Map<String, String>> markers) {
    List<String> knownExtras = root.tableOrEmpty("extras").keys();
    selection.requireKnownNames(
        root.file(),
        Stream.concat(Stream.of(MAIN_GROUP), optionalGroups().stream()).toList(),
        knownExtras);
    if (isPoetry1) {
      return selectFromPoetry1(selection, markers);
    }
    Map<String, Set<String>> selectedExtras = Map.of("extra", selection.filterExtras(knownExtras));
    return TomlLockEntryParser.convertEntries(
        entries,
        entry -> {
          List<Optional<Marker>> groupMarkers =
              groupsOf(entry).stream()
                  .filter(group -> group.equals(MAIN_GROUP) || selection.hasGroup(group))
                  .map(group ->
                      markerForGroup(entry, group)
                          .map(marker ->
                              MarkerDialect.LEADING_NUMBERS.interpret(marker, markers.get())))
                  .toList();
          if (!groupMarkers.isEmpty()
              && selection.equals(GroupAndExtraSelection.BUILD_DEFAULTS)
              && !entry.isTrue("optional")
              && groupMarkers.getFirst().equals(markerForGroup(entry, MAIN_GROUP))) {
            // Preserve the package's environment marker, so that it appears in generated
            // requirements files.
            Optional<Marker> mainMarker = groupMarkers.getFirst();
            return TomlLockEntryParser.convertWithMarker(
                entry,
                mainMarker,
                markers,
                () -> toRequirement(entry, mainMarker, LockFileReadMode.BUILD));
          }
          for (Optional<Marker> marker : groupMarkers) {
            if (marker.isEmpty()
                || new LockMarkerEvaluator(entry, markers.get(), selectedExtras, List.of())
                    .evaluate(marker.get(), selection.hasAllGroupsOrExtras())) {
              return Optional.of(toRequirement(entry, Optional.empty(), selection.readMode()));
            }
          }
          return Optional.empty();
        });
  }

  /// Selects packages from a Poetry 1 lock, starting at the dependencies in `pyproject.toml`. If
  /// that file is missing, treats every locked package as a direct dependency.
  private List<RequirementLine> selectFromPoetry1(
      GroupAndExtraSelection selection, Supplier<Map<String, String>> markers) {
    PoetryV1PackageSelector selector = new PoetryV1PackageSelector(packages, selection);
    DependencyWalkResult reachable =
        project
            .get()
            .map(pyproject -> selector.findReachable(pyproject, markers.get()))
            .orElseGet(() -> new DependencyWalkResult(new HashSet<>(entries), new ArrayList<>()));
    Set<ProjectName> extraPackages = selector.packagesOfSelectedExtras(root.tableOrEmpty("extras"));
    List<RequirementLine> requirements =
        TomlLockEntryParser.convertMatching(
            entries,
            entry ->
                reachable.entries().contains(entry)
                    && (!entry.isTrue("optional")
                        || extraPackages.contains(entry.parseRequired("name", ProjectName::of))),
            entry -> toRequirement(entry, Optional.empty(), selection.readMode()));
    return Stream.concat(requirements.stream(), reachable.invalidEntries().stream()).toList();
  }

  @Override
  public List<RequirementLine> allEntries() {
    return TomlLockEntryParser.convertMatching(
        entries,
        _ -> true,
        entry -> toRequirement(entry, markerForGroup(entry, MAIN_GROUP), LockFileReadMode.INSTALL));
  }

  @Override
  public List<String> optionalGroups() {
    List<String> groups =
        isPoetry1
            ? project.get().map(PyprojectDependencies::groups).orElse(List.of())
            : TomlLockEntryParser.collectNames(entries, PoetryLock::groupsOf);
    return groups.stream().filter(group -> !group.equals(MAIN_GROUP)).toList();
  }

  /// Returns the groups that `pyproject.toml` does not mark as optional.
  @Override
  public List<String> defaultGroups() {
    Optional<PoetryPyprojectSection> section =
        project.get().map(pyproject -> new PoetryPyprojectSection(pyproject.root()));
    return optionalGroups().stream()
        .filter(group -> section.filter(poetry -> poetry.isOptionalGroup(group)).isEmpty())
        .toList();
  }

  @Override
  public Optional<VersionSpecifierSet> requiresPython() {
    return pythonConstraint()
        .map(PoetryVersionConstraint::alternatives)
        .filter(ranges -> ranges.size() == 1)
        .map(List::getFirst);
  }

  /// Checks a constraint such as `~3.12 || ~3.14`, which [#requiresPython] cannot express.
  @Override
  public boolean supports(Map<String, String> markers) {
    return requiresPython().isPresent()
        || pythonConstraint().map(constraint -> constraint.allowsPython(markers)).orElse(true);
  }

  private Optional<PoetryVersionConstraint> pythonConstraint() {
    return root.table("metadata")
        .optionalString("python-versions")
        .map(PoetryVersionConstraint::parsePython);
  }

  private static List<String> groupsOf(TomlTableReader entry) {
    return entry.has("groups") ? entry.strings("groups") : List.of(MAIN_GROUP);
  }

  /// Returns the marker of a locked package within a dependency group. Poetry's `markers` key is
  /// either one string for all groups or a table keyed by group.
  private static Optional<Marker> markerForGroup(TomlTableReader table, String group) {
    return table.isTable("markers")
        ? table.table("markers").parseOptional(group, PoetryLock::parseMarker)
        : table.parseOptional("markers", PoetryLock::parseMarker);
  }

  /// Poetry writes `<empty>` for a marker that can never hold.
  private static Marker parseMarker(String text) {
    return text.equals("<empty>") ? Marker.of(false) : Marker.parse(text);
  }

  private RequirementLine toRequirement(
      TomlTableReader entry, Optional<Marker> marker, LockFileReadMode readMode) {
    ProjectName name = entry.parseRequired("name", ProjectName::of);
    TomlTableReader source = entry.tableOrEmpty("source");
    String type = source.optionalString("type").orElse("");
    if (type.equals("directory")
        && TomlLockEntryParser.isWorkspaceProjectPath(
            source.string("url"), entry.isTrue("develop"))) {
      return TomlLockEntryParser.workspaceProject(entry, marker);
    }
    if (DIRECT_SOURCE_TYPES.contains(type)) {
      return new DirectUrlLockEntry(entry, name, marker).toRequirement(readMode);
    }
    return TomlLockEntryParser.indexRelease(
        entry,
        LockedPackageIndex.of(source.optionalString("url"), source.optionalString("reference")),
        filesOf(entry, name),
        TomlLockEntryParser::readHash,
        marker,
        readMode);
  }

  /// Returns the wheels and sdists of a locked package. Old locks (format 1.x) put all versions of
  /// a package in one list, so that list is filtered by the version in each file name.
  private List<TomlTableReader> filesOf(TomlTableReader entry, ProjectName name) {
    if (entry.has("files")) {
      return entry.tables("files");
    }
    List<String> otherVersionFragments =
        packages.getOrDefault(name, List.of()).stream()
            .map(otherEntry -> otherEntry.string("version"))
            .filter(version -> !version.equals(entry.string("version")))
            .flatMap(
                version -> Stream.of("-", ".tar", ".zip").map(suffix -> "-" + version + suffix))
            .toList();
    return root
        .tableAt("metadata.files")
        .tables(fileKeys.getOrDefault(name.value(), name.value()))
        .stream()
        .filter(file ->
            file.string("file").contains("-" + entry.string("version") + "-")
                || otherVersionFragments.stream().noneMatch(file.string("file")::contains))
        .toList();
  }

  @Override
  public void compareWithManifest(Path lockFile, OutdatedLockCheck lockCheck) {
    lockCheck.compareHash(
        project
            .get()
            .flatMap(pyproject ->
                root.table("metadata")
                    .optionalString("content-hash")
                    .map(
                        new PoetryContentHash(pyproject.root()).listFor(lockFile, isPoetry1)
                            ::contains)),
        () -> comparePackages(lockFile, lockCheck));
  }

  private void comparePackages(Path lockFile, OutdatedLockCheck lockCheck) {
    lockCheck
        .readPyproject(lockFile)
        .ifPresent(pyproject -> {
          lockCheck.checkLocked(pyproject.dependencies(), pyproject);
          pyproject
              .extras()
              .forEach(
                  extra -> lockCheck.checkLocked(pyproject.extraDependencies(extra), pyproject));
          lockCheck.checkLocked(
              new PoetryPyprojectSection(pyproject.root()).allGroupDependencies(), pyproject);
          lockCheck.checkForUnneeded(
              pyproject,
              entries,
              entry ->
                  PoetryPyprojectSection.parseDependencies(entry.tableOrEmpty("dependencies")));
        });
  }
}
