package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.project.InlineScript;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.toml.TomlTableReader;

/// Compares a uv lock with its workspace or script, and records the differences in `lockCheck`.
record UvOutdatedLockCheck(UvLock lock, OutdatedLockCheck lockCheck) {
  void run(Path lockFile) {
    if (PackageManager.UV.isProjectLock(lockFile)) {
      compareMembers();
      new UvLockSettingsCheck(lock, lockCheck.markers())
          .findChangedSettings(lockCheck.workspaceFolders())
          .forEach(lockCheck::addChangedSetting);
    } else {
      compareScript(lockFile);
    }
  }

  private void compareScript(Path lockFile) {
    InlineScript script =
        InlineScript.readForLock(lockFile).orElseThrow(IllegalArgumentException::new);
    lockCheck.setManifestName(String.valueOf(script.file().getFileName()));
    compare(
        UvRequirement.fromLocked("", lock.scriptRequirements(), lockCheck.markers()),
        UvRequirement.fromDeclared(
            "",
            script.metadata().parseEach("dependencies", Requirement::parse),
            lockCheck.markers()));
  }

  /// Compares each workspace member's `pyproject.toml` with the requirements that uv recorded for
  /// it in the lock.
  private void compareMembers() {
    for (TomlTableReader member : lock.memberEntries()) {
      PyprojectDependencies.readNextTo(PackageManager.UV.lockIn(lock.memberFolder(member)))
          .filter(project -> project.root().has("project") && !project.hasDynamicDependencies())
          .ifPresentOrElse(
              project -> {
                if (!member.has("metadata")) {
                  compareWithoutMetadata(member, project);
                  if (member.has("dependencies")) {
                    lockCheck.limitDetectionTo(OutdatedLockCheck.DetectableChanges.NOTHING);
                  }
                  return;
                }
                Set<UvRequirement> lockedRequirements =
                    UvRequirement.fromLocked(member, lockCheck.markers());
                Set<UvRequirement> declaredRequirements =
                    UvRequirement.fromDeclared(project.root(), lockCheck.markers());
                // Skip groups, because uv adds markers in the lock for a group with its own
                // requires-python.
                if (project.root().tableAt("tool.uv").has("dependency-groups")) {
                  lockedRequirements.removeIf(UvRequirement::isInGroup);
                  declaredRequirements.removeIf(UvRequirement::isInGroup);
                }
                compare(lockedRequirements, declaredRequirements);
              },
              () -> lockCheck.limitDetectionTo(OutdatedLockCheck.DetectableChanges.NOTHING));
    }
  }

  private void compare(
      Set<UvRequirement> lockedRequirements, Set<UvRequirement> declaredRequirements) {
    declaredRequirements.stream()
        .filter(requirement ->
            lockedRequirements.stream()
                .noneMatch(lockedRequirement -> lockedRequirement.matches(requirement)))
        .forEach(requirement -> lockCheck.addUnmet(requirement.name()));
    lockedRequirements.stream()
        .filter(requirement -> declaredRequirements.stream().noneMatch(requirement::matches))
        .forEach(requirement -> lockCheck.addUnneeded(requirement.name()));
  }

  /// Compares a member's declared requirements with its resolved dependencies. This is the fallback
  /// for locks written with `--preview`, which omit the member's `metadata` table.
  private void compareWithoutMetadata(TomlTableReader member, PyprojectDependencies project) {
    List<TomlTableReader> lockedDependencies = new ArrayList<>(member.tables("dependencies"));
    for (TomlTableReader table :
        List.of(member.tableOrEmpty("optional-dependencies"), UvLock.groupDependencies(member))) {
      table.keys().forEach(name -> lockedDependencies.addAll(table.tables(name)));
    }

    Set<String> declaredNames = new HashSet<>();
    for (UvRequirement requirement :
        UvRequirement.fromDeclared(project.root(), lockCheck.markers())) {
      ProjectName name = requirement.projectName();
      declaredNames.add(name.value());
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
        .filter(entry -> !entry.has("marker"))
        .map(entry -> entry.string("name"))
        .filter(name -> !declaredNames.contains(name))
        .forEach(lockCheck::addUnneeded);
  }
}
