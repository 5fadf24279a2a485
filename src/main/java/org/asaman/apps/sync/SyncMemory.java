package org.asaman.apps.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.installer.InstallerReader;
import org.asaman.engine.lockfile.LockedInterpreter;
import org.asaman.engine.plan.ProjectPython;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.request.Settings;
import org.asaman.engine.service.BuildService;
import org.asaman.engine.store.HostFiles;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Printable;
import org.asaman.formats.project.ProjectFiles;

/// Skips a run if no file has changed since the last one that ended well. It hears the warnings of
/// a run, to repeat them.
final class SyncMemory implements Listener {
  private static final Pattern VARIABLES =
      Pattern.compile("VIRTUAL_ENV|UV_PROJECT_ENVIRONMENT|WORKON_HOME|(POETRY|PDM|PIPENV)_.*");
  private static final String END = "\0";

  private final Store store;
  private final SyncRequest request;
  private final Listener shown;
  private final Consumer<SyncChange> changes;
  private final Digest key;
  private final Map<Path, Optional<Digest>> states = new LinkedHashMap<>();
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private volatile boolean worked;

  SyncMemory(
      BuildService service, SyncRequest request, Listener shown, Consumer<SyncChange> changes) {
    this.store = service.store();
    this.request = request;
    this.shown = shown;
    this.changes = changes;
    BuildRequest build = request.build();
    Settings settings = build.settings();
    Map<String, String> variables = new TreeMap<>(service.environment());
    variables.keySet().removeIf(VARIABLES.asMatchPredicate().negate());
    // These settings may lie in many files, so they are read each time. Any Python will do for
    // that.
    String installer =
        InstallerReader.beside(
                request.input(),
                service.environment(),
                LockedInterpreter.hermetic("3.99").linuxMarkers())
            .state();
    key =
        Digest.ofUtf8(
            List.of(
                    "sync 1",
                    service.program(),
                    Path.of("").toAbsolutePath(),
                    request.input(),
                    request.wheels(),
                    request.install(),
                    build.packages().options(),
                    build.pythons(),
                    build.noHash(),
                    build.root(),
                    settings.epoch(),
                    settings.asOf(),
                    request.choice().from(),
                    settings.repair().platform(),
                    settings.repair().strip(),
                    settings.toolchain().options(),
                    variables,
                    installer)
                .toString());
  }

  /// Call it before the files are read, and again after they are written.
  void watch(Path path) {
    states.put(path, HostFiles.stateOfTree(path));
  }

  void watchOnce(Path path) {
    states.computeIfAbsent(path, HostFiles::stateOfTree);
  }

  void watchProject() {
    Stream.of(request.input(), request.lockFile(), request.verifiedFile(), request.wheels())
        .forEach(this::watch);
    ProjectFiles.ofAllGroups(request.project()).forEach(this::watch);
    for (Path folder : ProjectPython.projectFolders(request.input())) {
      Stream.of(
              "pyproject.toml",
              "asaman.toml",
              "poetry.toml",
              ".python-version",
              ".pdm-python",
              ".venv/pyvenv.cfg")
          .map(folder::resolve)
          .forEach(this::watch);
    }
  }

  void report(SyncChange change) {
    worked = true;
    changes.accept(change);
  }

  @Override
  public void on(Event event) {
    if (event instanceof Event.Warning(String text)) {
      warnings.add(Printable.of(text));
    }
    if (event instanceof Event.Finished) {
      worked = true;
    }
    shown.on(event);
  }

  /// The summary of the last run, if it still holds.
  Optional<String> find() {
    String[] parts =
        store.cached(key).map(bytes -> new String(bytes, UTF_8)).orElse("").split(END, -1);
    if (parts.length < 4 || request.choice().isUpgrade()) {
      return Optional.empty();
    }
    Stream.of(parts).skip(3).map(Path::of).forEach(this::watch);
    if (!state().equals(parts[0])) {
      return Optional.empty();
    }
    parts[2].lines().forEach(text -> shown.on(new Event.Warning(text)));
    return Optional.of(parts[1]);
  }

  /// The warnings of a build must not come again, so such a run is not kept.
  void keep(String summary) {
    if (!states.containsValue(Optional.<Digest>empty()) && (!worked || warnings.isEmpty())) {
      store.cache(
          key,
          Stream.concat(
                  Stream.of(state(), summary, String.join("\n", warnings)),
                  states.keySet().stream().map(Path::toString))
              .collect(Collectors.joining(END))
              .getBytes(UTF_8));
    }
  }

  private String state() {
    return Digest.ofUtf8(states.toString()).hash();
  }
}
