package org.asaman.formats.toml;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SpellingSuggester;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.NetworkShares;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.text.TextDecoder;
import org.asaman.formats.toml.TomlNode.Array;
import org.asaman.formats.toml.TomlNode.Table;
import org.jspecify.annotations.Nullable;
import org.tomlj.Toml;

/// Provides typed access to a table of a TOML 1.1 file.
///
/// A missing required key or a value of the wrong type throws an error with file, line and column.
/// A `key` parameter is always a single key, never a dotted path.
///
/// Do not reword the type errors. Older entries in `asaman-accepted.toml` contain the hash of such
/// messages about an sdist's `pyproject.toml`.
public final class TomlTableReader {
  /// The size limit for lock files. Parsing needs about 50 times the file's size in memory.
  public static final long MAX_LOCK_BYTES = 16L << 20;

  private final String file;
  private final TomlNode node;
  private final Map<String, TomlNode> entries;

  private TomlTableReader(String file, TomlNode node) {
    this.file = file;
    this.node = node;
    this.entries = ((Table) node.value()).entries();
  }

  /// Parses a file of at most `maxBytes` and returns its root table.
  ///
  /// @param hints the advice to print if the file cannot be read or parsed
  public static TomlTableReader read(Path file, long maxBytes, Hint... hints) {
    InputFile input = InputFile.of(file);
    TomlNode root =
        input.parse(
            List.of(TomlNode.class, input.size() > maxBytes),
            () -> parse(file.toString(), readText(file, maxBytes, hints), hints).node);
    return new TomlTableReader(file.toString(), root);
  }

  /// Reads a file of at most `maxBytes` without parsing it. TOML allows only UTF-8.
  public static String readText(Path file, long maxBytes, Hint... hints) {
    InputFile input = InputFile.of(file);
    try {
      if (!input.isRegularFile()) {
        throw fileError(
            file,
            Message.of(input.exists() ? "the path is not a file" : "file not found", hints),
            Hint.of("check that this path is a TOML file, not a directory or a broken link"));
      }
      if (input.size() > maxBytes) {
        throw fileError(
            file,
            Message.of("the file is larger than " + (maxBytes >> 20) + " MiB", hints),
            Hint.of("check that it is the right file, and shorten it: the limit cannot be raised"));
      }
      byte[] content = input.read((int) maxBytes);
      return ExceptionTranslator.parse(
          () -> TextDecoder.decodeAs(content, UTF_8), cause -> encodingError(file, cause, hints));
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be read", e, hints);
    }
  }

  private static AsamanException encodingError(Path file, String cause, Hint... hints) {
    Message message = Message.of("the file is not UTF-8", hints);
    return AsamanException.badFile(
        file,
        message.withCause(cause).withHints(Hint.onlyIf(hints.length == 0, "save it as UTF-8")),
        message);
  }

  /// Returns an error for which the terminal shows `defaultHint` if `message` has no hints.
  private static AsamanException fileError(Path file, Message message, Hint defaultHint) {
    return AsamanException.badFile(
        file, message.hints().isEmpty() ? message.withHints(defaultHint) : message, message);
  }

  /// Parses `text` and returns its root table. Errors report `file` as their location.
  public static TomlTableReader parse(String file, String text, Hint... hints) {
    return new TomlTableReader(
        file, ParsedTomlCache.get(text, () -> TomlTextParser.parse(file, text, hints)));
  }

  /// Returns a table with one string, such as the value of an environment variable.
  public static TomlTableReader of(String location, String key, String value) {
    return new TomlTableReader(
        location, new TomlNode(new Table(Map.of(key, new TomlNode(value, 1, 1))), 1, 1));
  }

  /// Parses possibly corrupt TOML without throwing, and omits whatever cannot be parsed. Of a long
  /// corrupt text, it keeps only the lines that are valid by themselves. Line numbers may then be
  /// wrong.
  public static TomlTableReader parseLeniently(String file, String text) {
    return new TomlTableReader(file, TomlTextParser.parseLeniently(text));
  }

  public String file() {
    return file;
  }

  public int line() {
    return node.line();
  }

  /// Returns the table's keys in file order.
  public List<String> keys() {
    return List.copyOf(entries.keySet());
  }

  /// Serializes selected keys of this table as a TOML document.
  ///
  /// @param includedKeys the top-level keys to include
  /// @param excludedKeys the keys to omit, also from nested tables
  public String toToml(Set<String> includedKeys, Set<String> excludedKeys) {
    return toToml((path, _) ->
        includedKeys.contains(path.getFirst()) && !excludedKeys.contains(path.getLast()));
  }

  /// Serializes these keys as a TOML document, each from the first table that has it.
  public static String mergeToToml(List<TomlTableReader> tables, List<String> keys) {
    Map<String, Object> values = new TreeMap<>();
    tables
        .reversed()
        .forEach(table ->
            values.putAll(
                table.toFilteredMap(List.of(), (path, _) -> keys.contains(path.getFirst()))));
    return Toml.toToml(values);
  }

  /// Serializes the keys that `filter` accepts as a TOML document.
  ///
  /// @param filter receives each key's path and the table that contains the key
  public String toToml(BiPredicate<List<String>, TomlTableReader> filter) {
    return Toml.toToml(toFilteredMap(List.of(), filter));
  }

  private Map<String, Object> toFilteredMap(
      List<String> parentPath, BiPredicate<List<String>, TomlTableReader> filter) {
    Map<String, Object> values = new TreeMap<>();
    entries.forEach((key, value) -> {
      List<String> path = Stream.concat(parentPath.stream(), Stream.of(key)).toList();
      if (filter.test(path, this)) {
        values.put(key, isTable(key) ? table(key).toFilteredMap(path, filter) : value.toJava());
      }
    });
    return values;
  }

  /// Converts the table recursively to sorted maps, lists and scalar values.
  public Map<String, Object> toMap() {
    Map<String, Object> values = new TreeMap<>();
    entries.forEach((key, value) -> values.put(key, value.toJava()));
    return values;
  }

  /// Returns all leaf values by their key path. Documents with the same data give equal maps,
  /// regardless of formatting.
  public Map<List<String>, Object> flatten() {
    return flatten(new Table(entries));
  }

  private static Map<List<String>, Object> flatten(Table table) {
    // Use a TreeMap, because crafted keys with colliding hash codes would make a HashMap take
    // quadratic time.
    Map<List<String>, Object> values =
        new TreeMap<>((left, right) ->
            Arrays.compare(left.toArray(String[]::new), right.toArray(String[]::new)));
    flattenInto(table, List.of(), values);
    return values;
  }

  private static void flattenInto(
      Table table, List<String> parentPath, Map<List<String>, Object> values) {
    table
        .entries()
        .forEach((key, node) -> {
          List<String> path = Stream.concat(parentPath.stream(), Stream.of(key)).toList();
          if (node.value() instanceof Table subtable && !subtable.entries().isEmpty()) {
            flattenInto(subtable, path, values);
          } else {
            values.put(path, flattenValue(node));
          }
        });
  }

  private static Object flattenValue(TomlNode node) {
    return switch (node.value()) {
      case Table subtable -> flatten(subtable);
      case Array array -> array.elements().stream().map(TomlTableReader::flattenValue).toList();
      default -> node.value();
    };
  }

  /// Returns this table of a project's file. Throws if a string in it, at any depth, names a share
  /// that [NetworkShares] refuses.
  ///
  /// @param skippedKeys the keys whose values asaman never opens
  public TomlTableReader rejectNetworkShares(String... skippedKeys) {
    Path path = Path.of(file);
    for (String text : stringsIn(node, Set.of(skippedKeys)).toList()) {
      String _ = NetworkShares.requireAllowed(text, path);
    }
    return this;
  }

  private static Stream<String> stringsIn(TomlNode node, Set<String> skippedKeys) {
    return switch (node.value()) {
      case String text -> Stream.of(text);
      case Array array -> array.elements().stream().flatMap(item -> stringsIn(item, skippedKeys));
      case Table subtable ->
          subtable.entries().entrySet().stream()
              .filter(entry -> !skippedKeys.contains(entry.getKey()))
              .flatMap(entry -> stringsIn(entry.getValue(), skippedKeys));
      default -> Stream.empty();
    };
  }

  public boolean has(String key) {
    return entries.containsKey(key);
  }

  /// Throws if the table has an unknown key, and suggests a similar allowed key if there is one.
  ///
  /// @param allowedKeys the allowed keys, separated by spaces
  /// @param hints the advice if no key is similar; if empty, the error lists the allowed keys
  public void rejectUnknownKeys(String allowedKeys, Hint... hints) {
    List<String> keys = Stream.of(allowedKeys.split(" ")).sorted().toList();
    for (String key : entries.keySet()) {
      if (!keys.contains(key)) {
        String message = "unknown key '" + key + "'";
        Optional<String> suggestion = SpellingSuggester.suggest(key, keys);
        if (suggestion.isPresent()) {
          throw error(key, message, Hint.of("use '" + suggestion.get() + "'"));
        }
        throw hints.length == 0
            ? error(key, message, Hint.of("remove it, or use one of: " + String.join(", ", keys)))
            : error(key, message, hints);
      }
    }
  }

  /// Returns an error that points to `key`, or to this table if the key is missing.
  public AsamanException error(String key, String message, Hint... hints) {
    return error(positionOf(key), message, hints);
  }

  private AsamanException error(TomlNode place, String message, Hint... hints) {
    return new AsamanException(
        new Problem.InvalidInput(file, place.line(), place.column(), message, hints));
  }

  public String string(String key) {
    return requirePresent(key, optionalString(key));
  }

  public Optional<String> optionalString(String key) {
    return optionalValue(key, String.class, "a string");
  }

  /// Converts the string at `key` with `parser`. An `IllegalArgumentException` from the parser
  /// becomes an error at the key's position.
  public <T> T parseRequired(String key, Function<String, T> parser) {
    return parseValue(key, string(key), parser);
  }

  public <T> Optional<T> parseOptional(String key, Function<String, T> parser) {
    return optionalString(key).map(text -> parseValue(key, text, parser));
  }

  /// Applies `parser` to `text`, and reports an `IllegalArgumentException` as an error at the
  /// position of `key`.
  public <T> T parseValue(String key, String text, Function<String, T> parser) {
    return ExceptionTranslator.parse(
        () -> parser.apply(text), reason -> error(key, "'" + key + "': " + reason));
  }

  /// Returns the value at `key`, which must be an HTTP or HTTPS URL with a host.
  public URI httpUrl(String key) {
    return parseRequired(
        key,
        text -> {
          URI uri = URI.create(text);
          String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
          if (!scheme.matches("https?") || uri.getHost() == null || uri.getPath() == null) {
            throw new IllegalArgumentException("'" + text + "' is not an http or https URL");
          }
          return uri;
        });
  }

  public boolean isTrue(String key) {
    return optionalValue(key, Boolean.class, "true or false").orElse(false);
  }

  public OptionalLong optionalNumber(String key) {
    return optionalValue(key, Long.class, "a number").stream()
        .mapToLong(Long::longValue)
        .findFirst();
  }

  /// Returns the offset date-time at `key`, if present. A plain date means the start of that day in
  /// UTC.
  public Optional<Instant> optionalInstant(String key) {
    return switch (find(key)) {
      case null -> Optional.empty();
      case OffsetDateTime time -> Optional.of(time.toInstant());
      case LocalDate date -> Optional.of(date.atStartOfDay(ZoneOffset.UTC).toInstant());
      default -> throw typeError(key, "a date and time such as 2024-01-31T12:00:00Z");
    };
  }

  /// Returns the value at `key` as text. uv's `exclude-newer` may have any of these types.
  public String stringBooleanOrTime(String key) {
    return isString(key)
        ? string(key)
        : isBoolean(key)
            ? String.valueOf(isTrue(key))
            : requirePresent(key, optionalInstant(key)).toString();
  }

  /// Returns the sorted hashes of a PEP 751 file entry: `hashes = { sha256 = "…" }`.
  public List<Hash> hashes() {
    TomlTableReader hashes = table("hashes");
    return hashes.keys().stream()
        .map(key -> hashes.parseRequired(key, hex -> new Hash(key, hex)))
        .sorted()
        .toList();
  }

  /// Returns the array of strings at `key`, or an empty list if the key is missing.
  public List<String> strings(String key) {
    return mapElements(key, String.class, "strings", (text, _) -> text);
  }

  public List<Long> numbers(String key) {
    return mapElements(key, Long.class, "numbers", (number, _) -> number);
  }

  public <T> List<T> parseEach(String key, Function<String, T> parser) {
    return strings(key).stream().map(text -> parseValue(key, text, parser)).toList();
  }

  public boolean isString(String key) {
    return find(key) instanceof String;
  }

  public boolean isBoolean(String key) {
    return find(key) instanceof Boolean;
  }

  public boolean isTable(String key) {
    return find(key) instanceof Table;
  }

  /// Returns true if the value at `key` is an array whose first element is a table.
  public boolean isArrayOfTables(String key) {
    return find(key) instanceof Array(List<TomlNode> elements)
        && !elements.isEmpty()
        && elements.getFirst().value() instanceof Table;
  }

  public TomlTableReader table(String key) {
    return requirePresent(key, optionalTable(key));
  }

  public Optional<TomlTableReader> optionalTable(String key) {
    return optionalValue(key, Table.class, "a table").map(_ -> child(positionOf(key)));
  }

  /// Returns the table at `key`, or an empty table if the key is missing.
  public TomlTableReader tableOrEmpty(String key) {
    return optionalTable(key).orElseGet(() -> child(TomlNode.EMPTY_DOCUMENT));
  }

  /// Returns the table at a dotted path such as `tool.hatch`, or an empty table if it is missing.
  public TomlTableReader tableAt(String dottedPath) {
    TomlTableReader subtable = this;
    for (String key : dottedPath.split("\\.")) {
      subtable = subtable.tableOrEmpty(key);
    }
    return subtable;
  }

  /// Returns the table's entries in file order. Every value must be a string.
  public Map<String, String> toStringMap() {
    Map<String, String> values = new LinkedHashMap<>();
    keys().forEach(key -> values.put(key, string(key)));
    return values;
  }

  /// Returns the array of tables at `key`, or an empty list if the key is missing.
  public List<TomlTableReader> tables(String key) {
    return mapElements(key, Table.class, "tables", (_, element) -> child(element));
  }

  /// Returns the value at `key` as a list, accepting either one table or an array of tables.
  public List<TomlTableReader> tableOrTables(String key) {
    return isTable(key) ? List.of(table(key)) : tables(key);
  }

  /// Converts each element of an array that may contain both strings and tables.
  public <T> List<T> mapStringsAndTables(
      String key, Function<String, T> stringMapper, Function<TomlTableReader, T> tableMapper) {
    return mapElements(
        key,
        Object.class,
        "strings and tables",
        (value, element) ->
            switch (value) {
              case String text -> stringMapper.apply(text);
              case Table _ -> tableMapper.apply(child(element));
              default -> throw typeError(key, "an array of strings and tables");
            });
  }

  /// Reads a value such as `[[{a = 1}, {a = 2}], [{a = 3}]]` as lists of tables. Skips inner
  /// elements that are not tables.
  public List<List<TomlTableReader>> tableLists(String key) {
    return mapElements(
        key,
        Array.class,
        "arrays",
        (array, _) ->
            array.elements().stream()
                .filter(element -> element.value() instanceof Table)
                .map(this::child)
                .toList());
  }

  /// Returns the value at `key` as a list, accepting either one string or an array of strings.
  public List<String> stringOrStrings(String key) {
    return find(key) instanceof String text ? List.of(text) : strings(key);
  }

  private TomlTableReader child(TomlNode subtable) {
    return new TomlTableReader(file, subtable);
  }

  private <T, R> List<R> mapElements(
      String key, Class<T> type, String typeDescription, BiFunction<T, TomlNode, R> reader) {
    List<R> results = new ArrayList<>();
    Optional<Array> array = optionalValue(key, Array.class, "an array of " + typeDescription);
    for (TomlNode element : array.map(Array::elements).orElse(List.of())) {
      if (!type.isInstance(element.value())) {
        throw error(element, "'" + key + "' must hold " + typeDescription);
      }
      results.add(reader.apply(type.cast(element.value()), element));
    }
    return results;
  }

  private @Nullable Object find(String key) {
    TomlNode entry = entries.get(key);
    return entry == null ? null : entry.value();
  }

  private <T> Optional<T> optionalValue(String key, Class<T> type, String typeDescription) {
    Object value = find(key);
    if (value == null) {
      return Optional.empty();
    }
    if (!type.isInstance(value)) {
      throw typeError(key, typeDescription);
    }
    return Optional.of(type.cast(value));
  }

  private AsamanException typeError(String key, String typeDescription) {
    return error(key, "'" + key + "' must be " + typeDescription);
  }

  private <T> T requirePresent(String key, Optional<T> value) {
    return value.orElseThrow(() -> error(key, "has no '" + key + "'"));
  }

  /// Returns the position of `key`, falling back to the position of this table.
  private TomlNode positionOf(String key) {
    return entries.getOrDefault(key, node);
  }
}
