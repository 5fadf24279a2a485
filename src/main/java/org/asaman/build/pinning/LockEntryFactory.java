package org.asaman.build.pinning;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.asaman.build.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.build.lock.file.LockedBuildRequirement;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.wheel.BuildToolWheelBuilder;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.FileHasher;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.python.PythonInterpreter;

/// Creates the build lock's entries for sdists and build tools.
public record LockEntryFactory(
    Path lockFolder,
    SourceFetcher sourceFetcher,
    PackageIndexClient buildIndex,
    BuildToolWheelProvider wheelProvider,
    BuildToolWheelBuilder sourceToolBuilder,
    PythonInterpreter interpreter) {
  /// Describes an sdist for the build lock: its URL or local path, size and hashes. SHA-256 is
  /// always included. If the requirement uses another algorithm, as in `--hash=sha512:...`, that
  /// hash is included too.
  DistributionFile sdistEntry(SourcePackage source, Optional<RequirementLine> requirement) {
    SourcePackage.SdistFile file = source.sdist();
    URI url =
        file.url().orElseGet(() -> lockFolder.toAbsolutePath().resolve(file.fileName()).toUri());
    SortedSet<String> algorithms = new TreeSet<>(Set.of("sha256"));
    if (requirement.isPresent()) {
      RequirementLine line = requirement.get();
      line.hashes().forEach(hash -> algorithms.add(hash.algorithm()));
      if (line.target() instanceof RequirementTarget.ArchivePath path) {
        url = path.path().toAbsolutePath().normalize().toUri();
      }
    }
    return new DistributionFile(
        file.fileName(),
        url,
        FileHasher.hashFile(sourceFetcher.store().verifiedPath(file.digest()), algorithms),
        sourceFetcher.findUploadTime(source),
        OptionalLong.of(file.digest().size()));
  }

  /// Creates the build lock's entry for one of a package's build tools, such as setuptools.
  ///
  /// If asaman built the tool from source, the entry lists only the tool's sdist. Otherwise it
  /// lists all published files of the pinned version that satisfy the user's build constraints.
  LockedBuildRequirement toolEntry(SourcePackage dependent, PinnedBuildRequirement pin) {
    List<InstallerBuildSettings.Constraint> constraints =
        dependent.installer().constraints(interpreter.markers());
    Optional<BuildToolWheelBuilder.LocalTool> localTool = sourceToolBuilder.find(pin);
    List<DistributionFile> files = new ArrayList<>();
    if (localTool.isPresent()) {
      localTool.get().sdist().ifPresent(source -> files.add(sdistEntry(source, Optional.empty())));
    } else {
      files.addAll(listIndexFiles(pin, wheelProvider.fetch(dependent.subject(), pin)));
      for (InstallerBuildSettings.Constraint constraint : constraints) {
        files.removeIf(file -> !constraint.allows(pin.release(), file::hasAnyHash));
      }
    }
    return new LockedBuildRequirement(pin.release(), files, Optional.empty());
  }

  /// Lists a build tool's wheels and sdists on the package index, skipping files whose hash is
  /// unknown.
  ///
  /// The hash of `installedWheel` is always known, because asaman has downloaded that file.
  private List<DistributionFile> listIndexFiles(
      PinnedBuildRequirement pin, BuildToolWheel installedWheel) {
    List<DistributionFile> files = new ArrayList<>();
    for (DistributionFile file : buildIndex.listFiles(pin.release())) {
      Set<Hash> hashes = new TreeSet<>(file.hashes());
      OptionalLong size = file.size();
      if (file.filename().equals(installedWheel.fileName())) {
        hashes.add(Hash.sha256(installedWheel.digest().hash()));
        size = OptionalLong.of(installedWheel.digest().size());
      }
      if (!hashes.isEmpty()) {
        URI url = PackageIndexClient.urlForLock(file.url());
        files.add(
            new DistributionFile(
                file.filename(), url, List.copyOf(hashes), file.uploadTime(), size));
      }
    }
    return files.stream().distinct().toList();
  }
}
