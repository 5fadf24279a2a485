package org.asaman.check.input;

import java.nio.file.Files;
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
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.host.project.WheelWithBuildRecord;

/// The files, packages and virtual environments that the user asked to verify.
///
/// @param dependencyFiles the lock and requirements files
/// @param pipedFiles the files whose content came from a pipe
/// @param directories the directories that were searched for dependency files or wheels
/// @param unversionedProjects the projects named without a version, whose newest release is
///   verified
/// @param dependencies the releases to look up on an index
/// @param wheelsAndRecipes the wheel files, and the `.recipe.json` files that describe how to
///   rebuild a wheel
/// @param localSdists the local sdists that wheels in `wheelsAndRecipes` may be compared with
/// @param unverifiableResults the results for inputs that cannot be verified, such as unpinned
///   requirements
/// @param skippedPackages the packages that need no verification, such as the user's own projects
public record VerifyTargets(
    List<Path> dependencyFiles,
    List<Path> pipedFiles,
    List<Path> directories,
    List<ProjectName> unversionedProjects,
    List<DependencyToVerify> dependencies,
    List<WheelToVerify> wheelsAndRecipes,
    List<LocalSdistPair> localSdists,
    List<WheelWithBuildRecord> wheelsWithRecords,
    List<VirtualEnvironment> environments,
    List<WheelVerificationResult> unverifiableResults,
    List<VerificationScope.SkippedItem> skippedPackages,
    Optional<SinceReference> baseline,
    ResolvedInputs resolvedInputs) {

  /// The information gathered from reading the lock and requirements files.
  ///
  /// @param otherPlatformReleases the releases that only other platforms or Python versions install
  /// @param noBinaryProjects the projects that the installer builds from source because of
  ///   `no-binary`
  /// @param requirementsByFile the requirements of each file, grouped by project name
  /// @param readFiles the absolute paths of all files that were read, including those pulled in
  ///   with `-r` or `-c`
  /// @param difference present if `--since` limits the run to changed dependencies
  public record ResolvedInputs(
      Set<Release> otherPlatformReleases,
      Set<ProjectName> noBinaryProjects,
      Map<Path, Map<String, List<RequirementLine>>> requirementsByFile,
      Set<Path> readFiles,
      Optional<ProjectDifference> difference) {
    static final ResolvedInputs NONE =
        new ResolvedInputs(Set.of(), Set.of(), Map.of(), Set.of(), Optional.empty());

    public ResolvedInputs {
      otherPlatformReleases = Set.copyOf(otherPlatformReleases);
      noBinaryProjects = Set.copyOf(noBinaryProjects);
      requirementsByFile = deepCopy(requirementsByFile, byName -> deepCopy(byName, List::copyOf));
      readFiles = Set.copyOf(readFiles);
    }

    private static <K, V> Map<K, V> deepCopy(Map<K, V> map, UnaryOperator<V> copier) {
      return map.entrySet().stream()
          .collect(
              Collectors.toUnmodifiableMap(
                  Map.Entry::getKey, entry -> copier.apply(entry.getValue())));
    }
  }

  public VerifyTargets {
    dependencyFiles = List.copyOf(dependencyFiles);
    pipedFiles = List.copyOf(pipedFiles);
    directories = List.copyOf(directories);
    unversionedProjects = List.copyOf(unversionedProjects);
    dependencies = List.copyOf(dependencies);
    wheelsAndRecipes = List.copyOf(wheelsAndRecipes);
    localSdists = List.copyOf(localSdists);
    wheelsWithRecords = List.copyOf(wheelsWithRecords);
    environments = List.copyOf(environments);
    unverifiableResults = List.copyOf(unverifiableResults);
    skippedPackages = List.copyOf(skippedPackages);
  }

  /// Returns true if verifying these files and packages requires a package index.
  public boolean needsIndex() {
    return !Stream.of(
            dependencyFiles, unversionedProjects, dependencies, wheelsAndRecipes, environments)
        .allMatch(List::isEmpty);
  }

  /// Returns true if there are lock or requirements files on disk, and no other targets.
  public boolean hasOnlyDependencyFiles() {
    return !dependencyFiles.isEmpty()
        && Stream.of(
                pipedFiles,
                unversionedProjects,
                dependencies,
                wheelsAndRecipes,
                wheelsWithRecords,
                environments)
            .allMatch(List::isEmpty);
  }

  /// Returns a copy that verifies only the dependencies that were added or changed since
  /// `newBaseline`.
  public VerifyTargets withBaseline(SinceReference newBaseline) {
    Builder copy = toBuilder();
    copy.baseline = Optional.of(newBaseline);
    return copy.build();
  }

  /// Returns a copy with the local wheel at `path` added to the wheels to verify.
  public VerifyTargets withWheel(Path path) {
    Builder copy = toBuilder();
    Optional<WheelToVerify.OnDisk> _ = copy.addWheel(path, /* isExplicitlyNamed= */ false);
    return copy.build();
  }

  public VerifyTargets withoutWheel(WheelToVerify wheel) {
    Builder copy = toBuilder();
    copy.wheelsAndRecipes.remove(wheel);
    return copy.build();
  }

  Builder toBuilder() {
    Builder copy = new Builder();
    copy.dependencyFiles.addAll(dependencyFiles);
    copy.pipedFiles.addAll(pipedFiles);
    copy.directories.addAll(directories);
    copy.unversionedProjects.addAll(unversionedProjects);
    copy.dependencies.addAll(dependencies);
    copy.wheelsAndRecipes.addAll(wheelsAndRecipes);
    copy.localSdists.addAll(localSdists);
    copy.wheelsWithRecords.addAll(wheelsWithRecords);
    copy.environments.addAll(environments);
    copy.unverifiableResults.addAll(unverifiableResults);
    copy.skippedPackages.addAll(skippedPackages);
    copy.baseline = baseline;
    copy.resolvedInputs = resolvedInputs;
    return copy;
  }

  /// Returns a predicate that is true for packages that might appear in a lock or requirements file
  /// that this run did not read.
  ///
  /// @param projectFile any file in the directory to search, such as `pyproject.toml`
  public Predicate<ProjectName> mayBeListedInUnreadFiles(Path projectFile) {
    if (dependencyFiles.isEmpty() || !pipedFiles.isEmpty()) {
      return _ -> true;
    }
    Path directory = projectFile.resolveSibling("");
    // VerifyTargetsResolver must have run first, because it collects which files were read.
    String unreadFilesText =
        Stream.of(
                ProjectDependencyFiles.glob(directory, "*.{txt,in,lock}"),
                ProjectDependencyFiles.glob(directory, "pylock*.toml"),
                ProjectDependencyFiles.listRequirementsFolder(directory))
            .flatMap(List::stream)
            .filter(file -> !resolvedInputs.readFiles().contains(file.toAbsolutePath().normalize()))
            .map(file ->
                ProjectDependencyFiles.readPrefix(file, 64 << 20)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[-_.]+", "-"))
            .collect(Collectors.joining("\n"));
    return name ->
        Pattern.compile("(?<![\\w-])" + Pattern.quote(name.value()) + "(?![\\w-])")
            .matcher(unreadFilesText)
            .find();
  }

  /// Returns true if the given lock or requirements file lists the wheel's release.
  /// [VerifyTargetsResolver] must have read the file first.
  public boolean listsRelease(Path file, DistributionFileId wheel) {
    return Objects.requireNonNull(resolvedInputs.requirementsByFile().get(file))
        .getOrDefault(wheel.normalizedName(), List.of())
        .stream()
        .anyMatch(line ->
            DependencyToVerify.of(line)
                .flatMap(dependency ->
                    wheel
                        .release()
                        .map(wheelRelease ->
                            VersionSpecifierSet.pinnedTo(dependency.release().version())
                                .contains(wheelRelease.version())))
                .orElse(true));
  }

  public Optional<ProjectDifference> difference() {
    return resolvedInputs.difference();
  }

  public boolean hasLocalSdist(WheelToVerify wheel) {
    return localSdists.stream().anyMatch(pair -> pair.wheel().equals(wheel));
  }

  /// Collects the targets of a new [VerifyTargets].
  static final class Builder {
    final List<Path> dependencyFiles = new ArrayList<>();
    final List<Path> pipedFiles = new ArrayList<>();
    final List<Path> directories = new ArrayList<>();
    final List<ProjectName> unversionedProjects = new ArrayList<>();
    final List<DependencyToVerify> dependencies = new ArrayList<>();
    final List<WheelToVerify> wheelsAndRecipes = new ArrayList<>();
    final List<LocalSdistPair> localSdists = new ArrayList<>();
    final List<WheelWithBuildRecord> wheelsWithRecords = new ArrayList<>();
    final List<VirtualEnvironment> environments = new ArrayList<>();
    final List<WheelVerificationResult> unverifiableResults = new ArrayList<>();
    final List<VerificationScope.SkippedItem> skippedPackages = new ArrayList<>();
    Optional<SinceReference> baseline = Optional.empty();
    ResolvedInputs resolvedInputs = ResolvedInputs.NONE;

    /// Adds the wheel at `path` to `wheelsWithRecords` if asaman's `.build.json` file is next to
    /// the wheel, and to `wheelsAndRecipes` otherwise.
    ///
    /// @param isExplicitlyNamed true if the user named the wheel file itself rather than its
    ///   directory
    /// @return the wheel, if it has no build record
    Optional<WheelToVerify.OnDisk> addWheel(Path path, boolean isExplicitlyNamed) {
      if (Files.notExists(Path.of(path + BuildRecord.SUFFIX))) {
        WheelToVerify.OnDisk file = WheelToVerify.OnDisk.of(path);
        wheelsAndRecipes.add(file);
        return Optional.of(file);
      }
      WheelWithBuildRecord wheel =
          WheelWithBuildRecord.read(path).withExplicitlyNamed(isExplicitlyNamed);
      if (wheelsWithRecords.stream()
          .anyMatch(otherWheel ->
              otherWheel.release().equals(wheel.release())
                  && readPythonMinorVersion(otherWheel).equals(readPythonMinorVersion(wheel)))) {
        throw AsamanException.badFile(
            path,
            "cannot verify two built wheels of " + wheel.release().displayName() + " in one run",
            Hint.of("run `asaman verify` once for each wheel, with the path of its .whl file"));
      }
      wheelsWithRecords.add(wheel);
      return Optional.empty();
    }

    private static String readPythonMinorVersion(WheelWithBuildRecord wheel) {
      return new PythonVersionName(
              wheel.record().inputs().python().version(), wheel.name().isFreeThreaded())
          .minor();
    }

    VerifyTargets build() {
      return new VerifyTargets(
          dependencyFiles,
          pipedFiles,
          directories,
          unversionedProjects,
          dependencies,
          wheelsAndRecipes,
          localSdists,
          wheelsWithRecords,
          environments,
          unverifiableResults,
          skippedPackages,
          baseline,
          resolvedInputs);
    }
  }
}
