package org.asaman.sync.install;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.check.input.venv.InstalledDistInfo;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.venv.InstalledWheelComparer;
import org.asaman.check.venv.VenvDifferences;
import org.asaman.check.venv.WheelFileHashes;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelRecordFile;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.DiskCacheStore;

/// The files that the user or a package has edited or added in an environment. `asaman run` keeps
/// them, and a sync saves a copy of each before it restores the wheels.
record LocalChanges(VirtualEnvironment environment, DiskCacheStore store) {
  /// Returns the edited files of each package that differs from its wheel or project in no other
  /// way.
  Map<Release, List<String>> findEditedPackages(
      VenvDifferences drift, Map<Release, WheelFileHashes> wheels) {
    Map<Release, List<String>> edited = new TreeMap<>();
    drift
        .findingsByRelease()
        .forEach((release, findings) -> {
          InstalledDistInfo info = environment.distInfo(release);
          WheelFileHashes wheel = wheels.get(release);
          if (wheel == null
              ? environment.firstPartyReleases().contains(release)
              : info.isInstalledByAsaman() && InstalledWheelComparer.isInstalledFrom(info, wheel)) {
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

  /// Returns a package's changed files, except those that another installed package has overwritten
  /// with its own.
  private List<String> listEditedFiles(Release release) {
    Set<String> paths = new TreeSet<>(environment.distInfo(release).listEditedFiles());
    for (InstalledDistInfo other :
        paths.isEmpty() ? List.<InstalledDistInfo>of() : environment.packages()) {
      Map<String, WheelRecordFile.Entry> recorded = other.readHashedEntries();
      paths.removeIf(path ->
          recorded.containsKey(path)
              && recorded.get(path).hasSha256(environment.files().sha256(path)));
    }
    return paths.stream().map(environment::relativizeToSitePackages).toList();
  }

  /// Saves the edited files of a package, and returns the warnings to show if it is replaced.
  List<Message> saveEdits(Release release) {
    return listEditedFiles(release).stream().map(path -> save("the edited", path)).toList();
  }

  /// Saves and deletes the modules that have appeared inside a package, such as the tables of a
  /// parser. Returns a warning for each.
  ///
  /// @param ownFiles the files that asaman has installed, also those that this run has removed
  List<Message> removeGenerated(List<VerificationFinding> strays, Set<String> ownFiles) {
    List<Message> warnings = new ArrayList<>();
    for (VerificationFinding stray : strays) {
      Path file = environment.sitePackages().resolve(stray.path());
      if (stray.type() == FindingType.INSTALLED_STRAY
          && isInPackage(ArchiveMemberPaths.parent(stray.path()), ownFiles)
          && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
        warnings.add(save("the added", stray.path()));
        EnvironmentCleanup.delete(file);
      }
    }
    return warnings;
  }

  private static boolean isInPackage(String directory, Set<String> ownFiles) {
    return !directory.isEmpty()
        && !directory.startsWith("..")
        && (ownFiles.contains(directory + "/__init__.py")
            || isInPackage(ArchiveMemberPaths.parent(directory), ownFiles));
  }

  /// Whether uv would follow this link while it installs the wheels or removes a package.
  boolean isInTheWay(String link, Collection<WheelFileHashes> wheels) {
    return Stream.concat(
            wheels.stream()
                .flatMap(wheel ->
                    InstalledWheelComparer.listFilesToInstall(environment, wheel).stream()),
            environment.packages().stream()
                .flatMap(info -> info.readHashedEntries().keySet().stream())
                .map(environment::relativizeToSitePackages))
        .anyMatch(path -> (path + "/").startsWith(link + "/"));
  }

  private Message save(String kind, String path) {
    return Message.of("removing " + kind + " " + path + " from " + environment.root())
        .withDetail("saved a copy as " + store.backUp(environment.sitePackages().resolve(path)));
  }
}
