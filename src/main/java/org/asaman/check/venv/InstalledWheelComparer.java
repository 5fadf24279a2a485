package org.asaman.check.venv;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.DiskFileTree;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.input.venv.InstalledDistInfo;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.rules.FindingCollector;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.formats.wheel.WheelRecordFile;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;
import org.asaman.host.process.OperatingSystem;

/// Compares the files in a wheel with their installed copies in a virtual environment.
public final class InstalledWheelComparer {
  private final VirtualEnvironment environment;
  private final Set<String> installPaths = new HashSet<>();
  private final Map<String, VerificationFinding> findingsByPath = new TreeMap<>();
  private final List<EntryPointScript> entryPointScripts;

  public InstalledWheelComparer(
      VirtualEnvironment environment, Release release, WheelFileHashes wheel) {
    InstalledDistInfo distInfo = environment.distInfo(release);
    this.environment = environment;
    this.entryPointScripts = wheel.listEntryPointScripts(environment);
    Map<String, String> differingPathsByMember = new TreeMap<>();
    wheel
        .sha256ByPath()
        .forEach((member, sha256) ->
            resolveInstallPath(member, distInfo.sitePackagesPath())
                .filter(path -> !distInfo.isInstallerMetadata(path))
                .ifPresent(path -> {
                  installPaths.add(path);
                  // pip takes the bit from the wheel, while the uv of a sync always sets it.
                  if (WheelPath.of(member).scheme() == WheelPath.Scheme.SCRIPTS
                      && distInfo.isInstalledByAsaman()) {
                    checkExecutable(environment, path)
                        .ifPresent(finding -> findingsByPath.put(path, finding));
                  }
                  if (!environment.files().hasHash(path, sha256)) {
                    differingPathsByMember.put(member, path);
                  }
                }));
    if (!differingPathsByMember.isEmpty()) {
      try (WheelFileTree archive = WheelFileHashes.open(wheel.file())) {
        differingPathsByMember.forEach((member, path) -> checkInstalledFile(archive, member, path));
      }
    }
  }

  /// Whether a package was installed from this wheel, going by its `RECORD` and not by its files.
  public static boolean isInstalledFrom(InstalledDistInfo distInfo, WheelFileHashes wheel) {
    Map<String, WheelRecordFile.Entry> recorded = distInfo.readHashedEntries();
    return wheel.sha256ByPath().entrySet().stream()
        .allMatch(member ->
            resolveInstallPath(member.getKey(), distInfo.sitePackagesPath()).stream()
                // An installer rewrites the first line of a script.
                .filter(path ->
                    !distInfo.isInstallerMetadata(path)
                        && !path.startsWith(VirtualEnvironment.scriptsDirectory()))
                .allMatch(path ->
                    recorded.containsKey(path) && recorded.get(path).hasSha256(member.getValue())));
  }

  /// Returns a finding if a command has lost its executable bit.
  static Optional<VerificationFinding> checkExecutable(
      VirtualEnvironment environment, String path) {
    return Optional.of(path)
        .filter(_ ->
            !OperatingSystem.isWindows()
                && environment.files().isRegularFile(path)
                && !environment.files().stat(path).isExecutable())
        .map(_ ->
            environment
                .createFinding(FindingType.INSTALLED_CHANGED, path)
                .withMessageDetail(new VerificationFindingDetail.Remark("it is not executable")));
  }

  /// Returns the paths that installing the wheel would write, relative to `site-packages`.
  public static List<String> listFilesToInstall(
      VirtualEnvironment environment, WheelFileHashes wheel) {
    return Stream.concat(
            wheel.sha256ByPath().keySet().stream()
                .flatMap(
                    member -> resolveInstallPath(member, environment.sitePackagesPath()).stream()),
            wheel.listEntryPointScripts(environment).stream().map(EntryPointScript::path))
        .map(environment::relativizeToSitePackages)
        .toList();
  }

  /// Returns the path in the environment where a wheel member is installed. Returns empty for C
  /// headers, whose location depends on the installer.
  private static Optional<String> resolveInstallPath(String member, String sitePackagesPath) {
    WheelPath path = WheelPath.of(member);
    return switch (path.scheme()) {
      case ROOT, PURELIB, PLATLIB -> Optional.of(sitePackagesPath + path.installedPath());
      case SCRIPTS -> Optional.of(VirtualEnvironment.scriptsDirectory() + path.installedPath());
      case DATA -> Optional.of(path.installedPath());
      case HEADERS, UNKNOWN -> Optional.empty();
    };
  }

  /// Adds a finding for a wheel file whose installed copy is missing or modified.
  private void checkInstalledFile(WheelFileTree wheel, String pathInWheel, String installedPath) {
    DiskFileTree files = environment.files();
    if (!files.hasFile(installedPath)) {
      findingsByPath.put(
          installedPath, environment.createFinding(FindingType.INSTALLED_REMOVED, installedPath));
    } else if (files.isSymlink(installedPath)) {
      findingsByPath.put(
          installedPath, environment.createFinding(FindingType.INSTALLED_LINK, installedPath));
    } else {
      byte[] wheelContent = wheel.readFirstBytes(pathInWheel, FileTree.MAX_CONTENT_BYTES + 1);
      byte[] installedContent = files.readFirstBytes(installedPath, FileTree.MAX_CONTENT_BYTES);
      if (installedPath.startsWith(VirtualEnvironment.scriptsDirectory())
          && FileContentClassifier.decodeLatin1(wheelContent).startsWith("#!python")) {
        // Installers rewrite the shebang of a script, so that change alone is not a modification.
        installedContent =
            new InstalledScriptShebangParser(environment)
                .readWithOriginalShebang(installedPath, wheelContent)
                .orElse(installedContent);
        if (installedContent.length < FileTree.MAX_CONTENT_BYTES
            && Arrays.equals(installedContent, wheelContent)) {
          return;
        }
      }
      findingsByPath.put(
          installedPath,
          environment.createFinding(
              FindingType.INSTALLED_CHANGED,
              installedPath,
              FindingCollector.findFirstAddedLine(installedContent, wheelContent)));
    }
  }

  /// Returns the number of the wheel's files that are missing or modified in the environment.
  public int differenceCount() {
    return findingsByPath.size();
  }

  Set<String> installPaths() {
    return installPaths;
  }

  /// Returns a finding for each of the wheel's files that is missing or modified in the
  /// environment.
  Map<String, VerificationFinding> findingsByPath() {
    return findingsByPath;
  }

  List<EntryPointScript> entryPointScripts() {
    return entryPointScripts;
  }
}
