package org.asaman.apps.cli.terminal;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.lock.file.BuildLockDiff;
import org.asaman.engine.plan.BuildLockStalenessReport;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlEdit;
import org.asaman.formats.wheel.WheelName;
import org.asaman.sync.SyncPreview;
import org.asaman.sync.log.SyncChange;

/// Lists changes as uv does.
public final class SyncChangeFormatter {
  private static final int MOST_NAMED = 8;
  private static final int MOST_TOOLS = 3;

  private SyncChangeFormatter() {}

  /// Lists a package under the first file that it changes, and not again.
  ///
  /// @param finished false after a failure. The run that installs the new packages then lists them
  public static List<String> of(List<SyncChange> changes, boolean finished) {
    Set<Release> listed = new HashSet<>();
    Set<Release> dropped =
        changes.stream()
            .flatMap(change ->
                change instanceof SyncChange.Locked lock
                    ? lock.changes().removed().stream()
                    : Stream.empty())
            .collect(Collectors.toSet());
    return changes.stream()
        .filter(change ->
            !(change instanceof SyncChange.Removed(Path wheel)
                && dropped.contains(WheelName.of(wheel).release())))
        .flatMap(change -> of(change, listed, finished))
        .toList();
  }

  private static Stream<String> of(SyncChange change, Set<Release> listed, boolean finished) {
    return switch (change) {
      case SyncChange.Chosen chosen ->
          Stream.concat(
              Stream.of("wrote to " + chosen.settings()),
              lines(chosen).stream().map("   "::concat));
      case SyncChange.Locked(Path file, BuildLockDiff lock) ->
          Stream.concat(
              section("wrote " + file, lock.removed(), finished ? lock.added() : Set.of(), listed),
              pins(lock));
      case SyncChange.Listed(Path file, Set<Release> changed) ->
          section("wrote " + file, changed, changed, listed);
      case SyncChange.Removed(Path wheel) -> Stream.of("removed " + wheel);
      case SyncChange.Installed(Path environment, Set<Release> removed, Set<Release> added) ->
          section("updated " + environment, removed, added, listed);
      case SyncChange.ToCommit _ -> Stream.empty();
    };
  }

  private static Stream<String> section(
      String title, Set<Release> removed, Set<Release> added, Set<Release> listed) {
    List<String> lines = of(without(removed, listed), without(added, listed));
    listed.addAll(removed);
    listed.addAll(added);
    return Stream.concat(Stream.of(title), lines.stream());
  }

  private static Set<Release> without(Set<Release> all, Set<Release> listed) {
    return all.stream()
        .filter(one -> !listed.contains(one))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static List<String> lines(SyncChange.Chosen chosen) {
    return TomlEdit.applyAll(chosen.edits(), chosen.settings(), "")
        .lines()
        .filter(line -> !line.isEmpty())
        .toList();
  }

  /// The last line of a first run.
  public static String of(SyncChange.ToCommit files) {
    return "commit these files: " + names(files.paths());
  }

  public static Optional<Message> ignoredFilesWarning(SyncChange.ToCommit files) {
    return files
        .ignored()
        .map(ignored ->
            Message.of(
                "git ignores " + names(ignored.paths()),
                Hint.of(
                    "to commit that, change "
                        + ProblemFormatter.abbreviateList(ignored.rules(), 3)
                        + (ignored.paths().stream().allMatch(Files::isDirectory)
                            ? ", or keep your wheels elsewhere and set wheels-from"
                            : ""))));
  }

  private static String names(List<Path> paths) {
    return paths.stream()
        .map(path -> path + (Files.isDirectory(path) ? "/" : ""))
        .collect(Collectors.joining(", "));
  }

  public static List<String> of(SyncPreview plan) {
    List<String> lines = new ArrayList<>();
    plan.settings()
        .ifPresent(
            chosen -> list(lines, "would write to " + chosen.settings(), "   ", lines(chosen)));
    list(
        lines,
        "would write " + plan.lockFile(),
        "",
        Stream.concat(
                plan.lock().stream()
                    .map(BuildLockStalenessReport.Difference::message)
                    .distinct()
                    .map("   "::concat),
                plan.upgrade().stream().flatMap(SyncChangeFormatter::pins))
            .toList());
    list(lines, "would fetch, or else build", " + ", plan.fetch());
    list(lines, "would build", " + ", plan.build());
    list(lines, "would add a build tag to", " ~ ", plan.tag());
    list(lines, "would take as published", " + ", plan.published());
    list(lines, "would remove", " - ", plan.remove());
    plan.verifiedFile().ifPresent(file -> lines.add("would write " + file));
    lines.add(
        "would keep the wheels of "
            + ProblemFormatter.pluralize(plan.keep().size(), "package")
            + plan.environment().map(folder -> ", and bring " + folder + " up to date").orElse(""));
    return lines;
  }

  private static void list(List<String> lines, String title, String mark, List<?> items) {
    if (!items.isEmpty()) {
      lines.add(title);
      items.forEach(item -> lines.add(mark + item));
    }
  }

  public static List<String> of(BuildLockDiff changes) {
    return Stream.concat(of(changes.removed(), changes.added()).stream(), pins(changes)).toList();
  }

  /// Lists each bundled library and each setting, and then all build tools in one line.
  private static Stream<String> pins(BuildLockDiff changes) {
    List<String> lines = new ArrayList<>();
    List<String> tools = new ArrayList<>();
    SortedSet<ProjectName> users = new TreeSet<>();
    boolean shared = false;
    for (var change : changes.changedPins().entrySet()) {
      BuildLockDiff.Pin pin = change.getKey();
      if (pin.kind() == BuildLockDiff.Kind.LIBRARY || pin.kind() == BuildLockDiff.Kind.SETTING) {
        lines.add(pin(pin) + users(change.getValue()));
      } else {
        tools.add(pin.name().equals("python") ? 0 : tools.size(), pin(pin).strip());
        users.addAll(change.getValue().names());
        shared |= change.getValue().shared();
      }
    }
    if (!tools.isEmpty()) {
      lines.add(
          "   build tools"
              + users(new BuildLockDiff.AffectedPackages(users, shared))
              + ": "
              + ProblemFormatter.abbreviateList(tools, MOST_TOOLS));
    }
    return lines.stream();
  }

  /// A release on both sides is replaced, and gets a `~`.
  private static List<String> of(Set<Release> removed, Set<Release> added) {
    return Stream.concat(removed.stream(), added.stream())
        .distinct()
        .sorted(Comparator.comparing(Release::name))
        .map(one -> (!added.contains(one) ? " - " : removed.contains(one) ? " ~ " : " + ") + one)
        .toList();
  }

  private static String pin(BuildLockDiff.Pin pin) {
    return pin.before().isEmpty()
        ? " + " + pin.name() + " " + pin.after()
        : pin.after().isEmpty()
            ? " - " + pin.name() + " " + pin.before()
            : "   " + pin.name() + " " + pin.before() + " -> " + pin.after();
  }

  private static String users(BuildLockDiff.AffectedPackages users) {
    if (users.shared()) {
      return " in all builds";
    }
    String names =
        ProblemFormatter.abbreviateList(
            users.names().stream().map(ProjectName::value).toList(), MOST_NAMED);
    return names.isEmpty() ? "" : " in " + names;
  }
}
