package org.asaman.sync.write;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.git.Git;
import org.asaman.engine.output.WheelFolder;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.toml.Table;
import org.asaman.sync.log.SyncChange;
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
            Path.of(request.layout().rootSettings().orNewFile().file()),
            request.lockFile(),
            request.verifiedFile())
        .filter(Files::exists)
        .forEach(file -> displayed.put(file, file));
    for (WheelFile wheel : request.sources().hasWheelhouse() ? List.<WheelFile>of() : wheels) {
      Path file = request.output().resolve(wheel.fileName());
      displayed.put(file, request.output());
      displayed.put(WheelFolder.record(file), request.output());
    }
    Set<Path> ignored = new LinkedHashSet<>();
    Set<String> rules = new LinkedHashSet<>();
    Map<String, Path> byName = new LinkedHashMap<>();
    displayed.forEach(
        (file, label) -> byName.put(file.toAbsolutePath().normalize().toString(), label));
    // Each match has four fields: the file of the rule, its line, its pattern, and the path.
    String[] fields = matches(request.root(), byName.keySet(), environment).split("\0");
    for (int at = 0; at + 3 < fields.length; at += 4) {
      if (!fields[at + 2].startsWith("!") && byName.containsKey(fields[at + 3])) {
        ignored.add(byName.get(fields[at + 3]));
        rules.add(fields[at] + ":" + fields[at + 1]);
      }
    }
    return new SyncChange.ToCommit(
        displayed.values().stream().distinct().toList(),
        ignored.isEmpty()
            ? Optional.empty()
            : Optional.of(new SyncChange.Ignored(List.copyOf(ignored), List.copyOf(rules))));
  }

  private static String matches(Path project, Set<String> files, Map<String, String> environment) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    try {
      new Git(project.toAbsolutePath(), environment, Duration.ofMinutes(1), Table.LOCK_LIMIT)
          .stream(
              String.join("\0", files) + "\0",
              in -> in.transferTo(output),
              "check-ignore",
              "-z",
              "--verbose",
              "--stdin");
    } catch (AsamanException _) {
      // git also fails if it ignores nothing, or if this is no repository.
    }
    return output.toString(StandardCharsets.UTF_8);
  }
}
