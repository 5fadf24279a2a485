package org.asaman.sync.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.asaman.check.input.venv.GuardFiles;
import org.asaman.check.input.venv.InstalledDistInfo;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.snapshot.UnixFileStat;
import org.asaman.host.files.AtomicFile;
import org.asaman.host.files.RecursiveDeleter;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.sync.install.GuardState.Field;
import org.asaman.sync.read.SyncRequest;

/// Installs, updates and removes the guard of an environment. The guard is a start-up file that
/// refuses to import the packages that another installer has put in place of the project's wheels.
///
/// @param site the real path of the environment's `site-packages`
record Guard(Path site, SyncRequest request) {
  private static final int MAX_STATE_BYTES = 16 << 20;

  /// Describes a sync that has installed these wheels.
  ///
  /// @param selected the requirements that the sync builds or downloads for this Python
  /// @param wheels the hash of each wheel, by its `.dist-info` directory
  GuardState describe(
      DependencyFileReader.ParsedFile input,
      InterpreterFilteredRequirements selected,
      Map<String, String> wheels) {
    List<Path> files =
        Stream.concat(
                Stream.of(request.input()),
                input.allEntries().stream()
                    .map(line -> line.origin().file())
                    .distinct()
                    .flatMap(file -> PortablePath.parse(file).stream()))
            .distinct()
            .filter(FileAccessTracker::isRegularFile)
            .toList();
    Set<String> synced = listNames(selected.lines());
    Set<String> unsynced = listNames(input.allEntries());
    unsynced.removeAll(synced);
    GroupAndExtraSelection choice = request.build().packages().selection();
    return createState()
        .with(Field.FILES, files.stream().map(this::relativize).toList())
        .with(Field.CHECKSUM, computeChecksum(files))
        .with(Field.VERIFIED, List.of(relativize(request.verifiedFile())))
        .with(Field.GROUPS, listGroups(choice, selected.omissions().unselectedGroups()))
        .with(Field.EXTRAS, listChoice(choice.allExtras(), choice.extras()))
        .with(Field.SYNCED, synced)
        .with(Field.UNSYNCED, unsynced)
        .withWheels(wheels);
  }

  private GuardState createState() {
    return GuardState.EMPTY.with(Field.INPUT, List.of(relativize(request.input())));
  }

  private String relativize(Path file) {
    return PortablePath.relativize(site, PathCanonicalizer.resolveParent(file));
  }

  private static Set<String> listNames(List<RequirementLine> lines) {
    return lines.stream()
        .filter(line -> !(line.target() instanceof RequirementTarget.WorkspaceProject))
        .flatMap(line -> line.project().stream())
        .map(ProjectName::value)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// With `default-groups`, the next sync also takes a default group that the project lacks so far.
  private List<String> listGroups(GroupAndExtraSelection choice, Collection<String> unselected) {
    boolean followsDefaults = request.layout().defaultGroups().isEnabled();
    if (followsDefaults
        && request.installer() == PackageManager.UV
        && !unselected.contains("dev")) {
      return listChoice(choice.allGroups(), choice.plusGroups(Set.of("dev")).groups());
    }
    return listChoice(
        choice.allGroups() || (followsDefaults && unselected.isEmpty()), choice.groups());
  }

  private static List<String> listChoice(boolean isAll, Set<String> names) {
    return isAll ? List.of("*") : names.stream().map(ProjectName::normalize).sorted().toList();
  }

  /// Returns no checksum if a file has changed since the sync read it, as during a long build.
  private static List<String> computeChecksum(List<Path> files) {
    CRC32 checksum = new CRC32();
    files.forEach(file ->
        checksum.update(
            ExceptionTranslator.read(file, () -> InputFile.of(file).read(Integer.MAX_VALUE))));
    return files.stream().anyMatch(FileAccessTracker::hasChanged)
        ? List.of()
        : List.of(String.valueOf(checksum.getValue()));
  }

  /// Whether a file of the guard must change. The guard code of an earlier asaman version counts as
  /// current, because it still works.
  boolean isOutdated(GuardState state) {
    return listChanges(state).entrySet().stream()
        .anyMatch(change ->
            change.getValue().isEmpty()
                || !GuardFiles.isCode(
                    PortablePath.relativize(site, change.getKey()),
                    Digest.ofUtf8(read(change.getKey())).hash()));
  }

  /// Like [#isOutdated], but also true if a writable environment has the guard code of an earlier
  /// asaman version.
  boolean needsUpdate(GuardState state) {
    return Files.isWritable(site) ? !listChanges(state).isEmpty() : isOutdated(state);
  }

  /// Saves `state`, or with `guard = false` removes what an earlier sync has saved.
  void update(GuardState state) {
    listChanges(state).forEach(Guard::write);
  }

  /// Saves when the files that the guard depends on were last modified, so that Python's start need
  /// not read them. Saves none if the guard may have something to refuse.
  void saveTimes(GuardState state, VirtualEnvironment environment) {
    if (!request.usesGuard()) {
      return;
    }
    Map<String, UnixFileStat> files = new LinkedHashMap<>();
    Stream.of(List.of(GuardFiles.STATE), state.get(Field.FILES), state.get(Field.VERIFIED))
        .flatMap(List::stream)
        .forEach(path ->
            InputFile.peek(site.resolve(path).normalize())
                .stat()
                .ifPresent(stat -> files.put(path, stat)));
    environment.packages().stream()
        .map(info -> info.distInfoPath() + "INSTALLER")
        .filter(environment.files()::hasFile)
        .forEach(path ->
            files.put(environment.relativizeToSitePackages(path), environment.files().stat(path)));
    Set<String> synced = Set.copyOf(state.get(Field.SYNCED));
    long installed =
        environment.releases().stream()
            .filter(release -> synced.contains(release.name().value()))
            .count();
    boolean isInOrder =
        installed == state.wheels().size()
            && !state.get(Field.CHECKSUM).isEmpty()
            && readSections().size() == 1;
    BigInteger total =
        files.values().stream().map(Guard::readTime).reduce(BigInteger.ZERO, BigInteger::add);
    String text =
        isInOrder
            ? environment.packages().size()
                + "\n"
                + total
                + "\n"
                + String.join("\n", files.keySet())
            : "";
    // The guard works without times.txt, only more slowly, so skip it in a read-only environment.
    if (!read(site.resolve(GuardFiles.TIMES)).equals(text)
        && Files.isWritable(site.resolve(GuardFiles.PACKAGE))) {
      write(site.resolve(GuardFiles.TIMES), text);
    }
  }

  /// Returns 0 on a file system with whole seconds, where a quick change would keep the time.
  private static BigInteger readTime(UnixFileStat file) {
    return BigInteger.valueOf(file.mtime() % TimeUnit.SECONDS.toNanos(1) == 0 ? 0 : file.mtime());
  }

  /// Deletes the file if the text is empty.
  private static void write(Path file, String text) {
    ExceptionTranslator.write(
        file,
        Hint.of("check the permissions of its directory"),
        () -> {
          if (text.isEmpty()) {
            RecursiveDeleter.delete(file);
          } else {
            Files.createDirectories(file.resolveSibling(""));
            AtomicFile.writeWorldReadable(file, out -> out.write(text.getBytes(UTF_8)));
          }
        });
  }

  /// Keeps these releases from being imported until a sync succeeds. An environment without a guard
  /// gets one that refuses nothing else.
  ///
  /// @param installed those of them that are installed, with their `.dist-info` directories
  void refuse(Set<Release> releases, List<InstalledDistInfo> installed) {
    GuardState state = readState();
    Set<String> stopped = new TreeSet<>(state.get(Field.STOPPED));
    releases.forEach(release -> stopped.add(release.name() + "==" + release.version()));
    List<String> directories = new ArrayList<>();
    for (InstalledDistInfo info : installed) {
      String directory = String.valueOf(Path.of(info.distInfoPath()).getFileName());
      directories.add(directory);
      // The guard compares versions as text, and an old wheel may spell its version differently.
      stopped.add(
          info.release().name() + "==" + directory.replaceAll(".*-(?!info$)|\\.dist-info$", ""));
    }
    update(state.with(Field.STOPPED, stopped).withoutWheels(directories));
  }

  GuardState readState() {
    return readSections().stream().filter(this::isOwn).findFirst().orElseGet(this::createState);
  }

  private boolean isOwn(GuardState section) {
    return section.get(Field.INPUT).equals(createState().get(Field.INPUT));
  }

  /// Leaves out the sections of files that are gone.
  private List<GuardState> readSections() {
    return GuardState.parse(read(site.resolve(GuardFiles.STATE))).stream()
        .filter(section ->
            section.get(Field.INPUT).stream()
                .flatMap(path -> PortablePath.parse(path).stream())
                .anyMatch(path -> FileAccessTracker.exists(site.resolve(path).normalize())))
        .toList();
  }

  /// Returns the new text of each file that must change, or an empty text to delete it. The order
  /// lets Python start at any time.
  private Map<Path, String> listChanges(GuardState state) {
    List<GuardState> sections = new ArrayList<>();
    for (GuardState other : readSections()) {
      if (!isOwn(other)) {
        // A package that two files list is installed from the wheel of the last sync.
        Map<String, String> replaced = new LinkedHashMap<>(state.wheels());
        replaced.entrySet().removeAll(other.wheels().entrySet());
        sections.add(other.withoutWheels(replaced.keySet()));
      }
    }
    if (request.usesGuard()) {
      sections.add(state);
    }
    Map<Path, String> files = new LinkedHashMap<>();
    if (sections.isEmpty()) {
      Stream.of(GuardFiles.STARTUP_FILE, GuardFiles.PACKAGE)
          .map(site::resolve)
          .filter(Files::exists)
          .forEach(file -> files.put(file, ""));
    } else {
      sections.sort(Comparator.comparing(section -> section.get(Field.INPUT).toString()));
      files.put(site.resolve(GuardFiles.STATE), GuardState.format(sections));
      GuardFiles.code().forEach((path, text) -> files.put(site.resolve(path), text));
      files.entrySet().removeIf(file -> read(file.getKey()).equals(file.getValue()));
    }
    return files;
  }

  private static String read(Path file) {
    return ProjectDependencyFiles.readPrefix(file, MAX_STATE_BYTES);
  }
}
