package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// A parsed `uv.lock`.
///
/// @param members the workspace members; empty if `uv.lock` does not list them
/// @param rootGroups the dependency groups of a workspace root that is not a project. With
///   `--package`, holds the root's groups even if it is a project
/// @param isMemberSubset true if only specific workspace members are selected, as with `--package`
/// @param requirementCache the entries parsed so far; one run selects from the lock many times
record UvLock(
    TomlTableReader root,
    List<TomlTableReader> entries,
    Set<ProjectName> members,
    TomlTableReader rootGroups,
    boolean isMemberSubset,
    Map<CacheKey, RequirementLine> requirementCache)
    implements ParsedLockFile {
  private static final int LATEST_REVISION = 5;
  private static final String SOURCE_KEYS =
      "registry git url subdirectory path directory editable virtual";
  private static final String DEPENDENCY_KEYS = "name version source extra marker";
  private static final String REQUIREMENT_KEYS =
      "name extras groups marker specifier index conflict " + SOURCE_KEYS;
  private static final String FILE_KEYS = "url path filename hash size upload-time";
  private static final KnownLockKeys KNOWN_KEYS =
      new KnownLockKeys(
          Map.ofEntries(
              Map.entry(
                  "",
                  "version revision requires-preview-features requires-python resolution-markers"
                      + " supported-markers required-markers conflicts options manifest package"),
              Map.entry(
                  "manifest",
                  "members default-groups group-requires-python requirements dependency-groups"
                      + " constraints overrides excludes build-constraints dependency-metadata"),
              Map.entry("manifest.requirements", REQUIREMENT_KEYS),
              Map.entry("manifest.dependency-groups.*", REQUIREMENT_KEYS),
              Map.entry(
                  "package",
                  "name version source resolution-markers default-groups dependencies sdist wheels"
                      + " optional-dependencies dev-dependencies group-requires-python metadata"),
              Map.entry("package.source", SOURCE_KEYS),
              Map.entry("package.dependencies", DEPENDENCY_KEYS),
              Map.entry("package.optional-dependencies.*", DEPENDENCY_KEYS),
              Map.entry("package.dev-dependencies.*", DEPENDENCY_KEYS),
              Map.entry("package.sdist", FILE_KEYS),
              Map.entry("package.wheels", FILE_KEYS)));
  private static final Set<String> FOLDER_SOURCE_KEYS = Set.of("editable", "virtual", "directory");

  record CacheKey(TomlTableReader entry, LockFileReadMode readMode) {}

  static UvLock of(TomlTableReader root) {
    long version = root.optionalNumber("version").orElse(0);
    if (version != 1) {
      throw root.error(
          "version",
          "unsupported uv.lock version " + version + " (expected 1)",
          Hint.of("upgrade asaman if the file is newer, or else regenerate it with `uv lock`"));
    }
    long revision = root.optionalNumber("revision").orElse(0);
    if (revision > LATEST_REVISION) {
      KNOWN_KEYS.requireIn(root, "uv.lock revision " + revision);
    }
    List<String> previewFeatures = new ArrayList<>(root.strings("requires-preview-features"));
    previewFeatures.remove("lock-without-metadata");
    if (!previewFeatures.isEmpty()) {
      throw root.error(
          "requires-preview-features",
          "unsupported preview features of uv: " + String.join(", ", previewFeatures),
          Hint.of("upgrade asaman, or turn them off and run `uv lock`"));
    }
    return new UvLock(
        root,
        root.tables("package"),
        Set.copyOf(root.tableOrEmpty("manifest").parseEach("members", ProjectName::of)),
        root.tableAt("manifest.dependency-groups"),
        /* isMemberSubset= */ false,
        new ConcurrentHashMap<>());
  }

  UvLock restrictToMembers(Set<ProjectName> selectedMembers) {
    TomlTableReader groups =
        memberEntries().stream()
            .filter(member ->
                TomlLockEntryParser.isWorkspaceProjectPath(
                    sourcePath(member), /* editable= */ false))
            .findFirst()
            .map(UvLock::groupDependencies)
            .orElse(rootGroups);
    return new UvLock(
        root, entries, selectedMembers, groups, /* isMemberSubset= */ true, requirementCache);
  }

  @Override
  public List<RequirementLine> select(
      GroupAndExtraSelection selection, Supplier<Map<String, String>> markers) {
    boolean isEmptyWorkspace = entries.isEmpty() && root.has("requires-python");
    if (!isEmptyWorkspace
        && memberEntries().isEmpty()
        && rootGroups.keys().isEmpty()
        && scriptRequirements().isEmpty()) {
      throw root.error(
          "package",
          "the lock file has no entry for the project itself",
          Hint.command("to regenerate it, run", "uv", "lock"));
    }
    selection.requireKnownNames(root.file(), optionalGroups(), optionalExtras());
    return new UvDependencyWalker(this, markers.get(), selection)
        .findReachable()
        .toRequirements(entries, entry -> toRequirement(entry, selection.readMode()));
  }

  @Override
  public List<RequirementLine> allEntries() {
    return TomlLockEntryParser.convertEntries(
        entries, entry -> Optional.of(toRequirement(entry, LockFileReadMode.INSTALL)));
  }

  @Override
  public List<String> optionalGroups() {
    return Stream.concat(
            rootGroups.keys().stream(),
            TomlLockEntryParser.collectNames(memberEntries(), UvLock::groupNames).stream())
        .toList();
  }

  @Override
  public Optional<VersionSpecifierSet> requiresPython() {
    return root.parseOptional("requires-python", VersionSpecifierSet::parse);
  }

  @Override
  public boolean supports(Map<String, String> markers) {
    List<Marker> supported = root.parseEach("supported-markers", Marker::parse);
    return supported.isEmpty()
        || supported.stream().anyMatch(marker -> MarkerDialect.TEXT.holds(marker, markers));
  }

  long revision() {
    return root.optionalNumber("revision").orElse(0);
  }

  Set<ProjectName> packageNames() {
    return TomlLockEntryParser.groupByName(entries).keySet();
  }

  /// Returns the entries of the workspace members and of the other projects in local folders.
  List<TomlTableReader> localEntries() {
    return entries.stream().filter(UvLock::hasFolderSource).toList();
  }

  /// Reads the `pyproject.toml` of a local entry.
  Optional<PyprojectDependencies> readProject(TomlTableReader entry) {
    return PyprojectDependencies.readNextTo(PackageManager.UV.lockIn(memberFolder(entry)));
  }

  /// Reports each requirement that no locked version satisfies, as after a faulty merge.
  void checkLockedVersions(List<RecordedRequirement> requirements, OutdatedLockCheck lockCheck) {
    Set<ProjectName> lockedNames = packageNames();
    requirements.stream()
        .map(RecordedRequirement::requirement)
        .filter(requirement ->
            requirement.marker().isEmpty()
                && lockedNames.contains(requirement.name())
                && !mayOverride(requirement.name()))
        .forEach(requirement ->
            lockCheck.checkLockedVersion(requirement.name(), requirement.specifier()::contains));
  }

  List<TomlTableReader> memberEntries() {
    return entries.stream().filter(this::isMember).toList();
  }

  List<String> optionalExtras() {
    return TomlLockEntryParser.collectNames(memberEntries(), UvLock::extraNames);
  }

  /// Returns the folder of each workspace member, with symlinks resolved.
  Map<ProjectName, Path> memberFolders() {
    Map<ProjectName, Path> folders = new TreeMap<>();
    for (TomlTableReader member : memberEntries()) {
      folders.put(
          member.parseRequired("name", ProjectName::of),
          PathCanonicalizer.of(memberFolder(member)));
    }
    return folders;
  }

  private static String sourcePath(TomlTableReader member) {
    TomlTableReader source = member.table("source");
    return source.string(source.keys().getFirst());
  }

  Path memberFolder(TomlTableReader member) {
    TomlTableReader source = member.table("source");
    return source.parseRequired(source.keys().getFirst(), Path.of(root.file())::resolveSibling);
  }

  /// Returns true if the setting `dependency-metadata` stands in for the package's own metadata.
  boolean replacesMetadataOf(ProjectName name) {
    return root.tableOrEmpty("manifest").tables("dependency-metadata").stream()
        .anyMatch(entry -> TomlLockEntryParser.nameIfValid(entry).equals(Optional.of(name)));
  }

  boolean hasOverrides() {
    return root.tableOrEmpty("manifest").has("overrides");
  }

  /// Returns true if uv's override, exclude or `dependency-metadata` settings may change what other
  /// packages require of `name`.
  boolean mayOverride(ProjectName name) {
    TomlTableReader manifest = root.tableOrEmpty("manifest");
    return manifest.has("dependency-metadata")
        || Stream.concat(readNames(manifest, "overrides"), readNames(manifest, "excludes"))
            .map(ProjectName::normalize)
            .anyMatch(name.value()::equals);
  }

  /// Returns the package names in the array at `key`. Each element is a name, a table with a
  /// `name`, or a table with a nested `dependencies` array of the same form.
  private static Stream<String> readNames(TomlTableReader table, String key) {
    return table
        .mapStringsAndTables(
            key,
            Stream::of,
            entry ->
                Stream.concat(
                    entry.optionalString("name").stream(), readNames(entry, "dependencies")))
        .stream()
        .flatMap(names -> names);
  }

  boolean hasConflictingMembers() {
    return root.tableLists("conflicts").stream()
        .anyMatch(items ->
            items.stream().filter(item -> item.keys().equals(List.of("package"))).count() > 1);
  }

  /// Finds selected extras or groups that uv's `conflicts` setting forbids together. Returns the
  /// command-line options of the first conflict, such as `--extra cpu` and `--extra gpu`. Returns
  /// an empty list if there is no conflict.
  List<String> findConflictingOptions(GroupAndExtraSelection selection) {
    Set<ProjectName> memberNames = memberFolders().keySet();
    for (List<TomlTableReader> conflict : root.tableLists("conflicts")) {
      List<String> options = new ArrayList<>();
      for (TomlTableReader item : conflict) {
        if (item.parseOptional("package", ProjectName::of)
            .filter(memberNames::contains)
            .isPresent()) {
          item.optionalString("extra")
              .filter(selection::hasExtra)
              .ifPresent(extra -> options.add("--extra " + extra));
          item.optionalString("group")
              .filter(selection::hasGroup)
              .ifPresent(group -> options.add("--group " + group));
        }
      }
      if (options.size() > 1) {
        return List.copyOf(options);
      }
    }
    return List.of();
  }

  List<TomlTableReader> scriptRequirements() {
    return root.tableOrEmpty("manifest").tables("requirements");
  }

  /// Returns a project's dependency groups, which `uv.lock` stores under either `dependency-groups`
  /// or `dev-dependencies`.
  static TomlTableReader groupDependencies(TomlTableReader project) {
    return project.tableOrEmpty(
        project.has("dependency-groups") ? "dependency-groups" : "dev-dependencies");
  }

  /// Returns a project's dependency group names. Also reads the `metadata` table, because `uv.lock`
  /// lists empty groups only there.
  static List<String> groupNames(TomlTableReader project) {
    TomlTableReader metadata = project.tableOrEmpty("metadata");
    return Stream.of(
            groupDependencies(project),
            metadata.tableOrEmpty("requires-dev"),
            metadata.tableOrEmpty("dependency-groups"))
        .flatMap(table -> table.keys().stream())
        .toList();
  }

  static List<String> extraNames(TomlTableReader project) {
    return Stream.concat(
            project.tableOrEmpty("optional-dependencies").keys().stream(),
            project.tableOrEmpty("metadata").strings("provides-extras").stream())
        .toList();
  }

  /// Returns true if the lock entry is a workspace member. Without a workspace, the only member is
  /// the project at `.`.
  boolean isMember(TomlTableReader entry) {
    if (!hasFolderSource(entry)) {
      return false;
    }
    TomlTableReader source = entry.table("source");
    return members.isEmpty()
        ? FOLDER_SOURCE_KEYS.stream()
            .anyMatch(key ->
                source.isString(key)
                    && TomlLockEntryParser.isWorkspaceProjectPath(
                        source.string(key), /* editable= */ false))
        : TomlLockEntryParser.nameIfValid(entry).filter(members::contains).isPresent();
  }

  /// Returns true if the entry's only source is a local folder.
  private static boolean hasFolderSource(TomlTableReader entry) {
    List<String> sourceKeys = entry.isTable("source") ? entry.table("source").keys() : List.of();
    return !sourceKeys.isEmpty() && FOLDER_SOURCE_KEYS.containsAll(sourceKeys);
  }

  private RequirementLine toRequirement(TomlTableReader entry, LockFileReadMode readMode) {
    return requirementCache.computeIfAbsent(
        new CacheKey(entry, readMode), _ -> parseRequirement(entry, readMode));
  }

  private static RequirementLine parseRequirement(
      TomlTableReader entry, LockFileReadMode readMode) {
    ProjectName name = entry.parseRequired("name", ProjectName::of);
    TomlTableReader source = entry.table("source");
    // A dependency in a local folder has no published wheel or sdist, so treat it like a workspace
    // member.
    if (hasFolderSource(entry)) {
      return TomlLockEntryParser.workspaceProject(entry, Optional.empty());
    }
    if (!source.has("registry")) {
      return new DirectUrlLockEntry(entry, name, Optional.empty()).toRequirement(readMode);
    }
    List<TomlTableReader> files = new ArrayList<>(entry.optionalTable("sdist").stream().toList());
    files.addAll(entry.tables("wheels"));
    if (readMode == LockFileReadMode.BUILD) {
      // `uv.lock` has no hashes for `--find-links` files, so `requireHash` below would throw. Drop
      // these entries, because the user may still build the package by passing `--no-hash`.
      boolean sdistLacksHash = entry.has("sdist") && !entry.table("sdist").has("hash");
      files.removeIf(file -> sdistLacksHash || !file.has("hash"));
    }
    return TomlLockEntryParser.indexRelease(
        entry,
        LockedPackageIndex.of(source.optionalString("registry"), Optional.empty()),
        files,
        file -> requireHash(file, name),
        Optional.empty(),
        readMode);
  }

  private static List<Hash> requireHash(TomlTableReader file, ProjectName name) {
    if (!file.has("hash")) {
      throw file.error(
          "url",
          "a file of " + name + " has no hash, so uv would install it unchecked",
          Hint.of("lock " + name + " from an index that provides hashes"));
    }
    return TomlLockEntryParser.readHash(file);
  }

  /// Returns the groups that uv's setting `default-groups` names, or else `dev`.
  @Override
  public List<String> defaultGroups() {
    Set<String> defaults =
        readDefaultGroups(
            PyprojectDependencies.readTomlNextTo(Path.of(root.file()))
                .orElseGet(() -> TomlTableReader.parse("", ""))
                .tableAt("tool.uv"));
    return Stream.concat(
            Stream.of(rootGroups), memberEntries().stream().map(UvLock::groupDependencies))
        .flatMap(groups -> groups.keys().stream().filter(group -> !groups.tables(group).isEmpty()))
        .filter(group -> defaults.contains("all") || defaults.contains(group))
        .toList();
  }

  /// Reads `default-groups` from uv's settings, or from their copy in the lock.
  static Set<String> readDefaultGroups(TomlTableReader table) {
    return table.has("default-groups")
        ? GroupAndExtraSelection.normalize(table.stringOrStrings("default-groups").stream())
        : Set.of("dev");
  }

  @Override
  public void compareWithManifest(Path lockFile, OutdatedLockCheck lockCheck) {
    new UvOutdatedLockCheck(this, lockCheck).run(lockFile);
  }

  /// Returns the dependencies of the lock's local projects. Also includes the requirements in
  /// `override-dependencies` and `dependency-metadata`, because the user wrote those too.
  @Override
  public DirectDependencies directDependencies(Path lockFile) {
    TomlTableReader manifest = root.tableOrEmpty("manifest");
    List<TomlTableReader> dependencies = new ArrayList<>(scriptRequirements());
    for (TomlTableReader override : manifest.tables("overrides")) {
      dependencies.addAll(
          override.has("package") ? override.tables("dependencies") : List.of(override));
    }
    List<TomlTableReader> groupTables = new ArrayList<>(List.of(rootGroups));
    for (TomlTableReader project : localEntries()) {
      dependencies.addAll(project.tables("dependencies"));
      groupTables.add(project.tableOrEmpty("optional-dependencies"));
      groupTables.add(groupDependencies(project));
    }
    groupTables.forEach(
        groups -> groups.keys().forEach(key -> dependencies.addAll(groups.tables(key))));
    return DirectDependencies.complete(
        Stream.concat(
            dependencies.stream()
                .map(table ->
                    DependencyEdge.of(
                            table,
                            table.string("name"),
                            table.stringOrStrings(table.has("extra") ? "extra" : "extras"))
                        .withMarkerOfTable()),
            manifest.tables("dependency-metadata").stream()
                .flatMap(table -> DependencyEdge.parseAll(table, "requires-dist").stream())));
  }
}
