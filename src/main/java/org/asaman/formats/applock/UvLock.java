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
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedIndex;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.TomlTableReader;

/// Reads `uv.lock`. [UvDependencyWalker] finds the packages that an environment needs.
///
/// @param members the names of the projects; none where the lock does not list them
/// @param rootGroups the groups of a root that is no project or, for a part, of any root
/// @param isPart whether the members were chosen with `--package`
/// @param lines those that are already read, as a run makes many selections
record UvLock(
    TomlTableReader root,
    List<TomlTableReader> entries,
    Set<ProjectName> members,
    TomlTableReader rootGroups,
    boolean isPart,
    Map<LineKey, RequirementLine> lines)
    implements LockContents {
  private static final Set<String> FOLDERS = Set.of("editable", "virtual", "directory");

  record LineKey(TomlTableReader entry, LinePurpose purpose) {}

  static UvLock of(TomlTableReader root) {
    long version = root.numberIfAny("version").orElse(0);
    if (version != 1) {
      throw root.refuse("version", "uv.lock of format " + version + " is not known", "1 is");
    }
    return new UvLock(
        root,
        root.tables("package"),
        Set.copyOf(root.tableOrEmpty("manifest").parsedAll("members", ProjectName::of)),
        root.at("manifest.dependency-groups"),
        /* isPart= */ false,
        new ConcurrentHashMap<>());
  }

  UvLock only(Set<ProjectName> chosen) {
    TomlTableReader groups =
        projects().stream()
            .filter(one -> RequirementLineFactory.isOwnFolder(place(one), /* editable= */ false))
            .findFirst()
            .map(UvLock::groupDependencies)
            .orElse(rootGroups);
    return new UvLock(root, entries, chosen, groups, /* isPart= */ true, lines);
  }

  @Override
  public List<RequirementLine> select(DependencySelection selection, Supplier<Map<String, String>> markers) {
    boolean emptyWorkspace = entries.isEmpty() && root.has("requires-python");
    if (!emptyWorkspace
        && projects().isEmpty()
        && rootGroups.keys().isEmpty()
        && scriptRequirements().isEmpty()) {
      throw root.refuse("package", "no package is the project that was locked", "");
    }
    selection.require(root.file(), optionalGroups(), optionalExtras());
    return new UvDependencyWalker(this, markers.get(), selection)
        .run()
        .lines(entries, entry -> line(entry, selection.purpose()));
  }

  @Override
  public List<RequirementLine> all() {
    return RequirementLineFactory.each(entries, entry -> Optional.of(line(entry, LinePurpose.INSTALL)));
  }

  @Override
  public List<String> optionalGroups() {
    return Stream.concat(
            rootGroups.keys().stream(), RequirementLineFactory.names(projects(), UvLock::groups).stream())
        .toList();
  }

  @Override
  public Optional<SpecifierSet> requiresPython() {
    return root.parsedIfAny("requires-python", SpecifierSet::parse);
  }

  List<TomlTableReader> projects() {
    return entries.stream().filter(this::isProject).toList();
  }

  List<String> optionalExtras() {
    return RequirementLineFactory.names(projects(), UvLock::extras);
  }

  /// The real path of each member.
  Map<ProjectName, Path> memberFolders() {
    Map<ProjectName, Path> folders = new TreeMap<>();
    projects()
        .forEach(member ->
            folders.put(member.parsed("name", ProjectName::of), RealPath.of(folder(member))));
    return folders;
  }

  private static String place(TomlTableReader member) {
    TomlTableReader source = member.table("source");
    return source.text(source.keys().getFirst());
  }

  Path folder(TomlTableReader member) {
    TomlTableReader source = member.table("source");
    return source.parsed(source.keys().getFirst(), Path.of(root.file())::resolveSibling);
  }

  boolean hasOverrides() {
    return root.tableOrEmpty("manifest").has("overrides");
  }

  boolean hasConflictingMembers() {
    return root.tableLists("conflicts").stream()
        .anyMatch(items ->
            items.stream().filter(item -> item.keys().equals(List.of("package"))).count() > 1);
  }

  /// Returns the options of the first extras and groups in a selection that exclude each other.
  List<String> conflict(DependencySelection selection) {
    Set<ProjectName> names = memberFolders().keySet();
    return root.tableLists("conflicts").stream()
        .map(items ->
            items.stream()
                .filter(item ->
                    item.parsedIfAny("package", ProjectName::of)
                        .filter(names::contains)
                        .isPresent())
                .flatMap(item ->
                    Stream.concat(
                        item
                            .textIfAny("extra")
                            .filter(selection::hasExtra)
                            .map("--extra "::concat)
                            .stream(),
                        item
                            .textIfAny("group")
                            .filter(selection::hasGroup)
                            .map("--group "::concat)
                            .stream()))
                .toList())
        .filter(options -> options.size() > 1)
        .findFirst()
        .orElse(List.of());
  }

  List<TomlTableReader> scriptRequirements() {
    return root.tableOrEmpty("manifest").tables("requirements");
  }

  /// uv reads both names.
  static TomlTableReader groupDependencies(TomlTableReader project) {
    return project.tableOrEmpty(
        project.has("dependency-groups") ? "dependency-groups" : "dev-dependencies");
  }

  /// Only the metadata names empty groups and extras.
  static List<String> groups(TomlTableReader project) {
    TomlTableReader metadata = project.tableOrEmpty("metadata");
    return Stream.of(
            groupDependencies(project),
            metadata.tableOrEmpty("requires-dev"),
            metadata.tableOrEmpty("dependency-groups"))
        .flatMap(table -> table.keys().stream())
        .toList();
  }

  static List<String> extras(TomlTableReader project) {
    return Stream.concat(
            project.tableOrEmpty("optional-dependencies").keys().stream(),
            project.tableOrEmpty("metadata").texts("provides-extras").stream())
        .toList();
  }

  /// A member of the workspace; if the lock lists none, the project in the lock's folder.
  private boolean isProject(TomlTableReader entry) {
    if (!isFolder(entry)) {
      return false;
    }
    TomlTableReader source = entry.table("source");
    return members.isEmpty()
        ? FOLDERS.stream()
            .anyMatch(kind ->
                source.isText(kind)
                    && RequirementLineFactory.isOwnFolder(source.text(kind), /* editable= */ false))
        : RequirementLineFactory.nameIfValid(entry).filter(members::contains).isPresent();
  }

  /// Whether it comes from a folder of the user's, and from nowhere else.
  private static boolean isFolder(TomlTableReader entry) {
    List<String> kinds = entry.isTable("source") ? entry.table("source").keys() : List.of();
    return !kinds.isEmpty() && FOLDERS.containsAll(kinds);
  }

  private RequirementLine line(TomlTableReader entry, LinePurpose purpose) {
    return lines.computeIfAbsent(new LineKey(entry, purpose), _ -> readLine(entry, purpose));
  }

  private static RequirementLine readLine(TomlTableReader entry, LinePurpose purpose) {
    ProjectName name = entry.parsed("name", ProjectName::of);
    TomlTableReader source = entry.table("source");
    // A folder has no wheel to verify, and no hash to build from.
    if (isFolder(entry)) {
      return RequirementLineFactory.own(entry, Optional.empty());
    }
    if (!source.has("registry")) {
      return new DirectUrlEntry(entry, name, Optional.empty()).line(purpose);
    }
    List<TomlTableReader> files = new ArrayList<>(entry.tableIfAny("sdist").stream().toList());
    files.addAll(entry.tables("wheels"));
    if (purpose == LinePurpose.BUILD) {
      // uv writes no hashes for a flat index. Such a line needs --no-hash.
      boolean bare = entry.has("sdist") && !entry.table("sdist").has("hash");
      files.removeIf(file -> bare || !file.has("hash"));
    }
    return RequirementLineFactory.from(
        LockedIndex.of(source.textIfAny("registry"), Optional.empty()),
        RequirementLineFactory.withFiles(
            entry, name, files, file -> hashes(file, name), Optional.empty(), purpose));
  }

  private static List<Hash> hashes(TomlTableReader file, ProjectName name) {
    if (!file.has("hash")) {
      throw file.refuse(
          "url", "a file of " + name + " has no hash: uv installs whatever it gets", "");
    }
    return List.of(file.parsed("hash", Hash::parse));
  }

  /// Those of these groups that a plain `uv sync` installs.
  static List<String> defaultGroups(Path lock, List<String> groups) {
    Path project = lock.resolveSibling("pyproject.toml");
    List<String> defaults =
        Optional.of(project)
            .filter(FileSnapshot::isRegularFile)
            .map(file -> TomlTableReader.readSettings(file, TomlTableReader.LOCK_LIMIT).at("tool.uv"))
            .filter(uv -> uv.has("default-groups"))
            .map(uv ->
                uv.textOrTexts("default-groups").stream().map(ProjectName::normalise).toList())
            .orElse(List.of("dev"));
    return groups.stream()
        .filter(group -> defaults.contains("all") || defaults.contains(group))
        .toList();
  }

  @Override
  public void findDrift(Path lockFile, OutdatedLockCheck drift) {
    new UvOutdatedLockCheck(this, drift).find(lockFile);
  }
}
