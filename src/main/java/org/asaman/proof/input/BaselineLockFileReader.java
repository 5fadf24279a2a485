package org.asaman.proof.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.plan.InterpreterFilteredRequirements;
import org.asaman.engine.plan.ParsedProjectFileCache;
import org.asaman.engine.plan.packagemanager.PackageManagerSettings;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.PipOption;
import org.asaman.formats.requirements.PipOptionLine;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.LoosenedVerificationSetting;
import org.asaman.proof.model.SettingsLoosenedSinceBaseline;

/// Reads what the input files installed earlier. When in doubt, everything in a file counts as new.
public final class BaselineLockFileReader {
  private final BaselineRevision baseline;
  private final PythonInterpreter python;
  private final GroupAndExtraSelection selection;
  private final Set<Release> behindMarkers;
  private final ProgressListener listener;
  private final Set<LoosenedVerificationSetting> loosened = new LinkedHashSet<>();
  private final List<RequirementLine> lines = new ArrayList<>();
  private final List<RequirementLine> direct = new ArrayList<>();

  /// @param selection of the command line, without what today's settings add
  /// @param behindMarkers the releases of this run that only other platforms install
  public BaselineLockFileReader(
      BaselineRevision baseline,
      PythonInterpreter python,
      GroupAndExtraSelection selection,
      Set<Release> behindMarkers,
      ProgressListener listener) {
    this.behindMarkers = behindMarkers;
    this.baseline = baseline;
    this.python = python;
    this.selection = selection;
    this.listener = listener;
  }

  public BaselineLockFileDiff compare(
      List<InterpreterFilteredRequirements> inputs, DiskCacheStore store) {
    List<DependencyToVerify> known = new ArrayList<>();
    Set<Release> renewed = new HashSet<>();
    Map<Path, Set<List<?>>> byProject = new HashMap<>();
    ProgressListener withoutRepeats = WheelBuildService.deduplicateMessages(listener);
    for (InterpreterFilteredRequirements input : inputs) {
      try (ScratchFolder scratch = store.createScratchFolder("since")) {
        Path absolute = input.path().toAbsolutePath();
        Path today =
            absolute
                .resolveSibling("")
                .toRealPath()
                .resolve(String.valueOf(absolute.getFileName()));
        BaselineRevision.Earlier earlier =
            baseline.of(today, scratch.path().toRealPath(), withoutRepeats);
        List<DependencyToVerify> own =
            earlier.revision().isPresent()
                ? ofRevision(input, today, earlier)
                : ofFile(input, earlier.file());
        known.addAll(own);
        byProject
            .computeIfAbsent(project(input), _ -> new HashSet<>())
            .addAll(own.stream().map(DependencyToVerify::permitted).toList());
        if (own.isEmpty()) {
          onAllPlatforms(input).forEach(one -> renewed.add(one.release()));
        }
      } catch (IOException e) {
        throw AsamanException.unreadable(baseline.reference(), e);
      }
    }
    // Another project may have accepted what is new in this one.
    for (InterpreterFilteredRequirements input : inputs) {
      onAllPlatforms(input)
          .filter(one ->
              byProject.size() > 1
                  && !byProject.getOrDefault(project(input), Set.of()).contains(one.permitted()))
          .forEach(one -> renewed.add(one.release()));
    }
    known.removeIf(one -> renewed.contains(one.release()));
    return new BaselineLockFileDiff(
        new SettingsLoosenedSinceBaseline(baseline.reference(), List.copyOf(loosened)),
        known,
        lines,
        direct);
  }

  private static Path project(InterpreterFilteredRequirements input) {
    return AcceptedFindingsFile.pathFor(ProjectDependencyFiles.settingsLookupPath(input.path()))
        .toAbsolutePath()
        .normalize();
  }

  private Stream<DependencyToVerify> onAllPlatforms(InterpreterFilteredRequirements input) {
    List<RequirementLine> others =
        behindMarkers.isEmpty()
            ? List.of()
            : OtherPlatformRequirementFinder.lines(
                input, selection.withAllGroups().withAllExtras());
    return Stream.concat(
        dependencies(input), others.stream().flatMap(line -> DependencyToVerify.of(line).stream()));
  }

  private List<DependencyToVerify> ofFile(InterpreterFilteredRequirements input, Path older)
      throws IOException {
    listener.note(
        "settings are not compared, as " + baseline + " is a file and not a git revision");
    InterpreterFilteredRequirements old =
        read(
            older,
            UnixFileOwnership.readConfigBeside(
                    ProjectDependencyFiles.settingsLookupPath(input.path()))
                .verify());
    for (Path file : old.file().files()) {
      for (Path current : input.file().files()) {
        if (Files.exists(current) && Files.isSameFile(file, current)) {
          return allNew(input, baseline + " includes today's " + current);
        }
      }
    }
    direct.addAll(old.lines());
    return compareIndexes(input, indexOptions(old).toList(), indexOptions(input).toList())
        ? withWheels(old).toList()
        : allNew(input, "the indexes changed");
  }

  private List<DependencyToVerify> ofRevision(
      InterpreterFilteredRequirements input, Path today, BaselineRevision.Earlier earlier)
      throws IOException {
    ProjectConfig now =
        UnixFileOwnership.readVerifyConfig(ProjectDependencyFiles.settingsLookupPath(today));
    ProjectConfig before;
    try {
      before = earlier.settings();
    } catch (AsamanException e) {
      var _ = compareSettings(ProjectConfig.NONE, now, earlier);
      return unreadable(input, earlier, e);
    }
    ProjectSettingsComparer settings = compareSettings(before, now, earlier);
    try {
      List<String> indexes = indexes(today, indexOptions(input)).toList();
      if (!Files.isRegularFile(earlier.file())) {
        var _ = compareIndexes(input, List.of(), indexes);
        return allNew(input, baseline + " does not have it");
      }
      earlier.completeIncludes(
          new DependencyFileReader(baseline.environment(), python::markers, selection));
      InterpreterFilteredRequirements old = read(earlier.file(), before.verify());
      if (!compareIndexes(
          input,
          indexes(earlier.file(), indexOptions(old)).map(earlier::relocate).toList(),
          indexes)) {
        return allNew(input, "the indexes changed");
      }
      if (old.file().files().stream()
          .anyMatch(file -> !file.normalize().startsWith(earlier.root()))) {
        return allNew(input, "it included a file outside the revision");
      }
      if (!pythons(earlier.file(), earlier.root())
          .equals(pythons(today, earlier.revision().orElseThrow().git().folder()))) {
        return allNew(input, "the project's Python changed");
      }
      old.lines().stream()
          .filter(line -> line.target().name().filter(settings::losesException).isEmpty())
          .forEach(direct::add);
      return settings.affectsAll()
          ? allNew(input, "the settings changed")
          : withWheels(old).filter(one -> !settings.affects(one.release())).toList();
    } catch (AsamanException e) {
      return unreadable(input, earlier, e);
    }
  }

  private ProjectSettingsComparer compareSettings(
      ProjectConfig before, ProjectConfig now, BaselineRevision.Earlier earlier) {
    Path file =
        Path.of(
            now.file().isEmpty()
                ? earlier.relocate(
                    before.file().isEmpty()
                        ? AcceptedFindingsFile.pathFor(earlier.file()).toString()
                        : before.file())
                : now.file());
    ProjectSettingsComparer settings =
        new ProjectSettingsComparer(
            before,
            now,
            PortablePath.relativize(Path.of("").toAbsolutePath(), file.toAbsolutePath()),
            earlier::relocate);
    loosened.addAll(settings.loosened());
    return settings;
  }

  private InterpreterFilteredRequirements read(Path file, VerificationConfig settings) {
    GroupAndExtraSelection chosen =
        selection.withAll(
            settings.isEnabled(BooleanVerificationSetting.ALL_GROUPS),
            settings.isEnabled(BooleanVerificationSetting.ALL_EXTRAS));
    InterpreterFilteredRequirements input =
        new ParsedProjectFileCache(baseline.environment(), chosen)
            .selectAllowingUnhashed(file, python.markers());
    lines.addAll(input.lines());
    return !behindMarkers.isEmpty()
        ? new InterpreterFilteredRequirements(
            input.path(),
            input.file(),
            Stream.concat(
                    input.lines().stream(),
                    OtherPlatformRequirementFinder.lines(input, chosen).stream()
                        .filter(this::staysElsewhere))
                .toList(),
            input.config(),
            input.omissions(),
            input.installer())
        : input;
  }

  /// A package that moves from other platforms to this one is new: only now can it be rebuilt.
  private boolean staysElsewhere(RequirementLine old) {
    return DependencyToVerify.of(old)
        .filter(one -> behindMarkers.contains(one.release()))
        .isPresent();
  }

  private static Stream<DependencyToVerify> dependencies(InterpreterFilteredRequirements input) {
    return input.lines().stream().flatMap(line -> DependencyToVerify.of(line).stream());
  }

  /// Under `no-binary`, nobody verified the wheels of a dependency.
  private static Stream<DependencyToVerify> withWheels(InterpreterFilteredRequirements input) {
    Predicate<ProjectName> noBinary = PackageManagerSettings.noBinary(input.file());
    return dependencies(input).filter(one -> !noBinary.test(one.release().name()));
  }

  /// Notes a change, and returns whether they are the same.
  private boolean compareIndexes(
      InterpreterFilteredRequirements input, List<String> before, List<String> after) {
    if (!before.equals(after)) {
      loosened.add(
          new LoosenedVerificationSetting(
              LoosenedVerificationSetting.Kind.INDEX,
              input.path().toString(),
              "",
              shown(before),
              shown(after)));
    }
    return before.equals(after);
  }

  private static String shown(List<String> indexes) {
    return indexes.isEmpty()
        ? "the default"
        : indexes.stream()
            .map(ProjectSettingsComparer::withoutLogin)
            .collect(Collectors.joining(", "));
  }

  private Stream<String> indexes(Path file, Stream<String> options) {
    // A comparison need not recognize the public index, so a place that is no index stands for it.
    return Stream.concat(
        options,
        PackageManagerSettings.readIndexes(
                file, baseline.environment(), python.markers(), () -> IndexUrl.of(file.toString()))
            .stream()
            .flatMap(source ->
                source
                    .index()
                    .map(index -> index + " as " + source.role().name().toLowerCase(Locale.ROOT))
                    .stream()));
  }

  private static Stream<String> indexOptions(InterpreterFilteredRequirements input) {
    Set<PipOption> places =
        Set.of(
            PipOption.INDEX_URL,
            PipOption.EXTRA_INDEX_URL,
            PipOption.NO_INDEX,
            PipOption.FIND_LINKS,
            PipOption.TRUSTED_HOST);
    return input.file().optionLines().stream()
        .filter(line -> line.options().stream().anyMatch(use -> places.contains(use.option())))
        .map(PipOptionLine::rawText);
  }

  /// What a project says about its Python. Another Python installs other wheels of the same lock.
  private static List<String> pythons(Path file, Path top) throws IOException {
    List<String> stated = new ArrayList<>();
    DependencyFileReader.requiresPython(file)
        .ifPresent(versions -> stated.add(versions.toString()));
    DependencyFileReader.preferredPython(file).ifPresent(stated::add);
    for (Path folder = file.getParent();
        folder != null && folder.startsWith(top);
        folder = folder.getParent()) {
      Path pin = folder.resolve(".python-version");
      if (Files.isRegularFile(pin)) {
        try (InputStream content = Files.newInputStream(pin)) {
          stated.add(new String(content.readNBytes(1 << 16), UTF_8).strip());
        }
      }
    }
    return stated;
  }

  private List<DependencyToVerify> unreadable(
      InterpreterFilteredRequirements input,
      BaselineRevision.Earlier earlier,
      AsamanException cause) {
    return allNew(
        input,
        baseline
            + " cannot be compared ("
            + earlier.relocate(ProblemFormatter.oneLine(cause.problem()))
            + ")");
  }

  private List<DependencyToVerify> allNew(InterpreterFilteredRequirements input, String why) {
    listener.warn("all of " + input.path() + " counts as new: " + why);
    return List.of();
  }
}
