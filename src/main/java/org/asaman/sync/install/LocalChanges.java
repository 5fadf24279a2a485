package org.asaman.sync.install;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.check.input.venv.InstalledDistInfo;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.venv.InstalledWheelComparer;
import org.asaman.check.venv.OverwrittenFile;
import org.asaman.check.venv.VenvDifferences;
import org.asaman.check.venv.WheelFileHashes;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressListener;

/// The files that the user or a package has edited or added in an environment. `asaman run` keeps
/// them, and a sync saves a copy of each before it restores the wheels.
record LocalChanges(VirtualEnvironment environment, VenvDifferences drift) {
  /// Returns the edited files of each package that differs from its wheel in no other way.
  Map<Release, List<String>> findEditedPackages(Map<Release, WheelFileHashes> wheels) {
    Map<Release, List<String>> edited = new TreeMap<>();
    drift
        .findingsByRelease()
        .forEach((release, findings) -> {
          InstalledDistInfo info = environment.distInfo(release);
          WheelFileHashes wheel = wheels.get(release);
          if (wheel != null
              && info.isInstalledByAsaman()
              && InstalledWheelComparer.isInstalledFrom(info, wheel)) {
            List<String> paths = listEditedFiles(release);
            if (!paths.isEmpty()
                && findings.stream()
                    .allMatch(finding ->
                        paths.contains(finding.path()) || VenvDifferences.isBytecode(finding))) {
              edited.put(release, paths);
            }
          }
        });
    return edited;
  }

  private List<String> listEditedFiles(Release release) {
    Set<String> overwritten =
        drift.overwrittenFiles().stream().map(OverwrittenFile::path).collect(Collectors.toSet());
    return environment.distInfo(release).listEditedFiles().stream()
        .map(environment::relativizeToSitePackages)
        .filter(path -> !overwritten.contains(path))
        .toList();
  }

  /// Saves the edited files of packages that are about to be replaced or removed.
  void saveEdits(List<Release> releases, DiskCacheStore store, ProgressListener listener) {
    for (Release release : releases) {
      listEditedFiles(release).forEach(path -> save("the edited", path, store, listener));
    }
  }

  /// Saves and deletes the modules that have appeared inside the packages of these wheels, such as
  /// the tables of a parser. Returns whether there were any.
  boolean removeGenerated(
      List<VerificationFinding> strays,
      Set<Release> releases,
      DiskCacheStore store,
      ProgressListener listener) {
    if (strays.isEmpty()) {
      return false;
    }
    Set<String> packages =
        environment.releases().stream()
            .filter(releases::contains)
            .flatMap(release -> environment.listInstalledFiles(release).stream())
            .filter(path -> !path.startsWith("../") && !WheelPath.isInDistInfo(path))
            .map(ArchiveMemberPaths::topLevelDirectory)
            .filter(directory -> !directory.isEmpty())
            .collect(Collectors.toSet());
    List<String> paths =
        strays.stream()
            .filter(stray -> stray.type() == FindingType.INSTALLED_STRAY)
            .map(VerificationFinding::path)
            .filter(path ->
                packages.contains(ArchiveMemberPaths.topLevelDirectory(path))
                    && Files.isRegularFile(
                        environment.sitePackages().resolve(path), LinkOption.NOFOLLOW_LINKS))
            .toList();
    for (String path : paths) {
      save("the added", path, store, listener);
      EnvironmentCleanup.delete(environment.sitePackages().resolve(path));
    }
    return !paths.isEmpty();
  }

  private void save(String kind, String path, DiskCacheStore store, ProgressListener listener) {
    listener.warn(
        Message.of("removing " + kind + " " + path + " from " + environment.root())
            .withDetail(
                "saved a copy as " + store.backUp(environment.sitePackages().resolve(path))));
  }
}
