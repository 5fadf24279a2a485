package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.toml.TomlTableReader;

/// Checks whether a uv lock file still matches the dependencies declared in `pyproject.toml` or in
/// a PEP 723 script, as `uv lock --check` does.
///
/// @param lockCheck collects the mismatches
record UvOutdatedLockCheck(UvLock lock, OutdatedLockCheck lockCheck) {
  void run(Path lockFile) {
    if (PackageManager.UV.isProjectLock(lockFile)) {
      compareWorkspace(lockFile);
    } else {
      InlineScriptMetadata.readForLock(lockFile)
          .ifPresentOrElse(
              this::compareScript,
              () -> lockCheck.limitDetectionTo(OutdatedLockCheck.DetectableChanges.NOTHING));
    }
  }

  private void compareScript(InlineScriptMetadata script) {
    lockCheck.setManifestName(String.valueOf(script.file().getFileName()));
    TomlTableReader uvSettings = script.metadata().tableAt("tool.uv");
    List<Requirement> declared = script.metadata().parseEach("dependencies", Requirement::parse);
    List<RecordedRequirement> recorded =
        RecordedRequirement.parseAll(lock.root().tableAt("manifest"), "requirements");
    compare(recorded, declared);
    requireLocked(recorded, /* isRoot= */ true);
    compareSources(recorded, declared, uvSettings, uvSettings);
    new UvSettingsChangeDetector(lock, lockCheck).compareScript(script.metadata());
  }

  /// Compares the current requirements of each local project with the copy stored in `uv.lock`.
  private void compareWorkspace(Path lockFile) {
    Optional<TomlTableReader> root = PyprojectDependencies.readTomlNextTo(lockFile);
    TomlTableReader rootSettings =
        root.orElseGet(() -> TomlTableReader.parse("", "")).tableAt("tool.uv");
    root.filter(pyproject -> !pyproject.has("project"))
        .ifPresent(pyproject -> compareGroups(lock.rootGroups(), pyproject, rootSettings));
    for (TomlTableReader entry : lock.localEntries()) {
      Optional<PyprojectDependencies> project =
          lock.readProject(entry).filter(pyproject -> pyproject.root().has("project"));
      project.ifPresent(pyproject -> compareProject(entry, pyproject, rootSettings));
      if (lock.isMember(entry)
          && project.filter(UvOutdatedLockCheck::hasStaticDependencies).isEmpty()) {
        lockCheck.limitDetectionTo(OutdatedLockCheck.DetectableChanges.NOTHING);
      }
    }
    root.ifPresent(new UvSettingsChangeDetector(lock, lockCheck)::compareWorkspace);
  }

  private static List<String> listDynamicFields(PyprojectDependencies project) {
    return project.root().tableAt("project").strings("dynamic");
  }

  private static boolean hasStaticDependencies(PyprojectDependencies project) {
    return listDynamicFields(project).stream().noneMatch(field -> field.endsWith("dependencies"));
  }

  private void compareProject(
      TomlTableReader entry, PyprojectDependencies project, TomlTableReader rootSettings) {
    ProjectName name = entry.parseRequired("name", ProjectName::of);
    boolean isStatic = hasStaticDependencies(project) && !lock.replacesMetadataOf(name);
    if (!entry.has("metadata")) {
      if (isStatic && lock.isMember(entry)) {
        compareWithoutMetadata(entry, project);
      }
      return;
    }
    TomlTableReader metadata = entry.table("metadata");
    UvDeclaredRequirements declared = new UvDeclaredRequirements(project.root());
    if (isStatic) {
      List<RecordedRequirement> recorded = RecordedRequirement.parseAll(metadata, "requires-dist");
      if (listDynamicFields(project).isEmpty()
          || recorded.stream().anyMatch(copy -> copy.name().equals(name))) {
        compare(recorded, declared.requiresDist());
      } else {
        compare(recorded, declared.flatRequiresDist(name));
      }
      requireLocked(recorded, lock.isMember(entry));
      if (lock.isMember(entry)) {
        compareSources(
            recorded, declared.requiresDist(), project.root().tableAt("tool.uv"), rootSettings);
      }
      if (lock.revision() >= 1
          && !declared.extras().equals(Set.copyOf(metadata.strings("provides-extras")))) {
        lockCheck.addChangedSetting("optional-dependencies");
      }
    }
    if (lock.isMember(entry) && !lock.replacesMetadataOf(name)) {
      TomlTableReader groups =
          metadata.tableOrEmpty(
              metadata.has("requires-dev") ? "requires-dev" : "dependency-groups");
      compareGroups(groups, project.root(), rootSettings);
      if (lock.revision() >= 1 && !declared.groups().keySet().equals(Set.copyOf(groups.keys()))) {
        lockCheck.addChangedSetting("dependency-groups");
      }
    }
  }

  private void compareGroups(
      TomlTableReader recordedGroups, TomlTableReader pyproject, TomlTableReader rootSettings) {
    Map<String, UvDeclaredRequirements.Group> groups =
        new UvDeclaredRequirements(pyproject).groups();
    for (String name :
        Stream.concat(groups.keySet().stream(), recordedGroups.keys().stream())
            .distinct()
            .toList()) {
      List<RecordedRequirement> recorded = RecordedRequirement.parseAll(recordedGroups, name);
      List<Requirement> declared =
          Optional.ofNullable(groups.get(name))
              .map(UvDeclaredRequirements.Group::requirements)
              .orElse(List.of());
      compare(recorded, declared);
      requireLocked(recorded, /* isRoot= */ true);
      compareSources(recorded, declared, pyproject.tableAt("tool.uv"), rootSettings);
    }
  }

  private void compare(List<RecordedRequirement> recorded, List<Requirement> declared) {
    lockCheck.compare(recorded, declared);
    lock.checkLockedVersions(recorded, lockCheck);
  }

  /// Reports each requirement that the lock has copied without locking its package. uv overlooks
  /// that until it resolves again, as for a new version of the project, and then installs a release
  /// that nobody has reviewed.
  ///
  /// @param isRoot true for the requirements of a script, a group or a member of the workspace. uv
  ///   locks those for all extras and environments
  private void requireLocked(List<RecordedRequirement> recorded, boolean isRoot) {
    Map<String, String> markers = lockCheck.markers();
    String python = markers.getOrDefault("python_full_version", "");
    boolean isLockedForTarget =
        isRoot
            && lock.supports(markers)
            && lock.requiresPython().stream().allMatch(range -> range.contains(python));
    Set<ProjectName> lockedNames = lock.packageNames();
    recorded.stream()
        .map(RecordedRequirement::requirement)
        .filter(requirement ->
            !lockedNames.contains(requirement.name())
                && !lock.mayOverride(requirement.name())
                && (requirement.marker().isEmpty()
                    || (isLockedForTarget
                        && MarkerDialect.TEXT.mayHold(requirement.marker(), markers))))
        .forEach(requirement -> lockCheck.addUnmet(requirement.name().value()));
  }

  private void compareSources(
      List<RecordedRequirement> recorded,
      List<Requirement> declared,
      TomlTableReader uvSettings,
      TomlTableReader rootSettings) {
    if (!new UvSourceComparer(lock, lockCheck.markers(), rootSettings)
        .matches(declared, recorded, uvSettings)) {
      lockCheck.addChangedSetting("sources");
    }
  }

  /// Checks that the packages in `uv.lock` match the requirements in a workspace member's
  /// `pyproject.toml`.
  ///
  /// This is the fallback for a `uv.lock` without `[package.metadata]`, the table that normally
  /// repeats those requirements. `uv lock --preview` omits that table.
  private void compareWithoutMetadata(TomlTableReader member, PyprojectDependencies project) {
    List<TomlTableReader> lockedDependencies = new ArrayList<>(member.tables("dependencies"));
    for (TomlTableReader table :
        List.of(member.tableOrEmpty("optional-dependencies"), UvLock.groupDependencies(member))) {
      table.keys().forEach(name -> lockedDependencies.addAll(table.tables(name)));
    }
    if (member.has("dependencies")) {
      lockCheck.limitDetectionTo(OutdatedLockCheck.DetectableChanges.NOTHING);
    }

    UvDeclaredRequirements declared = new UvDeclaredRequirements(project.root());
    List<Requirement> requirements = new ArrayList<>(declared.requiresDist());
    declared.groups().values().forEach(group -> requirements.addAll(group.requirements()));
    Set<String> declaredNames = new HashSet<>();
    for (Requirement requirement : requirements) {
      ProjectName name = requirement.name();
      declaredNames.add(name.value());
      if (!MarkerDialect.TEXT.mayHold(requirement.marker(), lockCheck.markers())) {
        continue;
      }
      if (lockedDependencies.stream()
          .anyMatch(entry -> entry.string("name").equals(name.value()))) {
        if (!lock.hasOverrides()) {
          lockCheck.checkLockedVersion(name, requirement.specifier()::contains);
        }
      } else if (!project.name().equals(Optional.of(name))
          && !lock.root().tableOrEmpty("manifest").has("excludes")) {
        lockCheck.addUnmet(name.value());
      }
    }
    lockedDependencies.stream()
        .map(entry -> entry.string("name"))
        .filter(name -> !declaredNames.contains(name))
        .forEach(lockCheck::addUnneeded);
  }
}
