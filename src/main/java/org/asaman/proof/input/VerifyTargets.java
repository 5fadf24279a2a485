package org.asaman.proof.input;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.plan.buildrecord.WheelWithBuildRecord;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.WheelVerificationResult;

/// What the user asks to verify. [VerifyTargetsParser] creates it from the command line, and
/// [VerifyTargetsResolver] returns a copy with the packages that the files list.
///
/// @param files locks and requirements files
/// @param pipes the files whose content came from a pipe
/// @param folders the folders that were searched for files or wheels
/// @param newest projects that were named without a version
/// @param dependencies releases of an index
/// @param originals wheel files and recipes
/// @param recorded wheels with their build records
/// @param unknown results for what no index publishes
/// @param leftOut the user's own projects in virtual environments, and unchanged packages
public record VerifyTargets(
    List<Path> files,
    List<Path> pipes,
    List<Path> folders,
    List<ProjectName> newest,
    List<DependencyToVerify> dependencies,
    List<WheelToVerify> originals,
    List<WheelWithBuildRecord> recorded,
    List<VirtualEnvironment> environments,
    List<WheelVerificationResult> unknown,
    List<VerificationCoverage.LeftOut> leftOut,
    Optional<BaselineRevision> baseline,
    Resolution resolution) {

  /// What reading the lock and requirements files revealed.
  ///
  /// @param behindMarkers the releases that only other systems or Pythons install
  /// @param noBinary the projects that the installer builds from source, because of `no-binary`
  /// @param listed the lines of each file, by project name
  /// @param readFiles the absolute paths of all files that were read, with their includes
  public record Resolution(
      Set<Release> behindMarkers,
      Set<ProjectName> noBinary,
      Map<Path, Map<String, List<RequirementLine>>> listed,
      Set<Path> readFiles,
      Optional<BaselineLockFileDiff> diff) {
    static final Resolution NONE =
        new Resolution(Set.of(), Set.of(), Map.of(), Set.of(), Optional.empty());

    public Resolution {
      behindMarkers = Set.copyOf(behindMarkers);
      noBinary = Set.copyOf(noBinary);
      listed = copyOf(listed, byName -> copyOf(byName, List::copyOf));
      readFiles = Set.copyOf(readFiles);
    }

    private static <K, V> Map<K, V> copyOf(Map<K, V> map, UnaryOperator<V> copier) {
      return map.entrySet().stream()
          .collect(
              Collectors.toUnmodifiableMap(
                  Map.Entry::getKey, entry -> copier.apply(entry.getValue())));
    }
  }

  public VerifyTargets {
    files = List.copyOf(files);
    pipes = List.copyOf(pipes);
    folders = List.copyOf(folders);
    newest = List.copyOf(newest);
    dependencies = List.copyOf(dependencies);
    originals = List.copyOf(originals);
    recorded = List.copyOf(recorded);
    environments = List.copyOf(environments);
    unknown = List.copyOf(unknown);
    leftOut = List.copyOf(leftOut);
  }

  /// Whether any of it must be looked up in an index.
  public boolean hasPublished() {
    return !Stream.of(files, newest, dependencies, originals, environments).allMatch(List::isEmpty);
  }

  /// Returns a copy that limits the files' dependencies to what is new.
  public VerifyTargets since(BaselineRevision earlier) {
    return new VerifyTargets(
        files,
        pipes,
        folders,
        newest,
        dependencies,
        originals,
        recorded,
        environments,
        unknown,
        leftOut,
        Optional.of(earlier),
        resolution);
  }

  /// Returns a copy with one more wheel, which was found in a folder on this machine.
  public VerifyTargets withWheel(Path path) {
    List<WheelToVerify> newOriginals = new ArrayList<>(originals);
    List<WheelWithBuildRecord> newRecorded = new ArrayList<>(recorded);
    VerifyTargetsParser.addWheel(path, /* named= */ false, newOriginals, newRecorded);
    return new VerifyTargets(
        files,
        pipes,
        folders,
        newest,
        dependencies,
        newOriginals,
        newRecorded,
        environments,
        unknown,
        leftOut,
        baseline,
        resolution);
  }

  public VerifyTargets without(WheelToVerify wheel) {
    List<WheelToVerify> remaining = new ArrayList<>(originals);
    remaining.remove(wheel);
    return new VerifyTargets(
        files,
        pipes,
        folders,
        newest,
        dependencies,
        remaining,
        recorded,
        environments,
        unknown,
        leftOut,
        baseline,
        resolution);
  }

  /// Whether something that shares the settings, and that this run did not read, may install a
  /// package. The targets must be resolved.
  ///
  /// @param settings a path beside them
  public Predicate<ProjectName> mayBeElsewhere(Path settings) {
    if (files.isEmpty() || !pipes.isEmpty()) {
      return _ -> true;
    }
    Path folder = settings.resolveSibling("");
    String unread =
        Stream.of(
                ProjectDependencyFiles.glob(folder, "*.{txt,in,lock}"),
                ProjectDependencyFiles.glob(folder, "pylock*.toml"),
                ProjectDependencyFiles.listRequirementsFolder(folder))
            .flatMap(List::stream)
            .filter(file -> !resolution.readFiles().contains(file.toAbsolutePath().normalize()))
            .map(file ->
                ProjectDependencyFiles.readPrefix(file, 64 << 20)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[-_.]+", "-"))
            .collect(Collectors.joining("\n"));
    return name ->
        Pattern.compile("(?<![\\w-])" + Pattern.quote(name.value()) + "(?![\\w-])")
            .matcher(unread)
            .find();
  }

  /// Whether one of the [#files] lists a release. The targets must be resolved.
  public boolean lists(Path file, DistributionFileId wheel) {
    return Objects.requireNonNull(resolution.listed().get(file))
        .getOrDefault(wheel.project(), List.of())
        .stream()
        .anyMatch(line ->
            DependencyToVerify.of(line)
                .flatMap(pin ->
                    wheel
                        .release()
                        .map(own ->
                            VersionSpecifierSet.pinnedTo(pin.release().version())
                                .contains(own.version())))
                .orElse(true));
  }

  public Optional<BaselineLockFileDiff> diff() {
    return resolution.diff();
  }

  /// Whether a folder holds the user's own release. In a folder of downloads, a source distribution
  /// must not vouch for the wheel beside it.
  public static boolean isReleaseFolder(Path folder) {
    return folder.toAbsolutePath().normalize().endsWith("dist");
  }

  /// Whether a wheel is compared with the source distribution beside it.
  public boolean isUnpublished(DistributionFileId wheel) {
    return originals.stream()
        .anyMatch(original ->
            original instanceof WheelToVerify.OnDisk file
                && file.sdist().isPresent()
                && file.name().fileName().equals(wheel.filename())
                && file.digest().hash().equals(wheel.sha256()));
  }

  /// All wheels that asaman built.
  public List<WheelWithBuildRecord> ownWheels(SyncOutputCheckResults synced) {
    return Stream.concat(
            recorded.stream(),
            synced.wheels().stream()
                .flatMap(wheels -> wheels.built().stream())
                .map(own -> own.build().wheel()))
        .toList();
  }
}
