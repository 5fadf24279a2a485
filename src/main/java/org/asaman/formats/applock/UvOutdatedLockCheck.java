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

/// Compares a uv lock with its workspace or script, and records the differences in `drift`.
record UvOutdatedLockCheck(UvLock lock, OutdatedLockCheck drift) {
  void find(Path file) {
    if (PackageManager.UV.isProjectLock(file)) {
      compareMembers();
      new UvLockSettingsCheck(lock, drift.markers())
          .changed(drift.workspace())
          .forEach(drift::addChanged);
    } else {
      compareScript(file);
    }
  }

  private void compareScript(Path file) {
    InlineScript script = InlineScript.ofLock(file).orElseThrow(IllegalArgumentException::new);
    drift.setManifest(String.valueOf(script.file().getFileName()));
    compare(
        UvRequirement.locked("", lock.scriptRequirements(), drift.markers()),
        UvRequirement.declared(
            "", script.metadata().parsedAll("dependencies", Requirement::parse), drift.markers()));
  }

  /// uv writes down what each member of a workspace required.
  private void compareMembers() {
    for (TomlTableReader member : lock.projects()) {
      PyprojectDependencies.beside(PackageManager.UV.lockIn(lock.folder(member)))
          .filter(project -> project.root().has("project") && !project.isDynamic())
          .ifPresentOrElse(
              project -> {
                if (!member.has("metadata")) {
                  compareDependencies(member, project);
                  if (member.has("dependencies")) {
                    drift.limitTo(OutdatedLockCheck.Finds.NOTHING);
                  }
                  return;
                }
                Set<UvRequirement> then = UvRequirement.locked(member, drift.markers());
                Set<UvRequirement> now = UvRequirement.declared(project.root(), drift.markers());
                // A group with its own requires-python gets markers that only the lock has.
                if (project.root().at("tool.uv").has("dependency-groups")) {
                  then.removeIf(UvRequirement::isOfGroup);
                  now.removeIf(UvRequirement::isOfGroup);
                }
                compare(then, now);
              },
              () -> drift.limitTo(OutdatedLockCheck.Finds.NOTHING));
    }
  }

  private void compare(Set<UvRequirement> then, Set<UvRequirement> now) {
    now.stream()
        .filter(need -> then.stream().noneMatch(old -> old.meets(need)))
        .forEach(need -> drift.addUnmet(need.name()));
    then.stream()
        .filter(need -> now.stream().noneMatch(need::meets))
        .forEach(need -> drift.addUnneeded(need.name()));
  }

  /// With `--preview`, uv leaves that out. Then only the locked dependencies can be compared.
  private void compareDependencies(TomlTableReader member, PyprojectDependencies project) {
    List<TomlTableReader> listed = new ArrayList<>(member.tables("dependencies"));
    for (TomlTableReader lists :
        List.of(member.tableOrEmpty("optional-dependencies"), UvLock.groupDependencies(member))) {
      lists.keys().forEach(name -> listed.addAll(lists.tables(name)));
    }

    Set<String> declared = new HashSet<>();
    for (UvRequirement need : UvRequirement.declared(project.root(), drift.markers())) {
      ProjectName name = need.project();
      declared.add(name.value());
      if (listed.stream().anyMatch(entry -> entry.text("name").equals(name.value()))) {
        if (!lock.hasOverrides()) {
          drift.requireVersion(name, need.specifier()::contains);
        }
      } else if (!project.name().equals(Optional.of(name))
          && !lock.root().tableOrEmpty("manifest").has("excludes")) {
        drift.addUnmet(name.value());
      }
    }
    listed.stream()
        .filter(entry -> !entry.has("marker"))
        .map(entry -> entry.text("name"))
        .filter(name -> !declared.contains(name))
        .forEach(drift::addUnneeded);
  }
}
