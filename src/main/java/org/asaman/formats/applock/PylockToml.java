package org.asaman.formats.applock;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.NetworkShares;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.ProjectSubdirectory;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// Reads `pylock.toml` (PEP 751).
record PylockToml(Path folder, TomlTableReader root) implements ParsedLockFile {
  private static final Pattern EXTRA_OR_GROUP_PATTERN =
      Pattern.compile("\\b(extras?|dependency_groups)\\b");
  private static final Hint RELOCK_HINT =
      Hint.of("regenerate the lock file with the tool that wrote it");
  private static final String FILE_KEYS = "name url path size upload-time hashes";
  private static final KnownLockKeys KNOWN_KEYS =
      new KnownLockKeys(
          Map.of(
              "",
              "lock-version environments requires-python extras dependency-groups default-groups"
                  + " created-by packages tool",
              "packages",
              "name version marker requires-python dependencies vcs directory archive index sdist"
                  + " wheels attestation-identities tool",
              "packages.vcs",
              "type url path requested-revision commit-id subdirectory",
              "packages.directory",
              "path editable subdirectory",
              "packages.archive",
              FILE_KEYS + " subdirectory",
              "packages.sdist",
              FILE_KEYS,
              "packages.wheels",
              FILE_KEYS));

  static PylockToml of(Path file, TomlTableReader root) {
    String version = root.string("lock-version");
    if (!version.matches("1\\.[0-9]+")) {
      throw root.error(
          "lock-version",
          "unsupported pylock.toml version " + version + " (expected 1.x)",
          KnownLockKeys.UPGRADE_HINT);
    }
    if (!version.equals("1.0")) {
      KNOWN_KEYS.requireIn(root, "pylock.toml version " + version);
    }
    return new PylockToml(file.toAbsolutePath().resolveSibling(""), root);
  }

  @Override
  public List<RequirementLine> select(
      GroupAndExtraSelection selection, Supplier<Map<String, String>> markers) {
    List<String> defaults = defaultGroups();
    selection.requireKnownNames(
        root.file(),
        Stream.concat(root.strings("dependency-groups").stream(), defaults.stream())
            .distinct()
            .toList(),
        root.strings("extras"));
    Set<String> groups = new TreeSet<>(root.parseEach("default-groups", ProjectName::normalize));
    groups.addAll(selection.filterGroups(root.strings("dependency-groups")));
    Set<String> extras = new TreeSet<>(selection.filterExtras(root.strings("extras")));
    selection.groups().stream()
        .map(ProjectName::normalize)
        .filter(defaults::contains)
        .forEach(extras::add);
    Map<String, Set<String>> extrasAndGroups =
        Map.of("extras", extras, "dependency_groups", groups);
    Set<ProjectName> excluded = owner().listExcluded(folder.resolve("pylock.toml"), selection);
    return TomlLockEntryParser.convertEntries(
        root.tables("packages").stream()
            .filter(entry ->
                TomlLockEntryParser.nameIfValid(entry).filter(excluded::contains).isEmpty())
            .toList(),
        entry -> {
          Optional<Marker> written = entry.parseOptional("marker", Marker::parse);
          // Any installer may read this file, so a verification covers what each would install.
          Optional<Marker> marker =
              written.map(original ->
                  selection.forInstall()
                      ? MarkerDialect.interpretForAll(original, markers.get())
                      : interpret(original, markers));
          // When building, keep a marker such as `sys_platform == "linux"`, so that generated
          // requirements files include it. When installing, or if the marker tests extras or
          // groups, evaluate the marker now instead.
          if (marker.isEmpty()
              || (!selection.forInstall()
                  && marker.equals(written)
                  && !EXTRA_OR_GROUP_PATTERN.matcher(marker.get().toString()).find())) {
            return TomlLockEntryParser.convertWithMarker(
                entry, marker, markers, () -> toRequirement(entry, marker, selection.readMode()));
          }
          boolean isNeeded =
              new LockMarkerEvaluator(entry, markers.get(), extrasAndGroups, List.of())
                  .evaluate(marker.get(), selection.hasAllGroupsOrExtras());
          return isNeeded
              ? Optional.of(toRequirement(entry, Optional.empty(), selection.readMode()))
              : Optional.empty();
        });
  }

  /// Gives a marker the meaning that it has for the tool that wrote the lock.
  private Marker interpret(Marker marker, Supplier<Map<String, String>> markers) {
    return root.optionalString("created-by")
        .flatMap(PackageManager::ofExecutableName)
        .map(manager -> manager.lockAdapter().markerDialect().interpret(marker, markers.get()))
        .orElse(marker);
  }

  @Override
  public boolean supports(Map<String, String> markers) {
    List<Marker> environments = root.parseEach("environments", Marker::parse);
    return environments.isEmpty()
        || environments.stream()
            .anyMatch(marker ->
                TomlLockEntryParser.evaluateMarker(
                    root, interpret(marker, () -> markers), markers, Map.of()));
  }

  @Override
  public List<RequirementLine> allEntries() {
    return TomlLockEntryParser.convertMatching(
        root.tables("packages"),
        _ -> true,
        entry ->
            toRequirement(
                entry, entry.parseOptional("marker", Marker::parse), LockFileReadMode.INSTALL));
  }

  @Override
  public Optional<VersionSpecifierSet> requiresPython() {
    return root.parseOptional("requires-python", VersionSpecifierSet::parse);
  }

  private RequirementLine toRequirement(
      TomlTableReader entry, Optional<Marker> marker, LockFileReadMode readMode) {
    ProjectName name = entry.parseRequired("name", ProjectName::of);
    List<TomlTableReader> sdist = entry.optionalTable("sdist").stream().toList();
    List<TomlTableReader> files =
        Stream.concat(sdist.stream(), entry.tables("wheels").stream()).toList();
    if (Stream.of("vcs", "directory", "archive").filter(entry::has).count()
        > (files.isEmpty() ? 1 : 0)) {
      throw entry.error(
          "name",
          name + " is locked from several sources",
          Hint.of("keep only one of `vcs`, `directory`, `archive`, or `sdist` with `wheels`"),
          Hint.of("or regenerate the lock file with the tool that wrote it"));
    }
    if (entry
        .optionalTable("directory")
        .filter(directory ->
            TomlLockEntryParser.isWorkspaceProjectPath(
                directory.string("path"), directory.isTrue("editable")))
        .isPresent()) {
      return TomlLockEntryParser.workspaceProject(entry, marker);
    }
    if (files.isEmpty()) {
      return readMode == LockFileReadMode.BUILD && entry.has("archive")
          ? toArchiveRequirement(entry, name, marker)
          : new DirectUrlLockEntry(entry, name, marker).toRequirement(readMode);
    }
    return TomlLockEntryParser.indexRelease(
        entry,
        LockedPackageIndex.of(entry.optionalString("index"), Optional.empty()),
        files,
        file ->
            readMode == LockFileReadMode.INSTALL || sdist.contains(file)
                ? requireStrongHashes(file, "a file of " + name)
                : readStrongHashes(file),
        marker,
        readMode);
  }

  private static List<Hash> requireStrongHashes(TomlTableReader file, String description) {
    List<Hash> hashes = readStrongHashes(file);
    if (hashes.isEmpty()) {
      throw file.error(
          "hashes", description + " has no sha256, sha384 or sha512 hash", RELOCK_HINT);
    }
    return hashes;
  }

  /// Returns the SHA-256, SHA-384 and SHA-512 hashes of a file, ignoring weak ones such as MD5.
  private static List<Hash> readStrongHashes(TomlTableReader file) {
    TomlTableReader hashes = file.tableOrEmpty("hashes");
    return hashes.keys().stream()
        .filter(Set.of("sha256", "sha384", "sha512")::contains)
        .map(algorithm -> hashes.parseRequired(algorithm, hex -> new Hash(algorithm, hex)))
        .toList();
  }

  private RequirementLine toArchiveRequirement(
      TomlTableReader entry, ProjectName name, Optional<Marker> marker) {
    TomlTableReader archive = entry.table("archive");
    List<Hash> hashes = requireStrongHashes(archive, "the archive of " + name);
    Optional<Version> version = TomlLockEntryParser.versionIfValid(entry);
    String subdirectory =
        ProjectSubdirectory.parse("", archive.optionalString("subdirectory"))
            .orElseThrow(() ->
                archive.error(
                    "subdirectory",
                    "the `subdirectory` of " + name + " must not have `..`",
                    RELOCK_HINT));
    RequirementTarget target;
    if (archive.has("path")) {
      Path file =
          archive.parseRequired(
              "path",
              text -> folder.resolve(NetworkShares.requireAllowed(text, folder)).normalize());
      target =
          new RequirementTarget.ArchivePath(
              Optional.of(name), version, new TreeSet<>(), file, subdirectory, marker);
    } else {
      URI url = URI.create(archive.httpUrl("url").toString().replaceFirst("#.*", ""));
      target =
          new RequirementTarget.Url(
              Optional.of(name), version, new TreeSet<>(), url, subdirectory, marker);
    }
    return TomlLockEntryParser.create(archive, target, hashes);
  }

  @Override
  public List<String> optionalGroups() {
    return root.strings("dependency-groups").stream()
        .filter(group -> !root.strings("default-groups").contains(group))
        .toList();
  }

  /// PDM installs all groups and extras of its lock, and counts an extra as a group.
  @Override
  public List<String> defaultGroups() {
    return owner().hasDefaultGroups()
        ? List.copyOf(
            GroupAndExtraSelection.normalize(
                Stream.concat(optionalGroups().stream(), root.strings("extras").stream())))
        : List.of();
  }

  @Override
  public void compareWithManifest(Path lockFile, OutdatedLockCheck lockCheck) {
    lockCheck.limitDetectionTo(OutdatedLockCheck.DetectableChanges.ADDITIONS);
    owner().comparePylock(lockFile, root, lockCheck);
  }

  /// Returns the package manager whose main lock this is, or else pip.
  private LockFileAdapter owner() {
    return root.optionalString("created-by")
        .flatMap(PackageManager::ofPylockCreator)
        .orElse(PackageManager.PIP)
        .lockAdapter();
  }

  /// Returns the dependencies in `pyproject.toml` as direct, and allows that any other locked
  /// package is direct too. A `pylock.toml` does not list its inputs, so other files may declare
  /// further dependencies.
  @Override
  public DirectDependencies directDependencies(Path lockFile) {
    return DirectDependencies.partial(
        PyprojectDependencies.readNextTo(lockFile).stream()
            .flatMap(project -> project.allDependencies().stream()),
        allEntries());
  }
}
