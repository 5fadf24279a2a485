package org.asaman.sync.write;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.read.ProjectGit;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelFile;

/// Lists the files that the user should commit after a first sync, and finds those that git
/// ignores.
final class FilesToCommit {
  private FilesToCommit() {}

  static SyncChange.ToCommit of(
      SyncRequest request, List<WheelFile> wheels, Map<String, String> environment) {
    Map<Path, Path> displayed = new LinkedHashMap<>();
    Stream.of(
            Path.of(request.layout().rootSettings().orDefaultIfFileMissing().file()),
            request.lockFile(),
            request.verifiedFile())
        .filter(Files::exists)
        .forEach(file -> displayed.put(file, file));
    for (WheelFile wheel : request.sources().hasWheelhouse() ? List.<WheelFile>of() : wheels) {
      Path file = request.output().resolve(wheel.fileName());
      displayed.put(file, request.output());
    }
    Map<Path, String> ignored =
        new ProjectGit(request.root(), environment).ignored(displayed.keySet());
    return new SyncChange.ToCommit(
        displayed.values().stream().distinct().toList(),
        ignored.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new SyncChange.Ignored(
                    ignored.keySet().stream().map(displayed::get).distinct().toList(),
                    ignored.values().stream().distinct().toList(),
                    ignored.keySet().stream().map(displayed::get).anyMatch(request.output()::equals)
                        ? OwnPackageCheck.of(request.output(), environment)
                            .map(OwnPackageCheck::hintsBeforeCommitting)
                            .orElse(List.of())
                        : List.of())));
  }
}
