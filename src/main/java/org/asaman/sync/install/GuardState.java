package org.asaman.sync.install;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the guard knows about the last sync of one lock or requirements file.
///
/// The guard's `state.txt` has one such section for each file that shares the environment, with an
/// empty line between them. A line has a key and its values, separated by tabs. Python would take
/// several milliseconds to import a parser for JSON.
record GuardState(Map<String, List<String>> fields) {
  /// The key that starts a line of the state file. Paths in its values are relative to
  /// `site-packages`, so they stay right when the project moves.
  enum Field {
    /// The lock or requirements file.
    INPUT,
    /// That file, and those that it includes.
    FILES,
    /// The CRC-32 of those files. If it differs, the guard reads them to find new packages.
    CHECKSUM,
    /// The verified file. An installed wheel is out of date if this file lacks its hash.
    VERIFIED,
    /// The selected groups, or `*` for all.
    GROUPS,
    /// The selected extras, or `*` for all.
    EXTRAS,
    /// The packages that the sync is responsible for, even if an option has kept them out.
    SYNCED,
    /// The other packages of the lock.
    UNSYNCED,
    /// The `.dist-info` directory of each installed wheel.
    WHEELS,
    /// The SHA-256 of each of those wheels, in the same order.
    HASHES,
    /// The releases that the gate has stopped since, as `name==version`.
    STOPPED;

    private String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static final GuardState EMPTY = new GuardState(Map.of());

  static List<GuardState> parse(String text) {
    return Stream.of(text.split("\n\n")).map(GuardState::parseSection).toList();
  }

  private static GuardState parseSection(String section) {
    Map<String, List<String>> fields = new LinkedHashMap<>();
    section
        .lines()
        .map(line -> List.of(line.split("\t", -1)))
        .forEach(words -> fields.put(words.getFirst(), words.subList(1, words.size())));
    return new GuardState(fields);
  }

  static String format(List<GuardState> sections) {
    return sections.stream().map(GuardState::formatSection).collect(Collectors.joining("\n"));
  }

  private String formatSection() {
    StringBuilder text = new StringBuilder();
    fields.forEach((key, values) -> {
      text.append(key);
      values.forEach(value -> text.append('\t').append(value.replaceAll("\\p{Cntrl}", "?")));
      text.append('\n');
    });
    return text.toString();
  }

  List<String> get(Field key) {
    return fields.getOrDefault(key.text(), List.of());
  }

  GuardState with(Field key, Collection<String> values) {
    Map<String, List<String>> newFields = new LinkedHashMap<>(fields);
    newFields.put(key.text(), List.copyOf(values));
    return new GuardState(newFields);
  }

  /// Returns the hash of each installed wheel, by its `.dist-info` directory.
  Map<String, String> wheels() {
    Map<String, String> wheels = new LinkedHashMap<>();
    for (int i = 0; i < Math.min(get(Field.WHEELS).size(), get(Field.HASHES).size()); i++) {
      wheels.put(get(Field.WHEELS).get(i), get(Field.HASHES).get(i));
    }
    return wheels;
  }

  GuardState withWheels(Map<String, String> wheels) {
    return with(Field.WHEELS, wheels.keySet()).with(Field.HASHES, wheels.values());
  }

  GuardState withoutWheels(Collection<String> directories) {
    Map<String, String> wheels = wheels();
    directories.forEach(wheels::remove);
    return withWheels(wheels);
  }
}
