package org.asaman.apps.sync;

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

/// The files that a first run leaves for the user to commit.
final class NewFiles {
  private NewFiles() {}

  static SyncChange.ToCommit of(
      SyncRequest request, List<SyncedWheel> wheels, Map<String, String> environment) {
    Map<Path, Path> shownAs = new LinkedHashMap<>();
    Stream.of(
            Path.of(request.source().ofRoot().orNewFile().file()),
            request.lockFile(),
            request.verifiedFile())
        .filter(Files::exists)
        .forEach(file -> shownAs.put(file, file));
    for (SyncedWheel wheel : request.supply().hasPlaces() ? List.<SyncedWheel>of() : wheels) {
      Path file = request.wheels().resolve(wheel.name().fileName());
      shownAs.put(file, request.wheels());
      shownAs.put(WheelFolder.record(file), request.wheels());
    }
    Set<Path> ignored = new LinkedHashSet<>();
    Set<String> rules = new LinkedHashSet<>();
    Map<String, Path> byName = new LinkedHashMap<>();
    shownAs.forEach(
        (file, shown) -> byName.put(file.toAbsolutePath().normalize().toString(), shown));
    // Each match has four fields: the file of the rule, its line, its pattern, and the path.
    String[] fields = matches(request.project(), byName.keySet(), environment).split("\0");
    for (int at = 0; at + 3 < fields.length; at += 4) {
      if (!fields[at + 2].startsWith("!") && byName.containsKey(fields[at + 3])) {
        ignored.add(byName.get(fields[at + 3]));
        rules.add(fields[at] + ":" + fields[at + 1]);
      }
    }
    return new SyncChange.ToCommit(
        shownAs.values().stream().distinct().toList(),
        ignored.isEmpty()
            ? Optional.empty()
            : Optional.of(new SyncChange.Ignored(List.copyOf(ignored), List.copyOf(rules))));
  }

  private static String matches(Path project, Set<String> files, Map<String, String> environment) {
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    try {
      new Git(project.toAbsolutePath(), environment, Duration.ofMinutes(1), Table.LOCK_LIMIT)
          .stream(
              String.join("\0", files) + "\0",
              in -> in.transferTo(answer),
              "check-ignore",
              "-z",
              "--verbose",
              "--stdin");
    } catch (AsamanException _) {
      // git also fails if it ignores nothing, or if this is no repository.
    }
    return answer.toString(StandardCharsets.UTF_8);
  }
}
