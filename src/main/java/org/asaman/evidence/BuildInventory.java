package org.asaman.evidence;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.sync.describe.ListedPlan;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.ProjectFinder;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.SyncOutputFolder;
import org.asaman.sync.read.WheelFile;

/// What `asaman affected` knows about the builds of the wheels in some folders.
///
/// The wheels of a synced project are those that its verified file lists, and its lock describes
/// them. Elsewhere, build records and signed results do.
///
/// @param synced the wheels of synced projects
/// @param claimed what the other files say, which nothing has verified
/// @param outdated why the lock of a project cannot describe its wheels
public record BuildInventory(
    List<WheelBuildInputInventory> synced,
    List<WheelBuildInputInventory> claimed,
    List<Problem> outdated) {
  /// Returns the folders to search if the user names none.
  public static List<Path> defaultFolders() {
    return Stream.concat(
            SyncOutputFolder.ofCurrentProject().stream(),
            Stream.of("wheels", "evidence").map(Path::of).filter(Files::isDirectory))
        .distinct()
        .toList();
  }

  /// Reads these folders and their subfolders.
  public static BuildInventory read(
      List<Path> folders, Map<String, String> variables, ProgressListener listener)
      throws InterruptedException {
    Map<Path, SyncOutputFolder> outputs = new TreeMap<>();
    List<Path> files = new ArrayList<>();
    for (Path folder : folders) {
      if (!addOutput(folder, outputs)) {
        files.addAll(filesBelow(folder));
        ProjectFinder.withTables(folder).forEach(project -> addOutput(project.output(), outputs));
      }
    }
    files.stream()
        .filter(file ->
            file.toString().endsWith(".whl") || file.toString().endsWith(BuildRecord.SUFFIX))
        .map(file -> file.resolveSibling(""))
        .distinct()
        .forEach(folder -> addOutput(folder, outputs));
    Lazy<PythonInterpreter> host =
        new Lazy<>(() -> PythonInterpreter.probe(PythonInterpreter.DEFAULT_PROGRAM, variables));
    files.removeIf(file -> outputs.keySet().stream().anyMatch(file::startsWith));
    List<WheelBuildInputInventory> synced = new ArrayList<>();
    List<Problem> outdated = new ArrayList<>();
    for (SyncOutputFolder output : outputs.values()) {
      List<Path> content =
          Files.isDirectory(output.folder()) ? filesBelow(output.folder()) : List.of();
      try {
        List<SyncPlan> plans = new ArrayList<>();
        for (ProjectLayout project : output.projects()) {
          plans.add(ListedPlan.read(project, output.folder(), variables, host));
        }
        plans.forEach(
            plan -> plan.wheels().forEach(planned -> synced.addAll(describe(planned, plan))));
        warnOfUnlisted(content, plans, listener);
      } catch (AsamanException e) {
        if (!(e.problem() instanceof Problem.Outdated)) {
          throw e;
        }
        // A sync would delete the wheels that the user asks about, so search them now.
        listener.warn(
            Message.of(
                    "the results for "
                        + output.folder()
                        + " come from unverified build records (.build.json)")
                .withCause("the project has changed since the last `asaman sync`")
                .withHints(Hint.command("to update the wheels, run", "asaman", "sync")));
        outdated.add(e.problem());
        files.addAll(content);
      }
    }
    return new BuildInventory(
        synced,
        files.stream().flatMap(file -> WheelBuildInputInventory.read(file).stream()).toList(),
        outdated);
  }

  private static void warnOfUnlisted(
      List<Path> files, List<SyncPlan> plans, ProgressListener listener) {
    Set<Path> listed =
        plans.stream()
            .flatMap(plan -> plan.project().allWheels().stream())
            .map(wheel -> PathCanonicalizer.resolveParent(wheel.file()))
            .collect(Collectors.toSet());
    List<String> names =
        files.stream()
            .filter(file -> file.toString().endsWith(".whl") && !listed.contains(file))
            .map(file -> DisplayTextSanitizer.escape(String.valueOf(file.getFileName())))
            .sorted()
            .toList();
    if (!names.isEmpty()) {
      listener.warn(
          Message.of("some wheels were not searched, because your project does not use them")
              .withDetail(ProblemFormatter.abbreviateList(names, 5))
              .withHints(
                  Hint.of("to search them, copy their directory to a place outside the project"),
                  Hint.of("then pass that copy to `asaman affected`, after the requirement")));
    }
  }

  /// Adds the folder if `asaman sync` manages it, and returns whether it does.
  private static boolean addOutput(Path folder, Map<Path, SyncOutputFolder> outputs) {
    Optional<SyncOutputFolder> output =
        SyncOutputFolder.find(folder).stream()
            .findFirst()
            .filter(candidate -> candidate.projects().stream().anyMatch(ProjectLayout::isManaged));
    output.ifPresent(found -> outputs.putIfAbsent(PathCanonicalizer.of(found.folder()), found));
    return output.isPresent();
  }

  private static List<Path> filesBelow(Path folder) {
    return ExceptionTranslator.read(folder, () -> DirectoryLister.walk(folder.toRealPath()))
        .stream()
        .filter(Files::isRegularFile)
        .toList();
  }

  private static List<WheelBuildInputInventory> describe(PlannedWheel planned, SyncPlan plan) {
    if (planned.action() == PlannedWheel.Action.SHARE) {
      return List.of();
    }
    boolean repairs = plan.request().repair().platform().isPresent();
    if (planned.isMissing()) {
      // An older verified file has only hashes, so any of them may belong to this target.
      return plan.fetchable(planned).stream()
          .map(wheel ->
              WheelBuildInputInventory.of(
                  planned.subject(), LockedBuilds.describe(planned, wheel.hash()), repairs))
          .toList();
    }
    WheelFile wheel = planned.chosenWheel();
    return List.of(
        WheelBuildInputInventory.of(
            wheel.fileName(), LockedBuilds.describe(planned, wheel.hash()), repairs));
  }

  /// Whether a wheel that a synced project builds is not there to be searched.
  public boolean lacksOwnWheels() {
    return synced.stream().anyMatch(build -> !build.isComplete() && !build.isPublished());
  }

  public List<WheelBuildInputInventory> all() {
    return Stream.concat(synced.stream(), claimed.stream()).toList();
  }

  /// Returns the hashes of the wheels whose inputs are all known. A claim can add an input to a
  /// wheel of a synced project, but cannot clear it.
  public Set<String> knownHashes() {
    Set<String> known =
        all().stream()
            .filter(WheelBuildInputInventory::isComplete)
            .map(WheelBuildInputInventory::sha256)
            .collect(Collectors.toCollection(HashSet::new));
    synced.stream()
        .filter(build -> !build.isComplete())
        .map(WheelBuildInputInventory::sha256)
        .forEach(known::remove);
    return known;
  }
}
