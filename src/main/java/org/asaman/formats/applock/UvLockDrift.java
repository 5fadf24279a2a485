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
import org.asaman.formats.toml.Table;

/// Compares a uv lock with its workspace or script, and records the differences in `drift`.
record UvLockDrift(UvLock lock, LockDrift drift) {
  void find(Path file) {
    if (PackageManager.UV.isProjectLock(file)) {
      compareMembers();
      new UvLockSettings(lock, drift.markers())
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
        UvNeed.locked("", lock.scriptRequirements(), drift.markers()),
        UvNeed.declared(
            "", script.metadata().parsedAll("dependencies", Requirement::parse), drift.markers()));
  }

  /// uv writes down what each member of a workspace required.
  private void compareMembers() {
    for (Table member : lock.projects()) {
      DeclaredProject.beside(PackageManager.UV.lockIn(lock.folder(member)))
          .filter(project -> project.root().has("project") && !project.isDynamic())
          .ifPresentOrElse(
              project -> {
                if (!member.has("metadata")) {
                  compareDependencies(member, project);
                  if (member.has("dependencies")) {
                    drift.limitTo(LockDrift.Finds.NOTHING);
                  }
                  return;
                }
                Set<UvNeed> then = UvNeed.locked(member, drift.markers());
                Set<UvNeed> now = UvNeed.declared(project.root(), drift.markers());
                // A group with its own requires-python gets markers that only the lock has.
                if (project.root().at("tool.uv").has("dependency-groups")) {
                  then.removeIf(UvNeed::isOfGroup);
                  now.removeIf(UvNeed::isOfGroup);
                }
                compare(then, now);
              },
              () -> drift.limitTo(LockDrift.Finds.NOTHING));
    }
  }

  private void compare(Set<UvNeed> then, Set<UvNeed> now) {
    now.stream()
        .filter(need -> then.stream().noneMatch(old -> old.meets(need)))
        .forEach(need -> drift.addUnmet(need.name()));
    then.stream()
        .filter(need -> now.stream().noneMatch(need::meets))
        .forEach(need -> drift.addUnneeded(need.name()));
  }

  /// With `--preview`, uv leaves that out. Then only the locked dependencies can be compared.
  private void compareDependencies(Table member, DeclaredProject project) {
    List<Table> listed = new ArrayList<>(member.tables("dependencies"));
    for (Table lists :
        List.of(member.tableOrEmpty("optional-dependencies"), UvLock.groupDependencies(member))) {
      lists.keys().forEach(name -> listed.addAll(lists.tables(name)));
    }

    Set<String> declared = new HashSet<>();
    for (UvNeed need : UvNeed.declared(project.root(), drift.markers())) {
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
