package org.asaman.formats.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.PackageConfig.ExtraSource;
import org.asaman.formats.config.PackageConfig.Patch;
import org.asaman.formats.config.PackageSetting.Locked;
import org.asaman.formats.config.PackageSetting.NotLocked;
import org.asaman.formats.config.PackageSetting.Stage;
import org.asaman.formats.toml.TomlLiterals;
import org.asaman.formats.wheel.BuildTag;

/// Declares every per-package setting. Parsing, merging and locking follow from these declarations.
///
/// Do not reorder them: within a [Stage], locks and cache keys list settings in this order.
public final class PackageSettings {
  private static final List<PackageSetting<?>> DECLARED = new ArrayList<>();

  /// Replaces all build requirements of the source and its backend.
  public static final PackageSetting<Optional<List<String>>> BUILD_REQUIRES =
      declare(
          "build-requires",
          Stage.BUILD,
          Optional.empty(),
          optional(PackageTable::requirements),
          lastWins(),
          new Locked<>(
              value -> value.stream().map(tools -> "build-requires " + String.join(", ", tools)),
              (order, value) ->
                  value.map(tools -> order.sortCommaSeparated("build-requires", tools))));

  /// Adds build requirements.
  public static final PackageSetting<List<String>> EXTRA_BUILD_REQUIRES =
      declare(
          "extra-build-requires",
          Stage.BUILD,
          List.of(),
          PackageTable::requirements,
          PackageSettings::append,
          new Locked<>(
              tools -> tools.stream().map("extra-build-requires "::concat),
              (order, tools) -> order.sortLines(tools, "extra-build-requires "::concat)));

  public static final PackageSetting<SortedMap<String, String>> ENVIRONMENT =
      declare(
          "environment",
          Stage.BUILD,
          Collections.emptySortedMap(),
          PackageTable::environment,
          PackageConfig::merged,
          new Locked<>(
              variables -> lines(variables, (name, value) -> "environment " + name + "=" + value)));

  /// Options for the backend. Several values of one key keep their order.
  public static final PackageSetting<SortedMap<String, List<String>>> CONFIG_SETTINGS =
      declare(
          "config-settings",
          Stage.BUILD,
          Collections.emptySortedMap(),
          PackageTable::configSettings,
          PackageConfig::merged,
          new Locked<>(options ->
              lines(
                  options,
                  (key, values) ->
                      "config-settings " + TomlLiterals.key(key) + " = " + TomlLiterals.array(values))));

  public static final PackageSetting<List<Patch>> PATCHES =
      declare(
          "patches",
          Stage.PREPARE,
          List.of(),
          PackageTable::patches,
          PackageSettings::append,
          new Locked<>(patches -> patches.stream().map(Patch::fact)));

  public static final PackageSetting<List<ExtraSource>> SOURCES =
      declare(
          "sources",
          Stage.FETCH,
          List.of(),
          PackageTable::sources,
          PackageSettings::append,
          new Locked<>(
              sources -> sources.stream().map(ExtraSource::fact), LockOrderSorter::sortSources));

  /// The subdirectory of the source that is built, '/'-separated.
  public static final PackageSetting<String> DIRECTORY =
      declare(
          "directory",
          Stage.PREPARE,
          "",
          PackageTable::sourcePath,
          lastWins(),
          new Locked<>(directory -> Stream.of("directory " + directory)));

  public static final PackageSetting<Optional<Duration>> TIMEOUT =
      declare(
          "timeout",
          Stage.BUILD,
          Optional.empty(),
          (table, _) -> ConfigReader.timeout(table.toml()),
          lastWins(),
          new NotLocked<>("it only decides whether a build finishes"));

  public static final PackageSetting<Boolean> ALLOW_NETWORK =
      declare(
          "allow-network",
          Stage.BUILD,
          false,
          (table, key) -> table.toml().isTrue(key),
          Boolean::logicalOr,
          new Locked<>(_ -> Stream.of("allow-network")));

  /// The conda-forge packages that a hermetic build gets. `!NAME` excludes one, and an empty list
  /// excludes all that asaman detects.
  public static final PackageSetting<Optional<List<String>>> LIBRARIES =
      declare(
          "libraries",
          Stage.BUILD,
          Optional.empty(),
          optional(PackageTable::libraries),
          PackageSettings::appendOrClear,
          lockedAsUnorderedArray("libraries"));

  /// Maps files and directories of the pinned packages to their paths in the wheel.
  public static final PackageSetting<Optional<SortedMap<String, String>>> INCLUDE =
      declare(
          "include",
          Stage.WHEEL,
          Optional.empty(),
          optional(PackageTable::includedPaths),
          lastWins(),
          new Locked<>(paths ->
              lines(
                  paths.orElseThrow(),
                  (from, to) -> "include " + TomlLiterals.string(from) + " = " + TomlLiterals.string(to))));

  /// Libraries, or conda-forge packages, that are not bundled.
  public static final PackageSetting<Optional<List<String>>> SYSTEM_LIBRARIES =
      declare(
          "system-libraries",
          Stage.WHEEL,
          Optional.empty(),
          optional(PackageTable::systemLibraries),
          lastWins(),
          lockedAsUnorderedArray("system-libraries"));

  public static final PackageSetting<Optional<BuildTag>> BUILD_TAG =
      declare(
          "build-tag",
          Stage.WHEEL,
          Optional.empty(),
          optional(PackageTable::buildTag),
          lastWins(),
          new Locked<>(value -> value.stream().map(tag -> "build-tag " + tag)));

  /// The modules that the load test imports.
  public static final PackageSetting<Optional<List<String>>> IMPORTS =
      declare(
          "imports",
          Stage.WHEEL,
          Optional.empty(),
          optional(PackageTable::modules),
          lastWins(),
          new NotLocked<>("the load test only reads the finished wheel"));

  private PackageSettings() {}

  /// Returns all settings in declaration order.
  static List<PackageSetting<?>> all() {
    return Collections.unmodifiableList(DECLARED);
  }

  /// Returns the keys of the matching settings, separated by spaces.
  static String keys(Predicate<PackageSetting<?>> filter) {
    return DECLARED.stream()
        .filter(filter)
        .map(PackageSetting::key)
        .collect(Collectors.joining(" "));
  }

  private static <T> PackageSetting<T> declare(
      String key,
      Stage stage,
      T defaultValue,
      PackageSetting.Parser<T> parser,
      BinaryOperator<T> merge,
      PackageSetting.Locking<T> locking) {
    PackageSetting<T> setting =
        new PackageSetting<>(key, stage, defaultValue, parser, merge, locking);
    DECLARED.add(setting);
    return setting;
  }

  private static <T> PackageSetting.Parser<Optional<T>> optional(PackageSetting.Parser<T> parser) {
    return (table, key) -> Optional.of(parser.parse(table, key));
  }

  private static <T> BinaryOperator<T> lastWins() {
    return (_, later) -> later;
  }

  private static <T> List<T> append(List<T> earlier, List<T> later) {
    return Stream.concat(earlier.stream(), later.stream()).toList();
  }

  private static Optional<List<String>> appendOrClear(
      Optional<List<String>> earlier, Optional<List<String>> later) {
    return later.map(names -> names.isEmpty() ? names : append(earlier.orElse(List.of()), names));
  }

  private static Locked<Optional<List<String>>> lockedAsUnorderedArray(String key) {
    return new Locked<>(
        value -> value.stream().map(names -> key + " " + TomlLiterals.array(names)),
        (order, value) -> value.map(names -> order.sortArray(key, names)));
  }

  private static <V> Stream<String> lines(
      Map<String, V> entries, BiFunction<String, V, String> format) {
    return entries.entrySet().stream().map(entry -> format.apply(entry.getKey(), entry.getValue()));
  }
}
