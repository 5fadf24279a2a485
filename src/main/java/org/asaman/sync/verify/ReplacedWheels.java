package org.asaman.sync.verify;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.input.LockFileBaseline;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.VerifiedFileIndex;

/// Finds the wheels that the project had at the `--since` revision, and no longer has. They show
/// which files the project really installed, whereas a new build of the old sdist may differ.
final class ReplacedWheels {
  private ReplacedWheels() {}

  /// Returns the replaced wheels that are still in git or in the cache.
  ///
  /// @param listed the revision's verified requirements file, which has the hashes of its wheels
  static List<Path> extract(
      LockFileBaseline.FileSnapshot copy,
      VerifiedFileIndex listed,
      SyncProject project,
      DiskCacheStore store) {
    SyncRequest request = project.request();
    Path folder =
        copy.file()
            .resolveSibling(
                PathCanonicalizer.resolveParent(request.input())
                    .resolveSibling("")
                    .relativize(PathCanonicalizer.of(request.output())))
            .normalize();
    List<Path> files =
        listed.notes().entrySet().stream()
            .filter(entry -> !project.listed().has(entry.getKey()))
            .flatMap(entry -> entry.getValue().stream())
            .map(note -> folder.resolve(note.fileName()))
            .toList();
    copy.revision().orElseThrow().extractFiles(files, copy.root());
    List<Path> wheels = new ArrayList<>();
    for (Path file : files) {
      WheelName name = WheelName.of(file);
      Set<Hash> hashes = listed.hashesOf(name.release());
      Optional.of(file)
          .filter(_ -> file.startsWith(copy.root()) && Files.isRegularFile(file))
          .map(store::putFile)
          .filter(digest -> hashes.contains(Hash.sha256(digest.hash())))
          .or(() ->
              hashes.size() == 1
                  ? store.findBySha256(hashes.iterator().next().hex())
                  : Optional.empty())
          .ifPresent(digest -> wheels.add(store.materializeTempFile(digest, name.fileName())));
    }
    return wheels;
  }
}
