package org.asaman.engine.lock;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.engine.build.wheel.SourceToolBuilder;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.lock.file.LockedRequirement;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// Describes sdists and build tools as a lock lists them.
///
/// @param folder where the lock will lie
public record LockEntryFactory(
    Path folder,
    SourceFetcher sources,
    IndexClient buildIndex,
    BuildToolWheelProvider offered,
    SourceToolBuilder sourceTools,
    Interpreter interpreter) {
  /// The sdist as a lock describes it: its address is public, or a path on this machine; its hash
  /// is by every algorithm that the requirements use.
  DistributionFile sdist(SourcePackage source, Optional<RequirementLine> named) {
    SourcePackage.SdistFile file = source.sdist();
    URI place =
        file.url().orElseGet(() -> folder.toAbsolutePath().resolve(file.fileName()).toUri());
    SortedSet<String> algorithms = new TreeSet<>(Set.of("sha256"));
    if (named.isPresent()) {
      RequirementLine line = named.get();
      line.hashes().forEach(hash -> algorithms.add(hash.algorithm()));
      if (line.target() instanceof RequirementTarget.ArchivePath path) {
        place = path.path().toAbsolutePath().normalize().toUri();
      }
    }
    return new DistributionFile(
        file.fileName(),
        place,
        FileHasher.hashFile(sources.store().verifiedPath(file.digest()), algorithms),
        sources.uploadTime(source),
        OptionalLong.of(file.digest().size()));
  }

  /// A build tool as a lock describes it: by its sdist alone if it was built here, or else by the
  /// files that the build constraints allow.
  LockedRequirement requirement(SourcePackage user, PinnedBuildRequirement pin) {
    List<InstallerSettings.Constraint> constraints =
        user.installer().constraints(interpreter.markers());
    return new LockedRequirement(
        pin.release(),
        sourceTools
            .find(pin)
            .map(tool ->
                tool.sdist().map(source -> sdist(source, Optional.empty())).stream().toList())
            .orElseGet(() ->
                files(buildIndex, pin, offered.fetch(user.subject(), pin)).stream()
                    .filter(file ->
                        constraints.stream()
                            .allMatch(limit -> limit.allows(pin.release(), file::hasAnyHash)))
                    .toList()),
        Optional.empty());
  }

  /// Every file of the version that an index states a hash of, and the one that was installed.
  private static List<DistributionFile> files(
      IndexClient index, PinnedBuildRequirement pin, BuildToolWheel installed) {
    return index.listFiles(pin.name()).stream()
        .filter(file -> file.belongsTo(pin.release()))
        .flatMap(file -> {
          boolean here = file.filename().equals(installed.fileName());
          Set<Hash> hashes = new TreeSet<>(file.hashes());
          if (here) {
            hashes.add(Hash.sha256(installed.digest().hash()));
          }
          return hashes.isEmpty()
              ? Stream.empty()
              : Stream.of(
                  new DistributionFile(
                      file.filename(),
                      IndexClient.urlForLock(file.url()),
                      List.copyOf(hashes),
                      file.uploadTime(),
                      here ? OptionalLong.of(installed.digest().size()) : file.size()));
        })
        .distinct()
        .toList();
  }
}
