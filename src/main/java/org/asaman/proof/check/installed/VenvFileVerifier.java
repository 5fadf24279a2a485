package org.asaman.proof.check.installed;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.DiskFileTree;

/// Gives every file of a virtual environment an origin: a wheel, an installer, the user's own
/// project or Python. Any other file is a finding, or is named as unchecked.
public final class VenvFileVerifier {
  private final VirtualEnvironment environment;
  private final DiskFileTree files;
  private final VenvBaseInterpreter base;
  private final PycToSourceComparer bytecode;
  private final VenvBoilerplateFileDetector tools;
  private final VenvImportPath importPath;

  private record Change(Optional<Release> owner, String path, VerificationFinding finding) {}

  private final List<Change> changes = new ArrayList<>();
  private final Map<String, Release> owners = new HashMap<>();
  private final Set<String> uncompared = new HashSet<>();
  private final Set<VerificationCoverage.LeftOut> unchecked = new LinkedHashSet<>();

  /// The commands that are as one package has them. Of several packages with one command, the last
  /// to be installed wins.
  private final Set<String> intactCommands = new HashSet<>();

  /// What an environment is compared with.
  ///
  /// @param wheels the wheel of each release that has one
  /// @param wheelFolder where they are, if they are the user's own
  /// @param amongOthers whether the caller names all other packages as unchecked. Their files are
  ///   then no findings
  public record Expected(
      Map<Release, InstalledWheelComparer> wheels,
      Optional<Path> wheelFolder,
      boolean amongOthers) {}

  /// Compares all files.
  ///
  /// @param python compiles modules, to compare their bytecode
  public VenvFileVerifier(
      VirtualEnvironment environment,
      Expected expected,
      VenvBaseInterpreter base,
      PythonInterpreter python) {
    this.environment = environment;
    this.files = environment.files();
    this.base = base;
    this.bytecode = new PycToSourceComparer(environment);
    this.tools = new VenvBoilerplateFileDetector(environment);
    expected.wheels().forEach(this::addWheel);
    this.importPath = new VenvImportPath(environment, owners.keySet());
    importPath
        .outside()
        .forEach(entry -> leaveOut(VerificationCoverage.Reason.OUTSIDE_PATH, entry.toString()));
    for (InstalledDistInfo installed : environment.packages()) {
      installed.installerNotes().forEach(path -> owners.put(path, installed.release()));
    }
    for (InstalledFirstPartyProject project : environment.ownProjects()) {
      addOwn(
          project.installed(),
          new FirstPartyInstalledFileCheck(environment, project, expected.wheelFolder()));
    }
    environment.packages().stream()
        .filter(installed -> !expected.wheels().containsKey(installed.release()))
        .forEach(
            expected.amongOthers()
                ? installed ->
                    claims(installed).stream()
                        .filter(path -> !redirectsPython(path))
                        .forEach(uncompared::add)
                : this::addUncompared);
    changes.removeIf(change -> intactCommands.contains(change.path()));
    files.paths().forEach(this::checkPlace);
    checkBytecode(python, expected.amongOthers() ? uncompared : Set.of());
  }

  /// The findings of a package, or those of the files that belong to none.
  public List<VerificationFinding> findings(Optional<Release> owner) {
    return changes.stream()
        .filter(change -> change.owner().equals(owner))
        .map(Change::finding)
        .distinct()
        .toList();
  }

  public List<VerificationCoverage.LeftOut> unchecked() {
    return List.copyOf(unchecked);
  }

  private void addWheel(Release release, InstalledWheelComparer wheel) {
    wheel
        .paths()
        .forEach(path -> add(release, path, Optional.ofNullable(wheel.changes().get(path))));
    addLaunchers(release, wheel.launchers());
  }

  private void addLaunchers(Release release, List<EntryPointScript> launchers) {
    for (EntryPointScript launcher : launchers) {
      add(release, launcher.path(), launcher.check(environment));
      for (String path : launcher.windowsPrograms().filter(files::isRegular).toList()) {
        owners.put(path, release);
        leaveOut(VerificationCoverage.Reason.WINDOWS_LAUNCHER, path);
      }
    }
  }

  private void addOwn(InstalledDistInfo installed, FirstPartyInstalledFileCheck own) {
    addLaunchers(installed.release(), own.launchers());
    for (String path : claims(installed)) {
      add(installed.release(), path, own.check(path));
      if (own.isCompiled(path)) {
        leaveOut(VerificationCoverage.Reason.OWN_MACHINE_CODE, path);
      }
    }
  }

  /// A package without a wheel fails, unless the user accepts it. Its files are then not reported
  /// one by one. Only one from outside an index may run code at Python's start.
  private void addUncompared(InstalledDistInfo installed) {
    for (String path : claims(installed)) {
      boolean isItsOwn =
          path.startsWith(installed.site())
              ? installed.hasDirectUrl()
                  || !FileExecutionRisk.runsAtStart(path.substring(installed.site().length()))
              : ArchiveMemberPaths.folder(path).equals(VirtualEnvironment.bin())
                  && !redirectsPython(path);
      if (isItsOwn) {
        uncompared.add(path);
      }
    }
  }

  private static boolean redirectsPython(String path) {
    return ArchiveMemberPaths.folder(path).equals(VirtualEnvironment.bin())
        && path.matches("(?is).*(\\._pth|/pyvenv\\.cfg)");
  }

  /// Whether a file of no package lies in `site-packages`, and Python would neither import nor
  /// start it. Caches are often pickles.
  boolean isData(VerificationFinding stray) {
    String member = stray.member();
    return stray.rule() == FindingType.INSTALLED_STRAY
        && !member.startsWith("../")
        && FileExecutionRisk.of(member.replaceFirst("\\.(pkl|pickle)$", ".data"))
            == FileExecutionRisk.DATA
        && !importPath.isOnPath(environment.sitePackages().resolve(member));
  }

  /// The files that Python runs at its start, of packages that were not compared.
  List<String> uncomparedAtStart() {
    return uncompared.stream()
        .map(environment::member)
        .filter(FileExecutionRisk::runsAtStart)
        .sorted()
        .toList();
  }

  /// The files that a package's `RECORD` lists, without those that it has no say in.
  private List<String> claims(InstalledDistInfo installed) {
    return installed.recorded().stream()
        .filter(path ->
            !owners.containsKey(path)
                && importPath.includes(path)
                && bytecode.source(path).isEmpty())
        .filter(path -> !importPath.hidesModule(path) && !VenvBaseInterpreter.isProgram(path))
        .filter(path ->
            path.startsWith(installed.info())
                || !VerificationFinding.isInfo(environment.member(path)))
        .toList();
  }

  private void add(Release owner, String path, Optional<VerificationFinding> finding) {
    owners.put(path, owner);
    if (finding.isPresent()) {
      changes.add(new Change(Optional.of(owner), path, finding.get()));
    } else if (path.startsWith(VirtualEnvironment.bin()) && files.has(path)) {
      intactCommands.add(path);
    }
  }

  private void checkPlace(String path) {
    if (VenvBaseInterpreter.isProgram(path)) {
      checkPython(path);
    } else if (!owners.containsKey(path)
        && !uncompared.contains(path)
        && bytecode.source(path).isEmpty()
        && !tools.isLayout(path)
        && !base.provides(path)) {
      whyUnchecked(path)
          .ifPresentOrElse(
              reason -> leaveOut(reason, path),
              () ->
                  addStray(
                      files.isLink(path) ? FindingType.INSTALLED_LINK : FindingType.INSTALLED_STRAY,
                      path));
    }
  }

  /// Without a known Python there is nothing to compare with, and `pyvenv.cfg` fails instead.
  private void checkPython(String path) {
    if (OperatingSystem.isWindows()) {
      leaveOut(VerificationCoverage.Reason.WINDOWS_LAUNCHER, path);
    } else if (base.interpreter().isPresent() && !base.provides(path)) {
      addStray(FindingType.INSTALLED_PYTHON, path);
    }
  }

  private Optional<VerificationCoverage.Reason> whyUnchecked(String path) {
    if (tools.isActivationScript(path)) {
      return Optional.of(VerificationCoverage.Reason.ACTIVATION_SCRIPT);
    }
    if (bytecode.isOfPytest(path)) {
      return Optional.of(VerificationCoverage.Reason.PYTEST_BYTECODE);
    }
    if (tools.isLitter(path)) {
      return Optional.of(VerificationCoverage.Reason.FILE_MANAGER);
    }
    return Optional.of(VerificationCoverage.Reason.NOT_IMPORTED)
        .filter(_ -> !importPath.includes(path));
  }

  private void checkBytecode(PythonInterpreter python, Set<String> skipped) {
    List<String> compiled =
        files.paths().stream()
            .filter(path ->
                bytecode
                    .source(path)
                    .filter(source ->
                        owners.containsKey(source)
                            || (importPath.includes(source) && !skipped.contains(source)))
                    .isPresent())
            .toList();
    for (String path : bytecode.differing(compiled, python)) {
      Optional<String> source = bytecode.source(path);
      changes.add(
          new Change(
              source.map(owners::get),
              path,
              environment
                  .finding(FindingType.INSTALLED_BYTECODE, path)
                  .naming(
                      source.map(environment::member).map(FindingHeadlineDetail.SourceFile::new))));
    }
  }

  private void addStray(FindingType rule, String path) {
    changes.add(new Change(Optional.empty(), path, environment.finding(rule, path)));
  }

  private void leaveOut(VerificationCoverage.Reason reason, String path) {
    unchecked.add(new VerificationCoverage.LeftOut(reason, path));
  }
}
