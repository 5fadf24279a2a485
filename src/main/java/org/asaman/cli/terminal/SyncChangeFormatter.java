package org.asaman.cli.terminal;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLockDiff;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlEdit;
import org.asaman.formats.wheel.WheelName;
import org.asaman.sync.SyncPreview;
import org.asaman.sync.install.EnvironmentPreview;
import org.asaman.sync.log.CratePatch;
import org.asaman.sync.log.ReleaseChanges;
import org.asaman.sync.log.SyncChange;

/// Formats the changes made by `asaman sync` and `asaman lock` in uv's style, with `+` for added
/// and `-` for removed packages.
public final class SyncChangeFormatter {
  private static final int MAX_LISTED_PACKAGES = 8;
  private static final int MAX_LISTED_FILES = 4;
  private static final int MAX_LISTED_BUILD_DEPENDENCIES = 3;

  /// The explanatory comment that the terminal output shows next to each setting, keyed by setting
  /// name.
  private static final Map<String, String> COMMENTS_BY_SETTING =
      Map.of(
          "build-rules", "  # version of asaman's compiler flags and defaults",
          "build-tag", "  # gives each distinct wheel its own file name",
          "hermetic", "  # whether builds use locked compilers, not this machine's",
          "repair", "  # whether wheels bundle their shared libraries");

  private SyncChangeFormatter() {}

  /// Returns the lines that describe what `asaman sync` changed, under headings such as `updated
  /// .venv`. Each package gets one line, even if it changed in several places.
  ///
  /// The headings are omitted after a successful sync whose new releases all appear in the table of
  /// checked updates. The final summary mentions the files and the environment anyway.
  public static List<String> formatChanges(List<SyncChange> changes, boolean hasSucceeded) {
    Set<Release> printed = new HashSet<>();
    Set<Release> locked = new HashSet<>();
    Set<Release> outgoing = new HashSet<>();
    for (SyncChange change : changes) {
      switch (change) {
        case SyncChange.Checked(VerificationRunResult updates) ->
            printed.addAll(updates.updates().keySet());
        case SyncChange.Locked(_, BuildLockDiff lockDiff) -> {
          locked.addAll(lockDiff.added());
          outgoing.addAll(lockDiff.removed());
        }
        case SyncChange.Installed(_, Set<Release> removed, Set<Release> added) ->
            removed.stream()
                .filter(old -> added.stream().noneMatch(release -> release.isBuildOf(old)))
                .forEach(outgoing::add);
        default -> {}
      }
    }
    boolean hasHeadings =
        printed.isEmpty()
            || !printed.containsAll(locked)
            || !hasSucceeded
            || changes.stream().noneMatch(SyncChange.ToCommit.class::isInstance);
    List<String> lines = new ArrayList<>();
    Consumer<String> addHeading = hasHeadings ? lines::add : _ -> {};
    for (SyncChange change : changes) {
      switch (change) {
        case SyncChange.Chosen settingsChange -> lines.addAll(formatSettingsChange(settingsChange));
        case SyncChange.Locked(Path file, BuildLockDiff lockDiff) -> {
          addHeading.accept("wrote " + file);
          // After a failed sync, omit the added packages. The later sync that installs them will
          // print them.
          lines.addAll(
              formatReleases(
                  lockDiff.removed(), hasSucceeded ? lockDiff.added() : Set.of(), "", printed));
          formatBuildInputChanges(lockDiff).forEach(lines::add);
        }
        case SyncChange.Listed(Path file, Set<Release> releases) -> {
          addHeading.accept("wrote " + file);
          lines.addAll(formatReleases(releases, releases, "same version, new wheel", printed));
        }
        case SyncChange.Installed(Path environment, Set<Release> removed, Set<Release> added) -> {
          addHeading.accept("updated " + environment);
          lines.addAll(formatReleases(removed, added, "reinstalled", printed));
        }
        case SyncChange.Deleted(Path file) -> addHeading.accept("removed " + file);
        case SyncChange.Removed(Path wheel) -> {
          if (!outgoing.contains(WheelName.of(wheel).release())) {
            lines.add("removed " + wheel);
          }
        }
        case SyncChange.Patched(CratePatch patch) -> lines.addAll(formatPatch("wrote ", patch));
        case SyncChange.Blocked block -> lines.addAll(formatBlock("wrote to ", block));
        case SyncChange.Replaced(Path environment, String oldPython) ->
            lines.add("removed " + environment + ", which had Python " + oldPython);
        case SyncChange.ToCommit _, SyncChange.Checked _ -> {}
      }
    }
    return lines;
  }

  private static List<String> formatBlock(String verb, SyncChange.Blocked block) {
    List<String> lines = new ArrayList<>(List.of(verb + block.file()));
    for (ProjectName name : block.packages()) {
      lines.add(
          "   uv refuses to install "
              + name
              + (block.standIn().equals(Optional.of(name))
                  ? ", in place of a patched package that it cannot refuse"
                  : ", because the published package lacks your patches"));
    }
    if (block.packages().isEmpty()) {
      lines.add("   removed the settings that made uv refuse patched packages");
    }
    return lines;
  }

  private static List<String> formatPatch(String verb, CratePatch patch) {
    List<String> lines = new ArrayList<>(List.of(verb + patch.file()));
    for (var change : patch.update().changes()) {
      lines.add(
          formatVersionChange(change.name(), change.oldVersion(), change.newVersion())
              + " in "
              + patch.release().name());
    }
    return lines;
  }

  /// Returns a `+`, `-` or `~` line for each added, removed or reinstalled release.
  ///
  /// @param sameVersionRemark the text to show for a release that is both removed and added
  /// @param printed the releases to skip because they already have a line. This method adds all of
  ///   `removed` and `added` to it
  private static List<String> formatReleases(
      Set<Release> removed, Set<Release> added, String sameVersionRemark, Set<Release> printed) {
    ReleaseChanges changes = ReleaseChanges.between(removed, added);
    Map<Release, String> lines = new TreeMap<>();
    changes.removed().forEach(release -> lines.put(release, " - " + release));
    added.forEach(release ->
        lines.put(
            release,
            removed.contains(release)
                ? " ~ " + release + " (" + sameVersionRemark + ")"
                : " + " + describeAdded(release, changes)));
    lines.keySet().removeAll(printed);
    printed.addAll(removed);
    printed.addAll(added);
    return List.copyOf(lines.values());
  }

  private static String describeAdded(Release release, ReleaseChanges changes) {
    Release old = changes.replaced().get(release);
    return release + (old == null ? "" : " (replaces " + old.version() + ")");
  }

  public static List<String> formatSettingsChange(SyncChange.Chosen settingsChange) {
    return Stream.concat(
            Stream.of("wrote to " + settingsChange.settings()),
            formatSettingsLines(settingsChange).stream().map("   "::concat))
        .toList();
  }

  private static List<String> formatSettingsLines(SyncChange.Chosen settingsChange) {
    return TomlEdit.applyAll(settingsChange.edits(), settingsChange.settings(), "")
        .lines()
        .filter(line -> !line.isEmpty())
        .map(line -> line + COMMENTS_BY_SETTING.getOrDefault(line.split(" = ", 2)[0], ""))
        .toList();
  }

  /// Returns the reminder to commit the files that `asaman sync` changed.
  public static List<String> formatCommitReminder(SyncChange.ToCommit files) {
    String reminder = "commit these files: " + formatPaths(files.paths());
    String details =
        Stream.concat(
                describeFiles("new, so `git add` them: ", files.added()),
                describeFiles("deleted: ", files.deleted()))
            .collect(Collectors.joining("; "));
    return details.isEmpty() ? List.of(reminder) : List.of(reminder, "  " + details);
  }

  /// Returns `label` followed by the paths of `files`. Several wheels in one directory are
  /// shortened to a count, as in `3 files in wheels/`.
  private static Stream<String> describeFiles(String label, List<Path> files) {
    List<String> items = new ArrayList<>();
    files.stream()
        .collect(
            Collectors.groupingBy(
                file -> file.resolveSibling(""), TreeMap::new, Collectors.toList()))
        .forEach((folder, siblings) -> {
          if (siblings.size() > 1
              && siblings.stream().allMatch(file -> file.toString().endsWith(".whl"))) {
            items.add(siblings.size() + " files in " + folder + "/");
          } else {
            siblings.forEach(file -> items.add(file.toString()));
          }
        });
    return items.isEmpty()
        ? Stream.empty()
        : Stream.of(label + ProblemFormatter.abbreviateList(items, MAX_LISTED_FILES));
  }

  public static Optional<Message> createIgnoredFilesWarning(SyncChange.ToCommit files) {
    if (files.ignored().isEmpty()) {
      return Optional.empty();
    }
    SyncChange.Ignored ignored = files.ignored().get();
    String rules = ProblemFormatter.abbreviateList(ignored.rules(), 3);
    return Optional.of(
        Message.of("git ignores files that should be committed: " + formatPaths(ignored.paths()))
            .withHints(Hint.of("change the ignore rule at " + rules))
            .withHints(ignored.packagingHints())
            .withHints(
                Hint.onlyIf(
                    ignored.paths().stream().allMatch(Files::isDirectory),
                    "or host the wheels elsewhere, and pass that URL to `asaman sync --wheels-from`")));
  }

  private static String formatPaths(List<Path> paths) {
    return paths.stream()
        .map(path -> path + (Files.isDirectory(path) ? "/" : ""))
        .collect(Collectors.joining(", "));
  }

  public static List<String> formatDryRun(SyncPreview preview) {
    List<String> lines = new ArrayList<>();
    preview.patches().forEach(patch -> lines.addAll(formatPatch("would write ", patch)));
    if (preview.settings().isPresent()) {
      SyncChange.Chosen change = preview.settings().get();
      addSection(lines, "would write to " + change.settings(), "   ", formatSettingsLines(change));
    }
    preview.blocks().forEach(block -> lines.addAll(formatBlock("would write to ", block)));
    // An added or removed package gets a single `+` or `-` line. So do not also print the change to
    // its build lock entry, or the deletion of its old wheels.
    ReleaseChanges releases = preview.releases();
    Set<ProjectName> changedNames =
        Stream.concat(releases.added().stream(), releases.removed().stream())
            .map(Release::name)
            .collect(Collectors.toSet());
    List<String> buildInputChanges =
        preview.upgrade().stream().flatMap(SyncChangeFormatter::formatBuildInputChanges).toList();
    if (!preview.lock().isEmpty() || !buildInputChanges.isEmpty()) {
      lines.add("would write " + preview.lockFile());
      preview.lock().stream()
          .filter(difference ->
              difference.changedRequirement().filter(changedNames::contains).isEmpty())
          .map(difference -> "   " + difference.message())
          .distinct()
          .forEach(lines::add);
      lines.addAll(buildInputChanges);
    }
    addWheels(lines, "would fetch, or else build", preview.fetch(), releases);
    addWheels(lines, "would build", preview.build(), releases);
    addSection(lines, "would add a build tag to", "   ", preview.tag());
    addWheels(lines, "would download the published wheel of", preview.published(), releases);
    addSection(
        lines,
        "would remove",
        " - ",
        Stream.concat(releases.removed().stream(), findOtherRemovedWheels(preview)).toList());
    preview.verifiedFile().ifPresent(file -> lines.add("would write " + file));
    if (!preview.keep().isEmpty()) {
      lines.add(
          "would keep the wheels of "
              + ProblemFormatter.pluralize(preview.keep().size(), "package"));
    }
    preview.environment().map(SyncChangeFormatter::describeEnvironment).ifPresent(lines::add);
    return lines.isEmpty() ? List.of("would make no changes") : lines;
  }

  /// Returns the wheels that the sync would delete, except those of releases that the dry run
  /// already prints as built, downloaded, replaced or removed.
  private static Stream<Path> findOtherRemovedWheels(SyncPreview preview) {
    ReleaseChanges releases = preview.releases();
    Set<String> listed =
        Stream.of(
                releases.removed(),
                releases.replaced().values(),
                preview.build(),
                preview.fetch(),
                preview.published(),
                preview.tag())
            .flatMap(Collection::stream)
            .map(Object::toString)
            .collect(Collectors.toSet());
    return preview.remove().stream()
        .filter(wheel -> !listed.contains(WheelName.of(wheel).release().withoutLocal().toString()));
  }

  private static String describeEnvironment(EnvironmentPreview environment) {
    return switch (environment) {
      case EnvironmentPreview.Update(Path folder) -> "would bring " + folder + " up to date";
      case EnvironmentPreview.Replace(Path folder) ->
          "would create " + folder + " again, with another Python";
      case EnvironmentPreview.Create(String manager, Path parent) ->
          "would install into a new environment that " + manager + " creates in " + parent;
    };
  }

  /// Adds a section of new wheels, each with the version that it replaces.
  private static void addWheels(
      List<String> lines, String title, List<String> subjects, ReleaseChanges releases) {
    Map<String, String> texts = new HashMap<>();
    releases.added().forEach(added -> texts.put(added.toString(), describeAdded(added, releases)));
    addSection(
        lines,
        title,
        " + ",
        subjects.stream().map(subject -> texts.getOrDefault(subject, subject)).toList());
  }

  private static void addSection(
      List<String> lines, String title, String itemPrefix, List<?> items) {
    if (!items.isEmpty()) {
      lines.add(title);
      items.forEach(item -> lines.add(itemPrefix + item));
    }
  }

  public static List<String> formatLockDiff(BuildLockDiff changes) {
    return Stream.concat(
            Stream.concat(changes.removed().stream(), changes.added().stream())
                .sorted(Comparator.comparing(Release::name))
                .map(release -> (changes.added().contains(release) ? " + " : " - ") + release),
            formatBuildInputChanges(changes))
        .toList();
  }

  /// Returns the lines that describe changes to the locked build inputs, such as `openssl 3.0 ->
  /// 3.1 in cryptography`.
  private static Stream<String> formatBuildInputChanges(BuildLockDiff changes) {
    // Each bundled library or setting gets its own line, while all build dependencies share one
    // line.
    List<String> lines = new ArrayList<>();
    List<String> buildDependencyChanges = new ArrayList<>();
    SortedSet<ProjectName> affectedPackages = new TreeSet<>();
    boolean affectsAllBuilds = false;
    for (var change : changes.changedPins().entrySet()) {
      BuildLockDiff.Pin pin = change.getKey();
      String line = formatVersionChange(pin.name(), pin.before(), pin.after());
      if (pin.kind() == BuildLockDiff.Kind.LIBRARY || pin.kind() == BuildLockDiff.Kind.SETTING) {
        lines.add(line + formatAffectedPackages(change.getValue()));
      } else {
        buildDependencyChanges.add(
            pin.name().equals("python") ? 0 : buildDependencyChanges.size(), line.strip());
        affectedPackages.addAll(change.getValue().names());
        affectsAllBuilds |= change.getValue().shared();
      }
    }
    if (!buildDependencyChanges.isEmpty()) {
      lines.add(
          "   build tools"
              + formatAffectedPackages(
                  new BuildLockDiff.AffectedPackages(affectedPackages, affectsAllBuilds))
              + ": "
              + ProblemFormatter.abbreviateList(
                  buildDependencyChanges, MAX_LISTED_BUILD_DEPENDENCIES));
    }
    return lines.stream();
  }

  private static String formatVersionChange(String fullName, String before, String after) {
    // The name of a setting such as a patch has a hash, whose start is enough to show a change.
    String name = fullName.replaceAll("(sha256:[0-9a-f]{8})[0-9a-f]{56}", "$1");
    return before.isEmpty()
        ? " + " + name + " " + after
        : after.isEmpty()
            ? " - " + name + " " + before
            : "   " + name + " " + before + " -> " + after;
  }

  private static String formatAffectedPackages(BuildLockDiff.AffectedPackages affectedPackages) {
    if (affectedPackages.shared()) {
      return " in all builds";
    }
    String names = ProblemFormatter.abbreviateList(affectedPackages.names(), MAX_LISTED_PACKAGES);
    return names.isEmpty() ? "" : " in " + names;
  }
}
