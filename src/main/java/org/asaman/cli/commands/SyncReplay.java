package org.asaman.cli.commands;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.cli.terminal.Console;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.snapshot.FileChangeProbe;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.RunInputs;
import org.asaman.host.cache.TreeSnapshot;
import tools.jackson.databind.json.JsonMapper;

/// The cached output of a sync that has nothing to do. While the inputs are unchanged, the Python
/// launcher prints this output, or starts the command of `asaman run`, instead of starting a JVM.
///
/// `src/python/asaman/replay.py` reads these fields as JSON, so change both together.
///
/// @param context a hash of the inputs that only the launcher checks, and the date
/// @param isExact whether `--locked` would leave the environment as it is
/// @param variablePattern a regular expression for the names of the hashed environment variables
/// @param fileTimes the ctime of each path that is no folder, in nanoseconds
/// @param types the result of a [FileChangeProbe.FileType] for each path
record SyncReplay(
    String context,
    String stdout,
    String stderr,
    RunCommand.Launch launch,
    boolean isExact,
    String variablePattern,
    String variableHash,
    Map<String, Long> fileTimes,
    Map<String, Long> folderTimes,
    Map<String, String> types,
    List<Listing> listings) {
  private static final int MAX_PATTERNS = 8;

  /// The result of a [FileChangeProbe.Listing].
  record Listing(String folder, String glob, Map<String, String> entries) {}

  /// Caches this for `asaman run` with the same options, and also for the same `asaman sync`,
  /// unless that has something to try again.
  void save(DiskCacheStore store, boolean forSync, boolean forRun) {
    byte[] json = JsonMapper.shared().writeValueAsBytes(this);
    if (forSync) {
      save(store, "asaman.replay.key", json);
    }
    if (forRun) {
      save(store, "asaman.replay.run", json);
    }
  }

  /// Callers with other variables, such as an editor and a shell, each keep a snapshot. The
  /// command's own key lists the patterns from which the launcher computes their keys.
  private void save(DiskCacheStore store, String keyProperty, byte[] json) {
    String key = System.getProperty(keyProperty, "");
    if (!key.isEmpty()) {
      store.putValue(Digest.ofUtf8(key + variableHash), json);
      store.putValue(
          Digest.ofUtf8(key),
          Stream.concat(
                  Stream.of(variablePattern), store.findText(Digest.ofUtf8(key)).orElse("").lines())
              .distinct()
              .limit(MAX_PATTERNS)
              .collect(Collectors.joining("\n")));
    }
  }

  /// Describes what the next sync would do if nothing changes.
  ///
  /// @param printer prints the output of that sync to the given console
  static SyncReplay of(
      RunInputs.Snapshot inputs,
      RunCommand.Launch launch,
      boolean isExact,
      Console console,
      Consumer<Console> printer) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    printer.accept(
        console.redirectTo(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8)));
    Map<String, Long> fileTimes = new LinkedHashMap<>();
    Map<String, Long> folderTimes = new LinkedHashMap<>();
    Map<String, String> types = new LinkedHashMap<>();
    List<Listing> listings = new ArrayList<>();
    for (var probe : inputs.probes().entrySet()) {
      Map<String, String> states = new LinkedHashMap<>();
      probe.getValue().forEach((path, state) -> states.put(path.toString(), state));
      switch (probe.getKey()) {
        case FileChangeProbe.FileType _ -> types.putAll(states);
        case FileChangeProbe.ChangeTime _ ->
            states.forEach((path, time) -> fileTimes.put(path, Long.valueOf(time)));
        case FileChangeProbe.Listing(Path folder, String glob) ->
            listings.add(new Listing(folder.toString(), glob, states));
      }
    }
    // The launcher stops at the first change, so the environment comes last.
    for (var entry :
        inputs.trees().entrySet().stream()
            .sorted(Comparator.comparingInt(entry -> entry.getValue().stats().size()))
            .toList()) {
      TreeSnapshot tree = entry.getValue();
      types.putIfAbsent(entry.getKey().toString(), tree.rootType());
      // A file that changed during this run was seen with two different ctimes. Store the older
      // one, so that the next run detects a change and does not reuse the cached output.
      tree.stats()
          .forEach((path, stat) ->
              (stat.isDirectory() ? folderTimes : fileTimes)
                  .merge(path.toString(), tree.changeTime(path, stat), Math::min));
    }
    return new SyncReplay(
        System.getProperty("asaman.replay.context", ""),
        out.toString(UTF_8),
        err.toString(UTF_8),
        launch,
        isExact,
        inputs.variablePattern(),
        inputs.variableDigest().hash(),
        fileTimes,
        folderTimes,
        types,
        listings);
  }
}
