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
  private static final List<PackageSetting<?>> DECLARATIONS = new ArrayList<>();

  /// Replaces all build requirements that the source declares or its backend requests.
  public static final PackageSetting<Optional<List<String>>> BUILD_REQUIRES =
      declare(
          "build-requires",
          Stage.BUILD,
          Optional.empty(),
          optional(PackageTable::parseRequirements),
          PackageSettings::lastWins,
          new Locked<>(
              value ->
                  value.stream()
                      .map(requirements -> "build-requires " + String.join(", ", requirements)),
              (sorter, value) ->
                  value.map(
                      requirements -> sorter.sortCommaSeparated("build-requires", requirements))));

  /// Adds build requirements to those that the source declares.
  public static final PackageSetting<List<String>> EXTRA_BUILD_REQUIRES =
      declare(
          "extra-build-requires",
          Stage.BUILD,
          List.of(),
          PackageTable::parseRequirements,
          PackageSettings::append,
          new Locked<>(
              requirements -> requirements.stream().map("extra-build-requires "::concat),
              (sorter, requirements) ->
                  sorter.sortLines(requirements, "extra-build-requires "::concat)));

  public static final PackageSetting<SortedMap<String, String>> ENVIRONMENT =
      declare(
          "environment",
          Stage.BUILD,
          Collections.emptySortedMap(),
          PackageTable::parseEnvironment,
          PackageConfig::mergeMaps,
          new Locked<>(variables ->
              formatEntries(variables, (name, value) -> "environment " + name + "=" + value)));

  /// The PEP 517 config settings for the build backend. Multiple values of one key keep their
  /// order.
  public static final PackageSetting<SortedMap<String, List<String>>> CONFIG_SETTINGS =
      declare(
          "config-settings",
          Stage.BUILD,
          Collections.emptySortedMap(),
          PackageTable::parseConfigSettings,
          PackageConfig::mergeMaps,
          new Locked<>(options ->
              formatEntries(
                  options,
                  (key, values) ->
                      "config-settings "
                          + TomlLiterals.key(key)
                          + " = "
                          + TomlLiterals.array(values))));

  public static final PackageSetting<List<Patch>> PATCHES =
      declare(
          "patches",
          Stage.PREPARE,
          List.of(),
          PackageTable::parsePatches,
          PackageSettings::append,
          new Locked<>(patches -> patches.stream().map(Patch::lockLine)));

  public static final PackageSetting<List<ExtraSource>> SOURCES =
      declare(
          "sources",
          Stage.FETCH,
          List.of(),
          PackageTable::parseSources,
          PackageSettings::append,
          new Locked<>(
              sources -> sources.stream().map(ExtraSource::lockLine),
              LockOrderSorter::sortSources));

  /// The subdirectory of the source that is built, '/'-separated.
  public static final PackageSetting<String> DIRECTORY =
      declare(
          "directory",
          Stage.PREPARE,
          "",
          PackageTable::parseSourcePath,
          PackageSettings::lastWins,
          new Locked<>(directory -> Stream.of("directory " + directory)));

  public static final PackageSetting<Optional<Duration>> TIMEOUT =
      declare(
          "timeout",
          Stage.BUILD,
          Optional.empty(),
          (table, _) -> ConfigReader.parseTimeout(table.toml()),
          PackageSettings::lastWins,
          new NotLocked<>("it only decides whether a build finishes"));

  public static final PackageSetting<Boolean> ALLOW_NETWORK =
      declare(
          "allow-network",
          Stage.BUILD,
          false,
          (table, key) -> table.toml().isTrue(key),
          Boolean::logicalOr,
          new Locked<>(_ -> Stream.of("allow-network")));

  /// The conda-forge packages to install for a hermetic build. `!NAME` excludes a package, and an
  /// empty list excludes all automatically detected ones.
  public static final PackageSetting<Optional<List<String>>> LIBRARIES =
      declare(
          "libraries",
          Stage.BUILD,
          Optional.empty(),
          optional(PackageTable::parseLibraries),
          PackageSettings::appendOrClear,
          lockedAsUnorderedArray("libraries"));

  /// The files and directories to copy from the pinned conda packages into the wheel, mapped to
  /// their paths in the wheel.
  public static final PackageSetting<Optional<SortedMap<String, String>>> INCLUDE =
      declare(
          "include",
          Stage.WHEEL,
          Optional.empty(),
          optional(PackageTable::parseIncludedPaths),
          PackageSettings::lastWins,
          new Locked<>(paths ->
              formatEntries(
                  paths.orElseThrow(),
                  (from, to) ->
                      "include " + TomlLiterals.string(from) + " = " + TomlLiterals.string(to))));

  /// The shared libraries or conda-forge packages that must not be bundled into the wheel.
  public static final PackageSetting<Optional<List<String>>> SYSTEM_LIBRARIES =
      declare(
          "system-libraries",
          Stage.WHEEL,
          Optional.empty(),
          optional(PackageTable::parseSystemLibraries),
          PackageSettings::lastWins,
          lockedAsUnorderedArray("system-libraries"));

  public static final PackageSetting<Optional<BuildTag>> BUILD_TAG =
      declare(
          "build-tag",
          Stage.WHEEL,
          Optional.empty(),
          optional(PackageTable::parseBuildTag),
          PackageSettings::lastWins,
          new Locked<>(value -> value.stream().map(tag -> "build-tag " + tag)));

  /// The modules to import when testing that the built wheel loads.
  public static final PackageSetting<Optional<List<String>>> IMPORTS =
      declare(
          "imports",
          Stage.WHEEL,
          Optional.empty(),
          optional(PackageTable::parseModules),
          PackageSettings::lastWins,
          new NotLocked<>("the load test only reads the finished wheel"));

  private PackageSettings() {}

  /// Returns all settings in declaration order.
  static List<PackageSetting<?>> all() {
    return Collections.unmodifiableList(DECLARATIONS);
  }

  /// Returns the keys of the matching settings, separated by spaces.
  static String keys(Predicate<PackageSetting<?>> filter) {
    return DECLARATIONS.stream()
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
    DECLARATIONS.add(setting);
    return setting;
  }

  private static <T> PackageSetting.Parser<Optional<T>> optional(PackageSetting.Parser<T> parser) {
    return (table, key) -> Optional.of(parser.parse(table, key));
  }

  private static <T> T lastWins(T unusedEarlier, T later) {
    return later;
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
        (sorter, value) -> value.map(names -> sorter.sortArray(key, names)));
  }

  private static <V> Stream<String> formatEntries(
      Map<String, V> entries, BiFunction<String, V, String> format) {
    return entries.entrySet().stream().map(entry -> format.apply(entry.getKey(), entry.getValue()));
  }
}
