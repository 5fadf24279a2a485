package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.toml.TomlTableReader;

/// Checks whether a uv lock file still matches the dependencies declared in `pyproject.toml` or in
/// a PEP 723 script.
///
/// @param lockCheck collects the mismatches
record UvOutdatedLockCheck(UvLock lock, OutdatedLockCheck lockCheck) {
  void run(Path lockFile) {
    if (PackageManager.UV.isProjectLock(lockFile)) {
      compareMembers();
      new UvSettingsChangeDetector(lock, lockCheck.markers())
          .findChangedSettings(lockCheck.workspaceFolders())
          .forEach(lockCheck::addChangedSetting);
    } else {
      compareScript(lockFile);
    }
  }

  private void compareScript(Path lockFile) {
    InlineScriptMetadata script =
        InlineScriptMetadata.readForLock(lockFile).orElseThrow(IllegalArgumentException::new);
    lockCheck.setManifestName(String.valueOf(script.file().getFileName()));
    Set<NormalizedUvRequirement> declared =
        NormalizedUvRequirement.fromDeclared(
            "",
            script.metadata().parseEach("dependencies", Requirement::parse),
            lockCheck.markers());
    Set<NormalizedUvRequirement> recorded =
        NormalizedUvRequirement.fromLocked("", lock.scriptRequirements(), lockCheck.markers());
    compare(recorded, declared);
    TomlTableReader uvSettings = script.metadata().tableAt("tool.uv");
    if (!new UvSourceComparer(lock, lockCheck.markers(), uvSettings)
        .matches(declared, recorded, uvSettings)) {
      lockCheck.addChangedSetting("sources");
    }
  }

  /// Compares each workspace member's current requirements with the copy stored in `uv.lock`.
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
                Set<NormalizedUvRequirement> lockedRequirements =
                    NormalizedUvRequirement.fromLocked(member, lockCheck.markers());
                Set<NormalizedUvRequirement> declaredRequirements =
                    NormalizedUvRequirement.fromDeclared(project.root(), lockCheck.markers());
                // `[tool.uv.dependency-groups]` can set `requires-python` for a group. uv then adds
                // markers to the group's requirements in `uv.lock`, so they no longer match
                // `pyproject.toml`. Skip the groups to avoid a false alarm.
                if (project.root().tableAt("tool.uv").has("dependency-groups")) {
                  lockedRequirements.removeIf(NormalizedUvRequirement::isInGroup);
                  declaredRequirements.removeIf(NormalizedUvRequirement::isInGroup);
                }
                compare(lockedRequirements, declaredRequirements);
              },
              () -> lockCheck.limitDetectionTo(OutdatedLockCheck.DetectableChanges.NOTHING));
    }
  }

  private void compare(
      Set<NormalizedUvRequirement> lockedRequirements,
      Set<NormalizedUvRequirement> declaredRequirements) {
    declaredRequirements.stream()
        .filter(requirement ->
            lockedRequirements.stream()
                .noneMatch(lockedRequirement -> lockedRequirement.matches(requirement)))
        .forEach(requirement -> lockCheck.addUnmet(requirement.name()));
    lockedRequirements.stream()
        .filter(requirement -> declaredRequirements.stream().noneMatch(requirement::matches))
        .forEach(requirement -> lockCheck.addUnneeded(requirement.name()));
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

    Set<String> declaredNames = new HashSet<>();
    for (NormalizedUvRequirement requirement :
        NormalizedUvRequirement.fromDeclared(project.root(), lockCheck.markers())) {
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
