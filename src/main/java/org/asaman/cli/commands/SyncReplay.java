package org.asaman.cli.commands;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.asaman.cli.terminal.Console;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.snapshot.FileChangeProbe;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.JsonCache;
import org.asaman.host.cache.RunInputs;
import org.asaman.host.cache.TreeSnapshot;
import org.asaman.sync.SyncResult;

/// The cached output of a sync that has nothing to do. While the inputs are unchanged, the Python
/// launcher prints this output, or starts the command of `asaman run`, instead of starting a JVM.
///
/// `src/python/asaman/replay.py` reads these fields as JSON, so change both together.
///
/// @param context a hash of the inputs that only the launcher checks, such as the date
/// @param environment the absolute path of the virtual environment; empty with `--no-install`
/// @param variablePattern a regular expression for the names of the hashed environment variables
/// @param changeTimes the ctime of each path, in nanoseconds
/// @param types the result of a [FileChangeProbe.FileType] for each path
record SyncReplay(
    String context,
    String stdout,
    String stderr,
    String environment,
    String variablePattern,
    String variableHash,
    Map<String, Long> changeTimes,
    Map<String, String> types,
    List<Listing> listings) {
  /// The result of a [FileChangeProbe.Listing].
  record Listing(String folder, String glob, Map<String, String> entries) {}

  /// Caches this for the same `asaman sync` command.
  void saveForSync(DiskCacheStore store) {
    save(store, "asaman.replay.key");
  }

  /// Caches this for every `asaman run` with the same options.
  ///
  /// @param commandLength the number of arguments after the options. The launcher does not know
  ///   which options take a value, so it passes a key for each possible number
  void saveForRun(DiskCacheStore store, int commandLength) {
    save(store, "asaman.replay.run." + commandLength);
  }

  /// Does nothing unless asaman's Python launcher has passed a cache key in this system property.
  private void save(DiskCacheStore store, String keyProperty) {
    String key = System.getProperty(keyProperty, "");
    if (!key.isEmpty()) {
      var _ = JsonCache.put(store, Digest.ofUtf8(key), this);
    }
  }

  /// Describes what the next sync would do if nothing changes.
  ///
  /// @param printer prints the output of that sync to the given console
  static SyncReplay of(SyncResult.NextRun next, Console console, Consumer<Console> printer) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    printer.accept(
        console.redirectTo(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8)));
    RunInputs.Snapshot inputs = next.inputs();
    Map<String, Long> changeTimes = new LinkedHashMap<>();
    Map<String, String> types = new LinkedHashMap<>();
    List<Listing> listings = new ArrayList<>();
    for (var entry : inputs.trees().entrySet()) {
      TreeSnapshot tree = entry.getValue();
      types.put(entry.getKey().toString(), tree.rootType());
      // A file that changed during this run was seen with two different ctimes. Store the older
      // one, so that the next run detects a change and does not reuse the cached output.
      tree.changeTimes()
          .forEach((path, time) -> changeTimes.merge(path.toString(), time, Math::min));
    }
    for (var probe : inputs.probes().entrySet()) {
      Map<String, String> states = new LinkedHashMap<>();
      probe.getValue().forEach((path, state) -> states.put(path.toString(), state));
      switch (probe.getKey()) {
        case FileChangeProbe.FileType _ -> types.putAll(states);
        case FileChangeProbe.ChangeTime _ ->
            states.forEach((path, time) -> changeTimes.merge(path, Long.valueOf(time), Math::min));
        case FileChangeProbe.Listing(Path folder, String glob) ->
            listings.add(new Listing(folder.toString(), glob, states));
      }
    }
    return new SyncReplay(
        System.getProperty("asaman.replay.context", ""),
        out.toString(UTF_8),
        err.toString(UTF_8),
        next.report().environmentPath().orElse(""),
        inputs.variablePattern(),
        inputs.variableDigest().hash(),
        changeTimes,
        types,
        listings);
  }
}
