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
/// @param dependencyFiles locks and requirements files
/// @param pipedFiles the files whose content came from a pipe
/// @param directories the folders that were searched for files or wheels
/// @param unversionedProjects projects that were named without a version
/// @param dependencies releases of an index
/// @param wheelsAndRecipes wheel files and recipes
/// @param wheelsWithRecords wheels with their build records
/// @param unverifiableResults results for what no index publishes
/// @param skippedPackages the user's own projects in virtual environments, and unchanged packages
public record VerifyTargets(
    List<Path> dependencyFiles,
    List<Path> pipedFiles,
    List<Path> directories,
    List<ProjectName> unversionedProjects,
    List<DependencyToVerify> dependencies,
    List<WheelToVerify> wheelsAndRecipes,
    List<WheelWithBuildRecord> wheelsWithRecords,
    List<VirtualEnvironment> environments,
    List<WheelVerificationResult> unverifiableResults,
    List<VerificationCoverage.SkippedItem> skippedPackages,
    Optional<BaselineRevision> baseline,
    ResolvedInputs resolvedInputs) {

  /// What reading the lock and requirements files revealed.
  ///
  /// @param otherPlatformReleases the releases that only other systems or Pythons install
  /// @param noBinaryProjects the projects that the installer builds from source, because of
  ///   `no-binary`
  /// @param requirementsByFile the lines of each file, by project name
  /// @param readFiles the absolute paths of all files that were read, with their includes
  public record ResolvedInputs(
      Set<Release> otherPlatformReleases,
      Set<ProjectName> noBinaryProjects,
      Map<Path, Map<String, List<RequirementLine>>> requirementsByFile,
      Set<Path> readFiles,
      Optional<BaselineLockFileDiff> baselineDiff) {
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
    wheelsWithRecords = List.copyOf(wheelsWithRecords);
    environments = List.copyOf(environments);
    unverifiableResults = List.copyOf(unverifiableResults);
    skippedPackages = List.copyOf(skippedPackages);
  }

  /// Whether any of it must be looked up in an index.
  public boolean needsIndex() {
    return !Stream.of(
            dependencyFiles, unversionedProjects, dependencies, wheelsAndRecipes, environments)
        .allMatch(List::isEmpty);
  }

  /// Returns a copy that limits the files' dependencies to what is new.
  public VerifyTargets withBaseline(BaselineRevision newBaseline) {
    return new VerifyTargets(
        dependencyFiles,
        pipedFiles,
        directories,
        unversionedProjects,
        dependencies,
        wheelsAndRecipes,
        wheelsWithRecords,
        environments,
        unverifiableResults,
        skippedPackages,
        Optional.of(newBaseline),
        resolvedInputs);
  }

  /// Returns a copy with one more wheel, which was found in a folder on this machine.
  public VerifyTargets withWheel(Path path) {
    List<WheelToVerify> newWheelsAndRecipes = new ArrayList<>(wheelsAndRecipes);
    List<WheelWithBuildRecord> newWheelsWithRecords = new ArrayList<>(wheelsWithRecords);
    VerifyTargetsParser.addWheel(
        path, /* isExplicitlyNamed= */ false, newWheelsAndRecipes, newWheelsWithRecords);
    return new VerifyTargets(
        dependencyFiles,
        pipedFiles,
        directories,
        unversionedProjects,
        dependencies,
        newWheelsAndRecipes,
        newWheelsWithRecords,
        environments,
        unverifiableResults,
        skippedPackages,
        baseline,
        resolvedInputs);
  }

  public VerifyTargets withoutWheel(WheelToVerify wheel) {
    List<WheelToVerify> remaining = new ArrayList<>(wheelsAndRecipes);
    remaining.remove(wheel);
    return new VerifyTargets(
        dependencyFiles,
        pipedFiles,
        directories,
        unversionedProjects,
        dependencies,
        remaining,
        wheelsWithRecords,
        environments,
        unverifiableResults,
        skippedPackages,
        baseline,
        resolvedInputs);
  }

  /// Whether something that shares the settings, and that this run did not read, may install a
  /// package. The targets must be resolved.
  ///
  /// @param settingsLookupPath a path beside them
  public Predicate<ProjectName> mayBeListedInUnreadFiles(Path settingsLookupPath) {
    if (dependencyFiles.isEmpty() || !pipedFiles.isEmpty()) {
      return _ -> true;
    }
    Path directory = settingsLookupPath.resolveSibling("");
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

  /// Whether one of the [#dependencyFiles] lists a release. The targets must be resolved.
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

  public Optional<BaselineLockFileDiff> baselineDiff() {
    return resolvedInputs.baselineDiff();
  }

  /// Whether a folder holds the user's own release. In a folder of downloads, a source distribution
  /// must not vouch for the wheel beside it.
  public static boolean isDistDirectory(Path directory) {
    return directory.toAbsolutePath().normalize().endsWith("dist");
  }

  /// Whether a wheel is compared with the source distribution beside it.
  public boolean isUnpublished(DistributionFileId wheel) {
    return wheelsAndRecipes.stream()
        .anyMatch(target ->
            target instanceof WheelToVerify.OnDisk file
                && file.sdist().isPresent()
                && file.name().fileName().equals(wheel.filename())
                && file.digest().hash().equals(wheel.sha256()));
  }

  /// All wheels that asaman built.
  public List<WheelWithBuildRecord> locallyBuiltWheels(SyncOutputCheckResults syncResults) {
    return Stream.concat(
            wheelsWithRecords.stream(),
            syncResults.wheels().stream()
                .flatMap(wheels -> wheels.builtWheels().stream())
                .map(builtWheel -> builtWheel.rebuildRequest().wheel()))
        .toList();
  }
}
