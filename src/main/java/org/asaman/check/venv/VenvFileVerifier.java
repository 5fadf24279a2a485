package org.asaman.check.venv;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.asaman.check.compare.filetree.DiskFileTree;
import org.asaman.check.input.venv.InstalledDistInfo;
import org.asaman.check.input.venv.InstalledUserProject;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.result.VerificationScope;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.gate.facts.FileExecutionRisk;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.python.PythonInterpreter;

/// Finds the files in a virtual environment that were modified, removed or added after
/// installation.
public final class VenvFileVerifier {
  private final VirtualEnvironment environment;
  private final DiskFileTree files;
  private final VenvBaseInterpreter baseInterpreter;
  private final PycToSourceComparer bytecodeComparer;
  private final StandardVenvFileDetector standardFileDetector;
  private final VenvImportLocations importPath;

  private record FileFinding(Optional<Release> owner, String path, VerificationFinding finding) {}

  private final List<FileFinding> fileFindings = new ArrayList<>();
  private final Map<String, Release> ownersByPath = new HashMap<>();
  private final Set<String> uncomparedPaths = new HashSet<>();
  private final Set<VerificationScope.SkippedItem> uncheckedFiles = new LinkedHashSet<>();

  /// The differences of wheels from a file at which another wheel wins.
  private final List<FileFinding> overwritten = new ArrayList<>();

  /// The scripts in `bin/` that match a package's original script.
  private final Set<String> intactScripts = new HashSet<>();

  /// The packages that should be installed in a virtual environment.
  ///
  /// @param wheelComparers compare each package's wheel with the installed files
  /// @param wheelhouse the directory that holds the wheels, if they were built locally
  /// @param skipsOtherPackages true to leave any other installed package unchecked; the caller must
  ///   tell the user about such packages
  public record ExpectedPackages(
      Map<Release, InstalledWheelComparer> wheelComparers,
      Optional<Path> wheelhouse,
      boolean skipsOtherPackages) {}

  /// Creates the verifier and checks the environment immediately. Use [#listFindings] to get the
  /// results.
  ///
  /// @param python the interpreter that recompiles `.py` files in order to check the `.pyc` files
  public VenvFileVerifier(
      VirtualEnvironment environment,
      ExpectedPackages expected,
      VenvBaseInterpreter baseInterpreter,
      PythonInterpreter python) {
    this.environment = environment;
    this.files = environment.files();
    this.baseInterpreter = baseInterpreter;
    this.bytecodeComparer = new PycToSourceComparer(environment);
    this.standardFileDetector = new StandardVenvFileDetector(environment);
    expected.wheelComparers().forEach(this::addWheel);
    this.importPath = new VenvImportLocations(environment, ownersByPath.keySet());
    importPath
        .listExternalEntries()
        .forEach(
            entry -> markUnchecked(VerificationScope.SkipReason.OUTSIDE_PATH, entry.toString()));
    for (InstalledDistInfo distInfo : environment.packages()) {
      distInfo.listInstallerMetadata().forEach(path -> ownersByPath.put(path, distInfo.release()));
    }
    for (InstalledUserProject project : environment.firstPartyProjects()) {
      checkFirstPartyProject(
          project.distInfo(),
          new LocalProjectInstallationVerifier(environment, project, expected.wheelhouse()));
    }
    environment.packages().stream()
        .filter(distInfo -> !expected.wheelComparers().containsKey(distInfo.release()))
        .forEach(
            expected.skipsOtherPackages()
                ? distInfo ->
                    listClaimedFiles(distInfo).stream()
                        .filter(path -> !overridesPythonPathConfig(path))
                        .forEach(uncomparedPaths::add)
                : this::skipPackageWithoutWheel);
    // Packages with the same script name overwrite each other's script, so a match with one package
    // is enough.
    fileFindings.removeIf(fileFinding -> intactScripts.contains(fileFinding.path()));
    files.paths().forEach(this::checkForStrayFile);
    checkBytecode(python, expected.skipsOtherPackages() ? uncomparedPaths : Set.of());
  }

  /// Returns the problems found in one package's files.
  ///
  /// @param owner the package, or empty to select the files that belong to no package
  public List<VerificationFinding> listFindings(Optional<Release> owner) {
    return fileFindings.stream()
        .filter(fileFinding -> fileFinding.owner().equals(owner))
        .map(FileFinding::finding)
        .distinct()
        .toList();
  }

  public List<VerificationScope.SkippedItem> uncheckedFiles() {
    return List.copyOf(uncheckedFiles);
  }

  public List<OverwrittenFile> overwrittenFiles() {
    return overwritten.stream()
        .map(lost ->
            new OverwrittenFile(
                lost.finding().path(),
                lost.owner().orElseThrow(),
                Objects.requireNonNull(ownersByPath.get(lost.path()))))
        .toList();
  }

  /// Call this in the order of the packages' names. If a sync has installed several wheels with a
  /// file at one path, the last one wins. Its gate has stopped those that overwrite a module.
  private void addWheel(Release release, InstalledWheelComparer wheel) {
    if (environment.distInfo(release).isInstalledByAsaman()) {
      Set<String> paths = new HashSet<>(wheel.installPaths());
      wheel.entryPointScripts().forEach(script -> paths.add(script.path()));
      paths.retainAll(ownersByPath.keySet());
      intactScripts.removeAll(paths);
      fileFindings.stream().filter(lost -> paths.contains(lost.path())).forEach(overwritten::add);
      fileFindings.removeIf(lost -> paths.contains(lost.path()));
    }
    wheel
        .installPaths()
        .forEach(path ->
            addOwnedFile(release, path, Optional.ofNullable(wheel.findingsByPath().get(path))));
    checkEntryPointScripts(release, wheel.entryPointScripts());
  }

  private void checkEntryPointScripts(Release release, List<EntryPointScript> scripts) {
    for (EntryPointScript script : scripts) {
      addOwnedFile(release, script.path(), script.check(environment));
      for (String path : script.listWindowsLauncherPaths().filter(files::isRegularFile).toList()) {
        ownersByPath.put(path, release);
        markUnchecked(VerificationScope.SkipReason.WINDOWS_LAUNCHER, path);
      }
    }
  }

  private void checkFirstPartyProject(
      InstalledDistInfo distInfo, LocalProjectInstallationVerifier projectCheck) {
    checkEntryPointScripts(distInfo.release(), projectCheck.listEntryPointScripts());
    for (String path : listClaimedFiles(distInfo)) {
      addOwnedFile(distInfo.release(), path, projectCheck.check(path));
      if (projectCheck.isDeclaredNativeBinary(path)) {
        // Only a rebuild could verify the binary's content.
        markUnchecked(VerificationScope.SkipReason.OWN_MACHINE_CODE, path);
      }
    }
  }

  /// Skips the files of an installed package when there is no wheel to compare them with.
  private void skipPackageWithoutWheel(InstalledDistInfo distInfo) {
    // The caller reports such a package as a whole, so a finding per file would add nothing.
    for (String path : listClaimedFiles(distInfo)) {
      // Still report files that run at Python startup, unless the package was installed from a
      // direct URL.
      boolean belongsToPackage =
          path.startsWith(distInfo.sitePackagesPath())
              ? distInfo.hasDirectUrl()
                  || !FileKind.runsAtPythonStartup(
                      path.substring(distInfo.sitePackagesPath().length()))
              : ArchiveMemberPaths.parentDirectory(path)
                      .equals(VirtualEnvironment.scriptsDirectory())
                  && !overridesPythonPathConfig(path);
      if (belongsToPackage) {
        uncomparedPaths.add(path);
      }
    }
  }

  private static boolean overridesPythonPathConfig(String path) {
    return ArchiveMemberPaths.parentDirectory(path).equals(VirtualEnvironment.scriptsDirectory())
        && path.matches("(?is).*(\\._pth|/pyvenv\\.cfg)");
  }

  /// Returns true if the finding is about a data file in `site-packages` that belongs to no
  /// package, such as a cache written at run time.
  boolean isStrayDataFile(VerificationFinding finding) {
    // Count pickle files as data, because packages often use them as caches.
    String member = finding.path();
    return finding.type() == FindingType.INSTALLED_STRAY
        && !member.startsWith("../")
        && FileExecutionRisk.of(member.replaceFirst("\\.(pkl|pickle)$", ".data"))
            == FileExecutionRisk.DATA
        && !importPath.isAddedByPthFile(environment.sitePackages().resolve(member));
  }

  /// Returns the files that run at Python startup, such as `.pth` files, and belong to packages
  /// that were not checked.
  List<String> listUncheckedStartupFiles() {
    return uncomparedPaths.stream()
        .map(environment::relativizeToSitePackages)
        .filter(FileKind::runsAtPythonStartup)
        .sorted()
        .toList();
  }

  /// Returns the files that a package claims in its `RECORD`. Ignores false claims, such as a claim
  /// to `bin/python` or to another package's file.
  private List<String> listClaimedFiles(InstalledDistInfo distInfo) {
    return distInfo.listInstalledFiles().stream()
        .filter(path ->
            !ownersByPath.containsKey(path)
                && importPath.includes(path)
                && bytecodeComparer.findSourceFile(path).isEmpty())
        .filter(path ->
            !importPath.shadowsWheelModule(path) && !VenvBaseInterpreter.isPythonExecutable(path))
        .filter(path ->
            path.startsWith(distInfo.distInfoPath())
                || !WheelPath.isInDistInfo(environment.relativizeToSitePackages(path)))
        .toList();
  }

  private void addOwnedFile(Release owner, String path, Optional<VerificationFinding> finding) {
    ownersByPath.put(path, owner);
    if (finding.isPresent()) {
      fileFindings.add(new FileFinding(Optional.of(owner), path, finding.get()));
    } else if (path.startsWith(VirtualEnvironment.scriptsDirectory()) && files.hasFile(path)) {
      intactScripts.add(path);
    }
  }

  private void checkForStrayFile(String path) {
    if (VenvBaseInterpreter.isPythonExecutable(path)) {
      checkPythonExecutable(path);
    } else if (!ownersByPath.containsKey(path)
        && !uncomparedPaths.contains(path)
        && bytecodeComparer.findSourceFile(path).isEmpty()
        && !standardFileDetector.isStandardVenvFile(path)
        && !baseInterpreter.isFromBaseInterpreter(path)) {
      findSkipReason(path)
          .ifPresentOrElse(
              reason -> markUnchecked(reason, path),
              () ->
                  reportStrayFile(
                      files.isSymlink(path)
                          ? FindingType.INSTALLED_LINK
                          : FindingType.INSTALLED_STRAY,
                      path));
    }
  }

  /// Reports the environment's Python executable if it is neither a link to nor a copy of the base
  /// interpreter.
  private void checkPythonExecutable(String path) {
    // An unknown base interpreter is not reported here, because the check of `pyvenv.cfg` already
    // fails in that case.
    if (OperatingSystem.isWindows()) {
      markUnchecked(VerificationScope.SkipReason.WINDOWS_LAUNCHER, path);
    } else if (baseInterpreter.interpreter().isPresent()
        && !baseInterpreter.isFromBaseInterpreter(path)) {
      reportStrayFile(FindingType.INSTALLED_PYTHON, path);
    }
  }

  private Optional<VerificationScope.SkipReason> findSkipReason(String path) {
    if (standardFileDetector.isActivationScript(path)) {
      return Optional.of(VerificationScope.SkipReason.ACTIVATION_SCRIPT);
    }
    if (bytecodeComparer.isPytestBytecode(path)) {
      return Optional.of(VerificationScope.SkipReason.PYTEST_BYTECODE);
    }
    if (standardFileDetector.isFileManagerMetadata(path)) {
      return Optional.of(VerificationScope.SkipReason.FILE_MANAGER);
    }
    return Optional.of(VerificationScope.SkipReason.NOT_IMPORTED)
        .filter(_ -> !importPath.includes(path));
  }

  private void checkBytecode(PythonInterpreter python, Set<String> skippedSources) {
    List<String> pycPaths =
        files.paths().stream()
            .filter(path ->
                bytecodeComparer
                    .findSourceFile(path)
                    .filter(source ->
                        ownersByPath.containsKey(source)
                            || (importPath.includes(source) && !skippedSources.contains(source)))
                    .isPresent())
            .toList();
    for (String path : bytecodeComparer.findMismatches(pycPaths, python)) {
      Optional<String> source = bytecodeComparer.findSourceFile(path);
      fileFindings.add(
          new FileFinding(
              source.map(ownersByPath::get),
              path,
              environment
                  .createFinding(FindingType.INSTALLED_BYTECODE, path)
                  .withMessageDetail(
                      source
                          .map(environment::relativizeToSitePackages)
                          .map(VerificationFindingDetail.RelatedFilePath::new))));
    }
  }

  private void reportStrayFile(FindingType findingType, String path) {
    fileFindings.add(
        new FileFinding(Optional.empty(), path, environment.createFinding(findingType, path)));
  }

  private void markUnchecked(VerificationScope.SkipReason reason, String path) {
    uncheckedFiles.add(new VerificationScope.SkippedItem(reason, path));
  }
}
