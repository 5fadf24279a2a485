package org.asaman.apps.cli.terminal;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.lock.file.BuildLockDiff;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlEdit;
import org.asaman.formats.wheel.WheelName;
import org.asaman.sync.SyncPreview;
import org.asaman.sync.log.CratePatch;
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
  /// .venv`.
  public static List<String> formatChanges(
      List<SyncChange> changes, boolean listNewlyLockedPackages) {
    // List each release only once, even if it changed in both the build lock and the virtual
    // environment.
    Set<Release> alreadyListedReleases = new HashSet<>();
    Set<Release> releasesRemovedFromLock =
        changes.stream()
            .flatMap(change ->
                change instanceof SyncChange.Locked lockChange
                    ? lockChange.changes().removed().stream()
                    : Stream.empty())
            .collect(Collectors.toSet());
    return changes.stream()
        .filter(change ->
            !(change instanceof SyncChange.Removed(Path wheel)
                && releasesRemovedFromLock.contains(WheelName.of(wheel).release())))
        .flatMap(change -> formatChange(change, alreadyListedReleases, listNewlyLockedPackages))
        .toList();
  }

  private static Stream<String> formatChange(
      SyncChange change, Set<Release> alreadyListedReleases, boolean listNewlyLockedPackages) {
    // A failed sync does not list the newly locked packages, because a later run lists them when it
    // installs them.
    return switch (change) {
      case SyncChange.Chosen settingsChange -> formatSettingsChange(settingsChange).stream();
      case SyncChange.Locked(Path file, BuildLockDiff lockDiff) ->
          Stream.concat(
              formatSection(
                  "wrote " + file,
                  lockDiff.removed(),
                  listNewlyLockedPackages ? lockDiff.added() : Set.of(),
                  alreadyListedReleases),
              formatBuildInputChanges(lockDiff));
      case SyncChange.Listed(Path file, Set<Release> changedReleases) ->
          formatSection("wrote " + file, changedReleases, changedReleases, alreadyListedReleases);
      case SyncChange.Removed(Path wheel) -> Stream.of("removed " + wheel);
      case SyncChange.Patched(CratePatch patch) -> formatPatch("wrote ", patch);
      case SyncChange.Installed(
              Path environment,
              Set<Release> removedReleases,
              Set<Release> addedReleases) ->
          formatSection(
              "updated " + environment, removedReleases, addedReleases, alreadyListedReleases);
      case SyncChange.Replaced(Path environment, String oldPython) ->
          Stream.of("removed " + environment + ", which had Python " + oldPython);
      case SyncChange.ToCommit _, SyncChange.Checked _ -> Stream.empty();
    };
  }

  private static Stream<String> formatPatch(String verb, CratePatch patch) {
    return Stream.concat(
        Stream.of(verb + patch.file()),
        patch.update().changes().stream()
            .map(change ->
                formatPinChange(
                        new BuildLockDiff.Pin(
                            BuildLockDiff.Kind.LIBRARY,
                            change.name(),
                            change.oldVersion(),
                            change.newVersion()))
                    + " in "
                    + patch.release().name()));
  }

  private static Stream<String> formatSection(
      String title,
      Set<Release> removedReleases,
      Set<Release> addedReleases,
      Set<Release> alreadyListedReleases) {
    List<String> lines =
        formatReleaseChanges(
            excludeListed(removedReleases, alreadyListedReleases),
            excludeListed(addedReleases, alreadyListedReleases));
    alreadyListedReleases.addAll(removedReleases);
    alreadyListedReleases.addAll(addedReleases);
    return Stream.concat(Stream.of(title), lines.stream());
  }

  private static Set<Release> excludeListed(
      Set<Release> releases, Set<Release> alreadyListedReleases) {
    return releases.stream()
        .filter(release -> !alreadyListedReleases.contains(release))
        .collect(Collectors.toCollection(TreeSet::new));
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
    return Stream.of(
            Stream.of("commit these files: " + formatPaths(files.paths())),
            describeFiles("  new, so `git add` them: ", files.added()),
            describeFiles("  deleted: ", files.deleted()))
        .flatMap(lines -> lines)
        .toList();
  }

  private static Stream<String> describeFiles(String label, List<Path> files) {
    return files.isEmpty()
        ? Stream.empty()
        : Stream.of(
            label
                + ProblemFormatter.abbreviateList(
                    files.stream().map(Path::toString).toList(), MAX_LISTED_FILES));
  }

  public static Optional<Message> createIgnoredFilesWarning(SyncChange.ToCommit files) {
    return files
        .ignored()
        .map(ignoredFiles ->
            Message.of(
                    "git ignores files that should be committed: "
                        + formatPaths(ignoredFiles.paths()),
                    Hint.of(
                        "change the ignore rule at "
                            + ProblemFormatter.abbreviateList(ignoredFiles.rules(), 3)))
                .withHints(ignoredFiles.packagingHints())
                .withHints(
                    Hint.onlyIf(
                        ignoredFiles.paths().stream().allMatch(Files::isDirectory),
                        "or host the wheels elsewhere, and pass that URL to `asaman sync --wheels-from`")));
  }

  private static String formatPaths(List<Path> paths) {
    return paths.stream()
        .map(path -> path + (Files.isDirectory(path) ? "/" : ""))
        .collect(Collectors.joining(", "));
  }

  public static List<String> formatDryRun(SyncPreview preview) {
    List<String> lines = new ArrayList<>();
    preview.patches().forEach(patch -> formatPatch("would write ", patch).forEach(lines::add));
    preview
        .settings()
        .ifPresent(settingsChange ->
            addSection(
                lines,
                "would write to " + settingsChange.settings(),
                "   ",
                formatSettingsLines(settingsChange)));
    // An update takes one line, which also stands for its changed pin and its removed wheel.
    Collection<Release> oldReleases = preview.replaced().values();
    List<String> buildInputChanges =
        preview.upgrade().stream().flatMap(SyncChangeFormatter::formatBuildInputChanges).toList();
    if (!preview.lock().isEmpty() || !buildInputChanges.isEmpty()) {
      lines.add("would write " + preview.lockFile());
      preview.lock().stream()
          .filter(difference ->
              oldReleases.stream()
                  .noneMatch(
                      old -> difference.changedRequirement().equals(Optional.of(old.name()))))
          .map(difference -> "   " + difference.message())
          .distinct()
          .forEach(lines::add);
      lines.addAll(buildInputChanges);
    }
    addSection(
        lines, "would fetch, or else build", " + ", addOldVersions(preview.fetch(), preview));
    addSection(lines, "would build", " + ", addOldVersions(preview.build(), preview));
    addSection(lines, "would add a build tag to", " ~ ", preview.tag());
    addSection(
        lines,
        "would download the published wheel of",
        " + ",
        addOldVersions(preview.published(), preview));
    addSection(
        lines,
        "would remove",
        " - ",
        preview.remove().stream()
            .filter(wheel -> !oldReleases.contains(WheelName.of(wheel).release()))
            .toList());
    preview.verifiedFile().ifPresent(file -> lines.add("would write " + file));
    if (!preview.keep().isEmpty()) {
      lines.add(
          "would keep the wheels of "
              + ProblemFormatter.pluralize(preview.keep().size(), "package"));
    }
    preview
        .environment()
        .ifPresent(directory ->
            lines.add(
                preview.replacesEnvironment()
                    ? "would create " + directory + " again, with another Python"
                    : "would bring " + directory + " up to date"));
    return lines.isEmpty() ? List.of("would make no changes") : lines;
  }

  private static List<String> addOldVersions(List<String> subjects, SyncPreview preview) {
    return subjects.stream()
        .map(subject ->
            Optional.ofNullable(preview.replaced().get(subject))
                .map(old -> subject + " (replaces " + old.version() + ")")
                .orElse(subject))
        .toList();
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
            formatReleaseChanges(changes.removed(), changes.added()).stream(),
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
      if (pin.kind() == BuildLockDiff.Kind.LIBRARY || pin.kind() == BuildLockDiff.Kind.SETTING) {
        lines.add(formatPinChange(pin) + formatAffectedPackages(change.getValue()));
      } else {
        buildDependencyChanges.add(
            pin.name().equals("python") ? 0 : buildDependencyChanges.size(),
            formatPinChange(pin).strip());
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

  /// Returns one line for each release, marked `-` if removed, `+` if added, or `~` if removed and
  /// added again, as in a reinstall.
  private static List<String> formatReleaseChanges(
      Set<Release> removedReleases, Set<Release> addedReleases) {
    return Stream.concat(removedReleases.stream(), addedReleases.stream())
        .distinct()
        .sorted(Comparator.comparing(Release::name))
        .map(release ->
            (!addedReleases.contains(release)
                    ? " - "
                    : removedReleases.contains(release) ? " ~ " : " + ")
                + release)
        .toList();
  }

  private static String formatPinChange(BuildLockDiff.Pin pin) {
    // The name of a setting such as a patch has a hash, whose start is enough to show a change.
    String name = pin.name().replaceAll("(sha256:[0-9a-f]{8})[0-9a-f]{56}", "$1");
    return pin.before().isEmpty()
        ? " + " + name + " " + pin.after()
        : pin.after().isEmpty()
            ? " - " + name + " " + pin.before()
            : "   " + name + " " + pin.before() + " -> " + pin.after();
  }

  private static String formatAffectedPackages(BuildLockDiff.AffectedPackages affectedPackages) {
    if (affectedPackages.shared()) {
      return " in all builds";
    }
    String names =
        ProblemFormatter.abbreviateList(
            affectedPackages.names().stream().map(ProjectName::value).toList(),
            MAX_LISTED_PACKAGES);
    return names.isEmpty() ? "" : " in " + names;
  }
}
