package org.asaman.check.venv;

import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.DiskFileTree;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.check.input.venv.InstalledDistInfo;
import org.asaman.check.input.venv.InstalledUserProject;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.rules.FindingCollector;
import org.asaman.check.rules.HarmlessDifferenceRuleRegistry;
import org.asaman.check.rules.PublishedAndExpectedFileTrees;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.FileExecutionRisk;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;

/// Checks that the installed files of a local project (`pip install .`) match the project's source.
/// For an editable install, checks that imports lead into the project directory.
final class LocalProjectInstallationVerifier {
  private static final Pattern HOOK_IMPORT_PATTERN =
      Pattern.compile("import (_\\w+)(; \\1\\.install\\(\\))?");

  private final VirtualEnvironment environment;
  private final DiskFileTree files;
  private final InstalledUserProject project;
  private final InstalledDistInfo distInfo;
  private final Optional<Path> wheelhouse;
  private final PublishedAndExpectedFileTrees fileTrees;

  LocalProjectInstallationVerifier(
      VirtualEnvironment environment, InstalledUserProject project, Optional<Path> wheelhouse) {
    this.environment = environment;
    this.files = environment.files();
    this.project = project;
    this.distInfo = project.distInfo();
    this.wheelhouse = wheelhouse;
    NavigableMap<String, String> installedPathsByWheelPath = new TreeMap<>();
    distInfo
        .listInstalledFiles()
        .forEach(path -> installedPathsByWheelPath.put(toWheelPath(path), path));
    StaticallyAnalyzedProject analyzedProject = project.analyzedProject();
    // Use a platform-specific wheel tag, so that the comparison allows the extension modules that
    // the project declares.
    WheelName name =
        WheelName.parse(
            "%s-%s-py3-none-local.whl"
                .formatted(
                    project.release().name().value().replace('-', '_'),
                    project.release().version()));
    this.fileTrees =
        PublishedAndExpectedFileTrees.forWheelAndPrediction(
            name,
            new FileTreeWithRenamedPaths(files, installedPathsByWheelPath),
            analyzedProject.predictedContents().toInstalledTree(analyzedProject.files()),
            analyzedProject);
  }

  /// Converts a path in the environment to the corresponding path in a wheel. For example,
  /// `bin/tool` becomes `.data/scripts/tool`.
  private String toWheelPath(String path) {
    if (path.startsWith(distInfo.sitePackagesPath())) {
      return path.substring(distInfo.sitePackagesPath().length());
    }
    String scriptsDirectory = VirtualEnvironment.scriptsDirectory();
    return path.startsWith(scriptsDirectory)
        ? InstalledLayout.SCRIPTS + path.substring(scriptsDirectory.length())
        : InstalledLayout.ENVIRONMENT_ROOT + path;
  }

  List<EntryPointScript> listEntryPointScripts() {
    return EntryPointScript.fromEntryPoints(
        readEntryPoints().orElse(List.of()).stream().filter(project::mayDefineEntryPoint),
        environment.pythonVersion());
  }

  private Optional<List<String>> readEntryPoints() {
    return files
        .readMetadataFile(distInfo.distInfoPath() + "entry_points.txt")
        .flatMap(EntryPoints::parse)
        .map(EntryPoints::lines);
  }

  /// Checks one file listed in the project's `RECORD`. Returns a finding if installing the project
  /// from its source would not produce that file.
  Optional<VerificationFinding> check(String path) {
    if (path.equals(distInfo.distInfoPath() + "entry_points.txt")) {
      return findDisallowedEntry(path, readEntryPoints(), project::mayDefineEntryPoint);
    }
    // pdm-backend packs the .gitignore of its build directory into editable wheels.
    boolean isMetadata =
        path.startsWith(distInfo.distInfoPath()) || toWheelPath(path).equals(".gitignore");
    if (isMetadata
        ? FileExecutionRisk.of(toWheelPath(path)) == FileExecutionRisk.DATA
        : isCopyOfProjectFile(path) || classifyBuildOutput(path).isPresent()) {
      return Optional.empty();
    }
    Optional<PthFile> pthFile = PthFile.read(environment, path);
    return pthFile.isPresent()
        ? findDisallowedEntry(path, pthFile.map(PthFile::lines), this::pointsIntoProject)
        : findDisallowedEntry(
            path,
            readImportHookTargets(path),
            target -> PthFile.parsePath(target).filter(this::isImportTargetInProject).isPresent());
  }

  /// Returns true if the file is a native binary, such as an extension module, that the project's
  /// build configuration declares.
  boolean isDeclaredNativeBinary(String path) {
    return files.isMachineCode(path)
        && classifyBuildOutput(path).equals(Optional.of(FindingType.BUILT_CODE));
  }

  /// Returns a finding if `isAllowed` rejects an entry of an installed file, such as a line of a
  /// `.pth` file.
  ///
  /// @param entries the file's entries; an empty `Optional` reports the file as a whole
  private Optional<VerificationFinding> findDisallowedEntry(
      String path, Optional<List<String>> entries, Predicate<String> isAllowed) {
    Optional<String> offendingLine =
        entries.isPresent()
            ? entries.get().stream().filter(isAllowed.negate()).findFirst()
            : readCandidateSources(path)
                .findFirst()
                .flatMap(source ->
                    FindingCollector.findFirstAddedLine(
                        files.readFirstBytes(path, FileTree.MAX_CONTENT_BYTES), source));
    return entries.isPresent() && offendingLine.isEmpty()
        ? Optional.empty()
        : Optional.of(
            environment.createFinding(FindingType.INSTALLED_OWN_FILE, path, offendingLine));
  }

  private Stream<byte[]> readCandidateSources(String path) {
    return project
        .findCandidateSources(toWheelPath(path))
        .flatMap(source -> project.analyzedProject().files().readBytes(source).stream());
  }

  private boolean isCopyOfProjectFile(String path) {
    return project
            .findCandidateSources(toWheelPath(path))
            .anyMatch(source ->
                files.hasHash(path, project.analyzedProject().files().fingerprint(source).sha256()))
        || (path.startsWith(VirtualEnvironment.scriptsDirectory())
            && readCandidateSources(path)
                .anyMatch(source ->
                    FileContentClassifier.decodeLatin1(source).startsWith("#!")
                        && new InstalledScriptShebangParser(environment)
                            .readWithOriginalShebang(path, source)
                            .filter(script ->
                                FileContentClassifier.equalsIgnoringLineEndings(script, source))
                            .isPresent()));
  }

  /// Classifies a file that the project's build generates. For example, an extension module is
  /// [FindingType#BUILT_CODE]. Returns empty if the file is not a known build output.
  private Optional<FindingType> classifyBuildOutput(String path) {
    // Exclude scripts. The rules accept `#!python`, which is a placeholder in a wheel but a
    // relative path once installed.
    return HarmlessDifferenceRuleRegistry.findMatchingRule(fileTrees, toWheelPath(path))
        .map(HarmlessDifferenceRuleRegistry.RuleMatch::findingType)
        .filter(findingType ->
            findingType == FindingType.BUILT_CODE || path.startsWith(distInfo.sitePackagesPath()));
  }

  private boolean pointsIntoProject(String line) {
    Matcher hookImport = HOOK_IMPORT_PATTERN.matcher(line);
    return hookImport.matches()
        ? readImportHookTargets(distInfo.sitePackagesPath() + hookImport.group(1) + ".py")
            .isPresent()
        : PthFile.parsePath(line).map(Path::normalize).filter(this::isInProject).isPresent();
  }

  private Optional<List<String>> readImportHookTargets(String path) {
    return toWheelPath(path).matches("_\\w+\\.py")
        ? EditableImportHookParser.parseTargetPaths(files.readText(path))
        : Optional.empty();
  }

  private boolean isImportTargetInProject(Path importTarget) {
    // Check the parent directory too. `importTarget` could be a symlink into the project, while
    // setuptools loads `<importTarget>.py` from outside the project.
    return importTarget.equals(project.directory())
        || (isInProject(importTarget) && isInProject(importTarget.resolveSibling("")));
  }

  private boolean isInProject(Path path) {
    // The wheelhouse holds the wheels of dependencies, so it never counts as the project's source,
    // even if it is inside the project directory.
    return project.contains(path, wheelhouse);
  }
}
