package org.asaman.apps.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.lockfile.LockKind;
import org.asaman.engine.platform.Platform;
import org.asaman.engine.request.Settings;
import org.asaman.engine.store.WholeFile;
import org.asaman.engine.system.Repair;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.SettingsFile;
import org.asaman.formats.config.SyncTable;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.ProjectRoot;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.toml.Table;
import org.asaman.formats.toml.TomlEdit;

/// What the settings lack of a request's choices.
record SettingsUpdate(Path file, TomlEdit edit) {
  private static final long LIMIT = 4L << 20;

  static SettingsUpdate of(SyncRequest request) {
    Config root = request.source().ofRoot();
    Path file = Path.of(root.orNewFile().file());
    Optional<SyncTable> table = root.tableOf(request.input());
    List<String> header =
        new SettingsFile(file.toString(), false)
            .keys(
                "sync",
                table.map(SyncTable::name).orElseGet(() -> relative(file, request.input())));

    SettingsUpdate update = new SettingsUpdate(file, new TomlEdit(header, new LinkedHashMap<>()));
    update.comparePackages(request, table);
    update.compareOptions(request);
    return update;
  }

  private void comparePackages(SyncRequest request, Optional<SyncTable> table) {
    Config settings = request.source().settings();
    LockKind kind = request.kind();
    Optional<LockKind> stated = table.map(one -> LockKind.of(one, settings));
    Selection now = request.build().packages().selection();
    Selection before = table.map(SyncTable::selection).orElse(Selection.TO_BUILD);
    set(
        "python",
        kind.pythons(),
        stated.map(LockKind::pythons).orElse(LockKind.usualPython(settings)));
    set("platform", names(kind.platforms()), names(stated.orElse(LockKind.PLAIN).platforms()));
    set("groups", sorted(now.groups()), sorted(before.groups()));
    set("all-groups", now.allGroups(), before.allGroups());
    set("extras", sorted(now.extras()), sorted(before.extras()));
    set("all-extras", now.allExtras(), before.allExtras());
    set(
        "only-binary",
        sorted(request.build().packages().onlyBinary()),
        sorted(table.map(SyncTable::onlyBinary).orElse(Set.of())));
    set("hermetic", kind.hermetic(), stated.map(LockKind::hermetic).orElse(true));
    if (kind.hermetic()) {
      set(
          "build-rules",
          Long.parseLong(kind.rules().toString()),
          table.filter(SyncTable::hermetic).map(SyncTable::buildRules).orElse(0L));
    }
    set(
        "build-deps",
        kind.fromSource() ? "source" : "binary",
        settings.option("--build-deps").orElse("binary"));
  }

  private void compareOptions(SyncRequest request) {
    Config config = request.source().settings();
    Settings asked = request.build().settings();
    Settings stated = asked.with(config);
    // With --locked, these two options leave every committed file as it is.
    if (!request.locked() || request.source().basis() != SyncProject.Basis.SETTINGS) {
      Path usual =
          config
              .option("--output")
              .map(Path::of)
              .orElse(ProjectRoot.of(request.input()).resolve("wheels"));
      set("output", relative(file, request.wheels()), relative(file, usual));
      set("no-hash", request.build().noHash(), config.option("--no-hash").isPresent());
    }
    set("source-date-epoch", Long.toString(asked.epoch()), Long.toString(stated.epoch()));
    set("repair", asked.repair().platform().isPresent(), stated.repair().platform().isPresent());
    set(
        "plat",
        asked.repair().platform().orElse(Repair.AUTO),
        stated.repair().platform().orElse(Repair.AUTO));
    set("strip", asked.repair().strip(), stated.repair().strip());
  }

  private void set(String key, Object wanted, Object stated) {
    if (!wanted.equals(stated)) {
      edit.values().put(key, wanted);
    }
  }

  private static List<String> names(List<Platform> platforms) {
    return platforms.stream().map(Platform::toString).toList();
  }

  private static List<String> sorted(Set<?> names) {
    return names.stream().map(Object::toString).sorted().toList();
  }

  private static String relative(Path file, Path path) {
    return PortablePath.between(RealPath.ofEntry(file).resolveSibling(""), RealPath.ofEntry(path));
  }

  /// Writes the choices that are new, so that they outlast a run that fails or is stopped.
  static void keep(SyncRequest request, SyncLog log) {
    SettingsUpdate update = of(request);
    if (request.isStated() && !request.locked() && !update.edit().isEmpty()) {
      log.report(update.write());
      log.memory().wrote(update.file());
    }
  }

  /// The one warning for a project whose choices stand only in its lock.
  void warn(Path lock, Listener listener) {
    listener.on(
        new Event.Warning(
            "your choice of %s rests on %s alone, so whoever edits that file can change what is installed; add this table to %s, as asaman sync --fix does:"
                .formatted(String.join(", ", edit.values().keySet()), lock, file)));
    edit.lines().forEach(line -> listener.on(new Event.Detail(line)));
  }

  /// Throws before anything is written if the file cannot take the change.
  String text() {
    return edit.applyTo(file, read(file));
  }

  SyncChange write() {
    save(file, text());
    return new SyncChange.Chosen(file, List.of(edit));
  }

  static String read(Path file) {
    return Files.exists(file) ? Table.text(file, LIMIT, "") : "";
  }

  static void save(Path file, String text) {
    try {
      WholeFile.save(file, out -> out.write(text.getBytes(UTF_8)));
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be written", e, "check its folder's permissions");
    }
  }
}
